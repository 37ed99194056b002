// Command dev starts what docs/tutorial.md needs: a real Vault with the engine mounted, a simulated Oracle pod and a mail server. It
// writes a file of shell variables, and shows the mail that arrives until it is interrupted.
package main

import (
	"context"
	_ "embed" // for the commands to try
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"

	"vault-plugin-secrets-oracle-financials/scripts/stage"
	"vault-plugin-secrets-oracle-financials/test/testenv"
)

// What the tutorial expects an Oracle administrator to have created.
const (
	tutorialUser    = "TEST_USER"
	directoryClient = "0a1b2c"
)

// commandsFile is the name of the further commands to try in the working directory.
const commandsFile = "commands.txt"

//go:embed commands.txt
var commands []byte

// greeting is also read by scripts, which evaluate the indented export and cd lines and take the address after --control.
const greeting = `
Vault        %s, with the engine at %s/ and the example gl-prod
Oracle       %s, simulated, with --control %s
Mail server  %s, which shows mail here and adds it to %s

The file %s holds these commands, so you need not copy them:

%s
In a second terminal, enter this line. Then follow docs/tutorial.md from step 2.

    source %[7]s

It changes to a temporary folder, where %[9]s has more to try.
Ctrl-C stops all servers and deletes their files.
`

func main() {
	testenv.Clear()
	envFile := flag.String("env", "bin/dev.env", "the `file` to which the shell variables are written")
	flag.Parse()
	ctx, stop := stage.UntilInterrupted(context.Background())
	err := run(ctx, os.Stdout, *envFile)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "error:", err)
		os.Exit(1)
	}
}

// run serves until the context ends, and then returns nil.
func run(ctx context.Context, out io.Writer, envFile string) error {
	fmt.Fprintln(out, "Building the binaries and starting the servers ...")
	if err := serve(ctx, out, envFile); err != nil && !errors.Is(err, context.Canceled) {
		return err
	}
	fmt.Fprintln(out, "\nAll servers are stopped, and their files are deleted.")
	return nil
}

// serve starts the servers, prints the greeting and waits.
func serve(ctx context.Context, out io.Writer, envFile string) (err error) {
	s, err := stage.Open(ctx, "dev")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.Close()) }()

	if err := prepare(ctx, s); err != nil {
		return err
	}

	smtpServer, stopMail, err := serveMail(ctx, out, filepath.Join(s.WorkDir(), inboxFile))
	if err != nil {
		return err
	}
	defer stopMail()

	script := envScript(ctx, s, smtpServer)
	if err := writeEnv(envFile, script); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, removeEnv(envFile, script)) }()

	indented := regexp.MustCompile(`(?m)^.`).ReplaceAllString(script, "  $0")
	fmt.Fprintf(out, greeting, s.VaultAddress(), stage.EngineName, s.OracleURL(), s.ControlAddress(), smtpServer, inboxFile,
		envFile, indented, commandsFile)

	select {
	case <-ctx.Done():
		return nil
	case <-s.VaultEnded():
		return fmt.Errorf("vault has stopped; the end of its log:\n%s", s.VaultLog(15))
	case <-s.OracleEnded():
		return errors.New("the simulator has stopped")
	}
}

// prepare mounts the engine, creates the users and the client in Oracle, and stores gl-prod, whose user has one privilege too many.
func prepare(ctx context.Context, s *stage.Stage) error {
	if err := s.Mount(ctx); err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(s.WorkDir(), commandsFile), commands, 0o600); err != nil {
		return fmt.Errorf("write the commands to try: %w", err)
	}

	const simulator = "oracle-financials-sim "
	return s.RunAll(ctx,
		simulator+"user add "+tutorialUser+" --access GL=granted --password-file "+stage.PasswordFile,
		simulator+"user add API_USER --access GL=granted,AP=granted,AR=granted --password-file "+stage.PasswordFile,
		simulator+"client add "+directoryClient+" --roles user_administrator,security_administrator --secret-file "+stage.ClientSecretFile,
		// A reader of the tutorial would otherwise have to wait for an hour after the unlock.
		simulator+"switch set no_api_lock_lag=true",
		"vault write oracle-financials/config allowed_hosts=localhost",
		"vault write oracle-financials/integrations/gl-prod server_url="+s.OracleURL()+" username=API_USER password=@"+stage.PasswordFile+
			" ca_cert=@"+stage.CAFile+" modules=GL,AP",
	)
}

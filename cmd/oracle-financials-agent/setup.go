package main

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/spf13/cobra"
	"golang.org/x/term"

	"vault-plugin-secrets-oracle-financials/agent/byhand"
	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/output"
	"vault-plugin-secrets-oracle-financials/agent/setup"
	"vault-plugin-secrets-oracle-financials/agent/vaultauth"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// setupTime is the default time limit of setup, which mostly waits for a person.
const setupTime = time.Hour

const setupHelp = `Leads from an unpacked package and your Vault login to a watched password. It registers and mounts
the plugin, allows the pod, and stores the user after one login to Oracle. It then creates the
agent's Vault policy and AppRole, sends a test mail, and writes agent.yaml. The agent's secrets and
state go into the folder agent.d. The last line is the command that starts the agent.

Set VAULT_ADDR and log in to Vault first. For a token other than root, the command policy setup
prints the Vault policy that it needs. On a terminal, setup asks for what the flags leave open.

It overwrites nothing, and adds only what is missing. So run it again to add another user or pod.
After a failure, it prints the command that continues. A stored user keeps its password and date;
docs/runbook/expiry.md says how to change them.

--domain connects the pod's identity domain, which shows each lock and its cause within two minutes.
It creates a directory that is named after the pod, and gives it to the pod's users that have none.
The directory allows those users, and the ones in --domain-users. Its client needs only the right to
read users. setup starts no rotation, and so skips a user that a schedule would rotate.
Without --user, setup prepares the agent only with --smtp, or in a first run on a terminal.

--watch-only stores a user without its password. The engine then knows the user only through the
identity domain, and never logs in as that user.

For a test environment, give a new path in --mount or in the variable MOUNT: the role, the files and
the port then differ too. setup refuses a user that it can see in another mount, because mounts do
not count each other's failed logins. --config names another file to write, and never the mount.

The exit code is 0 if every step is done, and 3 if one is not. It is also 3 if the user is stored
already with a login that does not work.`

func setupCommand(s *settings) *cobra.Command {
	var answers setup.Answers
	var pluginFile string
	cmd := &cobra.Command{
		Use:   "setup",
		Short: "Install the plugin, store a user, and prepare the agent to watch it",
		Long:  setupHelp,
		Example: `  oracle-financials-agent setup
  oracle-financials-agent setup --pod abcd.fa.us2.oraclecloud.com --user API_USER \
      --password-file password.txt --password-set-time 2026-12-01 \
      --smtp relay.example.com:25 --from vault@example.com --to oracle-admins@example.com
  oracle-financials-agent setup --pod abcd.fa.us2.oraclecloud.com --user INT_VENDOR --watch-only \
      --domain https://idcs-0123.identity.oraclecloud.com --client-id 0a1b2c
  oracle-financials-agent setup --mount erp-test --pod abcd-test.fa.us2.oraclecloud.com`,
		Args: noArguments,
		RunE: func(cmd *cobra.Command, _ []string) error { return s.setup(cmd.Context(), answers, pluginFile) },
	}

	flags := cmd.Flags()
	flags.StringVar(&answers.Pod, "pod", "", "`HOST` or URL of your Oracle Fusion environment")
	flags.StringVar(&answers.User, "user", "", "`NAME` of the integration user in Fusion")
	flags.StringVar(&answers.PasswordFile, "password-file", "", "`FILE` with the user's password, which may be /dev/stdin")
	flags.StringVar(&answers.PasswordSetTime, "password-set-time", "", "`DAY` on which the password was set: YYYY-MM-DD, today or unknown")
	flags.StringVar(&answers.Name, "name", "", "`NAME` of the integration in Vault (default: pod and module, such as abcd-gl)")
	flags.StringSliceVar(&answers.Modules, "modules", nil, "`MODULES` to check: GL, AP, AR, FA, CM, PA or none (default GL, or none if Oracle denies GL)")
	flags.StringVar(&answers.CACertFile, "ca-cert", "", "`FILE` with a private CA of the pod and its domain; Vault's CA is in VAULT_CACERT")
	flags.BoolVar(&answers.RetryRefused, "retry-refused", false, "try a password or client secret once more that Oracle has rejected in an earlier run")
	flags.BoolVar(&answers.WatchOnly, "watch-only", false, "store the user without its password, and watch it through the identity domain")
	flags.StringVar(&answers.Domain, "domain", "", "`URL` of the pod's identity domain")
	flags.StringVar(&answers.ClientID, "client-id", "", "`ID` of the domain's OAuth client that may read users")
	flags.StringVar(&answers.ClientSecretFile, "client-secret-file", "", "`FILE` with that client's secret, which may be /dev/stdin")
	flags.StringArrayVar(&answers.DomainUsers, "domain-users", nil, "further `NAMES` that the directory allows, such as 'API_USER,INT_*'; can be repeated")
	flags.StringVar(&answers.SMTPServer, "smtp", "", "mail server as `HOST:PORT`")
	flags.StringVar(&answers.SMTPTLS, "smtp-tls", "", "`MODE` of its encryption: starttls, implicit or none (default starttls, and implicit on port 465)")
	flags.StringVar(&answers.SMTPUser, "smtp-user", "", "`NAME` for a login at the mail server")
	flags.StringVar(&answers.SMTPPasswordFile, "smtp-password-file", "", "`FILE` with the password of that login")
	flags.StringVar(&answers.From, "from", "", "`ADDRESS` of the mails' sender")
	flags.StringArrayVar(&answers.To, "to", nil, "`ADDRESS` of a recipient; can be repeated")
	flags.StringVar(&pluginFile, "plugin", "", "`FILE` of the plugin (default: the one beside this program)")
	flags.BoolVar(&s.dryRun, "dry-run", false, "check the permissions and the answers, and show the steps without taking them")
	return cmd
}

// setup runs the command with the person's own Vault login. The file in --config is its result, so it is not loaded.
func (s *settings) setup(ctx context.Context, answers setup.Answers, pluginFile string) error {
	if s.output != string(output.Text) {
		return errors.New("setup has only text output: omit --output")
	}

	configFile := s.config
	s.config = ""
	c, ctx, cancel, err := s.connect(ctx, setupTime)
	if err != nil {
		return err
	}
	defer cancel()

	if len(c.config.Mounts) != 1 {
		return errors.New("setup prepares one mount at a time: name it with one --mount")
	}

	vault, err := c.session.Client()
	if err != nil {
		return err
	}
	self, err := os.Executable()
	if err != nil {
		return err
	}

	width, _ := terminalWidth(s.proc.out)
	options := setup.Options{
		Mount:        c.config.Mounts[0],
		MountAdvice:  c.config.MountAdvice(),
		ConfigFile:   configFile,
		PluginFile:   cmp.Or(pluginFile, filepath.Join(filepath.Dir(self), setup.PluginName)),
		DryRun:       s.dryRun,
		Vault:        vault,
		Engine:       c.engine,
		Pacer:        vaultauth.NewPacer(setupTime, c.onQuotaPause),
		VaultCAFile:  c.session.CAFile(),
		Getenv:       s.proc.environ,
		TryAgent:     c.tryAgent,
		SendTestMail: s.sendTestMail,
		Out:          s.proc.out,
		Width:        width,
		Program:      os.Args[0],
		Flags:        s.givenFlags("address", "namespace", "timeout", "plugin"),
		Version:      buildVersion().Version,
	}
	if term.IsTerminal(int(s.proc.in.Fd())) {
		options.Person = byhand.NewTerminal(s.proc.in, s.proc.err, width, false)
	}
	return setup.Run(ctx, options, answers)
}

// givenFlags returns those of the named flags that the command line has, with their values, quoted for a shell.
func (s *settings) givenFlags(names ...string) (words []string) {
	for _, name := range names {
		if flag := s.flags.Lookup(name); flag.Changed {
			words = append(words, "--"+name, shell.Quote(flag.Value.String()))
		}
	}
	return words
}

// tryAgent logs in as the daemon would, and sends each mount the daemon's two requests. The sweep is a dry run.
func (c *connection) tryAgent(ctx context.Context, login config.Vault, mounts ...string) error {
	session, err := vaultauth.NewWithTransport(login, hclog.NewNullLogger(), c.proc.wrap)
	if err != nil {
		return err
	}

	session.PersistRefusedLoginsIn(cacheDir())
	session.SetQuotaWait(setupTime, c.onQuotaPause)
	if err := session.Login(ctx); err != nil {
		return err
	}
	defer session.RevokeToken(ctx)

	client := engine.New(session).SetQuotaWait(setupTime, c.onQuotaPause)
	for _, mount := range mounts {
		if _, err := client.ReadStatusReport(ctx, mount, "", ""); err != nil {
			return err
		}
		if _, err := client.Sweep(ctx, mount, engine.SweepRequest{DryRun: true}); err != nil {
			return err
		}
	}
	return nil
}

func (s *settings) sendTestMail(ctx context.Context, to config.Receiver) error {
	if tried := s.tryReceiver(ctx, to, notify.TestMessage(clock.Now())); !tried.Delivered {
		return errors.New(tried.ErrorMessage)
	}
	return nil
}

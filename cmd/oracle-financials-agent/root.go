package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"vault-plugin-secrets-oracle-financials/agent/output"
)

const program = "oracle-financials-agent"

// process holds the program's environment and standard streams.
type process struct {
	environ  func(string) string
	in       *os.File
	out, err io.Writer
	wrap     func(http.RoundTripper) http.RoundTripper // replaces a command's transport to Vault in tests; nil otherwise
}

// exitError ends the program with an exit code and no further message.
type exitError int

func (e exitError) Error() string { return fmt.Sprintf("exit code %d", int(e)) }

// run executes a command line, and returns the exit code.
func run(ctx context.Context, args []string, proc process) int {
	s := &settings{proc: proc}
	root := rootCommand(s) //nolint:contextcheck // cobra hands the context on to each command
	root.SetArgs(args)
	root.SetIn(proc.in)
	root.SetOut(proc.out)
	root.SetErr(proc.err)

	cmd, err := root.ExecuteContextC(ctx)
	var code exitError
	switch {
	case err == nil:
		return output.ExitOK
	case errors.As(err, &code): // the command has printed its result
		return int(code)
	}

	// A flag with one dash, such as -output or -owner, is parsed as -o with a value, and so shows as a wrong format.
	if _, formatErr := s.format(); formatErr != nil || errors.As(err, new(parseError)) {
		err = cmp.Or(suggestFlag(cmd, args), err)
	}

	for line := range strings.Lines(err.Error()) { // a configuration may have several faults
		s.warn("%s: %s", program, line)
	}

	if s.output == string(output.Nagios) {
		_ = output.WriteNagiosFault(proc.out, strings.ReplaceAll(err.Error(), "\n", "; ")) // there is nowhere to report a failed write
	}
	return output.ExitUnknown
}

const rootHelp = `Monitors the Oracle Fusion integration users that the oracle-financials secrets engine in Vault
manages. As a daemon, it sends notifications about problems, and starts the checks and rotations
that are due. The daemon cannot choose a password, and can read one only if it runs a proxy.
Commands that change integrations use your own Vault login.

No command needs a configuration file. VAULT_ADDR, VAULT_TOKEN and Vault's other environment
variables are enough, and so are OpenBao's, such as BAO_ADDR. Further settings come from flags, from
the file that --config names, and from variables such as ORACLE_FINANCIALS_AGENT_MOUNTS. A flag
overrides the file, and the file overrides a variable.

Without --mount, --config and ORACLE_FINANCIALS_AGENT_MOUNTS, the mount is the one in the variable
MOUNT. If that is empty too, it is oracle-financials.`

func rootCommand(s *settings) *cobra.Command {
	showVersion := false
	root := &cobra.Command{
		Use:   program,
		Short: "Monitor and rotate the Oracle integration users in Vault",
		Long:  rootHelp,
		Example: `  export VAULT_ADDR=https://vault.example.com:8200
  oracle-financials-agent setup
  oracle-financials-agent status
  oracle-financials-agent check gl-prod
  oracle-financials-agent run --config /etc/oracle-financials-agent/agent.yaml`,
		Args: noSuchCommand,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if showVersion {
				return s.printVersion()
			}
			return cmd.Help()
		},
		SilenceErrors:     true,
		SilenceUsage:      true,
		DisableAutoGenTag: true,

		SuggestionsMinimumDistance: 2,
	}

	root.SetFlagErrorFunc(flagError)
	root.PersistentPreRun = func(cmd *cobra.Command, _ []string) { s.flags = cmd.Flags() }
	s.define(root)
	root.Flags().BoolVar(&showVersion, "version", false, "print the version")
	root.SetUsageFunc(writeUsage)
	addGroup(root, "Begin", setupCommand(s))
	addGroup(root, "See the state", statusCommand(s), historyCommand(s), checkCommand(s), planCommand(s), exportCommand(s))
	addGroup(root, "Add and change integrations",
		importCommand(s), setCommand(s), changePasswordCommand(s), rotateCommand(s), moveCommand(s), retireCommand(s))
	addGroup(root, "Repair after an incident", releaseCommand(s), replaceCommand(s), recoverCommand(s))
	addGroup(root, "Run as a service or on a schedule", runCommand(s), sweepCommand(s), proxyCommand(s))
	const setUp = "Configure the agent"
	addGroup(root, setUp, validateCommand(s), notifyCommand(s), policyCommand(s), versionCommand(s), docsCommand(), reloadCommand(s))
	root.SetCompletionCommandGroupID(setUp)
	return root
}

// commandPattern matches a plausible command name. Errors quote only matching arguments, because others may be misplaced secrets.
var commandPattern = regexp.MustCompile(`^(change-)?[a-z]{1,16}$`)

func noSuchCommand(cmd *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	if !commandPattern.MatchString(args[0]) {
		return fmt.Errorf("unknown command: %s --help lists the commands", program)
	}

	near := cmd.SuggestionsFor(args[0])
	if !cmd.HasParent() && slices.Contains([]string{"get", "read", "list"}, args[0]) {
		near = []string{"status"} // by spelling, get is nearest to set, which writes
	}

	if len(near) > 0 {
		return fmt.Errorf("unknown command %q: did you mean %s?", args[0], strings.Join(near, " or "))
	}
	return fmt.Errorf("unknown command %q: %s --help lists the commands", args[0], program)
}

// parseError reports that the flags could not be parsed.
type parseError string

func (e parseError) Error() string { return string(e) }

// flagError describes an invalid flag without quoting its value, which may be a secret.
func flagError(cmd *cobra.Command, err error) error {
	var (
		unknown  *pflag.NotExistError
		missing  *pflag.ValueRequiredError
		invalid  *pflag.InvalidValueError
		sentence = "a flag is malformed"
	)

	switch {
	case errors.Is(err, pflag.ErrHelp):
		return err
	case errors.As(err, &unknown) && unknown.GetSpecifiedShortnames() == "":
		sentence = "unknown flag --" + unknown.GetSpecifiedName()
	case errors.As(err, &unknown):
		sentence = "unknown short flag"
	case errors.As(err, &missing):
		sentence = "--" + missing.GetSpecifiedName() + " needs a value"
	case errors.As(err, &invalid):
		sentence = fmt.Sprintf("--%s has an invalid value: it must be a %s", invalid.GetFlag().Name, expectedValue(invalid.GetFlag()))
	}

	return parseError(fmt.Sprintf("%s: see %s --help", sentence, cmd.CommandPath()))
}

// suggestFlag returns an error for the first flag in args that is spelled as for the vault command, or nil if there is none. It quotes
// only the names of known flags.
func suggestFlag(cmd *cobra.Command, args []string) error {
	for _, arg := range args {
		given, _, _ := strings.Cut(arg, "=")
		switch {
		case given == "-format" || given == "--format":
			return fmt.Errorf("unknown flag %s: did you mean --output?", given)
		case strings.HasPrefix(given, "-") && cmd.Flag(given[1:]) != nil:
			return fmt.Errorf("unknown flag %s: did you mean -%[1]s?", given)
		}
	}
	return nil
}

func expectedValue(flag *pflag.Flag) string {
	if flag.Value.Type() == "duration" {
		return "duration, such as 90s or 15m"
	}
	if flag.Value.Type() == "int" {
		return "whole number"
	}
	return "switch, without a value or with true or false"
}

// noArguments is like cobra.NoArgs, but does not quote the argument, which may be a secret.
func noArguments(cmd *cobra.Command, args []string) error {
	if len(args) > 0 {
		return fmt.Errorf("%s takes no arguments: see %s --help", cmd.Name(), cmd.CommandPath())
	}
	return nil
}

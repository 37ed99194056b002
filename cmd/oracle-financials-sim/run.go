package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

const program = "oracle-financials-sim"

// Exit codes.
const (
	exitOK     = 0
	exitFailed = 1
	exitUsage  = 2
)

type streams struct {
	in  io.Reader
	out io.Writer
}

// An action runs a command after its flags have been parsed and its arguments counted.
type action func(ctx context.Context, s streams, c *client, args []string) error

// A command describes one subcommand. Exactly one of the fields run and define must be set.
type command struct {
	name    string // one or two words
	args    string // argument names, such as "NAME CODE"; a trailing "..." allows extra arguments
	summary string // shown in the list of commands
	details string // shown in the command's help; optional
	example string
	run     action
	define  func(*pflag.FlagSet) action // defines the command's own flags and returns its action
}

// usageError is a mistake on the command line.
type usageError struct{ message string }

func (u usageError) Error() string { return u.message }

func usagef(format string, args ...any) error { return usageError{fmt.Sprintf(format, args...)} }

// run executes a command line and returns the exit code.
func run(ctx context.Context, args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	if len(args) == 0 || slices.Contains([]string{"help", "--help", "-h"}, args[0]) {
		printCommands(stdout)
		return exitOK
	}

	root := newRoot(ctx, streams{in: stdin, out: stdout})
	root.SetOut(stdout)
	root.SetErr(stderr)
	root.SetArgs(normalizeFlags(root, args))

	err := root.Execute()
	if err == nil {
		return exitOK
	}

	fmt.Fprintf(stderr, "%s: %v\n", program, err)
	if errors.As(err, new(usageError)) {
		return exitUsage
	}
	return exitFailed
}

// newRoot builds the command tree from the table of commands.
func newRoot(ctx context.Context, s streams) *cobra.Command {
	root := &cobra.Command{
		Use:                program,
		Args:               cobra.ArbitraryArgs,
		DisableFlagParsing: true,
		SilenceErrors:      true,
		SilenceUsage:       true,
		CompletionOptions:  cobra.CompletionOptions{DisableDefaultCmd: true},
		RunE: func(_ *cobra.Command, args []string) error {
			return usagef("unknown command %q: %s --help lists the commands", args[0], program)
		},
	}

	root.SetFlagErrorFunc(flagError)

	var control client
	address := cmp.Or(os.Getenv(controlVariable), defaultControl)
	root.PersistentFlags().StringVar(&control.address, "control", address, "`ADDRESS` of the simulator's control port")

	// A name of two words, such as "user add", becomes a subcommand of the group that its first word names.
	groups := make(map[string]*cobra.Command)
	verbs := make(map[string][]string)
	for _, c := range commands() {
		noun, verb, nested := strings.Cut(c.name, " ")
		if !nested {
			root.AddCommand(c.build(ctx, noun, s, &control))
			continue
		}

		if groups[noun] == nil {
			groups[noun] = &cobra.Command{
				Use:                noun,
				DisableFlagParsing: true,
				RunE: func(*cobra.Command, []string) error {
					return usagef("%q needs one of: %s", noun, strings.Join(verbs[noun], ", "))
				},
			}
			root.AddCommand(groups[noun])
		}

		groups[noun].AddCommand(c.build(ctx, verb, s, &control))
		verbs[noun] = append(verbs[noun], verb)
	}

	return root
}

// build returns c as a cobra command with the given name.
func (c command) build(ctx context.Context, name string, s streams, control *client) *cobra.Command {
	cmd := &cobra.Command{Use: name}
	if c.define != nil {
		c.run = c.define(cmd.Flags())
	}

	cmd.RunE = func(_ *cobra.Command, args []string) error {
		if want := len(strings.Fields(c.args)); len(args) < want || (len(args) > want && !strings.HasSuffix(c.args, "...")) {
			return usagef("usage: %s", c.usage())
		}
		return c.run(ctx, s, control, args)
	}

	cmd.SetHelpFunc(func(*cobra.Command, []string) { c.printHelp(s.out, cmd.Flags()) })
	return cmd
}

// normalizeFlags makes cobra accept the syntax of package flag: it rewrites -name to --name, and drops everything after a help flag.
func normalizeFlags(root *cobra.Command, args []string) []string {
	cmd, _, _ := root.Find(args) // cannot fail, because root accepts any arguments
	args = slices.Clone(args)
	for i := 0; cmd != root && i < len(args) && args[i] != "--"; i++ {
		if len(args[i]) < 2 || args[i][0] != '-' {
			continue
		}
		args[i] = "--" + strings.TrimPrefix(args[i][1:], "-")
		name, _, hasValue := strings.Cut(args[i][2:], "=")
		if name == "h" || name == "help" {
			return append(args[:i], "--help")
		}
		if f := cmd.Flag(name); f != nil && f.NoOptDefVal == "" && !hasValue {
			i++ // skip the value, which may start with a dash
		}
	}

	return args
}

// flagError converts err to a usage error with the same wording as the standard flag package.
func flagError(cmd *cobra.Command, err error) error {
	if e, ok := errors.AsType[*pflag.NotExistError](err); ok {
		err = fmt.Errorf("flag provided but not defined: -%s", e.GetSpecifiedName())
	} else if e, ok := errors.AsType[*pflag.ValueRequiredError](err); ok {
		err = fmt.Errorf("flag needs an argument: -%s", e.GetSpecifiedName())
	} else if e, ok := errors.AsType[*pflag.InvalidValueError](err); ok {
		err = fmt.Errorf("invalid value %q for flag -%s: parse error", e.GetValue(), e.GetFlag().Name)
	}
	return usagef("%v: see %s --help", err, cmd.CommandPath())
}

func (c command) usage() string {
	return strings.Join(strings.Fields(program+" "+c.name+" "+c.args+" [FLAGS]"), " ")
}

func (c command) printHelp(w io.Writer, flags *pflag.FlagSet) {
	fmt.Fprintf(w, "%s\n\nUsage: %s\n", c.summary, c.usage())
	if c.details != "" {
		fmt.Fprintf(w, "\n%s\n", c.details)
	}

	fmt.Fprintf(w, "\nExample: %s %s\n\nFlags:\n", program, c.example)
	flags.VisitAll(func(f *pflag.Flag) {
		if f.Name == "help" {
			return
		}
		value, usage := pflag.UnquoteUsage(f)
		if f.DefValue != "" && f.DefValue != "0" && f.DefValue != "false" {
			usage += fmt.Sprintf(" (default %s)", f.DefValue)
		}
		fmt.Fprintf(w, "  %-30s %s\n", strings.TrimSpace("--"+f.Name+" "+value), usage)
	})
}

func printCommands(w io.Writer) {
	fmt.Fprintf(w, `A simulated Oracle Fusion pod for tests and demonstrations.

Usage: %s COMMAND [ARGUMENTS] [FLAGS]

serve runs a pod. Every other command controls a running pod through its control port,
which --control or %s names.

`, program, controlVariable)

	for _, c := range commands() {
		fmt.Fprintf(w, "  %-38s %s\n", strings.TrimSpace(c.name+" "+c.args), c.summary)
	}

	fmt.Fprintf(w, `
Write durations as 90m, 2h30m or, in whole days, 80d. Passwords and client secrets are read
from a file or from standard input.
Exit code: 0 success, 1 failure, 2 wrong usage. See %s COMMAND --help for flags and an example.
`, program)
}

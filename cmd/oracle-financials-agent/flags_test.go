package main

import (
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// everyCommand calls do for the root command and each subcommand, including hidden ones.
func everyCommand(do func(*cobra.Command)) {
	root := rootCommand(&settings{})
	root.InitDefaultCompletionCmd()
	root.InitDefaultHelpCmd()
	var visit func(*cobra.Command)
	visit = func(cmd *cobra.Command) {
		do(cmd)
		for _, below := range cmd.Commands() {
			visit(below)
		}
	}
	visit(root)
}

var secretName = regexp.MustCompile(`token|secret|password|passwd|credential|jwt|role-id|api-key`)

// aboutSecret matches the flags that take a secret's file or date.
var aboutSecret = regexp.MustCompile(`-(file|set-time)$`)

// A command line is visible in the shell's history and in the process list.
func TestNoFlagTakesSecret(t *testing.T) {
	t.Parallel()
	flags := 0
	everyCommand(func(cmd *cobra.Command) {
		for _, set := range []*pflag.FlagSet{cmd.Flags(), cmd.PersistentFlags(), cmd.InheritedFlags()} {
			set.VisitAll(func(flag *pflag.Flag) {
				flags++
				if secretName.MatchString(flag.Name) && !aboutSecret.MatchString(flag.Name) {
					t.Errorf("%s has the flag --%s: name a file, or let the environment say it", cmd.CommandPath(), flag.Name)
				}
			})
		}
	})

	if flags < 20 {
		t.Errorf("only %d flags were looked at", flags)
	}
}

func TestHelpExamplesParse(t *testing.T) {
	t.Parallel()
	everyCommand(func(cmd *cobra.Command) {
		for example := range strings.Lines(strings.ReplaceAll(cmd.Example, "\\\n", "")) {
			_, line, found := strings.Cut(example, program+" ")
			if !found {
				continue
			}
			line, _, _ = strings.Cut(line, " |")
			if err := parseCommandLine(strings.Fields(line)); err != nil {
				t.Errorf("%s: the example %q: %v", cmd.CommandPath(), example, err)
			}
		}
	})
}

func TestHelpIsReadable(t *testing.T) {
	t.Parallel()
	everyCommand(func(cmd *cobra.Command) {
		if cmd.IsAvailableCommand() && cmd.Parent() == cmd.Root() && cmd.GroupID == "" {
			t.Errorf("%s is in no group", cmd.CommandPath())
		}

		usage := cmd.UsageString()
		if strings.Contains(usage, "[=") || !strings.Contains(usage, "--help") {
			t.Errorf("%s does not show its switches by name alone:\n%s", cmd.CommandPath(), usage)
		}

		if strings.Contains(cmd.CommandPath(), "completion") { // cobra writes this help
			return
		}
		for line := range strings.SplitSeq(cmd.Long+"\n"+strings.Replace(usage, cmd.Example, "", 1), "\n") {
			if len(line) > helpColumns {
				t.Errorf("%s has a line of %d columns: %s", cmd.CommandPath(), len(line), line)
			}
		}
	})
}

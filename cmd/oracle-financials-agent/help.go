package main

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// helpColumns is the width of help texts.
const helpColumns = 100

// addGroup adds commands to root, which lists them under title in its help.
func addGroup(root *cobra.Command, title string, commands ...*cobra.Command) {
	root.AddGroup(&cobra.Group{ID: title, Title: title})
	for _, cmd := range commands {
		cmd.GroupID = title
		root.AddCommand(cmd)
	}
}

// writeUsage writes the part of a command's help that follows its description. Unlike cobra's own, it wraps the flags.
func writeUsage(cmd *cobra.Command) error {
	var text strings.Builder
	section := func(title, body string) {
		if body != "" {
			fmt.Fprintf(&text, "\n%s:\n%s\n", title, strings.TrimRight(body, "\n"))
		}
	}

	usage := cmd.UseLine()
	if cmd.HasAvailableSubCommands() {
		usage = cmd.CommandPath() + " COMMAND [flags]"
	}

	section("Usage", "  "+usage)
	for _, group := range cmd.Groups() {
		section(group.Title, commandList(cmd, group.ID))
	}

	section("Commands", commandList(cmd, ""))
	section("Examples", cmd.Example)
	section("Flags", flagList(cmd.LocalFlags()))
	section("Flags of all commands", flagList(cmd.InheritedFlags()))

	if cmd.HasAvailableSubCommands() {
		fmt.Fprintf(&text, "\nFor the help of a command, run %s COMMAND --help.\n", cmd.CommandPath())
	}
	_, err := io.WriteString(cmd.OutOrStderr(), strings.TrimPrefix(text.String(), "\n"))
	return err
}

// commandList returns a line for each subcommand of cmd in the given group.
func commandList(cmd *cobra.Command, group string) string {
	var text strings.Builder
	for _, below := range cmd.Commands() {
		if below.GroupID == group && below.IsAvailableCommand() {
			fmt.Fprintf(&text, "  %-*s %s\n", below.NamePadding(), below.Name(), below.Short)
		}
	}
	return text.String()
}

// flagList returns the help of flags, in which a switch is shown without a value.
func flagList(flags *pflag.FlagSet) string {
	shown := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.VisitAll(func(flag *pflag.Flag) {
		plain := *flag
		if flag.Value.Type() == "bool" {
			plain.Value = struct{ pflag.Value }{flag.Value} // hides the method for which pflag prints "[=true|false]"
		}
		shown.AddFlag(&plain)
	})
	return shown.FlagUsagesWrapped(helpColumns)
}

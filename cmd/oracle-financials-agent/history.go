package main

import (
	"errors"
	"io"

	"github.com/spf13/cobra"

	"vault-plugin-secrets-oracle-financials/agent/output"
)

const historyHelp = `Shows the last 100 events of an integration, the oldest first: what changed, when, why and by whom.
A check is listed only if it changed something. The command does not contact Oracle. In a narrow
terminal the table omits its last columns, and --output json has all fields.

Exit code:
  0  the history was read, whatever the integration's state
  3  it could not be read, or the command is invalid`

func historyCommand(s *settings) *cobra.Command {
	return &cobra.Command{
		Use:   "history NAME",
		Short: "Show the events of an integration",
		Long:  historyHelp,
		Example: `  oracle-financials-agent history gl-prod
  oracle-financials-agent history gl-prod --output json | jq '.events[-1]'`,
		ValidArgsFunction: s.completeName,
		RunE:              s.history,
	}
}

func (s *settings) history(cmd *cobra.Command, args []string) error {
	if len(args) != 1 {
		return errors.New("history needs the name of one integration: the command status lists them")
	}
	if s.output == string(output.Nagios) {
		return errors.New("history has no output for Nagios: use --output text or json")
	}

	c, ctx, cancel, err := s.connect(cmd.Context(), statusTime)
	if err != nil {
		return err
	}
	defer cancel()

	names, err := c.names(ctx, args)
	if err != nil {
		return err
	}

	history := output.History{Mount: names[0].Mount, Name: names[0].Name}
	history.Events, err = c.engine.History(ctx, history.Mount, history.Name)
	if err != nil {
		return err
	}
	return finish(c.proc.out, func(w io.Writer) error { return history.Write(w, c.format, style(w, c.proc.environ)) }, output.ExitOK)
}

package main

import (
	"time"

	"github.com/spf13/cobra"

	"vault-plugin-secrets-oracle-financials/agent/fleet"
	"vault-plugin-secrets-oracle-financials/agent/once"
)

// statusTime is the default time limit of the status command.
const statusTime = time.Minute

func statusCommand(s *settings) *cobra.Command {
	var selection fleet.Selection
	cmd := &cobra.Command{
		Use:   "status [NAME...]",
		Short: "Show the last known state of each integration",
		Long: `Shows the last known state of each integration, problems first, and how to fix each problem. The
command does not contact Oracle; check does. Without a selection it shows every integration of
every configured mount.

` + selectionHelp + `

The time limit is one minute, or the value of --timeout.`,
		Example: `  oracle-financials-agent status
  oracle-financials-agent status gl-prod ap-prod
  oracle-financials-agent status 'gl-*' --owner treasury
  oracle-financials-agent status --output json | jq -r '.integrations[] | select(.severity != "ok").name'
  oracle-financials-agent status --output nagios gl-prod`,
		Args: func(_ *cobra.Command, args []string) error {
			selection.Names = args
			selection.All = selection.All || selection.IsZero()
			return selection.Validate()
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			c, ctx, cancel, err := s.connect(cmd.Context(), statusTime)
			if err != nil {
				return err
			}
			defer cancel()
			if !selection.OnlyNames() {
				shown, err := c.readSelected(ctx, selection)
				if err != nil {
					return err
				}
				return c.show(shown)
			}
			names, err := c.names(ctx, args)
			if err != nil {
				return err
			}
			return c.show(c.detailed(ctx, c.estateOfAnswers(once.Statuses(ctx, c.engine, names))))
		},
	}
	selectionFlags(cmd, &selection)
	return cmd
}

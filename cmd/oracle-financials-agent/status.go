package main

import (
	"time"

	"github.com/spf13/cobra"

	"vault-plugin-secrets-oracle-financials/agent/once"
)

// statusTime is how long status may take by itself.
const statusTime = time.Minute

func statusCommand(s *settings) *cobra.Command {
	return &cobra.Command{
		Use:   "status [NAME...]",
		Short: "Show the last known state of each integration",
		Long: `Shows the last known state of each integration, problems first, and how to fix each problem. The
command does not contact Oracle; check does. Without a NAME it shows every integration of every
configured mount.

NAME is the name of an integration. If several mounts have an integration of that name, put the
mount before it: oracle-financials/gl-prod.

The time limit is one minute, or the value of --timeout.`,
		Example: `  oracle-financials-agent status
  oracle-financials-agent status gl-prod ap-prod
  oracle-financials-agent status --output json | jq -r '.integrations[] | select(.severity != "ok").name'
  oracle-financials-agent status --output nagios gl-prod`,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			c, ctx, cancel, err := s.connect(cmd.Context(), statusTime)
			if err != nil {
				return err
			}
			defer cancel()
			if len(args) == 0 {
				return c.show(c.estateOfMounts(once.Read(ctx, c.engine, c.config.Mounts)))
			}
			names, err := c.names(ctx, args)
			if err != nil {
				return err
			}
			return c.show(c.estateOfAnswers(once.Statuses(ctx, c.engine, names)))
		},
	}
}

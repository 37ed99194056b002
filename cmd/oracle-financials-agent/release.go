package main

import (
	"context"

	"github.com/spf13/cobra"

	"vault-plugin-secrets-oracle-financials/agent/fleet"
)

func releaseCommand(s *settings) *cobra.Command {
	var selection fleet.Selection
	countReset := false
	cmd := &cobra.Command{
		Use:   "release [NAME...]",
		Short: "Lift the holds of the selected integrations",
		Long: `Tests each held account with one login, and lifts its hold if Oracle accepts the login. Use it when
the stored passwords are right, for example after an outage. A refused login counts against
operator_login_budget, and brings the account closer to a lock. If you select a whole pod, its
fusion directories are released too. After an environment refresh, use recover instead.` + operatorHelp,
		Example: `  oracle-financials-agent release gl-prod
  oracle-financials-agent release --pod abcd.fa.us2.oraclecloud.com`,
		Args: selectionArgs(&selection),
		RunE: s.onSelection(&selection, func(ctx context.Context, c *connection, t targets) ([]fleet.Result, error) {
			directories := c.runTasks(ctx, fleet.ReleaseDirectories(c.engine, t.all, t.selected, countReset))
			return append(directories, c.runTasks(ctx, fleet.Tasks(t.selected, fleet.Release(c.engine, countReset)))...), nil
		}),
	}
	selectionFlags(cmd, &selection)
	s.dryRunFlag(cmd)
	cmd.Flags().BoolVar(&countReset, "count-reset", false, "state that Oracle counts failed logins from 0 again, as after an unlock")
	return cmd
}

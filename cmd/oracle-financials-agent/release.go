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
		Short: "Allow logins again that the lockout guard holds",
		Long: `After Oracle has rejected a login, the lockout guard holds further logins. This command tests each
held account with one login, and lifts the hold if Oracle accepts it. Use it when the stored
passwords are right, for example after an outage. After an environment refresh, use recover instead.

Each rejected login brings the account closer to a lock, and counts against the policy's
operator_login_budget. If you select all integrations of a pod, the command tests one user at a time
until Oracle accepts one. After a failure, it skips users with only one attempt left. It then also
releases the pod's directories of type fusion. Unless you name a single integration, the command
skips passwords that a directory shows as expired or replaced.` + operatorHelp,
		Example: `  oracle-financials-agent release gl-prod
  oracle-financials-agent release --pod abcd.fa.us2.oraclecloud.com`,
		Args: selectionArgs(&selection),
		RunE: s.onSelection(&selection, fleet.ReleaseNeedsOthers, func(ctx context.Context, c *connection, t targets) ([]fleet.Result, error) {
			options := fleet.ReleaseOptions{CountReset: countReset, OneByName: len(selection.Names) == 1 && selection.OnlyNames()}
			return c.runTasks(ctx, fleet.ReleaseTasks(c.engine, t.all, t.selected, options)), nil
		}),
	}

	s.selectionFlags(cmd, &selection)
	s.dryRunFlag(cmd)
	cmd.Flags().BoolVar(&countReset, "count-reset", false, "confirm that Oracle counts failed logins from 0 again, as it does after an unlock")
	return cmd
}

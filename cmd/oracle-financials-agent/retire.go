package main

import (
	"context"

	"github.com/spf13/cobra"

	"vault-plugin-secrets-oracle-financials/agent/fleet"
)

func retireCommand(s *settings) *cobra.Command {
	var selection fleet.Selection
	var options fleet.RetireOptions
	cmd := &cobra.Command{
		Use:   "retire [NAME...]",
		Short: "Remove the passwords of selected integrations whose tokens work",
		Long: `Removes the password from Vault for good, with the standby account of a pair. A password that was
read in the last 35 days is skipped, unless you add --force. Oracle still accepts a removed
password, unless you add --invalidate, which needs a directory.

--invalidate sets a password that nobody knows, also for former standby accounts, and proves it by
one login. It needs no token if the password is already removed. --force repeats an invalidation.` + operatorHelp,
		Example: `  oracle-financials-agent retire --signer fin --invalidate --dry-run
  oracle-financials-agent retire --signer fin --invalidate --yes`,
		Args: selectionArgs(&selection),
		RunE: s.onSelection(&selection, func(ctx context.Context, c *connection, t targets) ([]fleet.Result, error) {
			if err := c.confirm(ctx, fleet.RetireQuestion(t.selected, t.vaultTime()), "retired"); err != nil {
				return nil, err
			}
			return c.runTasks(ctx, fleet.Tasks(t.selected, fleet.Retire(c.engine, options))), nil
		}),
	}
	selectionFlags(cmd, &selection)
	s.confirmFlags(cmd)
	cmd.Flags().BoolVar(&options.Force, "force", false, "also remove passwords that were read in the last 35 days, and repeat an invalidation")
	cmd.Flags().BoolVar(&options.Invalidate, "invalidate", false, "also set passwords in Oracle that nobody knows")
	return cmd
}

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
		Short: "Remove the passwords of integrations whose tokens work",
		Long: `Removes each integration's password from Vault for good, so that applications can use only tokens.
The standby account of a pair is removed too. A watched user is always skipped.

Oracle still accepts a password that was only removed from Vault. With --invalidate, the engine also
sets a password in Oracle that nobody knows, and verifies the change with one login. It does the
same for former standby accounts. This needs a directory.

Vault cannot see an application that keeps its own copy of a password. So the engine removes or
invalidates a password only after a proved move to tokens, which takes 35 days of token reads
without a read of the password. Until then, the command skips the integration. If you know that
nothing needs the password, name its integration and add --force.

You can also invalidate a password that was removed earlier, and the integration's tokens then need
not work. To invalidate a password a second time, add --force.` + operatorHelp,
		Example: `  oracle-financials-agent retire --signer fin --dry-run
  oracle-financials-agent retire --signer fin --invalidate --yes`,
		Args: selectionArgs(&selection),
		RunE: s.onSelection(&selection, nil, func(ctx context.Context, c *connection, t targets) ([]fleet.Result, error) {
			question := "Remove the passwords of " + t.String() + " for good?"
			if options.Invalidate {
				question = "Remove the passwords of " + t.String() + " for good, and end them in Oracle too?"
			}
			if options.Force {
				question = "Vault cannot see an application that keeps its own copy of a password. " + question
			}

			ctx, err := c.confirm(ctx, question, "retired")
			if err != nil {
				return nil, err
			}
			return c.runTasks(ctx, fleet.Tasks(t.selected, fleet.Retire(c.engine, options))), nil
		}),
	}

	s.selectionFlags(cmd, &selection)
	s.confirmFlags(cmd)
	cmd.Flags().BoolVar(&options.Force, "force", false, "also end passwords without a proved move to tokens, and repeat an invalidation")
	cmd.Flags().BoolVar(&options.Invalidate, "invalidate", false, "also set passwords in Oracle that nobody knows")
	return cmd
}

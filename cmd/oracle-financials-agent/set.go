package main

import (
	"context"

	"github.com/spf13/cobra"

	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/fleet"
)

func setCommand(s *settings) *cobra.Command {
	var selection fleet.Selection
	var fields engine.Fields
	cmd := &cobra.Command{
		Use:   "set [NAME...] FIELD=VALUE...",
		Short: "Change fields of the selected integrations",
		Long: `Changes fields of each selected integration, as vault patch does for one. The value null resets a
field to its default.

You can set owner, description, disabled, auto_rotate, policy, directory, signer, modules, probes,
timeout, retry_attempts, paused_until, pause_reason, password_set_time, proxy_url, self_managed and
accept_broad_privilege. With modules=none, the engine checks only the login.

A watched user takes no field that needs a login, such as signer or auto_rotate=true. It is left
unchanged, or skipped if you name it or if it would miss another of the changes.` + operatorHelp,
		Example: `  oracle-financials-agent set 'gl-*' owner=treasury
  oracle-financials-agent set --pod abcd-test.fa.us2.oraclecloud.com auto_rotate=true --dry-run
  oracle-financials-agent set gl-prod disabled=true`,
		Args: func(_ *cobra.Command, args []string) (err error) {
			if selection.Names, fields, err = fleet.ParseAssignments(args); err != nil {
				return err
			}
			return selection.Validate()
		},
		RunE: s.onSelection(&selection, nil, func(ctx context.Context, c *connection, t targets) ([]fleet.Result, error) {
			return c.runTasks(ctx, fleet.Tasks(t.selected, fleet.Set(c.engine, fields, selection))), nil
		}),
	}

	s.selectionFlags(cmd, &selection)
	s.dryRunFlag(cmd)
	return cmd
}

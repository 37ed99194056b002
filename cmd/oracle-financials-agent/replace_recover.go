package main

import (
	"context"

	"github.com/spf13/cobra"

	"vault-plugin-secrets-oracle-financials/agent/fleet"
)

func replaceCommand(s *settings) *cobra.Command {
	var selection fleet.Selection
	var before string
	cmd := &cobra.Command{
		Use:   "replace [NAME...] --before TIME",
		Short: "After a leak, replace every password of the selected integrations",
		Long: `Replaces every secret that a reader of the integration may have seen: its password, both passwords
of a pair, and the password of its proxy. Applications fail until they read the new ones.

Former standby accounts and users with only tokens still have passwords in Oracle, which Vault no
longer stores. The command replaces these with passwords that nobody knows. If a password that the
integration once served may still work, the command names the user and does not exit with 0.
It does the same for a watched user, whose password you have to change in Fusion.

The command cannot regenerate a client secret. It names each one that may have leaked, and exits
with 0 only after a new secret has been stored and has worked. If you have stored the new secret
already, set --before to a time before you generated it.

Close the leak first. Then set --before to now, or to a time after you closed it. Secrets that were
replaced after that time stay, so a second run with the same time does only the remaining work.

The command cannot revoke tokens, which work until they expire. It does not replace a signer's key,
a directory's secret, or the users in a proxy's web configuration. It warns of each directory of the
selected pods, whatever its exit code. docs/runbook/incidents.md explains how to replace those.` + operatorHelp,
		Example: `  oracle-financials-agent replace gl-prod --before now
  oracle-financials-agent replace --owner treasury --before 2026-11-03T14:00Z --yes`,
		Args: selectionArgs(&selection),
		RunE: s.onSelection(&selection, nil, func(ctx context.Context, c *connection, t targets) ([]fleet.Result, error) {
			ctx, rotator, err := c.confirmRotations(ctx, t, before, "Replace all passwords of")
			if err != nil {
				return nil, err
			}
			return rotator.RunThenInvalidatePasswords(ctx, t.selected, rotator.ReplaceLeakedSecretsAction(ctx, t.all.Mounts), c.runTasks), nil
		}),
	}

	s.selectionFlags(cmd, &selection)
	s.confirmFlags(cmd)
	cmd.Flags().StringVar(&before, "before", "", "replace secrets that were set before this `TIME`"+timeHelp+" (required)")
	return cmd
}

func recoverCommand(s *settings) *cobra.Command {
	var selection fleet.Selection
	var before string
	cmd := &cobra.Command{
		Use:   "recover --pod URL --before TIME",
		Short: "Restore access to a pod after an environment refresh",
		Long: `Gives every account of one pod a new password through its directory, so that no password that was
copied from the source pod works any more. This includes held accounts, both accounts of a pair,
former standby accounts, and users with only tokens. A client secret stays as it is. The command
skips a watched user, whose password you have to change in Fusion, and then does not exit with 0.

The command also tests signers, tokens and modules. If a directory cannot log in, or a user or a
role is missing, it says how to repair that. docs/runbook/incidents.md has the whole procedure.

Set --before to now, or to a time after the refresh ended. Passwords that were rotated after that
time stay, so a second run with the same time does only the remaining work.` + operatorHelp,
		Example: `  oracle-financials-agent recover --pod abcd-test.fa.us2.oraclecloud.com --before 2026-11-03T14:00Z`,
		Args:    selectionArgs(&selection),
		RunE: s.onSelection(&selection, nil, func(ctx context.Context, c *connection, t targets) ([]fleet.Result, error) {
			if err := fleet.CheckOnePod(t.selected); err != nil {
				return nil, err
			}
			ctx, rotator, err := c.confirmRotations(ctx, t, before, "Replace all passwords of")
			if err != nil {
				return nil, err
			}
			rotator.IsPodRefreshRecovery = true
			signers := c.runTasks(ctx, rotator.SignerCheckTasks(t.selected))
			return append(signers, rotator.RunThenInvalidatePasswords(ctx, t.selected, rotator.RecoverAfterPodRefresh, c.runTasks)...), nil
		}),
	}

	s.selectionFlags(cmd, &selection)
	s.confirmFlags(cmd)
	cmd.Flags().StringVar(&before, "before", "", "replace passwords that were set before this `TIME`"+timeHelp+" (required)")
	return cmd
}

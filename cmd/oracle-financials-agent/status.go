package main

import (
	"time"

	"github.com/spf13/cobra"

	"vault-plugin-secrets-oracle-financials/agent/fleet"
	"vault-plugin-secrets-oracle-financials/agent/oneshot"
)

// statusTime is the default time limit of the status command.
const statusTime = time.Minute

// statusCodeHelp is the last part of the help text of each command whose exit code is a severity.
const statusCodeHelp = `

The exit code is the first of these that applies:
  2  an integration is critical
  3  Vault or a mount cannot be read, or the command or its configuration is invalid
  1  an integration has a warning
  3  the state of an integration is unknown
  0  every integration is ok`

func statusCommand(s *settings) *cobra.Command {
	var selection fleet.Selection
	cmd := &cobra.Command{
		Use:   "status [NAME...]",
		Short: "Show the last known state of each integration",
		Long: `Shows the last known state of each integration, and how to repair each problem. The command does not
contact Oracle. To test a credential now, use check.

Without a selection, it prints a table of all integrations in the configured mounts, problems first.
If you give names, it prints about ten lines for each: the user, the pod, the state and its cause,
what to do, the expiry, the last and the next check, and any warnings. --output json has all fields.

Unless you give names, it also explains each directory and signer in trouble, and counts it like an
integration for the exit code. A selection limits them to those that its integrations use.

` + selectionHelp + `

The command stops after 1m, or after the time in --timeout.` + statusCodeHelp,
		Example: `  oracle-financials-agent status
  oracle-financials-agent status gl-prod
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
				shown.ServicesSetExitCode = len(args) == 0
				return c.show(shown)
			}

			names, err := c.names(ctx, args)
			if err != nil {
				return err
			}
			return c.show(c.detailed(c.estateOfAnswers(oneshot.Statuses(ctx, c.engine, names))))
		},
	}

	s.selectionFlags(cmd, &selection)
	return cmd
}

package main

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/fleet"
	"vault-plugin-secrets-oracle-financials/agent/oneshot"
	"vault-plugin-secrets-oracle-financials/agent/output"
)

// checkTime is the default time limit of the check command.
const checkTime = 15 * time.Minute

func checkCommand(s *settings) *cobra.Command {
	var selection fleet.Selection
	plan := s.onSelection(&selection, nil, func(ctx context.Context, c *connection, t targets) ([]fleet.Result, error) {
		return c.runTasks(ctx, fleet.Tasks(t.selected, func(_ context.Context, status estate.Status, _ bool) fleet.Result {
			if status.Watched() {
				return fleet.Resultf(fleet.Planned, "would ask the directory %s, and send no login", status.Directory)
			}
			return fleet.Resultf(fleet.Planned, "would log in once, if the lockout guard allows it")
		})), nil
	})

	cmd := &cobra.Command{
		Use:   "check [NAME...]",
		Short: "Check integrations in Oracle now, each with one login",
		Long: `Verifies each credential now. A check logs in to Oracle once, and reads one row from each finance
module. After a failed login, the lockout guard holds further logins, so that Oracle does not lock
the account. If one check fails, the others continue. For a watched user, a check only asks the
identity domain, and sends no login.

A check has no result if Oracle does not respond, or if the guard allows no login. The command then
says why on standard error, and does not show the integration as ok. It exits with 3, unless an
integration is critical.

` + selectionHelp + `

--all checks every integration, even if its check is not due. To run only due checks, use sweep.
Unless you give exact names, it also shows each directory and signer in trouble, which does not
change the exit code.
The command stops after 15m, or after the time in --timeout.` + statusCodeHelp,
		Example: `  oracle-financials-agent check gl-prod
  oracle-financials-agent check gl-prod ap-prod --timeout 90s
  oracle-financials-agent check --all --output json`,
		Args: selectionArgs(&selection),
		RunE: func(cmd *cobra.Command, args []string) error {
			if s.dryRun {
				return plan(cmd, args)
			}
			c, ctx, cancel, err := s.connect(cmd.Context(), checkTime)
			if err != nil {
				return err
			}
			defer cancel()
			return c.check(ctx, selection)
		},
	}

	s.selectionFlags(cmd, &selection)
	s.dryRunFlag(cmd)
	return cmd
}

// checkTargets returns the integrations to check. It resolves a selection of exact names without the mount's report path, so that the
// command also works with a Vault token that has no access to that path.
func (c *connection) checkTargets(ctx context.Context, selection fleet.Selection) (output.StatusView, error) {
	if !selection.OnlyNames() {
		return c.readSelected(ctx, selection)
	}
	var named output.StatusView
	names, err := c.names(ctx, selection.Names)
	for _, name := range names {
		named.Statuses = append(named.Statuses, estate.Status{Mount: name.Mount, Name: name.Name})
	}
	return named, err
}

// check checks the selected integrations, and shows their statuses.
func (c *connection) check(ctx context.Context, selection fleet.Selection) error {
	selected, err := c.checkTargets(ctx, selection)
	if err != nil {
		return err
	}

	// A check without a result is a fault of the command, unless the integration is critical anyway.
	answers := fleet.Check(ctx, c.engine, selected.Statuses, c.runTasks)
	var unverified []output.FailedRequest
	for _, answer := range answers {
		if answer.Status.CheckInconclusive && !answer.Status.Critical() {
			why := cmp.Or(strings.Join(answer.Warnings, "; "), "the check had no result: "+answer.Status.Message)
			fault := output.FailedRequest{Mount: answer.Mount, IntegrationName: answer.Name, Message: why, CheckInconclusive: true}
			if answer.Status.OK() { // other statuses are printed too, with their action
				fault.RepairCommand = answer.Status.RepairCommand
			}
			unverified = append(unverified, fault)
			continue
		}

		for _, warning := range answer.Warnings {
			c.warn("%s: %s", c.label(answer.IntegrationRef), warning)
		}
	}

	// A problem from before is still worth showing, but an ok from before would pass for the result of this check.
	shown := c.estateOfAnswers(answers)
	shown.Statuses = slices.DeleteFunc(shown.Statuses, func(s estate.Status) bool { return s.CheckInconclusive && s.OK() })
	shown.Faults = slices.Concat(selected.Faults, shown.Faults, unverified)
	if selection.OnlyNames() {
		return c.show(c.detailed(shown))
	}

	// The checks have asked the directories and signers, so their states from before are outdated.
	whole := c.estateOfMounts(oneshot.Read(ctx, c.engine, c.config.Mounts))
	shown.TroubledServices = whole.TroubledServices
	if !selection.All {
		shown.Causes = estate.CausesIn(whole.Statuses)
		shown.TroubledServices = usedBy(selected.Statuses, shown.TroubledServices)
	}
	return c.show(shown)
}

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/fleet"
	"vault-plugin-secrets-oracle-financials/agent/oneshot"
	"vault-plugin-secrets-oracle-financials/agent/output"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// estateOfMounts returns the statuses of all mounts, their directories and signers in trouble, and a fault for each mount that is down.
func (c *connection) estateOfMounts(mounts []estate.Mount) output.StatusView {
	shown := output.StatusView{Mounts: c.config.Mounts, Namespace: c.engine.Namespace(), Now: clock.Now()}
	for _, mount := range mounts {
		if !mount.Up {
			shown.Faults = append(shown.Faults, output.FailedRequest{Mount: mount.Path, Message: mount.ReadFault})
		}
		shown.Statuses = append(shown.Statuses, mount.Statuses...)
		shown.TroubledServices = append(shown.TroubledServices, mount.ServicesInTrouble()...)
	}
	slices.SortStableFunc(shown.TroubledServices, func(a, z estate.SignerOrDirectoryStatus) int { return estate.CompareSeverities(z.Severity, a.Severity) })
	return shown
}

// readSelected returns the statuses of the selected integrations, and an output.FailedRequest for each mount that cannot be read. With --all, the
// result may be empty. Without it, the result has only the directories and signers that the selected integrations use.
func (c *connection) readSelected(ctx context.Context, selection fleet.Selection) (shown output.StatusView, err error) {
	mounts := oneshot.Read(ctx, c.engine, c.config.Mounts)
	shown = c.estateOfMounts(mounts)
	shown.Deadlines = estate.Deadlines(mounts)
	if !selection.All {
		shown.Causes = estate.CausesIn(shown.Statuses)
		shown.Statuses, err = selection.Select(shown.Statuses)
		shown.TroubledServices = usedBy(shown.Statuses, shown.TroubledServices)
	}
	if errors.Is(err, fleet.ErrEmpty) && len(shown.Faults) > 0 {
		return shown, nil // the faults explain why nothing matched
	}
	return shown, err
}

// usedBy removes the services that none of the integrations uses.
func usedBy(statuses []estate.Status, services []estate.SignerOrDirectoryStatus) []estate.SignerOrDirectoryStatus {
	return slices.DeleteFunc(services, func(s estate.SignerOrDirectoryStatus) bool { return !slices.ContainsFunc(statuses, s.Serves) })
}

// estateOfAnswers splits the answers into statuses and failed requests, for printing.
func (c *connection) estateOfAnswers(answers []oneshot.StatusResult) output.StatusView {
	shown := output.StatusView{Mounts: c.config.Mounts, Namespace: c.engine.Namespace(), Now: clock.Now()}
	for _, answer := range answers {
		if answer.ErrorText != "" {
			shown.Faults = append(shown.Faults, output.FailedRequest{
				Mount:           answer.Mount,
				IntegrationName: answer.Name,
				Message:         answer.ErrorText,
			})
			continue
		}
		shown.Statuses = append(shown.Statuses, answer.Status)
	}

	return shown
}

// detailed returns shown with a view of each integration in place of the table.
func (c *connection) detailed(shown output.StatusView) output.StatusView {
	shown.Detailed = c.format == output.Text
	return shown
}

// show prints the statuses and failed requests. It returns an exitError for the worst severity, or nil if all is ok.
func (c *connection) show(shown output.StatusView) error {
	return c.showWithCode(shown, shown.ExitCode())
}

func (c *connection) showWithCode(shown output.StatusView, code int) error {
	c.printFaults(shown.Faults)
	return finish(c.proc.out, func(w io.Writer) error { return shown.Write(w, c.format, style(w, c.proc.environ)) }, code)
}

func (c *connection) printFaults(faults []output.FailedRequest) {
	for _, fault := range faults {
		where := fault.Mount
		if fault.IntegrationName != "" {
			where += "/" + fault.IntegrationName
		}
		c.warn("%s: %s: %s", program, where, fault.Message)
		if fault.RepairCommand != "" {
			fmt.Fprintln(c.proc.err, "What to do:", output.PrintableCommand(fault.RepairCommand))
		}
	}
}

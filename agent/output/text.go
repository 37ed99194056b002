package output

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

func (e StatusView) writeText(w io.Writer, style Style) error {
	if len(e.Statuses) == 0 {
		if err := e.writeEmptyMessage(w); err != nil {
			return err
		}
		_, err := io.WriteString(w, e.signerDirectoryProblemsText(style))
		return err
	}

	if e.Detailed {
		return e.writeDetails(w, style)
	}
	if err := e.table().write(w, style); err != nil {
		return err
	}
	return e.writeProblems(w, style)
}

// writeEmptyMessage writes the message for a result without integrations.
func (e StatusView) writeEmptyMessage(w io.Writer) error {
	if len(e.Faults) > 0 {
		return nil // the integrations may exist but could not be read
	}

	where := ""
	mount := "oracle-financials"
	if len(e.Mounts) > 0 {
		where = " in " + printableLine(strings.Join(e.Mounts, ", "))
		mount = printableLine(e.Mounts[0])
	}

	_, err := fmt.Fprintf(w, "There are no integrations%s yet. Add the first one:\n"+
		"  vault write %s/integrations/NAME server_url=URL username=USER password=@FILE\n", where, mount)
	return err
}

func (e StatusView) table() table {
	t := table{
		headings:         []string{"NAME", "STATE", "SEVERITY", "EXPIRES", "LAST LOGIN", "NEXT CHECK", "ACCESS", "USER", "ROTATION", "OWNER", "DESCRIPTION"},
		optionalHeadings: []string{"EXPIRES", "LAST LOGIN", "NEXT CHECK", "ACCESS", "USER", "ROTATION", "OWNER", "DESCRIPTION"},
	}
	for _, s := range estate.ByUrgency(e.Statuses) {
		t.rows = append(t.rows, row{
			cells: []string{
				e.label(s.Mount, s.Name), printableLine(string(s.State)), printableLine(string(s.Severity)),
				expiryCell(s, e.Now), timeAgoText(s.LastSuccess, e.Now), timeUntilText(s.NextCheck, e.Now),
				printableLine(string(s.Access)), printableLine(s.Username), rotationCell(s, e.Now),
				truncatedCellText(s.Owner), truncatedCellText(s.Description),
			},
			colour: colourOf(s.Severity),
		})
	}

	return t
}

// rotationCell returns "off" or the time until the next rotation.
func rotationCell(s estate.Status, now time.Time) string {
	if s.RotationOff() {
		return "off"
	}
	return timeUntilText(s.NextRotation, now)
}

// truncatedCellText shortens free text such as a description, so that one long value does not widen every row.
func truncatedCellText(text string) string { return cmp.Or(clip(printableLine(text), 40), unknownCell) }

func colourOf(severity account.Severity) colour {
	switch severity {
	case account.SeverityCritical:
		return red
	case account.SeverityWarning:
		return yellow
	case account.SeverityOK:
		return green
	case account.SeverityUnknown:
	}
	return cyan
}

// writeProblems writes a paragraph for each problem, the notes and the summary.
func (e StatusView) writeProblems(w io.Writer, style Style) error {
	var text strings.Builder
	text.WriteString(e.signerDirectoryProblemsText(style))
	for _, p := range estate.GroupProblemsByCause(e.Statuses) {
		fmt.Fprintf(&text, "\n%s\n", printableLine(e.affectedIntegrationsText(p)+": "+verdictText(p[0].State, p[0].Severity, p[0].Reason)))
		for _, line := range e.explain(p) {
			fmt.Fprintln(&text, line.format("  ", style))
		}
	}

	for _, note := range append(e.notes(), e.deadlineNotes()...) {
		if !note.command {
			text.WriteString("\n")
		}
		fmt.Fprintln(&text, note.format("", style))
	}

	fmt.Fprintf(&text, "\n%s.\n", e.severityCountsText())
	if len(e.TroubledServices) > 0 {
		fmt.Fprintf(&text, "In trouble: %s.\n", e.troubledServiceNames(maxListed))
	}

	_, err := io.WriteString(w, text.String())
	return err
}

// signerDirectoryProblemsText returns a paragraph for each directory and signer in trouble.
func (e StatusView) signerDirectoryProblemsText(style Style) string {
	var text strings.Builder
	for _, s := range e.TroubledServices {
		fmt.Fprintf(&text, "\n%s: %s, %s\n", e.label(s.Mount, s.Path()), printableLine(s.State), s.Severity)
		fmt.Fprintln(&text, explanationLine{text: s.Message}.format("  ", style))
		if s.RepairCommand != "" {
			fmt.Fprintln(&text, explanationLine{text: s.RepairCommand, command: true}.format("  ", style))
		}
	}
	return text.String()
}

// severityCountsText returns the number of integrations of each severity, the worst first.
func (e StatusView) severityCountsText() string {
	counts := e.tally()
	var parts []string
	for _, severity := range estate.Severities() {
		if n := counts[severity]; n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, severity))
		}
	}
	return countText(len(e.Statuses), "integration") + ": " + strings.Join(parts, ", ")
}

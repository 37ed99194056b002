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

func (v StatusView) writeText(w io.Writer, style Style) error {
	if len(v.Statuses) == 0 {
		if err := v.writeEmptyMessage(w); err != nil {
			return err
		}
		_, err := io.WriteString(w, v.signerDirectoryProblemsText(style))
		return err
	}

	if v.Detailed {
		return v.writeDetails(w, style)
	}
	if err := v.table().write(w, style); err != nil {
		return err
	}
	return v.writeProblems(w, style)
}

// writeEmptyMessage writes the message for a result without integrations.
func (v StatusView) writeEmptyMessage(w io.Writer) error {
	if len(v.Faults) > 0 {
		return nil // the integrations may exist but could not be read
	}

	where := ""
	mount := estate.DefaultMount
	if len(v.Mounts) > 0 {
		where = " in " + PrintableLine(strings.Join(v.Mounts, ", "))
		mount = PrintableLine(v.Mounts[0])
	}

	_, err := fmt.Fprintf(w, "There are no integrations%s yet. Add the first one:\n"+
		"  vault write %s/integrations/NAME server_url=URL username=USER password=@FILE\n", where, mount)
	return err
}

func (v StatusView) table() table {
	t := table{
		headings:         []string{"NAME", "STATE", "SEVERITY", "EXPIRES", "LAST LOGIN", "NEXT CHECK", "ACCESS", "USER", "ROTATION", "OWNER", "DESCRIPTION"},
		optionalHeadings: []string{"EXPIRES", "LAST LOGIN", "NEXT CHECK", "ACCESS", "USER", "ROTATION", "OWNER", "DESCRIPTION"},
	}
	for _, s := range estate.ByUrgency(v.Statuses) {
		t.rows = append(t.rows, row{
			cells: []string{
				v.label(s.Mount, s.Name), PrintableLine(string(s.State)), PrintableLine(string(s.Severity)),
				expiryCell(s, v.Now), timeAgoText(s.LastSuccess, v.Now), timeUntilText(s.NextCheck, v.Now),
				PrintableLine(string(s.Access)), PrintableLine(s.Username), rotationCell(s, v.Now),
				truncatedCellText(s.Owner), truncatedCellText(s.Description),
			},
			colour: colourOf(s.Severity),
		})
	}

	return t
}

// rotationCell returns "off", "frozen" or the time until the next rotation.
func rotationCell(s estate.Status, now time.Time) string {
	switch {
	case s.RotationOff():
		return "off"
	case s.Frozen:
		return "frozen"
	}
	return timeUntilText(s.NextRotation, now)
}

// truncatedCellText shortens free text such as a description, so that one long value does not widen every row.
func truncatedCellText(text string) string { return cmp.Or(clip(PrintableLine(text), 40), unknownCell) }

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
func (v StatusView) writeProblems(w io.Writer, style Style) error {
	var text strings.Builder
	text.WriteString(v.signerDirectoryProblemsText(style))
	for _, p := range estate.GroupProblemsByCause(v.Statuses) {
		fmt.Fprintf(&text, "\n%s\n", PrintableLine(v.affectedIntegrationsText(p)+": "+verdictText(p[0].State, p[0].Severity, p[0].Reason)))
		for _, line := range v.explain(p) {
			fmt.Fprintln(&text, line.format("  ", style))
		}
	}

	for _, note := range append(v.notes(), v.deadlineNotes()...) {
		if !note.command {
			text.WriteString("\n")
		}
		fmt.Fprintln(&text, note.format("", style))
	}

	fmt.Fprintf(&text, "\n%s.\n", v.severityCountsText())
	if len(v.TroubledServices) > 0 {
		fmt.Fprintf(&text, "In trouble: %s.\n", v.troubledServiceNames(maxListed))
	}

	_, err := io.WriteString(w, text.String())
	return err
}

// signerDirectoryProblemsText returns a paragraph for each directory and signer in trouble.
func (v StatusView) signerDirectoryProblemsText(style Style) string {
	var text strings.Builder
	for _, s := range v.TroubledServices {
		fmt.Fprintf(&text, "\n%s: %s, %s\n", v.label(s.Mount, s.Path()), PrintableLine(s.State), s.Severity)
		fmt.Fprintln(&text, explanationLine{text: s.Message}.format("  ", style))
		if s.RepairCommand != "" {
			fmt.Fprintln(&text, explanationLine{text: s.RepairCommand, command: true}.format("  ", style))
		}
	}
	return text.String()
}

// severityCountsText returns the number of integrations of each severity, the worst first.
func (v StatusView) severityCountsText() string {
	counts := v.tally()
	var parts []string
	for _, severity := range estate.Severities() {
		if n := counts[severity]; n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, severity))
		}
	}
	return countText(len(v.Statuses), "integration") + ": " + strings.Join(parts, ", ")
}

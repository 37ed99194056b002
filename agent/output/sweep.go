package output

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// Sweep holds the results of a sweep or dry run, and the statuses after it.
type Sweep struct {
	Progresses  []estate.SweepProgress // one for each mount that responded
	DryRun      bool
	StatusAfter StatusView
}

// Write writes the results in format f.
func (s Sweep) Write(w io.Writer, f Format, style Style) error {
	switch f {
	case JSON:
		return s.writeJSON(w)
	case Nagios:
		var lines []string
		for _, progress := range s.Progresses {
			lines = append(lines, s.summaryLine(progress))
		}
		return s.StatusAfter.writeNagios(w, lines)
	case Text:
	}

	return s.writeText(w, style)
}

func (s Sweep) writeText(w io.Writer, style Style) error {
	for i, progress := range s.Progresses {
		if i > 0 {
			fmt.Fprintln(w)
		}
		if _, err := fmt.Fprintln(w, s.summaryLine(progress)); err != nil {
			return err
		}

		if t := s.table(progress); len(t.rows) > 0 {
			fmt.Fprintln(w)
			if err := t.write(w, style); err != nil {
				return err
			}
		}
	}

	if len(s.StatusAfter.Statuses) == 0 {
		_, err := io.WriteString(w, s.StatusAfter.signerDirectoryProblemsText(style))
		return err
	}
	return s.StatusAfter.writeProblems(w, style)
}

func (s Sweep) summaryLine(p estate.SweepProgress) string {
	parts := []string{fmt.Sprintf("%d due", p.Due)}
	if s.DryRun {
		parts = append(parts, fmt.Sprintf("%d skipped", p.Skipped))
		return PrintableLine(p.Mount) + ": " + strings.Join(parts, ", ") + "; nothing was changed"
	}

	for _, done := range []struct {
		n    int
		word string
	}{
		{p.Checked, "checked"},
		{p.Rotated, "rotated"},
		{p.Failed, "failed"},
		{p.Skipped, "skipped"},
		{p.Remaining, "still running"},
	} {
		if done.n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", done.n, done.word))
		}
	}

	return PrintableLine(p.Mount) + ": " + strings.Join(parts, ", ")
}

// table lists the sweep's actions. Except in a dry run, it omits checks that found no problem.
func (s Sweep) table(p estate.SweepProgress) table {
	t := table{
		headings:         []string{"NAME", "ACTION", "STATE", "REASON", "DUE"},
		optionalHeadings: []string{"STATE", "REASON", "DUE"},
	}
	results := slices.Clone(p.Results)
	if s.DryRun {
		slices.SortStableFunc(results, byDue)
	}

	for _, r := range results {
		if !s.DryRun && r.Action == string(account.ActionCheck) && r.State == account.StateOK {
			continue
		}
		t.rows = append(t.rows, row{cells: []string{
			PrintableLine(r.Name), PrintableLine(r.Action), PrintableLine(string(r.State)), PrintableLine(r.Reason), timeAgoText(r.DueSince, s.StatusAfter.Now),
		}})
	}
	return t
}

// byDue sorts the longest overdue first. Entries without a due time come last, ordered by name.
func byDue(a, z estate.SweptEntry) int {
	if a.DueSince == nil && z.DueSince == nil {
		return strings.Compare(a.Name, z.Name)
	}
	return estate.CompareTimes(a.DueSince, z.DueSince)
}

type sweepDocument struct {
	Schema    string           `json:"schema"`
	Generated string           `json:"generated_time"`
	DryRun    bool             `json:"dry_run"`
	Severity  account.Severity `json:"severity"` // the worst severity after the sweep
	Mounts    []sweptMount     `json:"mounts"`
	// Integrations holds the statuses after the sweep, which determine Severity and the exit code.
	Integrations    []map[string]json.RawMessage     `json:"integrations"`
	Faults          []FailedRequest                  `json:"faults,omitempty"`
	ServiceProblems []estate.SignerOrDirectoryStatus `json:"service_problems,omitempty"`
}

type sweptMount struct {
	Mount string `json:"mount"`
	estate.SweepProgress
	Results []sweptIntegration `json:"results"`
}

type sweptIntegration struct {
	Name     string        `json:"name"`
	Action   string        `json:"action"`
	State    account.State `json:"state"`
	Reason   string        `json:"reason"`
	DueSince string        `json:"due_since,omitempty"`
}

func (s Sweep) writeJSON(w io.Writer) error {
	integrations, err := integrationDocuments(s.StatusAfter.Statuses)
	if err != nil {
		return err
	}

	document := sweepDocument{
		Schema:          SweepSchema,
		Generated:       clock.Stamp(s.StatusAfter.Now),
		DryRun:          s.DryRun,
		Mounts:          []sweptMount{},
		Faults:          s.StatusAfter.Faults,
		Severity:        s.StatusAfter.severity(),
		Integrations:    integrations,
		ServiceProblems: s.StatusAfter.TroubledServices,
	}

	for _, progress := range s.Progresses {
		mount := sweptMount{Mount: progress.Mount, SweepProgress: progress, Results: []sweptIntegration{}}
		for _, r := range progress.Results {
			swept := sweptIntegration{Name: r.Name, Action: r.Action, State: r.State, Reason: r.Reason}
			if r.DueSince != nil {
				swept.DueSince = clock.Stamp(*r.DueSince)
			}
			mount.Results = append(mount.Results, swept)
		}
		document.Mounts = append(document.Mounts, mount)
	}

	return writeJSON(w, document)
}

package output

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// Sweep holds the results of a sweep or dry run, and the statuses after it.
type Sweep struct {
	Progresses []estate.SweepProgress // one for each mount that responded
	DryRun     bool
	Estate     StatusView
}

// Write writes the results in format f.
func (s Sweep) Write(w io.Writer, f Format, style Style) error {
	switch f {
	case JSON:
		return s.json(w)
	case Nagios:
		var lines []string
		for _, progress := range s.Progresses {
			lines = append(lines, s.sentence(progress))
		}
		return s.Estate.nagios(w, lines)
	case Text:
	}

	return s.text(w, style)
}

func (s Sweep) text(w io.Writer, style Style) error {
	for i, progress := range s.Progresses {
		if i > 0 {
			fmt.Fprintln(w)
		}
		if _, err := fmt.Fprintln(w, s.sentence(progress)); err != nil {
			return err
		}

		if t := s.table(progress); len(t.rows) > 0 {
			fmt.Fprintln(w)
			if err := t.write(w, style); err != nil {
				return err
			}
		}
	}

	if len(s.Estate.Statuses) == 0 {
		_, err := io.WriteString(w, s.Estate.serviceParagraphs(style))
		return err
	}
	return s.Estate.writeProblems(w, style)
}

func (s Sweep) sentence(p estate.SweepProgress) string {
	parts := []string{fmt.Sprintf("%d due", p.Due)}
	if s.DryRun {
		parts = append(parts, fmt.Sprintf("%d skipped", p.Skipped))
		return plain(p.Mount) + ": " + strings.Join(parts, ", ") + "; nothing was changed"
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

	return plain(p.Mount) + ": " + strings.Join(parts, ", ")
}

// table lists the sweep's actions. Except in a dry run, it omits checks that found no problem.
func (s Sweep) table(p estate.SweepProgress) table {
	t := table{
		headings: []string{"NAME", "ACTION", "STATE", "REASON", "DUE"},
		optional: []string{"STATE", "REASON", "DUE"},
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
			plain(r.Name), plain(r.Action), plain(string(r.State)), plain(r.Reason), ago(r.DueSince, s.Estate.Now),
		}})
	}
	return t
}

// byDue sorts the longest overdue first. Entries without a due time come last, ordered by name.
func byDue(a, z estate.SweepResult) int {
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
	Integrations []map[string]json.RawMessage `json:"integrations"`
	Faults       []Fault                      `json:"faults,omitempty"`
	Services     []estate.Service             `json:"service_problems,omitempty"`
}

type sweptMount struct {
	Mount string `json:"mount"`
	estate.SweepProgress
	Results []sweptName `json:"results"`
}

type sweptName struct {
	Name     string        `json:"name"`
	Action   string        `json:"action"`
	State    account.State `json:"state"`
	Reason   string        `json:"reason"`
	DueSince string        `json:"due_since,omitempty"`
}

func (s Sweep) json(w io.Writer) error {
	document := sweepDocument{
		Schema:       SweepSchema,
		Generated:    stamp(s.Estate.Now),
		DryRun:       s.DryRun,
		Mounts:       []sweptMount{},
		Faults:       s.Estate.Faults,
		Severity:     s.Estate.severity(),
		Integrations: []map[string]json.RawMessage{},
		Services:     s.Estate.Services,
	}

	for _, status := range s.Estate.Statuses {
		integration, err := jsonFields(status)
		if err != nil {
			return err
		}
		document.Integrations = append(document.Integrations, integration)
	}

	for _, progress := range s.Progresses {
		mount := sweptMount{Mount: progress.Mount, SweepProgress: progress, Results: []sweptName{}}
		for _, r := range progress.Results {
			swept := sweptName{Name: r.Name, Action: r.Action, State: r.State, Reason: r.Reason}
			if r.DueSince != nil {
				swept.DueSince = stamp(*r.DueSince)
			}
			mount.Results = append(mount.Results, swept)
		}
		document.Mounts = append(document.Mounts, mount)
	}

	return writeJSON(w, document)
}

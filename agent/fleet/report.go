package fleet

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/output"
)

// Schema identifies the JSON form of a Report. Fields may be added, but existing ones do not change.
const Schema = "oracle-financials.bulk/v1"

// Outcome is how a task ended.
type Outcome string

// The outcomes. The first three count as success.
const (
	Done       Outcome = "done"       // the entry was changed as requested
	Planned    Outcome = "planned"    // a dry run found work to do
	Unchanged  Outcome = "unchanged"  // the entry needed no change
	Skipped    Outcome = "skipped"    // the change is unsafe or impossible, and was not tried
	Failed     Outcome = "failed"     // Vault or Oracle refused the change
	Unfinished Outcome = "unfinished" // the task did not start, or its result is not known
)

// Succeeded reports whether the outcome counts as success.
func (o Outcome) Succeeded() bool { return o == Done || o == Planned || o == Unchanged }

// The exit codes of a bulk command that has started. A command that cannot start exits with output.ExitUnknown.
const (
	ExitAllSucceeded  = 0 // every task succeeded
	ExitSomeSucceeded = 1 // some tasks succeeded
	ExitNoneSucceeded = 2 // no task succeeded
)

// Result is the result of one task.
type Result struct {
	Mount         string   `json:"mount"`
	Name          string   `json:"name"`
	Outcome       Outcome  `json:"result"`
	Message       string   `json:"message"`
	Warnings      []string `json:"warnings,omitempty"`
	RepairCommand string   `json:"action,omitempty"` // the repair as a shell command
	Pod           string   `json:"pod,omitempty"`    // as estate.Status.Pod returns it; empty if it is not known

	throttledByOracle bool // Oracle answered 429, so the runner repeats the task
}

// Resultf returns a result with a formatted message.
func Resultf(outcome Outcome, format string, args ...any) Result {
	return Result{Outcome: outcome, Message: fmt.Sprintf(format, args...)}
}

// WithDefaultRepairCommand returns r with the command that repairs its problem, unless r has one already.
func (r Result) WithDefaultRepairCommand(command string) Result {
	r.RepairCommand = cmp.Or(r.RepairCommand, command)
	return r
}

func (r Result) withWarnings(warnings ...string) Result {
	r.Warnings = slices.Concat(r.Warnings, warnings)
	return r
}

// throttledIf returns r with throttledByOracle set as given. The flag means that Oracle's rate limit caused the result, and makes the runner
// retry the task.
func (r Result) throttledIf(throttled bool) Result {
	r.throttledByOracle = throttled
	return r
}

// The and method combines the results of two steps of a task. The first failure decides the outcome.
func (r Result) and(next Result) Result {
	if r.Outcome.Succeeded() && next.Outcome != Unchanged {
		r.Outcome = next.Outcome
		r.throttledByOracle = next.throttledByOracle
	}
	if next.Message != "" {
		r.Message = strings.TrimPrefix(strings.TrimSuffix(r.Message, ".")+"; "+next.Message, "; ")
	}
	return r.withWarnings(next.Warnings...).WithDefaultRepairCommand(next.RepairCommand)
}

// Failure returns the result for an error. If Vault was unavailable, the outcome is Unfinished rather than Failed, because the
// request may have taken effect.
func Failure(err error) Result {
	if engine.IsKind(err, engine.Unreachable, engine.Sealed, engine.StandbyNode) ||
		errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded) {
		return Resultf(Unfinished, "%v", err)
	}
	return Resultf(Failed, "%v", err).throttledIf(engine.FaultOf(err).Throttled)
}

// Combine returns the result of a task from the results of its steps. The first failure decides the outcome.
func Combine(steps []Result) Result {
	result := Result{Outcome: Unchanged}
	for _, step := range steps {
		result = result.and(step)
	}
	return result
}

// Report is the output of a bulk command.
type Report struct {
	Command string   `json:"command"`
	DryRun  bool     `json:"dry_run"`
	Results []Result `json:"results"`
	Notes   []string `json:"notes,omitempty"` // sentences about the whole run, such as the next step
}

// ExitCode returns ExitAllSucceeded, ExitSomeSucceeded or ExitNoneSucceeded.
func (r Report) ExitCode() int {
	switch {
	case !slices.ContainsFunc(r.Results, func(result Result) bool { return !result.Outcome.Succeeded() }):
		return ExitAllSucceeded
	case slices.ContainsFunc(r.Results, func(result Result) bool { return result.Outcome.Succeeded() }):
		return ExitSomeSucceeded
	}
	return ExitNoneSucceeded
}

func (r Report) counts() map[Outcome]int {
	counts := map[Outcome]int{}
	for _, result := range r.Results {
		counts[result.Outcome]++
	}
	return counts
}

func (r Report) locations() (locations []estate.Location) {
	for _, result := range r.Results {
		locations = append(locations, estate.Location{Mount: result.Mount, Pod: result.Pod})
	}
	return locations
}

func (r Report) hasSeveralPods() bool {
	pods := map[string]bool{}
	for _, result := range r.Results {
		pods[result.Pod] = true
	}
	delete(pods, "")
	return len(pods) > 1
}

// WriteJSON writes the report as one JSON object.
func (r Report) WriteJSON(w io.Writer, now time.Time) error {
	r.Results = append([]Result{}, r.Results...) // encode an empty list as [], not null
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	return encoder.Encode(struct {
		Schema    string          `json:"schema"`
		Generated string          `json:"generated_time"`
		Counts    map[Outcome]int `json:"counts"`
		Report
	}{Schema, now.UTC().Format(time.RFC3339), r.counts(), r})
}

// WriteText writes a table, each distinct warning and repair command once, the mounts and pods, a summary and the notes. Problems come last
// in the table, where they stay visible on a terminal. If withMounts is set, each name is prefixed with its mount.
func (r Report) WriteText(w io.Writer, withMounts bool) error {
	var text strings.Builder
	var summary []string
	var warnings, repairCommands textGroups
	counts := r.counts()
	table := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	withPods := r.hasSeveralPods()
	writeRow := func(name, outcome, pod, message string) {
		if withPods {
			outcome += "\t" + output.PrintableLine(pod)
		}
		fmt.Fprintf(table, "%s\t%s\t%s\n", output.PrintableLine(name), outcome, output.Paragraph(message, "", 0))
	}
	writeRow("NAME", "RESULT", "POD", "MESSAGE")

	// Write the rows in the order of their outcomes, and collect their warnings and repair commands.
	for _, outcome := range []Outcome{Done, Planned, Unchanged, Skipped, Failed, Unfinished} {
		if counts[outcome] > 0 {
			summary = append(summary, fmt.Sprintf("%d %s", counts[outcome], outcome))
		}

		for _, result := range r.Results {
			if result.Outcome != outcome {
				continue
			}

			label := result.Name
			if withMounts {
				label = result.Mount + "/" + result.Name
			}

			writeRow(label, string(outcome), result.Pod, result.Message)
			for _, warning := range result.Warnings {
				warnings.add(warning, maskNameInPaths(warning, result.Name), label)
			}
			repairCommands.add(result.RepairCommand, result.RepairCommand, label)
		}
	}

	_ = table.Flush() // a strings.Builder cannot fail
	text.WriteString("\n")
	for _, warning := range warnings.inOrderAdded {
		fmt.Fprintln(&text, output.PrintableLine("Warning for "+Abbreviate(warning.names)+": "+warning.text))
	}

	for _, command := range repairCommands.inOrderAdded {
		fmt.Fprintf(&text, "What to do for %s:\n  %s\n", output.PrintableLine(Abbreviate(command.names)), output.PrintableCommand(command.text))
	}

	if len(summary) > 0 {
		fmt.Fprintln(&text, output.PrintableLine(estate.ResultLocationText(r.locations()...)))
		fmt.Fprintf(&text, "%s.\n", strings.Join(summary, ", "))
	}
	if r.DryRun {
		text.WriteString("This was a dry run: nothing was changed, and no login was sent to Oracle.\n")
	}

	for _, note := range r.Notes {
		fmt.Fprintln(&text, output.PrintableLine(note))
	}
	_, err := io.WriteString(w, text.String())
	return err
}

// textGroups collects distinct texts in the order of their first use.
type textGroups struct {
	inOrderAdded []*textGroup
	byPattern    map[string]*textGroup
}

// textGroup is a text with the names of the results that have it.
type textGroup struct {
	text  string
	names []string
}

// add records that the result with the given name has text. The pattern is the text without what is specific to that result. Texts with the
// same pattern share one entry, which shows the pattern if they differ.
func (g *textGroups) add(text, pattern, name string) {
	if text == "" {
		return
	}
	if g.byPattern == nil {
		g.byPattern = map[string]*textGroup{}
	}

	shared := g.byPattern[pattern]
	switch {
	case shared == nil:
		shared = &textGroup{text: text}
		g.inOrderAdded = append(g.inOrderAdded, shared)
		g.byPattern[pattern] = shared
	case shared.text != text:
		shared.text = pattern
	}

	shared.names = append(shared.names, name)
}

// maskNameInPaths returns text with NAME at the end of each Vault path that ends in name.
func maskNameInPaths(text, name string) string {
	return strings.NewReplacer("/"+name+" ", "/NAME ", "/"+name+"`", "/NAME`").Replace(text)
}

// Abbreviate joins the first five names, and counts the rest.
func Abbreviate(names []string) string {
	const shown = 5
	if len(names) <= shown {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:shown], ", "), len(names)-shown)
}

// NamesWithLocations returns the integrations as the subject of a question. It abbreviates the names of each location, but leaves no
// location out.
func NamesWithLocations(selected []estate.Status) string {
	var locations []estate.Location
	names := map[estate.Location][]string{}
	for _, s := range selected {
		l := s.Location()
		if names[l] == nil {
			locations = append(locations, l)
		}
		names[l] = append(names[l], s.Name)
	}

	var groups []string
	for _, l := range locations {
		groups = append(groups, l.Qualify(Abbreviate(names[l])))
	}
	return strings.Join(groups, ", and ")
}

package fleet

import (
	"context"
	"fmt"
	"slices"

	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// Move is a change of a pod's URL or CA certificate that an administrator has approved by writing moves/NAME.
type Move struct {
	Mount string `json:"-"`
	Name  string `json:"-"`
	ID    string `json:"id"` // the version of moves/NAME; Run fails if that entry has changed since ReadMove
	From  string `json:"server_url"`
	To    string `json:"new_server_url"`
}

// ReadMove reads the Move stored at moves/NAME.
func ReadMove(ctx context.Context, e *engine.Engine, mount, name string) (Move, error) {
	move := Move{Mount: mount, Name: name}
	err := e.Read(ctx, mount, "moves/"+name, nil, &move)
	return move, err
}

// Size returns the number of integrations and directories that still use the pod's old URL.
func (m Move) Size(mount estate.Mount) int {
	return len(slices.DeleteFunc(slices.Clone(mount.Statuses), func(s estate.Status) bool { return s.ServerURL != m.From })) +
		len(slices.DeleteFunc(slices.Clone(mount.Directories), func(d estate.Directory) bool { return d.URL != m.From }))
}

// Run switches the pod's integrations and directories to the new URL or CA, and calls progress for each. It does not use a Runner,
// because the engine orders and paces the work itself.
func (m Move) Run(ctx context.Context, e *engine.Engine, dryRun bool, progress func(name string)) Report {
	var report Report
	add := func(name string, result Result) {
		result.Mount, result.Name = m.Mount, name
		report.Results = append(report.Results, result)
		progress(name)
	}
	fields := engine.Fields{"id": m.ID, "dry_run": dryRun}
	for {
		var page struct {
			Results []movedEntry `json:"results"`
			Next    string       `json:"next"`
		}
		warnings, err := e.Write(ctx, m.Mount, "move/"+m.Name, fields, &page)
		if err != nil {
			add("moves/"+m.Name, Failure(fmt.Errorf("the move is not complete: %w", err)))
			return report
		}
		report.Notes = slices.Compact(append(report.Notes, warnings...))
		for _, moved := range page.Results {
			if moved.Type == "directory" {
				moved.Name = "directories/" + moved.Name
			}
			add(moved.Name, moved.result(m.To))
		}
		if page.Next == "" {
			break
		}
		fields["after"] = page.Next
	}
	if len(report.Results) == 0 {
		add("moves/"+m.Name, Resultf(Unchanged, "nothing is left to move from %s", m.From))
	}
	return report
}

type movedEntry struct {
	Type   string `json:"entry_type"`
	Name   string `json:"name"`
	Result string `json:"result"`
	Error  string `json:"error"`
}

func (e movedEntry) result(address string) Result {
	switch e.Result {
	case "moved":
		return Resultf(Done, "moved to %s", address)
	case "would_move":
		return Resultf(Planned, "would move to %s", address)
	case "failed":
		return Resultf(Failed, "%s", e.Error)
	}
	return unknownResult(e.Result)
}

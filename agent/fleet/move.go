package fleet

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// PodMove is a change of a pod's URL or CA certificate that an administrator has approved by writing moves/NAME.
type PodMove struct {
	Mount        string `json:"-"`
	ApprovalName string `json:"-"`
	ID           string `json:"id"` // the version of moves/NAME; Run fails if that entry has changed since ReadMove
	From         string `json:"server_url"`
	To           string `json:"new_server_url"`

	CACert                  *string `json:"new_ca_cert"`    // nil if each entry keeps its CA certificate
	TargetRecentlyChanged   bool    `json:"target_changed"` // moves/NAME approved another address or CA in the last seven days
	TargetCARecentlyChanged bool    `json:"ca_changed"`     // moves/NAME approved the same address without this CACert in the last seven days
}

// ReadMove reads the PodMove stored at moves/NAME.
func ReadMove(ctx context.Context, e *engine.Client, mount, name string) (PodMove, error) {
	move := PodMove{Mount: mount, ApprovalName: name}
	err := e.Read(ctx, mount, "moves/"+name, nil, &move)
	return move, err
}

// Location returns the mount, and the pod as it is before the move.
func (m PodMove) Location() estate.Location {
	return estate.Location{Mount: m.Mount, Pod: oracle.Host(m.From)}
}

// TargetText describes where the move sends passwords: the address, and the CA if that changes.
func (m PodMove) TargetText() string {
	switch {
	case m.CACert == nil:
		return m.To
	case *m.CACert == "":
		return m.To + " with only the system's CAs"
	}
	return m.To + " with the CA " + strings.Join(m.caFingerprints(), ",")
}

func (m PodMove) caFingerprints() []string {
	if m.CACert == nil {
		return nil
	}
	return oracle.CAFingerprints(*m.CACert)
}

// CheckTarget returns an error unless the move leads to the address and CA that the operator named in to and fingerprints. Both are optional,
// unless moves/NAME recently approved another target, which the operator may still expect. Errors never quote the arguments, because they
// could be secrets typed by mistake.
func (m PodMove) CheckTarget(to string, fingerprints []string) error {
	var problem string
	switch {
	case to != "" && estate.PodHostPort(to) != estate.PodHostPort(m.To):
		problem = "--to names another address: ask the administrator why"
	case len(fingerprints) > 0 && !slices.Equal(normalizeCAFingerprints(fingerprints), normalizeCAFingerprints(m.caFingerprints())):
		problem = "--ca-fingerprint names another CA: ask the administrator why"
	case m.TargetCARecentlyChanged && (to == "" || len(fingerprints) == 0):
		problem = "its CA has changed in the last seven days: if this is the CA that you expect, name it with --to and --ca-fingerprint"
	case m.TargetRecentlyChanged && to == "":
		problem = "its target has changed in the last seven days: if this is the target that you expect, name the address with --to"
	default:
		return nil
	}

	return errors.New("nothing was moved: moves/" + m.ApprovalName + " leads to " + m.TargetText() + ", but " + problem)
}

func normalizeCAFingerprints(fingerprints []string) []string {
	plain := make([]string, len(fingerprints))
	for i, fingerprint := range fingerprints {
		plain[i] = strings.ToUpper(strings.ReplaceAll(strings.TrimSpace(fingerprint), ":", ""))
	}
	slices.Sort(plain)
	return slices.Compact(plain)
}

// RemainingEntryCount returns the number of integrations and directories that still use the pod's old URL.
func (m PodMove) RemainingEntryCount(mount estate.Mount) int {
	return len(slices.DeleteFunc(slices.Clone(mount.Statuses), func(s estate.Status) bool { return s.ServerURL != m.From })) +
		len(slices.DeleteFunc(slices.Clone(mount.Directories), func(d estate.Directory) bool { return d.URL != m.From }))
}

// Run switches the pod's integrations and directories to the new URL or CA, and calls progress for each. It does not use a Runner,
// because the engine orders and paces the work itself.
func (m PodMove) Run(ctx context.Context, e *engine.Client, dryRun bool, progress func(name string)) Report {
	report := Report{Notes: []string{fmt.Sprintf("moves/%s leads from %s to %s.", m.ApprovalName, m.From, m.TargetText())}}
	add := func(name string, result Result) {
		result.Mount = m.Mount
		result.Name = name
		result.Pod = m.Location().Pod
		report.Results = append(report.Results, result)
		progress(name)
	}

	// Each request moves a batch of entries, and returns the cursor for the next request.
	fields := engine.Fields{"id": m.ID, "dry_run": dryRun}
	for {
		var page struct {
			Results []movedEntry `json:"results"`
			Next    string       `json:"next"`
		}
		warnings, err := e.Write(ctx, m.Mount, "move/"+m.ApprovalName, fields, &page)
		if err != nil {
			err = fmt.Errorf("the move is not complete, and more entries may have moved than are listed, "+
				"so run the command again: %w", err)
			add("moves/"+m.ApprovalName, Failure(err))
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
		add("moves/"+m.ApprovalName, Resultf(Unchanged, "nothing is left to move from %s", m.From))
	}
	return report
}

type movedEntry struct {
	Type   string `json:"entry_type"`
	Name   string `json:"name"`
	Result string `json:"result"`
	Error  string `json:"error"`

	UntestedUsernames []string `json:"untested_usernames"`
}

func (e movedEntry) result(address string) Result {
	var warnings []string
	if len(e.UntestedUsernames) > 0 {
		warnings = []string{"it is not known whether the new address accepts " + strings.Join(e.UntestedUsernames, " and ") + ". A password that " +
			"is rejected, past its expiry or being rotated moves without a login, so read the status afterwards"}
	}

	switch e.Result {
	case "moved":
		if len(e.UntestedUsernames) > 0 {
			address += " without a login of " + strings.Join(e.UntestedUsernames, " and ")
		}
		return Resultf(Done, "moved to %s", address).withWarnings(warnings...)
	case "would_move":
		return Resultf(Planned, "would move to %s", address).withWarnings(warnings...)
	case "failed":
		return Resultf(Failed, "%s", e.Error)
	}

	return unknownResult(e.Result)
}

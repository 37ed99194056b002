package importer

import (
	"cmp"
	"context"
	"net/url"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/fleet"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// Engine is the part of *engine.Client that an import uses.
type Engine interface {
	Read(ctx context.Context, mount, path string, query url.Values, out any) error
	Write(ctx context.Context, mount, path string, fields engine.Fields, out any) (warnings []string, err error)
	Patch(ctx context.Context, mount, path string, fields engine.Fields, out any) (warnings []string, err error)
}

// A targetMount is the mount to import into. It holds the mount's state from the start of the import.
type targetMount struct {
	engine        Engine
	mount         string
	retryRefused  bool
	accounts      map[account.ID]estate.Status // the integration of each account
	directories   []estate.Directory
	nameAllocator *nameAllocator
}

// Import creates an integration for each user that the mount lacks, and replaces stored passwords that Oracle refuses. With retryRefused,
// it also tries passwords that Oracle refused before. The run function must return its results in task order.
func Import(
	ctx context.Context, e Engine, mount estate.Mount, source ParsedSource, retryRefused bool, run func(context.Context, []fleet.Task) []fleet.Result,
) fleet.Report {
	t := &targetMount{
		engine:        e,
		mount:         mount.Path,
		retryRefused:  retryRefused,
		accounts:      ByAccount(mount.Statuses),
		directories:   mount.Directories,
		nameAllocator: newNameAllocator(mount, source.Users),
	}

	users := slices.Clone(source.Users)
	tasks := make([]fleet.Task, len(users))
	for i, u := range users {
		if _, stored := t.integrationOf(u); !stored && u.Err == nil && !u.hostDisallowed {
			users[i] = t.withPodDirectory(u)
		}
		tasks[i] = fleet.Task{Mount: t.mount, Name: u.Where, Pod: u.serverURL(), Run: t.planUserImport(ctx, users[i])}
	}

	results := run(ctx, tasks)
	for i, u := range users {
		results[i] = t.labelResult(u, results[i])
	}
	return fleet.Report{Results: results, Notes: slices.Concat(source.Notes, t.notesOnNewLogins(users, results))}
}

// labelResult returns the result of a user's task with the user's warnings. A task is named after its row or KV path. Its result gets the
// integration's name instead, unless that name may be a misplaced password.
func (t *targetMount) labelResult(u User, result fleet.Result) fleet.Result {
	s, found := t.integrationOf(u)
	switch {
	case found:
		result.Name = s.Name
	case result.Outcome == fleet.Done:
		result.Name = u.integrationName()
	case result.Outcome == fleet.Planned:
		result.Name = cmp.Or(u.nameUnlessPasswordLike(), u.Where)
	default:
		result.Name = cmp.Or(u.nameForFailureMessage(), u.Where)
	}

	// An address that the mount does not allow is no pod, and may be a misplaced password too.
	if !result.Outcome.Succeeded() && !found && (!u.hostAllowed || u.forUnrelatedSite) {
		result.Pod = ""
	}

	result.Warnings = slices.Concat(u.Warnings, result.Warnings)
	if u.mayBeHeading && !found && result.Outcome != fleet.Done {
		result.Warnings = append(result.Warnings, headingWarning)
	}
	if result.Name != u.Where {
		result.Message = u.Where + ": " + result.Message
	}
	return result
}

// notesOnNewLogins returns the notes about the users that the import has created with a login, or would create.
func (t *targetMount) notesOnNewLogins(users []User, results []fleet.Result) (notes []string) {
	var createsAny, dryRun bool
	var directories []string
	for i, u := range users {
		if _, stored := t.integrationOf(u); stored || u.watched || !results[i].Outcome.Succeeded() {
			continue
		}

		createsAny = true
		dryRun = results[i].Outcome == fleet.Planned
		if u.gotPodDirectory {
			directories = append(directories, u.namedDirectory())
		}
	}

	if len(directories) > 0 {
		notes = append(notes, podDirectoryNote(directories, dryRun))
	}
	if createsAny {
		notes = append(notes, "Imported users do not rotate on a schedule. Once the applications of a user read from this engine, "+
			"docs/rotation.md shows how to set one.")
	}
	return notes
}

// ByAccount returns the integration of each Oracle account, including the standbys.
func ByAccount(statuses []estate.Status) map[account.ID]estate.Status {
	accounts := map[account.ID]estate.Status{}
	for _, status := range statuses {
		for _, a := range storedAccounts(status) {
			accounts[a.id] = status
		}
	}
	return accounts
}

// integrationOf returns the stored integration that has the user's account. It also matches an integration of the same name by the source's
// standby, because a pair that was ended after a rotation has only that account left.
func (t *targetMount) integrationOf(u User) (estate.Status, bool) {
	if u.Err != nil {
		return estate.Status{}, false
	}
	for field, id := range u.accounts {
		if s, found := t.accounts[id]; found && (field == fieldUsername || s.Name == u.integrationName()) {
			return s, true
		}
	}
	return estate.Status{}, false
}

// planUserImport returns the work for one user, and reserves the name of a new integration. Call it in the order of the source.
func (t *targetMount) planUserImport(ctx context.Context, u User) func(ctx context.Context, dryRun bool) fleet.Result {
	if s, found := t.integrationOf(u); found {
		return func(ctx context.Context, dryRun bool) fleet.Result { return t.update(ctx, u, s, dryRun) }
	}

	if u.Err == nil {
		u.Err = t.nameAllocator.claim(u)
	}
	if u.Err != nil {
		return func(context.Context, bool) fleet.Result { return u.errorResult() }
	}

	// If several users want this name, do a dry run first. If the engine refuses this user, free the name for the next one.
	if t.nameAllocator.hasDuplicateName(u) {
		if result := t.create(ctx, u, true); result.Outcome == fleet.Failed {
			t.nameAllocator.release(u)
			return func(context.Context, bool) fleet.Result { return result }
		}
	}
	return func(ctx context.Context, dryRun bool) fleet.Result { return t.create(ctx, u, dryRun) }
}

func (t *targetMount) create(ctx context.Context, u User, dryRun bool) fleet.Result {
	result := t.send(ctx, t.engine.Write, u, u.integrationName(), u.request(), dryRun)
	if !result.Outcome.Succeeded() || u.watched {
		return result
	}

	if u.get(fieldPassword) == "" {
		result.Warnings = append(result.Warnings, "the source has no password, so applications can use only tokens")
	}
	if u.directoryWarning != "" {
		result.Warnings = append(result.Warnings, u.directoryWarning)
	}
	return result
}

// A writtenStatus is the part of the engine's response to a write that the results show.
type writtenStatus struct {
	State  account.State `json:"state"`
	Expiry *time.Time    `json:"password_expiry_time"`
}

// send writes body to the named integration, so that the engine verifies the login or looks the watched user up, and stores the values. In
// a dry run, the engine only validates them.
func (t *targetMount) send(ctx context.Context, write fleet.Send, u User, name string, body engine.Fields, dryRun bool) fleet.Result {
	if t.retryRefused {
		body["retry_refused"] = true
	}
	if dryRun {
		write = fleet.DryRun(write)
	}

	var written writtenStatus
	warnings, err := write(ctx, t.mount, "integrations/"+name, body, &written)
	if err != nil {
		result := fleet.Failure(err)
		result.Message = u.redact(strings.Replace(result.Message, usererror.SkipLoginHint, "Then run the import again.", 1))
		return result
	}

	result := fleet.Result{Outcome: fleet.Done, Message: successMessage(u, written, dryRun), Warnings: warnings}
	if dryRun {
		result.Outcome = fleet.Planned
		// A warning may quote a misplaced password, because no login has shown yet that the values are in the right columns.
		for i, warning := range warnings {
			result.Warnings[i] = u.redact(warning)
		}
	}
	return result
}

// successMessage returns the message for a write that the engine has accepted.
func successMessage(u User, written writtenStatus, dryRun bool) string {
	stored := "stored"
	if u.gotPodDirectory {
		stored += " with the directory " + u.namedDirectory()
	}

	switch {
	case u.watched:
		return watchedMessage(u, written, dryRun)
	case dryRun:
		return "would be verified at " + oracle.Host(u.serverURL()) + " and " + stored
	}
	return "verified and " + stored + ", state " + string(written.State)
}

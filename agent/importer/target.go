package importer

import (
	"cmp"
	"context"
	"net/url"
	"slices"
	"strings"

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
		nameAllocator: newNameAllocator(mount, source.Users),
	}

	tasks := make([]fleet.Task, len(source.Users))
	for i, u := range source.Users {
		tasks[i] = fleet.Task{Mount: t.mount, Name: u.Where, Pod: u.serverURL(), Run: t.planUserImport(ctx, u)}
	}

	// Each task is named after its row or KV path. Its result gets the integration's name instead, unless that name may be a misplaced
	// password.
	report := fleet.Report{Results: run(ctx, tasks), Notes: source.Notes}
	importsAny := false
	for i, u := range source.Users {
		result := &report.Results[i]
		switch s, found := t.integrationOf(u); {
		case found:
			result.Name = s.Name
		case result.Outcome == fleet.Done:
			result.Name = u.integrationName()
			importsAny = true
		case result.Outcome == fleet.Planned:
			result.Name = cmp.Or(u.nameUnlessPasswordLike(), u.Where)
			importsAny = true
		default:
			result.Name = cmp.Or(u.nameForFailureMessage(), u.Where)
		}

		result.Warnings = slices.Concat(u.Warnings, result.Warnings)
		if result.Name != u.Where {
			result.Message = u.Where + ": " + result.Message
		}
	}

	if importsAny {
		report.Notes = append(report.Notes, "Imported users do not rotate. Once the applications of a user read from this engine, "+
			"docs/rotation.md shows how to schedule its rotation.")
	}
	if slices.ContainsFunc(source.Users, t.getsDefaultModule) {
		report.Notes = append(report.Notes, "The engine tries only the module GL for users without modules, and refuses those that may not read it. "+
			"Name other modules in a column or key called modules, or with a flag such as --set modules=AP.")
	}
	return report
}

// getsDefaultModule reports whether u is a new user whose modules are left to the engine.
func (t *targetMount) getsDefaultModule(u User) bool {
	_, stored := t.integrationOf(u)
	return u.Err == nil && !stored && u.get("modules") == ""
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
		return func(ctx context.Context, dryRun bool) fleet.Result {
			updated := t.replaceRefusedPasswords(ctx, u, s, dryRun)
			return fleet.Combine([]fleet.Result{updated, t.warnOfUnstoredValues(ctx, u, s)})
		}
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
	if result.Outcome.Succeeded() && u.get(fieldPassword) == "" {
		result.Warnings = append(result.Warnings, "the source has no password, so applications can use only tokens")
	}
	return result
}

// send writes body to the named integration, so that the engine verifies the login and stores the values. In a dry run, the engine only
// validates them.
func (t *targetMount) send(ctx context.Context, write fleet.Send, u User, name string, body engine.Fields, dryRun bool) fleet.Result {
	if t.retryRefused {
		body["retry_refused"] = true
	}
	if dryRun {
		write = fleet.DryRun(write)
	}

	var written struct{ State account.State }
	warnings, err := write(ctx, t.mount, "integrations/"+name, body, &written)
	switch {
	case err != nil:
		result := fleet.Failure(err)
		result.Message = u.redact(strings.Replace(result.Message, usererror.SkipLoginHint, "Then run the import again.", 1))
		return result
	case dryRun:
		// A warning may quote a misplaced password, because no login has shown yet that the values are in the right columns.
		for i, warning := range warnings {
			warnings[i] = u.redact(warning)
		}
		return fleet.Result{
			Outcome:  fleet.Planned,
			Message:  "would be verified at " + oracle.Host(u.serverURL()) + " and stored",
			Warnings: warnings,
		}
	}

	return fleet.Result{
		Outcome:  fleet.Done,
		Message:  "verified and stored, state " + string(written.State),
		Warnings: warnings,
	}
}

package importer

import (
	"cmp"
	"context"
	"encoding/json"
	"net/url"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/fleet"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// Engine is the part of *engine.Engine that an import uses.
type Engine interface {
	Read(ctx context.Context, mount, path string, query url.Values, out any) error
	List(ctx context.Context, mount, path string) ([]string, error)
	Write(ctx context.Context, mount, path string, fields engine.Fields, out any) (warnings []string, err error)
}

// A target is the mount to import into. It holds the mount's state from the start of the import.
type target struct {
	engine   Engine
	mount    string
	names    map[string]bool
	newNames *nameList
	accounts map[account.ID]string // the integration of each account
	entries  map[string]entry      // by path
	lists    map[string][]string   // the names in a folder, or nil if it cannot be listed
}

// An entry holds the allowlists of the mount's config, a directory or a signer. An entry is also read for a policy, but only to learn from
// err whether the policy exists.
type entry struct {
	Hosts        []string             `json:"allowed_hosts"`
	Kind         oracle.DirectoryKind `json:"type"`
	URL          string               `json:"url"`
	User         string               `json:"username"`
	Usernames    []string             `json:"allowed_usernames"`
	ServerHosts  []string             `json:"allowed_server_hosts"`
	Integrations []string             `json:"allowed_integrations"`

	err error // the error from reading the entry, if any
}

// Import creates an integration for each user that the mount lacks. The run function must return its results in task order.
func Import(ctx context.Context, e Engine, mount estate.Mount, source Source, run func(context.Context, []fleet.Task) []fleet.Result) fleet.Report {
	t := newTarget(e, mount)
	t.newNames = newNameList(mount, source.Users)
	tasks := make([]fleet.Task, len(source.Users))
	for i, u := range source.Users {
		result := t.plan(ctx, u)
		tasks[i] = fleet.Task{Mount: t.mount, Name: u.Where, Pod: u.serverURL(), Run: func(ctx context.Context, dryRun bool) fleet.Result {
			if dryRun || result.Outcome != fleet.Planned {
				return result
			}
			return t.create(ctx, u)
		}}
	}
	report := fleet.Report{Results: run(ctx, tasks), Notes: source.Notes}
	for i, u := range source.Users {
		result := &report.Results[i]
		switch result.Outcome {
		case fleet.Done:
			result.Name = u.name()
		case fleet.Unchanged:
			result.Name = t.accounts[u.id()]
		case fleet.Planned:
			result.Name = cmp.Or(u.label(), u.Where)
		default:
			result.Name = cmp.Or(u.failedLabel(), u.Where)
		}
		if result.Outcome.Succeeded() {
			result.Warnings = slices.Concat(u.Warnings, result.Warnings)
		}
		if result.Name != u.Where {
			result.Message = u.Where + ": " + result.Message
		}
	}
	if slices.ContainsFunc(report.Results, func(r fleet.Result) bool { return r.Outcome == fleet.Done || r.Outcome == fleet.Planned }) {
		report.Notes = append(report.Notes, "Imported users do not rotate. Once their applications read from this engine, "+
			"switch rotation on: oracle-financials-agent set NAME... auto_rotate=true")
	}
	return report
}

func newTarget(e Engine, mount estate.Mount) *target {
	t := &target{
		engine: e, mount: mount.Path, names: map[string]bool{}, accounts: map[account.ID]string{},
		entries: map[string]entry{}, lists: map[string][]string{},
	}
	for _, status := range mount.Statuses {
		t.names[status.Name] = true
		t.accounts[account.IDOf(status.Username, status.ServerURL)] = status.Name
		// Record the standby account too. Rotations swap a pair's accounts, so a user from an earlier import may now be the standby.
		var pair struct{ Standby *struct{ Username string } }
		if json.Unmarshal(status.Raw, &pair) == nil && pair.Standby != nil {
			t.accounts[account.IDOf(pair.Standby.Username, status.ServerURL)] = status.Name
		}
	}
	return t
}

// plan returns the result of a dry run for one user.
func (t *target) plan(ctx context.Context, u User) fleet.Result {
	switch {
	case u.Err != nil:
		return u.refusal()
	case t.accounts[u.id()] != "":
		return fleet.Resultf(fleet.Unchanged, "is already stored, and stays as it is")
	case t.names[u.name()]:
		return fleet.Failure(t.newNames.taken(u))
	}
	if err := t.checkPermitted(ctx, u); err != nil {
		return fleet.Failure(err)
	}
	if err := t.newNames.claim(u); err != nil {
		return fleet.Failure(err)
	}
	return fleet.Resultf(fleet.Planned, "would be verified at %s and stored", oracle.Host(u.serverURL()))
}

// checkPermitted returns an error if the mount would refuse the user's pod, policy, directory or signer. The engine makes the same
// checks, but its errors quote values, which may be misplaced passwords. A check is skipped if its settings cannot be read.
func (t *target) checkPermitted(ctx context.Context, u User) error {
	if config := t.entry(ctx, "config"); config.err == nil && !oracle.HostAllowed(config.Hosts, u.serverURL()) {
		return u.errorf(fieldURL, "is not among the mount's allowed_hosts: correct it, or ask an administrator to add it")
	}
	for _, ref := range []struct{ field, folder string }{{"policy", "policies"}, {"directory", "directories"}, {fieldSigner, "signers"}} {
		if u.get(ref.field) == "" {
			continue
		}
		if t.lacks(ctx, ref.folder, u.get(ref.field)) {
			return u.errorf(ref.field, `does not exist: "vault list %s/%s" shows the names`, t.mount, ref.folder)
		}
		e := t.entry(ctx, ref.folder+"/"+u.get(ref.field))
		if engine.IsKind(e.err, engine.NotFound) {
			return u.errorf(ref.field, "does not exist: correct it")
		}
		if e.err != nil || ref.field == "policy" {
			continue
		}
		for field := range u.accounts {
			if err := e.serves(u.name(), u.get(field), u.serverURL()); err != nil {
				return u.errorf(ref.field, "cannot be used: %w", err)
			}
		}
	}
	return nil
}

func (e entry) serves(name, username, serverURL string) error {
	if e.Kind == "" {
		signer := account.Signer{AllowedUsernames: e.Usernames, AllowedServerHosts: e.ServerHosts, AllowedIntegrations: e.Integrations}
		return signer.Serves(name, username, serverURL)
	}
	return account.Directory{
		Kind: e.Kind, URL: e.URL, User: e.User, AllowedUsernames: e.Usernames, AllowedServerHosts: e.ServerHosts, AllowedIntegrations: e.Integrations,
	}.Serves(name, username, serverURL)
}

// lacks reports whether name is missing from the Vault folder, or false if the folder cannot be listed. It lists the folder because reading
// the entry would put the name, which may be a misplaced password, into Vault's audit log.
func (t *target) lacks(ctx context.Context, folder, name string) bool {
	names, found := t.lists[folder]
	if !found {
		if listed, err := t.engine.List(ctx, t.mount, folder); err == nil {
			names = append([]string{}, listed...)
		}
		t.lists[folder] = names
	}
	return names != nil && !slices.Contains(names, name)
}

// entry reads a path of the mount, and caches the result.
func (t *target) entry(ctx context.Context, path string) entry {
	e, found := t.entries[path]
	if !found {
		err := t.engine.Read(ctx, t.mount, path, nil, &e)
		e.err = err
		t.entries[path] = e
	}
	return e
}

// adviceToSkipLogin is the end of the engine's error for an unreachable pod. create replaces it, because import has no such option.
const adviceToSkipLogin = "To store it anyway, send verify_connection=false."

func (t *target) create(ctx context.Context, u User) fleet.Result {
	var written struct{ State account.State }
	warnings, err := t.engine.Write(ctx, t.mount, "integrations/"+u.name(), u.request(), &written)
	if err != nil {
		result := fleet.Failure(err)
		result.Message = u.redact(strings.Replace(result.Message, adviceToSkipLogin, "Then run the import again.", 1))
		return result
	}
	if u.get(fieldPassword) == "" {
		warnings = append(warnings, "the source has no password, so applications can use only tokens")
	}
	return fleet.Result{Outcome: fleet.Done, Message: "verified and stored, state " + string(written.State), Warnings: warnings}
}

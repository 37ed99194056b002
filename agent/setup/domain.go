package setup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/importer"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// connectDomain creates the directory for the pod's identity domain, or extends its list, and gives it to the pod's users that have none.
// It comes before the step that stores a user, because a watched user cannot be stored without it.
func (r *run) connectDomain(ctx context.Context) error {
	stored, exists, err := findDirectory(r.mount(), r.Pod, r.Domain, r.ClientID)
	if err != nil {
		return err
	}
	if !exists {
		if err := r.checkDomainIsFree(ctx); err != nil {
			return err
		}
	}

	r.createsDirectory = !exists
	r.directory = withPatterns(stored, r.DomainUsers)
	r.mayConnectUnseenUsers(ctx)

	users, err := r.sortUsers(ctx)
	if err != nil {
		return err
	}
	if err := r.allowNewUser(); err != nil {
		return err
	}

	if exists {
		err = r.extendDirectory(ctx, stored)
	} else {
		err = r.createDirectory(ctx)
	}
	if err != nil {
		return err
	}
	if err := r.giveDirectory(ctx, users.connect); err != nil {
		return err
	}

	r.noteSkippedUsers(users)
	if r.rehearsal {
		return nil
	}
	return r.readMount(ctx) // the states depend on the directory
}

// mayConnectUnseenUsers records what the step may need if the token cannot read the mount, so that one error names all capabilities.
func (r *run) mayConnectUnseenUsers(ctx context.Context) {
	if r.mounted == nil && len(r.denied) > 0 {
		r.mayForEntry(ctx, "directories", r.directory.Name, "create", "patch")
		r.mayForEntry(ctx, "integrations", "*", "read", "patch")
		r.mayForEntry(ctx, "policies", "*", "read")
	}
}

// allowNewUser adds the user that the next step stores to the directory's list.
func (r *run) allowNewUser() error {
	r.listsNewUser = false
	if _, stored := importer.ByAccount(r.mount().Statuses)[account.IDOf(r.User, r.Pod)]; stored || r.User == "" {
		return nil
	}

	name, err := chooseName(r.Name, r.Pod, r.modules, r.mount().Statuses)
	if err != nil {
		return err
	}
	extended, err := withUser(r.directory, name, r.User, r.Pod)
	if err != nil {
		return fmt.Errorf("the directory %s cannot serve the user in --user: %w", r.directory.Name, err)
	}

	r.listsNewUser = len(extended.AllowedUsernames) > len(r.directory.AllowedUsernames)
	r.directory = extended
	return nil
}

// createDirectory stores the directory. The engine does that only if the client can look users up.
func (r *run) createDirectory(ctx context.Context) error {
	d := r.directory
	r.mayForEntry(ctx, "directories", d.Name, "create")
	if err := checkListLength(d.AllowedUsernames); err != nil {
		return err
	}

	list := r.shownUsernames(d.AllowedUsernames)
	return r.change("create "+d.Name+" for "+list, d.Name+" works, allows "+list, func() error {
		warnings, err := r.Engine.Write(ctx, r.Mount, "directories/"+d.Name, engine.Fields{
			"type":                 d.Type,
			"url":                  d.URL,
			"ca_cert":              r.caCert,
			"client_id":            d.ClientID,
			"client_secret":        r.clientSecret,
			"retry_refused":        r.RetryRefused,
			"allowed_usernames":    d.AllowedUsernames,
			"allowed_server_hosts": d.AllowedServerHosts,
		}, nil)
		r.addNotes(warnings)
		if !engine.IsKind(err, engine.Refused) {
			return err
		}

		if code := engine.FaultOf(err).Code; (code == usererror.LoginRefused || code == usererror.Unreachable) && r.isNewHost(r.Domain) {
			r.notef("If %s is not your identity domain and has sent an HTTP response, regenerate the client secret, which was sent there.", hostOf(r.Domain))
		}
		return errors.Join(fmt.Errorf("%w\n%s", err, domainFlags), r.withdrawHosts(ctx, r.newHosts...))
	})
}

// domainFlags follows the engine's refusal of a directory, which names the fields of a write.
const domainFlags = "in setup, url is --domain, client_id is --client-id, ca_cert is --ca-cert, and retry_refused is --retry-refused. Other " +
	"fields need vault write"

// extendDirectory adds what allowed_usernames of the stored directory lacks. It never changes the directory's login.
func (r *run) extendDirectory(ctx context.Context, stored estate.Directory) error {
	r.sayf("%s exists and keeps its secret, state %s", stored.Name, stored.State)
	if slices.Contains([]account.DirectoryState{account.DirectoryHeld, account.DirectoryRejected, account.DirectoryForbidden}, stored.State) {
		return fmt.Errorf("the directory %s cannot look users up, and setup never changes a stored secret: for the fix, run `%s`",
			stored.Name, r.commands().Read("directories/"+stored.Name))
	}
	if stored.Severity != account.SeverityOK {
		r.notef("%s", stored.Message)
	}
	if err := r.checkNoRotationResumes(ctx, stored); err != nil {
		return err
	}

	added := r.directory.AllowedUsernames[len(stored.AllowedUsernames):]
	if len(added) == 0 {
		return nil
	}
	r.mayForEntry(ctx, "directories", stored.Name, "patch")
	if err := checkListLength(r.directory.AllowedUsernames); err != nil {
		return err
	}

	list := r.shownUsernames(added)
	return r.change("also allow "+list, "now also allows "+list, func() error { return r.writeUsernames(ctx, r.directory.AllowedUsernames) })
}

// shownUsernames returns entries that end allowed_usernames as text. It hides a new user's name that may be a misplaced password.
func (r *run) shownUsernames(usernames []string) string {
	if r.listsNewUser {
		usernames = slices.Clone(usernames)
		usernames[len(usernames)-1] = cmp.Or(shownUser(r.User), "the new user")
	}
	return someOf(usernames)
}

func (r *run) writeUsernames(ctx context.Context, usernames []string) error {
	warnings, err := r.Engine.Patch(ctx, r.Mount, "directories/"+r.directory.Name, engine.Fields{"allowed_usernames": usernames}, nil)
	r.addNotes(warnings)
	return err
}

// withdrawUser follows the refusal of a user that this run has added to the directory's list. The name may be mistyped, and then belongs
// to somebody whose password the engine must not reset. It reads the mount again, because another run may have extended the list.
func (r *run) withdrawUser(ctx context.Context) error {
	if err := r.readMount(ctx); err != nil {
		return err
	}

	var rest []string
	for _, d := range r.mount().Directories {
		if d.Name == r.directory.Name {
			rest = slices.DeleteFunc(slices.Clone(d.AllowedUsernames), func(name string) bool { return name == r.User })
		}
	}

	if len(rest) == 0 { // the list must not be empty
		r.notef("The directory %s allows only this user. If the name or the pod %s is wrong, first run `%s`.",
			r.directory.Name, oracle.Host(r.Pod), r.commands().Delete("directories/"+r.directory.Name))
		return nil
	}
	if err := r.writeUsernames(ctx, rest); err != nil {
		return fmt.Errorf("the directory %s still allows this user: %w", r.directory.Name, err)
	}
	r.notef("The directory %s no longer allows this user.", r.directory.Name)
	return nil
}

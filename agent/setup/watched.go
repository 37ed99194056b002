package setup

import (
	"context"
	"errors"

	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// checkWatchFlags refuses the flags that contradict --watch-only.
func (r *run) checkWatchFlags() error {
	if r.WatchOnly && (r.PasswordFile != "" || r.PasswordSetTime != "") {
		return errors.New("--watch-only stores no password, and takes its date from the identity domain: omit --password-file and --password-set-time, " +
			"or omit --watch-only")
	}
	return nil
}

// writeWatchedUser creates the integration of a watched user. The engine looks the user up, and sends no login.
func (r *run) writeWatchedUser(ctx context.Context, name, directory string) error {
	if err := r.createIntegration(ctx, name, directory, engine.Fields{"watch_only": true}); err != nil {
		return err
	}

	r.sayf("%s is watched through the directory %s without a login, stored as %s", r.User, directory, name)
	return r.describeNewUser(ctx, name)
}

// keepWatchedUser describes a watched user that is stored already. Its problems do not fail the run, because reporting them is all that
// the engine does for such a user.
func (r *run) keepWatchedUser(status estate.Status) {
	r.sayf("%s is already watched as %s, and was not changed, state %s", r.User, status.Name, status.State)
	if !r.WatchOnly {
		r.notef("setup never changes a stored user. To give it a password, run `%s`.", r.commands().Patch("integrations/"+status.Name, "password=@FILE"))
	}
}

// userLabel returns the label of the step that stores the user.
func (r *run) userLabel() string {
	if r.WatchOnly {
		return "user"
	}
	return "login"
}

package importer

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/fleet"
)

// watchOnly is the word in --set that imports watched users. It is no field of the source, so that no cell can excuse a lost password.
const watchOnly = "watch_only"

// loginFields are the fields that only a user with a login can have.
var loginFields = []string{fieldPassword, fieldStandbyUsername, fieldStandbyPassword, fieldSigner, fieldDate, fieldProxyURL}

// watches reports whether the import creates watched users.
func (o Options) watches() bool {
	watches, _ := strconv.ParseBool(trim(o.DefaultsByField[watchOnly])) // validateWatchOnly rejects other values
	return watches
}

// validateWatchOnly returns an error for a mistake in --set or --map that concerns watch_only.
func (o Options) validateWatchOnly() error {
	if _, mapped := o.LabelsByField[watchOnly]; mapped {
		return errors.New("--map cannot give watch_only: list the watched users in a file of their own, and import that with --set watch_only=true")
	}
	if value, set := o.DefaultsByField[watchOnly]; set {
		if _, err := strconv.ParseBool(trim(value)); err != nil {
			return errors.New("--set watch_only must be true or false")
		}
	}

	for _, field := range loginFields {
		if o.watches() && hasText(o.DefaultsByField[field]) {
			return fmt.Errorf("--set cannot give both watch_only=true and %s, because a watched user has no login: remove one of them", field)
		}
	}
	return nil
}

// checkNoLogin returns an error if the record of a watched user has a part of a login. Storing the rest would lose a password whose owner
// may then delete the source.
func (o Options) checkNoLogin(r record) error {
	const advice = "which a watched user cannot have: import this user without watch_only=true, or add --map %s= to ignore it"
	for _, field := range loginFields {
		if c := r.fields[field]; hasText(c.text) {
			return fmt.Errorf("%s: has a value for %s, "+advice, c.columnOrKey, field, field)
		}
	}

	label, mapped := o.LabelsByField[fieldPassword]
	if ignoresPasswords := mapped && label == ""; r.unreadPasswordAt != "" && !ignoresPasswords {
		return fmt.Errorf("%s: seems to hold a password, "+advice, r.unreadPasswordAt, fieldPassword)
	}
	return nil
}

// watchedMessage returns the message for a user that the engine has stored as watched, or would store.
func watchedMessage(u User, written writtenStatus, dryRun bool) string {
	if dryRun {
		return "would be looked up and watched through the directory " + u.namedDirectory()
	}

	message := fmt.Sprintf("watched through the directory %s, state %s", u.namedDirectory(), written.State)
	if written.Expiry == nil {
		return message
	}
	return message + ", password expiry " + written.Expiry.UTC().Format(time.DateOnly)
}

// alreadyStoredResult returns the result for a user of a list of watched users that the mount has already.
func alreadyStoredResult(s estate.Status) fleet.Result {
	if s.Watched() {
		return fleet.Resultf(fleet.Unchanged, "is already watched, state %s", s.State)
	}
	return fleet.Resultf(fleet.Unchanged, "is already stored with a login, which stays")
}

// giveLogin stores the source's login for a user that was only watched. Its other settings stay, as in every repeated import.
func (t *targetMount) giveLogin(ctx context.Context, u User, s estate.Status, dryRun bool) fleet.Result {
	// With only tokens, the engine would stop reporting the expiry of the password that somebody else still uses.
	if u.get(fieldPassword) == "" {
		return fleet.Resultf(fleet.Skipped, "is watched, and with only tokens its password's expiry would go unnoticed. If nobody needs that "+
			"password, run %s", t.patchCommand(s, "watch_only=false signer=SIGNER"))
	}

	// By these two fields the engine recognizes an import, and sends no password again that Oracle has rejected.
	body := engine.Fields{"cas": s.CredentialVersion, "auto_rotate": false}
	settings := u
	settings.valuesByField = maps.Clone(u.valuesByField)
	for field, value := range u.valuesByField {
		if field == fieldModules || field == "ca_cert" || slices.Contains(loginFields, field) {
			body[field] = value
			delete(settings.valuesByField, field)
		}
	}

	result := t.send(ctx, t.engine.Patch, u, s.Name, body, dryRun)
	switch result.Outcome {
	case fleet.Planned:
		result.Message = "is only watched, so its password " + result.Message
	case fleet.Done:
		result.Message = "was only watched, so its password was " + result.Message
	default:
		result.Message = "is only watched, and its password was not taken: " + result.Message
	}
	return fleet.Combine([]fleet.Result{result, t.warnOfUnstoredValues(ctx, settings, s)})
}

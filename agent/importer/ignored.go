package importer

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/fleet"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// warnOfUnstoredValues returns a result that warns of the values in the source that differ from those of the stored integration. An import
// does not store them, because the source may be older than a change in Vault.
func (t *targetMount) warnOfUnstoredValues(ctx context.Context, u User, s estate.Status) fleet.Result {
	result := fleet.Result{Outcome: fleet.Unchanged}
	if u.hasOtherPasswordDate(s) {
		command := estate.AgentCommandLine("set", t.mount, s.Name, fieldDate+"="+u.get(fieldDate))
		result.Warnings = append(result.Warnings, fmt.Sprintf("%s was not stored, so the password's age still counts from %s: "+
			"if the source has the date of the stored password, run `%s`", fieldDate, clock.Stamp(*s.PasswordSet), command))
	}

	settings := engine.Fields{}
	for field := range u.valuesByField {
		if field != fieldDate && slices.Contains(fleet.SettableFields(), field) {
			settings[field] = u.get(field)
		}
	}

	if u.declinesDirectory() {
		settings[fieldDirectory] = ""
	}
	if len(settings) == 0 {
		return result
	}

	var stored engine.Fields
	if err := t.engine.Read(ctx, t.mount, "integrations/"+s.Name, nil, &stored); err != nil {
		return fleet.Failure(err)
	}

	// The values are not shown, because a password may be in the wrong column.
	if differing := fleet.ChangedFields(stored, settings); len(differing) > 0 {
		result.Warnings = append(result.Warnings, fmt.Sprintf("the source has other values for %s, which were not stored: to change one, run `%s FIELD=VALUE`",
			strings.Join(differing, ", "), estate.AgentCommandLine("set", t.mount, s.Name)))
	}
	return result
}

// hasOtherPasswordDate reports whether the source has a different password_set_time for the current account than the integration. It
// returns false if the stored date came from the engine or a directory, which are more reliable. It also returns false if Oracle refuses
// the stored password, because the source's date then belongs to the replacement.
func (u User) hasOtherPasswordDate(s estate.Status) bool {
	isCurrent := u.passwordField(account.IDOf(s.Username, s.ServerURL)) == fieldPassword
	known := s.PasswordSetSource == account.DateFromEngine || s.PasswordSetSource == account.DateFromDirectory
	if !isCurrent || known || s.PasswordRefused || s.PasswordSet == nil || u.get(fieldDate) == "" {
		return false
	}

	// A date from east of UTC may have been stored as the time of an earlier import.
	stated, err := time.Parse(time.RFC3339, u.get(fieldDate))
	return err == nil && !stated.Equal(*s.PasswordSet) && !clock.AheadByZone(stated, *s.PasswordSet)
}

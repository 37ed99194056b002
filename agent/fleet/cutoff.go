package fleet

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// maxClockLead is how far the time in --before may be ahead of Vault's clock. It allows for a local clock that runs slightly fast.
const maxClockLead = 5 * time.Second

// ParseCutoff parses --before, the cutoff: passwords set before this time are replaced. The text is "now" or an RFC 3339 time with optional
// seconds. The zone is required, because a wrong guess could leave leaked passwords in place. Pass Vault's time as now.
func ParseCutoff(text string, now time.Time) (time.Time, error) {
	if text == "now" {
		return now, nil
	}

	for _, layout := range []string{time.RFC3339, "2006-01-02T15:04Z07:00"} {
		cutoff, err := time.Parse(layout, text)
		if err == nil && cutoff.After(now.Add(maxClockLead)) {
			return time.Time{}, fmt.Errorf("--before is in the future: Vault's clock shows %s", clock.Stamp(now))
		}
		if err == nil {
			return cutoff.Truncate(time.Second), nil
		}
	}

	return time.Time{}, fmt.Errorf("--before needs now or a time with its zone: to replace all current passwords, use --before %s", clock.Stamp(now))
}

// WaitPast sleeps until one second after the cutoff, given Vault's current time. The engine reports times in whole seconds. Without
// the wait, a rotation could get the same timestamp as the cutoff, and a later run would repeat that rotation.
func WaitPast(ctx context.Context, cutoff, now time.Time) {
	clock.Sleep(ctx, cutoff.Add(time.Second).Sub(now))
}

// newPasswordEventKinds returns the kind of each event that stored a new password after the cutoff, oldest first. It looks for an increase in
// the credential version, because a rotation event may only verify a password that was stored earlier.
func newPasswordEventKinds(history []estate.Event, cutoff time.Time) []account.EventKind {
	history = slices.SortedFunc(slices.Values(history), func(a, b estate.Event) int { return cmp.Compare(a.Seq, b.Seq) })
	var kinds []account.EventKind
	for i := 1; i < len(history); i++ {
		if event := history[i]; event.Time.After(cutoff) && event.CredentialVersion > history[i-1].CredentialVersion {
			kinds = append(kinds, event.Kind)
		}
	}
	return kinds
}

// rotationsSince counts the rotations after the cutoff. The count restarts whenever a person stores a password. A pair rotates its accounts
// in turn, so a count of two means that both passwords are new. A crash can lose a rotation's event, so the stored passwords count too.
func rotationsSince(s estate.Status, history []estate.Event, cutoff time.Time) int {
	if s.LastRotation == nil || !s.LastRotation.After(cutoff) || passwordRefused(s) || isRotatedPasswordUnverified(s) ||
		passwordStoredByCutoff(s, s.Username, cutoff) {
		return 0
	}

	count := 0
	for _, kind := range newPasswordEventKinds(history, cutoff) {
		count++
		if kind != account.EventRotation {
			count = 0
		}
	}

	side, standby := rotatingAccount(s)
	if passwordRotatedAfter(s, s.Username, cutoff) {
		count = max(count, 1)
		if side == account.SideStandby && passwordRotatedAfter(s, standby.Username, cutoff) {
			count = max(count, 2)
		}
	}

	// The history does not show whether the standby still has the password from its rotation. If that password is refused or predates the
	// cutoff, count only the current account's rotation.
	if side == account.SideStandby && (passwordRefused(standby) || passwordStoredByCutoff(s, standby.Username, cutoff)) {
		return min(count, 1)
	}
	return count
}

// passwordRotatedAfter reports whether the engine has set the stored password of a user, and Vault first held it after the cutoff.
func passwordRotatedAfter(s estate.Status, username string, cutoff time.Time) bool {
	return slices.ContainsFunc(s.Users, func(user account.UserAuditFacts) bool {
		return user.Username == username && user.SetSource == account.DateFromEngine && user.FirstStoredAt.After(cutoff)
	})
}

// passwordStoredByCutoff reports whether Vault first held the stored password of a user at or before the cutoff, even if it was stored again
// since. It returns false for a user without a stored password, who has no such time.
func passwordStoredByCutoff(s estate.Status, username string, cutoff time.Time) bool {
	return slices.ContainsFunc(s.Users, func(user account.UserAuditFacts) bool {
		return user.Username == username && !user.FirstStoredAt.IsZero() && !user.FirstStoredAt.After(cutoff)
	})
}

// passwordRefused reports whether the status suggests that the password in Oracle differs from the stored password.
func passwordRefused(s estate.Status) bool {
	return s.RefusedLogins > 0 && s.State == account.StateRejected && s.Reason != account.ReasonUnlockedWaiting
}

// isRotatedPasswordUnverified reports whether the last rotation stored a password that has not logged in. Oracle may then still have the old
// one.
func isRotatedPasswordUnverified(s estate.Status) bool {
	return s.RotationError != "" && (s.LastSuccess == nil || s.LastSuccess.Before(*s.LastRotation))
}

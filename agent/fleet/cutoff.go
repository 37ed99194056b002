package fleet

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/once"
)

// maxClockLead is how far a cutoff may be ahead of Vault's clock, for a time taken from the local clock.
const maxClockLead = 5 * time.Second

// ParseCutoff parses the value of --before, which is "now" or an RFC 3339 time with optional seconds. The zone is required,
// because a wrong guess would leave leaked passwords in place. The argument now is the time on Vault's clock.
func ParseCutoff(text string, now time.Time) (time.Time, error) {
	if text == "now" {
		return now, nil
	}
	for _, layout := range []string{time.RFC3339, "2006-01-02T15:04Z07:00"} {
		cutoff, err := time.Parse(layout, text)
		if err == nil && cutoff.After(now.Add(maxClockLead)) {
			return time.Time{}, fmt.Errorf("--before is in the future: Vault's clock shows %s", stamp(now))
		}
		if err == nil {
			return cutoff.Truncate(time.Second), nil
		}
	}
	return time.Time{}, fmt.Errorf("--before needs now or a time with its zone: to replace all current passwords, use --before %s", stamp(now))
}

// WaitPast waits until Vault's clock, which showed now, has left the second of the cutoff. The engine reports whole seconds, so
// a later run could not tell that a rotation within that second came after the cutoff.
func WaitPast(ctx context.Context, cutoff, now time.Time) {
	once.Sleep(ctx, cutoff.Add(time.Second).Sub(now))
}

func stamp(t time.Time) string { return t.UTC().Format(time.RFC3339) }

// newPasswords returns the kinds of the events after the cutoff that stored a new password, oldest first. It compares versions,
// because a rotation's event may only have verified a password that applications could read earlier.
func newPasswords(history []estate.Event, cutoff time.Time) []account.EventKind {
	history = slices.SortedFunc(slices.Values(history), func(a, b estate.Event) int { return cmp.Compare(a.Seq, b.Seq) })
	var kinds []account.EventKind
	for i := 1; i < len(history); i++ {
		if event := history[i]; event.Time.After(cutoff) && event.CredentialVersion > history[i-1].CredentialVersion {
			kinds = append(kinds, event.Kind)
		}
	}
	return kinds
}

// rotationsSince returns the number of rotations since both the cutoff and the last password that a person stored. Rotations of
// a pair alternate, so two of them replace both passwords. Missing events can only lower the number.
func rotationsSince(s estate.Status, history []estate.Event, cutoff time.Time) int {
	if s.LastRotation == nil || !s.LastRotation.After(cutoff) || passwordRefused(s) {
		return 0
	}
	count := 0
	for _, kind := range newPasswords(history, cutoff) {
		if count++; kind != account.EventRotation {
			count = 0
		}
	}
	return count
}

// passwordRefused reports whether the status suggests that Oracle has another password than the stored one.
func passwordRefused(s estate.Status) bool {
	return s.Refused > 0 && s.State == account.StateRejected && s.Reason != account.ReasonUnlockedWaiting
}

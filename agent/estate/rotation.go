package estate

import (
	"cmp"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
)

// RotatesInTime reports whether a scheduled rotation is expected to replace the password before it expires.
func (s Status) RotatesInTime(now time.Time) bool {
	return account.RotatesInTime(orZero(s.NextRotation), orZero(s.Expiry), s.RotationError != "", now)
}

// FreezeDefersReminder reports whether the password is frozen, and too far from its expiry for a reminder.
func (s Status) FreezeDefersReminder(now time.Time) bool {
	return account.FreezeDefersReminder(s.Frozen, orZero(s.Expiry), now)
}

// RotatesInTime reports whether a scheduled rotation is expected to replace the directory's own password before it expires.
func (d Directory) RotatesInTime(now time.Time) bool {
	return account.RotatesInTime(orZero(d.NextRotation), orZero(d.Expiry), d.RotationError != "", now)
}

func orZero(at *time.Time) time.Time { return *cmp.Or(at, &time.Time{}) }

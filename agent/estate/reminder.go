package estate

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account"
)

// UrgentDays is the number of days before an expiry from which its reminders are critical. The Prometheus rules use the same value.
const UrgentDays = 3

// endsWithin reports whether end lies ahead by at most the given number of days.
func endsWithin(end *time.Time, days time.Duration, now time.Time) bool {
	return end != nil && now.Before(*end) && end.Sub(now) <= days*account.Day
}

// ExpiryUrgent reports whether Oracle expires the password within UrgentDays.
func (s Status) ExpiryUrgent(now time.Time) bool {
	return endsWithin(s.Expiry, UrgentDays, now) && !s.ExpiresByPolicyOnly()
}

// NeedsReminder reports whether people should hear of the password's expiry. They need not if the password is already out of use or,
// until its last day, if a rotation will replace it. During a freeze they hear of it later.
func (s Status) NeedsReminder(now time.Time) bool {
	prevented := s.RotatesInTime(now) && !endsWithin(s.Expiry, 1, now)
	return !prevented && !s.FreezeDefersReminder(now) && !s.PasswordEndedBeforeExpiry(now)
}

// ExpiryUrgent reports whether the directory's own password expires within UrgentDays.
func (d Directory) ExpiryUrgent(now time.Time) bool { return endsWithin(d.Expiry, UrgentDays, now) }

// NeedsReminder reports whether people should hear of the expiry of the directory's own password. Until its last day, they need not if a
// rotation will replace it. During a freeze they hear of it later.
func (d Directory) NeedsReminder(now time.Time) bool {
	prevented := d.RotatesInTime(now) && !endsWithin(d.Expiry, 1, now)
	return !prevented && !account.FreezeDefersReminder(d.Frozen, orZero(d.Expiry), now)
}

// CertificateUrgent reports whether the signer's certificate is overdue for renewal, and expires within UrgentDays.
func (s Signer) CertificateUrgent(now time.Time) bool {
	return endsWithin(s.CertificateExpiry(), UrgentDays, now) && !now.Before(*s.CertificateWarnFrom())
}

// A Reminder is a password or a signer's certificate for whose expiry a critical reminder is due.
type Reminder struct {
	Mount              string
	EntryName          string // an integration's name, directories/NAME or signers/NAME
	Expires            time.Time
	PasswordAgeAssumed bool // Expires assumes that the password was new when it was stored
}

// CriticalReminders returns the critical reminders that are due for the mount.
func (m Mount) CriticalReminders(now time.Time) (due []Reminder) {
	for _, s := range m.Statuses {
		if s.ExpiryUrgent(now) && s.NeedsReminder(now) {
			due = append(due, Reminder{m.Path, s.Name, *s.Expiry, s.ExpiryFromAssumedAge(now)})
		}
	}

	for _, d := range m.Directories {
		if d.ExpiryUrgent(now) && d.NeedsReminder(now) {
			due = append(due, Reminder{m.Path, "directories/" + d.Name, *d.Expiry, false})
		}
	}

	for _, s := range m.Signers {
		if s.CertificateUrgent(now) {
			due = append(due, Reminder{m.Path, "signers/" + s.Name, *s.CertificateExpiry(), false})
		}
	}
	return due
}

package notify

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// Thresholds returns the days before an expiry on which reminders are sent, in descending order.
func Thresholds() []int { return []int{30, 14, 7, 3, 1} }

// addExpiry adds the integration's expiry if it is near. It reports whether that is critical.
func (f *Findings) addExpiry(key string, s estate.Status, now time.Time) (critical bool) {
	threshold, near := reachedThreshold(s.Expiry, now)
	if !near {
		return false
	}
	due := Expiring{
		Key: key, At: *s.Expiry, Threshold: threshold, Severity: account.SeverityWarning, OnlyMaxAge: s.OutlivesMaxAge(),
		Silent: !s.NeedsReminder(now), Mount: s.Mount, Name: s.Name, URL: s.ServerURL, About: aboutOf(s),
	}
	due.Text, due.Action = expiryAdvice(s, now)
	critical = s.ExpiryUrgent(now)
	if critical {
		due.Severity = account.SeverityCritical
	}
	f.Expiries = append(f.Expiries, due)
	return critical
}

// reachedThreshold returns the days until expiry, rounded up to one of Thresholds. It reports false if expiry is nil, past or too far off.
func reachedThreshold(expiry *time.Time, now time.Time) (days int, near bool) {
	if expiry == nil || !now.Before(*expiry) {
		return 0, false
	}
	for _, threshold := range Thresholds() {
		if expiry.Sub(now) <= time.Duration(threshold)*account.Day {
			days, near = threshold, true
		}
	}
	return days, near
}

// expiryAdvice returns the text and the command of an expiry reminder. Reminders begin before the engine's status mentions the expiry.
func expiryAdvice(s estate.Status, now time.Time) (text, action string) {
	text = "The password expires on " + stamp(*s.Expiry) + ". "
	if s.OutlivesMaxAge() {
		text = "Oracle does not expire the password, but it reaches password_max_age on " + stamp(*s.Expiry) + ". "
	}
	mount := shell.Mount(s.Mount)
	switch {
	case s.RotatesInTime(now):
		return text + "Vault is due to rotate it on " + stamp(*s.NextRotation) + ", which leaves little time if that fails.", ""
	case s.State == account.StateExpiring && s.Message != "":
		return s.Message, s.Action
	case s.Managed() && s.Severity != account.SeverityOK && s.Action != "": // a rotation might do harm before that repair
		return text + s.Message, s.Action
	case s.Managed() && (s.Directory != "" || s.NextRotation != nil):
		return text + "Rotate it before that date.", mount.Write("rotate/" + s.Name)
	}
	byHand := s.ChangeByHand()
	return text + byHand.Message, byHand.Action
}

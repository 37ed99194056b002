package notify

import (
	"cmp"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// ExpiryReminderDays returns the days before an expiry on which reminders are sent, in descending order.
func ExpiryReminderDays() []int { return []int{30, 14, 7, 3, 1} }

// addExpiry records the dates of an integration's password, and adds its expiry if that is near. It reports whether the expiry is critical.
func (f *Findings) addExpiry(key string, s estate.Status, now time.Time) (critical bool) {
	// A resolved message tells people when the password expires, so the dates are recorded only if Oracle will enforce the expiry.
	if s.Expiry != nil && !s.ExpiresByPolicyOnly() && !s.PasswordEndedBeforeExpiry(now) {
		f.PasswordDatesByKey[key] = PasswordDates{SetAt: *cmp.Or(s.PasswordSet, &time.Time{}), Expiry: *s.Expiry, DatesAssumed: s.ExpiryFromAssumedAge(now)}
	}

	threshold, near := reachedThreshold(s.Expiry, now)
	if !near {
		return false
	}

	due := ExpiringPassword{
		Key:                  key,
		ExpiresAt:            *s.Expiry,
		ThresholdDays:        threshold,
		Severity:             account.SeverityWarning,
		ExpiresByPolicyOnly:  s.ExpiresByPolicyOnly(),
		ExpiryFromAssumedAge: s.ExpiryFromAssumedAge(now),
		OfWatchedUser:        s.Watched(),
		OnlyProblem:          s.Reason == account.ReasonExpiring && (s.Token == nil || s.Token.State != account.StateLimited),
		NeedsNoReminder:      !s.NeedsReminder(now),
		Mount:                s.Mount,
		Name:                 s.Name,
		ServerURL:            s.ServerURL,
		About:                integrationInfoOf(s),
	}
	due.Text, due.RepairCommand = expiryAdvice(s, now)
	critical = s.ExpiryUrgent(now)
	if critical {
		due.Severity = account.SeverityCritical
	}

	f.Expiries = append(f.Expiries, due)
	return critical
}

// addDirectoryExpiry records the dates of a directory's own password, and adds its expiry if that is near.
func (f *Findings) addDirectoryExpiry(key, name string, d estate.Directory, now time.Time) {
	if d.Expiry != nil {
		f.PasswordDatesByKey[key] = PasswordDates{SetAt: *cmp.Or(d.PasswordSet, &time.Time{}), Expiry: *d.Expiry}
	}

	threshold, near := reachedThreshold(d.Expiry, now)
	if !near {
		return
	}

	advice := wording.DirectoryExpiryAdvice(shell.Mount(d.Mount), d.Name, *d.Expiry, now)
	due := ExpiringPassword{
		Key:             key,
		ExpiresAt:       *d.Expiry,
		ThresholdDays:   threshold,
		Severity:        account.SeverityWarning,
		OfDirectory:     true,
		NeedsNoReminder: !d.NeedsReminder(now),
		Text:            advice.Message,
		RepairCommand:   advice.RepairCommand,
		Mount:           d.Mount,
		Name:            name,
		ServerURL:       d.URL,
	}
	if d.Frozen {
		due.Text += " " + wording.FreezeCause
	}
	if d.ExpiryUrgent(now) {
		due.Severity = account.SeverityCritical
	}

	f.Expiries = append(f.Expiries, due)
}

// reachedThreshold returns the days until expiry, rounded up to one of ExpiryReminderDays. It reports false if expiry is nil, past or too
// far off. It returns 0 and true if the first threshold is reached later today, because that password can share the reminder of another.
func reachedThreshold(expiry *time.Time, now time.Time) (days int, near bool) {
	if expiry == nil || !now.Before(*expiry) {
		return 0, false
	}

	// The thresholds descend, so the last one that is reached is the smallest.
	for _, threshold := range ExpiryReminderDays() {
		if expiry.Sub(now) <= time.Duration(threshold)*account.Day {
			days = threshold
		}
	}

	firstReminder := expiry.Add(-time.Duration(ExpiryReminderDays()[0]) * account.Day)
	return days, !now.Before(firstReminder.Truncate(account.Day))
}

// expiryAdvice returns the text and the command of an expiry reminder. Reminders begin before the engine's status mentions the expiry.
func expiryAdvice(s estate.Status, now time.Time) (text, action string) {
	renewal := s.ReminderFacts(now)
	switch {
	case s.PasswordLoginsMaybeEnded: // Oracle may have ended password logins, so a new password may not help
		return s.Message, s.RepairCommand
	case s.RotatesInTime(now): // nobody needs to act yet
		return "Applications lose access if the next rotation fails. " + renewal.ExpiryText() + " The next rotation is scheduled for " +
			clock.Stamp(*s.NextRotation) + ".", ""
	case s.Reason == account.ReasonExpiring && s.Message != "": // the engine already gives the advice
		return s.Message, s.RepairCommand
	case s.ApplicationsFollowRotations() && !s.NeedsNoRepair() && s.RepairCommand != "":
		// The status advises a repair. A rotation before that repair might do harm, so the reminder advises the repair too.
		return s.Message + " " + renewal.ExpiryText(), s.RepairCommand
	}

	advice := renewal.Advice()
	return advice.Message, advice.RepairCommand
}

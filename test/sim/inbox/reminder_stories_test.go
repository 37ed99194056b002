//go:build sim

package inbox_test

import (
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// addOneAfternoon stores integrations whose passwords were set ten minutes apart, and returns when the first expires.
func (s *site) addOneAfternoon(count int) time.Time {
	first := time.Now().Add(-60*day + 3*time.Hour + 17*time.Minute)
	for n := 1; n <= count; n++ {
		s.add(n, n, time.Since(first)-time.Duration(n-1)*10*time.Minute, nil)
	}
	return first.Add(90 * day)
}

// replaceAll runs change-password for the integrations from first to last.
func (s *site) replaceAll(first, last int, password string) {
	for n := first; n <= last; n++ {
		s.pass(4 * time.Minute)
		if code := s.runChangePassword(n, password, false); code != 0 {
			s.T.Fatalf("change-password for %s exits with %d, want 0", nameOf(n), code)
		}
	}
}

func oneAfternoon(s *site) {
	expiry := s.addOneAfternoon(integrations)
	s.skip(time.Until(expiry) - 6*day)
	s.replaceAll(1, integrations, newPassword)
	s.pass(2 * time.Hour)
}

// onePasswordForgotten lets somebody replace all passwords but the last, which needs its critical reminders.
func onePasswordForgotten(s *site) {
	expiry := s.addOneAfternoon(4)
	s.skip(time.Until(expiry) - 9*day)
	s.replaceAll(1, 3, newPassword)

	s.skip(time.Until(expiry) - 15*time.Hour)
	s.replaceAll(4, 4, newPassword)
	s.pass(2 * time.Hour)
}

// reminderDuringOutage lets a reminder become due while the pod is down. The integrations then recover one after another.
func reminderDuringOutage(s *site) {
	expiry := s.addOneAfternoon(6)
	s.skip(time.Until(expiry) - 14*day - 5*time.Hour)
	s.failFor(7*time.Hour, mounttest.Unavailable)
	s.pass(5 * time.Hour)

	s.replaceAll(1, 6, newPassword)
	s.pass(2 * time.Hour)
}

// undatedPassword stores a password without its date. Its user is locked and unlocked, and the password is replaced after the first
// reminder.
func undatedPassword(s *site) {
	s.Patch("policies/default", fields{"password_max_age": "35d"})
	s.add(1, 1, 0, fields{"password_set_time": ""})
	s.must(s.pod.Lock(userOf(1)))
	s.unlock(s.awaitMail(2*time.Hour), 1)
	s.pass(2 * time.Hour)

	s.skip(4 * day)
	s.changePassword(s.awaitMail(2*day), 1, false)
	s.pass(2 * time.Hour)
}

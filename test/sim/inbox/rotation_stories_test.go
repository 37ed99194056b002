//go:build sim

package inbox_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// firstWindow is when the schedules of these stories first rotate.
var firstWindow = time.Date(2026, 12, 3, 2, 0, 0, 0, time.UTC)

// installScheduled stores integrations with passwords of different ages, more than an hour apart, and then gives them the schedule.
func (s *site) installScheduled(count int, directory string, schedule fields) {
	// The delays of retries vary, but are the same in every run.
	s.Jitter = func() float64 { return account.MinRetryJitter + float64(time.Now().Unix()%51)/100 }
	s.Restart()
	s.Client.NoJitter = true

	s.AddDirectories("")
	for n := 1; n <= count; n++ {
		s.add(n, n, time.Duration(n)*19*time.Hour, fields{"directory": directory})
		s.pass(83 * time.Minute)
	}
	s.Put("policies/default", schedule)
}

// setMinimumAge makes Oracle's rules reject the change of a younger password.
func (s *site) setMinimumAge(age time.Duration) {
	switches := s.pod.Switches()
	switches.PasswordMinAge = age
	s.must(s.pod.SetSwitches(switches))
}

func (s *site) rotate(first, last int) {
	for n := first; n <= last; n++ {
		s.Put("rotate/"+nameOf(n), fields{"force": true})
	}
}

// windowMissed returns a story in which Oracle rejects a monthly rotation, and so does the first one that somebody requests.
func windowMissed(count int, directory string, window time.Duration) func(*site) {
	return func(s *site) {
		s.installScheduled(count, directory, fields{"rotation_schedule": "0 2 3 * *", "rotation_window": window.String()})
		s.setMinimumAge(40 * day)

		s.pass(time.Until(firstWindow.Add(window - time.Minute)))
		m := s.awaitMail(2 * time.Minute)
		if named := max(1, m.MemberCount); named != count || m.Reason != string(account.ReasonRotationStopped) {
			s.T.Errorf("the mail has the reason %s for %d integrations, want rotation_stopped for %d", m.Reason, named, count)
		}

		s.pass(3 * time.Minute)
		s.Refused(http.StatusBadRequest, logical.UpdateOperation, "rotate/"+nameOf(1), nil)
		s.pass(27 * time.Hour)

		s.setMinimumAge(0)
		s.paste(m)
		s.rotate(2, count)
		s.pass(time.Hour)
	}
}

// windowMissedTwice has a daily window. Only the third one, which succeeds, may end the alert.
func windowMissedTwice(s *site) {
	s.installScheduled(1, "fusion", fields{"rotation_schedule": "0 2 * * *", "rotation_window": "1h"})
	s.setMinimumAge(3 * day)
	s.pass(3 * day)
}

// windowMissedInOutage has a pod's maintenance last longer than the window. The integrations recover one after another.
func windowMissedInOutage(s *site) {
	s.installScheduled(7, "fusion", fields{"rotation_schedule": "0 2 3 * *", "rotation_window": "4h"})
	s.pass(time.Until(firstWindow.Add(-50 * time.Minute)))
	s.failFor(5*time.Hour+35*time.Minute, mounttest.Unavailable)

	s.pass(3 * time.Hour)
	s.rotate(1, 7)
	s.pass(time.Hour)
}

// rotationsStop has no window, so each integration fails ten times at its own pace.
func rotationsStop(s *site) {
	s.installScheduled(8, "fusion", fields{"rotation_schedule": "0 2 3 * *"})
	s.setMinimumAge(40 * day)
	s.pass(time.Until(firstWindow.Add(20 * time.Hour)))

	s.setMinimumAge(0)
	s.rotate(1, 8)
	s.pass(time.Hour)
}

// addPairWithCopies stores a pair whose passwords have the given ages, which its identity domain shows.
func (s *site) addPairWithCopies(age, standbyAge time.Duration) {
	const standby = "API_01_B"
	s.AddDirectories("")
	s.must(s.pod.AddUser(oraclesim.User{Name: standby, Password: mounttest.StandbyPassword, PasswordSet: time.Now().Add(-standbyAge)}))
	s.add(1, 1, age, fields{
		"directory":        "domain",
		"auto_rotate":      false,
		"standby_username": standby,
		"standby_password": mounttest.StandbyPassword,
	})
}

// copyFallsBehind has a job for copies that has rotated, and cannot update the copy.
func copyFallsBehind(s *site) {
	s.addPairWithCopies(86*day+7*time.Hour, 12*day)
	s.rotate(1, 1)

	s.pass(41*time.Hour - time.Minute)
	s.paste(s.awaitMail(2 * time.Minute))
	s.pass(3 * day)
}

// directoryExcludes returns a story in which an administrator replaces a directory's list of users, and restores it two hours later.
func directoryExcludes(remaining string) func(*site) {
	return func(s *site) {
		s.installWithDomain()
		before := s.Read("directories/domain")["allowed_usernames"]
		s.Patch("directories/domain", fields{"allowed_usernames": remaining, "force": true})
		s.pass(2 * time.Hour)

		s.Patch("directories/domain", fields{"allowed_usernames": before})
		s.pass(2 * time.Hour)
	}
}

func TestRotationsThatNeedNobodySendNothing(t *testing.T) {
	t.Parallel()
	for name, story := range map[string]func(*site){
		"a requested rotation fails after the window of a new schedule": func(s *site) {
			s.installScheduled(1, "fusion", fields{"check_period": "1h"})
			s.pass(time.Until(firstWindow.Add(9 * time.Hour)))
			s.Put("policies/default", fields{"rotation_schedule": "0 2 3 * *", "rotation_window": "4h"})

			s.setMinimumAge(40 * day)
			s.Refused(http.StatusBadRequest, logical.UpdateOperation, "rotate/"+nameOf(1), nil)
			s.pass(day)
		},
		"a retry succeeds within the window": func(s *site) {
			s.installScheduled(3, "fusion", fields{"rotation_schedule": "0 2 3 * *", "rotation_window": "4h"})
			s.setMinimumAge(40 * day)
			s.pass(time.Until(firstWindow.Add(70 * time.Minute)))

			s.setMinimumAge(0)
			s.pass(day)
		},
		"the job for copies replaces two equally old passwords": func(s *site) {
			s.addPairWithCopies(86*day+23*time.Hour, 86*day+23*time.Hour)
			for range 2 {
				s.rotate(1, 1)
				s.pass(day)
			}
			s.pass(2 * day)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for _, m := range play(t, story) {
				t.Errorf("got the mail %q, want none: %s", m.Title, m.Text)
			}
		})
	}
}

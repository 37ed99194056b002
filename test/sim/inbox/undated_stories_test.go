//go:build sim

package inbox_test

import (
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

var undated = fields{"password_set_time": ""}

// datedNow returns the date of a password that has just been set.
func datedNow() fields { return fields{"password_set_time": clock.Stamp(time.Now())} }

// undatedPod stores three passwords without their dates. They get them one by one, and meanwhile one user is locked.
func undatedPod(s *site) {
	set := fields{"password_set_time": clock.Stamp(time.Now().Add(-10 * day))}
	s.add(1, 3, 10*day, undated)
	s.skip(2 * day)
	s.Patch("integrations/"+nameOf(1), set)

	s.must(s.pod.Lock(userOf(2)))
	s.unlock(s.awaitMail(2*time.Hour), 2)
	s.skip(14 * day)

	s.Patch("integrations/"+nameOf(2), set)
	s.pass(time.Hour)
	s.replaceAll(3, 3, newPassword)
	s.pass(time.Hour)
}

// undatedEntryDamaged damages the entry of the only undated password. That must not pass for the end of its unknown expiry.
func undatedEntryDamaged(s *site) {
	s.add(1, 1, 0, undated)
	s.skip(25 * time.Hour)

	key := "integration/" + nameOf(1)
	intact := s.Stored()[key]
	s.Corrupt(key)
	s.pass(time.Hour)

	s.must(s.Storage.Put(s.T.Context(), &logical.StorageEntry{Key: key, Value: []byte(intact)}))
	s.pass(time.Hour)
	s.Patch("integrations/"+nameOf(1), fields{"password_set_time": clock.Stamp(s.began)})
	s.pass(time.Hour)
}

// undatedDirectory stores a directory's own password without its date. After a short fault and the first reminder, somebody rotates it.
func undatedDirectory(s *site) {
	s.Put("config", fields{"password_end_date": ""})
	s.Put("directories/fusion", s.FusionFields(nil))
	s.add(1, 1, day, fields{"directory": "fusion"})
	s.skip(2 * day)

	s.must(s.pod.Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: http.StatusServiceUnavailable, User: mounttest.AdminUser}))
	s.Put("check/"+nameOf(1), nil)
	s.pass(90 * time.Second)
	s.pod.ClearFaults()
	s.skip(14 * day)

	s.Put("directories/fusion/rotate", nil)
	s.pass(time.Hour)
}

func TestUndatedPasswordsKeepTheirBudget(t *testing.T) {
	t.Parallel()
	for name, apart := range map[string]time.Duration{"at once": 0, "a day apart": day} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			messages := playAtDefault(t, func(s *site) {
				s.Put("config", fields{"password_end_date": ""})
				s.Put("policies/default", fields{"check_period": "1d"})
				for n := 1; n <= integrations; n++ {
					s.add(n, n, 0, undated)
					s.skip(apart)
				}

				// Another warning is announced as soon as a check finds it.
				s.skip(2 * day)
				s.Put("config", fields{"allowed_hosts": "example.com", "force": true})
				if m := s.awaitMail(10 * time.Minute); m.Reason != string(account.ReasonHostNotAllowed) {
					t.Errorf("got %q, want the warning about the host", m.Title)
				}
				s.Put("config", fields{"allowed_hosts": "localhost"})
				s.skip(time.Until(s.began.Add(90*day - time.Hour)))
			})

			lists := slices.DeleteFunc(messages, func(m receiver.Message) bool {
				return m.Kind == receiver.Expiry || m.Reason == string(account.ReasonHostNotAllowed) || m.State == string(account.StateUnreachable)
			})
			const ofTheHost = 1 // its end
			if n := len(lists) - ofTheHost; n < 7 || n > 8 {
				t.Errorf("got %d mails besides the reminders, want 7 or 8: %v", n, lists)
			}
		})
	}
}

// frozenRotation freezes a policy 27 days before the expiry, and forgets the freeze until a reminder names it.
func frozenRotation(s *site) {
	s.Put("directories/domain", s.DomainFields(nil))
	s.Put("policies/default", fields{"rotate_before_expiry": "21d", "expiry_warning": "25d"})
	s.setPeriods("1d", "0")
	s.add(1, 1, 63*day, fields{"directory": "domain"})
	s.Patch("policies/default", fields{"disable_automated_rotation": true})

	s.pollEvery(skipInterval, 13*day-time.Hour)
	s.awaitMail(2 * time.Hour)
	s.Patch("policies/default", fields{"disable_automated_rotation": false})
	s.pass(2 * time.Hour)
}

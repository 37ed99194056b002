package rotation_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// round is the default lookup_period, plus the time for a round of a few accounts.
const round = time.Minute + 2*time.Second

// withDomain runs body on a mount whose integration gl has an identity domain, and whose next scheduled check is at least hours away.
func withDomain(t *testing.T, switches oraclesim.Switches, body func(*mounttest.Mount)) {
	t.Helper()
	mounttest.InFakeTime(t, switches, func(m *mounttest.Mount) {
		m.Put("policies/default", fields{"check_period": "7d"})
		m.Put("config", fields{"lookup_period": "1m"})
		withDirectory(m, "identity_domain")
		m.Advance(time.Minute + time.Second)
		m.Sim.Pod().ResetLogs()
		body(m)
	})
}

// addUsers adds n integrations, which every round looks up before gl.
func addUsers(m *mounttest.Mount, n int) {
	m.T.Helper()
	for i := range n {
		user := fmt.Sprintf("API_%d", i)
		mounttest.Must(m.T, m.Sim.Pod().AddUser(oraclesim.User{Name: user, Password: mounttest.Password}))
		m.Put("integrations/"+user, m.Fields(fields{"username": user, "directory": "idm"}))
	}
	m.Sim.Pod().ResetLogs()
}

// beginRound lets a round begin now, with an empty log of requests.
func beginRound(m *mounttest.Mount) {
	m.Put("config", fields{"lookup_period": 0})
	m.Advance(10 * time.Minute)
	m.Sim.Pod().ResetLogs()
	m.Put("config", fields{"lookup_period": "1m"})
}

func requestsTo(m *mounttest.Mount, prefix string) int {
	return m.CountRequests(func(r oraclesim.Request) bool { return strings.HasPrefix(r.Path, prefix) })
}

func lookups(m *mounttest.Mount) int      { return requestsTo(m, "/admin/v1/Users") }
func clientLogins(m *mounttest.Mount) int { return requestsTo(m, "/oauth2/") }

// checks counts the checks, which unlike a round read the password policy.
func checks(m *mounttest.Mount) int { return requestsTo(m, "/admin/v1/PasswordPolicies") }

func TestLockThatOnlyARoundHasSeenDelaysTheNextLogin(t *testing.T) {
	t.Parallel()
	withDomain(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		mounttest.Must(t, m.Sim.Pod().Lock(mounttest.User))
		m.Client.BeforeNext(mounttest.CallLookUpByToken, func() { mounttest.Must(t, m.Sim.Pod().Unlock(mounttest.User)) })

		m.Advance(round)

		mounttest.AssertFields(t, "after the check", m.Read("status/gl"), fields{"reason": "unlocked_waiting"})
		if got := m.Logins(); got != 0 {
			t.Errorf("got %d logins within unlock_delay, want none", got)
		}
	})
}

func TestRoundFindsEachChangeOnce(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		change func(*mounttest.Mount) error
		reason string
		logins int
	}{
		"lock":         {func(m *mounttest.Mount) error { return m.Sim.Pod().Lock(mounttest.User) }, "account_locked", 0},
		"deactivation": {func(m *mounttest.Mount) error { return m.Sim.Pod().Disable(mounttest.User) }, "inactive", 0},
		"new password": {func(m *mounttest.Mount) error { return m.Sim.Pod().SetPassword(mounttest.User, otherPassword) }, "password_set_elsewhere", 1},
		"failed logins": {func(m *mounttest.Mount) error {
			m.FailLogins(mounttest.User, 2)
			return nil
		}, "foreign_failed_logins", 3},
	}

	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			withDomain(t, oraclesim.Switches{LockDuration: 24 * time.Hour}, func(m *mounttest.Mount) {
				mounttest.Must(t, tt.change(m))
				m.Advance(round)
				wantStatus(m, "after one round", fields{"reason": tt.reason})

				before := checks(m)
				m.Advance(6 * round)
				if checks(m) != before {
					t.Error("later rounds led to another check")
				}
				m.AssertLogins(tt.logins)
			})
		})
	}
}

// A check's login resets Oracle's count of failed logins, so each one gives somebody who guesses passwords further attempts.
func TestFailedLoginsLeadToOneCheckInFiveMinutes(t *testing.T) {
	t.Parallel()
	withDomain(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		var checked []time.Time
		m.Client.After(func(*mounttest.Call) { checked = append(checked, time.Now()) }, mounttest.CallLogin)
		began := time.Now()
		for range 30 {
			m.FailLogins(mounttest.User, 1)
			m.Advance(2 * time.Minute)
			wantStatus(m, "while a program fails", fields{"state": "ok", "reason": "foreign_failed_logins", "refused_logins": 0})
		}

		if len(checked) < 10 || checked[0].Sub(began) > round {
			t.Fatalf("checks at %v, want the first within a round of %v, and at least ten", checked, began)
		}
		for n := 1; n < len(checked); n++ {
			if gap := checked[n].Sub(checked[n-1]); gap < 5*time.Minute {
				t.Errorf("%s between two checks", gap)
			}
		}
	})
}

func TestLockSoonAfterFailedLoginsIsFoundAtOnce(t *testing.T) {
	t.Parallel()
	withDomain(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.FailLogins(mounttest.User, 2)
		m.Advance(round)
		m.FailLogins(mounttest.User, oraclesim.DefaultLockThreshold)
		m.Advance(round)
		wantStatus(m, "a round after the lock", fields{"state": "locked", "refused_logins": 0})
	})
}

func TestFailedLoginsSoonAfterUnrelatedCheckAreFoundAtOnce(t *testing.T) {
	t.Parallel()
	withDomain(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.Check()
		m.FailLogins(mounttest.User, 2)
		m.Advance(round)
		wantStatus(m, "after a round", fields{"reason": "foreign_failed_logins"})
	})
}

func TestRoundFindsLockAndUnlockOfExpiredUser(t *testing.T) {
	t.Parallel()
	withDomain(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		pod := m.Sim.Pod()
		for _, step := range []struct {
			change func(string) error
			state  string
		}{{pod.Expire, "expired"}, {pod.Lock, "locked"}, {pod.Unlock, "expired"}} {
			mounttest.Must(t, step.change(mounttest.User))
			m.Advance(round)
			wantStatus(m, "after a round", fields{"state": step.state})
		}
	})
}

func TestRoundFindsLockedStandby(t *testing.T) {
	t.Parallel()
	withDomain(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.Patch("integrations/gl", fields{"standby_username": mounttest.StandbyUser, "standby_password": mounttest.StandbyPassword})
		mounttest.Must(t, m.Sim.Pod().Lock(mounttest.StandbyUser))
		m.Advance(round)
		wantStatus(m, "after a round", fields{"reason": "standby_trouble"})
	})
}

// The agent sends nothing about such an expiry, so it must not hide what needs a person.
func TestExpiryThatRotationWillPreventHidesNoWarning(t *testing.T) {
	t.Parallel()
	withDomain(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.Patch("integrations/gl", fields{"standby_username": mounttest.StandbyUser, "standby_password": mounttest.StandbyPassword})
		m.Put("policies/default", fields{"rotate_before_expiry": "7d"})
		m.Put("config", fields{"lookup_period": 0})
		m.Advance(78 * day)
		m.Put("config", fields{"lookup_period": "1m"})
		wantStatus(m, "in the warning period", fields{"reason": "password_expiring"})

		m.FailLogins(mounttest.User, 2)
		m.Advance(round)
		wantStatus(m, "after failed logins", fields{"reason": "foreign_failed_logins"})

		mounttest.Must(t, m.Sim.Pod().Disable(mounttest.StandbyUser))
		m.Advance(round)
		wantStatus(m, "without the standby", fields{"reason": "standby_trouble"})

		m.Put("config", fields{"lookup_period": 0})
		m.Advance(6 * day)
		wantStatus(m, "after the time of the rotation", fields{"reason": "password_expiring"})
	})
}

func TestRoundLooksUpAccountThatWasCheckedEarlierInIt(t *testing.T) {
	t.Parallel()
	withDomain(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		addUsers(m, 250) // gl is in the eleventh search
		beginRound(m)
		m.Advance(100 * time.Millisecond)
		m.Check()
		mounttest.Must(t, m.Sim.Pod().Lock(mounttest.User))
		m.Advance(5 * time.Second)
		wantStatus(m, "after the same round", fields{"state": "locked"})
	})
}

func TestRoundRepeatsCheckThatTheDomainDidNotAnswer(t *testing.T) {
	t.Parallel()
	withDomain(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		mounttest.Must(t, m.Sim.Pod().Lock(mounttest.User))
		var once atomic.Bool
		m.Client.After(func(*mounttest.Call) {
			if !once.Swap(true) {
				mounttest.Must(t, m.Sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 500, Domain: true}))
			}
		})

		m.Advance(round)
		wantStatus(m, "without the domain's answer", fields{"state": "rejected"})

		m.Sim.Pod().ClearFaults()
		m.Advance(round)
		wantStatus(m, "after the next round", fields{"state": "locked"})
	})
}

func TestLockShowsAgainAfterOutageOfDomain(t *testing.T) {
	t.Parallel()
	withDomain(t, oraclesim.Switches{LockDuration: 24 * time.Hour}, func(m *mounttest.Mount) {
		mounttest.Must(t, m.Sim.Pod().Lock(mounttest.User))
		m.Advance(round)
		wantStatus(m, "after a round", fields{"state": "locked"})

		mounttest.Must(t, m.Sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 500, Domain: true}))
		m.Check()
		wantStatus(m, "after a check without the domain", fields{"state": "rejected"})

		m.Sim.Pod().ClearFaults()
		m.Advance(2 * round)
		wantStatus(m, "after the outage", fields{"state": "locked"})
	})
}

// Each refused token may count as a failed login, so failed logins must not lead to the next token.
func TestOnlyChangeOfUserEndsWaitAfterRefusedToken(t *testing.T) {
	t.Parallel()
	withDomain(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.AddSigner(nil)
		mounttest.Must(t, m.Sim.Pod().AddUser(oraclesim.User{Name: "API_NEW", Password: mounttest.Password}))
		entry := m.Fields(fields{"username": "API_NEW", "signer": "fin", "directory": "idm"})
		delete(entry, "password")
		m.Put("integrations/new", entry)
		mounttest.Must(t, m.Sim.Pod().Inject(oraclesim.Fault{
			Kind: oraclesim.FaultStatus, Status: http.StatusUnauthorized, Path: "/fscmRestApi", AfterLogin: true,
		}))
		mounttest.AssertFields(t, "after a 401", m.Put("check/new", nil).Data, fields{"reason": "token_refused"})

		var writes atomic.Int32
		m.WrapStorage(mounttest.On(mounttest.Put, "record/new", func(op *mounttest.Op) error {
			writes.Add(1)
			return op.Do()
		}))
		m.Advance(time.Minute)
		m.FailLogins("API_NEW", 1)
		m.Advance(6 * round)
		if writes.Load() != 1 {
			t.Errorf("after a failed login, the record was written %d times, want once", writes.Load())
		}

		mounttest.Must(t, m.Sim.Pod().Lock("API_NEW"))
		m.Advance(round)
		mounttest.AssertFields(t, "after a lock", m.Read("status/new"), fields{"state": "locked"})
	})
}

func TestQuietRoundsStoreNothingForIntegrations(t *testing.T) {
	t.Parallel()
	withDomain(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		mounttest.Must(t, m.Sim.Pod().AddUser(oraclesim.User{Name: "API_NEW", Password: mounttest.Password}))
		m.Put("integrations/new", m.Fields(fields{"username": "API_NEW", "directory": "idm", "verify_connection": false}))

		var writes atomic.Int32
		m.WrapStorage(func(op *mounttest.Op) error {
			if op.IsWrite() {
				writes.Add(1)
			}
			return op.Do()
		})

		m.Put("check/new", nil)
		m.Advance(time.Hour + time.Minute) // the first pruning of the audit record writes too
		m.Sim.Pod().ResetLogs()
		writes.Store(0)
		m.Advance(2 * time.Hour)

		if lookups(m) != 120+2 || clientLogins(m) != 2 || writes.Load() != 2*2 {
			t.Errorf("%d lookups, %d logins of the client and %d writes; want a search each minute, and each hour a login, its lookup and two writes",
				lookups(m), clientLogins(m), writes.Load())
		}
		m.AssertLogins(0)
	})
}

func TestRoundLeavesUnverifiedWriteAlone(t *testing.T) {
	t.Parallel()
	withDomain(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		mounttest.Must(t, m.Sim.Pod().AddUser(oraclesim.User{Name: "API_NEW", Password: mounttest.Password}))
		m.Put("integrations/new", m.Fields(fields{"username": "API_NEW", "directory": "idm", "verify_connection": false}))
		m.Advance(2 * round)
		if n := requestsTo(m, "/fscmRestApi"); n != 0 {
			t.Errorf("%d requests to the pod", n)
		}

		mounttest.Must(t, m.Sim.Pod().Lock("API_NEW"))
		m.Advance(round)
		mounttest.AssertFields(t, "after a lock", m.Read("status/new"), fields{"state": "locked"})
	})
}

func TestLookupPeriodAppliesAtOnce(t *testing.T) {
	t.Parallel()
	mounttest.AssertFields(t, "by default", mounttest.NewMount(t).Read("config"), fields{"lookup_period": 60})
	withDomain(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		for _, bad := range []string{"59s", "5", "-1m"} {
			m.Refused(http.StatusBadRequest, write, "config", fields{"lookup_period": bad})
		}

		for _, step := range []struct {
			config  fields
			lookups int // in ten and a half minutes
		}{
			{fields{"lookup_period": "24h"}, 0},
			{fields{"lookup_period": "1m"}, 11}, // the first is overdue
			{fields{"lookup_period": 0}, 0},
			{fields{"max_concurrent_checks": 8}, 0},
			{fields{"lookup_period": "5m"}, 3},
			{fields{"disable_automated_sweep": true}, 0},
		} {
			m.Sim.Pod().ResetLogs()
			m.Put("config", step.config)
			m.Advance(10*time.Minute + 30*time.Second)
			if lookups(m) != step.lookups {
				t.Errorf("after %v: %d lookups, want %d", step.config, lookups(m), step.lookups)
			}
		}
	})
}

func TestRoundsSkipPausedIntegration(t *testing.T) {
	t.Parallel()
	withDomain(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.Patch("integrations/gl", fields{"paused_until": mounttest.FormatTime(time.Now().Add(time.Hour)), "pause_reason": "upgrade"})
		m.Sim.Pod().ResetLogs()
		m.Advance(59 * time.Minute)
		if lookups(m) != 0 {
			t.Errorf("%d lookups during the pause", lookups(m))
		}
	})
}

func TestRefusedClientIsHeldAfterOneLogin(t *testing.T) {
	t.Parallel()
	withDomain(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		addUsers(m, 12)
		mounttest.Must(t, m.Sim.Pod().Domain.SetClientSecret(mounttest.ClientID, "Unknown-Horse-1"))
		m.Sim.Pod().Domain.RevokeTokens()
		m.Advance(round)
		mounttest.AssertFields(t, "after a round", m.Read("directories/idm"), fields{"state": "held"})

		before := lookups(m)
		m.Advance(6 * round)
		if clientLogins(m) != 1 || lookups(m) != before {
			t.Errorf("%d logins of the client, and %d lookups while it was held", clientLogins(m), lookups(m)-before)
		}
	})
}

func TestLostAnswersDoNotHoldDirectory(t *testing.T) {
	t.Parallel()
	withDomain(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		addUsers(m, 12)
		m.Sim.Pod().Domain.RevokeTokens()
		mounttest.Must(t, m.Sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultLostReply, Domain: true, Path: "/oauth2"}))
		m.Advance(7 * round)
		if clientLogins(m) != 7 {
			t.Errorf("%d logins of the client in 7 rounds", clientLogins(m))
		}

		mounttest.AssertFields(t, "during the outage", m.Read("directories/idm"), fields{"state": "unreachable"})

		m.Sim.Pod().ClearFaults()
		mounttest.Must(t, m.Sim.Pod().Lock(mounttest.User))
		m.Advance(round)
		wantStatus(m, "after the outage", fields{"state": "locked"})
	})
}

func TestFiveSilentMinutesShowInTheDirectory(t *testing.T) {
	t.Parallel()
	for status, state := range map[int]string{http.StatusServiceUnavailable: "unreachable", http.StatusForbidden: "forbidden"} {
		withDomain(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
			addUsers(m, 3)
			for i, step := range []struct {
				down    bool
				minutes time.Duration
				state   string
			}{{true, 5, "ok"}, {false, 1, "ok"}, {true, 5, "ok"}, {true, 1, state}, {true, 1, state}, {false, 1, "ok"}} {
				m.Sim.Pod().ClearFaults()
				if step.down {
					mounttest.Must(t, m.Sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: status, Domain: true}))
				}
				m.Advance(step.minutes * time.Minute)
				mounttest.AssertFields(t, fmt.Sprintf("%d, step %d", status, i+1), m.Read("directories/idm"), fields{"state": step.state})
			}
		})
	}
}

func TestOneFailedRoundOfLongPeriodIsNotReported(t *testing.T) {
	t.Parallel()
	withDomain(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.Put("config", fields{"lookup_period": "10m"})
		mounttest.Must(t, m.Sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 503, Domain: true}))
		m.Advance(15 * time.Minute)
		mounttest.AssertFields(t, "after one round", m.Read("directories/idm"), fields{"state": "ok"})
		m.Advance(10 * time.Minute)
		mounttest.AssertFields(t, "after two", m.Read("directories/idm"), fields{"state": "unreachable"})
	})
}

func TestRoundWaitsAndSlowsDownAfter429(t *testing.T) {
	t.Parallel()
	for retryAfter, wait := range map[string]time.Duration{"": 4 * time.Second, "30": 30 * time.Second} {
		withDomain(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
			addUsers(m, 160) // seven searches
			beginRound(m)
			m.Advance(time.Minute - time.Second)
			m.Sim.Pod().ResetLogs()
			mounttest.Must(t, m.Sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 429, RetryAfter: retryAfter, Domain: true}))
			m.Advance(time.Second + wait - time.Millisecond)
			if lookups(m) != 1 {
				t.Errorf("%d searches within %s of a 429, want only that one", lookups(m), wait)
			}

			m.Sim.Pod().ClearFaults()
			m.Advance(time.Second)
			if lookups(m) != 1+5 {
				t.Errorf("%d searches in the second after the wait, want 5", lookups(m)-1)
			}
			m.Advance(10 * time.Second)
			if lookups(m) != 1+7 {
				t.Errorf("%d searches in the round, want 7", lookups(m)-1)
			}

			beginRound(m)
			m.Advance(700 * time.Millisecond)
			if lookups(m) != 7 {
				t.Errorf("%d searches in the first 0.7 seconds of a later round", lookups(m))
			}
		})
	}
}

func TestFailingDomainDelaysNoOther(t *testing.T) {
	t.Parallel()
	withDomain(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.Put("directories/dead", m.DomainFields(fields{"url": "https://127.0.0.1:1", "verify_connection": false}))
		mounttest.Must(t, m.Sim.Pod().AddUser(oraclesim.User{Name: "API_NEW", Password: mounttest.Password}))
		m.Put("integrations/a", m.Fields(fields{"username": "API_NEW", "directory": "dead", "verify_connection": false}))
		m.Restart()
		m.Advance(10 * time.Second)
		mounttest.Must(t, m.Sim.Pod().Lock(mounttest.User))
		m.Advance(round - 10*time.Second)
		wantStatus(m, "after a round", fields{"state": "locked"})
	})
}

package backend_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

type mountStep = func(*mounttest.Mount)

func lockUser(m *mounttest.Mount)       { mounttest.Must(m.T, m.Sim.Pod().Lock(mounttest.User)) }
func unlockUser(m *mounttest.Mount)     { mounttest.Must(m.T, m.Sim.Pod().Unlock(mounttest.User)) }
func deactivateUser(m *mounttest.Mount) { mounttest.Must(m.T, m.Sim.Pod().Disable(mounttest.User)) }
func activateUser(m *mounttest.Mount)   { mounttest.Must(m.T, m.Sim.Pod().Enable(mounttest.User)) }
func expireInOracle(m *mounttest.Mount) { mounttest.Must(m.T, m.Sim.Pod().Expire(mounttest.User)) }
func demandChange(m *mounttest.Mount) {
	mounttest.Must(m.T, m.Sim.Pod().SetMustChange(mounttest.User, true))
}
func setByOthers(m *mounttest.Mount)  { m.ChangePassword("Somebody-Elses-1") }
func lockByLogins(m *mounttest.Mount) { m.FailLogins(mounttest.User, 5) }
func checkNow(m *mounttest.Mount)     { m.Check() }
func releaseNow(m *mounttest.Mount)   { m.Put("reconcile/gl", map[string]any{"action": "release"}) }

func wait(d time.Duration) mountStep { return func(m *mounttest.Mount) { m.Advance(d) } }

func patchWith(fields map[string]any) mountStep {
	return func(m *mounttest.Mount) { m.Patch("integrations/gl", fields) }
}

// rejectNext lets the pod answer so many logins with 401, although the password is valid.
func rejectNext(logins int) mountStep {
	return func(m *mounttest.Mount) {
		inject(m, oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: http.StatusUnauthorized, User: mounttest.User, Count: logins})
	}
}

// statedToExpireIn states a date by which the password expires after d.
func statedToExpireIn(d time.Duration) mountStep {
	return func(m *mounttest.Mount) {
		m.Patch("integrations/gl", map[string]any{"password_set_time": mounttest.FormatTime(time.Now().Add(d - 90*account.Day))})
	}
}

func TestOnlyPasswordsThatAreKnownNotToWorkAreWithheld(t *testing.T) {
	t.Parallel()
	stored := patchWith(map[string]any{"password": "Mistyped-Horse-1", "verify_connection": false})
	acceptsEnded := oraclesim.Switches{MustChangeAccepted: true, ExpiredAcceptedUntilReport: true}

	for name, tc := range map[string]struct {
		directory string
		switches  oraclesim.Switches
		steps     []mountStep
		withheld  bool
	}{
		"locked":                   {"domain", oraclesim.Switches{}, []mountStep{lockUser, checkNow}, true},
		"locked by logins":         {"domain", oraclesim.Switches{}, []mountStep{lockByLogins, checkNow}, true},
		"inactive":                 {"fusion", oraclesim.Switches{}, []mountStep{deactivateUser, checkNow}, true},
		"locked without directory": {"", oraclesim.Switches{}, []mountStep{lockUser, checkNow}, false},
		"locked and paused":        {"domain", oraclesim.Switches{}, []mountStep{lockUser, checkNow, pauseChecks}, false},
		"locked, new password":     {"domain", oraclesim.Switches{}, []mountStep{lockUser, checkNow, stored}, false},

		"unlocked":  {"domain", oraclesim.Switches{}, []mountStep{lockUser, checkNow, unlockUser, checkNow, wait(59 * time.Minute)}, true},
		"activated": {"fusion", oraclesim.Switches{}, []mountStep{deactivateUser, checkNow, activateUser, checkNow}, true},
		"unlocked before the lock times out": {
			"domain",
			oraclesim.Switches{LockDuration: time.Hour},
			[]mountStep{lockByLogins, checkNow, wait(20 * time.Minute), unlockUser, checkNow},
			true,
		},
		"unlocked, and a release rejected": {
			"domain", oraclesim.Switches{}, []mountStep{lockUser, checkNow, unlockUser, checkNow, rejectNext(1), releaseNow}, true,
		},
		"unlocked, and a release accepted": {
			"domain", oraclesim.Switches{NoAPILockLag: true}, []mountStep{lockUser, checkNow, unlockUser, checkNow, releaseNow}, false,
		},
		"unlocked an hour ago": {
			"domain", oraclesim.Switches{}, []mountStep{lockUser, checkNow, unlockUser, checkNow, rejectNext(1), wait(time.Hour)}, false,
		},
		"a lock has timed out": {
			"domain", oraclesim.Switches{LockDuration: time.Hour}, []mountStep{lockByLogins, checkNow, wait(61 * time.Minute), checkNow}, false,
		},
		"a lock has timed out unseen": {
			"domain", oraclesim.Switches{LockDuration: time.Hour}, []mountStep{lockByLogins, checkNow, wait(66 * time.Minute)}, false,
		},

		"expired":                    {"domain", oraclesim.Switches{}, []mountStep{expireInOracle, checkNow}, true},
		"must change":                {"domain", oraclesim.Switches{}, []mountStep{demandChange, checkNow}, true},
		"replaced":                   {"domain", oraclesim.Switches{}, []mountStep{setByOthers, checkNow}, true},
		"replaced, new password":     {"domain", oraclesim.Switches{}, []mountStep{setByOthers, checkNow, stored}, false},
		"replaced without directory": {"", oraclesim.Switches{}, []mountStep{setByOthers, checkNow}, false},
		"expired, but accepted":      {"domain", acceptsEnded, []mountStep{expireInOracle, checkNow}, false},
		"must change, but accepted":  {"domain", acceptsEnded, []mountStep{demandChange, checkNow}, false},

		"rejected after its date": {
			"", oraclesim.Switches{}, []mountStep{statedToExpireIn(time.Minute), checkNow, wait(2 * time.Minute), rejectNext(1), checkNow}, true,
		},
		"accepted after its date": {"", oraclesim.Switches{}, []mountStep{statedToExpireIn(-time.Hour), checkNow, rejectNext(1), checkNow}, false},
		"rejected after an assumed date": {
			"",
			oraclesim.Switches{},
			[]mountStep{func(m *mounttest.Mount) {
				m.Put("policies/default", map[string]any{"password_max_age": "20d"})
				m.Advance(20*account.Day - time.Hour)
				m.Check()
			}, rejectNext(1), wait(time.Hour), checkNow},
			false,
		},

		"one 401":                    {"domain", oraclesim.Switches{}, []mountStep{rejectNext(1), checkNow}, false},
		"a 401 and a failed release": {"domain", oraclesim.Switches{}, []mountStep{rejectNext(2), checkNow, releaseNow}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			mounttest.InFakeTime(t, tc.switches, func(m *mounttest.Mount) {
				m.AddDirectories(tc.directory)
				m.Check()
				m.Advance(10 * time.Minute)

				for _, step := range tc.steps {
					step(m)
				}

				wantWithheld(m, tc.withheld)
				m.Restart()
				wantWithheld(m, tc.withheld)
			})
		})
	}
}

// wantWithheld checks whether plain reads get the password. A read with watch=true must always get it.
func wantWithheld(m *mounttest.Mount, want bool) {
	m.T.Helper()
	for _, path := range []string{"creds/gl", "connector/gl"} {
		if want {
			m.RefusedAs(usererror.PasswordWithheld, logical.ReadOperation, path, nil, "status/gl", "watch=true")
			m.Refused(http.StatusBadRequest, logical.ReadOperation, path, nil)
		} else {
			m.Read(path)
		}
	}
	if m.ReadWith("creds/gl", map[string]any{"watch": true})["password"] == nil {
		m.T.Error("a read with watch=true has no password")
	}
}

func TestReaderOfAnExpiredPasswordLocksNobody(t *testing.T) {
	t.Parallel()
	withOwnCopy(t, func(m *mounttest.Mount) {
		expireInOracle(m)
		m.Check()

		for range 6 {
			if status, _ := m.StatusOf(logical.ReadOperation, "creds/gl", nil); status == http.StatusOK {
				m.OracleAccepts(m.Read("creds/gl"))
			}
		}

		// The refused reads show that an application needs the password.
		m.Read("token/gl")
		mounttest.AssertFields(t, "the status", m.Read("status/gl"), map[string]any{"password_retirement": "recently_read"})
		m.Put("rotate/gl", nil)
		if !m.OracleAccepts(m.Read("creds/gl")) {
			t.Error("after the repair, the application cannot log in")
		}
	})
}

func TestProxyLoginIsServedDuringALock(t *testing.T) {
	t.Parallel()
	withOwnCopy(t, func(m *mounttest.Mount) {
		m.Patch("integrations/gl", map[string]any{"proxy_url": "http://127.0.0.1:9721"})
		lockUser(m)
		m.Check()

		mounttest.AssertFields(t, "connector/", m.Read("connector/gl"), map[string]any{"oracle-financials-server-url": "http://127.0.0.1:9721"})
	})
}

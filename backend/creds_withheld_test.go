package backend_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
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

func domainFails(m *mounttest.Mount) {
	inject(m, oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: http.StatusServiceUnavailable, Domain: true})
}

func domainRecovers(m *mounttest.Mount) { m.Sim.Pod().ClearFaults() }

// pollEachMinute restores the default lookup_period. The checks stay a day apart.
func pollEachMinute(m *mounttest.Mount) { m.Put("config", mounttest.DefaultPace.Config()) }

func rotateNow(m *mounttest.Mount) { m.Put("rotate/gl", map[string]any{"force": true}) }

// setBack sets the stored password in Oracle again, a little later than any earlier change.
func setBack(m *mounttest.Mount) {
	m.Advance(time.Minute)
	m.ChangePassword(mounttest.Password)
}

func guessPassword(m *mounttest.Mount) {
	m.RefusedAs(usererror.LoginRefused, logical.PatchOperation, "integrations/gl", map[string]any{"password": "Mistyped-Horse-1"})
}

func failLogins(n int) mountStep { return func(m *mounttest.Mount) { m.FailLogins(mounttest.User, n) } }

// A servingCase is a story, after which plain reads get the password or are refused.
type servingCase struct {
	directory string
	switches  oraclesim.Switches
	steps     []mountStep
	withheld  bool
}

// testServing plays each case on an integration whose login has shown in its directory, if the directory records logins.
func testServing(t *testing.T, cases map[string]servingCase) {
	t.Helper()
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			mounttest.InFakeTime(t, tc.switches, func(m *mounttest.Mount) {
				m.AddDirectories(tc.directory)
				m.Advance(time.Minute)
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

func TestPasswordOfABlockedUserIsWithheld(t *testing.T) {
	t.Parallel()
	var usual oraclesim.Switches
	lasting := oraclesim.Switches{LockDuration: 30 * account.Day}
	brief := oraclesim.Switches{LockDuration: 20 * time.Minute}
	stored := patchWith(map[string]any{"password": "Mistyped-Horse-1", "verify_connection": false})

	testServing(t, map[string]servingCase{
		"locked":                      {"domain", usual, []mountStep{lockUser, checkNow}, true},
		"locked by logins":            {"domain", usual, []mountStep{lockByLogins, checkNow}, true},
		"inactive":                    {"fusion", usual, []mountStep{deactivateUser, checkNow}, true},
		"locked without directory":    {"", usual, []mountStep{lockUser, checkNow}, false},
		"locked and paused":           {"domain", usual, []mountStep{lockUser, checkNow, pauseChecks}, false},
		"locked, new password":        {"domain", usual, []mountStep{lockUser, checkNow, stored}, false},
		"locked, and not asked since": {"domain", lasting, []mountStep{lockUser, checkNow, wait(3 * time.Hour)}, true},
		"locked, first rotation":      {"domain", usual, []mountStep{lockUser, checkNow, rotateNow}, true},

		"lookups fail for 59 minutes": {"domain", usual, []mountStep{deactivateUser, checkNow, domainFails, checkNow, wait(59 * time.Minute)}, true},
		"lookups fail for 61 minutes": {"domain", usual, []mountStep{deactivateUser, checkNow, domainFails, checkNow, wait(61 * time.Minute)}, false},
		"only polls fail for 61 minutes": {
			"domain", usual, []mountStep{pollEachMinute, deactivateUser, wait(3 * time.Minute), domainFails, wait(61 * time.Minute)}, false,
		},
		"polls fail long after the last check": {
			"domain", usual, []mountStep{pollEachMinute, deactivateUser, wait(3 * time.Hour), domainFails, wait(40 * time.Minute)}, true,
		},
		"lookups fail, and the lock times out": {
			"domain", brief, []mountStep{lockByLogins, checkNow, domainFails, checkNow, wait(30 * time.Minute)}, false,
		},
		"lookups fail, and a login is accepted": {"domain", usual, []mountStep{deactivateUser, checkNow, domainFails, activateUser, checkNow}, false},
	})
}

func TestPasswordIsWithheldAfterAPersonsUnlock(t *testing.T) {
	t.Parallel()
	var usual oraclesim.Switches
	lasting := oraclesim.Switches{LockDuration: 30 * account.Day}
	timed := oraclesim.Switches{LockDuration: time.Hour}
	shortDelay := func(m *mounttest.Mount) { m.Patch("policies/default", map[string]any{"unlock_delay": "5m"}) }

	testServing(t, map[string]servingCase{
		"unlocked":                           {"domain", usual, []mountStep{lockUser, checkNow, unlockUser, checkNow, wait(59 * time.Minute)}, true},
		"unlocked an hour ago":               {"domain", usual, []mountStep{lockUser, checkNow, unlockUser, checkNow, rejectNext(1), wait(time.Hour)}, false},
		"unlocked before the lock times out": {"domain", timed, []mountStep{lockByLogins, checkNow, wait(20 * time.Minute), unlockUser, checkNow}, true},
		"unlocked, and a release rejected":   {"domain", usual, []mountStep{lockUser, checkNow, unlockUser, checkNow, rejectNext(1), releaseNow}, true},
		"unlocked, and a release accepted": {
			"domain", oraclesim.Switches{NoAPILockLag: true}, []mountStep{lockUser, checkNow, unlockUser, checkNow, releaseNow}, false,
		},

		"last seen before a short delay": {"domain", lasting, []mountStep{shortDelay, lockUser, checkNow, wait(12 * time.Minute), unlockUser, checkNow}, true},
		"last seen over an hour ago":     {"domain", lasting, []mountStep{lockUser, checkNow, wait(61 * time.Minute), unlockUser, checkNow}, false},
		"last seen by a poll":            {"domain", lasting, []mountStep{pollEachMinute, lockUser, wait(3 * time.Hour), unlockUser, checkNow}, true},

		"activated":                   {"domain", usual, []mountStep{deactivateUser, checkNow, activateUser, checkNow}, false},
		"activated in Fusion":         {"fusion", usual, []mountStep{deactivateUser, checkNow, activateUser, checkNow}, false},
		"a lock has timed out":        {"domain", timed, []mountStep{lockByLogins, wait(time.Minute), checkNow, wait(time.Hour), checkNow}, false},
		"a lock has timed out unseen": {"domain", timed, []mountStep{lockByLogins, checkNow, wait(66 * time.Minute)}, false},
	})
}

func TestPasswordThatAnUnfinishedRotationHasReplacedIsWithheld(t *testing.T) {
	t.Parallel()
	slowPod := oraclesim.Switches{PasswordDelay: 30 * time.Second}
	otherUsers := oraclesim.Switches{DomainNotLoginStore: true}

	testServing(t, map[string]servingCase{
		"replaced":                    {"domain", slowPod, []mountStep{rotateNow, wait(time.Minute)}, true},
		"replaced, and lookups fail":  {"domain", slowPod, []mountStep{rotateNow, domainFails, wait(50 * time.Minute)}, true},
		"verified later":              {"domain", slowPod, []mountStep{rotateNow, wait(2 * time.Hour)}, false},
		"set in another pod's domain": {"domain", otherUsers, []mountStep{rotateNow, wait(time.Minute)}, false},
	})
}

func TestStatusOfAnUnfinishedRotationSaysWhetherApplicationsGetAPassword(t *testing.T) {
	t.Parallel()
	for directory, want := range map[string]string{"domain": "Applications get no password", "fusion": "Applications still read"} {
		mounttest.InFakeTime(t, oraclesim.Switches{PasswordDelay: 30 * time.Second}, func(m *mounttest.Mount) {
			m.AddDirectories(directory)
			m.Advance(time.Minute)

			rotateNow(m)

			wantWithheld(m, directory == "domain")
			if message, _ := m.Read("status/gl")["message"].(string); !strings.HasPrefix(message, want) {
				t.Errorf("with the directory %s: got the message %q, want it to begin with %q", directory, message, want)
			}
		})
	}
}

func TestRejectedPasswordIsWithheldOnlyIfItHasEnded(t *testing.T) {
	t.Parallel()
	var usual oraclesim.Switches
	acceptsEnded := oraclesim.Switches{MustChangeAccepted: true, ExpiredAcceptedUntilReport: true}
	stored := patchWith(map[string]any{"password": "Mistyped-Horse-1", "verify_connection": false})
	verified := patchWith(map[string]any{"password": "Somebody-Elses-1"})
	assumedToExpire := func(m *mounttest.Mount) {
		m.Put("policies/default", map[string]any{"password_max_age": "20d"})
		m.Advance(20*account.Day - time.Hour)
		m.Check()
	}
	rejectedAfterItsDate := []mountStep{statedToExpireIn(time.Minute), checkNow, wait(2 * time.Minute), rejectNext(1), checkNow}

	testServing(t, map[string]servingCase{
		"expired":                    {"domain", usual, []mountStep{expireInOracle, checkNow}, true},
		"must change":                {"domain", usual, []mountStep{demandChange, checkNow}, true},
		"replaced":                   {"domain", usual, []mountStep{setByOthers, checkNow}, true},
		"replaced, new password":     {"domain", usual, []mountStep{setByOthers, checkNow, stored}, false},
		"replaced without directory": {"", usual, []mountStep{setByOthers, checkNow}, false},
		"expired, but accepted":      {"domain", acceptsEnded, []mountStep{expireInOracle, checkNow}, false},
		"must change, but accepted":  {"domain", acceptsEnded, []mountStep{demandChange, checkNow}, false},

		"expired, and lookups fail":     {"domain", usual, []mountStep{expireInOracle, checkNow, domainFails, checkNow, wait(5 * time.Hour)}, true},
		"must change, and lookups fail": {"domain", usual, []mountStep{demandChange, checkNow, domainFails, checkNow, wait(5 * time.Hour)}, true},
		"the last answer is about the previous password": {
			"domain", usual, []mountStep{demandChange, checkNow, domainFails, wait(time.Minute), setByOthers, verified, rejectNext(1), checkNow}, false,
		},

		"set back":                     {"domain", usual, []mountStep{setByOthers, failLogins(1), checkNow, setBack, checkNow}, false},
		"set back after two logins":    {"domain", usual, []mountStep{pollEachMinute, setByOthers, wait(3 * time.Hour), setBack, wait(2 * time.Minute)}, false},
		"set back during an outage":    {"domain", usual, []mountStep{setByOthers, checkNow, domainFails, checkNow, setBack, domainRecovers, checkNow}, false},
		"set back after a wrong guess": {"domain", usual, []mountStep{setByOthers, checkNow, guessPassword, setBack, checkNow}, false},
		"set again after its expiry":   {"domain", usual, []mountStep{expireInOracle, checkNow, setBack, checkNow}, false},

		"rejected after its date":        {"", usual, rejectedAfterItsDate, true},
		"accepted after its date":        {"", usual, []mountStep{statedToExpireIn(-time.Hour), checkNow, rejectNext(1), checkNow}, false},
		"rejected after an assumed date": {"", usual, []mountStep{assumedToExpire, rejectNext(1), wait(time.Hour), checkNow}, false},

		"one 401":                    {"domain", usual, []mountStep{rejectNext(1), checkNow}, false},
		"a 401 and a failed release": {"domain", usual, []mountStep{rejectNext(2), checkNow, releaseNow}, false},
	})
}

// The domain may belong to another pod, whose user of the same name somebody has deactivated.
func TestDomainThatShowsNoLoginCountsOnlyAfterARejection(t *testing.T) {
	t.Parallel()
	otherUsers := oraclesim.Switches{DomainNotLoginStore: true}
	showsInactive := func(m *mounttest.Mount) {
		m.Hook = func(c *mounttest.Call) {
			c.Do()
			c.LookUp.Status.Active = oracle.No
		}
		m.Client.SetHook(m.Hook)
	}

	testServing(t, map[string]servingCase{
		"accepted so far": {"domain", otherUsers, []mountStep{showsInactive, checkNow}, false},
		"rejected":        {"domain", otherUsers, []mountStep{rejectNext(1), checkNow, showsInactive, checkNow}, true},
	})
}

func TestLaterPasswordDateAllowsOneLoginButNotTheSpareAttempt(t *testing.T) {
	t.Parallel()
	for failedBefore, wantLogins := range []int{1, 1, 0} {
		mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
			m.AddDirectories("domain")
			pollEachMinute(m)
			expireInOracle(m)
			m.FailLogins(mounttest.User, failedBefore)
			m.Check()
			m.Advance(10 * time.Minute)
			m.Sim.Pod().ResetLogs()

			setByOthers(m)
			m.Advance(30 * time.Minute)

			if got := m.Logins(); got != wantLogins {
				t.Errorf("after %d failed logins of an application: got %d logins, want %d", failedBefore, got, wantLogins)
			}
			m.Patch("integrations/gl", map[string]any{"password": "Somebody-Elses-1"})
			wantWithheld(m, false)
		})
	}
}

func TestRotationsOwnChangeAllowsNoLoginWithTheOldPassword(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{PasswordDelay: account.Day}, func(m *mounttest.Mount) {
		m.AddDirectories("domain")
		expireInOracle(m)
		m.Check()
		m.Advance(time.Minute)

		rotateNow(m)
		m.Advance(3 * time.Hour)
		m.Check()

		// Only the first check has sent the old password. The rotation has tried its new one twice.
		if got := m.Sim.Pod().FailedInARow(mounttest.User); got != 3 {
			t.Errorf("got %d failed logins, want 3", got)
		}
	})
}

func TestMistypedNewPasswordLeavesALoginForTheRightOne(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.AddDirectories("domain")
		expireInOracle(m)
		m.Check()
		m.Advance(time.Minute)
		setByOthers(m)

		guessPassword(m)
		m.Check()

		m.Patch("integrations/gl", map[string]any{"password": "Somebody-Elses-1"})
	})
}

func TestConfirmedPasswordIsServedWhileItsLoginHangs(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.AddDirectories("domain")
		m.Advance(time.Minute)
		rotateNow(m)
		m.Advance(time.Hour)

		m.Client.Hang(mounttest.CallLogin)
		go m.StatusOf(logical.UpdateOperation, "rotate/gl", map[string]any{"force": true})

		for second := range 60 {
			m.Advance(time.Second)
			if !m.OracleAccepts(m.Read("creds/gl")) {
				t.Fatalf("after %d seconds, Oracle rejects the served password", second+1)
			}
		}
	})
}

func TestCurrentAccountOfAPairIsWithheldWhileTheStandbyRotates(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{PasswordDelay: 30 * time.Second}, func(m *mounttest.Mount) {
		m.AddDirectories("domain")
		m.Patch("integrations/gl", map[string]any{"standby_username": mounttest.StandbyUser, "standby_password": mounttest.StandbyPassword})
		m.Advance(time.Minute)
		m.Check()

		rotateNow(m)
		mounttest.AssertFields(t, "the status", m.Read("status/gl"), map[string]any{"rotation_phase": "unverified"})
		wantWithheld(m, false)

		lockUser(m)
		m.Check()
		wantWithheld(m, true)
	})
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
		rotateConfirmed(m)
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

package backend_test

import (
	"fmt"
	"maps"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

var domainOutage = oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 503, Domain: true}

// addWatchingDirectory adds the directory "domain", which lists the pod exactly.
func addWatchingDirectory(m *mounttest.Mount) *mounttest.Mount {
	m.T.Helper()
	m.Put("directories/domain", m.DomainFields(map[string]any{"allowed_server_hosts": oracle.Host(m.Sim.URL())}))
	return m
}

// watchFields returns the fields of a write that watches mounttest.User, overridden by more.
func watchFields(m *mounttest.Mount, more map[string]any) map[string]any {
	fields := m.Fields(map[string]any{"directory": "domain", "watch_only": true})
	delete(fields, "password")
	return mounttest.Merge(fields, more)
}

// whileWatching runs body in fake time and under the default settings, with the watched user gl.
func whileWatching(t *testing.T, switches oraclesim.Switches, body func(*mounttest.Mount)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		m := addWatchingDirectory(mounttest.NewRunningMount(t, switches, &logical.InmemStorage{}))
		m.Put("integrations/gl", watchFields(m, nil))
		body(m)
	})
}

// assertWatchedReason checks the reason of gl's status, and that its advice needs no password.
func assertWatchedReason(m *mounttest.Mount, when string, want account.Reason) map[string]any {
	m.T.Helper()
	status := m.Read("status/gl")
	mounttest.AssertFields(m.T, when, status, map[string]any{"reason": want, "access": "none", "held": false, "last_success_time": nil})

	advice := fmt.Sprint(status["message"], status["action"], status["warnings"])
	for _, wrong := range []string{"change-password", "release", "rotat", "login works", "still work", "password_set_time"} {
		if strings.Contains(advice, wrong) {
			m.T.Errorf("%s: the advice %q has %q", when, advice, wrong)
		}
	}
	return status
}

// assertPodUntouched checks that the pod has received no request.
func assertPodUntouched(m *mounttest.Mount) {
	m.T.Helper()
	if n := m.CountRequests(func(r oraclesim.Request) bool { return !r.Domain }); n != 0 {
		m.T.Errorf("the pod got %d requests, want none", n)
	}
}

func TestWatchedUserFollowsItsDomainWithinTwoMinutes(t *testing.T) {
	t.Parallel()
	const user = mounttest.User
	type change func(*oraclesim.Pod) error
	newPassword := func(p *oraclesim.Pod) error { return p.SetPassword(user, "Vendors-Horse-2") }

	for want, story := range map[account.Reason][2]change{
		account.ReasonLocked:   {func(p *oraclesim.Pod) error { return p.Lock(user) }, func(p *oraclesim.Pod) error { return p.Unlock(user) }},
		account.ReasonInactive: {func(p *oraclesim.Pod) error { return p.Disable(user) }, func(p *oraclesim.Pod) error { return p.Enable(user) }},
		account.ReasonExpired:  {func(p *oraclesim.Pod) error { return p.Expire(user) }, newPassword},
		account.ReasonMustChange: {
			func(p *oraclesim.Pod) error { return p.SetMustChange(user, true) },
			func(p *oraclesim.Pod) error { return p.SetMustChange(user, false) },
		},
		account.ReasonNoSuchUser: {
			func(p *oraclesim.Pod) error { return p.RemoveUser(user) },
			func(p *oraclesim.Pod) error {
				return p.AddUser(oraclesim.User{Name: user, Password: "Vendors-Horse-2"})
			},
		},
	} {
		t.Run(string(want), func(t *testing.T) {
			t.Parallel()
			whileWatching(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
				m.Advance(time.Hour)
				assertWatchedReason(m, "at first", account.ReasonWatched)

				mounttest.Must(t, story[0](m.Sim.Pod()))
				m.Advance(2 * time.Minute)
				status := assertWatchedReason(m, "with the problem", want)
				mounttest.AssertFields(t, "with the problem", status, map[string]any{"severity": "critical"})

				mounttest.Must(t, story[1](m.Sim.Pod()))
				m.Advance(2 * time.Minute)
				assertWatchedReason(m, "after the repair", account.ReasonWatched)

				if events := m.ConsistentEvents("history"); len(events) != 3 {
					t.Errorf("got the events %s, want the write, the problem and its end", m.FormatEvents(events))
				}
				assertPodUntouched(m)
			})
		})
	}
}

func TestWatchedUserExpiresByItsDomainsDate(t *testing.T) {
	t.Parallel()
	whileWatching(t, oraclesim.Switches{PasswordMaxAge: 30 * account.Day}, func(m *mounttest.Mount) {
		m.Put("policies/default", map[string]any{"rotation_period": "7d"})
		status := assertWatchedReason(m, "at first", account.ReasonWatched)
		mounttest.AssertFields(t, "at first", status, map[string]any{
			"password_expiry_time": mounttest.FormatTime(time.Now().Add(30 * account.Day)), "password_set_source": "directory", "next_rotation_time": nil,
		})

		m.Idle(25 * account.Day)
		assertWatchedReason(m, "five days before the expiry", account.ReasonExpiring)

		mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.User, "Vendors-Horse-2"))
		m.Advance(2 * time.Minute)
		status = assertWatchedReason(m, "with a new password", account.ReasonWatched)
		mounttest.AssertFields(t, "with a new password", status, map[string]any{"days_until_expiry": 29})

		if audit := fmt.Sprint(m.Read("audit")); !strings.Contains(audit, string(account.AuditSetElsewhere)) {
			t.Errorf("the audit record lacks the new password: %s", audit)
		}
		assertPodUntouched(m)
	})
}

func TestWatchedUserWarnsOnlyOfLastTwoAttempts(t *testing.T) {
	t.Parallel()
	for _, unreadable := range []bool{false, true} {
		whileWatching(t, oraclesim.Switches{DomainPolicyUnreadable: unreadable}, func(m *mounttest.Mount) {
			m.Put("policies/default", map[string]any{"check_period": "1d"})
			m.FailLogins(mounttest.User, 2)
			m.Advance(10 * time.Minute)
			assertWatchedReason(m, "after two failed logins", account.ReasonWatched)

			m.FailLogins(mounttest.User, 1)
			m.Advance(2 * time.Minute)
			assertWatchedReason(m, "after three", account.ReasonForeignFailedLogins)

			m.PodRequest("GET", "/fscmRestApi/resources/11.13.18.05/ledgersLOV", mounttest.User, mounttest.Password, "")
			m.Advance(2 * time.Minute)
			assertWatchedReason(m, "after the vendor's login", account.ReasonWatched)
			m.AssertLogins(4)
		})
	}
}

func TestWatchedLockLastsWhileDomainShowsIt(t *testing.T) {
	t.Parallel()
	whileWatching(t, oraclesim.Switches{LockDuration: 30 * time.Minute, LockEndsAtLogin: true}, func(m *mounttest.Mount) {
		m.FailLogins(mounttest.User, 5)
		m.Advance(3 * time.Hour)
		assertWatchedReason(m, "long after the lock's duration", account.ReasonLocked)

		m.Put("release", map[string]any{"server_url": m.Sim.URL()})
		m.AssertLogins(5)
	})
}

func TestWatchedUserIsUncheckedWhileDomainIsSilent(t *testing.T) {
	t.Parallel()
	whileWatching(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.Put("policies/default", map[string]any{"check_period": "1d"})
		mounttest.Must(t, m.Sim.Pod().Inject(domainOutage))
		mounttest.AssertFields(t, "a check in the outage", m.Check(), map[string]any{"state": "unchecked", "no_result": true})
		if message := fmt.Sprint(m.Read("directories/domain")["message"]); !strings.HasPrefix(message, "The engine cannot look up the users") {
			t.Errorf("the directory says %q, want it to begin with the watched users", message)
		}

		m.Sim.Pod().ClearFaults()
		m.Advance(2 * time.Minute)
		healthy := assertWatchedReason(m, "after the outage", account.ReasonWatched)

		// The rounds of lookups notice an outage before the user's next check does.
		mounttest.Must(t, m.Sim.Pod().Inject(domainOutage))
		m.Advance(10 * time.Minute)
		if message := m.Read("status/gl")["message"]; message == healthy["message"] {
			t.Errorf("during a known outage the message is still %q", message)
		}
		m.Sim.Pod().ClearFaults()

		// A problem stays through an outage, even if somebody has repaired it.
		mounttest.Must(t, m.Sim.Pod().Lock(mounttest.User))
		m.Advance(2 * time.Minute)
		mounttest.Must(t, m.Sim.Pod().Inject(domainOutage))
		mounttest.Must(t, m.Sim.Pod().Unlock(mounttest.User))
		mounttest.AssertFields(t, "a lock in an outage", m.Check(), map[string]any{"state": "locked", "no_result": true})

		m.Sim.Pod().ClearFaults()
		m.Advance(2 * time.Minute)
		assertWatchedReason(m, "after the second outage", account.ReasonWatched)
	})
}

func TestOnlyWatchOnlyStoresNoLogin(t *testing.T) {
	t.Parallel()
	m := addWatchingDirectory(mounttest.NewDomainMount(t, oraclesim.Switches{}))
	m.Put("directories/fusion", m.FusionFields(nil))
	m.AddSigner(map[string]any{"allowed_usernames": mounttest.User})
	before := m.StoredWithoutLedgers()

	for _, more := range []map[string]any{
		{"watch_only": false},
		{"watch_only": nil},
		{"watch_only": ""},
		{"password": mounttest.Password},
		{"password": ""},
		{"signer": "fin"},
		{"client_secret": "idcscs-1"},
		{"standby_username": mounttest.StandbyUser, "standby_password": mounttest.StandbyPassword},
		{"proxy_url": "http://127.0.0.1:9721"},
		{"password_set_time": "2026-01-01"},
		{"auto_rotate": true},
		{"directory": ""},
		{"directory": "fusion"},
	} {
		m.RefusedAs(usererror.Invalid, logical.CreateOperation, "integrations/gl", watchFields(m, more))
	}

	if !maps.Equal(before, m.StoredWithoutLedgers()) {
		t.Error("a refused write has changed the storage")
	}
	m.AssertLogins(0)
}

func TestWatchedUserMustBeFoundInDomain(t *testing.T) {
	t.Parallel()
	m := addWatchingDirectory(mounttest.NewDomainMount(t, oraclesim.Switches{}))

	const misplaced = "API_Secret-Horse-9"
	text := m.RefusedAs(usererror.Invalid, logical.CreateOperation, "integrations/gl", watchFields(m, map[string]any{"username": misplaced}))
	if kept := strings.ToLower(text + fmt.Sprint(m.Stored())); strings.Contains(kept, strings.ToLower(misplaced)) {
		t.Errorf("the error %q or the storage has a name that the domain does not know", text)
	}

	mounttest.Must(t, m.Sim.Pod().Inject(domainOutage))
	m.RefusedAs(usererror.Unreachable, logical.CreateOperation, "integrations/gl", watchFields(m, nil))
	written := m.Put("integrations/gl", watchFields(m, map[string]any{"verify_connection": false}))
	mounttest.AssertFields(t, "without a lookup", written.Data, map[string]any{"state": "unchecked"})

	// A repeated write checks the user, and succeeds whatever that finds.
	mounttest.AssertFields(t, "repeated in the outage", m.Put("integrations/gl", watchFields(m, nil)).Data, map[string]any{"no_result": true})
	m.Sim.Pod().ClearFaults()
	mounttest.AssertFields(t, "repeated after it", m.Put("integrations/gl", watchFields(m, nil)).Data, map[string]any{"state": "ok", "no_result": nil})
}

func TestNoWriteTurnsLoginIntoWatchedUser(t *testing.T) {
	t.Parallel()
	m := addWatchingDirectory(mounttest.NewTokenMount(t, oraclesim.Switches{}))
	m.Patch("integrations/gl", map[string]any{"directory": "domain"})

	m.RefusedAs(usererror.Invalid, logical.UpdateOperation, "integrations/gl", watchFields(m, nil))
	m.RefusedAs(usererror.Invalid, logical.PatchOperation, "integrations/gl", map[string]any{"password": nil, "watch_only": true, "replace_user": true})
	m.RefusedAs(usererror.PasswordNeeded, logical.PatchOperation, "integrations/gl", map[string]any{"password": nil, "replace_user": true})

	m.Patch("integrations/gl", map[string]any{"signer": "fin", "password": nil, "replace_user": true})
	m.RefusedAs(usererror.PasswordNeeded, logical.PatchOperation, "integrations/gl", map[string]any{"signer": ""})
	m.RefusedAs(usererror.Invalid, logical.PatchOperation, "integrations/gl", map[string]any{"signer": "", "watch_only": true})
}

func TestWatchedUserIsJudgedOnlyByItsPodsDomain(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	m.Put("directories/domain", m.DomainFields(nil))
	pod := oracle.Host(m.Sim.URL())
	const testPod = "https://localhost:1"

	// A pattern does not show whose domain it is, but an accepted login does.
	m.RefusedAs(usererror.NotPermitted, logical.CreateOperation, "integrations/gl", watchFields(m, nil), "allowed_server_hosts=localhost,"+pod)
	mounttest.Must(t, m.Sim.Pod().AddUser(oraclesim.User{Name: "API_AP", Password: mounttest.Password}))
	m.Put("integrations/ap", m.Fields(map[string]any{"username": "API_AP", "directory": "domain"}))
	m.Put("integrations/gl", watchFields(m, nil))
	m.RefusedAs(usererror.NotPermitted, logical.CreateOperation, "integrations/test", watchFields(m, map[string]any{"server_url": testPod}))

	// A list that loses the exact address needs force, and the directory's answers then count no more.
	m.Put("directories/exact", m.DomainFields(map[string]any{"allowed_server_hosts": pod}))
	m.Patch("integrations/gl", map[string]any{"directory": "exact"})
	m.RefusedAs(usererror.ExcludesEntry, logical.PatchOperation, "directories/exact", map[string]any{"allowed_server_hosts": "localhost"}, "gl")
	m.Patch("directories/exact", map[string]any{"allowed_server_hosts": "localhost", "force": true})
	mounttest.Must(t, m.Sim.Pod().Lock(mounttest.User))
	mounttest.AssertFields(t, "cut off", m.Check(), map[string]any{"reason": "configuration_trouble", "no_result": true})
}

func TestWatchedUserHasNoCredentialToServeOrChange(t *testing.T) {
	t.Parallel()
	m := addWatchingDirectory(mounttest.NewDomainMount(t, oraclesim.Switches{}))
	m.Put("integrations/gl", watchFields(m, nil))
	mounttest.AssertFields(t, "the read", m.Read("integrations/gl"), map[string]any{"watch_only": true, "password_set": false, "auto_rotate": false})
	m.Put("integrations/gl", m.Read("integrations/gl"))

	for _, path := range []string{"creds/gl", "connector/gl", "token/gl"} {
		m.RefusedAs(usererror.NoPassword, logical.ReadOperation, path, nil, "watched")
	}
	for path, fields := range map[string]map[string]any{
		"rotate/gl":            {"force": true},
		"retire/gl":            {"force": true, "invalidate": true},
		"retire/gl/invalidate": nil,
		"reconcile/gl":         {"action": "release", "count_reset": true},
	} {
		m.RefusedAs(usererror.NoPassword, logical.UpdateOperation, path, fields, "watched")
	}
	m.Put("check/gl", map[string]any{"force": true, "least_privilege": true})

	if listed := m.Listed("creds/") + m.Listed("token/"); strings.Contains(listed, "gl") {
		t.Errorf("the lists of credentials have the watched user: %s", listed)
	}
	if !m.Sim.Pod().HasPassword(mounttest.User, mounttest.Password) {
		t.Error("the vendor's password has ended")
	}
	assertPodUntouched(m)
}

func TestPasswordEndsWatchingWithoutStartingRotation(t *testing.T) {
	t.Parallel()
	whileWatching(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.Put("policies/default", map[string]any{"rotation_period": "1d"})
		m.Advance(time.Hour)
		password := map[string]any{"password": mounttest.Password}

		// The default module was never tested, so it is judged as in a new integration.
		mounttest.Must(t, m.Sim.Pod().SetPrivilege(mounttest.User, oraclesim.GeneralLedger, oraclesim.AccessDenied))
		m.RefusedAs(usererror.NoPrivilege, logical.PatchOperation, "integrations/gl", password, "modules=none")
		assertWatchedReason(m, "after a failed write", account.ReasonWatched)
		mounttest.Must(t, m.Sim.Pod().SetPrivilege(mounttest.User, oraclesim.GeneralLedger, oraclesim.AccessGranted))

		m.Patch("integrations/gl", password)
		m.Idle(3 * account.Day)

		mounttest.AssertFields(t, "with a password", m.Read("status/gl"), map[string]any{"reason": "logged_in", "access": "password", "auto_rotate": false})
		mounttest.AssertFields(t, "its read", m.Read("creds/gl"), password)
		if events := m.ConsistentEvents("history"); events[0]["reason"] != "watched" {
			t.Errorf("the history has lost its start: %s", m.FormatEvents(events))
		}
	})
}

func TestTokensForWatchedUserNeedWatchOnlyFalse(t *testing.T) {
	t.Parallel()
	m := addWatchingDirectory(mounttest.NewDomainMount(t, oraclesim.Switches{}))
	m.AddSigner(map[string]any{"allowed_usernames": mounttest.User})
	m.Put("integrations/gl", watchFields(m, nil))

	m.RefusedAs(usererror.Invalid, logical.PatchOperation, "integrations/gl", map[string]any{"signer": "fin"}, "watch_only=false")
	m.RefusedAs(usererror.PasswordNeeded, logical.PatchOperation, "integrations/gl", map[string]any{"watch_only": false})

	m.Patch("integrations/gl", map[string]any{"signer": "fin", "watch_only": false})
	mounttest.AssertFields(t, "with tokens", m.Read("status/gl"), map[string]any{"reason": "logged_in", "access": "token", "password_expiry_time": nil})
}

func TestSignerIsNotTestedWithWatchedUser(t *testing.T) {
	t.Parallel()
	m := addWatchingDirectory(mounttest.NewDomainMount(t, oraclesim.Switches{}))
	m.Put("integrations/gl", watchFields(m, nil))
	mounttest.Must(t, m.Sim.Pod().Domain.AddApplication(oraclesim.Application{ID: mounttest.Application}))
	m.Put("signers/fin", m.SignerFields(map[string]any{"allowed_usernames": "API_*," + mounttest.User}))
	m.TrustSigner("fin")
	m.Sim.Pod().ResetLogs()

	mounttest.AssertFields(t, "the signer", m.Put("signers/fin/check", nil).Data, map[string]any{"state": "unproven"})
	if n := len(m.Sim.Pod().Requests()); n != 0 {
		t.Errorf("Oracle got %d requests, want none", n)
	}
}

func TestWatchedUserMovesWithItsPod(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTLSMount(t)
	m.Put("directories/domain", m.DomainFields(map[string]any{"allowed_server_hosts": "localhost,127.0.0.1"}))
	mounttest.Must(t, m.Sim.Pod().AddUser(oraclesim.User{Name: "API_AP", Password: mounttest.Password}))
	m.Put("integrations/ap", m.Fields(map[string]any{"username": "API_AP", "directory": "domain"}))
	m.Put("integrations/gl", watchFields(m, nil))
	mounttest.Must(t, m.Sim.Pod().Lock(mounttest.User))

	m.Put("moves/pod", map[string]any{"server_url": m.Sim.URL(), "new_server_url": mounttest.Alias(m.Sim.URL())})
	m.Put("move/pod", nil)

	status := assertWatchedReason(m, "after the move", account.ReasonLocked)
	mounttest.AssertFields(t, "after the move", status, map[string]any{"server_url": mounttest.Alias(m.Sim.URL())})
	m.AssertLogins(0)
}

func TestDamagedLedgerOfWatchedUserIsRepairedWithoutLogin(t *testing.T) {
	t.Parallel()
	m := addWatchingDirectory(mounttest.NewDomainMount(t, oraclesim.Switches{}))
	m.Put("integrations/gl", watchFields(m, nil))
	for key, text := range m.Stored() {
		if strings.HasPrefix(key, "ledger/") && strings.Contains(text, strings.ToLower(mounttest.User)) {
			m.Corrupt(key)
		}
	}
	m.Restart()

	mounttest.AssertFields(t, "damaged", m.Read("status/gl"), map[string]any{"reason": "storage_unreadable"})

	repaired := m.Put("reconcile/gl", map[string]any{"action": "release", "count_reset": true})
	mounttest.AssertFields(t, "repaired", repaired.Data, map[string]any{"reason": "watched"})
	assertPodUntouched(m)
}

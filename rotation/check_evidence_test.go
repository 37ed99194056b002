package rotation_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestFirewallDoesNotClearFailedLogins(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.User, otherPassword))
		for range 8 {
			for _, s := range []oraclesim.Switches{{}, {Firewall: oraclesim.FirewallText}} {
				setSwitches(m, s)
				m.Put("check/gl", fields{"force": true})
				m.Advance(2 * time.Hour)
			}
		}

		if state, _ := m.Sim.Pod().State(mounttest.User); state.Locks > 0 {
			t.Error("the engine locked the account")
		}
	})
}

func TestFailedCheckHasNoResult(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		mounttest.Must(t, m.Sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: http.StatusServiceUnavailable}))
		m.CheckAndAssert("during an outage", fields{"state": "ok", "no_result": true})
		mentions(t, fmt.Sprint(m.Read("status/gl")["message"]), "had no result")
		m.Sim.Pod().ClearFaults()
		m.CheckAndAssert("after the outage", fields{"state": "ok", "no_result": nil})
	})
}

func TestExpiryStaysAnnouncedWhileDomainIsDown(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.Put("policies/default", fields{"expiry_warning": "21d", "check_period": "30d"})
		m.Advance(76 * day)
		m.SetPasswordAge(0)
		withDirectory(m, "identity_domain")
		wantStatus(m, "with the domain", fields{"state": "expiring"})
		mounttest.Must(t, m.Sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: http.StatusServiceUnavailable, Domain: true}))
		m.CheckAndAssert("without an answer of the domain", fields{"state": "expiring"})
	})
}

func TestPolicyThatBecomesUnreadableIsReported(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		withDirectory(m, "identity_domain")
		setSwitches(m, oraclesim.Switches{DomainPolicyUnreadable: true})
		mentions(t, fmt.Sprint(m.CheckAndAssert("unreadable", fields{"severity": "ok"})["warnings"]), "password policy")
		setSwitches(m, oraclesim.Switches{})
		m.CheckAndAssert("readable", fields{"warnings": nil})
	})
}

func TestResetIsNotMistakenForEndOfPasswordLogins(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.AddSigner(nil)
		m.Patch("integrations/gl", fields{"signer": "fin"})
		withDirectory(m, "identity_domain")
		m.Advance(time.Second)
		mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.User, otherPassword))
		m.CheckAndAssert("after a reset", fields{"severity": "critical", "reason": "password_set_elsewhere"})
	})
}

func TestTokenRefusedToReaderChangesStatus(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.AddSigner(nil)
		mounttest.Must(t, m.Sim.Pod().AddUser(oraclesim.User{Name: "API_OTHER", Password: mounttest.Password}))
		m.Put("integrations/other", m.Fields(fields{"username": "API_OTHER", "signer": "fin"}))
		m.Patch("integrations/gl", fields{"signer": "fin"})
		m.Patch("integrations/gl", fields{"password": nil, "replace_user": true})
		mounttest.Must(t, m.Sim.Pod().Disable(mounttest.User))
		m.Advance(20 * time.Minute)
		m.Refused(http.StatusBadGateway, logical.ReadOperation, "token/gl", nil)

		m.Advance(time.Second)
		checked := wantStatus(m, "after the refusal", fields{"severity": "critical", "reason": "token_denied"})["last_check_time"]
		m.Advance(time.Minute)
		m.Refused(http.StatusBadGateway, logical.ReadOperation, "token/gl", nil)

		m.Advance(time.Second)
		wantStatus(m, "after another refusal", fields{"last_check_time": checked})

		mounttest.Must(t, m.Sim.Pod().Enable(mounttest.User))
		m.Advance(time.Minute)
		m.Read("token/gl")
		m.Advance(time.Second)
		wantStatus(m, "after a new token", fields{"state": "ok"})
	})
}

func TestUnwritableStorageIsWarning(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		storage := m.WrapStorage(nil)
		revision := m.Read("report")["revision"]
		storage.SetHook(mounttest.FailPuts(""))
		m.Refused(http.StatusInternalServerError, write, "check/gl", nil)

		m.Advance(time.Hour)
		wantStatus(m, "while writes fail", fields{"severity": "warning", "reason": "storage_failing"})

		mentions(t, fmt.Sprint(m.ReadSince(revision)["integrations"]), "storage_failing")
		storage.SetHook(nil)
		m.Advance(2 * time.Minute)
		wantStatus(m, "when writes work again", fields{"state": "ok"})
	})
}

func TestUnknownOutcomeOfRotationIsWarning(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		withDirectory(m, "identity_domain")
		m.Advance(time.Minute)
		revision := m.Read("report")["revision"]
		mounttest.Must(t, m.Sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultLostReply, Domain: true, Method: http.MethodPut}))
		m.Client.Before(func(*mounttest.Call) { time.Sleep(10 * time.Second) }, mounttest.CallLogin)
		mounttest.AssertFields(t, "the answer", m.Put("rotate/gl", nil).Data, fields{"severity": "warning"})

		m.Advance(9 * time.Second)
		wantStatus(m, "after a lost answer", fields{"severity": "warning", "reason": "rotation_unconfirmed"})

		mentions(t, fmt.Sprint(m.ReadSince(revision)["integrations"]), "rotation_unconfirmed")
		m.Advance(time.Minute)
		wantStatus(m, "after the login", fields{"state": "ok", "credential_version": 2})
	})
}

func TestRotateWarnsOnlyOfRunningTTL(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		withDirectory(m, "identity_domain")
		m.Put("policies/default", fields{"rotation_period": "30d"})
		m.Patch("integrations/gl", fields{"standby_username": mounttest.StandbyUser, "standby_password": mounttest.StandbyPassword})
		m.Read("creds/gl")

		for i, want := range []int{0, 1, 0} { // only the second rotation ends the password that was read
			for _, dryRun := range []bool{true, false} {
				if warnings := m.Put("rotate/gl", fields{"force": true, "dry_run": dryRun}).Warnings; len(warnings) != want {
					t.Errorf("rotation %d with dry_run=%t: warnings %s, want %d", i+1, dryRun, fmt.Sprint(warnings), want)
				}
			}
		}
	})
}

func TestScheduleDoesNotSwapToStandbyWithoutPrivilege(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		withDirectory(m, "identity_domain")
		m.Patch("integrations/gl", fields{"standby_username": mounttest.StandbyUser, "standby_password": mounttest.StandbyPassword})
		m.Put("policies/default", fields{"rotation_period": "3d"})
		mounttest.Must(t, m.Sim.Pod().SetPrivilege(mounttest.StandbyUser, oraclesim.GeneralLedger, oraclesim.AccessDenied))
		m.Advance(4 * day)
		wantStatus(m, "without the privilege", fields{"reason": "standby_trouble", "credential_version": 1})

		mounttest.Must(t, m.Sim.Pod().SetPrivilege(mounttest.StandbyUser, oraclesim.GeneralLedger, oraclesim.AccessGranted))
		m.Advance(day)
		wantStatus(m, "with the privilege", fields{"reason": "logged_in", "credential_version": 2})
	})
}

func TestFirstScheduledRotationWaitsForFirewall(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		withDirectory(m, "identity_domain")
		m.Put("policies/default", fields{"rotation_period": "3d"})
		setSwitches(m, oraclesim.Switches{Firewall: oraclesim.FirewallText})
		m.Advance(4 * day)
		if !m.Sim.Pod().HasPassword(mounttest.User, mounttest.Password) {
			t.Error("the served password was replaced by one that no login could verify")
		}

		setSwitches(m, oraclesim.Switches{})
		m.Advance(day)
		wantStatus(m, "without the firewall", fields{"state": "ok", "credential_version": 2})
	})
}

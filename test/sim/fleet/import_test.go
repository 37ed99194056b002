package fleet_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestImportedPasswordIsNotRotatedUntilEnabled(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.Put("directories/d", m.FusionFields(nil))
		m.Put("policies/p", fields{"rotate_before_expiry": "21d"})
		m.Write(fields{"directory": "d", "policy": "p", "auto_rotate": false, "password_set_time": time.Now().Add(-72 * account.Day).Format(time.DateOnly)})
		m.Advance(3 * time.Hour)
		mounttest.AssertFields(t, "imported", m.Read("status/gl"), fields{"credential_version": 1, "auto_rotate": false, "next_rotation_time": nil})
		if answer := m.Patch("integrations/gl", fields{"auto_rotate": true}); answer.Data["next_rotation_time"] == nil || len(answer.Warnings) != 2 {
			t.Errorf("the rotation is not announced: %v", answer)
		}

		m.Advance(time.Minute)
		mounttest.AssertFields(t, "allowed", m.Read("status/gl"), fields{"credential_version": 2, "auto_rotate": nil})
	})
}

func TestPolicyWriteAnnouncesRotations(t *testing.T) {
	t.Parallel()
	m := mounttest.NewRotatingMount(t, mounttest.ThroughFusion, oraclesim.Switches{})
	m.SetPasswordAge(72)
	answer := m.Put("policies/default", fields{"rotate_before_expiry": "21d"})
	if answer == nil || !strings.Contains(fmt.Sprint(answer.Warnings), " gl ") {
		t.Errorf("the rotation is not announced: %v", answer)
	}
}

func TestImportNeverRepeatsRefusedPassword(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	row := fields{"cas": 0, "auto_rotate": false}
	m.RefusedAs(usererror.LoginRefused, write, "integrations/gl", m.Fields(row, fields{"password": "Wrong-1234"}))
	m.SkipTime(30 * account.Day)
	m.RefusedAs(usererror.LoginHeld, write, "integrations/gl", m.Fields(row, fields{"password": "Wrong-1234"}))
	m.Write(row)
}

func TestSpreadsheetFormatsAreAccepted(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	for text, want := range map[string]string{
		"2026-11-03": "00:00", "2026-11-03 14:00": "14:00", "2026-11-03T14:00:00+0100": "13:00", "2026-11-03 14:00:00 -05:00": "19:00",
	} {
		m.Write(fields{"password_set_time": text, "modules": "GL; AP", "description": " Month-end\r\nclose "})
		mounttest.AssertFields(t, text, m.Read("integrations/gl"),
			fields{"password_set_time": "2026-11-03T" + want + ":00Z", "modules": "[GL AP]", "description": "Month-end close"})
	}

	for _, bad := range []fields{{"password_set_time": "03/11/2026"}, {"owner": "a\x1b[2J"}, {"owner": strings.Repeat("ä", 201)}} {
		m.RefusedAs(usererror.Invalid, patch, "integrations/gl", bad)
	}
}

func TestIfRefusedSkipsKnownOldPasswords(t *testing.T) {
	t.Parallel()
	const second, third, newest, wrong = "Second-Horse-2", "Third-Horse-3", "Newest-Horse-4", "Wrong-Horse-5"
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	offer := func(password string) fields { return fields{"password": password, "if_refused": true} }
	m.Write()
	for _, password := range []string{second, third} {
		m.SetPasswordAsAdmin(mounttest.User, password)
		m.Patch("integrations/gl", fields{"password": password})
	}
	m.SetPasswordAsAdmin(mounttest.User, newest)
	m.RefusedAs(usererror.Conflict, patch, "integrations/gl", offer(newest))
	mounttest.AssertFields(t, "checked", m.Put("check/gl", nil).Data, fields{"password_refused": true})
	m.RefusedAs(usererror.LoginRefused, patch, "integrations/gl", offer(wrong))

	m.SkipTime(30 * account.Day)
	m.Sim.Pod().ResetLogs()
	for password, code := range map[string]usererror.Code{
		mounttest.Password: usererror.PasswordReplaced, second: usererror.PasswordReplaced, third: usererror.LoginHeld, wrong: usererror.LoginHeld,
	} {
		m.RefusedAs(code, patch, "integrations/gl", offer(password))
		m.RefusedAs(code, patch, "integrations/gl", mounttest.Merge(offer(password), fields{"dry_run": true}))
	}
	if logins := m.Sim.Pod().Logins(mounttest.User); len(logins) > 0 {
		t.Errorf("old passwords were sent: %v", logins)
	}
	m.Patch("integrations/gl", offer(newest))
	mounttest.AssertFields(t, "served", m.Read("creds/gl"), fields{"password": newest})
	mounttest.AssertFields(t, "repaired", m.Read("status/gl"), fields{"state": "ok", "password_refused": nil})
}

func TestRetryOfRefusedPasswordNeverLocks(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	row := m.Fields(fields{"cas": 0, "auto_rotate": false, "password": "Wrong-1234", "retry_refused": true})
	for _, want := range []int{2, 4, 4, 4} {
		for range 5 {
			m.Refused(http.StatusBadRequest, write, "integrations/gl", row)
		}
		if n := len(m.Sim.Pod().Logins(mounttest.User)); n != want {
			t.Fatalf("Oracle got %d logins, want %d", n, want)
		}
		m.SkipTime(account.Day)
	}
}

func TestReleaseDryRunObeysBudget(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.User, plantedPassword))
		m.Put("check/gl", nil)
		for range 2 {
			m.Put("reconcile/gl", fields{"action": "release", "dry_run": true})
			m.Put("reconcile/gl", fields{"action": "release"})
		}

		m.RefusedAs(usererror.LoginHeld, write, "reconcile/gl", fields{"action": "release", "dry_run": true, "count_reset": true})
		m.RefusedAs(usererror.Invalid, write, "reconcile/gl", fields{"action": "use_current", "dry_run": true})
		if failed := m.Sim.Pod().FailedInARow(mounttest.User); failed != 3 {
			t.Errorf("Oracle counts %d failed logins, want 3", failed)
		}
	})
}

func TestIfRefusedDoesNotRemoveStandby(t *testing.T) {
	t.Parallel()
	m := mounttest.NewRotatingMount(t, mounttest.AsPair, oraclesim.Switches{})
	mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.StandbyUser, "Somebody-Elses-1"))
	m.Check()
	m.RefusedAs(usererror.Invalid, patch, "integrations/gl",
		fields{"if_refused": true, "retry_refused": true, "standby_username": "", "standby_password": ""}, "standby_password")
	mounttest.AssertFields(t, "afterwards", m.Read("integrations/gl"), fields{"standby_username": mounttest.StandbyUser})
}

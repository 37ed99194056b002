package fleet_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

func TestImportedPasswordWaitsForTheOperator(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.Ok(write, "directories/d", m.Fusion(nil))
		m.Ok(write, "policies/p", fields{"rotate_before_expiry": "21d"})
		m.Write(fields{"directory": "d", "policy": "p", "auto_rotate": false, "password_set_time": time.Now().Add(-72 * account.Day).Format(time.DateOnly)})
		m.Passes(3 * time.Hour)
		mounttest.Shows(t, "imported", m.Read("status/gl"), fields{"credential_version": 1, "auto_rotate": false, "next_rotation_time": nil})
		if answer := m.Ok(patch, "integrations/gl", fields{"auto_rotate": true}); answer.Data["next_rotation_time"] == nil || len(answer.Warnings) != 1 {
			t.Errorf("the rotation is not announced: %v", answer)
		}
		m.Passes(time.Minute)
		mounttest.Shows(t, "allowed", m.Read("status/gl"), fields{"credential_version": 2, "auto_rotate": nil})
	})
}

func TestPolicyWriteAnnouncesRotations(t *testing.T) {
	t.Parallel()
	m := mounttest.NewRotatingMount(t, mounttest.ThroughFusion, oraclesim.Switches{})
	m.Aged(72)
	if answer := m.Ok(write, "policies/default", fields{"rotate_before_expiry": "21d"}); answer == nil || !strings.Contains(fmt.Sprint(answer.Warnings), " gl ") {
		t.Errorf("the rotation is not announced: %v", answer)
	}
}

func TestImportNeverRepeatsARefusedPassword(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	row := fields{"cas": 0, "auto_rotate": false}
	m.RefusedAs(usererror.LoginRefused, write, "integrations/gl", m.Fields(row, fields{"password": "Wrong-1234"}))
	m.Later(30 * account.Day)
	m.RefusedAs(usererror.LoginHeld, write, "integrations/gl", m.Fields(row, fields{"password": "Wrong-1234"}))
	m.Write(row)
}

func TestValuesAsSpreadsheetsHaveThem(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	for text, want := range map[string]string{
		"2026-11-03": "00:00", "2026-11-03 14:00": "14:00", "2026-11-03T14:00:00+0100": "13:00", "2026-11-03 14:00:00 -05:00": "19:00",
	} {
		m.Write(fields{"password_set_time": text, "modules": "GL; AP", "description": " Month-end\r\nclose "})
		mounttest.Shows(t, text, m.Read("integrations/gl"), fields{"password_set_time": "2026-11-03T" + want + ":00Z", "modules": "[GL AP]", "description": "Month-end close"})
	}
	for _, bad := range []fields{{"password_set_time": "03/11/2026"}, {"owner": "a\x1b[2J"}, {"owner": strings.Repeat("ä", 201)}} {
		m.RefusedAs(usererror.Invalid, patch, "integrations/gl", bad)
	}
}

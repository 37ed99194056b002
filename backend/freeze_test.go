package backend_test

import (
	"fmt"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestFreezeShows(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		frozen := func(what string, want any) {
			t.Helper()
			mounttest.AssertFields(t, what, m.Read("status/gl"), map[string]any{"disable_automated_rotation": want})
		}

		m.Put("policies/default", map[string]any{"disable_automated_rotation": true})
		m.AddDirectories("")
		m.Patch("integrations/gl", map[string]any{"directory": "domain"})
		frozen("without a schedule", nil)
		m.Put("policies/default", map[string]any{"rotate_before_expiry": "21d"})
		frozen("with a schedule", true)
		m.Patch("integrations/gl", map[string]any{"auto_rotate": false})
		frozen("with auto_rotate=false", nil)
		m.Patch("integrations/gl", map[string]any{"auto_rotate": true})

		if plan := m.Put("rotate/gl", map[string]any{"dry_run": true}); !strings.Contains(fmt.Sprint(plan.Warnings), "frozen") {
			t.Errorf("the dry run of a rotation warns %q, want it to name the freeze", plan.Warnings)
		}

		// The integration stays managed, although it has never been rotated.
		m.Advance(80 * account.Day)
		status := m.Read("status/gl")
		mounttest.AssertFields(t, "near the expiry", status, map[string]any{"action": "vault write -f oracle-financials/rotate/gl"})
		if message := status["message"].(string); !strings.Contains(message, "disable_automated_rotation") {
			t.Errorf("the message is %q, want it to name the freeze", message)
		}

		for _, command := range mounttest.CommandsIn(fmt.Sprint(status["warnings"])) {
			if command.Path == "policies/default" {
				m.Ok(command.Operation, command.Path, command.Fields)
			}
		}
		m.Advance(account.Day)
		mounttest.AssertFields(t, "after the freeze", m.Read("status/gl"), map[string]any{"credential_version": 2, "disable_automated_rotation": nil})
	})
}

func TestFreezeOfDirectoryShows(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDirectoryMount(t, oraclesim.Switches{}, "")
	m.Put("policies/default", map[string]any{"rotation_period": "30d", "disable_automated_rotation": true})
	mounttest.AssertFields(t, "without a policy", m.Read("directories/fusion"), map[string]any{"disable_automated_rotation": nil})

	m.Patch("directories/fusion", map[string]any{"policy": "default"})
	mounttest.AssertFields(t, "with the policy", m.Read("directories/fusion"), map[string]any{"disable_automated_rotation": true})
}

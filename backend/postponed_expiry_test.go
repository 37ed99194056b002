package backend_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestNewPolicyStartsWithTheShorterLifetime(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		byDefault    string
		field, value string
		days         int
		warnings     int
	}{
		"shorter":             {"60d", "check_period", "15m", 60, 1},
		"longer":              {"180d", "check_period", "15m", 90, 0},
		"never":               {"0", "check_period", "15m", 90, 0},
		"stated":              {"60d", "password_max_age", "75d", 75, 0},
		"too short to warn":   {"20d", "expiry_warning", "21d", 90, 1},
		"too short to rotate": {"30d", "rotate_before_expiry", "30d", 90, 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := mounttest.NewMount(t)
			m.Put("policies/default", map[string]any{"password_max_age": tt.byDefault})

			warnings := m.Put("policies/new", map[string]any{tt.field: tt.value}).Warnings
			if len(warnings) != tt.warnings {
				t.Errorf("got the warnings %q, want %d", warnings, tt.warnings)
			}

			// A stored policy does not follow default.
			m.Put("policies/default", map[string]any{"password_max_age": "40d"})
			m.Put("policies/new", map[string]any{tt.field: tt.value})
			mounttest.AssertFields(t, "the policy", m.Read("policies/new"), map[string]any{"password_max_age": tt.days * 24 * 60 * 60})
		})
	}
}

func TestOnlyAnUnstatedLaterExpiryWarns(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		path  string
		data  map[string]any
		warns bool
	}{
		"another policy":    {"integrations/gl", map[string]any{"policy": "long"}, true},
		"its dry run":       {"integrations/gl", map[string]any{"policy": "long", "dry_run": true}, true},
		"a stated lifetime": {"policies/default", map[string]any{"password_max_age": "120d"}, false},
		"a new password":    {"integrations/gl", map[string]any{"password": "Other-Horse-1", "verify_connection": false}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := mounttest.NewMount(t)
			m.Put("policies/long", map[string]any{"password_max_age": "120d"})
			m.Write()
			m.SetPasswordAge(83)

			warnings := fmt.Sprint(m.Patch(tt.path, tt.data).Warnings)

			if got := strings.Contains(warnings, "postpones"); got != tt.warns {
				t.Errorf("warns of a later expiry: got %t, want %t: %s", got, tt.warns, warnings)
			}
		})
	}
}

func TestPasswordKeepsTheDateOfARemovedDomain(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDirectoryMount(t, oraclesim.Switches{}, "")
	user := oraclesim.User{Name: "API_OLD", Password: mounttest.Password, PasswordSet: time.Now().AddDate(0, 0, -85)}
	mounttest.Must(t, m.Sim.Pod().AddUser(user))
	before := m.Write(map[string]any{"username": user.Name, "directory": "domain"}).Data

	m.Patch("integrations/gl", map[string]any{"directory": nil})

	want := map[string]any{"state": "expiring", "password_expiry_time": before["password_expiry_time"]}
	mounttest.AssertFields(t, "without the domain", m.Read("status/gl"), want)
}

package backend_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// Fusion's own screens ask for days. A number without a unit that looks like days is read as seconds, with a warning.
func TestDurationThatLooksLikeDaysWarns(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	for _, test := range []struct {
		sent map[string]any
		says []string // parts of the warning; nil for no warning
	}{
		{
			map[string]any{"rotation_period": "90", "expiry_warning": 14},
			[]string{"rotation_period", "90 seconds", "90d", "expiry_warning", "14 seconds", "14d"},
		},
		{map[string]any{"rotation_period": json.Number("365")}, []string{"365 seconds"}},
		{map[string]any{"password_max_age": 9999, "expiry_warning": 0}, []string{"9999 seconds"}},
		{map[string]any{"rotate_before_expiry": 90}, []string{"rotate_before_expiry", "90 seconds"}},
		{map[string]any{"rotation_schedule": "* 2 * * *"}, []string{"more than once in an hour"}},
		{map[string]any{"rotation_schedule": "30 6 * * 1-5"}, nil},
		{map[string]any{"check_period": 90}, nil},
		{map[string]any{"unlock_delay": 1}, []string{"unlock_delay", "1 second,"}},
		{map[string]any{"hold_period": 72}, []string{"hold_period", "72 seconds"}},
		{map[string]any{"rotation_period": json.Number("90.0")}, []string{"90 seconds"}},
		{map[string]any{"rotation_period": "3m", "expiry_warning": "14s"}, []string{"rotation_period is 3m", "expiry_warning is 14s"}},
		{map[string]any{"password_max_age": "59m", "expiry_warning": 0}, []string{"password_max_age is 59m"}},
		{map[string]any{"rotation_period": "7200s", "expiry_warning": "1h", "unlock_delay": "5m"}, nil},
		{map[string]any{"rotation_period": 3600, "expiry_warning": 7200, "check_period": 60, "unlock_delay": 0}, nil},
		{map[string]any{"rotation_period": 7776000, "expiry_warning": 1209600, "check_period": 900}, nil},
	} {
		for n, operation := range []logical.Operation{logical.UpdateOperation, logical.PatchOperation} {
			path := fmt.Sprintf("policies/%d", n)
			m.Delete(path)
			m.Put(path, nil)

			answer := m.Ok(operation, path, test.sent)
			text := strings.Join(answer.Warnings, " ")
			if test.says == nil && text != "" {
				t.Errorf("%v: it warns %q", test.sent, text)
			}
			for _, words := range test.says {
				if !strings.Contains(text, words) {
					t.Errorf("%v: it warns %q, want %q", test.sent, text, words)
				}
			}
		}
	}
}

func TestDurationsAreShownWithUnits(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	read := m.Read("policies/default")
	mounttest.AssertExactFields(t, read, map[string]any{
		"expiry_warning": int64(1209600),
		"durations":      "check_period=15m expiry_warning=14d hold_period=1d operator_login_window=1h password_max_age=90d unlock_delay=1h",
	})
	m.Put("policies/copy", mounttest.AsJSON(t, read))
	mounttest.AssertExactFields(t, m.Read("policies/copy"), read)
}

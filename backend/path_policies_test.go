package backend_test

import (
	"context"
	"errors"
	"maps"
	"strings"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

func TestPolicyRotatesNothingByDefault(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	byDefault := map[string]any{
		"rotation_period": nil, "rotation_schedule": nil, "rotation_window": nil, "rotate_before_expiry": int64(0),
		"disable_automated_rotation": false, "password_policy": nil, "password_length": 24,
	}
	mounttest.AssertExactFields(t, m.Read("policies/default"), byDefault)
	m.Put("policies/p", map[string]any{"check_period": "2h"})
	mounttest.AssertExactFields(t, m.Read("policies/p"), byDefault)
}

func TestPolicyRotationFieldUpdates(t *testing.T) {
	t.Parallel()
	day := int64(86400)
	steps := []struct {
		name      string
		operation logical.Operation
		sent      map[string]any
		want      map[string]any
	}{
		{
			"a period", logical.UpdateOperation,
			map[string]any{"rotation_period": "30d", "rotate_before_expiry": "14d"},
			map[string]any{"rotation_period": 30 * day, "rotate_before_expiry": 14 * day, "rotation_schedule": nil, "rotation_window": nil},
		},
		{
			"omitted fields keep their values", logical.UpdateOperation,
			map[string]any{"password_length": 40, "disable_automated_rotation": true},
			map[string]any{"rotation_period": 30 * day, "rotate_before_expiry": 14 * day, "password_length": 40, "disable_automated_rotation": true},
		},
		{
			"a schedule replaces the period", logical.UpdateOperation,
			map[string]any{"rotation_schedule": "0 2 1 * *", "rotation_window": "2h"},
			map[string]any{"rotation_schedule": "0 2 1 * *", "rotation_window": int64(7200), "rotation_period": nil, "password_length": 40},
		},
		{
			"a zero period keeps the schedule", logical.UpdateOperation,
			map[string]any{"rotation_period": 0},
			map[string]any{"rotation_schedule": "0 2 1 * *", "rotation_window": int64(7200), "rotation_period": nil},
		},
		{
			"another schedule keeps its window", logical.PatchOperation,
			map[string]any{"rotation_schedule": "0 3 1 * *"},
			map[string]any{"rotation_schedule": "0 3 1 * *", "rotation_window": int64(7200)},
		},
		{
			"a window alone", logical.PatchOperation,
			map[string]any{"rotation_window": "3h"},
			map[string]any{"rotation_schedule": "0 3 1 * *", "rotation_window": int64(10800)},
		},
		{
			"null removes the window", logical.PatchOperation,
			map[string]any{"rotation_window": nil},
			map[string]any{"rotation_schedule": "0 3 1 * *", "rotation_window": nil},
		},
		{
			"a null period keeps the schedule", logical.PatchOperation,
			map[string]any{"rotation_period": nil, "rotation_window": "1h"},
			map[string]any{"rotation_schedule": "0 3 1 * *", "rotation_window": int64(3600), "rotation_period": nil},
		},
		{
			"a period replaces the schedule and its window", logical.PatchOperation,
			map[string]any{"rotation_period": 3600},
			map[string]any{"rotation_period": int64(3600), "rotation_schedule": nil, "rotation_window": nil},
		},
		{
			"an empty schedule keeps the period", logical.UpdateOperation,
			map[string]any{"rotation_schedule": ""},
			map[string]any{"rotation_period": int64(3600), "rotation_schedule": nil},
		},
		{
			"a schedule with a zero period", logical.UpdateOperation,
			map[string]any{"rotation_schedule": "0 4 * * *", "rotation_period": 0, "rotation_window": "1h"},
			map[string]any{"rotation_schedule": "0 4 * * *", "rotation_period": nil, "rotation_window": int64(3600)},
		},
		{
			"null removes the schedule and its window", logical.PatchOperation,
			map[string]any{"rotation_schedule": nil},
			map[string]any{"rotation_schedule": nil, "rotation_window": nil, "rotation_period": nil},
		},
		{
			"null restores each default", logical.PatchOperation,
			map[string]any{"rotate_before_expiry": nil, "disable_automated_rotation": nil, "password_length": nil, "password_policy": nil},
			map[string]any{"rotate_before_expiry": int64(0), "disable_automated_rotation": false, "password_length": 24, "password_policy": nil},
		},
	}

	m := mounttest.NewMount(t)
	for _, step := range steps {
		m.Ok(step.operation, "policies/p", step.sent)
		t.Run(step.name, func(t *testing.T) {
			mounttest.AssertExactFields(t, m.Read("policies/p"), step.want)
			m.Restart() // storage must hold what memory showed
			mounttest.AssertExactFields(t, m.Read("policies/p"), step.want)
		})
	}
}

// Some tools send back every field that they have read.
func TestPolicyCanBeWrittenBack(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.VaultPolicy("oracle", func() (string, error) { return "Drawn-Canary-9", nil })

	for name, sent := range map[string]map[string]any{
		"nothing":  {},
		"period":   {"rotation_period": "30d", "rotate_before_expiry": "14d", "password_policy": "oracle"},
		"schedule": {"rotation_schedule": "0 2 * * *", "rotation_window": "1h", "disable_automated_rotation": true, "password_length": 64},
	} {
		path := "policies/" + name
		m.Put(path, sent)

		before := m.Read(path)
		for _, operation := range []logical.Operation{logical.UpdateOperation, logical.PatchOperation} {
			m.Ok(operation, path, mounttest.AsJSON(t, before))
			if after := m.Read(path); !maps.Equal(after, before) {
				t.Errorf("%s, sent back by %s: %v, was %v", name, operation, after, before)
			}
		}
	}
}

// Each error names the field and repeats no value, and nothing is stored.
func TestRefusedRotationFieldsChangeNothing(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.VaultPolicy("works", func() (string, error) { return "Drawn-Canary-1", nil })
	m.VaultPolicy("broken", func() (string, error) { return "Drawn-Canary-2", errors.New("no rule Drawn-Canary-3 fits") })
	m.Put("policies/p", map[string]any{"rotation_schedule": "0 2 * * *", "rotation_window": "1h", "password_policy": "works"})
	m.Put("policies/never", map[string]any{"password_max_age": 0, "expiry_warning": 0})
	stored := m.Stored()

	tests := map[string]struct {
		sent  map[string]any
		code  usererror.Code
		field string
	}{
		"a period too short":             {map[string]any{"rotation_period": 59}, usererror.Invalid, "rotation_period"},
		"a malformed period":             {map[string]any{"rotation_period": "monthly"}, usererror.Invalid, "rotation_period"},
		"a period and a schedule":        {map[string]any{"rotation_period": 60, "rotation_schedule": "0 2 * * *"}, usererror.Invalid, "rotation_period"},
		"a wrong schedule":               {map[string]any{"rotation_schedule": "CRON_TZ=Canary-UTC 0 2 * * *"}, usererror.Invalid, "rotation_schedule"},
		"a schedule that never comes":    {map[string]any{"rotation_schedule": "0 0 31 4 *"}, usererror.Invalid, "rotation_schedule"},
		"a schedule of a wrong type":     {map[string]any{"rotation_schedule": 5}, usererror.Invalid, "rotation_schedule"},
		"a window too short":             {map[string]any{"rotation_window": "59m"}, usererror.Invalid, "rotation_window"},
		"a window with a period":         {map[string]any{"rotation_period": "1d", "rotation_window": "1h"}, usererror.Invalid, "rotation_window"},
		"a window without a schedule":    {map[string]any{"rotation_schedule": "", "rotation_window": "1h"}, usererror.Invalid, "rotation_window"},
		"an expiry that is too near":     {map[string]any{"rotate_before_expiry": 59}, usererror.Invalid, "rotate_before_expiry"},
		"rotation a full lifetime early": {map[string]any{"rotate_before_expiry": "90d"}, usererror.Invalid, "rotate_before_expiry"},
		"a lifetime too short for that": {
			map[string]any{"rotate_before_expiry": "14d", "password_max_age": "14d", "expiry_warning": 0},
			usererror.Invalid, "rotate_before_expiry",
		},
		"early rotation without expiry":    {map[string]any{"rotate_before_expiry": "14d", "password_max_age": 0}, usererror.Invalid, "rotate_before_expiry"},
		"not a boolean":                    {map[string]any{"disable_automated_rotation": "Canary-maybe"}, usererror.Invalid, "disable_automated_rotation"},
		"a password too short":             {map[string]any{"password_length": 15}, usererror.Invalid, "password_length"},
		"a password too long":              {map[string]any{"password_length": 65}, usererror.Invalid, "password_length"},
		"path traversal in a policy name":  {map[string]any{"password_policy": "../Canary-climbs"}, usererror.Invalid, "password_policy"},
		"a missing password policy":        {map[string]any{"password_policy": "Canary-absent"}, usererror.BadPasswordPolicy, "password_policy"},
		"a password policy that is broken": {map[string]any{"password_policy": "broken"}, usererror.BadPasswordPolicy, "password_policy"},
		"one good field and one wrong": {
			map[string]any{"rotate_before_expiry": "14d", "password_policy": "broken"},
			usererror.BadPasswordPolicy, "password_policy",
		},
	}

	for name, test := range tests {
		for _, path := range []string{"policies/p", "policies/new"} {
			if name == "a window too short" && path == "policies/new" {
				continue // a new policy has no schedule, so that is another error
			}
			text := m.RefusedAs(test.code, logical.UpdateOperation, path, test.sent, test.field)
			if strings.Contains(text, "Canary") {
				t.Errorf("%s: %s repeats a value: %q", name, path, text)
			}
		}
	}

	m.RefusedAs(usererror.Invalid, logical.PatchOperation, "policies/never", map[string]any{"rotate_before_expiry": "14d"}, "password_max_age")
	if after := m.Stored(); !maps.Equal(after, stored) {
		t.Errorf("a refusal changed what is stored: %v, was %v", after, stored)
	}
}

// The engine generates a trial password on each write that sends password_policy, and at no other time.
func TestPasswordPolicyIsTriedOnlyWhenSent(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	generated := 0
	m.VaultPolicy("oracle", func() (string, error) {
		generated++
		return "Drawn-Canary-9", nil
	})

	for n, step := range []struct {
		operation logical.Operation
		sent      map[string]any
		generated int
		shown     any
	}{
		{logical.UpdateOperation, map[string]any{"password_policy": "oracle"}, 1, "oracle"},
		{logical.UpdateOperation, map[string]any{"rotation_period": "30d"}, 1, "oracle"},
		{logical.PatchOperation, map[string]any{"password_policy": "oracle"}, 2, "oracle"},
		{logical.PatchOperation, map[string]any{"password_policy": nil}, 2, nil},
		{logical.UpdateOperation, map[string]any{"password_policy": "oracle"}, 3, "oracle"},
		{logical.UpdateOperation, map[string]any{"password_policy": ""}, 3, nil},
	} {
		m.Ok(step.operation, "policies/p", step.sent)
		if got := m.Read("policies/p")["password_policy"]; generated != step.generated || got != step.shown {
			t.Errorf("step %d: drawn %d times, want %d; the policy is %v, want %v", n, generated, step.generated, got, step.shown)
		}
	}

	m.RefusedAs(usererror.Invalid, logical.UpdateOperation, "policies/p", map[string]any{"password_policy": "oracle", "password_length": 1})
	if generated != 3 {
		t.Error("a password was drawn for a write that is refused anyway")
	}
	for key, value := range m.Stored() {
		if strings.Contains(value, "Drawn-Canary") {
			t.Errorf("what was drawn is stored in %s", key)
		}
	}
}

// slowSystem is a system view that cancels the request while it generates a password.
type slowSystem struct {
	*logical.StaticSystemView
	cancel func()
}

func (s slowSystem) GeneratePasswordFromPolicy(context.Context, string) (string, error) {
	s.cancel()
	return "", errors.New("given up")
}

// A cancelled request must not be reported as a missing password policy.
func TestCancelledPasswordPolicyTrialReturnsCancellation(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	config := logical.TestBackendConfig()
	config.StorageView = &logical.InmemStorage{}
	config.System = slowSystem{logical.TestSystemView(), cancel}

	b, err := backend.New(backend.Options{})(t.Context(), config)
	mounttest.Must(t, err)
	answer, err := b.HandleRequest(ctx, &logical.Request{
		Operation: logical.CreateOperation, Path: "policies/p", Data: map[string]any{"password_policy": "oracle"},
	})
	if !errors.Is(err, context.Canceled) {
		t.Errorf("it answered %v, %v", answer, err)
	}
}

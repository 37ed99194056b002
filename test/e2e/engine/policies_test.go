//go:build e2e

package engine_test

import (
	"net/http"
	"testing"

	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

func TestPoliciesAreCreatedUsedAndDeleted(t *testing.T) {
	t.Parallel()
	m, _, _ := e2etest.NewVerifiedMount(t, e2etest.SharedVault(t))
	m.List("policies").Want(http.StatusOK).Has(e2etest.Fields{"keys": []string{"default"}})
	m.Write("policies/nightly", e2etest.Fields{"check_schedule": "30 2 * * *", "expiry_warning": "21d"}).Want(http.StatusNoContent)
	m.List("policies").Want(http.StatusOK).Has(e2etest.Fields{"keys": []string{"default", "nightly"}})
	m.Read("policies/nightly").Want(http.StatusOK).Has(e2etest.Fields{
		"check_schedule": "30 2 * * *", "check_period": nil, "expiry_warning": 21 * 86400, "password_max_age": 90 * 86400,
		"failure_threshold": 3, "login_failure_budget": 2, "operator_login_budget": 2, "operator_login_window": 3600, "hold_period": 86400,
	})

	m.Write("integrations/gl", e2etest.Fields{"policy": "absent"}).Want(http.StatusBadRequest).HasMessage("policy does not exist")
	m.Write("integrations/gl", e2etest.Fields{"policy": "nightly"}).Want(http.StatusOK)
	m.Delete("policies/nightly").Want(http.StatusBadRequest).HasMessage("gl")
	m.Read("policies/nightly").Want(http.StatusOK)
	m.Write("integrations/gl", e2etest.Fields{"policy": "default"}).Want(http.StatusOK)
	m.Delete("policies/nightly").Want(http.StatusNoContent)
	m.Read("policies/nightly").Want(http.StatusNotFound)

	// The default can be overwritten, and deleting it restores it.
	m.Write("policies/default", e2etest.Fields{"check_period": "2h"}).Want(http.StatusNoContent)
	m.Read("policies/default").Want(http.StatusOK).Has(e2etest.Fields{"check_period": 7200})
	m.Delete("policies/default").Want(http.StatusNoContent)
	m.Read("policies/default").Want(http.StatusOK).Has(e2etest.Fields{"check_period": 900})
}

func TestPolicyPatchKeepsOmittedAndResetsNullFields(t *testing.T) {
	t.Parallel()
	m := e2etest.NewMount(t, e2etest.SharedVault(t), "")
	m.Write("policies/p", e2etest.Fields{"check_period": "2h", "failure_threshold": 7, "hold_period": 0}).Want(http.StatusNoContent)
	m.Patch("policies/p", e2etest.Fields{"failure_threshold": 5}).Want(http.StatusNoContent)
	m.Read("policies/p").Want(http.StatusOK).Has(e2etest.Fields{"check_period": 7200, "failure_threshold": 5, "hold_period": 0})
	m.Patch("policies/p", e2etest.Fields{"check_period": nil, "failure_threshold": nil, "hold_period": nil}).Want(http.StatusNoContent)
	m.Read("policies/p").Want(http.StatusOK).Has(e2etest.Fields{"check_period": 900, "failure_threshold": 3, "hold_period": 86400})
	m.Patch("policies/p", e2etest.Fields{"check_schedule": "0 6 * * 1-5"}).Want(http.StatusNoContent)
	m.Read("policies/p").Want(http.StatusOK).Has(e2etest.Fields{"check_schedule": "0 6 * * 1-5", "check_period": nil})
	m.Patch("policies/p", e2etest.Fields{"check_schedule": nil}).Want(http.StatusNoContent)
	m.Read("policies/p").Want(http.StatusOK).Has(e2etest.Fields{"check_schedule": nil, "check_period": 900})
}

func TestInvalidPoliciesAreRefused(t *testing.T) {
	t.Parallel()
	m := e2etest.NewMount(t, e2etest.SharedVault(t), "")
	m.Write("policies/p", e2etest.Fields{"check_period": "2h"}).Want(http.StatusNoContent)

	for name, sent := range map[string]e2etest.Fields{
		"a minute is the shortest period": {"check_period": 59},
		"both schedules":                  {"check_period": 60, "check_schedule": "* * * * *"},
		"a cron expression with a zone":   {"check_schedule": "TZ=0 * * * *"},
		"six fields":                      {"check_schedule": "* * * * * *"},
		"a day that never comes":          {"check_schedule": "0 0 30 2 *"},
		"more logins than Oracle allows":  {"login_failure_budget": 3},
		"no login for operators":          {"operator_login_budget": 0},
		"a window of a second":            {"operator_login_window": 1},
		"a hold of a second":              {"hold_period": 1},
		"a negative number":               {"failure_threshold": -1},
		"a rotation each second":          {"rotation_period": 1},
		"both schedules of rotation":      {"rotation_period": 86400, "rotation_schedule": "0 2 * * *"},
		"a rotation in another zone":      {"rotation_schedule": "TZ=UTC 0 2 * * *"},
		"a window without a schedule":     {"rotation_window": 3600},
		"a window of a minute":            {"rotation_schedule": "0 2 * * *", "rotation_window": 60},
		"a rotation before it was set":    {"rotate_before_expiry": "91d"},
		"a rotation before no expiry":     {"rotate_before_expiry": "14d", "password_max_age": 0},
		"a missing password policy":       {"password_policy": "absent"},
		"a password policy with ../":      {"password_policy": "../absent"},
		"a short password":                {"password_length": 8},
		"an unknown field":                {"check_perod": 60},
		"a wrong type":                    {"check_period": []int{60}},
	} {
		if got := m.Write("policies/p", sent); got.Status != http.StatusBadRequest || len(got.Errors) != 1 {
			t.Errorf("%s: status %d %q, want 400 and one sentence", name, got.Status, got.Errors)
		}
		if got := m.Write("policies/new", sent); got.Status != http.StatusBadRequest {
			t.Errorf("%s, on create: status %d", name, got.Status)
		}
	}

	m.Read("policies/p").Want(http.StatusOK).Has(e2etest.Fields{"check_period": 7200})
	m.Read("policies/new").Want(http.StatusNotFound)
}

func TestPolicyStoresRotationSchedule(t *testing.T) {
	t.Parallel()
	server := e2etest.SharedVault(t)
	m := e2etest.NewMount(t, server, "")
	m.Write("policies/p", e2etest.Fields{"rotation_period": "30d", "rotate_before_expiry": "14d"}).Want(http.StatusNoContent)
	m.Read("policies/p").Want(http.StatusOK).Has(e2etest.Fields{
		"rotation_period": 30 * 86400, "rotation_schedule": nil, "rotation_window": nil, "rotate_before_expiry": 14 * 86400,
		"disable_automated_rotation": false, "password_policy": nil, "password_length": 24,
	})

	m.Patch("policies/p", e2etest.Fields{"rotation_schedule": "0 3 * * 0", "rotation_window": "2h"}).Want(http.StatusNoContent)
	read := m.Read("policies/p").Want(http.StatusOK).Has(e2etest.Fields{"rotation_period": nil, "rotation_schedule": "0 3 * * 0", "rotation_window": 7200})
	m.Write("policies/p", read.Data).Want(http.StatusNoContent)
	m.Patch("policies/p", e2etest.Fields{"rotation_schedule": nil, "rotate_before_expiry": nil}).Want(http.StatusNoContent)

	m.Read("policies/p").Want(http.StatusOK).Has(e2etest.Fields{
		"rotation_period": nil, "rotation_schedule": nil, "rotation_window": nil, "rotate_before_expiry": 0,
	})
}

// A misspelled name of a Vault password policy is refused when it is written, not at the first rotation.
func TestPolicyRequiresExistingPasswordPolicy(t *testing.T) {
	t.Parallel()
	server := e2etest.SharedVault(t)
	m := e2etest.NewMount(t, server, "")
	name := m.Path // Vault's password policies are shared by all its mounts
	m.Write("policies/p", e2etest.Fields{"password_policy": name}).Want(http.StatusBadRequest).HasMessage("generated no password")

	m.Read("policies/p").Want(http.StatusNotFound)
	const rules = "length = 20\nrule \"charset\" { charset = \"abcdefghij\" }"
	if _, err := m.Client.Logical().WriteWithContext(t.Context(), "sys/policies/password/"+name, map[string]any{"policy": rules}); err != nil {
		t.Fatal(err)
	}

	m.Write("policies/p", e2etest.Fields{"password_policy": name}).Want(http.StatusOK).HasMessage("without a digit")
	m.Read("policies/p").Want(http.StatusOK).Has(e2etest.Fields{"password_policy": name})
}

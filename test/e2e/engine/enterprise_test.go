//go:build e2e

package engine_test

import (
	"net/http"
	"testing"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

// The community edition has no rotation manager. The engine must accept a rotation schedule there without a warning, and run the
// schedule itself.
func TestCommunityEditionSchedulesRotationWithoutWarning(t *testing.T) {
	t.Parallel()
	m := e2etest.NewMount(t, e2etest.SharedVault(t), "")
	m.Write("policies/monthly", e2etest.Fields{"rotation_period": "30d"}).Want(http.StatusNoContent)
	m.Patch("policies/monthly", e2etest.Fields{"rotation_schedule": "0 2 1 * *", "rotation_window": "2h"}).Want(http.StatusNoContent)
	pod := e2etest.StartRotatingPod(t, oraclesim.Switches{})
	r := m.AddRotating(pod, "gl", e2etest.AsPair) // a single account gets a warning in every edition
	r.Written = r.Written.With(e2etest.Fields{"policy": "monthly", "password_set_time": m.Read("status/gl").Text("password_set_time")})

	written := m.Write("integrations/gl", r.Written).Want(http.StatusOK).Has(e2etest.Fields{"state": "ok"})
	if len(written.Warnings) != 0 {
		t.Errorf("the write of an integration that is rotated by schedule warns of %q", written.Warnings)
	}
	if next := m.Read("status/gl").Want(http.StatusOK).Text("next_rotation_time"); next == "" {
		t.Error("status tells no next rotation")
	}

	m.Patch("policies/monthly", e2etest.Fields{"disable_automated_rotation": true}).Want(http.StatusNoContent)
	m.Delete("integrations/gl").Want(http.StatusNoContent)
	m.Delete("policies/monthly").Want(http.StatusNoContent)
}

package store_test

import (
	"testing"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// After one response without these two fields, Vault Secrets Operator never reads again. It then keeps an invalid password after the
// next rotation, whoever makes it.
func TestCredsAlwaysHaveTTLAndRotationPeriod(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	disk := m.WrapStorage(nil)

	failReads := func(op *mounttest.Op) error {
		for _, prefix := range []string{"policy/", "config", "directory/", "ledger/"} {
			if op.Is(mounttest.Get, prefix) {
				return mounttest.ErrStorage
			}
		}
		return op.Do()
	}

	m.Put("directories/fusion", m.FusionFields(nil))
	m.Put("policies/monthly", map[string]any{"rotation_period": "30d"})
	m.Write(map[string]any{"directory": "fusion", "policy": "monthly"})

	month, quarter := int64(30*86400), int64(90*86400)
	for _, step := range []struct {
		name        string
		change      func()
		period, ttl int64
	}{
		{"scheduled", func() {}, month, 3600},
		{"storage fails after a restart", func() {
			disk.SetHook(failReads)
			m.Restart()
		}, quarter, 60},
		{"it is back", func() { disk.SetHook(nil) }, month, 3600},
		{"memory is old, and storage fails", func() {
			m.List("integrations")
			disk.SetHook(failReads)
			m.Backend.InvalidateKey(t.Context(), "policy/monthly")
		}, month, 60},
		{"automated rotation is disabled", func() {
			disk.SetHook(nil)
			m.Patch("policies/monthly", map[string]any{"disable_automated_rotation": true})
		}, month, 60},
		{"nothing is scheduled", func() {
			m.Patch("integrations/gl", map[string]any{"policy": nil})
		}, quarter, 60},
	} {
		step.change()
		got := m.Read("creds/gl")
		if got["rotation_period"] != step.period || got["ttl"] != step.ttl || got["password"] != mounttest.Password {
			t.Errorf("%s: rotation_period is %v, ttl %v, want %d and %d", step.name, got["rotation_period"], got["ttl"], step.period, step.ttl)
		}
	}
}

package store_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// A performance standby learns the key of each write of another node, and reads only that entry again.
func TestInvalidationReloadsOnlyThatKey(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t, mounttest.SomeUsers(20)...)
	for i := range 20 {
		m.Put(fmt.Sprintf("integrations/i%d", i),
			m.Fields(map[string]any{"username": fmt.Sprintf("API_%d", i), "verify_connection": false}))
	}

	m.Put("policies/p", map[string]any{"check_period": "2h"})
	directory := map[string]any{
		"type": "fusion", "url": m.Sim.URL(), "username": "ADMIN", "password": mounttest.Password, "ca_cert": string(m.Sim.CACertPEM()),
		"allowed_usernames": "API_*", "verify_connection": false,
	}
	m.Put("directories/d", directory)
	log := &opLog{}
	standby := m.OtherProcess(mounttest.NewStorage(m.Storage, log.record))
	revision := standby.Read("report")["revision"]
	log.take()

	for _, step := range []struct {
		name  string
		write func()
		keys  []string // the keys that Vault invalidates
		reads []string
		shows func() bool
	}{
		{
			"a patch", func() { m.Patch("integrations/i3", map[string]any{"timeout": 17}) },
			[]string{"integration/i3", "record/i3", "history/i3"},
			[]string{"integration/i3", "record/i3"},
			func() bool { return standby.Read("integrations/i3")["timeout"] == int64(17) },
		},
		{
			"a deletion", func() { m.Delete("integrations/i4") },
			[]string{"integration/i4", "record/i4", "history/i4"},
			[]string{"integration/i4"},
			func() bool { return mounttest.ReportNames(standby.ReadSince(revision)) == "i3" },
		},
		{
			"a policy", func() { m.Patch("policies/p", map[string]any{"check_period": "3h"}) },
			[]string{"policy/p"},
			[]string{"policy/p"},
			func() bool { return standby.Read("policies/p")["check_period"] == int64(3*3600) },
		},
		{
			"a policy that is gone", func() { m.Delete("policies/p") },
			[]string{"policy/p"},
			[]string{"policy/p"},
			func() bool {
				standby.Refused(404, logical.ReadOperation, "policies/p", nil)
				return true
			},
		},
		{
			"the settings", func() { m.Put("config", map[string]any{"max_concurrent_checks": 5}) },
			[]string{"config"},
			[]string{"config"},
			func() bool { return standby.Read("config")["max_concurrent_checks"] == 5 },
		},
		{
			"a directory", func() { m.Patch("directories/d", map[string]any{"timeout": 9}) },
			[]string{"directory/d"},
			[]string{"directory/d", "health/d"},
			func() bool { return standby.Read("directories/d")["timeout"] == int64(9) },
		},
		{
			"a directory that is gone", func() { m.Delete("directories/d") },
			[]string{"directory/d", "health/d"},
			[]string{"directory/d"},
			func() bool {
				standby.Refused(404, logical.ReadOperation, "directories/d", nil)
				return true
			},
		},
	} {
		step.write()
		for _, key := range step.keys {
			standby.Backend.InvalidateKey(t.Context(), key)
		}

		log.take()
		if !step.shows() {
			t.Errorf("%s does not show", step.name)
		}
		if reads := log.takeReads(""); !slices.Equal(reads, step.reads) {
			t.Errorf("%s: %v were read, want %v", step.name, reads, step.reads)
		}

		step.shows()
		if len(log.takeReads("")) != 0 {
			t.Errorf("%s: storage was asked a second time", step.name)
		}
	}
}

// The failed logins of another node's check reach a standby in the same way.
func TestInvalidationReloadsLedger(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write(map[string]any{"verify_connection": false, "password": "Wrong-Horse-9"})
	log := &opLog{}
	standby := m.OtherProcess(mounttest.NewStorage(m.Storage, log.record))
	standby.Read("status/gl")
	before := m.Stored()
	m.Put("check/gl", nil)

	for key, value := range m.Stored() {
		if before[key] != value {
			standby.Backend.InvalidateKey(t.Context(), key)
		}
	}

	log.take()
	if status := standby.Read("status/gl"); status["refused_logins"] != 1 || status["state"] != "rejected" {
		t.Errorf("on the standby status answered %v", status)
	}
	if reads := log.takeReads(""); slices.Contains(reads, "config") {
		t.Errorf("the whole mount was read: %v", reads)
	}
}

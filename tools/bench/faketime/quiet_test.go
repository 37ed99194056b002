package faketime

import (
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/engine"
)

// TestQuietRounds counts the traffic of two hours in which nothing changes and no scheduled check is due, so that rounds cause all of it.
func TestQuietRounds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newMount(t, unobserved)
		must(t, m.write("policies/default", engine.Fields{"check_period": "24h"}))
		m.fill()

		filled := m.takeTraffic()
		if filled.PodRequests < *size {
			t.Fatalf("PodRequests of the new integrations = %d, want at least %d", filled.PodRequests, *size)
		}
		if filled.OtherWrites < *size {
			t.Fatalf("OtherWrites of the new integrations = %d, want at least %d", filled.OtherWrites, *size)
		}
		if filled.ClientLogins == 0 {
			t.Fatal("ClientLogins of the new integrations = 0, want at least 1")
		}
		if filled.DirectoryWrites == 0 {
			t.Fatal("DirectoryWrites of the new integrations = 0, want at least 1")
		}

		time.Sleep(2 * time.Hour)
		got := m.takeTraffic()
		if got.LookUps < 120**size/25 || got.PodRequests != 0 || got.OtherWrites != 0 {
			t.Errorf("got %+v, want a round each minute, no request to the pod, and no other write", got)
		}
		save(t, got)
	})
}

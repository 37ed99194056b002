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
		if got := m.takeTraffic(); got.PodRequests < *size || got.OtherWrites < *size || got.ClientLogins == 0 || got.DirectoryWrites == 0 {
			t.Fatalf("the counters missed logins or writes of %d new integrations: %+v", *size, got)
		}

		time.Sleep(2 * time.Hour)
		got := m.takeTraffic()
		if got.LookUps < 120**size/25 || got.PodRequests != 0 || got.OtherWrites != 0 {
			t.Errorf("got %+v, want a round each minute, no request to the pod, and no other write", got)
		}
		save(t, got)
	})
}

package faketime

import (
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/engine"
)

// TestDailyWrites counts the writes to storage in a day with default settings.
func TestDailyWrites(t *testing.T) {
	got := DailyWrites{
		Alone:  writesInADay(t, nil),
		Domain: writesInADay(t, engine.Fields{"directory": "domain"}),
		Signer: writesInADay(t, engine.Fields{"directory": "domain", "signer": "fin"}),
	}

	// A check records its login before and after it, and stores its result. A day has at least 95 checks, however they are spread.
	const least, most = 95 * 3, 800
	alone, domain, signer := got.Alone.PerIntegration, got.Domain.PerIntegration, got.Signer.PerIntegration
	if alone < least || domain <= alone || signer <= domain || signer > most {
		t.Errorf("got %+v, want a rising number of writes for each integration, from %d to %d", got, least, most)
	}
	t.Logf("%+v", got)
	save(t, got)
}

// writesInADay counts the writes of a mount whose integrations have the given fields. An application reads each once an hour.
func writesInADay(t *testing.T, fields engine.Fields) (writes Writes) {
	t.Helper()
	count := *size / 50
	synctest.Test(t, func(t *testing.T) {
		m := newMount(t, unobserved)
		path := "creds/"
		if fields["signer"] != nil {
			m.addSigner()
			path = "token/"
		}
		m.fillWith(count, fields)

		for hour := -2; hour < 24; hour++ {
			if hour == 0 { // the first checks and reads are over
				m.takeTraffic()
			}
			for n := range count {
				must(t, m.engine.Read(t.Context(), mountPath, path+integrationName(n), nil, &struct{}{}))
			}
			time.Sleep(time.Hour)
		}

		traffic := m.takeTraffic()
		writes.PerIntegration = float64(traffic.OtherWrites-traffic.ServiceWrites) / float64(count)
		writes.Shared = float64(traffic.DirectoryWrites + traffic.ServiceWrites)
	})
	return writes
}

package faketime

import (
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/rotation"
)

func unobserved(client *oracle.Client) rotation.Oracle { return client }

// TestLoad finds the domain's busiest second and minute in two hours of rounds and checks.
func TestLoad(t *testing.T) {
	// These are the limits of a domain of the type Free, and the number of integrations that must stay within them.
	const freeInSecond, freeInMinute, freeSize = 20, 150, 500

	synctest.Test(t, func(t *testing.T) {
		m := newMount(t, unobserved)
		m.fill()
		m.takeAsked()
		time.Sleep(2 * time.Hour)

		asked := m.takeAsked()
		load := Load{InSecond: Peak(asked, time.Second), InMinute: Peak(asked, time.Minute)}
		if *size <= freeSize && (load.InSecond > freeInSecond || load.InMinute > freeInMinute) {
			t.Errorf("got the peaks %+v, want them within the limits of a Free domain", load)
		}

		// A small mount stays within the limits however it asks, so its requests are also compared with its share of them.
		least := 2 * 4 * *size
		most := 120 * freeInMinute * *size / freeSize
		if len(asked) < least || len(asked) > most {
			t.Errorf("%d requests in two hours, want %d to %d", len(asked), least, most)
		}
		save(t, load)
	})
}

// TestShortOutage lets the domain fail for 90 seconds at several points of the period. No check is due, so only rounds meet the outage.
func TestShortOutage(t *testing.T) {
	inbox := newInbox(t)
	synctest.Test(t, func(t *testing.T) {
		m := newMount(t, unobserved)
		must(t, m.write("policies/default", engine.Fields{"check_period": "24h"}))
		m.fill()
		defer startAgent(m, inbox.address, t.TempDir())()

		outage := func(length time.Duration) {
			must(t, m.pod.Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: http.StatusServiceUnavailable, Domain: true}))
			time.Sleep(length)
			m.pod.ClearFaults()
			synctest.Wait()
		}
		for range 12 {
			time.Sleep(5 * time.Second)
			outage(90 * time.Second)
			time.Sleep(90 * time.Second)

			synctest.Wait() // a round may send a request at this very instant
			m.takeAsked()
			time.Sleep(3 * time.Minute)
			synctest.Wait()
			if got, want := len(m.takeAsked()), 3**size/25; got < want || got > want+1 { // an hourly login adds one
				t.Errorf("%d requests in three minutes after an outage, want %d", got, want)
			}
		}
		if mails := inbox.take(); len(mails) != 0 {
			t.Errorf("short outages caused %d mails, the first of them %q", len(mails), mails[0].Header.Get("Subject"))
		}

		outage(10 * time.Minute)
		if mails := inbox.take(); len(mails) != 1 {
			t.Errorf("an outage of ten minutes caused %d mails, want one", len(mails))
		}
	})
}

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

// TestLoad finds the domain's busiest second and minute, and the writes for each check, in two hours of rounds and checks.
func TestLoad(t *testing.T) { save(t, checkLoad(t, false)) }

// TestLoadWithUnreadablePolicy applies the limits of TestLoad to a domain that denies its password policy to the directory's client.
func TestLoadWithUnreadablePolicy(t *testing.T) { checkLoad(t, true) }

// loadLimit returns the highest load that a mount of this size may cause.
func loadLimit(size int) Load {
	switch {
	case size <= 100: // a read of the policy in every check makes 36 requests in a minute, and a fourth write in every check makes 4
		return Load{InSecond: 20, InMinute: 28, WritesPerCheck: 3.8}
	case size <= 1000: // a domain of the type Free
		return Load{InSecond: 20, InMinute: 150, WritesPerCheck: 3.8}
	}
	return Load{InSecond: 50, InMinute: 1500, WritesPerCheck: 3.05} // a domain of the type Oracle Apps
}

// checkLoad measures the load of a mount with default settings, and compares it with loadLimit.
func checkLoad(t *testing.T, policyUnreadable bool) (load Load) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		m := newMount(t, unobserved)
		switches := m.pod.Switches()
		switches.DomainPolicyUnreadable = policyUnreadable
		must(t, m.pod.SetSwitches(switches))
		m.fill()

		m.takeAsked()
		m.takeTraffic()
		time.Sleep(2 * time.Hour)
		asked := m.takeAsked()
		traffic := m.takeTraffic()

		checks := traffic.PodRequests
		load = Load{
			InSecond:       Peak(asked, time.Second),
			InMinute:       Peak(asked, time.Minute),
			WritesPerCheck: float64(traffic.OtherWrites) / float64(checks),
		}
		policyReads := len(asked) - traffic.LookUps
		t.Logf("%+v; %d checks, %d requests for users and %d for the policy", load, checks, traffic.LookUps, policyReads)

		limit := loadLimit(*size)
		if load.InSecond > limit.InSecond || load.InMinute > limit.InMinute || load.WritesPerCheck > limit.WritesPerCheck {
			t.Errorf("got the load %+v, want at most %+v", load, limit)
		}
		if least := 7 * *size; checks < least {
			t.Errorf("got %d checks in two hours, want at least %d", checks, least)
		}

		// Each check looks its user up. The rounds add a search for every 25 users each minute, and a request for each hourly login.
		if extra := traffic.LookUps - checks - 120**size/25; extra < -*size/25 || extra > 2+*size/25 {
			t.Errorf("got %d requests for users beyond those of the checks and rounds, want about 0", extra)
		}
	})
	return load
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

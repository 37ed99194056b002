//go:build sim

package tokens_test

import (
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// A clientFleet is a mount with many integrations that have client secrets of one identity domain.
type clientFleet struct {
	*mounttest.Mount
	size int
	sent []time.Time // when token requests reached the domain
}

// The requests are counted at the simulated domain, so that retries count too.
func TestClientSecretsStayBelowTheDomainsLimits(t *testing.T) {
	t.Parallel()
	size := 1000
	if testing.Short() {
		size = 300 // with their retries in an outage, these still want more than 1,000 requests in a minute
	}

	synctest.Test(t, func(t *testing.T) {
		f := newClientFleet(t, size)

		f.restartWithAllDue()
		f.awaitState("after a restart", "ok", 5*time.Minute)

		f.restartWithAllDue()
		var readers sync.WaitGroup
		for n := range size {
			readers.Go(func() { readAsAdvised(f.Mount, fmt.Sprint("token/i", n), time.Minute) })
		}
		f.awaitState("with readers", "ok", 5*time.Minute)
		readers.Wait()

		failTokens(f.Mount, 503, 0, "")
		f.restartWithAllDue()
		stop := f.keepReading()
		f.awaitState("in an outage", "unreachable", time.Hour)

		f.Sim.Pod().ClearFaults()
		f.awaitState("after the outage", "ok", 90*time.Minute)
		stop()
	})
}

func newClientFleet(t *testing.T, size int) *clientFleet {
	t.Helper()
	m := mounttest.NewRunningMount(t, oraclesim.Switches{}, &logical.InmemStorage{})
	m.Put("config", map[string]any{"disable_automated_sweep": true})
	m.Put("policies/default", map[string]any{"check_period": "1d", "failure_threshold": 1})
	for n := range size {
		id := fmt.Sprint("client", n)
		m.AddOAuthClient(id, "idcscs-"+id)
		m.Put(fmt.Sprint("integrations/i", n), m.OAuthFields(map[string]any{
			"client_id": id, "client_secret": "idcscs-" + id, "verify_connection": false,
		}))
	}

	// With the most checks at a time that a mount permits, only the engine's pace protects the domain.
	m.Put("config", map[string]any{"max_concurrent_checks": 256, "max_concurrent_checks_per_host": 256})
	return &clientFleet{Mount: m, size: size}
}

// restartWithAllDue starts a new engine after every check has become due.
func (f *clientFleet) restartWithAllDue() {
	f.Stop()
	f.Advance(2 * day)
	f.Restart()
	f.Put("config", map[string]any{"disable_automated_sweep": false})
}

// keepReading starts a reader of token/ for each integration, which reads every two minutes until it has a token.
func (f *clientFleet) keepReading() (stop func()) {
	done := make(chan struct{})
	var readers sync.WaitGroup
	for n := range f.size {
		readers.Go(func() {
			for {
				if status, _ := f.StatusOf(logical.ReadOperation, fmt.Sprint("token/i", n), nil); status == 200 {
					return
				}
				select {
				case <-done:
					f.T.Errorf("the reader of i%d never got a token", n)
					return
				case <-time.After(2 * time.Minute):
				}
			}
		})
	}
	return func() {
		close(done)
		readers.Wait()
	}
}

// awaitState waits until every integration has been checked again and has the state. Then it checks the pace.
func (f *clientFleet) awaitState(phase, state string, limit time.Duration) {
	f.T.Helper()
	began := time.Now()
	f.sent = slices.DeleteFunc(f.sent, func(at time.Time) bool { return began.Sub(at) > time.Minute }) // the last minute still counts

	for n := 0; n < f.size; {
		status := f.Read(fmt.Sprint("status/i", n))
		checked, _ := time.Parse(time.RFC3339, fmt.Sprint(status["last_check_time"]))
		if status["state"] == state && !checked.Before(began.Truncate(time.Second)) {
			n++
			continue
		}
		if time.Since(began) > limit {
			f.T.Fatalf("%s: after %v, i%d is %v and was checked at %v, want %s", phase, limit, n, status["state"], checked, state)
		}
		f.Advance(10 * time.Second)
		f.collectRequests()
	}

	f.collectRequests()
	perSecond, perMinute := peak(f.sent, time.Second), peak(f.sent, time.Minute)
	f.T.Logf("%s: %d requests in %v, at most %d a second and %d a minute", phase, len(f.sent), time.Since(began), perSecond, perMinute)
	if perSecond > 40 || perMinute > 1000 {
		f.T.Errorf("%s: got %d requests a second and %d a minute, want at most 40 and 1,000", phase, perSecond, perMinute)
	}
}

// collectRequests moves the domain's requests from the simulator's log, whose length is limited, to f.sent.
func (f *clientFleet) collectRequests() {
	for _, r := range f.Sim.Pod().Requests() {
		if r.Domain {
			f.sent = append(f.sent, r.Time)
		}
	}
	f.Sim.Pod().ResetLogs()
}

// peak returns the greatest number of the ordered times that lie within one period, including both of its ends.
func peak(times []time.Time, period time.Duration) (most int) {
	first := 0
	for last, at := range times {
		for at.Sub(times[first]) > period {
			first++
		}
		most = max(most, last-first+1)
	}
	return most
}

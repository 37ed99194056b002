//go:build sim

package proxies_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// slowRequest takes so long that the requests of several replicas overlap.
var slowRequest = request{kind: restGet, manner: patient, fault: fault{kind: lateAnswer, delay: 300 * time.Millisecond}}

// A load is the workers that keep calling the replicas.
type load struct {
	workers sync.WaitGroup

	mu                sync.Mutex
	succeeded, failed int
}

// start lets two workers call a replica, from after a delay until the time end.
func (l *load) start(w *world, replica int, delay time.Duration, end time.Time) {
	for range 2 {
		l.workers.Go(func() {
			time.Sleep(delay)
			for time.Now().Before(end) {
				status := w.call(replica, slowRequest).status
				l.count(status)
				if status != http.StatusOK {
					time.Sleep(100 * time.Millisecond)
				}
			}
		})
	}
}

func (l *load) count(status int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if status == http.StatusOK {
		l.succeeded++
	} else {
		l.failed++
	}
}

// The replicas begin at the given times, and the password changes at each moment around that. An operator then mistypes it twice.
func TestUpToThreeReplicasLockNobody(t *testing.T) {
	const ms = time.Millisecond
	for name, starts := range map[string][]time.Duration{
		"two are busy":           {0, 0},
		"a second joins":         {0, 5000 * ms},
		"three are busy":         {0, 0, 0},
		"three begin together":   {5000 * ms, 5000 * ms, 5000 * ms},
		"three begin one by one": {4500 * ms, 5000 * ms, 5500 * ms},
		"two join a busy one":    {0, 5000 * ms, 5000 * ms},
	} {
		for _, checks := range []action{resume, pause} {
			t.Run(fmt.Sprint(name, ", paused ", checks == pause), func(t *testing.T) {
				for change := 4400 * ms; change < 9*time.Second; change += 290 * ms {
					playWrittenIn(t, setup{replicas: len(starts), directory: "none", checkPeriod: "6h"}, func(w *world) {
						w.run(step{action: checks, wait: time.Minute})
						var l load
						for replica, start := range starts {
							l.start(w, replica, start, time.Now().Add(20*time.Second))
						}

						time.Sleep(change)
						w.run(step{action: changeOutside})
						l.workers.Wait()
						for _, typo := range []string{mistyped + "a", mistyped + "b"} {
							_, _ = w.operate(logical.PatchOperation, "integrations/gl", fields{"password": typo})
						}

						mounttest.AssertFields(w.t, "status", w.read("status/gl"), fields{"severity": "critical"})
					})
				}
			})
		}
	}
}

// Without Watch, a client learns of its replica because it has concurrent requests.
func TestTwoClientsWithDefaultOptionsLockNobody(t *testing.T) {
	playWrittenIn(t, setup{replicas: 2, direct: true, directory: "none", checkPeriod: "6h"}, func(w *world) {
		var l load
		l.start(w, 0, 0, time.Now().Add(time.Minute))
		l.start(w, 1, 10*time.Second, time.Now().Add(time.Minute))

		w.run(step{action: calm, wait: 30 * time.Second}, step{action: changeOutside})
		l.workers.Wait()

		w.wantFailedLogins("after one login of each and a check", 3)
	})
}

func TestReplicasAllWorkAndTooManyAreNamed(t *testing.T) {
	for replicas := 1; replicas <= 5; replicas++ {
		playWrittenIn(t, setup{replicas: replicas, directory: "none", checkPeriod: "6h"}, func(w *world) {
			var l load
			for replica := range replicas {
				l.start(w, replica, 0, time.Now().Add(time.Minute))
			}
			w.run(step{action: calm, wait: 20 * time.Second}, step{action: check})
			l.workers.Wait()

			// A single proxy has two requests in flight, and each of several has one.
			if most := max(replicas, 2) * int(time.Minute/slowRequest.fault.delay); l.failed > 0 || l.succeeded < most*3/4 {
				w.t.Errorf("%d replicas: %d requests succeeded and %d failed, want nearly %d and none", replicas, l.succeeded, l.failed, most)
			}
			w.wantReplicaWarning(replicas > 3)
			time.Sleep(day + time.Minute)
			w.wantReplicaWarning(false)
		})
	}
}

func (w *world) wantReplicaWarning(want bool) {
	w.t.Helper()
	status := w.read("status/gl")
	warnings, _ := status["warnings"].([]any)
	got := slices.ContainsFunc(warnings, func(warning any) bool { return strings.Contains(fmt.Sprint(warning), "tokens") })
	if got != want || status["reason"] != "logged_in" && status["reason"] != "expiry_unknown" {
		w.t.Errorf("%d replicas: got %s with the warnings %q, want a working login, and advice to use tokens: %t", w.replicas, status["reason"], warnings, want)
	}
}

func TestRefusedPathStopsNoReplica(t *testing.T) {
	for _, checks := range []action{resume, pause} {
		for replicas := 2; replicas <= 3; replicas++ {
			playWrittenIn(t, setup{replicas: replicas, directory: "none", checkPeriod: "6h", closedPathCount: true}, func(w *world) {
				w.run(step{action: checks, wait: time.Minute})
				var l load
				for replica := range replicas {
					l.start(w, replica, 0, time.Now().Add(time.Minute))
				}

				time.Sleep(20 * time.Second)
				w.call(1, request{kind: closedPath, manner: patient})
				l.workers.Wait()

				if l.failed > 0 {
					w.t.Errorf("%d replicas: %d requests to other paths failed", replicas, l.failed)
				}
			})
		}
	}
}

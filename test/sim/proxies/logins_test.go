package proxies_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"
)

// TestOrderOfLogins checks which logins the pod receives. The search notices a needless or missing login only if it ends in a lock.
func TestOrderOfLogins(t *testing.T) {
	one := func(k kind, f fault, wait time.Duration) step {
		return sends(1, request{kind: k, manner: givesUp, after: patience, fault: f}, wait)
	}

	late := func(delay time.Duration) fault { return fault{kind: lateAnswer, delay: delay} }
	ordinary, dropped := request{kind: restGet, manner: patient}, fault{kind: dropAfter}
	for name, tc := range map[string]struct {
		steps []step
		want  string
	}{
		"no test logs in while the pod is down": {
			[]step{{action: disturbAll, fault: dropped}, one(restGet, fault{}, time.Minute), one(restGet, fault{}, time.Minute)},
			"request",
		},
		"a check under load needs no test": {
			[]step{
				{action: disturbLogins, count: 1, fault: late(5 * time.Second)},
				{action: check, wait: 2 * time.Second},
				sends(3, request{kind: restGet, manner: patient, fault: late(time.Second)}, time.Minute),
			},
			"check request request request",
		},
		"the engine makes the last login after unclear answers": {
			[]step{{action: changeOutside}, failingReports(time.Minute)},
			"request request check",
		},
		"an unclear answer during a test needs another test": {
			[]step{
				{action: disturbLogins, count: 1, fault: late(5 * time.Second)},
				one(report11, fault{kind: business}, time.Second),
				one(report11, fault{kind: business}, time.Minute),
			},
			"request test request test",
		},
		"an answer that is lost during a test keeps requests waiting": {
			[]step{
				{action: disturbLogins, count: 1, fault: late(10 * time.Second)},
				one(restGet, fault{kind: silentAfter}, keepAlive-5*time.Second),
				one(restGet, dropped, time.Second),
				sends(1, ordinary, time.Minute),
			},
			"request request test test request",
		},
		"a check ends the wait for a test": {
			[]step{
				{action: disturbLogins, count: 1, fault: dropped},
				one(restGet, dropped, time.Minute),
				{action: check, wait: time.Minute},
				sends(1, ordinary, time.Minute),
			},
			"request test check request",
		},
		"one request leaves at a time while Vault is down": {
			[]step{{action: stopVault, wait: time.Minute}, {action: changeOutside}, sends(3, ordinary, time.Second)},
			"request",
		},
	} {
		t.Run(name, func(t *testing.T) {
			playWritten(t, func(w *world) {
				began := time.Now()
				w.run(tc.steps...)
				if got := w.loginsSince(began); got != tc.want {
					w.t.Errorf("the pod received %q, want %q", got, tc.want)
				}
			})
		})
	}
}

// loginsSince returns a word for each login that has reached the pod: a program's request, a replica's test, or the engine's check.
func (w *world) loginsSince(since time.Time) string {
	w.mu.Lock()
	defer w.mu.Unlock()

	var words []string
	for _, v := range w.visits {
		switch {
		case !v.login || v.began.Before(since):
		case v.call != nil:
			words = append(words, "request")
		case v.from != nil:
			words = append(words, "test")
		default:
			words = append(words, "check")
		}
	}

	return strings.Join(words, " ")
}

func TestLastLoginIsNotLostOnABrokenConnection(t *testing.T) {
	playWritten(t, func(w *world) {
		w.run(step{action: pause, wait: time.Second},
			step{action: disturbOwn, count: 1, fault: fault{kind: dropBefore}},
			sends(3, request{kind: closedPath, manner: patient}, time.Minute))
		if err := w.callEachReplica(); err != nil {
			w.t.Error(err)
		}
	})
}

func TestSlowRequestsDoNotDelayTheTestAfterARefusal(t *testing.T) {
	playWrittenIn(t, threeInFlight, func(w *world) {
		w.run(step{action: pause, wait: time.Second},
			sends(1, request{kind: closedPath, manner: patient, fault: fault{kind: jsonPage}}, time.Second), // the service has worked
			sends(2, request{kind: restGet, manner: patient, fault: fault{kind: lateAnswer, delay: 4 * time.Minute}}, time.Second),
			sends(1, request{kind: closedPath, manner: patient}, time.Second))
		w.wantSuccess()
	})
}

func TestLateRefusalDoesNotExtendAPathsHold(t *testing.T) {
	playWritten(t, func(w *world) {
		// Requests take turns between two closed paths.
		closed := request{kind: closedPath, manner: patient}
		w.run(sends(2, request{kind: closedPath, manner: patient, fault: fault{kind: lateAnswer, delay: 20 * time.Second}}, time.Second),
			sends(1, closed, 90*time.Second))
		w.wantSuccess()

		c := w.call(0, closed)
		w.locked(func() {
			if !slices.ContainsFunc(w.visits, func(v *visit) bool { return v.call == c }) {
				w.t.Errorf("the path is held for more than a minute: %v", c.err)
			}
		})
	})
}

func TestRestartedClientNoticesAReleaseWithoutWatch(t *testing.T) {
	playWrittenIn(t, setup{replicas: 1, direct: true, directory: "none", checkPeriod: "6h"}, func(w *world) {
		w.run(step{action: disturbLogins, count: 1, fault: fault{kind: silentAfter}},
			sends(3, request{kind: closedPath, manner: patient}, time.Minute),
			step{action: restart},
			sends(1, request{kind: restGet, manner: patient}, 10*time.Second))
		_, _ = w.operate(logical.UpdateOperation, "reconcile/gl", fields{"action": "release"})
		time.Sleep(5 * time.Second)
		w.wantSuccess()
	})
}

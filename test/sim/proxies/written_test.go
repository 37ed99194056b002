package proxies_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// The stories in this file need an order of events that the search seldom draws. They allow no lock at all.

// playWritten calls story after one successful request through a proxy, and then lets the engine make its checks.
func playWritten(t *testing.T, story func(*world)) {
	t.Helper()
	playWrittenIn(t, setup{replicas: 1, directory: "none", checkPeriod: "6h", bodyLoginOnly: true}, story)
}

// threeInFlight is the setup of playWritten with the highest safe max_in_flight.
var threeInFlight = setup{replicas: 1, maxInFlight: 3, directory: "none", checkPeriod: "6h", bodyLoginOnly: true}

// playWrittenIn is like playWritten, for any setup.
func playWrittenIn(t *testing.T, s setup, story func(*world)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, s)
		time.Sleep(time.Minute)
		w.wantSuccess()

		story(w)
		time.Sleep(2 * day)

		w.locked(func() {
			if w.lock != "" || w.failure != nil || t.Failed() {
				t.Errorf("lock: %q, failure: %v\n%s", w.lock, w.failure, strings.Join(w.log, "\n"))
			}
		})
	})
}

func (w *world) wantSuccess() {
	w.t.Helper()
	if c := w.call(0, request{kind: restGet, manner: patient}); c.status != http.StatusOK {
		w.t.Errorf("got %d %v, want 200", c.status, c.err)
	}
}

// getBusy sends two requests a second apart, after which a single proxy may have two logins in flight.
func (w *world) getBusy() {
	w.t.Helper()
	w.wantSuccess()
	time.Sleep(time.Second)
	w.wantSuccess()
}

func sends(count int, r request, wait time.Duration) step {
	return step{action: send, count: count, request: r, wait: wait}
}

// failingReports returns a step with three reports, each of which gets a fault that may be about the login.
func failingReports(wait time.Duration) step {
	return sends(3, request{kind: report11, manner: patient, fault: fault{kind: business, delay: time.Second}}, wait)
}

func TestBusinessFaultsAndLostAnswersNeedNoPerson(t *testing.T) {
	for _, checks := range []action{pause, resume} {
		playWritten(t, func(w *world) {
			w.run(step{action: checks, wait: time.Second},
				step{action: disturbLogins, count: 4, fault: fault{kind: dropAfter}},
				failingReports(time.Minute))
			mounttest.AssertFields(w.t, "status", w.read("status/gl"), fields{"held": false})
			w.run(step{action: restart})
			w.wantSuccess()
		})
	}
}

func TestSlowTestsEndASilence(t *testing.T) {
	for _, delay := range []time.Duration{40 * time.Second, 70 * time.Second} {
		playWritten(t, func(w *world) {
			w.run(step{action: disturbLogins, count: 100, fault: fault{kind: lateAnswer, delay: delay}},
				sends(1, request{kind: restGet, manner: patient, fault: fault{kind: dropAfter}}, 30*time.Second))
			w.wantSuccess()

			began := time.Now()
			for range 100 {
				w.wantSuccess()
				time.Sleep(time.Second - latency)
			}

			if waited := time.Since(began) - 100*time.Second; waited > 0 {
				w.t.Errorf("later requests waited for %s", waited)
			}
		})
	}
}

func TestFourthLoginIsSpentOnce(t *testing.T) {
	slowLogin := step{action: disturbLogins, count: 1, fault: fault{kind: lateAnswer, delay: 20 * time.Second}}
	impatient := func(f fault) step {
		return sends(3, request{kind: restGet, manner: givesUp, after: time.Second, fault: f}, 10*time.Second)
	}
	oneMore := sends(1, request{kind: restGet, manner: patient}, 0)

	for name, steps := range map[string][]step{
		"a slow check follows unclear answers": {slowLogin, failingReports(0)},
		"refusals arrive during a slow test":   {slowLogin, impatient(fault{kind: lateAnswer, delay: 5 * time.Second})},
		"tests and checks prove nothing":       {{action: disturbLogins, count: 2, fault: fault{kind: webPage}}, failingReports(0)},
		"a check follows lost answers": {
			{action: disturbOwn, count: 1, fault: fault{kind: dropBefore}},
			impatient(fault{kind: silentAfter}),
			{action: check, wait: time.Minute},
			oneMore,
		},
	} {
		t.Run(name, func(t *testing.T) {
			playWritten(t, func(w *world) {
				w.run(step{action: changeOutside})
				w.run(steps...)
			})
		})
	}
}

func TestRefusedTestIsNotChargedToTheRepair(t *testing.T) {
	playWritten(t, func(w *world) {
		w.run(step{action: pause, wait: time.Second}, step{action: changeOutside}, failingReports(time.Minute))
		mounttest.Must(w.t, w.pod.SetPassword(user, firstPassword))
		w.signIn(user, firstPassword)
		for i, password := range []string{mistyped, firstPassword} {
			_, _ = w.operate(logical.PatchOperation, "integrations/gl", fields{"password": password, "verify_connection": false, "cas": i + 1})
		}
		w.run(sends(1, request{kind: restGet, manner: patient}, time.Minute), step{action: resume, wait: time.Hour})
		w.wantSuccess()
	})
}

func TestAcceptedTestClearsReportedLogins(t *testing.T) {
	playWritten(t, func(w *world) {
		w.run(step{action: pause, wait: time.Second}, sends(3, request{kind: closedPath, manner: patient}, time.Minute))
		w.wantSuccess()
		creds, _ := w.operate(logical.ReadOperation, "creds/gl", fields{"watch": true})
		if got := creds["reported_logins"]; got != json.Number("0") {
			w.t.Errorf("Vault still counts %v logins", got)
		}
	})
}

// Two refused requests and an unanswered check leave the spare attempt. The operator runs the action, and knows the valid password.
func TestActionAfterRefusalsAndALostCheckLocksNothing(t *testing.T) {
	for name, tc := range map[string]struct {
		password string
		kind     kind
	}{
		"the password has changed": {"Other-Horse-3", restGet},
		"the password is valid":    {firstPassword, closedPath},
	} {
		t.Run(name, func(t *testing.T) {
			playWritten(t, func(w *world) {
				w.getBusy()
				mounttest.Must(w.t, w.pod.SetPassword(user, tc.password))
				w.run(step{action: disturbLogins, count: 1, fault: fault{kind: silentAfter}},
					sends(3, request{kind: tc.kind, manner: givesUp, after: time.Minute}, 5*time.Minute))

				status := w.read("status/gl")
				mounttest.AssertFields(w.t, "status", status, fields{"reason": "login_unanswered"})

				repair := fields{"action": "release"}
				if strings.Contains(fmt.Sprint(status["action"]), "change-password") {
					repair = fields{"action": "adopt", "password": tc.password}
				}
				_, _ = w.operate(logical.UpdateOperation, "reconcile/gl", repair)
				w.wantSuccess()
			})
		})
	}
}

// While Vault is down, one replica fails twice with a password that a rotation has replaced. The other fails once with the new password.
func TestFailuresWithAReplacedPasswordLeaveRoomForAnotherReplica(t *testing.T) {
	for name, change := range map[string]action{"the new password is valid": calm, "the new password has changed too": changeOutside} {
		t.Run(name, func(t *testing.T) {
			playWrittenIn(t, setup{replicas: 2, directory: "fusion", checkPeriod: "1h", rotatedBefore: true}, func(w *world) {
				first := sends(1, request{kind: restGet, manner: patient}, time.Minute)
				second := first
				second.replica = 1
				w.run(step{action: rotate, wait: time.Minute}, step{action: stopVault, wait: time.Minute}, first,
					step{action: change}, step{action: startVault}, second)
				if change == calm {
					w.wantSuccess()
				}
			})
		})
	}
}

// A check that succeeds after a replica's failed logins has reset Oracle's count, so the replica's report needs no further check.
func TestCheckClearsFailuresWithAReplacedPassword(t *testing.T) {
	playWrittenIn(t, setup{replicas: 2, directory: "fusion", checkPeriod: "1d", rotatedBefore: true}, func(w *world) {
		w.run(step{action: rotate, wait: time.Minute}, step{action: stopVault, wait: time.Minute},
			sends(1, request{kind: restGet, manner: patient}, time.Minute),
			step{action: startVault}, step{action: check, wait: 200 * time.Millisecond})

		var before int
		w.locked(func() { before = len(w.visits) })
		time.Sleep(time.Minute)
		w.wantSuccess()
		w.locked(func() {
			if sent := len(w.visits) - before; sent != 1 {
				w.t.Errorf("the pod got %d requests, want only that of the program", sent)
			}
		})
	})
}

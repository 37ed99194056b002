package proxies_test

import (
	"cmp"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

const (
	// budget is how many logins in a row may fail. The next one locks the account.
	budget = 4
	// recoveryTime is how soon after the end of the faults requests must work. It leaves time for silent connections to end.
	recoveryTime = 15 * time.Minute
	// vaultRetry is how long a replica may take to notice that Vault is back: a read that hangs, and the pause before the next.
	vaultRetry = 40 * time.Second
)

type failure struct {
	property int
	text     string
	log      []string // the story up to the failure
}

// fail records the first failure. The caller must hold w.mu.
func (w *world) fail(property int, format string, values ...any) {
	if w.failure == nil {
		w.failure = &failure{property, fmt.Sprintf(format, values...), slices.Clone(w.log)}
	}
}

// judgeLock checks property 1, by the simulator's own count. The manual names these limits, which are allowed here:
//
//   - Two replicas are promised no lock only while they reach Vault, because neither knows what the other has spent.
//   - The engine hears of a replica's test only when it has ended, so a check can overlap it.
//   - Vault can stop with three requests in flight, and its first check can then come before the report.
//   - The pod can look at the login of a broken-off request after a later test has succeeded.
func (w *world) judgeLock() {
	state, err := w.pod.State(user)
	mounttest.Must(w.t, err)
	if state.Locks == 0 && state.RefusedInARowMax <= budget {
		return
	}
	w.locked(func() {
		switch {
		case w.vaultWasDown(w.began) && (w.replicas > 1 || w.refusedRequests() >= 3), w.checkOverlappedTest(), w.refusedAfterItsEnd():
		default:
			w.fail(1, "the account was locked, with %d failed logins in a row", state.RefusedInARowMax)
		}
	})
}

// refusedRequests returns how many refused requests of programs were sent before Vault stopped, and had no answer by then.
func (w *world) refusedRequests() (count int) {
	for _, v := range w.visits {
		if v.call != nil && v.refused && v.began.Before(w.vaultDown.Add(2*time.Second)) && (v.end.IsZero() || v.end.After(w.vaultDown)) {
			count++
		}
	}
	return count
}

// refusedAfterItsEnd reports whether the pod was late to refuse a request that had been broken off, and a test had succeeded meanwhile.
func (w *world) refusedAfterItsEnd() bool {
	return slices.ContainsFunc(w.visits, func(v *visit) bool {
		return v.call != nil && v.refused && v.fault.kind == lateLogin && v.outcome == unanswered && slices.ContainsFunc(w.visits, func(p *visit) bool {
			return p.outcome == proved && p.began.After(v.call.end) && p.end.Before(v.end)
		})
	})
}

// checkOverlappedTest reports whether the pod refused a login of the engine while a replica's refused test was waiting for its answer.
func (w *world) checkOverlappedTest() bool {
	return slices.ContainsFunc(w.visits, func(test *visit) bool {
		return test.from != nil && test.call == nil && test.refused && slices.ContainsFunc(w.visits, func(check *visit) bool {
			return check.from == nil && check.refused && check.began.After(test.began) && (test.end.IsZero() || check.began.Before(test.end))
		})
	})
}

// hasUnreportedLogins reports whether logins of r have failed or may still fail, and r has not yet told the engine. A story does not
// restart such a replica: a proxy stores nothing, so no other process could know about these logins.
func (w *world) hasUnreportedLogins(r *replica) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.ContainsFunc(w.visits, func(v *visit) bool {
		if v.from != r || !v.login {
			return false
		}
		if v.end.IsZero() {
			return v.refused || !v.counted
		}
		return v.refused && v.end.After(r.reported) && w.pod.FailedInARow(user) > 0
	})
}

// judgeRefused is called when r reports a request as refused. That needs a refusal by the pod, or a password that may be replaced.
func (w *world) judgeRefused(r *replica) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.invalid && !r.rotating && !slices.ContainsFunc(w.visits, func(v *visit) bool { return v.refused }) {
		w.fail(2, "a request is reported as refused, but the pod has refused no login")
	}
}

// judgeCall checks that a well-behaved request succeeded, unless an allowance applies.
func (w *world) judgeCall(c *call) {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case c.err == nil, c.manner != patient, c.kind == closedPath, c.fault.kind != "", w.invalid:
	case c.to.alive.Err() != nil: // its replica was killed
	case slices.ContainsFunc(w.visits, func(v *visit) bool { return v.call == c && v.fault.kind != "" }):
	case w.soapFaults && !w.watch && slices.ContainsFunc(w.visits, func(v *visit) bool { return v.call == c && v.refused }):
		// Without Watch a rotation costs a login, and only a request that gets a 401 is repeated.
	case w.lacksPassword(c), w.testWasDisturbed(c), w.waitedForSlowRequests(c):
	case w.budgetWasSpent(w.paused || w.vaultWasDown(c.began)):
	default:
		w.fail(2, "request %d failed, although the password is valid: %d %v", c.id, c.status, c.err)
	}
}

// vaultWasDown reports whether a replica may have found Vault down at some time after since.
func (w *world) vaultWasDown(since time.Time) bool {
	return w.engine == nil || w.vaultUp.After(w.began) && since.Before(w.vaultUp.Add(vaultRetry))
}

// lacksPassword reports whether Vault was down, and the replica had not read the valid password before.
func (w *world) lacksPassword(c *call) bool {
	return w.vaultWasDown(c.began) && !w.pod.HasPassword(user, c.to.password)
}

// testWasDisturbed reports whether the pod disturbed a request of the replica itself or of the engine: one during the call, or the last one
// before it. The password is then not proved, so more logins could lock the account.
func (w *world) testWasDisturbed(c *call) bool {
	for _, v := range slices.Backward(w.visits) {
		if v.call != nil || v.from != nil && v.from != c.to {
			continue
		}
		if v.fault.kind != "" {
			return true
		}
		if v.from == c.to && v.outcome == proved && v.end.Before(c.began) {
			break
		}
	}
	return false
}

// waitedForSlowRequests reports whether the call ran out of time while other requests waited for the pod. That is the documented limit of
// max_in_flight. It applies if all places were taken for at least half of the minute that a request may wait.
func (w *world) waitedForSlowRequests(c *call) bool {
	places := 3
	if w.replicas > 1 {
		places = 1
	} else if w.vaultWasDown(c.began) {
		places = 2
	}
	var full time.Duration
	for at := c.began; at.Before(c.end); at = at.Add(time.Second) {
		taken := 0
		for _, v := range w.visits {
			if v.from == c.to && v.call != nil && !v.began.After(at) && (v.end.IsZero() || v.end.After(at)) {
				taken++
			}
		}
		if taken >= places {
			full += time.Second
		}
	}
	return c.status == http.StatusServiceUnavailable && full >= 30*time.Second
}

// budgetWasSpent reports whether refused or unanswered logins in a row allow a replica to stop. That is after four, or sooner:
//
//   - One of two replicas stops after two of its own and the engine's, because it cannot know what the other has spent.
//   - If the engine cannot check, a replica may stop after three with a refusal among them. The password is probably wrong then, and the
//     engine needs the fourth login to tell the operator.
func (w *world) budgetWasSpent(noChecks bool) bool {
	for _, last := range w.visits {
		row := w.failedRow(last)
		hasRefusal := slices.ContainsFunc(row, func(v *visit) bool { return v.outcome == refused })
		if len(row) >= budget || len(row) == budget-1 && hasRefusal && noChecks {
			return true
		}
		for i := range w.replicas {
			own := slices.DeleteFunc(slices.Clone(row), func(v *visit) bool { return v.from != nil && v.from.index != i })
			if len(own) >= budget/w.replicas {
				return true
			}
		}
	}
	return false
}

// failedRow returns the refused or unanswered logins in a row that end with last. Only a collection ends a row, and only for logins that
// ended before its request began. A replica does not see the collections of another.
func (w *world) failedRow(last *visit) (row []*visit) {
	failed := func(v *visit) bool {
		// If the password has changed, a late answer to an abandoned request with the previous password does not reset the count.
		late := w.invalid && v.call != nil && v.end.After(v.call.end)
		return v.login && (v.outcome == refused || v.outcome == unanswered || late)
	}
	if !failed(last) {
		return nil
	}
	for _, v := range w.visits {
		if failed(v) && !v.end.After(last.end) && !slices.ContainsFunc(w.visits, func(p *visit) bool {
			return p.outcome == proved && (p.from == nil || p.from == v.from) && !p.began.Before(v.end) && !p.end.After(last.began)
		}) {
			row = append(row, v)
		}
	}
	return row
}

// judgeRecovery sends requests to each replica, and checks property 3.
func (w *world) judgeRecovery() {
	valid := w.storedPasswordWorks()
	err := w.callEachReplica()
	if err == nil || !valid {
		return
	}
	status, _ := w.operate(logical.ReadOperation, "status/gl", nil)
	message := mounttest.AdviceOf(status)
	var spent bool
	w.locked(func() { spent = w.budgetWasSpent(w.paused) })
	if spent && w.repair(message) {
		time.Sleep(recoveryTime)
		err = w.callEachReplica()
	}
	if err != nil {
		w.locked(func() {
			w.fail(3, "requests still fail (budget spent: %t): %v\nthe status says: %s", spent, err, message)
		})
	}
}

// repair makes the release that the status advises. Otherwise, while checks are paused, it forces the check that the engine leaves out.
// It reports whether it did either.
func (w *world) repair(advice string) bool {
	switch {
	case strings.Contains(advice, "action=release"):
		time.Sleep(time.Hour) // rotations may have used up the operators' own login budget
		w.note("an operator signs in, and follows the advice: %s", advice)
		w.signIn(w.storedPassword())
		data := fields{"action": "release", "count_reset": strings.Contains(advice, "count_reset")}
		_, _ = w.operate(logical.UpdateOperation, "reconcile/gl", data)
	case w.paused:
		_, _ = w.operate(logical.UpdateOperation, "check/gl", fields{"force": true})
	default:
		return false
	}
	return true
}

// callEachReplica returns an error if a replica fails three requests, two minutes apart. An idle replica recovers only on use.
func (w *world) callEachReplica() error {
	var failed error
	for i := range w.replicas {
		get := func() error { return w.call(i, request{kind: restGet, manner: patient}).err }
		err := get()
		for tries := 1; err != nil && tries < 3; tries++ {
			time.Sleep(2 * time.Minute)
			err = get()
		}
		failed = cmp.Or(failed, err)
	}
	return failed
}

// signIn logs in as an operator would, which resets the pod's count of failed logins.
func (w *world) signIn(password string) {
	w.pod.LoginWith(user, password, httptest.NewRequest(http.MethodGet, "/", nil))
}

func (w *world) storedPassword() string {
	secret, err := w.request(w.t.Context(), logical.ReadOperation, "creds/gl", nil)
	mounttest.Must(w.t, err)
	return secret.Data["password"].(string)
}

func (w *world) storedPasswordWorks() bool { return w.pod.HasPassword(user, w.storedPassword()) }

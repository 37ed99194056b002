package proxies_test

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

const (
	// budget is how many logins in a row may fail. The next one locks the account.
	budget = 4
	// recoveryTime is how soon after the end of the faults requests must work.
	recoveryTime = 75 * time.Second
	// repairTime is how long the engine gets to verify an operator's repair.
	repairTime = 15 * time.Minute
	// answerTime is how long a test or a check waits. A later answer counts as lost.
	answerTime = 30 * time.Second
	// vaultRetry is how long a replica may take to notice that Vault is back: a read that hangs, and the pause before the next.
	vaultRetry = 40 * time.Second
)

// A result is what happened in a story. Its counts include what the properties allow.
type result struct {
	failure     *failure  // the first
	lock        exception // why an account was locked, or ""
	stopped     bool      // requests failed for longer than recoveryTime, although the credential was valid and the faults had ended
	failedCalls int       // patient requests that failed, although the credential was valid and the pod did not disturb them
}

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
	disturbed := c.fault.kind != "" || slices.ContainsFunc(w.visits, func(v *visit) bool { return v.call == c && v.fault.kind != "" })
	wellBehaved := c.manner == patient && c.kind != closedPath && !disturbed
	killed := c.to.alive.Err() != nil
	if c.err == nil || !wellBehaved || killed || w.lock != "" || w.invalid && !w.tokens {
		return
	}

	w.failedCalls++
	switch {
	case w.soapFaults && !w.watch && slices.ContainsFunc(w.visits, func(v *visit) bool { return v.call == c && v.refused }):
		// Without Watch a rotation costs a login, and only a request that gets a 401 is repeated.
	case w.lacksCredential(c), w.testWasDisturbed(c), w.waitedForSlowRequests(c):
	case w.budgetWasSpent(w.paused || w.vaultWasDown(c.began)):
	default:
		w.fail(2, "request %d failed, although the password is valid: %d %v", c.id, c.status, c.err)
	}
}

// vaultWasDown reports whether a replica may have found Vault down at some time after since.
func (w *world) vaultWasDown(since time.Time) bool {
	return w.engine == nil || w.vaultUp.After(w.began) && since.Before(w.vaultUp.Add(vaultRetry))
}

// lacksCredential reports whether Vault was down, and the replica had not read the valid password or a token that lasts.
func (w *world) lacksCredential(c *call) bool {
	return w.vaultWasDown(c.began) && !w.pod.HasPassword(c.to.user, c.to.password) && c.to.expires.Sub(c.end) < 10*time.Second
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

// places returns how many requests of a replica may wait for the pod.
func (w *world) places() int {
	if w.replicas > 1 {
		return 1
	}
	return cmp.Or(w.maxInFlight, 2)
}

// waitedForSlowRequests reports whether the call ran out of time while other requests waited for the pod. That is the documented limit of
// max_in_flight. It applies if all places were taken for at least half of the minute that a request may wait.
func (w *world) waitedForSlowRequests(c *call) bool {
	places := w.places()
	if w.maxInFlight == 0 && w.vaultWasDown(c.began) {
		places = 1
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

// budgetWasSpent reports whether failed logins in a row allow a replica to stop. That needs a refusal among them, and four, or fewer:
//
//   - A replica stops when its own and the engine's exceed its places. It cannot know what another replica has spent, and leaves an
//     attempt for the repair.
//   - If the engine cannot check, a replica may stop after three. The password is probably wrong then, and the engine needs the
//     fourth login to tell the operator.
func (w *world) budgetWasSpent(noChecks bool) bool {
	for _, last := range w.visits {
		row := w.failedRow(last)
		if !slices.ContainsFunc(row, func(v *visit) bool { return v.outcome == refused }) {
			continue
		}
		if len(row) >= budget || len(row) == budget-1 && noChecks {
			return true
		}

		for i := range w.replicas {
			own := slices.DeleteFunc(slices.Clone(row), func(v *visit) bool { return v.from != nil && v.from.index != i })
			if len(own) > w.places() {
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
		late := v.call != nil && v.end.After(v.call.end) || v.call == nil && v.end.Sub(v.began) >= answerTime
		return v.user != "" && (late || v.outcome != proved && v.outcome != nothing)
	}
	if !failed(last) || w.tokens {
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

// judgeRecovery sends requests to each replica, and checks properties 3 and 4.
func (w *world) judgeRecovery() {
	defer w.judgeAgreement()
	valid := w.tokens || w.pod.HasPassword(w.stored())
	err := w.callEachReplica()
	w.locked(func() { valid = valid && w.lock == "" })
	if err == nil || !valid {
		return
	}

	status, _ := w.operate(logical.ReadOperation, "status/gl", nil)
	message := mounttest.AdviceOf(status)
	var spent bool
	reportsThree := w.places() == 3 && strings.Contains(message, "count_reset") // a report includes the logins in flight
	w.locked(func() { w.stopped, spent = true, w.budgetWasSpent(w.paused || reportsThree) })

	if spent {
		w.repair(message)
		time.Sleep(repairTime)
		err = w.callEachReplica()
	}
	if err != nil {
		w.locked(func() {
			w.fail(3, "requests still fail (budget spent: %t): %v\nthe status says: %s", spent, err, message)
		})
	}
}

// judgeAgreement checks property 4.
func (w *world) judgeAgreement() {
	synctest.Wait() // no check may end between the two reads
	creds, err := w.vault.Request(w.t.Context(), logical.ReadOperation, "creds/gl", fields{"watch": true})
	mounttest.Must(w.t, err)
	if err := mounttest.CompareRefusal(w.read("status/gl"), creds.Data); err != nil {
		w.locked(func() { w.fail(4, "%v", err) })
	}
}

// repair makes the release, enters the password or runs change-password, as the status advises. Otherwise, while checks are paused, it
// forces the check that the engine leaves out.
func (w *world) repair(advice string) {
	switch {
	case strings.Contains(advice, "action=release"):
		time.Sleep(time.Hour) // rotations may have used up the operators' own login budget
		w.note("an operator signs in, and follows the advice: %s", advice)
		w.signIn(w.stored())
		data := fields{"action": "release", "count_reset": strings.Contains(advice, "count_reset")}
		_, _ = w.operate(logical.UpdateOperation, "reconcile/gl", data)

	case strings.Contains(advice, "action=adopt"):
		time.Sleep(time.Hour)
		w.note("an operator enters the valid password: %s", advice)
		_, password := w.stored()
		data := fields{"action": "adopt", "password": password, "count_reset": strings.Contains(advice, "count_reset")}
		_, _ = w.operate(logical.UpdateOperation, "reconcile/gl", data)

	case strings.Contains(advice, "change-password"):
		time.Sleep(time.Hour)
		w.note("an operator runs change-password: %s", advice)
		w.changePassword()
	case w.paused:
		_, _ = w.operate(logical.UpdateOperation, "check/gl", fields{"force": true})
	}
}

// callEachReplica sends a request to each replica, and repeats it five seconds after each failure. It returns an error unless every
// replica answers one within recoveryTime.
func (w *world) callEachReplica() error {
	began, errs := time.Now(), make([]error, w.replicas)
	var programs sync.WaitGroup
	for i := range errs {
		programs.Go(func() {
			for ; time.Since(began) < recoveryTime; time.Sleep(5 * time.Second) {
				c := w.call(i, request{kind: restGet, manner: givesUp, after: recoveryTime - time.Since(began)})
				if errs[i] = c.err; c.err == nil {
					return
				}
			}
		})
	}
	programs.Wait()

	return errors.Join(errs...)
}

// signIn logs in as an operator would, which resets the pod's count of failed logins.
func (w *world) signIn(name, password string) {
	w.pod.LoginWith(name, password, httptest.NewRequest(http.MethodGet, "/", nil))
}

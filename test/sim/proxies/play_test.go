package proxies_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// These seeds play cases that found bugs, but are too rare for the seeds that TestSearchForLockout plays by default.
func TestRareStories(t *testing.T) {
	playSeeds(t, drawSingle, []uint64{
		939, 3961, // a proxy restarts after it has reported failed logins
		1848,   // a check waits while the right password is written
		6098,   // a test is lost while two slow requests are in flight
		8474,   // logins fail with the previous password
		12055,  // a late fault answers an abandoned request
		101635, // a rotation repairs four failed logins
	})

	playSeeds(t, drawAny, []uint64{
		1750,  // tests prove nothing after unclear answers, and then a pair swaps
		51873, // logins with the previous password are still in flight
	})

	playSeeds(t, drawWithRotations, []uint64{
		388,      // a first rotation repairs four failed logins, and the pod accepts its password late
		846,      // the tests of two replicas are refused before a login has verified a rotation
		1537,     // the engine would try a rotation's refused password again after four failed logins
		14096239, // a replica fails twice with a replaced password while Vault is down, and the new password has changed too
		25078233, // a refusal and lost logins use up the budget, and the status advises change-password
	})
}

func playSeeds(t *testing.T, draw func(*rand.Rand) story, seeds []uint64) {
	t.Helper()
	var stopped, failedCalls int
	locks := map[exception]int{}
	for _, seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			s := draw(rand.New(rand.NewPCG(seed, 0)))
			r := play(t, s)
			failedCalls += r.failedCalls
			if r.stopped {
				stopped++
				t.Log("stayed stopped")
			}

			if r.lock != "" {
				locks[r.lock]++
				t.Log("locked:", r.lock)
			}

			if r.failure != nil {
				f := shorten(t, s, r.failure)
				t.Errorf("property %d: %s\nrepeat with SEED=%d; %+v\n%s", f.property, f.text, seed, s.setup, strings.Join(f.log, "\n"))
			}
		})
	}

	t.Logf("%d stories, %d stayed stopped, %d well-behaved requests failed, locks: %v", len(seeds), stopped, failedCalls, locks)
}

// shorten removes steps and requests from a story for as long as it breaks the same property, and returns the last failure.
func shorten(t *testing.T, s story, f *failure) *failure {
	try := func(steps []step) bool {
		again := play(t, story{s.setup, steps}).failure
		if again == nil || again.property != f.property {
			return false
		}
		s.steps, f = steps, again
		return true
	}

	for i := len(s.steps) - 1; i >= 0; i-- {
		if try(slices.Delete(slices.Clone(s.steps), i, i+1)) {
			continue
		}

		for s.steps[i].action == send && s.steps[i].count > 1 {
			fewer := slices.Clone(s.steps)
			fewer[i].count--
			if !try(fewer) {
				break
			}
		}
	}

	return f
}

func play(t *testing.T, s story) (r result) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, s.setup)
		w.run(s.steps...)
		w.busy.Wait()
		w.finish()
		w.locked(func() { r = w.result })
	})
	return r
}

func (w *world) run(steps ...step) {
	for _, next := range steps {
		w.note("%s", next)
		w.do(next)
		time.Sleep(next.wait)
	}
}

func (w *world) do(s step) {
	switch s.action {
	case send:
		for i := range s.count {
			w.busy.Go(func() {
				time.Sleep(time.Duration(i) * s.gap)
				w.call(s.replica, s.request)
			})
		}

	case disturbAll, disturbOwn, disturbLogins:
		w.locked(func() { w.disturbance = s })
	case calm:
		w.locked(func() { w.disturbance = step{} })
	case changeOutside:
		w.locked(func() { w.invalid, w.changed = true, cmp.Or(w.running[0].user, user) })
		w.password = fmt.Sprint("Outside-", time.Since(w.began).Milliseconds())
		mounttest.Must(w.t, w.pod.SetPassword(w.changed, w.password))

	case writePassword:
		if password := w.password; w.knowsPassword() {
			w.busy.Go(func() { _, _ = w.operate(logical.PatchOperation, "integrations/gl", fields{"password": password}) })
		}
	case mistype:
		w.busy.Go(func() { _, _ = w.operate(logical.PatchOperation, "integrations/gl", fields{"password": mistyped}) })
	case rotate:
		if w.directory != "none" && w.engine != nil {
			w.busy.Go(w.rotate)
		}

	case check:
		w.busy.Go(func() { _, _ = w.operate(logical.UpdateOperation, "check/gl", nil) })

	case pause, resume:
		data := fields{"paused_until": time.Now().Add(7 * day).Format(time.RFC3339), "pause_reason": "month end"}
		if s.action == resume {
			data = fields{"paused_until": nil}
		}
		w.busy.Go(func() {
			if _, err := w.operate(logical.PatchOperation, "integrations/gl", data); err == nil {
				w.locked(func() { w.paused = s.action == pause })
			}
		})

	case stopVault, hangVault:
		w.stopVault(s.action == hangVault)
	case startVault:
		w.startVault()
	case restart:
		w.startReplica(s.replica)
	}
}

// knowsPassword reports whether Vault is up, and the last password that was set outside Vault is that of the current user.
func (w *world) knowsPassword() bool {
	if w.engine == nil {
		return false
	}
	name, _ := w.stored()
	return w.pod.HasPassword(name, w.password)
}

func (w *world) rotate() {
	if status, err := w.operate(logical.UpdateOperation, "rotate/gl", nil); err != nil || !mounttest.LoginAccepted(status) {
		w.locked(func() { w.invalid = true })
	}
}

const day = 24 * time.Hour

// finish ends the faults, and lets the engine make its own checks and its second try while programs go on.
func (w *world) finish() {
	w.note("the faults end")
	w.do(step{action: calm})
	w.do(step{action: startVault})
	if w.rotationPeriod != "" {
		_, _ = w.operate(logical.PatchOperation, "policies/default", fields{"rotation_period": "20h"})
	}
	w.judgeRecovery()
	time.Sleep(2 * day)
	w.judgeRecovery()

	if !w.pod.HasPassword(w.stored()) && w.knowsPassword() {
		w.note("an operator signs in with the right password, and stores it")
		w.signIn(w.changed, w.password)
		if _, err := w.operate(logical.PatchOperation, "integrations/gl", fields{"password": w.password}); err != nil {
			_, _ = w.operate(logical.PatchOperation, "integrations/gl", fields{"password": w.password, "verify_connection": false})
		}
		time.Sleep(repairTime)
		w.judgeRecovery()
	}
}

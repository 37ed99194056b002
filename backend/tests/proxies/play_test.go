package proxies_test

import (
	"fmt"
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
	playSeeds(t, []uint64{
		939, 3961, // a proxy restarts after it has reported failed logins
		1848,   // a check waits while the right password is written
		6098,   // a test is lost while two slow requests are in flight
		8474,   // logins fail with the previous password
		12055,  // a late fault answers an abandoned request
		101635, // a rotation repairs four failed logins
	})
}

func playSeeds(t *testing.T, seeds []uint64) {
	t.Helper()
	for _, seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			s := draw(seed)
			if f := play(t, s); f != nil {
				f = shorten(t, s, f)
				t.Errorf("property %d: %s\nrepeat with SEED=%d; %+v\n%s", f.property, f.text, seed, s.setup, strings.Join(f.log, "\n"))
			}
		})
	}
}

// shorten removes steps and requests from a story for as long as it breaks the same property, and returns the last failure.
func shorten(t *testing.T, s story, f *failure) *failure {
	try := func(steps []step) bool {
		again := play(t, story{s.setup, steps})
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

// play plays a story, and returns the first failure or nil.
func play(t *testing.T, s story) (f *failure) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, s.setup)
		for _, next := range s.steps {
			w.note("%s", next)
			w.do(next)
			time.Sleep(next.wait)
		}
		w.busy.Wait()
		w.finish()
		w.judgeLock()
		w.locked(func() { f = w.failure })
	})
	return f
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
		w.locked(func() { w.invalid = true })
		w.password = fmt.Sprint("Outside-", time.Since(w.began).Milliseconds())
		mounttest.Must(w.t, w.pod.SetPassword(user, w.password))
	case writePassword:
		if password := w.password; w.pod.HasPassword(user, password) {
			w.busy.Go(func() { _, _ = w.operate(logical.PatchOperation, "integrations/gl", fields{"password": password}) })
		}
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
		if w.hasUnreportedLogins(w.running[s.replica]) {
			w.note("  the restart is left out")
			return
		}
		w.startReplica(s.replica)
	}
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
	for _, wait := range []time.Duration{recoveryTime, 2 * day} {
		time.Sleep(wait)
		w.judgeRecovery()
	}
	if !w.storedPasswordWorks() && w.pod.HasPassword(user, w.password) {
		w.note("an operator signs in with the right password, and stores it")
		w.signIn(w.password)
		if _, err := w.operate(logical.PatchOperation, "integrations/gl", fields{"password": w.password}); err != nil {
			_, _ = w.operate(logical.PatchOperation, "integrations/gl", fields{"password": w.password, "verify_connection": false})
		}
		time.Sleep(recoveryTime)
		w.judgeRecovery()
	}
}

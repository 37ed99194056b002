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

// playSeeds plays the story of each seed. Those that are a multiple of fullPaceEvery keep the default pace in long waits.
func playSeeds(t *testing.T, draw func(*rand.Rand) story, fullPaceEvery uint64, limit func(seed uint64) int, seeds []uint64) {
	t.Helper()
	var stopped, failedCalls int
	locks := map[exception]int{}
	for _, seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			s := draw(rand.New(rand.NewPCG(seed, 0)))
			s.fullPace = seed%fullPaceEvery == 0
			s.maxInFlight = limit(seed)
			if s.replicas > 1 { // a higher limit is safe only for a single replica
				s.maxInFlight = min(s.maxInFlight, 1)
			}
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

// idle lets time pass without a fault or a request.
func (w *world) idle(d time.Duration) {
	if w.directory != "identity_domain" || w.fullPace {
		time.Sleep(d)
		return
	}
	mounttest.Idle(d, time.Sleep, func(pace mounttest.Pace) {
		_, err := w.vault.Request(w.t.Context(), logical.UpdateOperation, "config", pace.Config())
		mounttest.Must(w.t, err)
	})
}

// finish ends the faults, and lets the engine make its own checks and its second try while programs go on.
func (w *world) finish() {
	w.note("the faults end")
	w.do(step{action: calm})
	w.do(step{action: startVault})
	if w.rotationPeriod != "" {
		_, _ = w.operate(logical.PatchOperation, "policies/default", fields{"rotation_period": "20h"})
	}
	w.judgeRecovery()
	w.idle(2 * day)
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

//go:build sim

package sequences_test

import (
	"testing/synctest"
	"time"

	"pgregory.net/rapid"
)

// This file suspends a process in the middle of its work, as a signal would. The process resumes later, possibly after another
// one has taken over.

// A suspension describes what happens after a process is suspended.
type suspension struct {
	// takeover is set if another process takes over at once. The suspended one then resumes in a later step.
	takeover bool
	// after is how long the process stays suspended if there is no takeover.
	after time.Duration
}

// wait blocks while the process is suspended.
func (d *faultInjector) wait() {
	d.mu.Lock()
	gate := d.gate
	d.mu.Unlock()
	if gate != nil {
		<-gate
	}
}

// resume lets a suspended process continue. If demoted is set, its writes fail from now on.
func (d *faultInjector) resume(demoted bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.demoted = d.demoted || demoted
	if d.gate != nil {
		close(d.gate)
		d.gate, d.suspended = nil, make(chan struct{})
	}
}

// suspendedChan returns a channel that is closed when the process is suspended.
func (d *faultInjector) suspendedChan() <-chan struct{} {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.suspended
}

func (d *faultInjector) isSuspended() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.gate != nil
}

func (d *faultInjector) isDemoted() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.demoted
}

// checkpoint is called before and after each call to Oracle, so that the process can be suspended there. It reports whether the
// process is alive.
func (d *faultInjector) checkpoint() bool {
	if _, err := d.next(opCall); err != nil {
		return false
	}
	d.wait()
	return !d.isDead()
}

// armSuspension schedules a suspension at one of the process's next operations.
func (w *world) armSuspension(rt *rapid.T) {
	if w.suspended != nil {
		rt.Skip()
	}
	what := rapid.SampledFrom([]processFault{suspendBefore, suspendAfter}).Draw(rt, "trouble")
	n := rapid.IntRange(1, 30).Draw(rt, "operation")
	h := suspension{takeover: rapid.IntRange(0, 3).Draw(rt, "another takes over") > 0}
	if !h.takeover {
		h.after = rapid.SampledFrom([]time.Duration{10 * time.Second, 50 * time.Second, 3 * time.Minute, 3 * time.Hour}).Draw(rt, "goes on after")
	}

	w.log("  at operation %d %s, %+v", n, what, h)
	w.injector.suspension = h
	w.injector.arm(what, n)
}

// handleSuspension is called once the process is suspended. It resumes the process after a while, or starts another one.
func (w *world) handleSuspension() {
	w.markUncertain()
	h := w.injector.suspension
	if !h.takeover {
		w.log("  the process is stopped for %v", h.after)
		w.counters.add("processes stopped for a while", 1)
		time.Sleep(h.after)
		w.injector.resume(false)
		synctest.Wait()
		w.revive()
		return
	}

	w.log("  the process is stopped, and another takes over")
	w.counters.add("processes stopped and taken over", 1)
	w.suspended = w.process
	w.boot()
}

// resumeSuspended lets the suspended process run for a moment, until Vault stops it because it has lost the leadership.
func (w *world) resumeSuspended(rt *rapid.T) {
	if w.suspended == nil {
		rt.Skip()
	}
	demoted := rapid.IntRange(0, 2).Draw(rt, "demoted") > 0
	moment := time.Duration(rapid.IntRange(0, 70).Draw(rt, "seconds")) * time.Second
	w.log("  demoted %v, for %v", demoted, moment)
	w.suspended.injector.resume(demoted)
	w.markUncertain()
	w.sleep(moment)
	w.stopSuspended()
}

// stopSuspended stops the suspended process as Vault does.
func (w *world) stopSuspended() {
	if w.suspended == nil {
		return
	}
	w.counters.add("stopped processes that went on", 1)
	w.suspended.injector.resume(true)
	w.suspended.stop()
	w.suspended = nil
	w.markUncertain()
}

package crashes_test

import (
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// calls returns the kinds of call that a rotation makes, by name.
func calls() map[string][]mounttest.CallKind {
	return map[string][]mounttest.CallKind{
		"login":   {mounttest.CallLogin},
		"look-up": {mounttest.CallLookUp, mounttest.CallLookUpByToken},
		"set":     {mounttest.CallSet, mounttest.CallSetByToken},
	}
}

func setsPassword(call *mounttest.Call) bool { return call.Is(calls()["set"]...) }

// send sends a call of the process that uses disk, between the trial's hooks.
func (tr *trial) send(disk *mounttest.ProcessStorage, call *mounttest.Call) {
	if disk.IsDead() {
		return
	}
	if call.NeverSent() {
		call.Do()
		return
	}

	before, after := tr.hooks()
	before(disk, call)
	if disk.IsDead() {
		return
	}
	if setsPassword(call) {
		tr.recordPossible(call.Username, call.Password.Reveal())
	}
	if call.Is(mounttest.CallSet) {
		tr.recordSent(call.Password.Reveal())
	}

	call.Do()
	if call.Is(mounttest.CallSetByToken) && call.Done {
		tr.recordSent(call.Password.Reveal())
	}
	tr.afterCall(disk)
	after(disk, call)
}

// A networkFault describes how the pod and the trial produce a fault of the network.
type networkFault struct {
	kind oraclesim.FaultKind
	late time.Duration
	dies bool
}

// afterCall completes a network fault that has just hit a call: it kills the process, or schedules the late arrival of the
// request.
func (tr *trial) afterCall(d *mounttest.ProcessStorage) {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	if tr.armed == nil || len(tr.pod().Faults()) > 0 {
		return
	}
	met := *tr.armed
	tr.armed, tr.faultHit = nil, true
	if met.dies {
		d.Kill()
	}

	if met.late > 0 {
		tr.deliverLate(met.late)
	}
}

// deliverLate lets the delayed requests reach Oracle after the given time.
func (tr *trial) deliverLate(after time.Duration) {
	tr.delayed.Add(1)
	tr.late.Go(func() {
		defer tr.delayed.Add(-1)
		time.Sleep(after)
		tr.pod().ReleaseLate()
		tr.checkInvariants("after a late arrival")
	})
}

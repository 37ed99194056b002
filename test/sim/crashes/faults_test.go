//go:build sim

package crashes_test

import (
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// A faultKind is a failure of the storage or the network at one instant of a trial.
type faultKind = mounttest.Fault

// The faults that can hit the n-th request to the pod or the identity domain.
const (
	requestLost       faultKind = "the request is lost"
	replyLost         faultKind = "the reply is lost"
	serverFails       faultKind = "it answers 503"
	lateBySeconds     faultKind = "the request arrives 3 s late"
	lateByMinutes     faultKind = "the request arrives 10 min late"
	lateByHours       faultKind = "the request arrives 5 h late"
	diesRequestLost   faultKind = "the process dies, and the request is lost"
	diesReplyLost     faultKind = "the process dies, and the request is carried out"
	diesLateBySeconds faultKind = "the process dies, and the request arrives 3 s late"
	diesLateByMinutes faultKind = "the process dies, and the request arrives 10 min late"
	diesLateByHours   faultKind = "the process dies, and the request arrives 5 h late"
)

func networkFaults() map[faultKind]networkFault {
	return map[faultKind]networkFault{
		requestLost:       {kind: oraclesim.FaultReset},
		replyLost:         {kind: oraclesim.FaultLostReply},
		serverFails:       {kind: oraclesim.FaultStatus},
		lateBySeconds:     {kind: oraclesim.FaultLate, late: 3 * time.Second},
		lateByMinutes:     {kind: oraclesim.FaultLate, late: 10 * time.Minute},
		lateByHours:       {kind: oraclesim.FaultLate, late: 5 * time.Hour},
		diesRequestLost:   {kind: oraclesim.FaultReset, dies: true},
		diesReplyLost:     {kind: oraclesim.FaultLostReply, dies: true},
		diesLateBySeconds: {kind: oraclesim.FaultLate, late: 3 * time.Second, dies: true},
		diesLateByMinutes: {kind: oraclesim.FaultLate, late: 10 * time.Minute, dies: true},
		diesLateByHours:   {kind: oraclesim.FaultLate, late: 5 * time.Hour, dies: true},
	}
}

// networkFaultKinds returns the network faults to play, in a fixed order.
func networkFaultKinds() []faultKind {
	if !mounttest.Soaking() { // one lost reply, one delay and one crash
		return []faultKind{replyLost, lateByMinutes, diesReplyLost}
	}
	return []faultKind{
		requestLost, replyLost, serverFails, lateBySeconds, lateByMinutes, lateByHours,
		diesRequestLost, diesReplyLost, diesLateBySeconds, diesLateByMinutes, diesLateByHours,
	}
}

// A point is a fault and its instant: the n-th write, or the n-th request to the pod or the domain, after it is armed.
type point struct {
	what   faultKind
	domain bool
	n      int
}

// arm schedules the fault.
func (tr *trial) arm(p point) {
	tr.T.Helper()
	net, ofNetwork := networkFaults()[p.what]
	if !ofNetwork {
		tr.disk.Arm(p.what, p.n)
		return
	}
	fault := oraclesim.Fault{Kind: net.kind, Domain: p.domain, Skip: p.n - 1, Count: 1}
	if net.kind == oraclesim.FaultStatus {
		fault.Status = 503
	}

	mounttest.Must(tr.T, tr.pod().Inject(fault))
	tr.mu.Lock()
	defer tr.mu.Unlock()
	tr.armed = &net
}

// disarm cancels the scheduled fault, and reports whether it has happened.
func (tr *trial) disarm() bool {
	happened := tr.disk.Disarm()
	tr.mu.Lock()
	defer tr.mu.Unlock()
	if tr.armed != nil {
		tr.pod().ClearFaults()
	}
	happened, tr.armed, tr.faultHit = happened || tr.faultHit, nil, false
	return happened
}

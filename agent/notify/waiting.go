package notify

import (
	"time"

	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// Backlog describes the pending messages of one receiver.
type Backlog struct {
	Receiver string
	Count    int       // pending messages, plus open incidents that could not be resent
	Since    time.Time // time of the oldest message or failure, which may be that of a probe; otherwise zero
}

// receiverFailure describes the failed deliveries to a receiver since it last worked. It is zero if there are none.
type receiverFailure struct {
	since               time.Time
	probesDeferredSince time.Time // when a mail server first deferred a probe
	fault               string    // the last error
}

// afterFailedDelivery returns f with one more failed delivery.
func (f receiverFailure) afterFailedDelivery(err error, now time.Time) receiverFailure {
	if f.since.IsZero() {
		f.since = now
	}
	f.fault = err.Error()
	return f
}

// greylistingPeriod is how long a mail server may defer probes before the receiver counts as failing. Greylisting commonly lasts up to
// 15 minutes.
const greylistingPeriod = 20 * time.Minute

// afterProbeDeferredByServer returns f with one more probe that a mail server deferred. The fault shows at once, but the receiver is
// failing only if the deferrals outlast greylisting, or if it was down before.
func (f receiverFailure) afterProbeDeferredByServer(err error, now time.Time) receiverFailure {
	if f.probesDeferredSince.IsZero() {
		f.probesDeferredSince = now
	}
	f.fault = err.Error()

	switch {
	case estate.Receiver{FailingSince: f.since}.FailingTooLong(now): // a failing receiver stays failing, as a deferral is no success
	case now.Sub(f.probesDeferredSince) < greylistingPeriod:
		f.since = time.Time{}
	default:
		f.since = f.probesDeferredSince
	}
	return f
}

// resendFailures counts the open incidents that could not be resent to a receiver.
type resendFailures struct {
	receiverFailure
	incidentCount int
}

// Backlogs returns the backlog of every configured receiver, including empty ones.
func (n *Notifier) Backlogs() []Backlog {
	n.mu.Lock()
	defer n.mu.Unlock()
	var all []Backlog
	for _, to := range n.receiverSet.receivers {
		all = append(all, n.backlog(to.Settings.Name))
	}
	return all
}

// backlog returns what waits for one receiver. The caller must hold n.mu.
func (n *Notifier) backlog(name string) Backlog {
	pending := n.state.Receivers[name].Pending
	unrefreshed := n.resendFailures[name]
	backlog := Backlog{Receiver: name, Count: len(pending) + unrefreshed.incidentCount, Since: unrefreshed.since}
	if backlog.Count == 0 {
		backlog.Since = n.failures[name].since // nothing is waiting, so any failure is that of a probe
	}

	for _, m := range pending {
		backlog.Since = earliest(backlog.Since, m.Time)
	}
	return backlog
}

// Snapshot returns the snapshot of Options.Source, with the state of the notifications added.
func (n *Notifier) Snapshot() estate.Snapshot {
	n.mu.Lock()
	set := n.receiverSet
	n.mu.Unlock()

	snapshot, _ := n.snapshotFor(set)
	return snapshot
}

// snapshotFor returns the snapshot of Options.Source, with the state of the notifications for the receivers in set added. It also returns
// what their matches select in that snapshot.
func (n *Notifier) snapshotFor(set *receiverSet) (estate.Snapshot, map[string]matchResult) {
	snapshot := n.options.Source()
	selections := set.matcher.selectionsByReceiver(snapshot)

	n.mu.Lock()
	defer n.mu.Unlock()
	state := estate.NotifierStatus{SentLogFault: n.writeTracker.fault}
	for _, to := range set.receivers {
		name := to.Settings.Name
		oldest := n.oldestFailure(name)
		_, hasProbe := to.Receiver.(receiver.Prober)
		state.Receivers = append(state.Receivers, estate.Receiver{
			Name:              name,
			Waiting:           n.backlog(name).Count,
			FailingSince:      oldest.since,
			Fault:             oldest.fault,
			Untested:          hasProbe && !n.probePassed[name],
			MinSeverity:       to.Settings.MinSeverity,
			Scope:             selections[name].matchedIntegrations,
			EmptyMatchWarning: selections[name].emptyMatchWarning,
		})
	}

	snapshot.Notifications = &state
	return snapshot, selections
}

// oldestFailure returns the failure of a receiver's deliveries or that of its refreshes, whichever began first. The caller must hold n.mu.
func (n *Notifier) oldestFailure(name string) receiverFailure {
	deliveries := n.failures[name]
	refreshes := n.resendFailures[name]
	if refreshes.incidentCount > 0 && (deliveries.since.IsZero() || refreshes.since.Before(deliveries.since)) {
		return refreshes.receiverFailure
	}
	return deliveries
}

// setRefreshFailures records how many incidents could not be resent in the last round, and the last error.
func (n *Notifier) setRefreshFailures(name string, count int, err error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if count == 0 {
		delete(n.resendFailures, name)
		return
	}
	n.resendFailures[name] = resendFailures{receiverFailure: n.resendFailures[name].afterFailedDelivery(err, clock.Monotonic()), incidentCount: count}
}

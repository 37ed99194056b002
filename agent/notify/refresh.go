package notify

import (
	"context"
	"errors"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// refreshBatchSize limits how many incidents are resent in one request. A new message waits for at most one such request.
const refreshBatchSize = 200

// maxRefreshFailuresInRow limits the requests to a receiver that seems to be down. When a batch of incidents is refused, they are resent
// one by one. After more than maxRefreshFailuresInRow consecutive failures, the rest of the batch waits until the next round of resending.
const maxRefreshFailuresInRow = 10

// incidentResendState tracks the periodic resending of open incidents to one receiver. Each round resends all open incidents in batches. If one
// batch fails, the other batches are still sent, because the receiver would otherwise treat their incidents as resolved.
type incidentResendState struct {
	refresher            receiver.Refresher // nil if the receiver needs no refresh
	receiverName         string
	nextRoundAt          time.Time // start of the next round
	incidentKeysToResend []string  // keys of the incidents still to be resent in this round
	unbatchedKeyCount    int       // number of keys to send one by one, because their batch was refused
	failedMessageCount   int       // number of messages that failed in this round
	err                  error     // the last error
	consecutiveFailures  int       // consecutive failed requests
	failureLogged        bool      // a failure has been logged since the last successful round
}

func newIncidentResendState(to Destination, now time.Time) incidentResendState {
	refresher, wants := to.Receiver.(receiver.Refresher)
	if !wants {
		return incidentResendState{}
	}
	return incidentResendState{refresher: refresher, receiverName: to.Settings.Name, nextRoundAt: now.Add(refresher.RefreshInterval())}
}

// isRoundDue reports whether a round of resending open incidents is in progress or should start now.
func (r *incidentResendState) isRoundDue(now time.Time) bool {
	return r.refresher != nil && (len(r.incidentKeysToResend) > 0 || !r.nextRoundAt.After(now))
}

// capWaitAtNextRound returns wait or the time until the next round of resending, whichever is shorter. A wait of zero counts as infinite.
func (r *incidentResendState) capWaitAtNextRound(wait time.Duration, now time.Time) time.Duration {
	if r.refresher == nil {
		return wait
	}
	if until := r.nextRoundAt.Sub(now); wait == 0 || until < wait {
		return until
	}
	return wait
}

// startRound begins a round in which each of the open messages is resent.
func (r *incidentResendState) startRound(open []receiver.Message, now time.Time) {
	r.nextRoundAt = now.Add(r.refresher.RefreshInterval())
	r.unbatchedKeyCount = 0
	r.failedMessageCount = 0
	r.consecutiveFailures = 0

	for _, m := range open {
		r.incidentKeysToResend = append(r.incidentKeysToResend, m.ProblemKey)
	}
	r.incidentKeysToResend = slices.Compact(r.incidentKeysToResend) // the messages are sorted by key, so duplicates are adjacent
}

// takeNextBatch removes and returns the keys of the next batch.
func (r *incidentResendState) takeNextBatch() []string {
	size := min(len(r.incidentKeysToResend), refreshBatchSize)
	if r.unbatchedKeyCount > 0 {
		size = 1
		r.unbatchedKeyCount--
	}
	keys := r.incidentKeysToResend[:size]
	r.incidentKeysToResend = r.incidentKeysToResend[size:]
	return keys
}

// resendOpenAlerts resends the next batch of open incidents, starting over after the last batch. It skips incidents that have a pending message.
func (n *Notifier) resendOpenAlerts(ctx context.Context, r *incidentResendState, pending []receiver.Message) {
	n.mu.Lock()
	open := n.messagesToResend[r.receiverName] // safe to share, because the slice is never modified
	n.mu.Unlock()

	if len(r.incidentKeysToResend) == 0 {
		r.startRound(open, clock.Monotonic())
	}
	if len(r.incidentKeysToResend) == 0 { // nothing is open
		n.setRefreshFailures(r.receiverName, 0, nil)
		return
	}

	keys := r.takeNextBatch()
	batch := messagesToRefresh(keys, open, pending)
	var err error
	if len(batch) > 0 {
		err = n.sendRefresh(ctx, r.refresher, batch)
	}
	if ctx.Err() != nil {
		return
	}
	if err == nil {
		r.consecutiveFailures = 0
		n.recordRefresh(r, 0, nil)
		return
	}
	r.consecutiveFailures++

	// One bad message can fail a whole batch, so its keys return to the round, to be sent one by one.
	refusal, refused := errors.AsType[*receiver.RefusedError](err)
	if refused && len(keys) > 1 && len(batch) > 1 {
		r.incidentKeysToResend = slices.Concat(keys, r.incidentKeysToResend)
		r.unbatchedKeyCount = len(keys)
		return
	}

	// If the keys that are sent one by one keep failing too, the receiver seems to be down, so the rest of them wait for the next round.
	failed := len(batch)
	if refused && !refusal.Permanent && r.consecutiveFailures > maxRefreshFailuresInRow {
		failed += r.unbatchedKeyCount
		r.incidentKeysToResend = r.incidentKeysToResend[r.unbatchedKeyCount:]
		r.unbatchedKeyCount = 0
	}
	n.recordRefresh(r, failed, err)
}

// messagesToRefresh returns the messages in open that have one of the keys. It skips a key if pending has a message with that key.
func messagesToRefresh(keys []string, open, pending []receiver.Message) []receiver.Message {
	wanted := map[string]bool{}
	for _, key := range keys {
		wanted[key] = true
	}

	for _, m := range pending {
		delete(wanted, m.ProblemKey)
	}

	var batch []receiver.Message
	for _, m := range open {
		if wanted[m.ProblemKey] {
			batch = append(batch, m)
		}
	}
	return batch
}

func (n *Notifier) sendRefresh(ctx context.Context, to receiver.Refresher, batch []receiver.Message) error {
	ctx, cancel := context.WithTimeout(ctx, sendTimeout)
	defer cancel()
	return to.Refresh(ctx, batch)
}

// recordRefresh records the result of resending a batch. It logs the first failure, and logs again once all batches succeed.
func (n *Notifier) recordRefresh(r *incidentResendState, failed int, err error) {
	log := n.options.Log.With("receiver", r.receiverName)
	if err != nil {
		n.mu.Lock()
		n.count(r.receiverName, Failed, 1)
		n.mu.Unlock()

		r.failedMessageCount += failed
		r.err = err
		if !r.failureLogged {
			r.failureLogged = true
			log.Warn("failed to resend open alerts; will retry, because "+
				"the receiver resolves alerts that are not resent", "error", err)
		}
	}

	// Only a finished round shows whether the receiver works.
	if len(r.incidentKeysToResend) > 0 {
		return
	}
	n.setRefreshFailures(r.receiverName, r.failedMessageCount, r.err)
	if r.failureLogged && r.failedMessageCount == 0 {
		r.failureLogged = false
		log.Info("resending of open alerts recovered")
	}
}

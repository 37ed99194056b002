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

// maxMisses limits the requests to a receiver that seems to be down. When a batch of incidents is refused, they are resent one by one.
// After more than maxMisses consecutive failures, the rest of the batch waits until the next round of resending.
const maxMisses = 10

// refresh tracks the periodic resending of open incidents to one receiver. Each round resends all open incidents in batches. If one
// batch fails, the other batches are still sent, because the receiver would otherwise treat their incidents as resolved.
type refresh struct {
	to       receiver.Refresher // nil if the receiver needs no refresh
	name     string
	at       time.Time // start of the next round
	round    []string  // keys of the incidents still to be resent in this round
	oneByOne int       // number of keys to send one by one, because their batch was refused
	failed   int       // number of messages that failed in this round
	err      error     // the last error
	misses   int       // consecutive failed requests
	logged   bool      // a failure has been logged since the last successful round
}

func newRefresh(to Destination, now time.Time) refresh {
	refresher, wants := to.Receiver.(receiver.Refresher)
	if !wants {
		return refresh{}
	}
	return refresh{to: refresher, name: to.Settings.Name, at: now.Add(refresher.Every())}
}

// due reports whether a round of resending open incidents is in progress or should start now.
func (r *refresh) due(now time.Time) bool {
	return r.to != nil && (len(r.round) > 0 || !r.at.After(now))
}

// soonest returns wait or the time until the next round of resending, whichever is shorter. A wait of zero counts as infinite.
func (r *refresh) soonest(wait time.Duration, now time.Time) time.Duration {
	if r.to == nil {
		return wait
	}
	if until := r.at.Sub(now); wait == 0 || until < wait {
		return until
	}
	return wait
}

// startRound begins a round in which each of the open messages is resent.
func (r *refresh) startRound(open []receiver.Message, now time.Time) {
	r.at = now.Add(r.to.Every())
	r.oneByOne = 0
	r.failed = 0
	r.misses = 0

	for _, m := range open {
		r.round = append(r.round, m.Key)
	}
	r.round = slices.Compact(r.round) // the messages are sorted by key, so duplicates are adjacent
}

// take removes and returns the keys of the next batch.
func (r *refresh) take() []string {
	size := min(len(r.round), refreshBatchSize)
	if r.oneByOne > 0 {
		size = 1
		r.oneByOne--
	}
	keys := r.round[:size]
	r.round = r.round[size:]
	return keys
}

// refresh resends the next batch of open incidents, starting over after the last batch. It skips incidents that have a pending message.
func (n *Notifier) refresh(ctx context.Context, r *refresh, pending []receiver.Message) {
	n.mu.Lock()
	open := n.open[r.name] // safe to share, because the slice is never modified
	n.mu.Unlock()

	if len(r.round) == 0 {
		r.startRound(open, clock.Monotonic())
	}
	if len(r.round) == 0 { // nothing is open
		n.setRefreshFailures(r.name, 0, nil)
		return
	}

	keys := r.take()
	batch := messagesToRefresh(keys, open, pending)
	var err error
	if len(batch) > 0 {
		err = n.sendRefresh(ctx, r.to, batch)
	}
	if ctx.Err() != nil {
		return
	}
	if err == nil {
		r.misses = 0
		n.recordRefresh(r, 0, nil)
		return
	}
	r.misses++

	// One bad message can fail a whole batch, so its keys return to the round, to be sent one by one.
	refusal, refused := errors.AsType[*receiver.RefusedError](err)
	if refused && len(keys) > 1 && len(batch) > 1 {
		r.round = slices.Concat(keys, r.round)
		r.oneByOne = len(keys)
		return
	}

	// If those keep failing too, the receiver seems to be down, so the rest of that batch waits for the next round.
	failed := len(batch)
	if refused && !refusal.Permanent && r.misses > maxMisses {
		failed += r.oneByOne
		r.round = r.round[r.oneByOne:]
		r.oneByOne = 0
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
		delete(wanted, m.Key)
	}

	var batch []receiver.Message
	for _, m := range open {
		if wanted[m.Key] {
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
func (n *Notifier) recordRefresh(r *refresh, failed int, err error) {
	log := n.options.Log.With("receiver", r.name)
	if err != nil {
		n.mu.Lock()
		n.count(r.name, Failed, 1)
		n.mu.Unlock()

		r.failed += failed
		r.err = err
		if !r.logged {
			r.logged = true
			log.Warn("failed to resend open alerts; will retry, because "+
				"the receiver resolves alerts that are not resent", "error", err)
		}
	}

	// Only a finished round shows whether the receiver works.
	if len(r.round) > 0 {
		return
	}
	n.setRefreshFailures(r.name, r.failed, r.err)
	if r.logged && r.failed == 0 {
		r.logged = false
		log.Info("resending of open alerts recovered")
	}
}

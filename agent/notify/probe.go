package notify

import (
	"context"
	"errors"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// A healthy installation sends nothing, so a broken receiver would show only with the first incident. Each receiver is therefore probed
// at the start and once a day. The probe takes the place of a message in the queue, so that its failure is retried like a delivery.

// probeID is the ID and the key of the message that stands for a probe.
const probeID = "probe"

// receiverProbeSchedule is the schedule of one receiver's probes.
type receiverProbeSchedule struct {
	prober      receiver.Prober // nil if the receiver has no probe
	nextProbeAt time.Time       // when the next probe is due; zero for the first
}

// pendingOrDueProbe returns the pending messages. If there are none and a probe is due, it returns a placeholder message for the probe.
func (p receiverProbeSchedule) pendingOrDueProbe(pending []receiver.Message, now time.Time) []receiver.Message {
	if p.prober == nil || len(pending) > 0 || now.Before(p.nextProbeAt) {
		return pending
	}
	return []receiver.Message{{ID: probeID, ProblemKey: probeID}}
}

// capWaitAtNextProbe returns wait or the time until the next probe, whichever is shorter. A wait of zero counts as infinite.
func (p receiverProbeSchedule) capWaitAtNextProbe(wait time.Duration, now time.Time) time.Duration {
	if until := p.nextProbeAt.Sub(now); until > 0 && (wait == 0 || until < wait) {
		return until
	}
	return wait
}

// runProbe probes the named receiver and records the result. It returns the updated retry state.
func (n *Notifier) runProbe(ctx context.Context, name string, p *receiverProbeSchedule, q retryState) retryState {
	began := clock.Monotonic()
	err := p.prober.Probe(ctx) // only a mail server's probe uses the network, and it limits its own waits
	if ctx.Err() != nil {
		return q
	}

	now := clock.Monotonic()
	q, shouldLog := q.afterAttempt(probeID, err, now, randomFraction())
	log := n.options.Log.With("receiver", name)

	n.mu.Lock()
	defer n.mu.Unlock()
	before := n.failures[name]

	if err != nil {
		n.count(name, Failed, 1)
		if refused, ok := errors.AsType[*receiver.RefusedError](err); ok && refused.RecipientsDeferred {
			n.failures[name] = before.afterProbeDeferredByServer(err, now)
		} else {
			n.failures[name] = before.afterFailedDelivery(err, began)
		}
		if shouldLog {
			log.Warn("receiver test failed; will retry", "error", err)
		}
		return q
	}

	n.probePassed[name] = true
	p.nextProbeAt = now.Add(account.Day)

	// A successful probe clears the record of failed or deferred attempts. The fault of a message that missed some recipients sets neither
	// time, so it stays: a probe does not show that those recipients can be reached.
	if !before.since.IsZero() || !before.probesDeferredSince.IsZero() {
		delete(n.failures, name)
		log.Info("receiver test passed")
	}
	return q
}

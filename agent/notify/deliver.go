package notify

import (
	"context"
	"errors"
	"maps"
	"reflect"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// sendTimeout limits one delivery over HTTP. Receivers have shorter timeouts of their own.
const sendTimeout = 40 * time.Second

// Run sends notifications until ctx ends. It then waits for all deliveries to stop, and up to storeTimeout for a final disk write.
func (n *Notifier) Run(ctx context.Context) {
	// The writer outlives ctx, so that it can store the results of the last deliveries.
	writerCtx, stopWriter := context.WithCancel(context.WithoutCancel(ctx))
	writerEnded := make(chan struct{})
	go func() {
		n.saveStateLoop(writerCtx)
		close(writerEnded)
	}()

	// Each iteration serves one list of receivers, until a reload replaces the list.
	running := map[string]deliveryWorker{}
	for ctx.Err() == nil {
		n.mu.Lock()
		set := n.receiverSet
		n.mu.Unlock()

		n.changeDeliveries(ctx, running, set)
		n.planLoop(ctx, set)
	}

	for _, d := range running {
		<-d.ended
	}
	stopWriter() // makes saveStateLoop store the state one last time
	waitForWake(context.WithoutCancel(ctx), writerEnded, storeTimeout)
}

// deliveryWorker is the goroutine that sends the pending messages of one receiver.
type deliveryWorker struct {
	settings config.Receiver
	stop     context.CancelFunc
	ended    chan struct{}
}

// changeDeliveries stops and starts delivery goroutines to match the receivers in set. The goroutine of an unchanged receiver keeps
// running. Restarting it could send the current message twice, and would lose any delay that the receiver requested with Retry-After.
func (n *Notifier) changeDeliveries(ctx context.Context, running map[string]deliveryWorker, set *receiverSet) {
	unchanged := map[string]bool{}
	for _, to := range set.receivers {
		name := to.Settings.Name
		unchanged[name] = reflect.DeepEqual(running[name].settings, to.Settings)
	}

	// Stop all before waiting for any, so that they end at the same time.
	for name, d := range running {
		if !unchanged[name] {
			d.stop()
		}
	}
	for name, d := range running {
		if !unchanged[name] {
			<-d.ended
			delete(running, name)
		}
	}

	for _, to := range set.receivers {
		name := to.Settings.Name
		if _, isRunning := running[name]; !isRunning {
			running[name] = n.startDelivery(ctx, to, set.wake[name])
		}
	}
}

// startDelivery starts the goroutine of one receiver.
func (n *Notifier) startDelivery(ctx context.Context, to Destination, wake <-chan struct{}) deliveryWorker {
	ctx, stop := context.WithCancel(ctx)
	d := deliveryWorker{settings: to.Settings, stop: stop, ended: make(chan struct{})}
	go func() {
		defer close(d.ended)
		defer stop()
		n.deliveryLoop(ctx, to, wake)
	}()
	return d
}

// planLoop periodically queues new notifications, until ctx ends or a reload replaces set.
func (n *Notifier) planLoop(ctx context.Context, set *receiverSet) {
	ticker := time.NewTicker(n.options.PlanInterval)
	defer ticker.Stop()

	for {
		n.QueueNewMessages(clock.Monotonic())
		select {
		case <-ticker.C:
		case <-set.replaced:
			return
		case <-ctx.Done():
			return
		}
	}
}

// deliveryLoop sends the pending messages of one receiver, one at a time, until ctx ends. When none is due, it probes the receiver or resends
// its open incidents, if the receiver needs that.
func (n *Notifier) deliveryLoop(ctx context.Context, to Destination, wake <-chan struct{}) {
	name := to.Settings.Name
	var q retryState
	var probes receiverProbeSchedule
	probes.prober, _ = to.Receiver.(receiver.Prober)
	refreshes := newIncidentResendState(to, clock.Monotonic())

	for ctx.Err() == nil {
		now := clock.Monotonic()

		// A probe, which tests the receiver, is treated as a pending message when it is due, so that it is retried with the same delays.
		pending := probes.pendingOrDueProbe(n.pending(name), now)
		q = q.prune(pending)
		m, found, wait := q.next(pending, now)

		switch {
		case found && m.ID == probeID:
			q = n.runProbe(ctx, name, &probes, q)
		case found:
			q = n.deliverMessage(ctx, to, m, q)
		case refreshes.isRoundDue(now):
			n.resendOpenAlerts(ctx, &refreshes, pending) // only one batch, so that new messages need not wait long
		default:
			wait = probes.capWaitAtNextProbe(wait, now)
			wait = refreshes.capWaitAtNextRound(wait, now)
			waitForWake(ctx, wake, wait)
		}
	}
}

// deliverMessage makes one attempt to send m, after waiting for it to be stored. It returns the updated retry state.
func (n *Notifier) deliverMessage(ctx context.Context, to Destination, m receiver.Message, q retryState) retryState {
	name := to.Settings.Name
	n.awaitStored(ctx, name, m.ID)
	if ctx.Err() != nil {
		return q
	}

	began := clock.Monotonic()
	err := n.send(ctx, to, m)
	if ctx.Err() != nil && err != nil {
		return q // cancellation is not a failure; the message stays pending
	}
	return n.recordDelivery(name, q, m, began, err)
}

// waitForWake blocks until the wake channel fires, ctx ends or the duration has passed. A zero duration means no time limit.
func waitForWake(ctx context.Context, wake <-chan struct{}, wait time.Duration) {
	var over <-chan time.Time
	if wait > 0 {
		over = time.After(wait)
	}

	select {
	case <-over:
	case <-wake:
	case <-ctx.Done():
	}
}

func (n *Notifier) send(ctx context.Context, to Destination, m receiver.Message) error {
	// A mail server may take minutes for each command, and the receiver limits each of these waits.
	if to.Settings.Type == config.ReceiverEmail {
		return to.Receiver.Send(ctx, m)
	}

	ctx, cancel := context.WithTimeout(ctx, sendTimeout)
	defer cancel()
	return to.Receiver.Send(ctx, m)
}

// recordDelivery counts and logs the result of a delivery, and returns the updated retry state. A failure counts from when the attempt
// began, so that the minutes spent waiting for a server that hangs do not postpone the message to the other receivers.
func (n *Notifier) recordDelivery(name string, q retryState, m receiver.Message, began time.Time, err error) retryState {
	n.mu.Lock()
	defer n.mu.Unlock()
	log := n.options.Log.With("receiver", name)

	// A message that will never reach some recipients leaves the queue. Its fault shows until a message reaches all of them.
	if _, partial := errors.AsType[*receiver.PartialError](err); partial {
		n.count(name, Failed, 1)
		log.Error("notification not delivered to all recipients; will not retry", "id", m.ID, "error", err)
		q = q.afterSuccess(m.ID)
		n.dequeue(name, m.ID, q)
		n.failures[name] = receiverFailure{since: n.failures[name].since, fault: err.Error()}
		return q
	}

	q, shouldLog := q.afterAttempt(m.ID, err, clock.Monotonic(), randomFraction())
	if err != nil {
		n.count(name, Failed, 1)
		n.failures[name] = n.failures[name].afterFailedDelivery(err, began)
		if shouldLog {
			log.Warn("notification not delivered; will retry", "id", m.ID, "error", err)
		}
		return q
	}

	n.count(name, Delivered, 1)
	if shouldLog {
		log.Info("notification delivery recovered")
	}
	n.dequeue(name, m.ID, q)
	return q
}

// dequeue removes a delivered message from the pending messages of a receiver. The receiver works again if no other message in q has
// failed. The caller must hold n.mu.
func (n *Notifier) dequeue(name, id string, q retryState) {
	if len(q.retries) == 0 {
		delete(n.failures, name)
	}
	if box, known := n.state.Receivers[name]; known {
		n.state.Receivers = maps.Clone(n.state.Receivers)
		n.state.Receivers[name] = box.without(id)
		n.requestWrite(false)
	}
}

func (n *Notifier) pending(name string) []receiver.Message {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.state.Receivers[name].Pending // safe to share, because the slice is never modified
}

// TestMessage returns the message that "notify test" sends.
func TestMessage(now time.Time) receiver.Message {
	id := "test/" + now.UTC().Format(time.RFC3339Nano)
	return receiver.Message{
		ID:         id,
		ProblemKey: id,
		Kind:       receiver.Test,
		Severity:   account.SeverityUnknown,
		Title:      "notifications of the Oracle Financials agent arrive here",
		Text:       "This is a test. No action is needed.",
		Time:       now,
		Since:      now,
	}
}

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
)

// sendTimeout limits one delivery. Receivers have shorter timeouts of their own.
const sendTimeout = 40 * time.Second

// Run sends notifications until ctx ends. It then waits for all deliveries to stop, and up to storeTimeout for a final disk write.
func (n *Notifier) Run(ctx context.Context) {
	writing, stopWriting := context.WithCancel(context.WithoutCancel(ctx))
	written := make(chan struct{})
	go func() {
		n.writeLoop(writing)
		close(written)
	}()
	running := map[string]delivery{}
	for ctx.Err() == nil {
		n.mu.Lock()
		g := n.generation
		n.mu.Unlock()
		n.changeDeliveries(ctx, running, g)
		n.watch(ctx, g)
	}

	for _, d := range running {
		<-d.ended
	}

	stopWriting() // makes writeLoop store the state one last time
	pause(context.WithoutCancel(ctx), written, storeTimeout)
}

// delivery is the goroutine that sends the pending messages of one receiver.
type delivery struct {
	settings config.Receiver
	end      context.CancelFunc
	ended    chan struct{}
}

// changeDeliveries stops and starts delivery goroutines to match the receivers of g. The goroutine of an unchanged receiver keeps running.
// Restarting it could send the current message twice, and would lose any delay that the receiver requested with Retry-After.
func (n *Notifier) changeDeliveries(ctx context.Context, running map[string]delivery, g *generation) {
	stays := map[string]bool{}
	for _, to := range g.to {
		name := to.Settings.Name
		stays[name] = reflect.DeepEqual(running[name].settings, to.Settings)
	}

	for name, d := range running {
		if !stays[name] {
			d.end()
		}
	}

	for name, d := range running {
		if !stays[name] {
			<-d.ended
			delete(running, name)
		}
	}

	for _, to := range g.to {
		name := to.Settings.Name
		if _, runs := running[name]; runs {
			continue
		}

		own, end := context.WithCancel(ctx)
		d := delivery{settings: to.Settings, end: end, ended: make(chan struct{})}
		running[name] = d

		go func() {
			defer close(d.ended)
			defer end()
			n.deliver(own, to, g.wake[name])
		}()
	}
}

// watch periodically queues new notifications, until ctx ends or a reload replaces the receiver list g.
func (n *Notifier) watch(ctx context.Context, g *generation) {
	ticker := time.NewTicker(n.options.Every)
	defer ticker.Stop()

	for {
		n.Look(time.Now())
		select {
		case <-ticker.C:
		case <-g.replaced:
			return
		case <-ctx.Done():
			return
		}
	}
}

// deliver sends the pending messages of one receiver, one at a time, until ctx ends.
func (n *Notifier) deliver(ctx context.Context, to To, wake <-chan struct{}) {
	name := to.Settings.Name
	var q queue
	resend := newRefresh(to, time.Now())
	var test probe
	test.to, _ = to.Receiver.(receiver.Prober)
	for ctx.Err() == nil {
		now := time.Now()
		pending := test.orPending(n.pending(name), now)
		q = q.prune(pending)
		m, found, wait := q.next(pending, now)
		switch {
		case found && m.ID == probeID:
			q = n.runProbe(ctx, name, &test, q)
			continue
		case found:
			n.awaitStored(ctx, name, m.ID)
			if ctx.Err() != nil {
				return
			}
			err := n.send(ctx, to, m)
			if ctx.Err() != nil && err != nil {
				return // cancellation is not a failure; the message stays pending
			}
			q = n.recordDelivery(name, q, m, err)
			continue
		case resend.due(now):
			n.refresh(ctx, &resend, pending) // resends only one batch of open incidents, so that new messages need not wait long
			continue
		}

		pause(ctx, wake, resend.soonest(test.soonest(wait, now), now))
	}
}

// pause blocks until the wake channel fires, ctx ends or the duration has passed. A zero duration means no time limit.
func pause(ctx context.Context, wake <-chan struct{}, wait time.Duration) {
	var over <-chan time.Time
	if wait > 0 {
		timer := time.NewTimer(wait)
		defer timer.Stop()
		over = timer.C
	}

	select {
	case <-over:
	case <-wake:
	case <-ctx.Done():
	}
}

func (n *Notifier) send(ctx context.Context, to To, m receiver.Message) error {
	ctx, cancel := context.WithTimeout(ctx, sendTimeout)
	defer cancel()
	return to.Receiver.Send(ctx, m)
}

// recordDelivery counts and logs the result of a delivery, and returns the updated queue.
func (n *Notifier) recordDelivery(name string, q queue, m receiver.Message, err error) queue {
	n.mu.Lock()
	defer n.mu.Unlock()

	log := n.options.Log.With("receiver", name)
	if _, partial := errors.AsType[*receiver.PartialError](err); partial {
		n.count(name, Failed, 1)
		log.Error("notification not delivered to all recipients, and not tried again", "id", m.ID, "error", err)
		q = q.afterSuccess(m.ID)
		n.dequeue(name, m.ID, q)
		n.failures[name] = failure{since: n.failures[name].since, fault: err.Error()} // shown until a message reaches every recipient
		return q
	}

	q, shouldLog := q.after(m.ID, err, time.Now(), randomFraction())
	if err != nil {
		n.count(name, Failed, 1)
		n.failures[name] = n.failures[name].after(err, time.Now())
		if shouldLog {
			log.Warn("notification not delivered, the agent tries again", "id", m.ID, "error", err)
		}
		return q
	}

	n.count(name, Delivered, 1)
	if shouldLog {
		log.Info("notifications are delivered again")
	}

	n.dequeue(name, m.ID, q)
	return q
}

// dequeue removes a delivered message from the pending messages of a receiver. The receiver works again if no other message in q has
// failed. The caller must hold n.mu.
func (n *Notifier) dequeue(name, id string, q queue) {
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
		ID:       id,
		Key:      id,
		Kind:     receiver.Test,
		Severity: account.SeverityUnknown,
		Title:    "notifications of the Oracle Financials agent arrive here",
		Text:     "This is a test. No action is needed.",
		Time:     now,
		Since:    now,
	}
}

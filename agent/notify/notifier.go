package notify

import (
	"errors"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// DeliveryResult is the outcome of a message, as shown in metrics.
type DeliveryResult string

// The values of DeliveryResult.
const (
	Delivered DeliveryResult = "delivered" // the receiver accepted the message
	Failed    DeliveryResult = "failed"    // an attempt failed and will be retried, or an e-mail reached only some recipients
	Dropped   DeliveryResult = "dropped"   // a newer message replaced the message, or the queue was full
	Unstored  DeliveryResult = "unstored"  // the message was sent before it was stored, so a crash could have lost it
)

// AllDeliveryResults lists every result.
func AllDeliveryResults() []DeliveryResult {
	return []DeliveryResult{Delivered, Failed, Dropped, Unstored}
}

// DeliveryCount is the number of a receiver's messages with one result since the agent started.
type DeliveryCount struct {
	Receiver string
	Result   DeliveryResult
	Count    int64
}

// DefaultPlanInterval is the default interval between checks for new notifications.
const DefaultPlanInterval = 10 * time.Second

// Destination is a receiver with its configuration.
type Destination struct {
	Settings config.Receiver
	Receiver receiver.Receiver
}

// Options configures a Notifier. Source, Disk and Log are required.
type Options struct {
	Source       func() estate.Snapshot
	Disk         Disk
	Log          hclog.Logger
	Link         func(mount, name string) string // optional; returns the URL of an integration's page, or of the overview if name is empty
	PlanInterval time.Duration                   // defaults to DefaultPlanInterval
}

// Notifier sends notifications to receivers. It is safe for concurrent use.
type Notifier struct {
	options Options

	planMu          sync.Mutex // serializes calls of Notifier.QueueNewMessages; must be locked before mu
	mountsDownSince MountDownTimes
	selections      map[string]matchResult // by receiver, from the previous call of QueueNewMessages

	mu                       sync.Mutex // never held during planning or I/O
	receiverSet              *receiverSet
	state                    State
	writeTracker             writeTracker
	deliveryCountsByReceiver map[string]map[DeliveryResult]int64
	messagesToResend         map[string][]receiver.Message // messages that must be resent regularly, by receiver
	queueOverflowed          map[string]bool               // receivers whose queue has overflowed
	failures                 map[string]receiverFailure    // failed deliveries and probes, by receiver
	probePassed              map[string]bool               // receivers that have passed a probe since the start
	resendFailures           map[string]resendFailures     // failures to resend open messages, by receiver
}

// receiverSet is the list of receivers from one configuration.
type receiverSet struct {
	receivers []Destination
	matcher   *receiverScopeMatcher
	wake      map[string]chan struct{} // signals new messages, by receiver
	replaced  chan struct{}            // closed when a reload replaces the list
}

// newReceiverSet returns a receiverSet for the receivers. It reuses the wake channels in before, because goroutines may be waiting on them.
func newReceiverSet(receivers []Destination, before map[string]chan struct{}, log hclog.Logger) *receiverSet {
	set := &receiverSet{
		receivers: slices.Clone(receivers),
		wake:      map[string]chan struct{}{},
		replaced:  make(chan struct{}),
	}
	set.matcher = &receiverScopeMatcher{receivers: set.receivers, log: log}

	for _, to := range receivers {
		name := to.Settings.Name
		set.wake[name] = before[name]
		if set.wake[name] == nil {
			set.wake[name] = make(chan struct{}, 1)
		}
	}
	return set
}

// New returns a Notifier with the stored state. If the state is unreadable, New logs that and starts with an empty one.
func New(options Options, receivers []Destination) (*Notifier, error) {
	if options.Source == nil || options.Disk == nil || options.Log == nil {
		return nil, errors.New("a notifier needs a Source, a Disk and a Log")
	}
	if options.PlanInterval == 0 {
		options.PlanInterval = DefaultPlanInterval
	}

	state, warning, mustRename := load(options.Disk)
	if warning != "" {
		options.Log.Error("failed to load notification state; receivers may get duplicates", "error", warning)
	}
	options.Disk = &setAsideOnWriteDisk{Disk: options.Disk, mustRename: mustRename}

	n := &Notifier{
		options:                  options,
		mountsDownSince:          MountDownTimes{},
		receiverSet:              newReceiverSet(receivers, nil, options.Log),
		state:                    state,
		writeTracker:             newWriteTracker(),
		deliveryCountsByReceiver: map[string]map[DeliveryResult]int64{},
		messagesToResend:         map[string][]receiver.Message{},
		queueOverflowed:          map[string]bool{},
		failures:                 map[string]receiverFailure{},
		probePassed:              map[string]bool{},
		resendFailures:           map[string]resendFailures{},
	}

	// Write at once, so that an unwritable folder is reported before the first incident.
	if len(receivers) > 0 {
		n.requestWrite(true)
	}
	return n, nil
}

// SetReceivers replaces the list of receivers. Pending messages are kept for each receiver whose name is still in the list. If the receiver's
// settings are unchanged too, a delivery in progress continues.
func (n *Notifier) SetReceivers(receivers []Destination) {
	n.mu.Lock()
	defer n.mu.Unlock()

	close(n.receiverSet.replaced)
	n.receiverSet = newReceiverSet(receivers, n.receiverSet.wake, n.options.Log)

	removed := func(name string) bool { return n.receiverSet.wake[name] == nil }
	maps.DeleteFunc(n.failures, func(name string, _ receiverFailure) bool { return removed(name) })
	maps.DeleteFunc(n.resendFailures, func(name string, _ resendFailures) bool { return removed(name) })
}

// Counts returns the message counts for every receiver and result, including zeros.
func (n *Notifier) Counts() []DeliveryCount {
	n.mu.Lock()
	defer n.mu.Unlock()

	// A receiver that a reload has removed keeps its counts.
	names := slices.Collect(maps.Keys(n.deliveryCountsByReceiver))
	for _, to := range n.receiverSet.receivers {
		names = append(names, to.Settings.Name)
	}
	slices.Sort(names)

	var all []DeliveryCount
	for _, name := range slices.Compact(names) {
		for _, result := range AllDeliveryResults() {
			all = append(all, DeliveryCount{Receiver: name, Result: result, Count: n.deliveryCountsByReceiver[name][result]})
		}
	}
	return all
}

// StateWriteFault describes why the state cannot be stored, or returns "" if it can.
func (n *Notifier) StateWriteFault() string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.writeTracker.fault
}

// receiverUpdate holds the new messages and the new sent log of one receiver.
type receiverUpdate struct {
	name             string
	sentLog          SentLog
	messages         []receiver.Message
	messagesToResend []receiver.Message // what a receiver.Refresher is sent regularly
	sentLogChanged   bool               // the sent log has changed
}

// QueueNewMessages takes a snapshot and queues the new messages for every receiver. The monotonic reading of now measures how long a mount or a
// receiver has been failing. Reminders follow the wall clock.
func (n *Notifier) QueueNewMessages(now time.Time) {
	n.planMu.Lock()
	defer n.planMu.Unlock()

	n.mu.Lock()
	set := n.receiverSet
	state := n.state
	n.mu.Unlock()

	// Plan without n.mu, so that deliveries continue.
	snapshot, selections := n.snapshotFor(set)
	n.mountsDownSince = n.mountsDownSince.After(snapshot, now)
	findings := FindingsOf(snapshot, n.mountsDownSince, now)
	var updates []receiverUpdate
	for _, to := range set.receivers {
		name := to.Settings.Name
		own := findings.narrowedToScope(selections[name].matchedIntegrations, n.selections[name].matchedIntegrations)
		updates = append(updates, n.updateFor(to, state, own, clock.Wall(now)))
	}

	// If the receivers have changed meanwhile, the updates are dropped, and Run computes them again.
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.receiverSet == set {
		n.selections = selections
		n.enqueue(updates, now)
	}
}

// updateFor plans the messages for one receiver. It can run without n.mu: only QueueNewMessages changes sent logs, and its calls never overlap.
func (n *Notifier) updateFor(to Destination, state State, findings Findings, now time.Time) receiverUpdate {
	box, known := state.Receivers[to.Settings.Name]
	u := receiverUpdate{name: to.Settings.Name}
	u.messages, u.sentLog = NextMessages(box.SentLog, findings, to.Settings, now)
	u.sentLogChanged = !known || !reflect.DeepEqual(box.SentLog, u.sentLog)
	n.addNamespacesAndLinks(u.messages, findings)

	if _, refreshes := to.Receiver.(receiver.Refresher); refreshes {
		u.messagesToResend = RebuildAlertMessages(u.sentLog, findings, now)
		n.addNamespacesAndLinks(u.messagesToResend, findings)
	}
	return u
}

// enqueue adds each receiver's new messages and sent log to the state. It then wakes the goroutines that store and send the messages. The
// caller must hold n.mu.
func (n *Notifier) enqueue(updates []receiverUpdate, now time.Time) {
	// The outboxes of receivers that are no longer configured are dropped.
	var names []string
	for _, u := range updates {
		names = append(names, u.name)
	}
	next := n.state.withOnlyReceivers(names)

	changed := len(next.Receivers) != len(n.state.Receivers)
	hasMessages := false
	for _, u := range updates {
		box, replaced, lost := next.Receivers[u.name].withMessages(u.messages)
		box.SentLog = u.sentLog
		next.Receivers[u.name] = box
		n.messagesToResend[u.name] = u.messagesToResend
		n.count(u.name, Dropped, replaced+lost)
		n.logOverflow(u.name, len(box.Pending), lost)

		changed = changed || u.sentLogChanged
		hasMessages = hasMessages || len(u.messages) > 0
	}

	lastWriteFailed := n.writeTracker.fault != ""
	if !changed && !hasMessages && !lastWriteFailed {
		return
	}

	// The write is urgent if there are new messages, because they are not sent until they are stored.
	n.state = next
	n.requestWrite(hasMessages)
	for _, u := range updates {
		n.writeTracker.markUnstored(u.name, u.messages, now)
		if len(u.messages) > 0 {
			signal(n.receiverSet.wake[u.name])
		}
	}
}

// logOverflow logs that a receiver's full queue has lost messages. It logs again only after the queue has had free space.
func (n *Notifier) logOverflow(name string, waiting, lost int) {
	switch {
	case lost > 0 && !n.queueOverflowed[name]:
		n.queueOverflowed[name] = true
		n.options.Log.Error("too many notifications are pending, so the oldest were discarded: check why the receiver does not accept them",
			"receiver", name, "waiting", waiting, "lost", lost)
	case waiting < MaxPending:
		delete(n.queueOverflowed, name)
	}
}

// addNamespacesAndLinks adds the Vault namespace and the link to the status page to each message.
func (n *Notifier) addNamespacesAndLinks(messages []receiver.Message, findings Findings) {
	for i, m := range messages {
		messages[i].Namespace = findings.NamespaceByMount[m.Mount]
		if n.options.Link != nil {
			messages[i].Link = n.options.Link(m.Mount, m.Name)
		}
	}
}

func (n *Notifier) count(name string, result DeliveryResult, by int) {
	if n.deliveryCountsByReceiver[name] == nil {
		n.deliveryCountsByReceiver[name] = map[DeliveryResult]int64{}
	}
	n.deliveryCountsByReceiver[name][result] += int64(by)
}

// signal wakes the goroutine that waits on a buffered channel, and never blocks.
func signal(wake chan<- struct{}) {
	select {
	case wake <- struct{}{}:
	default:
	}
}

func randomFraction() float64 { return rand.Float64() } //nolint:gosec // G404: spreading load needs no cryptographic randomness

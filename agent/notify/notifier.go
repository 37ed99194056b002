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
)

// Result is the outcome of a message, as shown in metrics.
type Result string

// The values of Result.
const (
	Delivered Result = "delivered" // the receiver accepted the message
	Failed    Result = "failed"    // an attempt failed and will be retried, or an e-mail reached only some recipients
	Dropped   Result = "dropped"   // a newer message replaced the message, or the queue was full
	Unstored  Result = "unstored"  // the message was sent before it was stored, so a crash could have lost it
)

// Results lists every result.
func Results() []Result { return []Result{Delivered, Failed, Dropped, Unstored} }

// Count is the number of a receiver's messages with one result since the agent started.
type Count struct {
	Receiver string
	Result   Result
	Count    int64
}

// LookEvery is the default interval between checks for new notifications.
const LookEvery = 10 * time.Second

// To is a receiver with its configuration.
type To struct {
	Settings config.Receiver
	Receiver receiver.Receiver
}

// Options configures a Notifier. Source, Disk and Log are required.
type Options struct {
	Source func() estate.Snapshot
	Disk   Disk
	Log    hclog.Logger
	Link   func(mount, name string) string // optional; returns the URL of an integration's page, or of the overview if name is empty
	Every  time.Duration                   // defaults to LookEvery
}

// Notifier sends notifications to receivers. It is safe for concurrent use.
type Notifier struct {
	options Options

	lookMu sync.Mutex // serializes calls of Notifier.Look; must be locked before mu
	down   Outages

	mu              sync.Mutex // never held during planning or I/O
	generation      *generation
	state           State
	store           store
	counts          map[string]map[Result]int64
	open            map[string][]receiver.Message // messages that must be resent regularly, by receiver
	full            map[string]bool               // receivers whose queue has overflowed
	failures        map[string]failure            // failed deliveries and probes, by receiver
	passed          map[string]bool               // receivers that have passed a probe since the start
	refreshFailures map[string]refreshFailures    // failures to resend open messages, by receiver
}

// generation is the list of receivers from one configuration.
type generation struct {
	to       []To
	wake     map[string]chan struct{} // signals new messages, by receiver
	replaced chan struct{}
}

// newGeneration returns a generation for the receivers. It reuses the wake channels in before, because goroutines may be waiting on them.
func newGeneration(to []To, before map[string]chan struct{}) *generation {
	g := &generation{to: slices.Clone(to), wake: map[string]chan struct{}{}, replaced: make(chan struct{})}
	for _, one := range to {
		name := one.Settings.Name
		g.wake[name] = before[name]
		if g.wake[name] == nil {
			g.wake[name] = make(chan struct{}, 1)
		}
	}
	return g
}

// New returns a Notifier with the stored state. If the state is unreadable, New logs that and starts with an empty one.
func New(options Options, to []To) (*Notifier, error) {
	if options.Source == nil || options.Disk == nil || options.Log == nil {
		return nil, errors.New("a notifier needs a Source, a Disk and a Log")
	}
	if options.Every == 0 {
		options.Every = LookEvery
	}

	n := &Notifier{
		options:         options,
		generation:      newGeneration(to, nil),
		counts:          map[string]map[Result]int64{},
		open:            map[string][]receiver.Message{},
		full:            map[string]bool{},
		refreshFailures: map[string]refreshFailures{},
		failures:        map[string]failure{},
		passed:          map[string]bool{},
		down:            Outages{},
		store:           newStore(),
	}

	state, warning, mustRename := load(options.Disk)
	n.options.Disk = &preservingDisk{Disk: options.Disk, mustRename: mustRename}
	if warning != "" {
		options.Log.Error("receivers may get notifications twice", "fault", warning)
	}

	n.state = state
	if len(to) > 0 {
		n.requestWrite(true) // write now, so that an unwritable folder is reported before the first incident
	}
	return n, nil
}

// Use replaces the list of receivers. Pending messages are kept for each receiver whose name is still in the list. If the receiver's
// settings are unchanged too, a delivery in progress continues.
func (n *Notifier) Use(to []To) {
	n.mu.Lock()
	defer n.mu.Unlock()
	close(n.generation.replaced)
	n.generation = newGeneration(to, n.generation.wake)
	maps.DeleteFunc(n.failures, func(name string, _ failure) bool { return n.generation.wake[name] == nil })
	maps.DeleteFunc(n.refreshFailures, func(name string, _ refreshFailures) bool { return n.generation.wake[name] == nil })
}

// Counts returns the message counts for every receiver and result, including zeros.
func (n *Notifier) Counts() []Count {
	n.mu.Lock()
	defer n.mu.Unlock()

	var all []Count
	names := slices.Collect(maps.Keys(n.counts))
	for _, to := range n.generation.to {
		names = append(names, to.Settings.Name)
	}

	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		for _, result := range Results() {
			all = append(all, Count{Receiver: name, Result: result, Count: n.counts[name][result]})
		}
	}
	return all
}

// Fault describes why the state cannot be stored, or returns "" if it can.
func (n *Notifier) Fault() string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.store.fault
}

// update holds the new messages and the new ledger of one receiver.
type update struct {
	name    string
	ledger  Ledger
	fresh   []receiver.Message
	open    []receiver.Message
	changed bool // the ledger has changed
}

// Look takes a snapshot and queues the new messages for every receiver.
func (n *Notifier) Look(now time.Time) {
	n.lookMu.Lock()
	defer n.lookMu.Unlock()

	n.mu.Lock()
	g := n.generation
	state := n.state
	n.mu.Unlock()
	snapshot := n.Snapshot()
	n.down = n.down.After(snapshot, now)
	seen := Look(snapshot, n.down, now)
	var all []update
	for _, to := range g.to {
		all = append(all, n.updateFor(to, state, seen, now))
	}

	n.mu.Lock()
	defer n.mu.Unlock()

	if n.generation == g { // if the receivers changed meanwhile, the updates are dropped and Run computes them again
		n.enqueue(all, now)
	}
}

// updateFor plans the messages for one receiver. It can run without n.mu: only Notifier.Look changes ledgers, and calls of Look
// never overlap.
func (n *Notifier) updateFor(to To, state State, seen Findings, now time.Time) update {
	box, known := state.Receivers[to.Settings.Name]
	s := update{name: to.Settings.Name}
	s.fresh, s.ledger = Next(box.Ledger, seen, to.Settings, now)
	s.changed = !known || !reflect.DeepEqual(box.Ledger, s.ledger)
	n.locate(s.fresh, seen)
	if _, refreshes := to.Receiver.(receiver.Refresher); refreshes {
		s.open = Open(s.ledger, seen, now)
		n.locate(s.open, seen)
	}
	return s
}

// enqueue adds each receiver's new messages and ledger to the state. It then wakes the goroutines that store and send the messages. The
// caller must hold n.mu.
func (n *Notifier) enqueue(all []update, now time.Time) {
	var names []string
	for _, s := range all {
		names = append(names, s.name)
	}

	next := n.state.only(names)
	changed := n.store.fault != "" || len(next.Receivers) != len(n.state.Receivers)
	urgent := false
	for _, s := range all {
		box := next.Receivers[s.name]
		box.Ledger = s.ledger
		box, replaced, lost := box.with(s.fresh)
		n.count(s.name, Dropped, replaced+lost)
		n.overflow(s.name, len(box.Pending), lost)
		next.Receivers[s.name] = box
		n.open[s.name] = s.open
		changed = changed || s.changed
		urgent = urgent || len(s.fresh) > 0
	}

	if !changed && !urgent {
		return
	}

	n.state = next
	n.requestWrite(urgent)
	for _, s := range all {
		n.store.add(s.name, s.fresh, now)
		if len(s.fresh) > 0 {
			signal(n.generation.wake[s.name])
		}
	}
}

// overflow logs that a receiver's full queue has lost messages. It logs again only after the queue has had free space.
func (n *Notifier) overflow(name string, waiting, lost int) {
	switch {
	case lost > 0 && !n.full[name]:
		n.full[name] = true
		n.options.Log.Error("too many notifications are pending, so the oldest were discarded: check why the receiver does not accept them",
			"receiver", name, "waiting", waiting, "lost", lost)
	case waiting < MaxPending:
		delete(n.full, name)
	}
}

// locate adds the Vault namespace and the link to the status page to each message.
func (n *Notifier) locate(messages []receiver.Message, seen Findings) {
	for i, m := range messages {
		messages[i].Namespace = seen.Namespaces[m.Mount]
		if n.options.Link != nil {
			messages[i].Link = n.options.Link(m.Mount, m.Name)
		}
	}
}

func (n *Notifier) count(name string, result Result, by int) {
	if n.counts[name] == nil {
		n.counts[name] = map[Result]int64{}
	}
	n.counts[name][result] += int64(by)
}

func signal(wake chan<- struct{}) {
	select {
	case wake <- struct{}{}:
	default:
	}
}

func randomFraction() float64 { return rand.Float64() } //nolint:gosec // G404: spreading load needs no cryptographic randomness

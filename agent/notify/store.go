package notify

import (
	"context"
	"errors"
	"fmt"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

const (
	// storeTimeout limits the wait for a disk write. If a write takes longer, sending and shutdown continue without waiting for it.
	storeTimeout = 5 * time.Second
	// storeDelay postpones the disk write after a delivery, so that one write can record several deliveries. If the agent crashes during
	// the delay, the delivered messages are sent again with the same IDs.
	storeDelay = 250 * time.Millisecond
	// storeDelayFactor spaces out writes to a slow disk. A non-urgent write waits at least this many times the last write's duration.
	storeDelayFactor = 4
)

var errDiskHangs = errors.New("the disk does not respond")

// writeTracker tracks which version of the state is on disk. Only saveStateLoop writes the state, so other goroutines never block on disk I/O.
type writeTracker struct {
	requestedVersion    int64                                      // the newest version of the state; incremented by each write request
	lastTriedVersion    int64                                      // the version of the last finished write, successful or not
	writeFinishedSignal chan struct{}                              // closed and replaced after each write
	lastWriteAt         time.Time                                  // when the last write finished
	writeNowSignal      chan struct{}                              // requests an immediate write
	writeSoonSignal     chan struct{}                              // requests a delayed write
	unstoredByReceiver  map[string]map[string]messageAwaitingWrite // messages that are not on disk yet, by receiver and ID
	fault               string                                     // why the last write failed, or empty
}

// messageAwaitingWrite records when a message was queued, and the first version of the state that contains the message.
type messageAwaitingWrite struct {
	firstStateVersion int64
	queuedAt          time.Time
}

func newWriteTracker() writeTracker {
	return writeTracker{
		writeFinishedSignal: make(chan struct{}),
		writeNowSignal:      make(chan struct{}, 1),
		writeSoonSignal:     make(chan struct{}, 1),
		unstoredByReceiver:  map[string]map[string]messageAwaitingWrite{},
	}
}

// requestWrite asks the writer goroutine to store the current state. The caller must hold n.mu.
func (n *Notifier) requestWrite(urgent bool) {
	n.writeTracker.requestedVersion++
	if urgent {
		signal(n.writeTracker.writeNowSignal)
	} else {
		signal(n.writeTracker.writeSoonSignal)
	}
}

// markUnstored marks messages as not yet stored.
func (t *writeTracker) markUnstored(receiver string, messages []receiver.Message, now time.Time) {
	if len(messages) > 0 && t.unstoredByReceiver[receiver] == nil {
		t.unstoredByReceiver[receiver] = map[string]messageAwaitingWrite{}
	}
	for _, m := range messages {
		t.unstoredByReceiver[receiver][m.ID] = messageAwaitingWrite{firstStateVersion: t.requestedVersion, queuedAt: now}
	}
}

// saveStateLoop stores the state on request until ctx ends.
func (n *Notifier) saveStateLoop(ctx context.Context) {
	var took time.Duration
	for ctx.Err() == nil {
		select {
		case <-n.writeTracker.writeNowSignal:
		case <-n.writeTracker.writeSoonSignal:
			waitForWake(ctx, n.writeTracker.writeNowSignal, max(storeDelay, storeDelayFactor*took))
		case <-ctx.Done():
			continue
		}
		began := clock.Monotonic()
		n.saveState()
		took = time.Since(began)
	}

	n.saveState() // store changes that were made during the last write
}

// saveState stores the newest state. A failed write does not stop the delivery of messages.
func (n *Notifier) saveState() {
	n.mu.Lock()
	state := n.state
	version := n.writeTracker.requestedVersion
	due := n.writeTracker.lastTriedVersion < version
	n.mu.Unlock()
	if !due {
		return
	}

	data, err := state.encode()
	if err == nil {
		err = n.options.Disk.Write(data)
	}

	n.mu.Lock()
	defer n.mu.Unlock()
	n.writeTracker.lastTriedVersion = version
	n.writeTracker.lastWriteAt = clock.Monotonic()
	if err == nil {
		n.writeTracker.markStored(version)
	}
	n.setStoreFault(err)

	// Wake the deliveries that wait in awaitStored.
	close(n.writeTracker.writeFinishedSignal)
	n.writeTracker.writeFinishedSignal = make(chan struct{})
}

// markStored records that all messages queued up to the given state version are on disk.
func (t *writeTracker) markStored(version int64) {
	for _, messages := range t.unstoredByReceiver {
		for id, queued := range messages {
			if queued.firstStateVersion <= version {
				delete(messages, id)
			}
		}
	}
}

// setStoreFault records the result of a write, and logs when writes begin to fail or recover.
func (n *Notifier) setStoreFault(err error) {
	before := n.writeTracker.fault
	n.writeTracker.fault = ""
	switch {
	case err != nil:
		advice := "check state_dir"
		if errors.Is(err, errTooLarge) {
			advice = "give receivers a match or a higher min_severity, or divide them among several agents"
		}
		n.writeTracker.fault = fmt.Sprintf("the record of sent notifications cannot be stored, "+
			"so a restart of the agent may lose or repeat notifications: %s: %v", advice, err)

		// The size is logged even after another fault, because a state so large may first have seemed to hang the disk.
		if before == "" || (errors.Is(err, errTooLarge) && before != n.writeTracker.fault) {
			n.options.Log.Error("failed to save notification state", "error", n.writeTracker.fault)
		}
	case before != "":
		n.options.Log.Info("saving of notification state recovered")
	}
}

// awaitStored waits until a message is stored, or its write fails or times out. A message that was queued during a write has to
// wait for the following write.
func (n *Notifier) awaitStored(ctx context.Context, name, id string) {
	n.mu.Lock()
	defer n.mu.Unlock()

	for ctx.Err() == nil {
		queued, unstored := n.writeTracker.unstoredByReceiver[name][id]
		if !unstored {
			return
		}

		// After a failed or hanging write the message is sent anyway, because a duplicate is better than no message.
		writeFailed := n.writeTracker.lastTriedVersion >= queued.firstStateVersion
		timeLeft := time.Until(latest(queued.queuedAt, n.writeTracker.lastWriteAt).Add(storeTimeout))
		if writeFailed || timeLeft <= 0 {
			delete(n.writeTracker.unstoredByReceiver[name], id)
			n.count(name, Unstored, 1)
			if !writeFailed {
				n.setStoreFault(errDiskHangs)
			}
			return
		}

		writeEnded := n.writeTracker.writeFinishedSignal
		n.mu.Unlock()
		waitForWake(ctx, writeEnded, timeLeft)
		n.mu.Lock()
	}
}

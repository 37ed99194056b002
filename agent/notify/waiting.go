package notify

import (
	"time"
)

// Waiting describes the pending messages of one receiver.
type Waiting struct {
	Receiver string
	Count    int       // pending messages, plus open incidents that could not be resent
	Since    time.Time // time of the oldest message or failure, or zero if Count is 0
}

// refreshFailures counts the open incidents that could not be resent to a receiver.
type refreshFailures struct {
	count int
	since time.Time
}

// Waiting returns the backlog of every configured receiver, including empty ones.
func (n *Notifier) Waiting() []Waiting {
	n.mu.Lock()
	defer n.mu.Unlock()
	var all []Waiting
	for _, to := range n.generation.to {
		name := to.Settings.Name
		pending, failures := n.state.Receivers[name].Pending, n.refreshFailures[name]
		backlog := Waiting{Receiver: name, Count: len(pending) + failures.count, Since: failures.since}
		for _, m := range pending {
			if backlog.Since.IsZero() || m.Time.Before(backlog.Since) {
				backlog.Since = m.Time
			}
		}
		all = append(all, backlog)
	}
	return all
}

// setRefreshFailures records how many incidents could not be resent in the last round, and since when resending has been failing.
func (n *Notifier) setRefreshFailures(name string, count int, now time.Time) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if count == 0 {
		delete(n.refreshFailures, name)
		return
	}
	since := n.refreshFailures[name].since
	if since.IsZero() {
		since = now
	}
	n.refreshFailures[name] = refreshFailures{count: count, since: since}
}

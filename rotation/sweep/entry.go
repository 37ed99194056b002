package sweep

import (
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// entry is the scheduling state of one job.
type entry struct {
	name        string
	times       Times
	inHostQueue bool // the job is due, and waits in Sweeper.queues for its start
	running     bool
	// notBefore delays the retry of a job whose result could not be stored. The job still counts as due.
	notBefore time.Time
	// idleAt is the last time at which the job had nothing to do. Work that a repair unblocks can be due since before that.
	idleAt time.Time

	inNextRuns heapItem
	inSchedule heapItem
}

func newEntry(name string) *entry {
	e := &entry{name: name}
	e.inNextRuns.entry = e
	e.inSchedule.entry = e
	return e
}

// at returns when the job runs next, or zero if it is not scheduled.
func (e *entry) at() time.Time {
	at := e.times.Due
	if at.IsZero() || (!e.times.Wake.IsZero() && e.times.Wake.Before(at)) {
		at = e.times.Wake
	}
	if at.IsZero() {
		return at
	}
	return clock.Later(at, e.notBefore)
}

func (e *entry) checkDue(now time.Time) bool {
	return !e.times.Due.IsZero() && !e.times.Due.After(now)
}

// earliest returns the earliest non-zero time, or zero if there is none.
func (t Times) earliest() time.Time {
	first := t.Due
	for _, at := range []time.Time{t.Wake, t.Slot} {
		if first.IsZero() || (!at.IsZero() && at.Before(first)) {
			first = at
		}
	}
	return first
}

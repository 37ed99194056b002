package sweep

import (
	"container/heap"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

const notInHeap = -1

// entry is the scheduling state of one job.
type entry struct {
	name    string
	times   Times
	index   int // index in Sweeper.queue, or notInHeap
	queued  bool
	running bool
	// notBefore delays the retry of a job whose result could not be stored. The job still counts as due.
	notBefore time.Time
	earliest  time.Time // sort key in Sweeper.schedule
	scheduled int       // index in Sweeper.schedule, or notInHeap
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

// dueQueue orders entries by the time of their next run.
type dueQueue struct{ entries entryHeap }

func (q *dueQueue) put(e *entry) {
	q.remove(e)
	if !e.at().IsZero() {
		heap.Push(&q.entries, e)
	}
}

func (q *dueQueue) remove(e *entry) {
	if e.index != notInHeap {
		heap.Remove(&q.entries, e.index)
	}
}

func (q *dueQueue) popDue(now time.Time) (*entry, bool) {
	if len(q.entries) == 0 || q.entries[0].at().After(now) {
		return nil, false
	}
	e, ok := heap.Pop(&q.entries).(*entry)
	return e, ok
}

// untilNext returns the time until the next entry is due, at most maxSleep.
func (q *dueQueue) untilNext(now time.Time) time.Duration {
	if len(q.entries) == 0 {
		return maxSleep
	}
	return min(maxSleep, max(0, q.entries[0].at().Sub(now)))
}

type entryHeap []*entry

func (h entryHeap) Len() int           { return len(h) }
func (h entryHeap) Less(i, j int) bool { return h[i].at().Before(h[j].at()) }

func (h entryHeap) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].index, h[j].index = i, j
}

// Push implements heap.Interface.
func (h *entryHeap) Push(x any) {
	if e, ok := x.(*entry); ok {
		e.index = len(*h)
		*h = append(*h, e)
	}
}

// Pop implements heap.Interface.
func (h *entryHeap) Pop() any {
	old := *h
	e := old[len(old)-1]
	e.index = notInHeap
	old[len(old)-1] = nil
	*h = old[:len(old)-1]
	return e
}

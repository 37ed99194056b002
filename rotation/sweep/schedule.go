package sweep

import (
	"container/heap"
	"time"
)

// schedule is a heap of entries, ordered by the earliest of their Times. It lets Due and Backlog find due entries without scanning all
// entries. Unlike dueQueue, it keeps an entry while the entry's job is waiting or running.
type schedule struct{ entries scheduleHeap }

func (s *schedule) put(e *entry, times Times) {
	s.remove(e)
	if e.earliest = times.earliest(); !e.earliest.IsZero() {
		heap.Push(&s.entries, e)
	}
}

func (s *schedule) remove(e *entry) {
	if e.scheduled != notInHeap {
		heap.Remove(&s.entries, e.scheduled)
	}
}

// upTo returns the names of the entries whose earliest time has been reached, in any order. It skips heap subtrees that lie in the future.
func (s *schedule) upTo(now time.Time) []string {
	var names []string
	for next := []int{0}; len(next) > 0; {
		at := next[len(next)-1]
		next = next[:len(next)-1]
		if at >= len(s.entries) || s.entries[at].earliest.After(now) {
			continue
		}
		names = append(names, s.entries[at].name)
		next = append(next, 2*at+1, 2*at+2)
	}
	return names
}

// earliest returns the earliest non-zero time, or zero if there is none.
func (t Times) earliest() time.Time {
	first := t.Due
	for _, at := range []time.Time{t.Wake, t.Slot} {
		if first.IsZero() || !at.IsZero() && at.Before(first) {
			first = at
		}
	}
	return first
}

// Due returns the names of the jobs for which any of Times.Due, Times.Wake and Times.Slot has been reached.
func (s *Sweeper) Due(now time.Time) []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.handleClockStep(now)
	return s.schedule.upTo(now)
}

type scheduleHeap []*entry

func (h scheduleHeap) Len() int           { return len(h) }
func (h scheduleHeap) Less(i, j int) bool { return h[i].earliest.Before(h[j].earliest) }

func (h scheduleHeap) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].scheduled, h[j].scheduled = i, j
}

// Push implements heap.Interface.
func (h *scheduleHeap) Push(x any) {
	if e, ok := x.(*entry); ok {
		e.scheduled = len(*h)
		*h = append(*h, e)
	}
}

// Pop implements heap.Interface.
func (h *scheduleHeap) Pop() any {
	old := *h
	e := old[len(old)-1]
	e.scheduled = notInHeap
	old[len(old)-1] = nil
	*h = old[:len(old)-1]
	return e
}

package sweep

import (
	"container/heap"
	"time"
)

// A heapItem is an entry's place in one timeHeap.
type heapItem struct {
	entry *jobState
	dueAt time.Time // zero while the item is not in the heap
	index int
}

// A timeHeap orders entries by a time, earliest first.
type timeHeap []*heapItem

// set moves item to the given time. A zero time removes the item.
func (h *timeHeap) set(item *heapItem, at time.Time) {
	if !item.dueAt.IsZero() {
		heap.Remove(h, item.index)
	}
	item.dueAt = at
	if !at.IsZero() {
		heap.Push(h, item)
	}
}

func (h *timeHeap) remove(item *heapItem) { h.set(item, time.Time{}) }

// popDue removes and returns the first entry, if its time has been reached.
func (h *timeHeap) popDue(now time.Time) (*jobState, bool) {
	if len(*h) == 0 || (*h)[0].dueAt.After(now) {
		return nil, false
	}
	first := (*h)[0]
	h.remove(first)
	return first.entry, true
}

// untilNext returns the time until the first entry is due, at most maxSleep.
func (h timeHeap) untilNext(now time.Time) time.Duration {
	if len(h) == 0 {
		return maxSleep
	}
	return min(maxSleep, max(0, h[0].dueAt.Sub(now)))
}

// namesDueBy returns the names of the entries whose time has been reached, in any order. It skips subtrees that lie in the future.
func (h timeHeap) namesDueBy(now time.Time) []string {
	var names []string
	for next := []int{0}; len(next) > 0; {
		i := next[len(next)-1]
		next = next[:len(next)-1]
		if i >= len(h) || h[i].dueAt.After(now) {
			continue
		}
		names = append(names, h[i].entry.name)
		next = append(next, 2*i+1, 2*i+2)
	}

	return names
}

func (h timeHeap) Len() int           { return len(h) }
func (h timeHeap) Less(i, j int) bool { return h[i].dueAt.Before(h[j].dueAt) }

func (h timeHeap) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].index = i
	h[j].index = j
}

// Push implements heap.Interface.
func (h *timeHeap) Push(x any) {
	if item, ok := x.(*heapItem); ok {
		item.index = len(*h)
		*h = append(*h, item)
	}
}

// Pop implements heap.Interface.
func (h *timeHeap) Pop() any {
	old := *h
	item := old[len(old)-1]
	old[len(old)-1] = nil
	*h = old[:len(old)-1]
	return item
}

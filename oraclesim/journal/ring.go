package journal

import "slices"

// maxLogged is the maximum number of entries in each log. It bounds the memory of a simulator that runs for weeks. A full log takes a
// few megabytes, and covers any test or hours of one request per second.
const maxLogged = 10_000

// Ring keeps the newest maxLogged entries.
type Ring[T any] struct {
	entries []T
	oldest  int // index of the oldest entry
}

// Add appends an entry, or overwrites the oldest entry if the ring is full.
func (r *Ring[T]) Add(entry T) {
	if len(r.entries) < maxLogged {
		r.entries = append(r.entries, entry)
		return
	}
	r.entries[r.oldest] = entry
	r.oldest = (r.oldest + 1) % maxLogged
}

// All returns a copy of the entries, oldest first, or nil if there are none.
func (r *Ring[T]) All() []T { return slices.Concat(r.entries[r.oldest:], r.entries[:r.oldest]) }

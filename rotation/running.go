package rotation

import "sync"

// runningCounter counts the work that this process is running, by a key such as an integration's name. Its zero value is ready for
// concurrent use.
type runningCounter[K comparable] struct {
	mu    sync.Mutex
	byKey map[K]int
}

// has reports whether any work with this key is running.
func (r *runningCounter[K]) has(key K) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.byKey[key] > 0
}

// begin marks work as running until end is called.
func (r *runningCounter[K]) begin(key K) (end func()) {
	r.mu.Lock()
	defer r.mu.Unlock()

	if r.byKey == nil {
		r.byKey = map[K]int{}
	}
	r.byKey[key]++

	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.byKey[key]--
		if r.byKey[key] == 0 {
			delete(r.byKey, key)
		}
	}
}

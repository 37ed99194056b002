package rotation

import "sync"

// runningCheckCounter counts the password checks that this process is running. Its zero value is ready for concurrent use.
type runningCheckCounter struct {
	mu            sync.Mutex
	byIntegration map[string]int // the number of running checks; a pair can have one for each account
}

// has reports whether a password of the integration is being checked.
func (r *runningCheckCounter) has(name string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.byIntegration[name] > 0
}

// begin marks a check as running until end is called.
func (r *runningCheckCounter) begin(name string) (end func()) {
	r.mu.Lock()
	defer r.mu.Unlock()

	if r.byIntegration == nil {
		r.byIntegration = map[string]int{}
	}
	r.byIntegration[name]++

	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.byIntegration[name]--
		if r.byIntegration[name] == 0 {
			delete(r.byIntegration, name)
		}
	}
}

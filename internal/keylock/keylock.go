// Package keylock provides per-key locks that respect context cancellation.
package keylock

import (
	"context"
	"fmt"
	"sync"
)

// Locks is a set of mutexes, one for each key. The zero value is ready to use.
type Locks[Key comparable] struct {
	mu    sync.Mutex
	locks map[Key]*lock
}

// A lock uses a channel of capacity one, so that a context can cancel the wait.
type lock struct {
	slot  chan struct{}
	users int
}

// Lock locks key. It returns an error if ctx is done first.
func (l *Locks[Key]) Lock(ctx context.Context, key Key) (unlock func(), err error) {
	l.mu.Lock()
	held, found := l.locks[key]
	if !found {
		if l.locks == nil {
			l.locks = map[Key]*lock{}
		}
		held = &lock{slot: make(chan struct{}, 1)}
		l.locks[key] = held
	}

	held.users++
	l.mu.Unlock()
	select {
	case held.slot <- struct{}{}:
		return func() {
			<-held.slot
			l.leave(key, held)
		}, nil
	case <-ctx.Done():
		l.leave(key, held)
		return nil, fmt.Errorf("wait for others that hold the same lock: %w", context.Cause(ctx))
	}
}

func (l *Locks[Key]) leave(key Key, held *lock) {
	l.mu.Lock()
	defer l.mu.Unlock()
	held.users--
	if held.users == 0 {
		delete(l.locks, key)
	}
}

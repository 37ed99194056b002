package store_test

import (
	"slices"
	"sync"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// opLog records storage operations.
type opLog struct {
	mu  sync.Mutex
	ops []mounttest.Op
}

// record is a mounttest.Hook that records an operation and applies it.
func (l *opLog) record(op *mounttest.Op) error {
	l.mu.Lock()
	l.ops = append(l.ops, *op)
	l.mu.Unlock()
	return op.Do()
}

// take returns the recorded operations, and clears the log.
func (l *opLog) take() []mounttest.Op {
	l.mu.Lock()
	defer l.mu.Unlock()
	ops := l.ops
	l.ops = nil
	return ops
}

// takeReads returns, sorted, the keys with a prefix that were read, and clears the log.
func (l *opLog) takeReads(prefix string) []string {
	var keys []string
	for _, op := range l.take() {
		if op.Is(mounttest.Get, prefix) {
			keys = append(keys, op.Key)
		}
	}
	slices.Sort(keys)
	return keys
}

// newLoggedStorage returns an empty storage without a hook, and the log of the operations that take effect in it.
func newLoggedStorage() (*mounttest.Storage, *opLog) {
	log := &opLog{}
	return mounttest.NewStorage(mounttest.NewStorage(nil, log.record), nil), log
}

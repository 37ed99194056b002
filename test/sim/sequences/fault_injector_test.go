//go:build sim

package sequences_test

import (
	"sync"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// A processFault is a failure of a process at one of its storage operations or calls to Oracle.
type processFault string

const (
	noFault                processFault = ""
	dieBefore              processFault = "the process dies before it"
	dieAfter               processFault = "the process dies after it"
	writeLost              processFault = "the write is lost and fails"
	writeFailsAfterStoring processFault = "the write is made and fails"
	suspendBefore          processFault = "a signal stops the process before it"
	suspendAfter           processFault = "a signal stops the process after it"
)

// A faultInjector is the mount's storage as one process sees it, and injects that process's faults. Once the process is dead, all
// its operations fail. What it has stored remains.
type faultInjector struct {
	*mounttest.Storage
	onPut     func(entry *logical.StorageEntry) // called with each entry just before it is written
	suspended chan struct{}                     // closed when a signal suspends the process

	mu         sync.Mutex
	armed      processFault
	left       int // operations until the fault
	dead       bool
	demoted    bool          // another process is active, so writes fail
	gate       chan struct{} // closed when the process resumes; nil unless it is suspended
	injected   int           // the number of faults so far
	suspension suspension
}

func newFaultInjector(storage logical.Storage, seen func(*logical.StorageEntry)) *faultInjector {
	d := &faultInjector{onPut: seen, suspended: make(chan struct{})}
	d.Storage = mounttest.NewStorage(storage, d.do)
	return d
}

// arm schedules a fault for the n-th operation from now, counting only the operations that the fault applies to.
func (d *faultInjector) arm(what processFault, n int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.armed, d.left = what, n
}

// kill ends the process, even if it is suspended.
func (d *faultInjector) kill() {
	d.mu.Lock()
	d.dead = true
	d.mu.Unlock()
	d.resume(true)
}

func (d *faultInjector) isDead() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.dead
}

func (d *faultInjector) state() (injected int, armed bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.injected, d.armed != noFault
}

// next counts an operation and returns the fault that hits it, if any. It blocks while the process is suspended.
func (d *faultInjector) next(of operationKind) (processFault, error) {
	d.mu.Lock()
	defer d.mu.Unlock()

	for d.gate != nil {
		d.mu.Unlock()
		d.wait()
		d.mu.Lock()
	}

	switch {
	case d.dead:
		return noFault, mounttest.ErrStorage
	case d.demoted && of == opWrite:
		return noFault, mounttest.ErrStorage
	case !d.armed.appliesTo(of):
		return noFault, nil
	}

	d.left--
	if d.left > 0 {
		return noFault, nil
	}
	met := d.armed
	d.armed = noFault
	d.injected++

	switch met {
	case dieBefore, dieAfter:
		d.dead = true
	case suspendBefore, suspendAfter:
		d.gate = make(chan struct{})
		close(d.suspended)
	case noFault, writeLost, writeFailsAfterStoring:
	}

	if met == dieBefore || met == writeLost {
		return met, mounttest.ErrStorage
	}
	return met, nil
}

// An operationKind is a kind of operation that a fault can apply to.
type operationKind int

const (
	opRead operationKind = iota
	opWrite
	opCall
)

func (t processFault) appliesTo(of operationKind) bool {
	switch t {
	case writeLost, writeFailsAfterStoring:
		return of == opWrite
	case dieBefore, dieAfter:
		return of != opCall
	case suspendBefore, suspendAfter:
		return true
	case noFault:
	}
	return false
}

// do runs an operation, and injects the fault that is due before or after it.
func (d *faultInjector) do(op *mounttest.Op) error {
	of := opRead
	if op.IsWrite() {
		of = opWrite
	}

	met, err := d.next(of)
	if err != nil {
		return err
	}
	if met == suspendBefore {
		d.wait()
		if d.isDead() || of == opWrite && d.isDemoted() {
			return mounttest.ErrStorage
		}
	}

	if err := op.Ctx.Err(); err != nil { // Vault's storage does the same
		return err
	}
	if op.Kind == mounttest.Put {
		d.onPut(op.Entry)
	}
	if err := op.Do(); err != nil {
		return err
	}

	switch met {
	case suspendAfter:
		d.wait()
	case dieAfter, writeFailsAfterStoring:
		return mounttest.ErrStorage
	case noFault, suspendBefore, dieBefore, writeLost:
	}
	return nil
}

package mounttest

import (
	"fmt"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// Soaking reports whether this is a long run, as in make soak. An ordinary run skips most repetitions.
func Soaking() bool { return os.Getenv("RAPID_CHECKS") != "" }

// Fault is a failure that a test injects at one point of a run.
type Fault string

// The faults of storage.
const (
	NoFault              Fault = ""
	WriteFails           Fault = "the write fails"
	WriteAppliedButFails Fault = "the write is made and fails"
	CrashBeforeWrite     Fault = "the process dies before the write"
	CrashAfterWrite      Fault = "the process dies after the write"
	ReadFails            Fault = "a read fails"
)

// WriteFaults returns the faults that can hit a write.
func WriteFaults() []Fault {
	return []Fault{WriteFails, WriteAppliedButFails, CrashBeforeWrite, CrashAfterWrite}
}

// ProcessStorage is the mount's storage as one process sees it. Once the process is dead, all its operations fail, and its Client
// sends none of its requests. What it has stored remains in Inner. It uses the hook of its Storage, so do not call SetHook.
type ProcessStorage struct {
	*Storage

	mu      sync.Mutex
	onWrite func(key string)
	fault   Fault
	left    int // operations until the fault
	dead    bool
	fired   bool
}

// NewProcessStorage wraps inner for a new process. onWrite is passed to OnWrite.
func NewProcessStorage(inner logical.Storage, onWrite func(key string)) *ProcessStorage {
	p := &ProcessStorage{onWrite: onWrite}
	p.Storage = NewStorage(inner, p.intercept)
	return p
}

// OnWrite sets a function that is called after every write that took effect. It may be nil.
func (p *ProcessStorage) OnWrite(f func(key string)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.onWrite = f
}

// Arm injects a fault at the n-th write from now, or, for ReadFails, at the n-th Get.
func (p *ProcessStorage) Arm(fault Fault, n int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.fault, p.left, p.fired = fault, n, false
}

// IsArmed reports whether a fault is yet to happen.
func (p *ProcessStorage) IsArmed() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.fault != NoFault
}

// Disarm cancels the fault, and reports whether it has happened.
func (p *ProcessStorage) Disarm() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.fault = NoFault
	return p.fired
}

// Kill ends the process at once.
func (p *ProcessStorage) Kill() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.dead = true
}

// IsDead reports whether the process has ended.
func (p *ProcessStorage) IsDead() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.dead
}

// faultFor counts an operation, and returns the fault that hits it.
func (p *ProcessStorage) faultFor(op *Op) Fault {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.dead {
		return CrashBeforeWrite
	}
	if p.fault == NoFault || op.Kind == List || (op.Kind == Get) != (p.fault == ReadFails) {
		return NoFault
	}

	p.left--
	if p.left > 0 {
		return NoFault
	}
	fault := p.fault
	p.fault, p.fired = NoFault, true
	p.dead = fault == CrashBeforeWrite || fault == CrashAfterWrite
	return fault
}

func (p *ProcessStorage) intercept(op *Op) error {
	fault := p.faultFor(op)
	if fault == WriteFails || fault == CrashBeforeWrite || fault == ReadFails {
		return ErrStorage
	}
	if err := op.Do(); err != nil {
		return err
	}

	p.mu.Lock()
	onWrite := p.onWrite
	p.mu.Unlock()
	if onWrite != nil && op.IsWrite() {
		onWrite(op.Key)
	}
	if fault != NoFault {
		return ErrStorage
	}
	return nil
}

// ForEachCrashPoint crashes the process before and after each storage operation of act. For each such point it calls arrange and act
// on a new mount, restarts the engine, and calls check. It makes the test parallel.
func ForEachCrashPoint(t *testing.T, arrange, act func(*Mount), check func(m *Mount, point string)) {
	t.Helper()
	t.Parallel()
	points := 0
	for n := 1; ; n++ {
		reached := false
		for _, applied := range []bool{false, true} {
			m := NewDirectoryMount(t, oraclesim.Switches{}, "")
			arrange(m)
			crash := &FailNth{N: n, Reads: true, Applied: applied, Forever: true}
			storage := m.WrapStorage(crash.Hook)
			act(m)
			m.Storage = storage.Inner
			m.Sim.Pod().ResetLogs()
			if !crash.Reached() {
				continue
			}

			reached = true
			points++
			m.SkipTime(10 * time.Minute) // a login whose answer nobody stored can no longer arrive
			check(m, fmt.Sprintf("at operation %d, applied %v", n, applied))
		}

		if !reached {
			break
		}
	}

	if points < 10 {
		t.Errorf("only %d points were tried", points)
	}
}

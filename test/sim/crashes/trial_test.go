package crashes_test

import (
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// A trial is one mount and a pod in fake time. The storage and the pod outlive the mount's processes.
type trial struct {
	*mounttest.Mount // the current process
	way              mounttest.RotationMode
	began            time.Time
	fullPace         bool // long waits keep the default pace

	base    logical.Storage // shared by all processes
	disk    *mounttest.ProcessStorage
	late    sync.WaitGroup // delayed requests and suspended processes
	delayed atomic.Int32   // the requests that deliverLate has yet to deliver

	mu              sync.Mutex
	passwords       map[string][]string // by user: every password that it may have
	locked          bool                // the test locks accounts on purpose
	byHand          string              // a password that was set in Oracle, which Vault cannot know
	sent            []string            // the distinct passwords that any process has asked Oracle to set
	needsCountReset bool                // the message advises count_reset=true
	armed           *networkFault       // the network fault that has not happened yet
	faultHit        bool                // the network fault has happened
	failures        []string            // the broken promises
	// before and after are called around each call to Oracle by any process, in the calling goroutine. before may block.
	before, after hook
}

// A hook receives a call, and the storage of the process that makes it.
type hook func(disk *mounttest.ProcessStorage, call *mounttest.Call)

// newTrial returns a trial with an empty storage and a pod without users.
func newTrial(t *testing.T, w mounttest.RotationMode, switches oraclesim.Switches) *trial {
	t.Helper()
	tr := &trial{way: w, began: time.Now(), passwords: map[string][]string{}}
	tr.setHooks(nil, nil)
	tr.base = &logical.InmemStorage{}
	tr.Mount = &mounttest.Mount{T: t, Sim: mounttest.NewPod(t, switches), Storage: tr.base}
	t.Cleanup(tr.end)
	return tr
}

// restart starts a new process on the trial's storage, with its sweep, and makes it the current one.
func (tr *trial) restart() {
	tr.T.Helper()
	disk := mounttest.NewProcessStorage(tr.base, func(string) { tr.checkInvariants("after a write") })
	tr.disk = disk
	tr.Mount = &mounttest.Mount{T: tr.T, Sim: tr.Sim, Storage: disk, Sweeps: true, Hook: func(call *mounttest.Call) { tr.send(disk, call) }}
	tr.Restart()
	synctest.Wait()
}

// setHooks sets the functions that are called before and after each call to Oracle. Either may be nil.
func (tr *trial) setHooks(before, after hook) {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	nothing := func(*mounttest.ProcessStorage, *mounttest.Call) {}
	tr.before, tr.after = before, after
	if before == nil {
		tr.before = nothing
	}
	if after == nil {
		tr.after = nothing
	}
}

func (tr *trial) hooks() (before, after hook) {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	return tr.before, tr.after
}

// kill ends the process at once. It stores and sends nothing more.
func (tr *trial) kill() {
	tr.disk.Kill()
	tr.stop()
}

// stop ends the process as Vault does, and checks that this takes at most a second.
func (tr *trial) stop() {
	began := time.Now()
	tr.Stop()
	if took := time.Since(began); took > time.Second {
		tr.failf("the process took %v to end", took)
	}
}

// revive starts a new process if the current one has died.
func (tr *trial) revive() {
	if tr.disk.IsDead() {
		tr.kill()
		time.Sleep(3 * time.Second)
		tr.restart()
	}
}

// advance lets time pass, replaces a process that dies meanwhile, and checks the invariants.
func (tr *trial) advance(d time.Duration) {
	if tr.way != mounttest.ThroughDomain || tr.fullPace || tr.hasFault() {
		tr.sleep(d)
	} else {
		mounttest.Idle(d, tr.sleep, func(pace mounttest.Pace) { tr.Put("config", pace.Config()) })
	}
	tr.checkInvariants("in time")
}

// hasFault reports whether a fault lasts, or is yet to happen.
func (tr *trial) hasFault() bool {
	return mounttest.HasFault(tr.pod()) || tr.disk.IsArmed() || tr.disk.IsDead() || tr.delayed.Load() > 0
}

// sleep lets time pass, and replaces a process that dies meanwhile.
func (tr *trial) sleep(d time.Duration) {
	for end := time.Now().Add(d); time.Now().Before(end); {
		time.Sleep(min(time.Until(end), max(d/4, time.Minute)))
		synctest.Wait()
		tr.revive()
	}
}

// end waits for delayed work, and stops the process.
func (tr *trial) end() {
	tr.late.Wait()
	tr.stop()
}

// recordSent remembers a password that Oracle is asked to set.
func (tr *trial) recordSent(password string) {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	if !slices.Contains(tr.sent, password) {
		tr.sent = append(tr.sent, password)
	}
}

// recordPossible remembers a password that the user may get. Call it before Oracle can set the password, because the invariants may be
// checked at any instant.
func (tr *trial) recordPossible(username, password string) {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	if !slices.Contains(tr.passwords[username], password) {
		tr.passwords[username] = append(tr.passwords[username], password)
	}
}

// addUser adds a user to the pod, and remembers its password.
func (tr *trial) addUser(u oraclesim.User) {
	tr.T.Helper()
	mounttest.Must(tr.T, tr.pod().AddUser(u))
	tr.passwords[u.Name] = append(tr.passwords[u.Name], u.Password)
}

// setByHand sets a password in Oracle without telling Vault.
func (tr *trial) setByHand(username, password string) {
	tr.T.Helper()
	tr.recordPossible(username, password)

	tr.mu.Lock()
	defer tr.mu.Unlock()
	mounttest.Must(tr.T, tr.pod().SetPassword(username, password))
	tr.byHand = password
}

func (tr *trial) pod() *oraclesim.Pod { return tr.Sim.Pod() }

// live returns the user's password in Oracle, or "" if the test does not know it.
func (tr *trial) live(username string) string { return tr.livePasswords()[username].text }

// A livePassword is a user's password in Oracle.
type livePassword struct {
	text   string
	byHand bool // Vault cannot know it
}

// livePasswords returns the passwords in Oracle by user, without those that the test does not know.
func (tr *trial) livePasswords() map[string]livePassword {
	tr.mu.Lock()
	defer tr.mu.Unlock()

	live := map[string]livePassword{}
	for username, passwords := range tr.passwords {
		for _, password := range passwords {
			if tr.pod().HasPassword(username, password) {
				live[username] = livePassword{text: password, byHand: password == tr.byHand}
				break
			}
		}
	}
	return live
}

package rotation_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// modes lists the ways in which a password is rotated.
var modes = []mounttest.RotationMode{fusion, domain, self, pair, domainPair, directoryUser}

// foreignPassword is set in Oracle by somebody who does not tell the engine.
const foreignPassword = "Foreign-Horse-4"

// A tracer is a fixture that records what its processes send to Oracle, and lets a test act at each point of their work.
type tracer struct {
	*fixture
	process *process // the process that was started last
	events  *mounttest.Bus

	// fixture.mu guards these.
	trace    []string       // the user's logins and password changes, the pings, and the time between them
	tracedAt time.Time      // of the last item of trace
	writes   map[string]int // by ledger key
	// editStatus, if not nil, removes from a directory's answers what the simulator always shows.
	editStatus func(*oracle.UserStatus)
}

// runTraced calls test with a password that has logged in and is two hours old. No check or rotation is scheduled.
func runTraced(t *testing.T, mode mounttest.RotationMode, test func(t *testing.T, f *tracer)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		switches := oraclesim.Switches{PasswordHistory: 1, LockDuration: 24 * time.Hour}
		f := &tracer{fixture: newFixture(t, mode, switches), events: &mounttest.Bus{}, writes: map[string]int{}}
		f.policy = "rotating" // the directory of an integration keeps the default budgets
		f.Stop()
		f.startProcess()
		f.setPolicy(fields{"check_period": "30d"})
		f.configure()
		f.reset()
		test(t, f)
		f.assertLivePasswordStored()
	})
}

func (f *tracer) write(path string, data fields) *logical.Response {
	f.t.Helper()
	return f.Put(path, data)
}

// wait lets hours pass in which the test does nothing.
func (f *tracer) wait(d time.Duration) {
	if usesDomain(f.mode) {
		f.Idle(d)
	} else {
		f.Advance(d)
	}
}

// reset lets two hours pass and clears the trace. It names the password that the next rotation replaces "old", and the one that a pair
// serves meanwhile "other".
func (f *tracer) reset() {
	f.wait(2 * time.Hour)
	entry := f.entry()
	rotating := cmp.Or(entry.Standby, &entry.PasswordsEntry)
	f.takeTrace()
	f.mu.Lock()
	defer f.mu.Unlock()
	f.user = rotating.Username
	f.drawn = 0
	f.names[entry.Password.Reveal()] = "other"
	f.names[rotating.Password.Reveal()] = "old"
}

// scheduleRotation makes a scheduled rotation due.
func (f *tracer) scheduleRotation() { f.setPolicy(fields{"rotation_period": "2h"}) }

func (f *tracer) setName(password, name string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.names[password] = name
}

// record adds an item to the trace.
func (f *tracer) record(format string, args ...any) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if gap := time.Since(f.tracedAt); gap > 0 && len(f.trace) > 0 {
		f.trace = append(f.trace, gap.String())
	}
	f.trace = append(f.trace, fmt.Sprintf(format, args...))
	f.tracedAt = time.Now()
}

// takeTrace returns the trace as one line, and clears it.
func (f *tracer) takeTrace() string {
	f.mu.Lock()
	defer f.mu.Unlock()
	line := strings.Join(f.trace, ", ")
	f.trace = nil
	return line
}

// entry returns the stored integration, or the stored directory's passwords and rotation in the same form.
func (f *tracer) entry() (entry store.IntegrationEntry) {
	if f.mode != directoryUser {
		f.load(f.key, &entry)
		return entry
	}
	var d store.DirectoryEntry
	f.load(f.key, &d)
	return store.IntegrationEntry{PasswordsEntry: d.Passwords(), Rotation: d.Rotation}
}

// assertLivePasswordStored fails if the user's password in Oracle is nowhere in storage, unless somebody else has set it.
func (f *tracer) assertLivePasswordStored() {
	entry := f.entry()
	passwords := entry.PasswordsEntry
	if entry.Standby != nil && entry.Standby.Username == f.user {
		passwords = *entry.Standby
	}
	known := []string{foreignPassword, passwords.Password.Reveal(), passwords.PreviousPassword.Reveal()}
	for _, candidate := range passwords.Candidates {
		known = append(known, candidate.Password.Reveal())
	}

	if progress := entry.Rotation.Progress; progress != nil {
		known = append(known, progress.Password.Reveal())
	}
	if !slices.ContainsFunc(known, func(password string) bool { return f.pod.HasPassword(f.user, password) }) {
		f.t.Errorf("the password of %s in Oracle is not stored: %s", f.user, f.state())
	}
}

// Faults of the simulator, named after their effect on a request.
var (
	breaksRules  = oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 400, Body: oraclesim.BodyADF, AfterLogin: true}
	unauthorized = oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 401}
	notFound     = oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 404}
	hangs        = oraclesim.Fault{Kind: oraclesim.FaultHang}
)

// failChanges returns an action that applies the faults to the next requests that change a password, one to each.
func failChanges(faults ...oraclesim.Fault) action {
	return func(f *tracer) {
		for _, fault := range faults {
			fault.Count = 1
			f.failChanges(fault)
		}
	}
}

// failRequests returns an action that applies the fault to all requests.
func failRequests(fault oraclesim.Fault) action {
	return func(f *tracer) { f.must(f.pod.Inject(fault)) }
}

// An action changes the pod or the mount of a scenario.
type action func(*tracer)

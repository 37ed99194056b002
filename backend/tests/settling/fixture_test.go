// Package settling_test tests how a rotation ends: after each answer that Oracle can give, after a request without an answer, and
// when a second process takes over.
package settling_test

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// mode says whose password is rotated, and who sets it.
type mode string

const (
	fusion      mode = "fusion"
	domain      mode = "domain"
	selfManaged mode = "self-managed"
	fusionPair  mode = "fusion pair"
	domainPair  mode = "domain pair"
	directory   mode = "directory" // the own password of a Fusion directory
)

var modes = []mode{fusion, domain, selfManaged, fusionPair, domainPair, directory}

func (m mode) usesDomain() bool { return m == domain || m == domainPair }

func (m mode) isPair() bool { return m == fusionPair || m == domainPair }

// foreignPassword is set in Oracle by somebody who does not tell the engine.
const foreignPassword = "Foreign-Horse-4"

type fields = map[string]any

// fixture is a simulated pod, a mount's storage and the processes that use both. It uses no socket, so it runs in fake time.
type fixture struct {
	*process // the process that was started last

	t       *testing.T
	mode    mode
	pod     *oraclesim.Pod
	sim     *oraclesim.Server
	storage *logical.InmemStorage
	events  *mounttest.Bus

	user string // whose password the next rotation changes
	key  string // the storage key of that password

	mu        sync.Mutex
	trace     []string          // the user's logins and password changes, the pings, and the time between them
	tracedAt  time.Time         // of the last item of trace
	names     map[string]string // short names of the passwords
	generated int               // how many of the names are new1, new2 and so on
	writes    map[string]int    // by ledger key
	// editStatus, if not nil, removes from a directory's answers what the simulator always shows.
	editStatus func(*oracle.UserStatus)
}

// run calls test in fake time, with a password that has logged in and is two hours old. No check or rotation is scheduled.
func run(t *testing.T, m mode, test func(t *testing.T, f *fixture)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		sim := mounttest.NewPod(t, oraclesim.Switches{PasswordHistory: 1, LockDuration: 24 * time.Hour}, mounttest.Users()...)
		f := &fixture{t: t, mode: m, sim: sim, pod: sim.Pod(), storage: &logical.InmemStorage{}, names: map[string]string{}, writes: map[string]int{}}
		f.events = &mounttest.Bus{}
		f.key = "integration/gl"
		if m == directory {
			f.key = "directory/idm"
		}
		f.start()
		f.configure()
		f.reset()
		test(t, f)
		f.assertLivePasswordStored()
	})
}

func (f *fixture) configure() {
	mounttest.Must(f.t, f.pod.SetIdentityAdmin(mounttest.User, f.mode == selfManaged))
	f.write("config", fields{"allowed_hosts": "localhost"})
	f.write("policies/rotating", fields{"check_period": "30d"})

	idm := f.FusionFields(nil)
	if f.mode.usesDomain() {
		idm = f.DomainFields(nil)
	}
	gl := f.Fields(fields{"policy": "rotating"})
	if f.mode.isPair() {
		gl["standby_username"] = mounttest.StandbyUser
		gl["standby_password"] = mounttest.StandbyPassword
	}
	switch f.mode {
	case directory:
		f.write("directories/idm", mounttest.Merge(idm, fields{"policy": "rotating"}))
	case selfManaged:
		f.write("integrations/gl", mounttest.Merge(gl, fields{"self_managed": true, "accept_broad_privilege": true}))
	default:
		f.write("directories/idm", idm)
		f.write("integrations/gl", mounttest.Merge(gl, fields{"directory": "idm"}))
	}
}

// reset lets two hours pass and clears the trace. It names the password that the next rotation replaces "old", and the one that a pair
// serves meanwhile "other".
func (f *fixture) reset() {
	time.Sleep(2 * time.Hour)
	synctest.Wait()
	entry := f.entry()
	rotating := cmp.Or(entry.Standby, &entry.PasswordsEntry)
	f.takeTrace()
	f.mu.Lock()
	defer f.mu.Unlock()
	f.user = rotating.Username
	f.generated = 0
	f.names[entry.Password] = "other"
	f.names[rotating.Password] = "old"
}

// path returns the API path of "status", "rotate" or "reconcile" for the integration or directory that rotates.
func (f *fixture) path(noun string) string {
	switch {
	case f.mode != directory:
		return noun + "/gl"
	case noun == "status":
		return "directories/idm"
	}
	return "directories/idm/" + noun
}

func (f *fixture) setPolicy(changes fields) {
	f.Ok(logical.PatchOperation, "policies/rotating", changes)
}

// scheduleRotation makes a scheduled rotation due.
func (f *fixture) scheduleRotation() { f.setPolicy(fields{"rotation_period": "2h"}) }

// name returns the short name of a password. Unknown passwords are called new1, new2 and so on.
func (f *fixture) name(password string) string {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.names[password] == "" {
		f.generated++
		f.names[password] = fmt.Sprint("new", f.generated)
	}
	return f.names[password]
}

func (f *fixture) setName(password, name string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.names[password] = name
}

// record adds an item to the trace.
func (f *fixture) record(format string, args ...any) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if gap := time.Since(f.tracedAt); gap > 0 && len(f.trace) > 0 {
		f.trace = append(f.trace, gap.String())
	}
	f.trace = append(f.trace, fmt.Sprintf(format, args...))
	f.tracedAt = time.Now()
}

// takeTrace returns the trace as one line, and clears it.
func (f *fixture) takeTrace() string {
	f.mu.Lock()
	defer f.mu.Unlock()
	line := strings.Join(f.trace, ", ")
	f.trace = nil
	return line
}

// entry returns the stored integration, or the stored directory's passwords and rotation in the same form.
func (f *fixture) entry() (entry store.IntegrationEntry) {
	if f.mode != directory {
		f.load(f.key, &entry)
		return entry
	}
	var d store.DirectoryEntry
	f.load(f.key, &d)
	return store.IntegrationEntry{PasswordsEntry: d.Passwords(), Rotation: d.Rotation}
}

// load decodes a stored value, if there is one. Any goroutine may call it.
func (f *fixture) load(key string, value any) {
	stored, err := f.storage.Get(context.Background(), key)
	if stored != nil {
		err = stored.DecodeJSON(value)
	}
	if err != nil {
		f.t.Errorf("read %s: %v", key, err)
	}
}

// edit changes a stored value without telling any process.
func (f *fixture) edit(key string, change func(stored fields)) {
	var stored fields
	f.load(key, &stored)
	change(stored)
	entry, err := logical.StorageEntryJSON(key, stored)
	mounttest.Must(f.t, err)
	mounttest.Must(f.t, f.storage.Put(context.Background(), entry))
}

// ledger returns the user's stored login ledger and its key.
func (f *fixture) ledger() (account.Ledger, string) {
	keys, err := logical.CollectKeysWithPrefix(context.Background(), f.storage, "ledger/")
	mounttest.Must(f.t, err)
	for _, key := range keys {
		entry, err := f.storage.Get(context.Background(), key)
		mounttest.Must(f.t, err)
		if id, ledger, _ := mounttest.DecodeLedger(entry); mounttest.UserOf(id) == f.user {
			return ledger, key
		}
	}
	f.t.Fatalf("%s has no ledger", f.user)
	return account.Ledger{}, ""
}

// editLedger changes the user's stored login ledger without telling any process.
func (f *fixture) editLedger(change func(account.Ledger) account.Ledger) {
	ledger, key := f.ledger()
	f.edit(key, func(stored fields) { stored["ledger"] = change(ledger) })
}

// assertLivePasswordStored fails if the user's password in Oracle is nowhere in storage, unless somebody else has set it.
func (f *fixture) assertLivePasswordStored() {
	entry := f.entry()
	passwords := entry.PasswordsEntry
	if entry.Standby != nil && entry.Standby.Username == f.user {
		passwords = *entry.Standby
	}
	known := []string{foreignPassword, passwords.Password, passwords.Previous}
	for _, candidate := range passwords.Candidates {
		known = append(known, candidate.Password)
	}
	if progress := entry.Rotation.Progress; progress != nil {
		known = append(known, progress.Password)
	}
	if !slices.ContainsFunc(known, func(password string) bool { return f.pod.HasPassword(f.user, password) }) {
		f.t.Errorf("the password of %s in Oracle is not stored: %s", f.user, f.state())
	}
}

// state describes what is stored, such as "unresolved new1 (outcome_unknown): old". It gives the phase with the rotation's password, the
// last error, the served password, and then a pair's standby. A password that has not logged in has a "?". After "was" comes the previous
// password, and after "or" one that Oracle may still set.
func (f *fixture) state() string {
	entry := f.entry()
	text := string(entry.Rotation.Phase())
	if progress := entry.Rotation.Progress; progress != nil && progress.Password != "" {
		text += " " + f.name(progress.Password)
	}
	if failure := entry.Rotation.LastError; failure != account.NoFailure {
		text += fmt.Sprintf(" (%s)", failure)
	}
	text += ": " + f.describe(entry.PasswordsEntry)
	if entry.Standby != nil {
		text += "; standby " + f.describe(*entry.Standby)
	}
	return text
}

func (f *fixture) describe(passwords store.PasswordsEntry) string {
	text := f.name(passwords.Password)
	if !passwords.LoggedIn {
		text += "?"
	}
	if passwords.Previous != "" {
		text += " was " + f.name(passwords.Previous)
	}
	for _, candidate := range passwords.Candidates {
		text += " or " + f.name(candidate.Password)
	}
	return text
}

// Faults of the simulator, named after their effect on a request.
var (
	requestLost  = oraclesim.Fault{Kind: oraclesim.FaultReset}
	replyLost    = oraclesim.Fault{Kind: oraclesim.FaultLostReply}
	breaksRules  = oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 400, Body: oraclesim.BodyADF, AfterLogin: true}
	unauthorized = oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 401}
	notFound     = oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 404}
	signInPage   = oraclesim.Fault{Kind: oraclesim.FaultSSOPage}
	hangs        = oraclesim.Fault{Kind: oraclesim.FaultHang}
)

// failChanges returns a step that applies the faults to the next requests that change a password, one to each.
func failChanges(faults ...oraclesim.Fault) step {
	return func(f *fixture) {
		for _, fault := range faults {
			fault.Count = 1
			fault.Domain = f.mode.usesDomain()
			fault.Method = "PATCH"
			if fault.Domain {
				fault.Method = "PUT"
			}
			inject(fault)(f)
		}
	}
}

// A step changes the pod or the mount.
type step func(*fixture)

func inject(fault oraclesim.Fault) step {
	return func(f *fixture) { mounttest.Must(f.t, f.pod.Inject(fault)) }
}

// Package checks_test tests what a check sends to Oracle and to a directory, and what it records in the login ledger.
package checks_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
)

// The kinds of directory.
const (
	none   = ""
	fusion = "fusion"
	domain = "identity_domain"
)

type fields = map[string]any

// A fixture is a mount in fake time with the verified integration gl. Only requests start checks, until enableSweep is called.
type fixture struct {
	*mounttest.Mount
	pod     *oraclesim.Pod
	storage *mounttest.Storage
	log     *strings.Builder
}

// run calls test with a new fixture. Unless directory is none, gl has a directory of that kind, named idm.
func run(t *testing.T, directory string, test func(*testing.T, *fixture)) {
	t.Helper()
	storage := mounttest.NewStorage(nil, nil)
	synctest.Test(t, func(t *testing.T) {
		m := mounttest.NewRunningMount(t, oraclesim.Switches{LockDuration: 200 * time.Hour}, storage)
		log := &strings.Builder{}
		m.Log = log
		m.Restart()
		m.Ok(logical.UpdateOperation, "config", fields{"disable_automated_sweep": true})
		more := fields{}
		if directory != none {
			m.Ok(logical.UpdateOperation, "directories/idm", m.DirectoryKinds()[directory])
			more["directory"] = "idm"
		}
		m.Advance(time.Minute)
		m.Write(more)
		m.Advance(time.Minute)
		m.Sim.Pod().ResetLogs()
		test(m.T, &fixture{Mount: m, pod: m.Sim.Pod(), storage: storage, log: log})
	})
}

// each runs test as a parallel subtest for every case.
func each[T any](t *testing.T, cases map[string]T, test func(*testing.T, T)) {
	t.Helper()
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, c)
		})
	}
}

func (f *fixture) must(err error) {
	f.T.Helper()
	mounttest.Must(f.T, err)
}

func (f *fixture) enableSweep() {
	f.Ok(logical.UpdateOperation, "config", fields{"disable_automated_sweep": false})
}

func (f *fixture) forceCheck() fields {
	f.T.Helper()
	return f.Ok(logical.UpdateOperation, "check/gl", fields{"force": true}).Data
}

func (f *fixture) assertStatus(when string, want fields) {
	f.T.Helper()
	mounttest.AssertFields(f.T, when, f.Read("status/gl"), want)
}

// assertErrorsLogged waits for background work, and checks the number of errors in the engine's log.
func (f *fixture) assertErrorsLogged(want int) {
	f.T.Helper()
	f.Advance(time.Minute)
	if got := strings.Count(f.log.String(), "[ERROR]"); got != want {
		f.T.Errorf("%d errors were logged, want %d:\n%s", got, want, f.log)
	}
}

// before calls do before each call of one kind to Oracle. It replaces the previous function.
func (f *fixture) before(kind mounttest.CallKind, do func()) {
	f.Client.Before(func(*mounttest.Call) { do() }, kind)
}

// Changes at Oracle, for use in tables.

func (f *fixture) changePassword() { f.must(f.pod.SetPassword(mounttest.User, "Another-Horse-4")) }
func (f *fixture) lock()           { f.must(f.pod.Lock(mounttest.User)) }
func (f *fixture) disable()        { f.must(f.pod.Disable(mounttest.User)) }

func inject(fault oraclesim.Fault) func(*fixture) {
	return func(f *fixture) { f.must(f.pod.Inject(fault)) }
}

// passwordsSent returns the number of requests that have reached Oracle with a password or client secret of user.
func (f *fixture) passwordsSent(user string) int {
	return f.CountRequests(func(r oraclesim.Request) bool { return r.HadPassword && r.User == user })
}

// findLedger returns the storage key and the content of the login ledger of a user or client. The key is empty if there is no ledger.
func (f *fixture) findLedger(user string) (string, account.Ledger) {
	keys, err := logical.CollectKeys(f.T.Context(), f.storage.Inner)
	f.must(err)
	for _, key := range keys {
		entry, err := f.storage.Inner.Get(f.T.Context(), key)
		f.must(err)
		if id, ledger, ok := mounttest.DecodeLedger(entry); ok && strings.EqualFold(mounttest.UserOf(id), user) {
			return key, ledger
		}
	}
	return "", account.Ledger{}
}

func (f *fixture) ledger(user string) account.Ledger {
	_, ledger := f.findLedger(user)
	return ledger
}

// charges returns the states of the logins in a user's ledger.
func (f *fixture) charges(user string) []account.ChargeState {
	var states []account.ChargeState
	for _, charge := range f.ledger(user).Charges {
		states = append(states, charge.State)
	}
	return states
}

func (f *fixture) assertCharges(user string, want ...account.ChargeState) {
	f.T.Helper()
	if got := f.charges(user); !slices.Equal(got, want) {
		f.T.Errorf("the ledger of %s has the charges %v, want %v", user, got, want)
	}
}

// overwrite sets fields of a stored entry without telling the engine, as another process would.
func (f *fixture) overwrite(key string, changed fields) {
	entry, err := f.storage.Inner.Get(f.T.Context(), key)
	f.must(err)
	var stored fields
	f.must(entry.DecodeJSON(&stored))
	entry.Value, err = json.Marshal(mounttest.Merge(stored, changed))
	f.must(err)
	f.must(f.storage.Inner.Put(f.T.Context(), entry))
}

// editLedger changes a stored ledger without telling the engine.
func (f *fixture) editLedger(user string, change func(*account.Ledger)) {
	key, ledger := f.findLedger(user)
	change(&ledger)
	f.overwrite(key, fields{"ledger": ledger})
}

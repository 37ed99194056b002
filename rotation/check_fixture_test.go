package rotation_test

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// runCheck calls test with the verified integration gl. Only requests start checks, until enableSweep is called.
func runCheck(t *testing.T, mode mounttest.RotationMode, test func(*testing.T, *fixture)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t, mode, oraclesim.Switches{LockDuration: 200 * time.Hour})
		f.Log = &f.log
		f.Restart()
		f.Put("config", fields{"disable_automated_sweep": true})
		f.configure()
		f.Advance(time.Minute)
		f.pod.ResetLogs()
		test(t, f)
	})
}

func (f *fixture) enableSweep() {
	f.Put("config", fields{"disable_automated_sweep": false})
}

func (f *fixture) forceCheck() fields {
	f.T.Helper()
	return f.Put("check/gl", fields{"force": true}).Data
}

// assertErrorsLogged waits for background work, and checks the number of errors in the engine's log.
func (f *fixture) assertErrorsLogged(want int) {
	f.T.Helper()
	f.Advance(time.Minute)
	if got := strings.Count(f.log.String(), "[ERROR]"); got != want {
		f.T.Errorf("%d errors were logged, want %d:\n%s", got, want, f.log.String())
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

// charges returns the states of the logins in a user's ledger.
func (f *fixture) charges(user string) []lockout.ChargeState {
	var states []lockout.ChargeState
	for _, charge := range f.ledger(user).Charges {
		states = append(states, charge.State)
	}
	return states
}

func (f *fixture) assertCharges(user string, want ...lockout.ChargeState) {
	f.T.Helper()
	if got := f.charges(user); !slices.Equal(got, want) {
		f.T.Errorf("the ledger of %s has the charges %v, want %v", user, got, want)
	}
}

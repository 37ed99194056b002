//go:build sim

package sequences_test

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// A model is the test's own record of the traffic between the engine and Oracle, and so of what the engine can know.
type model struct {
	sync.Mutex // the engine's goroutines and the test both write
	accounts   map[string]*userRecord
	rotations
}

// A userRecord is the model of one user.
type userRecord struct {
	granted      bool                     // the stored password may be tried once on the operators' budget
	passwordDate time.Time                // the password date in the last ledger that was stored
	grantUsed    bool                     // that login was used in this step
	inFlight     []inFlightLogin          // logins that may still reach Oracle
	lookUps      map[*process]observation // each process's last look-up in this step; cleared by any login
	observations []observation            // every answer of a directory, with the true state
	seq          int                      // counts login results and observations, to order them without a clock
	accepted     int                      // the value of seq at the last accepted login
	// These are keyed by password. answers is whether Oracle accepted its last login, loggedIn whether Oracle has ever accepted
	// it, and confirmed whether Oracle confirmed the engine's request to set it.
	answers, loggedIn, confirmed map[string]bool
	served                       map[string]bool // passwords that applications could read, so operators know them
	// By password: when it was refused, by the engine's clock; cleared if it may have become valid.
	refused              map[string]time.Time
	uncertain            bool // a fault hit the process, so the engine may not know the last result
	needsPing            bool // the last login was not answered, so a ping must precede the next
	needsPingAfterChange bool // likewise, after an unanswered password change
	waits                waits
	// pendingRefused is set if Oracle confirmed a new password that is not served yet, and then refused it twice. The status may
	// then be "rejected" until the stored password is tried.
	pendingRefused bool
	// unrecorded marks a known limit. A self-managed user verifies its password just before it changes it, and the engine does
	// not record that login. So the status shows an earlier refusal until the next check or the end of the rotation.
	unrecorded bool
	unanswered bool            // the pod did not answer when the stored password was last tried
	replaced   map[string]bool // passwords that were superseded by a generated one that has logged in
	earlier    map[string]bool // passwords that have logged in since this integration was created
}

// An observation is a directory's answer about a user.
type observation struct {
	by  *process
	seq int
	at  time.Time
	// until is when the process received the answer. A process that was suspended in between dates the observation by that time.
	until time.Time
	view  oracle.UserStatus
	truth oraclesim.State
}

func newModel() model {
	return model{accounts: map[string]*userRecord{}, rotations: newRotations()}
}

// user returns the record of a user, and creates it if necessary. The caller must hold the lock.
func (k *model) user(name string) *userRecord {
	a, found := k.accounts[name]
	if !found {
		a = &userRecord{
			answers: map[string]bool{}, loggedIn: map[string]bool{}, confirmed: map[string]bool{}, served: map[string]bool{},
			refused: map[string]time.Time{}, replaced: map[string]bool{}, earlier: map[string]bool{},
		}
		k.accounts[name] = a
	}
	return a
}

// eachUser calls change with the record of every user.
func (k *model) eachUser(change func(*userRecord)) {
	k.Lock()
	defer k.Unlock()
	for _, a := range k.accounts {
		change(a)
	}
}

// observeWrite is called with each entry that a process writes to storage.
func (w *world) observeWrite(p *process, entry *logical.StorageEntry) {
	w.observeEntry(p, entry)
	if !strings.HasPrefix(entry.Key, "integration/") && !strings.HasPrefix(entry.Key, "directory/") {
		w.checker.findSecret("the entry "+entry.Key, string(entry.Value))
	}
	user, ledger, found := mounttest.DecodeLedger(entry)
	if !found {
		return
	}

	w.clearInFlight(p, mounttest.UserOf(user), ledger)
	w.observePasswordDate(mounttest.UserOf(user), ledger)
	w.checker.observeLedger(mounttest.UserOf(user), ledger)

	if _, pending := pendingOf(ledger); pending {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.charges[mounttest.UserOf(user)] = ledger
	}
}

// truth returns the user's state in Oracle.
func (w *world) truth(name string) oraclesim.State {
	state, _ := w.pod.State(name) // an unknown user has the zero state
	return state
}

// countLogin calls login, and passes its effect at the pod to the checker. login reports whether it was answered.
func (w *world) countLogin(name string, by party, login func() bool) {
	w.countLoginAs(w.newLoginInfo(), name, by, login)
}

func (w *world) newLoginInfo() loginInfo { return loginInfo{at: w.engineTime(), policy: w.policy()} }

func (w *world) countLoginAs(asOf loginInfo, name string, by party, login func() bool) {
	before := w.truth(name)
	before.Locks -= w.checker.beforeLogin(name, before)
	asOf.answered = login()
	after := w.truth(name)
	after.Locks -= w.checker.adminLockCount(name)
	w.checker.afterLogin(name, by, w.loginsAtPod(name), before, after, asOf)
	w.Lock()
	defer w.Unlock()
	w.user(name).lookUps = nil
}

// loginsAtPod returns the user's logins, without those at an identity domain that the pod does not use for its logins.
func (w *world) loginsAtPod(name string) []oraclesim.Login {
	return slices.DeleteFunc(w.pod.Logins(name), func(l oraclesim.Login) bool {
		return w.usualSwitches.DomainNotLoginStore && strings.HasPrefix(l.Path, "/sso/")
	})
}

// partyOf returns the party whose budget a login belongs to. That is the operators' only if the guard charged them, and one of
// them requested the login, wrote the password unverified, set a password in Oracle, or started the rotation that it verifies.
func (w *world) partyOf(ctx context.Context, p *process, name, password string) party {
	charge, found := pendingOf(p.charge(name))
	if !found || charge.By != lockout.ByOperator {
		return engine
	}

	by := ctx.Value(byKey{})
	if name == mounttest.AdminUser {
		if by == byDirectoryWrite || by == byDirectoryCommand {
			return person
		}
	} else if by == byCommand || by == byWrite {
		return person
	}

	if w.verifiesOperatorRotation(name, password) {
		return person
	}
	injected, _ := p.injector.state()
	w.Lock()
	defer w.Unlock()
	a := w.user(name)

	// A login whose result could not be stored may be repeated.
	if granted := a.granted || a.grantUsed && injected > p.faultsHandled; granted && p.charge(name).MayTryNewPassword {
		return person
	}
	return engine
}

// recentLookUp is how long a look-up counts as just made. It is longer than the engine waits for one, so after a
// suspension of this length, the engine may have given up before it got the answer.
const recentLookUp = 10 * time.Second

// checkLoginAllowed checks that no other login of the user may still arrive, and that no directory has just shown the account
// locked or one failure from a lock (promise 2).
func (w *world) checkLoginAllowed(p *process, name string) {
	w.Lock()
	defer w.Unlock()

	a := w.user(name)
	for _, f := range a.inFlight {
		if left := time.Until(f.until); left > 0 && (f.owner == nil || f.owner != p) {
			w.checker.failf("promise 2: a login of %s began %v before an unanswered one could no longer arrive", name, left)
		}
	}

	look, found := a.lookUps[p]
	if injected, _ := p.injector.state(); !found || injected > p.faultsHandled || w.engineTime().Sub(look.at).Abs() >= recentLookUp {
		return // the engine cannot act on what it could not store
	}
	view := look.view
	if lockIsOver(view, time.Now()) { // the directory dates the lock by the fake clock, not the engine's
		return // the count of failed logins ends with the lock
	}

	if view.Locked == oracle.Yes {
		w.checker.failf("promise 2: a login left although the directory, just asked, showed the account locked")
	}

	if view.FailedLoginCount == nil || view.Rules.LockAfter == nil {
		return
	}
	if failed, limit := *view.FailedLoginCount, *view.Rules.LockAfter; limit > 0 && limit-failed <= 1 {
		w.checker.failf("promise 2: a login left although the directory, just asked, counted %d of %d, want at least 2 to spare",
			failed, limit)
	}
}

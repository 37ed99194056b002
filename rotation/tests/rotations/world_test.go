package rotations_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/rotationtest"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// world is one owner with its accounts in Oracle and its directory, in fake time: what every process of the engine
// shares. The methods that a process needs are on process.
type world struct {
	t  *testing.T
	mu sync.Mutex

	credential account.Credential // as stored
	ledgers    map[account.ID]account.Ledger
	written    map[account.ID]int        // how often each was
	records    map[string]account.Record // by user name
	users      map[string]*rotationtest.ModelAccount
	queue      []queued // what Oracle will carry out late

	sets          []setAnswer            // of requests that set a password, one each; then that it is set
	travels       []rotationtest.Network // how logins travel, one each; then they arrive
	looks         []oracle.LookUp
	forbidden     bool                  // allowed_usernames does not permit the user any more
	byToken       bool                  // the directory has a token in hand
	unknown       bool                  // the directory does not know the user
	undated       bool                  // the directory does not say when the password was set
	counts        bool                  // the directory shows locks, and counts refused logins
	rules         *oracle.PasswordRules // that the directory shows
	podDown       bool
	maintained    bool // the pod answers 503
	directoryDown bool
	fences        bool     // a process that was stopped while another wrote may not write any more
	writer        *process // who wrote last
	quiet         bool     // nothing is traced

	draws      int
	drawFails  int // the n-th
	saves      int
	saveFails  int            // the n-th
	beforeSave map[int]func() // right before the n-th
	onSet      func()         // right before a request that sets a password has an effect
	trace      []string       // what left and what was stored, in order
	told       []store.Step
}

// queued is a password that Oracle sets later.
type queued struct {
	user, password string
	at             time.Time
}

// kind is a way to set a password, and what for. The list is closed.
type kind int

const (
	overFusion kind = iota
	overDomain
	bySelf
	pairOverFusion
	pairOverDomain
	ofDirectory // a directory's own user
	kinds
)

func (k kind) String() string {
	return []string{"fusion", "identity_domain", "self_managed", "a pair over fusion", "a pair over identity_domain", "a directory"}[k]
}

const (
	gl      = "API_GL"
	standby = "API_GL_2"
	podURL  = "https://pod.example"
)

// newWorld is of an owner whose password "old" is live and has logged in.
func newWorld(t *testing.T, k kind, alter ...func(*world)) *world {
	t.Helper()
	now := time.Now().UTC()
	w := &world{
		t: t, ledgers: map[account.ID]account.Ledger{}, written: map[account.ID]int{}, records: map[string]account.Record{},
		users:      map[string]*rotationtest.ModelAccount{gl: {LockAfter: 5, Password: "old", Set: now}},
		beforeSave: map[int]func(){},
	}
	w.credential = account.Credential{
		Owner: account.Owner{Kind: account.OwnerIntegration, Name: "gl"}, ID: "id", ServerURL: podURL, Policy: account.DefaultPolicy(),
		Current: passwords(gl, "old", 1), Method: account.MethodDirectory, SetBy: "dir " + podURL, Rotations: account.Rotations{LastLoginRevision: 1},
		Integration: account.Integration{
			Name: "gl", ID: "id", CredentialVersion: 1, LoginRevision: 1, ServerURL: podURL, Username: gl, BecameCurrent: now, PasswordSet: now, Modified: now,
			Modules: []oracle.Module{oracle.GeneralLedger, oracle.Payables}, Directory: "idm", DirectoryID: accounttest.DirectoryID,
		},
	}
	switch k {
	case overFusion, pairOverFusion, kinds:
		w.credential.Integration.DirectoryKind = oracle.FusionDirectory
	case overDomain, pairOverDomain:
		w.credential.Integration.DirectoryKind, w.byToken = oracle.IdentityDomain, true
	case bySelf:
		w.credential.Method, w.credential.Integration.Directory, w.credential.Integration.DirectoryID = account.MethodSelf, "", ""
	case ofDirectory:
		w.credential.Owner = account.Owner{Kind: account.OwnerDirectory, Name: "idm"}
		w.credential.Method, w.credential.Integration = account.MethodSelf, account.Integration{}
		w.credential.Directory = account.Directory{Name: "idm", ID: accounttest.DirectoryID, Kind: oracle.FusionDirectory, User: gl, URL: podURL, ProbeUser: "PROBE"}
	}
	if k == pairOverFusion || k == pairOverDomain {
		other := passwords(standby, "old-2", 2)
		w.credential.Standby, w.credential.LastLoginRevision = &other, 2
		w.users[standby] = &rotationtest.ModelAccount{LockAfter: 5, Password: "old-2", Set: now}
	}
	for _, change := range alter {
		change(w)
	}
	w.checked(account.SideCurrent)
	if w.credential.Standby != nil {
		w.checked(account.SideStandby)
	}
	return w
}

// checked is an account that was just found well.
func (w *world) checked(side account.Side) {
	one := w.snapshot(side)
	w.records[one.Integration.Username] = account.Checked(one, account.Verification{Findings: rotationtest.Accepted}, false, time.Now())
}

// passwords are those of a user whose stored password has logged in.
func passwords(user, password string, revision int64) account.Passwords {
	return account.Passwords{Username: user, Stored: secret.New(password), LoginRevision: revision, LoggedIn: true, KnownUser: true, Set: time.Now().UTC()}
}

// verifiedOnce is an owner of which a login has verified one rotation.
func verifiedOnce(w *world) { w.credential.VerifiedBy = w.credential.SetBy }

func answering(answers ...setAnswer) func(*world) { return func(w *world) { w.sets = answers } }

func travelling(ways ...rotationtest.Network) func(*world) {
	return func(w *world) { w.travels = ways }
}

// target is the account that a rotation changes.
func (w *world) target() *account.Passwords { return targetOf(&w.credential) }

func targetOf(h *account.Credential) *account.Passwords {
	if h.Standby != nil {
		return h.Standby
	}
	return &h.Current
}

// user is the account in Oracle that a rotation changes.
func (w *world) user() *rotationtest.ModelAccount { return w.users[w.target().Username] }

func (w *world) account() account.ID { return account.IDOf(w.target().Username, podURL) }

func (w *world) say(format string, facts ...any) {
	if !w.quiet {
		w.trace = append(w.trace, fmt.Sprintf(format, facts...))
	}
}

// took empties the trace and gives it in one line.
func (w *world) took() string {
	line := strings.Join(w.trace, ", ")
	w.trace = nil
	return line
}

// inStore is the owner in one line, without what is as it was at first.
func (w *world) inStore() string {
	h := w.credential
	line := string(h.Progress.InPhase())
	if !h.Progress.Password.IsZero() {
		line += " new=" + h.Progress.Password.Reveal()
	}
	if h.Progress.Served {
		line += " served"
	}
	if h.Progress.Refusals > 0 {
		line += fmt.Sprintf(" refusals=%d", h.Progress.Refusals)
	}
	if h.Progress.Wait.Failures > 0 {
		line += fmt.Sprintf(" waits=%d", h.Progress.Wait.Failures)
	}
	line += " | " + inKeys(h.Current)
	if h.Standby != nil {
		line += " | " + inKeys(*h.Standby)
	}
	if h.LastError != account.NoFailure {
		line += " | " + string(h.LastError)
	}
	if h.Retry.Failures > 0 {
		line += fmt.Sprintf(" tries=%d", h.Retry.Failures)
	}
	return line
}

func inKeys(k account.Passwords) string {
	line := k.Username + " " + k.Stored.Reveal()
	if !k.LoggedIn {
		line += "?"
	}
	if !k.Previous.IsZero() {
		line += " was " + k.Previous.Reveal()
	}
	for _, c := range k.Candidates {
		if c.Password.Equal(k.Stored) {
			continue // a request that sets the stored one may still be carried out: TestALateRequestIsKeptBesideItsOwnPassword
		}
		line += " or " + c.Password.Reveal()
	}
	return line
}

package rotations_test

import (
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/rotationtest"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// world is one owner with its accounts in Oracle and its directory, in fake time: what every process of the engine
// shares. The methods that a process needs are on process.
type world struct {
	t  *testing.T
	mu sync.Mutex

	*rotationtest.Storage
	kind         kind
	decoded      atomic.Pointer[decodedCredential]
	ledgerWrites int // by all processes

	users map[string]*rotationtest.ModelAccount
	queue []queued // what Oracle will carry out late

	sets          []setAnswer            // of requests that set a password, one each; then that it is set
	travels       []rotationtest.Network // how logins travel, one each; then they arrive
	looks         []oracle.LookUp
	forbidden     bool                  // allowed_usernames does not permit the user any more; set by forbid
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

func (k kind) pair() bool { return k == pairOverFusion || k == pairOverDomain }

func (k kind) overDomain() bool { return k == overDomain || k == pairOverDomain }

func (k kind) String() string {
	return []string{"fusion", "identity_domain", "self_managed", "a pair over fusion", "a pair over identity_domain", "a directory"}[k]
}

const (
	gl      = "API_GL"
	standby = "API_GL_2"
	podURL  = "https://pod.example"
)

// worldStart is the time at which synctest starts its clock, and so the date of a new world's passwords.
var worldStart = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)

// newWorld is of an owner whose password "old" is live and has logged in.
func newWorld(t *testing.T, k kind, alter ...func(*world)) *world {
	t.Helper()
	now := time.Now().UTC()
	w := &world{
		t: t, Storage: rotationtest.NewStorage(t), kind: k, byToken: k.overDomain(),
		users:      map[string]*rotationtest.ModelAccount{gl: {LockAfter: 5, Password: "old", Set: now}},
		beforeSave: map[int]func(){},
	}
	if k != bySelf {
		w.EditDirectory("idm", func(d *store.DirectoryEntry) { *d = directoryEntry(k) })
	}
	if k != ofDirectory {
		w.EditIntegration("gl", func(e *store.IntegrationEntry) { *e = integrationEntry(k) })
	}
	if k.pair() {
		w.users[standby] = &rotationtest.ModelAccount{LockAfter: 5, Password: "old-2", Set: now}
	}
	for _, change := range alter {
		change(w)
	}
	if k != ofDirectory {
		s, accepted := w.Snapshot("gl"), account.Verification{Findings: rotationtest.Accepted}
		if s.Record = account.Checked(s, accepted, false, now); k.pair() {
			s.Standby.Record = account.Checked(*s.Standby, accepted, false, now)
		}
		s.Record.Reported = account.FirstState(s, now)
		w.SetRecords(s)
	}
	return w
}

func directoryEntry(k kind) store.DirectoryEntry {
	d := store.DirectoryEntry{
		ID: accounttest.DirectoryID, LoginRevision: 1, Kind: oracle.FusionDirectory, URL: podURL, User: "ADMIN", Secret: "admin", LoggedIn: true, KnownUser: true,
		AllowedUsernames: []string{"API_*"}, AllowedServerHosts: []string{"*"}, PasswordSetTime: time.Now().UTC(),
	}
	d.Rotation.LastLoginRevision = 1
	if k.overDomain() {
		d.Kind, d.URL = oracle.IdentityDomain, "https://domain.example"
	}
	if k == ofDirectory {
		d.User, d.Secret, d.AllowedUsernames, d.Policy = gl, "old", []string{"PROBE"}, rotationtest.Policy
	}
	return d
}

func integrationEntry(k kind) store.IntegrationEntry {
	now := time.Now().UTC()
	e := store.IntegrationEntry{
		ID: "id", ServerURL: podURL, PasswordsEntry: passwords(gl, "old", 1), CredentialVersion: 1, BecameCurrent: now, Modified: now,
		Modules: []oracle.Module{oracle.GeneralLedger, oracle.Payables}, Directory: "idm",
	}
	e.Rotation.LastLoginRevision = 1
	if k == bySelf {
		e.Directory, e.SelfManaged = "", true
	}
	if k.pair() {
		e.Standby, e.Rotation.LastLoginRevision = new(passwords(standby, "old-2", 2)), 2
	}
	return e
}

// passwords returns the entry of a user whose stored password has logged in.
func passwords(user, password string, revision int64) store.PasswordsEntry {
	return store.PasswordsEntry{Username: user, Password: password, LoginRevision: revision, LoggedIn: true, KnownUser: true, PasswordSetTime: time.Now().UTC()}
}

// verifiedOnce is an owner of which a login has verified one rotation.
func verifiedOnce(w *world) { w.edit(func(c *account.Credential) { c.VerifiedBy = c.SetBy }) }

func answering(answers ...setAnswer) func(*world) { return func(w *world) { w.sets = answers } }

func travelling(ways ...rotationtest.Network) func(*world) {
	return func(w *world) { w.travels = ways }
}

// target is the account that a rotation changes.
func (w *world) target() account.Passwords { return *targetOf(new(w.credential())) }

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
	h := w.credential()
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

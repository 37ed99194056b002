package checks_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation"
	"vault-plugin-secrets-oracle-financials/rotation/rotationtest"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// model is an engine over one account, with everything around it that can go wrong.
type model struct {
	t         *testing.T
	account   *rotationtest.ModelAccount
	directory rotationtest.ModelDirectory
	known     bool // the directory shows its password policy
	down      bool // the directory does not answer
	podDown   bool
	next      rotationtest.Network
	stored    string // the password that the engine holds
	dead      bool   // the process has stopped: nothing is stored any more
	logins    int
	trace     []string
	*faultyStorage
	verifier *rotation.Verifier
}

func newModel(t *testing.T, a *rotationtest.ModelAccount, d rotationtest.ModelDirectory, known bool) *model {
	t.Helper()
	one := recent("gl")
	one.Integration.BecameCurrent = time.Now()
	if d != rotationtest.NoDirectory {
		accounttest.WithDirectory(&one)
	}
	a.Password, a.Set = "right", time.Now()
	m := &model{t: t, account: a, directory: d, known: known, stored: "right", faultyStorage: newStorage(t, one)}
	m.EditDirectory("idm", func(d *store.DirectoryEntry) {
		*d = store.DirectoryEntry{
			ID: accounttest.DirectoryID, Kind: oracle.IdentityDomain, URL: "https://domain.example", User: "client",
			AllowedUsernames: []string{"*"}, AllowedServerHosts: []string{"*"},
		}
	})
	m.before(func(context.Context, rotationtest.Op) error {
		if m.dead {
			return rotationtest.ErrStorage
		}
		return nil
	})
	m.restart()
	m.check(account.ByEngine) // as a write verifies what it stores
	m.logins = 0
	return m
}

func (m *model) restart() {
	m.dead = false
	m.faultyStorage.restart()
	m.verifier = rotation.NewVerifier(m, m.node.Store)
}

func (m *model) say(format string, facts ...any) {
	m.trace = append(m.trace, fmt.Sprintf("%s  ", time.Now().Format(time.DateTime))+fmt.Sprintf(format, facts...))
}

func (m *model) fail(what string) {
	m.t.Helper()
	for _, line := range m.trace {
		m.t.Log(line)
	}
	m.t.Fatalf("%s; the account: %v\nthe ledger: %+v", what, m.account, m.ledger())
}

func (m *model) ledger() account.Ledger { return m.faultyStorage.ledger(m.Snapshot("gl")) }

// Ping implements rotation.Pinger.
func (m *model) Ping(context.Context, oracle.Endpoint) oracle.Answer {
	if m.podDown || m.next == rotationtest.LosesRequest {
		return oracle.Answer{Outcome: oracle.Timeout, Delivery: oracle.Unanswered}
	}
	return oracle.Answer{Outcome: oracle.Refused, Delivery: oracle.Answered, HTTPStatus: 401}
}

// Survey implements rotation.Surveyor.
func (m *model) Survey(_ context.Context, _ oracle.Endpoint, login oracle.Login, _ []oracle.Plan) oracle.Findings {
	return m.login(login.Password.Reveal())
}

// login is one login on its way; the invariants are held against it.
func (m *model) login(password string) oracle.Findings {
	by := m.charged()
	m.logins++
	shows := m.directory == rotationtest.CountsLogins && m.known && !m.down
	if shows && (m.account.Locked || m.account.Count+1 >= m.account.LockAfter) {
		m.fail("a login left although the directory shows that one more refusal would lock")
	}
	travels := m.next
	if m.podDown {
		travels = rotationtest.LosesRequest
	}
	f, dies := travels.Deliver(m.account, password, by)
	m.dead = dies
	m.say("  a login by the %s with %q: %s, dies: %v; %v", by, password, f.Login, dies, m.account)
	if m.account.Engine > m.Snapshot("gl").Policy.LoginFailureBudget {
		m.fail("the engine by itself caused more failed logins in a row than its budget")
	}
	return f
}

// charged is on whose budget the login goes, by what is stored.
func (m *model) charged() account.Initiator {
	for _, c := range m.ledger().Charges {
		if c.State == account.ChargePending {
			return c.By
		}
	}
	m.fail("a login left without a stored charge")
	return ""
}

func (m *model) look(context.Context) (rotation.Seen, bool) {
	return rotation.Seen{Status: m.directory.View(m.account, m.known), At: time.Now().UTC().Round(0)}, !m.down
}

func (m *model) LookUpByToken(ctx context.Context, _ oracle.Directory, _ string) (oracle.LookUp, bool) {
	view, answered := m.look(ctx)
	outcome := oracle.OK
	if !answered {
		outcome = oracle.Unavailable
	}
	return oracle.LookUp{Answer: oracle.Answer{Outcome: outcome, Delivery: oracle.Answered}, Status: view.Status}, true
}

func (m *model) ForgetToken(oracle.Directory) {}

func (m *model) LookUp(context.Context, oracle.Directory, string) oracle.LookUp {
	return oracle.LookUp{}
}

// check is one check, by whoever asked for it.
func (m *model) check(by account.Initiator) account.Decision {
	ctx, cancel := context.WithTimeout(m.t.Context(), 36*time.Second)
	defer cancel()
	directories := rotation.NewDirectoryClient(m.node.Store, m, m.verifier, func(ctx context.Context) (context.Context, context.CancelFunc) { return context.WithCancel(ctx) }, func(string, ...any) {})
	decision, _ := rotation.NewChecker(m.node.Store, m.verifier, m, directories).Check(ctx, "gl", rotation.CheckOptions{By: by})
	m.say("check by the %s: %s", by, decision.Denial)
	if m.dead {
		m.restart()
	}
	return decision
}

// write is a person's write of a password, verified or not.
func (m *model) write(password string, verify bool) {
	one := m.Snapshot("gl")
	user := one.Integration.Account()
	m.say("somebody writes %q, verified: %v", password, verify)
	var verification account.Verification
	if verify {
		ctx, cancel := context.WithTimeout(m.t.Context(), 36*time.Second)
		defer cancel()
		attempt := rotation.Attempt{
			IntegrationID: one.Integration.ID, CredentialVersion: one.Integration.CredentialVersion + 1, Policy: one.Policy,
			Fingerprint: m.Fingerprint(user, password), NotIfRejected: true, Directory: one.Integration.DirectoryID,
			Login: func(context.Context) oracle.Findings { return m.login(password) },
		}
		if m.directory != rotationtest.NoDirectory {
			attempt.Look = m.look
		}
		var err error
		verification, err = m.verifier.Verify(ctx, user, account.ByPerson, func(context.Context) (rotation.Attempt, error) { return attempt, nil })
		if m.dead {
			m.restart()
		}
		if err != nil || verification.Findings.Login != oracle.LoginAccepted {
			return
		}
	}
	one.Integration.CredentialVersion++
	one.Integration.LoginRevision++
	one.Integration.BecameCurrent = time.Now()
	one.Record = account.NeverVerified(one, time.Now())
	if verify {
		one.Record = account.Checked(one, verification, false, time.Now())
	}
	m.stored = password
	m.put(one, password)
	if !verify {
		_, _ = m.verifier.PasswordWritten(m.t.Context(), user, m.Fingerprint(user, password), one.Policy)
	}
}

package checks_test

import (
	"context"
	"sync"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/internal/clock/clocktest"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation"
	"vault-plugin-secrets-oracle-financials/rotation/rotationtest"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// fakeDirectory is one directory, with what it is asked.
type fakeDirectory struct {
	mu        sync.Mutex
	view      oracle.UserStatus
	answers   []oracle.LookUp // one each; the last for ever; none: the view
	takes     time.Duration   // of a login
	deaf      bool            // a login that was called off is not noticed
	byToken   bool
	tokens    int // asked with a token
	forgotten int // tokens
	logins    int
	running   int
	most      int
	complains []string
	onLogin   func()
}

func newDirectory(v oracle.UserStatus) *fakeDirectory {
	return &fakeDirectory{view: v}
}

// LookUp implements rotation.LookUps.
func (d *fakeDirectory) LookUp(ctx context.Context, _ oracle.Directory, _ string) oracle.LookUp {
	d.mu.Lock()
	d.logins++
	d.running++
	d.most = max(d.most, d.running)
	look := accounttest.LookUpOf(d.view)
	if len(d.answers) > 0 {
		look = d.answers[0]
		if len(d.answers) > 1 {
			d.answers = d.answers[1:]
		}
	}
	takes, deaf, onLogin := d.takes, d.deaf, d.onLogin
	d.mu.Unlock()
	if onLogin != nil {
		onLogin()
	}
	calledOff := ctx.Done()
	if deaf {
		calledOff = nil
	}
	select {
	case <-clocktest.After(takes):
	case <-calledOff:
		look = accounttest.LookUpUnanswered
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.running--
	return look
}

func (d *fakeDirectory) LookUpByToken(ctx context.Context, _ oracle.Directory, _ string) (oracle.LookUp, bool) {
	d.mu.Lock()
	byToken, look, takes := d.byToken, accounttest.LookUpOf(d.view), d.takes
	if byToken {
		d.tokens++
	}
	d.mu.Unlock()
	if !byToken {
		return oracle.LookUp{}, false
	}
	select {
	case <-clocktest.After(takes):
	case <-ctx.Done():
		look = accounttest.LookUpUnanswered
	}
	return look, true
}

func (d *fakeDirectory) ForgetToken(oracle.Directory) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.forgotten++
}

func (d *fakeDirectory) complain(text string, _ ...any) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.complains = append(d.complains, text)
}

// sees is what the directory shows from now on.
func (d *fakeDirectory) sees(v oracle.UserStatus) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.view = v
	if len(d.answers) > 0 && d.answers[0].Answered() {
		d.answers[0].Status = v
	}
}

func (d *fakeDirectory) asked() (logins int, complaints []string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.logins, d.complains
}

// bench is a checker with one directory.
type bench struct {
	db          *faultyStorage
	stored      account.Directory // as it was first stored
	pod         *fakePod
	directory   *fakeDirectory
	checker     *rotation.Checker
	directories *rotation.DirectoryClient
}

// recentBehind is recent with a directory.
func recentBehind(name string) account.Snapshot {
	one := recent(name)
	accounttest.WithDirectory(&one)
	return one
}

func newBench(t *testing.T, directory *fakeDirectory, pod *fakePod, snapshots ...account.Snapshot) *bench {
	b := &bench{db: newStorage(t, snapshots...), pod: pod, directory: directory}
	b.db.EditDirectory("idm", func(d *store.DirectoryEntry) {
		*d = store.DirectoryEntry{
			ID: accounttest.DirectoryID, LoginRevision: 1, Kind: oracle.FusionDirectory, URL: "https://pod.example", User: "ADMIN", Secret: "admin",
			LoggedIn: true, KnownUser: true, AllowedUsernames: []string{"API_*"}, Modified: time.Now(),
		}
		b.stored = d.ToAccount("idm")
	})
	b.db.node.Refresh()
	verifier := rotation.NewVerifier(pod, b.db.node.Store)
	b.directories = rotation.NewDirectoryClient(b.db.node.Store, directory, verifier, rotationtest.Detach, directory.complain)
	b.checker = rotation.NewChecker(b.db.node.Store, verifier, pod, b.directories)
	return b
}

func (b *bench) check(t *testing.T, name string, by account.Initiator) (account.Decision, error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 36*time.Second)
	defer cancel()
	return b.checker.Check(ctx, name, rotation.CheckOptions{By: by, Kind: account.EventCheck, Actor: account.ActorEngine})
}

// ownLedger is the account of the directory's own logins.
func (b *bench) ownLedger() account.Ledger {
	return b.db.Ledger(b.stored.Account())
}

// health returns the result of the directory's last look-up. It reads the process's cache, because a repeated result is not stored.
func (b *bench) health() account.Health {
	directory, _ := b.db.node.Cache().Directory("idm")
	return directory.Health
}

func (b *bench) state(name string) account.Verdict {
	return account.Judge(b.db.Snapshot(name), time.Now())
}

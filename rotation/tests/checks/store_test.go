package checks_test

import (
	"context"
	"reflect"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/rotation/rotationtest"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// faultyStorage is a mount's storage, and the store of a process whose operations can fail.
type faultyStorage struct {
	*rotationtest.Storage
	node *rotationtest.Node

	mu     sync.Mutex
	ops    int // counts the operations on integrations, records and ledgers
	failAt int // the operation that fails, or 0
	hook   func(context.Context, rotationtest.Op) error
}

// newStorage stores the integrations with the password "right".
func newStorage(t *testing.T, snapshots ...account.Snapshot) *faultyStorage {
	s := &faultyStorage{Storage: rotationtest.NewStorage(t)}
	s.restart()
	for _, one := range snapshots {
		if !reflect.ValueOf(one.Ledger).IsZero() {
			s.SetLedger(one.Integration.Account(), one.Ledger)
		}
		s.put(one, "right")
	}
	return s
}

func (s *faultyStorage) restart() { s.node = s.Open(s.intercept, hclog.NewNullLogger()) }

// put stores an integration and its record, as an operator's write does.
func (s *faultyStorage) put(one account.Snapshot, password string) {
	i, verified := one.Integration, one.Record.Login == account.LoginAccepted
	if _, found := s.Store().Cache().Directory(i.Directory); i.Directory != "" && !found {
		s.EditDirectory(i.Directory, func(*store.DirectoryEntry) {}) // an integration cannot refer to a missing directory
	}
	s.EditIntegration(i.Name, func(e *store.IntegrationEntry) {
		e.ID, e.ServerURL, e.Modules, e.Directory = i.ID, i.ServerURL, i.Modules, i.Directory
		e.CredentialVersion, e.BecameCurrent, e.Modified = i.CredentialVersion, i.BecameCurrent, i.Modified
		e.PasswordsEntry = store.PasswordsEntry{
			Username: i.Username, Password: password, LoginRevision: i.LoginRevision, PasswordSetTime: i.PasswordSet, LoggedIn: verified, KnownUser: true,
		}
	})
	s.SetRecords(one)
	s.node.Refresh()
}

func (s *faultyStorage) intercept(ctx context.Context, op rotationtest.Op, do func() error) error {
	s.mu.Lock()
	hook, fails := s.hook, false
	if op.In("integration") || op.In("record") || op.In("ledger") {
		s.ops++
		fails = s.ops == s.failAt
	}
	s.mu.Unlock()
	if fails {
		return rotationtest.ErrStorage
	}
	if hook != nil {
		if err := hook(ctx, op); err != nil {
			return err
		}
	}
	if op.Write && ctx.Err() != nil {
		return ctx.Err()
	}
	return do()
}

// before sets a function that runs before each operation. Its error fails the operation.
func (s *faultyStorage) before(hook func(context.Context, rotationtest.Op) error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.hook = hook
}

// access selects reads or writes.
type access bool

const reads, writes access = false, true

// fail makes the reads or writes in a folder fail.
func (s *faultyStorage) fail(a access, folder string) {
	s.before(func(_ context.Context, op rotationtest.Op) error {
		if op.In(folder) && access(op.Write) == a {
			return rotationtest.ErrStorage
		}
		return nil
	})
}

// delay makes each read or write in a folder take d.
func (s *faultyStorage) delay(a access, folder string, d time.Duration) {
	s.before(func(_ context.Context, op rotationtest.Op) error {
		if op.In(folder) && access(op.Write) == a {
			time.Sleep(d)
		}
		return nil
	})
}

func (s *faultyStorage) ledger(one account.Snapshot) account.Ledger {
	return s.Ledger(one.Integration.Account())
}

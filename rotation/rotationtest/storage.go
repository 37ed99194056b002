package rotationtest

import (
	"context"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// Storage is the in-memory storage of a mount. Its methods read and write through a store of the test's own, which has no faults.
type Storage struct {
	t      *testing.T
	memory logical.InmemStorage
	own    *Node

	mu     sync.Mutex
	nodes  []*Node
	writes map[string]int // by key
}

// NewStorage returns the storage of a mount that allows the hosts under .example.
func NewStorage(t *testing.T) *Storage {
	s := &Storage{t: t, writes: map[string]int{}}
	s.own = s.Open(nil, hclog.NewNullLogger())
	s.Must(s.own.ChangeSettings(t.Context(), func(settings store.Settings) (store.Settings, error) {
		settings.AllowedHosts, settings.PasswordEndDate = []string{"*.example"}, store.PasswordsNeverEnd
		return settings, nil
	}))
	s.EditPolicy(func(*account.Policy) {})
	s.Fingerprint("", "") // creates the key
	return s
}

// Must fails the test if err is not nil. Any goroutine may call it.
func (s *Storage) Must(err error) {
	if err != nil {
		s.t.Helper()
		s.t.Errorf("the test's own use of storage failed: %v", err)
	}
}

// Store returns the test's own store, with a current cache.
func (s *Storage) Store() *store.Store {
	s.own.Refresh()
	return s.own.Store
}

// Writes returns how often a key was written or deleted.
func (s *Storage) Writes(key string) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.writes[key]
}

// List returns the stored keys under prefix.
func (s *Storage) List(prefix string) []string {
	keys, err := s.memory.List(s.t.Context(), prefix)
	s.Must(err)
	return keys
}

// Snapshot returns a stored integration.
func (s *Storage) Snapshot(name string) account.Snapshot {
	snapshot, found := s.Store().Cache().Snapshot(name)
	if !found {
		s.t.Errorf("integration %q is not stored", name)
	}
	return snapshot
}

// Ledger returns a user's stored ledger.
func (s *Storage) Ledger(user account.ID) account.Ledger {
	ledger, err := s.own.LoadLedger(s.t.Context(), user)
	s.Must(err)
	return ledger
}

// SetLedger stores a user's ledger.
func (s *Storage) SetLedger(user account.ID, ledger account.Ledger) {
	s.Must(s.own.StoreLedger(s.t.Context(), user, ledger))
}

// Fingerprint returns the value that identifies a user's password in the ledger.
func (s *Storage) Fingerprint(user account.ID, password string) account.Fingerprint {
	fingerprint, err := s.own.Fingerprint(s.t.Context(), user, secret.New(password))
	s.Must(err)
	return fingerprint
}

// Policy is the name of the integrations' policy. Directories follow the default one.
const Policy = "integrations"

// EditPolicy changes Policy.
func (s *Storage) EditPolicy(edit func(*account.Policy)) {
	s.Must(s.own.ChangePolicy(s.t.Context(), Policy, func(p account.Policy, _ bool) (account.Policy, error) {
		edit(&p)
		return p, nil
	}))
}

// EditIntegration changes or creates an integration, and keeps its records.
func (s *Storage) EditIntegration(name string, edit func(*store.IntegrationEntry)) {
	ctx, own := s.t.Context(), s.Store()
	entry, _, err := store.Optional(own.Integration(ctx, name))
	s.Must(err)
	edit(&entry)
	entry.Policy = Policy
	entry.Revision++
	cached, _ := own.Cache().Cached(name)
	cached.Entry = entry
	s.Must(own.Update(ctx, store.IntegrationRef(name), func(tx *store.Tx) error {
		return tx.PutIntegration(ctx, entry, own.Cache().SnapshotOfCached(name, cached))
	}))
}

// SetRecords stores the records of a snapshot.
func (s *Storage) SetRecords(snapshot account.Snapshot) {
	ctx := s.t.Context()
	s.Must(s.Store().Update(ctx, store.IntegrationRef(snapshot.Integration.Name), func(tx *store.Tx) error {
		return tx.PutRecords(ctx, snapshot, snapshot, account.Change{At: time.Now()})
	}))
}

// EditDirectory changes or creates a directory.
func (s *Storage) EditDirectory(name string, edit func(*store.DirectoryEntry)) {
	ctx, own := s.t.Context(), s.Store()
	entry, _, err := store.Optional(own.Directory(ctx, name))
	s.Must(err)
	edit(&entry)
	entry.Revision++
	s.Must(own.Update(ctx, store.DirectoryRef(name), func(tx *store.Tx) error { return tx.PutDirectory(ctx, name, entry) }))
}

// Op is a read, or a write or deletion, of a storage key.
type Op struct {
	Key   string
	Write bool
}

// In reports whether the key is in a folder, such as "ledger".
func (o Op) In(folder string) bool { return strings.HasPrefix(o.Key, folder+"/") }

// Interceptor handles each Op of a Node. It may delay or fail the operation, and calls do to carry it out.
type Interceptor func(ctx context.Context, op Op, do func() error) error

// Node is the store of one process. Its cache is not told of other processes' writes before Refresh.
type Node struct {
	*store.Store
	storage   *Storage
	intercept Interceptor
	stale     map[string]bool // keys that others wrote; guarded by storage.mu
}

// Open returns the loaded store of a new process.
func (s *Storage) Open(intercept Interceptor, logger hclog.Logger) *Node {
	n := &Node{storage: s, intercept: intercept, stale: map[string]bool{}}
	n.Store = store.New(vault{logger}, view{&s.memory, n}, func(store.Reference) {})
	s.mu.Lock()
	s.nodes = append(s.nodes, n)
	s.mu.Unlock()
	n.Refresh()
	return n
}

// refreshing is the context key that marks the reads of Refresh.
type refreshing struct{}

// Refresh brings the cache up to date, as on a node that becomes active. Its reads are not intercepted.
func (n *Node) Refresh() {
	s := n.storage
	s.mu.Lock()
	for key := range n.stale {
		n.Forget(key)
	}
	clear(n.stale)
	s.mu.Unlock()
	s.Must(n.Cache().Load(context.WithValue(s.t.Context(), refreshing{}, true)))
}

// run passes an operation to the interceptor, which also decides whether the end of ctx fails it.
func (n *Node) run(ctx context.Context, op Op, apply func(context.Context) error) error {
	do := func() error {
		s := n.storage
		s.mu.Lock()
		defer s.mu.Unlock()
		if op.Write {
			s.writes[op.Key]++
			for _, other := range s.nodes {
				if other != n {
					other.stale[op.Key] = true
				}
			}
		}
		return apply(context.WithoutCancel(ctx))
	}
	if n.intercept == nil || ctx.Value(refreshing{}) != nil {
		return do()
	}
	return n.intercept(ctx, op, do)
}

// view is the storage as one node uses it.
type view struct {
	logical.Storage
	node *Node
}

func (v view) Get(ctx context.Context, key string) (entry *logical.StorageEntry, err error) {
	err = v.node.run(ctx, Op{Key: key}, func(ctx context.Context) (err error) {
		entry, err = v.Storage.Get(ctx, key)
		return err
	})
	return entry, err
}

func (v view) Put(ctx context.Context, entry *logical.StorageEntry) error {
	return v.node.run(ctx, Op{Key: entry.Key, Write: true}, func(ctx context.Context) error { return v.Storage.Put(ctx, entry) })
}

func (v view) Delete(ctx context.Context, key string) error {
	return v.node.run(ctx, Op{Key: key, Write: true}, func(ctx context.Context) error { return v.Storage.Delete(ctx, key) })
}

// vault is a store.Vault that discards events.
type vault struct{ logger hclog.Logger }

func (v vault) Logger() hclog.Logger { return v.logger }

func (vault) SendEvent(context.Context, logical.EventType, *logical.EventData) error { return nil }

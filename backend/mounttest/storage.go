package mounttest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
)

// ErrLate is what Vault says when its storage took too long.
var ErrLate = errors.New("the answer of the storage was late")

// Wavering is storage whose writes a test decides on.
type Wavering struct {
	logical.Storage
	mu   sync.Mutex
	rule func(key string, write func() error) error
}

// Put implements logical.Storage.
func (s *Wavering) Put(ctx context.Context, entry *logical.StorageEntry) error {
	s.mu.Lock()
	rule := s.rule
	s.mu.Unlock()
	write := func() error { return s.Storage.Put(ctx, entry) }
	if rule == nil {
		return write()
	}
	return rule(entry.Key, write)
}

// Decide lets a rule decide on each write from now on; nil: all are made.
func (s *Wavering) Decide(rule func(key string, write func() error) error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.rule = rule
}

// Lose loses every write of keys with a prefix.
func Lose(prefix string) func(string, func() error) error {
	return func(key string, write func() error) error {
		if strings.HasPrefix(key, prefix) {
			return ErrLate
		}
		return write()
	}
}

// dying is storage of a process that dies at its n-th operation: from then on nothing works. The n-th
// itself is made or not.
type dying struct {
	logical.Storage
	mu   sync.Mutex
	left int
	made bool
	dead bool
}

func (s *dying) step() (works, last bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.left--
	switch {
	case s.left > 0:
		return true, false
	case s.left == 0:
		s.dead = true
		return s.made, true
	}
	return false, false
}

func (s *dying) do(operation func() error) error {
	works, last := s.step()
	if !works {
		return ErrDisk
	}
	if err := operation(); err != nil || !last {
		return err
	}
	return ErrDisk
}

func (s *dying) Get(ctx context.Context, key string) (entry *logical.StorageEntry, err error) {
	err = s.do(func() (err error) {
		entry, err = s.Storage.Get(ctx, key)
		return err
	})
	if err != nil {
		entry = nil
	}
	return entry, err
}

func (s *dying) List(ctx context.Context, prefix string) (keys []string, err error) {
	err = s.do(func() (err error) {
		keys, err = s.Storage.List(ctx, prefix)
		return err
	})
	return keys, err
}

func (s *dying) Put(ctx context.Context, entry *logical.StorageEntry) error {
	return s.do(func() error { return s.Storage.Put(ctx, entry) })
}

func (s *dying) Delete(ctx context.Context, key string) error {
	return s.do(func() error { return s.Storage.Delete(ctx, key) })
}

// Dies runs what at every operation of storage at which its process can die, and hands the mount of the next
// process to after.
func Dies(t *testing.T, arrange func(*Mount), what func(*Mount), after func(m *Mount, point string)) {
	t.Helper()
	t.Parallel()
	points := 0
	for n := 1; ; n++ {
		reached := false
		for _, made := range []bool{false, true} {
			m := Watched(t, oraclesim.Switches{}, "")
			arrange(m)
			disk := &dying{Storage: m.Storage, left: n, made: made}
			m.Storage = disk
			m.Restart()
			what(m)
			m.Storage = disk.Storage
			m.Sim.Pod().ResetLogs()
			if !disk.dead {
				continue
			}
			reached = true
			points++
			m.Later(10 * time.Minute) // a login whose answer nobody stored can no longer arrive
			after(m, fmt.Sprintf("at operation %d, made %v", n, made))
		}
		if !reached {
			break
		}
	}
	if points < 10 {
		t.Errorf("only %d points were tried", points)
	}
}

// Keeps stores with an integration a password that Oracle may set late.
func (m *Mount) Keeps(name, late string) {
	m.T.Helper()
	entry, err := m.Storage.Get(m.T.Context(), "integration/"+name)
	Must(m.T, err)
	var stored map[string]any
	Must(m.T, json.Unmarshal(entry.Value, &stored))
	stored["candidates"] = []any{map[string]any{"password": late, "deadline": time.Now(), "own": true, "acknowledged": true}}
	entry, err = logical.StorageEntryJSON("integration/"+name, stored)
	Must(m.T, err)
	Must(m.T, m.Storage.Put(m.T.Context(), entry))
	m.Backend.InvalidateKey(m.T.Context(), "integration/"+name)
}

// ErrDrive is what a storage says that is gone.
var ErrDrive = errors.New("the storage does not answer")

// LedgerIn reads a login ledger from its entry.
func LedgerIn(entry *logical.StorageEntry) (account.ID, account.Ledger, bool) {
	var stored struct {
		Account account.ID     `json:"account"`
		Ledger  account.Ledger `json:"ledger"`
	}
	if !strings.HasPrefix(entry.Key, "ledger/") || entry.DecodeJSON(&stored) != nil {
		return "", account.Ledger{}, false
	}
	return stored.Account, stored.Ledger, true
}

// UserOf is the name of an account's user, in capitals.
func UserOf(user account.ID) string {
	name, _, _ := strings.Cut(string(user), "@")
	return strings.ToUpper(name)
}

// EntryOf is the key of the one entry with a prefix.
func (m *Mount) EntryOf(prefix string) string {
	m.T.Helper()
	keys := slices.DeleteFunc(slices.Collect(maps.Keys(m.Stored())), func(key string) bool { return !strings.HasPrefix(key, prefix) })
	if len(keys) != 1 {
		m.T.Fatalf("storage has of %s the entries %q, want one", prefix, keys)
	}
	return keys[0]
}

// OfLaterVersion marks an entry as written by the next version of the storage, and gives what it is then.
func (m *Mount) OfLaterVersion(key string) string {
	m.T.Helper()
	var entry map[string]any
	Must(m.T, json.Unmarshal([]byte(m.Stored()[key]), &entry))
	if version, known := entry["storage_version"].(float64); !known || version > 3 {
		m.T.Fatalf("%s has the storage version %v: docs/upgrade.md and this test speak of 3 at most", key, entry["storage_version"])
	}
	entry["storage_version"] = 4
	text, err := json.Marshal(entry)
	Must(m.T, err)
	Must(m.T, m.Storage.Put(m.T.Context(), &logical.StorageEntry{Key: key, Value: text}))
	return string(text)
}

// Spoil writes something that no engine wrote into an entry.
func (m *Mount) Spoil(key string) {
	m.T.Helper()
	Must(m.T, m.Storage.Put(m.T.Context(), &logical.StorageEntry{Key: key, Value: []byte(`{"record":7,"id":7}`)}))
	m.Restart()
}

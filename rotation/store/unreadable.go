package store

import (
	"context"
	"crypto/sha256"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/rotation/jobs"
)

// This file tells an unreadable entry from an outage of storage, and remembers such entries until they can be read, or are replaced or
// deleted. unreadable_needs.go finds the integrations that they stop.
//
// An entry that cannot be decrypted or decoded is damaged. An entry whose error may pass is only set aside: nothing overwrites it, and it
// counts as damaged after setAsidePeriod.

const (
	setAsidePeriod = 10 * time.Minute
	rereadInterval = time.Minute
)

// ErrDamaged means that a stored entry cannot be decrypted or decoded.
var ErrDamaged = errors.New("the entry is damaged: restore it, or delete it and write it again")

// errSetAside means that storage cannot read an entry, and that this may pass. It is always wrapped in a storageError, so code that would
// replace a damaged entry stops instead.
var errSetAside = errors.New("storage cannot read this entry, which may be temporary")

// isUnreadable reports whether err is about one entry, which is damaged or set aside, and not about storage as a whole.
func isUnreadable(err error) bool { return errors.Is(err, ErrDamaged) || errors.Is(err, errSetAside) }

// decryptionFailed is in Vault's error for a value that was changed. An error loses its type on the way to a plugin, so only its text tells.
const decryptionFailed = "cipher: message authentication failed"

// mayBeDamage reports whether err is one that Vault's storage or its encryption gives for a value that is cut off or garbled. A lost
// connection, or a standby node that lacks a new key, can give the same texts.
func mayBeDamage(err error) bool {
	texts := []string{
		"EOF", "invalid character", "illegal base64", "cannot unmarshal",
		"invalid value", "invalid cipher length", "version bytes mis-match", "no decryption key available",
	}
	return slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(err.Error(), text) })
}

// An unreadableKey describes a key whose last read has failed.
type unreadableKey struct {
	since       time.Time
	damaged     bool              // false while the entry is only set aside
	undecodable [sha256.Size]byte // the hash of the value, if storage returned one
}

func (k unreadableKey) err() error {
	if k.damaged {
		return ErrDamaged
	}
	return storageError{errSetAside}
}

// unreadableKeys is the set of keys that cannot be read.
type unreadableKeys struct {
	onChange   func(key string) // called after a key was added or removed, or was found to be damaged
	invalidate func(key string) // reloads a key that may be readable again, and removes it from the set

	mu   sync.RWMutex
	keys map[string]unreadableKey // replaced as a whole, so that callers of all may keep it
}

func (u *unreadableKeys) all() map[string]unreadableKey {
	u.mu.RLock()
	defer u.mu.RUnlock()
	return u.keys
}

// add records a failed read of key, and returns the error for it.
func (u *unreadableKeys) add(key string, failed unreadableKey) error {
	u.mu.Lock()
	before, known := u.keys[key]
	failed.since = clock.Now()
	if known {
		failed.since = before.since
		failed.damaged = failed.damaged || before.damaged || clock.Now().Sub(before.since) >= setAsidePeriod
	}
	if failed != before {
		next := map[string]unreadableKey{}
		maps.Copy(next, u.keys)
		next[key] = failed
		u.keys = next
	}
	u.mu.Unlock()

	if !known || failed.damaged != before.damaged {
		u.onChange(key)
	}
	return failed.err()
}

func (u *unreadableKeys) remove(key string) {
	if _, known := u.all()[key]; !known {
		return
	}

	u.mu.Lock()
	u.keys = maps.Clone(u.keys)
	delete(u.keys, key)
	u.mu.Unlock()
	u.onChange(key)
}

// read returns the entry under key, or nil if there is none. It keeps the set of unreadable keys up to date.
func (s jsonStorage) read(ctx context.Context, key string) (*logical.StorageEntry, error) {
	entry, err := s.storage.Get(ctx, key)
	if err != nil && mayBeDamage(err) {
		// The fault is the entry's only if storage answers another request, and the error then repeats.
		if _, listErr := s.storage.List(ctx, policyPrefix); listErr != nil {
			return nil, storageError{err}
		}
		entry, err = s.storage.Get(ctx, key)
	}

	switch {
	case err == nil:
	case strings.Contains(err.Error(), decryptionFailed):
		return nil, s.unreadable.add(key, unreadableKey{damaged: true})
	case mayBeDamage(err):
		return nil, s.unreadable.add(key, unreadableKey{})
	default:
		return nil, storageError{err}
	}

	if before, known := s.unreadable.all()[key]; known && (entry == nil || sha256.Sum256(entry.Value) != before.undecodable) {
		s.unreadable.invalidate(key)
	}
	return entry, nil
}

// noteUnreadableChange makes the report and the scheduler look at all integrations again, because a key has become unreadable or readable.
func (s *Store) noteUnreadableChange(key string) {
	if bad, unreadable := s.disk.unreadable.all()[key]; unreadable {
		s.vault.Logger().Error("a stored entry cannot be read", "key", key, "damaged", bad.damaged)
	}

	c := s.cache
	c.mu.Lock()
	defer c.mu.Unlock()
	c.markChangedForReportLocked(sortedKeys(c.integrations))
	c.loads++
	jobs.Signal(c.reloadNeeded)
	jobs.Signal(s.readFailed)
}

// RereadUnreadableLoop reads the unreadable keys again each minute, while there are any. It returns when ctx ends.
func (s *Store) RereadUnreadableLoop(ctx context.Context) {
	for {
		if len(s.disk.unreadable.all()) == 0 {
			jobs.AwaitSignal(ctx, s.readFailed)
		}
		if !clock.Sleep(ctx, rereadInterval) {
			return
		}
		for key := range s.disk.unreadable.all() {
			_, _ = s.disk.read(ctx, key) // read records the result
		}
	}
}

package store

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
)

// storageError marks a failure of Vault's storage, so that it is not reported as the client's mistake.
type storageError struct{ error }

func (e storageError) Unwrap() error { return e.error }

// StorageFailed reports whether err was caused by Vault's storage.
func StorageFailed(err error) bool { return errors.As(err, new(storageError)) }

// jsonStorage reads and writes JSON entries in Vault's storage.
type jsonStorage struct {
	storage    logical.Storage
	creds      *credsCache // notified of every write; may be nil
	unreadable *unreadableKeys
}

// get reads an entry into target, in today's shape, and reports whether it exists.
func (s jsonStorage) get(ctx context.Context, key string, target storedStruct) (bool, error) {
	entry, err := s.read(ctx, key)
	if err != nil {
		return false, fmt.Errorf("read %s from storage: %w", keyDisplayName(key), err)
	}
	if entry == nil {
		return false, nil
	}

	// Omit the decoder's error, which may quote a secret. The engine writes every entry with a version.
	if entry.DecodeJSON(target) != nil || target.storedHeader().StorageVersion == 0 {
		err := s.unreadable.add(key, unreadableKey{damaged: true, undecodable: sha256.Sum256(entry.Value)})
		return false, fmt.Errorf("read %s from storage: %w", keyDisplayName(key), err)
	}

	if found := target.storedHeader().StorageVersion; found > watchedStorageVersion {
		return false, fmt.Errorf("read %s from storage: it was written by a later version of the engine (storage version %d, this one knows %d). "+
			"Upgrade the plugin",
			keyDisplayName(key), found, watchedStorageVersion)
	}

	migrate(target)
	return true, nil
}

// putOrDelete stores value, or deletes the key if value is nil.
func (s jsonStorage) putOrDelete(ctx context.Context, key string, value storedStruct) error {
	if value == nil {
		return s.delete(ctx, key)
	}
	return s.put(ctx, key, value)
}

func (s jsonStorage) put(ctx context.Context, key string, value storedStruct) error {
	if bad, unreadable := s.unreadable.all()[key]; unreadable && !bad.damaged {
		return fmt.Errorf("write %s to storage: %w", keyDisplayName(key), bad.err())
	}

	value.storedHeader().StorageVersion = storageVersionOf(value)
	entry, err := logical.StorageEntryJSON(key, value)
	if err != nil {
		return fmt.Errorf("encode %s for storage: %w", keyDisplayName(key), err)
	}
	if err := s.creds.bypassDuringWrite(key, func() error { return s.storage.Put(ctx, entry) }); err != nil {
		return fmt.Errorf("write %s to storage: %w", keyDisplayName(key), storageError{err})
	}
	s.unreadable.remove(key)
	return nil
}

func (s jsonStorage) delete(ctx context.Context, key string) error {
	if err := s.creds.bypassDuringWrite(key, func() error { return s.storage.Delete(ctx, key) }); err != nil {
		return fmt.Errorf("delete %s from storage: %w", keyDisplayName(key), storageError{err})
	}
	s.unreadable.remove(key)
	return nil
}

func (s jsonStorage) list(ctx context.Context, prefix string) ([]string, error) {
	names, err := s.storage.List(ctx, prefix)
	if err != nil {
		return nil, fmt.Errorf("list %s in storage: %w", keyDisplayName(prefix), storageError{err})
	}
	return names, nil
}

func (s jsonStorage) loadLedger(ctx context.Context, user account.ID) (lockout.Ledger, error) {
	var entry ledgerEntry
	_, err := s.get(ctx, ledgerKey(user), &entry)
	if errors.Is(err, ErrDamaged) {
		return unknownLedger(), nil
	}
	return entry.Ledger, err
}

// keyDisplayName returns the name of a key for error messages.
func keyDisplayName(key string) string {
	if len(key) > len(ledgerPrefix) && key[:len(ledgerPrefix)] == ledgerPrefix {
		return "a login ledger"
	}
	return key
}

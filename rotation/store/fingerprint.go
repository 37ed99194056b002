package store

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"sync"

	"github.com/hashicorp/vault/sdk/helper/salt"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// fingerprinter hashes passwords for the login ledger. It uses a secret key, so that a leaked ledger does not help to guess a password.
type fingerprinter struct {
	disk        jsonStorage
	keyLoadLock chan struct{} // a lock, held while the key is read or created

	mu              sync.Mutex
	key             keyedHash // nil until loaded from storage
	keyDiscardCount int
}

// A keyedHash returns the HMAC of text. It is a function so that package fmt cannot print the key, as it would for a salt.Salt.
type keyedHash func(text string) string

// fingerprint returns a password's fingerprint. The account is part of the hash, so two users with the same password get different results.
func (f *fingerprinter) fingerprint(ctx context.Context, user account.ID, password secret.Value) (lockout.Fingerprint, error) {
	key, err := f.loadSalt(ctx)
	if err != nil {
		return "", err
	}
	return lockout.Fingerprint(key(string(user) + "\x00" + password.Reveal())), nil
}

// HasFingerprintKey reports whether the key for fingerprints exists. Until it does, no ledger has a fingerprint.
func (s *Store) HasFingerprintKey(ctx context.Context) (bool, error) {
	if key, _ := s.fingerprints.cachedKey(); key != nil {
		return true, nil
	}
	entry, err := s.disk.read(ctx, fingerprintSaltPath)
	if StorageFailed(err) {
		return false, fmt.Errorf("read the key of fingerprints: %w", err)
	}
	return entry != nil, nil
}

// loadSalt returns the key, which it reads or creates on first use.
func (f *fingerprinter) loadSalt(ctx context.Context) (keyedHash, error) {
	if key, _ := f.cachedKey(); key != nil {
		return key, nil
	}

	// Only one caller may read at a time, because two could each create a key.
	select {
	case f.keyLoadLock <- struct{}{}:
		defer func() { <-f.keyLoadLock }()
	case <-ctx.Done():
		return nil, fmt.Errorf("wait for the key of fingerprints: %w", context.Cause(ctx))
	}

	key, discards := f.cachedKey()
	if key != nil { // another caller loaded the key while this one waited for the lock
		return key, nil
	}

	// A new key replaces a damaged one. The ledgers then recognize no earlier password, but keep their counts.
	_, err := f.disk.read(ctx, fingerprintSaltPath)
	if errors.Is(err, ErrDamaged) {
		err = f.disk.delete(ctx, fingerprintSaltPath)
	}
	if err != nil {
		return nil, fmt.Errorf("read the key of fingerprints: %w", err)
	}

	loaded, err := salt.NewSalt(ctx, f.disk.storage, &salt.Config{
		Location: fingerprintSaltPath,
		HashFunc: salt.SHA256Hash,
		HMAC:     sha256.New,
		HMACType: "hmac-sha256",
	})
	if err != nil {
		return nil, fmt.Errorf("read the key of fingerprints: %w", storageError{err})
	}

	f.mu.Lock()
	defer f.mu.Unlock()
	if f.keyDiscardCount == discards { // a key that was invalidated during the read is not cached
		f.key = loaded.GetHMAC
	}
	return loaded.GetHMAC, nil
}

func (f *fingerprinter) cachedKey() (key keyedHash, discards int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.key, f.keyDiscardCount
}

// discardCachedKey discards the cached key, because another node may have written a different one.
func (f *fingerprinter) discardCachedKey() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.key = nil
	f.keyDiscardCount++
}

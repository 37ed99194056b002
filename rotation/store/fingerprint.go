package store

import (
	"context"
	"crypto/sha256"
	"fmt"
	"sync"

	"github.com/hashicorp/vault/sdk/helper/salt"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// fingerprinter hashes passwords for the login ledger. It uses a secret key, so that a leaked ledger does not help to guess a password.
type fingerprinter struct {
	disk    disk
	reading chan struct{} // a lock, held while the key is read or created

	mu    sync.Mutex
	key   keyedHash // nil until loaded from storage
	drops int
}

// A keyedHash returns the HMAC of text. As a function, it hides its key from package fmt, which would print that of a salt.Salt.
type keyedHash func(text string) string

// of returns a password's fingerprint. The account is part of the hash, so two users with the same password get different results.
func (f *fingerprinter) of(ctx context.Context, user account.ID, password secret.Value) (lockout.Fingerprint, error) {
	key, err := f.loadSalt(ctx)
	if err != nil {
		return "", err
	}
	return lockout.Fingerprint(key(string(user) + "\x00" + password.Reveal())), nil
}

// HasFingerprints reports whether the key for fingerprints exists. Until it does, no ledger has a fingerprint.
func (s *Store) HasFingerprints(ctx context.Context) (bool, error) {
	if key, _ := s.fingerprints.known(); key != nil {
		return true, nil
	}
	entry, err := s.disk.storage.Get(ctx, fingerprintKey)
	if err != nil {
		return false, fmt.Errorf("read the key of fingerprints: %w", storageError{err})
	}
	return entry != nil, nil
}

// loadSalt returns the key, which it reads or creates on first use.
func (f *fingerprinter) loadSalt(ctx context.Context) (keyedHash, error) {
	if key, _ := f.known(); key != nil {
		return key, nil
	}

	// Only one caller may read at a time, because two could each create a key.
	select {
	case f.reading <- struct{}{}:
		defer func() { <-f.reading }()
	case <-ctx.Done():
		return nil, fmt.Errorf("wait for the key of fingerprints: %w", context.Cause(ctx))
	}

	key, drops := f.known()
	if key != nil { // the previous caller has read it
		return key, nil
	}

	loaded, err := salt.NewSalt(ctx, f.disk.storage, &salt.Config{
		Location: fingerprintKey,
		HashFunc: salt.SHA256Hash,
		HMAC:     sha256.New,
		HMACType: "hmac-sha256",
	})
	if err != nil {
		return nil, fmt.Errorf("read the key of fingerprints: %w", storageError{err})
	}

	f.mu.Lock()
	defer f.mu.Unlock()
	if f.drops == drops { // a key that was invalidated during the read is not cached
		f.key = loaded.GetHMAC
	}
	return loaded.GetHMAC, nil
}

func (f *fingerprinter) known() (key keyedHash, drops int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.key, f.drops
}

// drop discards the cached key, because another node may have written a different one.
func (f *fingerprinter) drop() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.key = nil
	f.drops++
}

package store

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/keylock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

// Vault is the part of Vault that receives a Store's events and log messages.
type Vault interface {
	logical.EventSender
	Logger() hclog.Logger
}

// Store reads and writes the entries of one mount.
type Store struct {
	vault        Vault
	disk         jsonStorage
	lastWrite    *lastWriteTracker
	cache        *Cache
	creds        *credsCache
	fingerprints fingerprinter
	locks        keylock.Locks[Reference]
	// referenceTargetLocks locks an entry while it is deleted, or while a new reference to it is stored. A caller that needs both kinds of
	// lock takes those in locks first.
	referenceTargetLocks keylock.Locks[Reference]
	onChange             func(Reference)
	writeFailed          chan struct{} // signals that a write to storage failed
	readFailed           chan struct{} // signals that an entry has become unreadable

	auditSequence        atomic.Uint32 // orders audit events with equal times
	allAuditEventsCopied atomic.Bool   // true if all audit events stored inside entries are known to be in the audit record too
	unsavedAuditEvents   auditEventQueue
	idsOracleHasAnswered sync.Map // the accounts and signers for which Oracle has answered since the process started
	auditedOracleEvents  sync.Map // the locks and outside password changes that this process knows to be in the audit record
}

// New returns a Store that calls onChange for each entry whose schedule may have changed. It does not read storage yet.
func New(vault Vault, storage logical.Storage, onChange func(Reference)) *Store {
	creds := &credsCache{writeFailed: make(chan struct{}, 1)}
	lastWrite := &lastWriteTracker{Storage: storage}
	d := jsonStorage{lastWrite, creds, &unreadableKeys{}}
	s := &Store{
		vault:        vault,
		disk:         d,
		lastWrite:    lastWrite,
		creds:        creds,
		onChange:     onChange,
		writeFailed:  make(chan struct{}, 1),
		readFailed:   make(chan struct{}, 1),
		cache:        newCache(d),
		fingerprints: fingerprinter{disk: d, keyLoadLock: make(chan struct{}, 1)},
	}
	d.unreadable.onChange = s.noteUnreadableChange
	d.unreadable.invalidate = s.InvalidateKey
	return s
}

// Cache returns the in-memory copy of the mount.
func (s *Store) Cache() *Cache { return s.cache }

// StartCachingPasswords lets IntegrationToServe keep passwords in memory. Only the active Vault node may call it.
func (s *Store) StartCachingPasswords() { s.creds.enable() }

// StopCachingPasswords removes all passwords from memory.
func (s *Store) StopCachingPasswords() { s.creds.disable() }

// IntegrationToServe returns an integration with the passwords that applications read. The caller must not modify the entry.
func (s *Store) IntegrationToServe(ctx context.Context, name string) (IntegrationEntry, error) {
	return s.creds.Read(ctx, name, s.Integration)
}

// Integration reads an integration with its passwords from storage.
func (s *Store) Integration(ctx context.Context, name string) (entry IntegrationEntry, err error) {
	err = s.read(ctx, IntegrationRef(name), &entry, usererror.UnknownIntegration)
	return entry, err
}

// Directory reads a directory with its secret from storage.
func (s *Store) Directory(ctx context.Context, name string) (entry DirectoryEntry, err error) {
	err = s.read(ctx, DirectoryRef(name), &entry, usererror.UnknownDirectory)
	return entry, err
}

// Signer reads a signer with its private keys from storage.
func (s *Store) Signer(ctx context.Context, name string) (entry SignerEntry, err error) {
	err = s.read(ctx, SignerRef(name), &entry, usererror.UnknownSigner)
	return entry, err
}

func (s *Store) read(ctx context.Context, ref Reference, target storedStruct, notFound func(string) error) error {
	found, err := s.disk.get(ctx, ref.key(), target)
	if err == nil && !found {
		return notFound(ref.Name)
	}
	return err
}

// Optional takes the results of a read such as Store.Integration, and reports whether the entry exists. A not-found error becomes nil.
func Optional[T Entry](entry T, err error) (T, bool, error) {
	if usererror.CodeOf(err) == usererror.NotFound {
		return entry, false, nil
	}
	return entry, err == nil, err
}

// Fingerprint returns the keyed hash that identifies a user's password in the login ledger.
func (s *Store) Fingerprint(ctx context.Context, user account.ID, password secret.Value) (lockout.Fingerprint, error) {
	return s.fingerprints.fingerprint(ctx, user, password)
}

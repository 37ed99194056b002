package rotation

import (
	"context"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// recheckWait limits how long a reader waits for the check that its report started.
const recheckWait = 5 * time.Second

// maxReported caps a reader's reported failures, to limit storage writes. A higher count would change no decision.
const maxReported = 3

// A Refusal is a reader's report that Oracle refused the password.
type Refusal struct {
	Actor   string
	Version int // the credential version, or 0 if there is no report
	Logins  int // the reader's logins that have failed or may still fail
}

// WatchPassword returns an integration and the state of its password. If the reader reports a refusal of it, the
// engine first checks the password, so that all readers learn of a refusal from one login.
func (e *Engine) WatchPassword(ctx context.Context, name string, refused Refusal) (store.IntegrationEntry, account.PasswordState, error) {
	reported := time.Now()
	if refused.Version > 0 {
		e.recheck(ctx, name, refused)
	}
	// Record the watch before reading the entry: either the rotation sees this reader, or the reader sees the rotation.
	e.store.RecordWatch(name)
	entry, err := e.store.Served(ctx, name)
	if err != nil {
		return entry, "", err
	}
	snapshot, err := e.cache.PartialSnapshot(ctx, name, entry)
	if err != nil {
		return entry, "", err
	}
	if cached, found := e.cache.Cached(name); found {
		snapshot.Record = cached.Record
	}
	state := snapshot.PasswordState(time.Now())
	if state == account.PasswordUsable && refused.Version == entry.CredentialVersion && !snapshot.Current().LastSuccess.Before(reported) {
		state = account.PasswordVerified
	}
	return entry, state, nil
}

// recheck checks a password that a reader reported as refused, within the engine's login budget.
func (e *Engine) recheck(ctx context.Context, name string, refused Refusal) {
	if !e.vault.WriteSafeReplicationState() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, recheckWait)
	defer cancel()
	// The read succeeds without the check: the reader then gets no verdict, and reports again.
	_, _ = e.runDetached(ctx, func(detached context.Context) (Outcome, error) {
		unlock, err := e.locks.Lock(ctx, "recheck/"+name)
		if err != nil {
			return Outcome{}, ErrRunning
		}
		defer unlock()
		s, found := e.cache.Snapshot(name)
		if !found || s.Integration.CredentialVersion != refused.Version {
			return Outcome{}, nil
		}
		if n := min(refused.Logins, maxReported); n > s.Ledger.ReaderFailures {
			// Store the reader's failed logins, so that the engine's second try is not the one that locks.
			err = e.verifier.update(detached, s.Integration.Account(), func(l account.Ledger) account.Ledger {
				l.ReaderFailures = n
				return l
			})
		}
		if err == nil && s.MayRecheck(time.Now()) {
			_, err = e.checkOne(detached, name, CheckOptions{By: account.ByEngine, Kind: account.EventCheck, Actor: refused.Actor})
		}
		return Outcome{}, err
	})
}

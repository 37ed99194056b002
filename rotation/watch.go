package rotation

import (
	"context"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// recheckWait limits how long a client that reports a refused password waits for the engine to check that password.
const recheckWait = 5 * time.Second

// maxReported caps the number of failed logins recorded from a client's report. A higher number would cost storage writes
// without changing any decision.
const maxReported = 3

// A Refusal is a client's report that Oracle refused the password.
type Refusal struct {
	Actor   string
	Version int // the credential version, or 0 if there is no report
	Logins  int // number of the client's logins that have failed or may still fail
}

// WatchPassword returns an integration and the state of its password. If the client reports that Oracle refused the password, WatchPassword
// first checks the password. Other clients then learn the result without risking failed logins of their own.
func (e *Engine) WatchPassword(ctx context.Context, name string, refused Refusal) (store.IntegrationEntry, account.PasswordState, error) {
	reported := time.Now()
	if refused.Version > 0 {
		e.recheck(ctx, name, refused)
	}
	// Record that a client is watching before reading the entry, so that the client cannot miss a concurrent rotation. Either the rotation
	// finds the record and delays the password change, or the entry read below already shows the rotation.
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

// recheck checks a password that a client reported as refused, within the engine's login budget.
func (e *Engine) recheck(ctx context.Context, name string, refused Refusal) {
	if !e.vault.WriteSafeReplicationState() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, recheckWait)
	defer cancel()
	// Ignore errors. If the check fails to run, the client's read still succeeds, and the client reports the refusal again.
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
			// Oracle counts the client's failed logins too. Record them, so that a retry by the engine does not lock the account.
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

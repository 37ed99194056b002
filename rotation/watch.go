package rotation

import (
	"context"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// recheckWait limits how long a reader waits for the check that its report started.
const recheckWait = 5 * time.Second

// WatchPassword returns an integration and the state of its password. If refusedVersion is the current credential version, the
// engine first checks the password, so that all readers learn of a refusal from one login.
func (e *Engine) WatchPassword(ctx context.Context, name, actor string, refusedVersion int) (store.IntegrationEntry, account.PasswordState, error) {
	reported := time.Now()
	if refusedVersion > 0 {
		e.recheck(ctx, name, actor, refusedVersion)
	}
	// Record the watch before reading the entry: either the rotation sees this reader, or the reader sees the rotation.
	e.store.RecordWatch(name)
	entry, err := e.store.Served(ctx, name)
	if err != nil {
		return entry, "", err
	}
	snapshot, err := e.cache.SnapshotSoon(ctx, name, entry)
	if err != nil {
		return entry, "", err
	}
	if cached, found := e.cache.Cached(name); found {
		snapshot.Record = cached.Record
	}
	state := snapshot.PasswordState(time.Now())
	if state == account.PasswordUsable && refusedVersion == entry.CredentialVersion && !snapshot.Current().LastSuccess.Before(reported) {
		state = account.PasswordVerified
	}
	return entry, state, nil
}

// recheck checks a password that a reader reported as refused, within the engine's login budget.
func (e *Engine) recheck(ctx context.Context, name, actor string, version int) {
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
		if s, found := e.cache.Snapshot(name); found && s.Integration.CredentialVersion == version && s.MayRecheck(time.Now()) {
			_, err = e.checkOne(detached, name, CheckOptions{By: account.ByEngine, Kind: account.EventCheck, Actor: actor})
		}
		return Outcome{}, err
	})
}

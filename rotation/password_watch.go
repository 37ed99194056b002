package rotation

import (
	"context"
	"crypto/rand"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// recheckWait limits how long a client that reports a refused password waits for the engine to check that password.
const recheckWait = 5 * time.Second

// A FailedLoginReport is a client's request to check a password that Oracle has refused, or may have refused.
type FailedLoginReport struct {
	lockout.ReaderReport
	CredentialVersion int           // the credential version, or 0 if there is no report
	LastFailureAge    time.Duration // how long ago the client's latest login failed; with LoginAccepted, how long ago that login began
	// LoginAccepted means that Oracle has accepted a login of the client, after failed logins of the client or of the engine.
	LoginAccepted bool
	// NoLoginAnswered means that Oracle has answered none of the client's logins. The cause is far more often a stalled pod than an invalid
	// password, so such a report is not recorded and starts no check. It only asks whether a check has succeeded since the logins failed.
	NoLoginAnswered bool

	// ReaderID tells the client from its replicas. It is empty for a reader that has sent none.
	ReaderID string
	// OwnFailedLogins counts the failed logins of that client alone. It leaves out a refused test, and what the client has taken over from
	// other reports.
	OwnFailedLogins int
}

// A PasswordUsability tells a client whether it may send a password.
type PasswordUsability struct {
	State account.PasswordState
	// FailedLogins is the number of the engine's and operators' logins that Oracle may count towards a lock, including one that is running.
	FailedLogins int
	// ApplicationFailedLogins is the number of failed logins that clients have reported, and that Oracle may count towards a lock.
	ApplicationFailedLogins int
	// LoginLimit is how many logins the client may have in flight. It is set only for a client that has sent its ID.
	LoginLimit int
}

// PollPasswordStatus returns an integration and the state of its password. If the client sends a report, PollPasswordStatus first checks the
// password. Other clients then learn the result without risking failed logins of their own.
func (e *Engine) PollPasswordStatus(ctx context.Context, name string, report FailedLoginReport) (store.IntegrationEntry, PasswordUsability, error) {
	failedAt := clock.Now().Add(-report.LastFailureAge)
	if report.ReaderID != "" {
		report = e.withReplicasFailures(name, report)
	}
	if report.CredentialVersion > 0 && !report.NoLoginAnswered {
		e.recordReportAndCheck(ctx, name, report, failedAt)
	}

	// Record that a client is watching before reading the entry, so that the client cannot miss a concurrent rotation. Either the rotation
	// finds the record and delays the password change, or the entry read below already shows the rotation.
	e.store.RecordPasswordStateQuery(name)
	entry, err := e.store.IntegrationToServe(ctx, name)
	if err != nil {
		return entry, PasswordUsability{}, err
	}

	snapshot, err := e.cache.SnapshotWithoutFullLoad(ctx, name, entry)
	if err != nil {
		return entry, PasswordUsability{}, err
	}

	state := snapshot.PasswordState(clock.Now())

	// If a check has succeeded with the client's password since its login failed, the password was not at fault.
	acceptedSince := report.CredentialVersion == entry.CredentialVersion && !snapshot.EffectiveRecord().LastSuccess.Before(failedAt)
	if state == account.PasswordUsable && acceptedSince {
		state = account.PasswordVerified
	}

	ledger := snapshot.Ledger
	usability := PasswordUsability{State: state, FailedLogins: len(ledger.Charges), ApplicationFailedLogins: ledger.ReaderFailures}
	if report.ReaderID != "" {
		usability.LoginLimit = e.grantLogins(snapshot, report, state)
	}
	return entry, usability, nil
}

// withReplicasFailures records that the client is busy, and returns its report with the failed logins of the other clients added.
func (e *Engine) withReplicasFailures(name string, report FailedLoginReport) FailedLoginReport {
	entry, _ := e.cache.EntryOf(name)
	ledger := e.cache.LedgerOf(entry.Account())
	now := clock.Now()

	total := report.OwnFailedLogins
	e.store.UpdateReplicas(name, now, func(readers lockout.Readers) lockout.Readers {
		readers = readers.WithRead(report.ReaderID, report.OwnFailedLogins, ledger, now)
		total += readers.FailuresBeside(report.ReaderID, now)
		return readers
	})

	if report.ReaderTestLoginRefused {
		total++
	}
	if report.FailedLogins > 0 {
		report.FailedLogins = max(report.FailedLogins, total)
	}
	return report
}

// grantLogins returns how many logins the client may have in flight, and counts them when other clients ask.
func (e *Engine) grantLogins(s account.Snapshot, report FailedLoginReport, state account.PasswordState) (limit int) {
	now := clock.Now()
	ledger := s.Ledger.AsOf(s.Policy.Limits, now)
	mayCheck := !now.Before(s.Integration.PausedUntil) && s.Record.InconclusiveCheckCount == 0

	e.store.UpdateReplicas(s.Integration.Name, now, func(readers lockout.Readers) lockout.Readers {
		if state == account.PasswordVerified { // the client forgets its failed logins
			readers = readers.WithRead(report.ReaderID, 0, ledger, now)
		}
		limit = readers.LoginLimit(report.ReaderID, ledger, mayCheck, now)
		if state != account.PasswordUsable && state != account.PasswordVerified { // the client sends nothing, unless a person forgives it
			return readers
		}
		return readers.WithLimit(report.ReaderID, limit, now)
	})
	return limit
}

// recordReportAndCheck records a client's report and checks the password, within the engine's login budget. It does neither if Oracle has
// accepted the password since the client's latest login failed.
func (e *Engine) recordReportAndCheck(ctx context.Context, name string, report FailedLoginReport, failedAt time.Time) {
	if !e.vault.WriteSafeReplicationState() {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, recheckWait)
	defer cancel()

	// Ignore errors. If the check fails to run, the client's read still succeeds, and the client reports again.
	_, _ = e.runDetached(ctx, "integration", name, func(detached context.Context) (Outcome, error) {
		// The cache may not be loaded yet, because clients that were waiting for Vault report right after its start.
		if err := e.cache.Load(detached); err != nil {
			return Outcome{}, err
		}

		// stillRelevant reports whether the report concerns the stored password, and no check has succeeded since.
		stillRelevant := func() (account.Snapshot, bool) {
			s, found := e.cache.Snapshot(name)
			// After a restore, a client may report a later version. Oracle counts those logins too.
			return s, found && s.Integration.CredentialVersion <= report.CredentialVersion && !s.EffectiveRecord().LastSuccess.After(failedAt)
		}

		// Record the report before waiting for another client's check, because a client reports its own test of the password only once.
		if s, ok := stillRelevant(); ok {
			// If Oracle has accepted a later login of the client, the password needs no check.
			if err := e.recordReport(detached, s, report, failedAt); err != nil || report.LoginAccepted {
				return Outcome{}, err
			}
		}

		// Many clients report the same failure. They wait for one check, whose result answers the others too.
		unlock, err := e.recheckAndPolicyLocks.Lock(ctx, "recheck/"+name)
		if err != nil {
			return Outcome{}, ErrRunning
		}
		defer unlock()

		if s, ok := stillRelevant(); ok && s.MayCheckAfterReport(clock.Now()) {
			_, err = e.checkPassword(detached, CheckRequest{Name: name, Trigger: TriggerRequest, Actor: report.Actor}, account.SideCurrent)
		}
		return Outcome{}, err
	})
}

// recordReport adds a client's failed logins to the ledger, because Oracle counts them too, or removes those that its accepted login has reset.
func (e *Engine) recordReport(ctx context.Context, s account.Snapshot, report FailedLoginReport, failedAt time.Time) error {
	mayBeReplaced := s.ChecksBarred() && !s.Integration.Rotation.NewPasswordServed
	if mayBeReplaced || report.CredentialVersion != s.Integration.CredentialVersion {
		// Do not charge the client's refused test to the engine's budget. An unfinished rotation needs that budget to find the valid
		// password, and a test of another credential version says nothing about the stored password.
		report.ReaderTestLoginRefused = false
	}

	user := s.Integration.Account()
	add := func(l lockout.Ledger) (lockout.Ledger, bool) {
		if report.LoginAccepted {
			return l.AfterReaderLogin(failedAt)
		}
		// A client repeats its report until the password works, also after Oracle has stopped counting those logins.
		if l.UnlockClearedReaderFailure(failedAt) || e.verifier.countResetConfirmedAfter(user, failedAt) {
			return l, false
		}
		return l.WithReaderReport(report.ReaderReport, s.Integration.Subject(), rand.Text(), clock.Now())
	}
	if _, changed := add(s.Ledger); !changed {
		return nil
	}

	return e.verifier.lockAndUpdateLedger(ctx, user, func(l lockout.Ledger) lockout.Ledger {
		l, _ = add(l)
		return l
	})
}

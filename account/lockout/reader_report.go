package lockout

import "time"

// A ReaderReport is an application's count of its own logins that Oracle may have counted as failed.
type ReaderReport struct {
	Reporter
	FailedLogins int // the logins that have failed in a row, or still wait for an answer
	// ReaderTestLoginRefused means that the application tested the password in place of the engine's check, and that Oracle refused it. The
	// test used the attempt that is reserved for that check. FailedLogins includes the test.
	ReaderTestLoginRefused bool
	// LoginAcceptedAgain means that Oracle has accepted a login of the application since the failures that it reported earlier.
	LoginAcceptedAgain bool
}

// A Reporter is the reader of creds/ that sent a Report.
type Reporter struct {
	Actor  string         `json:"actor"`
	Entity ReporterEntity `json:"entity,omitzero"`
}

// A ReporterEntity is Vault's identity of a Reporter. It is zero for a token without an entity.
type ReporterEntity struct {
	ID   string `json:"id"`
	Name string `json:"name,omitempty"`
}

// maxChargesByReports is the number of charges in the ledger at which applications' reports stop adding charges. That many already use up
// the engine's budget. More would also take the attempts of operators, and let a reader grow the ledger without limit.
const maxChargesByReports = MaxLoginBudget

// WithReaderReport records an application's report about a credential, and reports whether the ledger has changed.
func (l Ledger) WithReaderReport(r ReaderReport, credential Subject, chargeID string, now time.Time) (next Ledger, changed bool) {
	if r.LoginAcceptedAgain {
		changed = l.ReaderFailures > 0
		l.ReaderFailures = 0
		return l, changed
	}

	// If Oracle refused the application's test of the password, charge the test to the engine's budget. Otherwise the engine's own check
	// could be the login that locks the account.
	failures := r.FailedLogins
	if r.ReaderTestLoginRefused && len(l.Charges) < maxChargesByReports {
		test := Charge{ID: chargeID, Subject: credential, By: ByEngine, SendDeadline: now, Reporter: &r.Reporter}
		l = l.AfterFailedLogin(test, ChargeRefused, now)
		failures-- // the new charge counts the refused test, so do not count it twice
		changed = true
	}

	// Keep the applications' count below the limit, so that their reports alone never block the engine's check.
	failures = min(failures, MaxInARow-1)
	if failures > l.ReaderFailures {
		l.ReaderFailures = failures
		changed = true
	}
	return l, changed
}

// ReaderFailuresExhaustBudget reports whether the failed logins that applications reported leave no room for another check by the engine.
// The reports are not needed once the directory has counted a refusal.
func (l Ledger) ReaderFailuresExhaustBudget() bool {
	if l.ReaderFailures <= 0 || l.DirectoryCountedRefusal {
		return false
	}
	return l.ReaderFailures+len(l.Charges) >= MaxInARow
}

// ReaderFailuresRiskLock reports whether the next failed login may lock the account: Oracle has refused a login, and the charges and
// the failures that applications reported add up to MaxInARow or more. A higher sum does not prove a lock, because Oracle may not have
// counted every failure. It returns false if the directory's own count can be trusted.
func (l Ledger) ReaderFailuresRiskLock() bool {
	return l.ReaderFailures > 0 && l.RefusedLogins() > 0 && l.ReaderFailures+len(l.Charges) >= MaxInARow && !l.hasTrustedDirectoryCount()
}

// UnlockClearedReaderFailure reports whether an unlock has already cleared the failed logins that an application had at failedAt.
// Applications repeat their report until the password works, so the same failures would otherwise be counted again.
func (l Ledger) UnlockClearedReaderFailure(failedAt time.Time) bool {
	return l.ReaderFailures == 0 && failedAt.Before(l.UnblockedAt)
}

// overMaxWithReaderFailures reports whether the charges and the failures that applications reported exceed MaxInARow, and no unlock or
// release has followed. Not even a rotation may log in then. At exactly MaxInARow, a rotation may still log in once to verify its new
// password.
func (l Ledger) overMaxWithReaderFailures() bool {
	return l.ReaderFailuresExhaustBudget() && l.UnblockedAt.IsZero() && l.ReaderFailures+len(l.Charges) > MaxInARow
}

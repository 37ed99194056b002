package lockout

import "time"

// A Report is an application's count of its own logins that Oracle may have counted as failed.
type Report struct {
	Reporter
	FailedLogins int // those that have failed in a row, or still wait for an answer
	// PasswordTestRefused means that Oracle refused the application's own test of the password, and that this test used the login that is kept for
	// the engine's check. Logins includes the test.
	PasswordTestRefused bool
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

// maxChargesByReports is the number of charges from which a report adds no more. So many stop the engine. More would also use up the
// logins of operators, and let a reader grow the ledger without limit.
const maxChargesByReports = MaxLoginBudget

// WithReaderReport records an application's report about a credential, and reports whether the ledger has changed.
func (l Ledger) WithReaderReport(r Report, credential Subject, chargeID string, now time.Time) (next Ledger, changed bool) {
	if r.LoginAcceptedAgain {
		changed = l.ReaderFailures > 0
		l.ReaderFailures = 0
		return l, changed
	}

	// A refused test uses the engine's budget, because the engine's own check could then be the login that locks the account.
	failures := r.FailedLogins
	if r.PasswordTestRefused && len(l.Charges) < maxChargesByReports {
		test := Charge{ID: chargeID, Subject: credential, By: ByEngine, Deadline: now, Reporter: &r.Reporter}
		l = l.AfterFailedLogin(test, ChargeRefused, now)
		failures-- // the charge already counts the test
		changed = true
	}

	failures = min(failures, MaxInARow-1) // this count alone never stops the engine's check
	if failures > l.ReaderFailures {
		l.ReaderFailures = failures
		changed = true
	}
	return l, changed
}

// AtMaxWithReaderFailures reports whether the failed logins that applications reported leave no room for another check by the engine.
// The reports are not needed once the directory has counted a refusal.
func (l Ledger) AtMaxWithReaderFailures() bool {
	if l.ReaderFailures <= 0 || l.DirectoryCountedRefusal {
		return false
	}
	return l.ReaderFailures+len(l.Charges) >= MaxInARow
}

// LastAttemptByReaderReports reports whether a refusal and the failed logins of applications add up to MaxInARow or more, so that the next failure may
// lock the account. A higher sum proves no lock, because Oracle may not have counted each of them.
func (l Ledger) LastAttemptByReaderReports() bool {
	return l.ReaderFailures > 0 && l.RefusedLogins() > 0 && l.ReaderFailures+len(l.Charges) >= MaxInARow && !l.hasTrustedDirectoryCount()
}

// UnlockClearedReaderFailure reports whether an unlock has dropped the failed logins that an application had at the given time. Applications repeat their
// report until the password works.
func (l Ledger) UnlockClearedReaderFailure(failedAt time.Time) bool {
	return l.ReaderFailures == 0 && failedAt.Before(l.UnblockedAt)
}

// overMaxWithReaderFailures reports whether not even a rotation may log in before an unlock or a release. A rotation may verify a new
// password after MaxInARow failures, but only once.
func (l Ledger) overMaxWithReaderFailures() bool {
	return l.AtMaxWithReaderFailures() && l.UnblockedAt.IsZero() && l.ReaderFailures+len(l.Charges) > MaxInARow
}

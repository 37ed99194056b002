package lockout

import "time"

// A ReaderReport is an application's count of its own logins that Oracle may have counted as failed.
type ReaderReport struct {
	Reporter
	FailedLogins int // the logins that have failed in a row, or still wait for an answer
	// ReaderTestLoginRefused means that the application tested the password in place of the engine's check, and that Oracle refused it. The
	// test used the attempt that is reserved for that check. FailedLogins includes the test.
	ReaderTestLoginRefused bool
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

// WithReaderReport records an application's failed logins with a credential, and reports whether the ledger has changed.
func (l Ledger) WithReaderReport(r ReaderReport, credential Subject, chargeID string, now time.Time) (next Ledger, changed bool) {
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

// AfterReaderLogin records that Oracle accepted a login which an application began at the given time, and reports whether the ledger has
// changed. That login has reset Oracle's count. Refusals of the stored password stay, because only the engine's own login ends a hold.
func (l Ledger) AfterReaderLogin(began time.Time) (next Ledger, changed bool) {
	next = l
	next.ReaderFailures = 0
	next.Charges = without(l.Charges, func(c Charge) bool {
		ofOtherPassword := c.State == ChargeRefused && c.OtherPassword && !c.Token
		return (c.State == ChargeUnanswered || ofOtherPassword) && !c.Time.After(began)
	})
	endsWait := !l.ManualUnlockAt.IsZero() && l.ManualUnlockAt.Before(began)
	if endsWait {
		next.ManualUnlockAt = time.Time{}
	}
	return next, l.ReaderFailures > 0 || len(next.Charges) < len(l.Charges) || endsWait
}

// ReadersStopped reports whether applications have reported failed logins, and the count is so high that they send no more.
func (l Ledger) ReadersStopped() bool { return l.ReaderFailures > 0 && l.AtSpareAttempt() }

// ForRotatedPassword returns the ledger by which the guard decides whether a rotation may verify its own new password. The failures of
// readers do not prevent that login, because nothing else could make the new password current. The result must not be stored.
func (l Ledger) ForRotatedPassword() Ledger {
	l.ReaderFailures = 0
	return l
}

// UnlockClearedReaderFailure reports whether an unlock has already cleared the failed logins that an application had at failedAt.
// Applications repeat their report until the password works, so the same failures would otherwise be counted again.
func (l Ledger) UnlockClearedReaderFailure(failedAt time.Time) bool {
	return l.ReaderFailures == 0 && failedAt.Before(l.UnblockedAt)
}

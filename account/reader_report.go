package account

import "time"

// A Reporter is the reader of creds/ that sent a Report.
type Reporter struct {
	Actor  string `json:"actor"`
	Entity Entity `json:"entity,omitzero"`
}

// A Report is an application's count of its own logins that Oracle may have counted as failed.
type Report struct {
	Reporter
	Logins int // those that have failed in a row, or still wait for an answer
	// TestRefused means that Oracle refused the application's own test of the password, and that this test used the login that is kept for
	// the engine's check. Logins includes the test.
	TestRefused bool
	// Cleared means that Oracle has accepted a login of the application since the failures that it reported earlier.
	Cleared bool
}

// Reported records an application's report about the credential what. It returns false if the ledger stays as it is.
//
// A refused test uses the engine's budget, because the engine's own check could then be the login that locks the account.
func (l Ledger) Reported(r Report, what Subject, chargeID string, now time.Time) (Ledger, bool) {
	if r.Cleared {
		changed := l.ReaderFailures > 0
		l.ReaderFailures = 0
		return l, changed
	}

	// Two charges stop the engine. More would also use up the logins of operators, and let a reader grow the ledger without limit.
	charged := r.TestRefused && len(l.Charges) < 2
	if charged {
		r.Logins--
		l = l.Failed(Charge{ID: chargeID, For: what, By: ByEngine, Deadline: now, Reporter: &r.Reporter}, ChargeRefused, now)
	}

	before := l.ReaderFailures
	l.ReaderFailures = max(before, min(r.Logins, maxInARow-1)) // a higher number would change no decision
	return l, charged || l.ReaderFailures != before
}

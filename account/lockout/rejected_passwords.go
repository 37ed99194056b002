package lockout

import (
	"slices"
	"time"
)

// A Fingerprint is a keyed hash of a password, or empty if there is no password. Testing a guess against it needs the mount's key.
type Fingerprint string

// A RejectedPassword is a password that Oracle refused.
type RejectedPassword struct {
	Fingerprint Fingerprint `json:"fingerprint"`
	Time        time.Time   `json:"time"`
}

const (
	// maxRejections limits Ledger.RejectedPasswords. The policy's login budgets allow fewer refusals than this within one OperatorLoginWindow.
	maxRejections = 8
	// minRejectionRetention is the minimum time for which a refused password is remembered.
	minRejectionRetention = time.Hour
)

// WithRejectedPassword notes a password that Oracle refused.
func (l Ledger) WithRejectedPassword(fingerprint Fingerprint, now time.Time) Ledger {
	if fingerprint == "" {
		return l
	}

	l.RejectedPasswords = without(l.RejectedPasswords, func(r RejectedPassword) bool { return r.Fingerprint == fingerprint })
	l.RejectedPasswords = append(l.RejectedPasswords, RejectedPassword{Fingerprint: fingerprint, Time: now})
	if extra := len(l.RejectedPasswords) - maxRejections; extra > 0 {
		l.RejectedPasswords = l.RejectedPasswords[extra:]
	}
	return l
}

// RecentlyRejected reports whether Oracle refused this password recently, and returns when it may be tried again. The refusal expires
// because Oracle also refuses the right password for a while after an unlock.
func (l Ledger) RecentlyRejected(fingerprint Fingerprint, limits Limits, now time.Time) (until time.Time, known bool) {
	if fingerprint == "" {
		return time.Time{}, false
	}

	for _, r := range l.RejectedPasswords {
		end := r.Time.Add(max(limits.OperatorLoginWindow, minRejectionRetention))
		if r.Fingerprint == fingerprint && now.Before(end) {
			return end, true
		}
	}
	return time.Time{}, false
}

// RejectedSince reports whether Oracle refused this password at or after since, and has accepted no login afterwards.
func (l Ledger) RejectedSince(fingerprint Fingerprint, since time.Time) bool {
	return fingerprint != "" && slices.ContainsFunc(l.RejectedPasswords, func(r RejectedPassword) bool {
		return r.Fingerprint == fingerprint && !r.Time.Before(since)
	})
}

// AfterPasswordWrite records that an operator wrote another password. The engine may try that password once even during a hold, unless Oracle
// has already refused it. The login counts against OperatorLoginBudget.
func (l Ledger) AfterPasswordWrite(fingerprint Fingerprint, limits Limits, now time.Time) Ledger {
	_, rejected := l.RecentlyRejected(fingerprint, limits, now)
	l.MayTryNewPassword = len(l.Charges) > 0 && !rejected
	l.WroteRejectedPassword = rejected
	l.ReplacedPasswords = withoutReplaced(l.ReplacedPasswords, fingerprint) // an operator may deliberately restore a replaced password

	l.Observation = l.observationKeptOnWrite()
	l.Revision++
	return l
}

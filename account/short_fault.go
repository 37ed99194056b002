package account

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// This file tells a short fault of a module, a directory or a signer from one that lasts. The status shows both at once. The engine
// tries once more after LastingFaultThreshold, and the agent announces only a fault that lasts.

// LastingFaultThreshold is the least time between two failures that show a lasting fault.
const LastingFaultThreshold = 5 * time.Minute

// A FailureSeries is a series of failures without a success between them. The zero value is no fault.
type FailureSeries struct {
	First time.Time `json:"first_time"`
	Last  time.Time `json:"last_time"`
}

// IsLasting reports whether two of the failures were seen at least LastingFaultThreshold apart.
func (f FailureSeries) IsLasting() bool { return f.Last.Sub(f.First) >= LastingFaultThreshold }

// With returns f with another failure.
func (f FailureSeries) With(failure time.Time) FailureSeries {
	return FailureSeries{First: earliestNonZero(f.First, failure), Last: clock.Later(f.Last, failure)}
}

// retryAt returns when another try shows whether the fault lasts. It returns zero if there is no fault, or if that is already known.
func (f FailureSeries) retryAt() time.Time {
	if f.First.IsZero() || f.IsLasting() {
		return time.Time{}
	}
	return f.First.Add(LastingFaultThreshold)
}

// failuresSince returns the fault that began at first. The last try may have been before that.
func failuresSince(first, lastTry time.Time) FailureSeries {
	return FailureSeries{First: first, Last: clock.Later(first, lastTry)}
}

// guardedRetry returns the time of a retry, or zero if there is none or the lockout guard denies the initiator a login.
func guardedRetry(at time.Time, l lockout.Ledger, p Policy, by lockout.Initiator, now time.Time) time.Time {
	if at.IsZero() {
		return at
	}

	decision := lockout.Allow(l, p.Limits, by, now)
	if decision.Denial != lockout.Allowed && decision.Denial != lockout.DenyInFlight {
		return time.Time{}
	}
	return clock.Later(at, decision.Until)
}

// moduleRetryAt returns when to check again after a module's error, or zero.
func (s Snapshot) moduleRetryAt(now time.Time) time.Time {
	reported := s.Record.Reported
	if reported.Reason != ReasonModuleError {
		return time.Time{}
	}

	// The check logs in to both accounts of a pair.
	at := failuresSince(reported.Since, s.Record.SlotComputedAt).retryAt()
	for _, one := range s.Accounts() {
		at = guardedRetry(at, one.Ledger, s.Policy, lockout.ByRetry, now)
	}
	return at
}

// UnreachableFailures returns the failures of an unreachable signer. After the first, only tests of its key are recorded.
func (s Signer) UnreachableFailures() FailureSeries {
	if s.State() != SignerUnreachable {
		return FailureSeries{}
	}
	current, _ := s.Key(KeyCurrent)
	return failuresSince(s.Health.Since, current.TrialFailedAt)
}

// UnreachableFailures returns the failures of an unreachable directory. After a start, only the first is known.
func (h DirectoryHealth) UnreachableFailures(d Directory) FailureSeries {
	if h.StateOf(d) != DirectoryUnreachable {
		return FailureSeries{}
	}
	return failuresSince(h.Since, h.Checked)
}

// DirectoryRetry returns when to try an unreachable directory again, or zero. After an unanswered login, a second one would hold a
// fusion directory, so it only gets a ping.
func DirectoryRetry(d Directory, h DirectoryHealth, l lockout.Ledger, p Policy, now time.Time) (at time.Time, onlyPing bool) {
	at = h.UnreachableFailures(d).retryAt()
	l = l.WithHoldScopedTo(d.ID)

	switch {
	case d.Rotating:
		return time.Time{}, false
	case d.Kind == oracle.FusionDirectory && l.PingFirst && len(l.Charges) > 0:
		return guardedRetry(at, l, p, lockout.ByEngine, now), true
	}
	return guardedRetry(at, l, p, lockout.ByRetry, now), false
}

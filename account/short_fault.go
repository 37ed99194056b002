package account

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// This file distinguishes a short fault of a module, a directory or a signer from a lasting one. The status shows either kind immediately.
// The engine tries once more after LastingFaultThreshold, and the agent announces only a lasting fault.

// LastingFaultThreshold is how far apart two failures of a series must be for the fault to count as lasting.
const LastingFaultThreshold = 5 * time.Minute

// A FailureSeries is a series of failures without a success between them. The zero value means that nothing has failed.
type FailureSeries struct {
	First time.Time `json:"first_time"`
	Last  time.Time `json:"last_time"`
}

// IsLasting reports whether two of the failures were seen at least LastingFaultThreshold apart.
func (f FailureSeries) IsLasting() bool { return f.Last.Sub(f.First) >= LastingFaultThreshold }

// With returns the series extended by a failure at the given time.
func (f FailureSeries) With(failure time.Time) FailureSeries {
	return FailureSeries{First: earliestNonZero(f.First, failure), Last: clock.Later(f.Last, failure)}
}

// confirmationRetryAt returns when to try again to find out whether the fault is lasting. It returns zero if nothing has failed, or if the fault is
// already known to be lasting.
func (f FailureSeries) confirmationRetryAt() time.Time {
	if f.First.IsZero() || f.IsLasting() {
		return time.Time{}
	}
	return f.First.Add(LastingFaultThreshold)
}

// failuresSince returns the series of failures from first to lastTry. If lastTry is earlier, the series holds only first.
func failuresSince(first, lastTry time.Time) FailureSeries {
	return FailureSeries{First: first, Last: clock.Later(first, lastTry)}
}

// retryTimeIfAllowed returns the time of a retry, or zero if there is none or the lockout guard denies the initiator a login.
func retryTimeIfAllowed(at time.Time, l lockout.Ledger, p Policy, by lockout.Initiator, now time.Time) time.Time {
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
	reported := s.Record.ReportedState
	if reported.Reason != ReasonModuleError {
		return time.Time{}
	}

	// The check logs in to both accounts of a pair.
	at := failuresSince(reported.Since, s.Record.SlotComputedAt).confirmationRetryAt()
	for _, one := range s.Accounts() {
		at = retryTimeIfAllowed(at, one.Ledger, s.Policy, lockout.ByRetry, now)
	}
	return at
}

// UnreachableFailures returns the series of failures of a signer whose identity domain is unreachable. After the first failure, only failed
// tests of the current key are recorded.
func (s Signer) UnreachableFailures() FailureSeries {
	if s.State() != SignerUnreachable {
		return FailureSeries{}
	}
	current, _ := s.Key(KeyCurrent)
	return failuresSince(s.Health.Since, current.TrialFailedAt)
}

// UnreachableFailures returns the series of failures of an unreachable directory. After the plugin starts, only the first failure is known.
func (h DirectoryHealth) UnreachableFailures(d Directory) FailureSeries {
	if h.StateOf(d) != DirectoryUnreachable {
		return FailureSeries{}
	}
	return failuresSince(h.Since, h.Checked)
}

// DirectoryRetry returns when to try an unreachable directory again, or zero for no retry. It sets onlyPing for a fusion directory whose
// login got no answer, because a second unanswered login would put the directory's account on hold.
func DirectoryRetry(d Directory, h DirectoryHealth, l lockout.Ledger, p Policy, now time.Time) (at time.Time, onlyPing bool) {
	at = h.UnreachableFailures(d).confirmationRetryAt()
	l = l.WithHoldScopedToEntry(d.ID)

	switch {
	case d.HasUnsettledRotation:
		return time.Time{}, false
	case d.Kind == oracle.FusionDirectory && l.PingFirst && len(l.Charges) > 0:
		return retryTimeIfAllowed(at, l, p, lockout.ByEngine, now), true
	}
	return retryTimeIfAllowed(at, l, p, lockout.ByRetry, now), false
}

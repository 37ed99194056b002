package account

import "time"

const (
	// windowFailures is the minimum number of times that a scheduled rotation fails if the cause of failure lasts for MinRotationWindow.
	windowFailures = 5
	// earlyRetryDelay is the longest retry delay after fewer than windowFailures failures.
	earlyRetryDelay = 10 * time.Minute
)

// rotationStoppedByFailures reports whether failures have stopped the scheduled rotations, either until an operator acts or until the
// next rotation_window.
func (s Snapshot) rotationStoppedByFailures(now time.Time) bool {
	return s.canRotateOnSchedule() && (s.Integration.Rotation.Retry.Stopped || s.missedWindow(now))
}

// missedWindow reports whether a rotation_window has closed after failures, and no rotation has succeeded since.
func (s Snapshot) missedWindow(now time.Time) bool {
	// Once reported, rotation_stopped stays until the failures are cleared, because neither the opening of the next window nor a change of
	// schedule shows that their cause is gone.
	retry := s.Integration.Rotation.Retry
	if retry.Failures > 0 && s.Record.ReportedState.Reason == ReasonRotationStopped {
		return true
	}

	opens, closes := s.latestWindowIfFailing(now)
	if !reached(closes, now) {
		return false
	}

	// The schedule may have been set after its last window closed. So a few failures outside that window, which come from rotations that an
	// operator requested, do not count as a missed window.
	failedInWindow := retry.NotBefore.After(opens) && retry.NotBefore.Before(closes.Add(earlyRetryDelay))
	return failedInWindow || retry.Failures >= windowFailures
}

// latestWindowIfFailing returns when the latest rotation_window opened and when it closes. Both times are zero if no window has opened since
// the password was stored, or if the last rotation did not fail.
func (s Snapshot) latestWindowIfFailing(now time.Time) (opens, closes time.Time) {
	if s.Integration.Rotation.Retry.Failures == 0 || s.Policy.RotationWindow == 0 {
		return time.Time{}, time.Time{}
	}
	schedule, err := ParseCron(s.Policy.RotationSchedule)
	if err != nil {
		return time.Time{}, time.Time{}
	}

	opens = slotUpTo(schedule, now)
	if !opens.After(s.Integration.CredentialStoredAt) {
		return time.Time{}, time.Time{}
	}
	return opens, opens.Add(s.Policy.RotationWindow)
}

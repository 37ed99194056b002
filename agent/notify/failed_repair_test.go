package notify_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// tries records a rejected login after a release, at the current minute of a Vault whose clock is ten minutes ahead.
func (s *site) tries(first, end int, reason account.Reason) *site {
	for i := first; i < end; i++ {
		status := &s.statuses[i]
		status.Reason = reason
		status.PasswordRefused = true
		status.RefusedAfterRelease = true
		status.LastCheck = new(start.Add(time.Duration(s.minute+10) * time.Minute))
	}
	return s
}

func TestRejectedReleaseWithoutARetryIsAnnounced(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	first := s.set(0, 1, rejected).sends(1)

	second := s.at(5).tries(0, 1, account.ReasonLoginRefused).sends(1)
	s.at(6).sends(0)
	third := s.at(100).tries(0, 1, account.ReasonLoginRefused).sends(1)

	// A check without a response is no further rejection.
	s.at(200).tries(0, 1, account.ReasonLoginRefused).statuses[0].InconclusiveCheckCount = 1
	s.sends(0)

	wantThread(t, first, second, third, s.at(300).set(0, 1, ok).sends(1))
}

func TestRejectedReleaseWaitsForItsRetry(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.set(0, 1, rejected).sends(1)

	s.at(5).tries(0, 1, account.ReasonUnlockedWaiting).sends(0)
	s.at(65).tries(0, 1, account.ReasonLoginRefused).sends(1)
	s.at(66).sends(0)

	// After four failed logins, the guard allows no retry.
	s.at(100).tries(0, 1, account.ReasonUnlockedWaiting).statuses[0].Held = true
	s.sends(1)
}

func TestEnginesOwnLoginIsAnnouncedOnlyAfterAResetWasAdvised(t *testing.T) {
	t.Parallel()
	for attemptsLeft, want := range map[int]int{4: 0, 1: 1} {
		s := newSite(t)
		s.set(0, 1, rejected, func(status *estate.Status) {
			status.PasswordRefused = true
			status.AttemptsBeforeLockout = &attemptsLeft
		}).sends(1)

		s.statuses[0].AttemptsBeforeLockout = new(3)
		s.statuses[0].LastCheck = new(start.Add(time.Hour))

		s.at(60).sends(want)
		s.at(61).sends(0)
	}
}

func TestPairsRejectedRotationIsAnnouncedWhenTheEngineGivesUp(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.set(0, 1, rejected, func(status *estate.Status) { status.PasswordRefused = true }).sends(1)

	s.statuses[0].RotationError = string(account.NotProved) + ": the new password does not work"
	s.statuses[0].RotationPhase = account.PhaseUnverified
	s.at(5).sends(0)

	s.statuses[0].RotationPhase = account.PhaseIdle
	s.at(65).sends(1)
	s.at(66).sends(0)
}

func TestGroupIsAnnouncedWithinAnHourOfAMembersFailedLogin(t *testing.T) {
	t.Parallel()
	for name, reasons := range map[string][]account.Reason{
		"without a retry": {account.ReasonLoginRefused},
		"after a retry":   {account.ReasonUnlockedWaiting, account.ReasonLoginRefused},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newSite(t)
			first := s.set(0, 5, rejected).sends(1)

			for n, reason := range reasons {
				s.at(10+10*n).tries(0, 1, reason).sends(0)
			}

			second := s.at(60).sends(1)
			s.at(200).sends(0)
			wantThread(t, first, second, s.at(300).set(0, 5, ok).sends(1))
		})
	}
}

func TestFailedLoginAfterALockByAnExpiredPasswordIsAnnouncedOnce(t *testing.T) {
	t.Parallel()
	expired := func(s *estate.Status) { s.DirectoryView.Expired = true }
	s := newSite(t)
	s.set(0, 1, account.StateLocked, expired).sends(1)

	s.at(70).set(0, 1, account.StateExpired, expired).tries(0, 1, account.ReasonExpired).sends(1)

	// A program locks the user again, and the same follows.
	s.at(100).set(0, 1, account.StateLocked, expired).sends(0)
	s.at(200).set(0, 1, account.StateExpired, expired).tries(0, 1, account.ReasonExpired).sends(0)
}

package notify_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// disabledUntil returns the change for an integration that is disabled, and paused until a minute after start.
func disabledUntil(minute int) func(*estate.Status) {
	return func(s *estate.Status) {
		s.Reason = account.ReasonDisabledInVault
		s.Severity = account.SeverityCritical
		s.Disabled = true
		s.PausedUntil = new(start.Add(time.Duration(minute) * time.Minute))
	}
}

func TestPlannedChangeCallsNobodyForFifteenMinutes(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.set(0, 2, account.StateDisabled, disabledUntil(60)).sends(0)
	s.at(14).set(1, 2, ok).sends(0)
	late := s.at(15).sends(1)
	s.at(59).sends(0)
	wantThread(t, late, s.at(60).sends(1))
	s.at(120).sends(0)
}

func TestDisablingWithoutAPauseIsAnnouncedAtOnce(t *testing.T) {
	t.Parallel()
	newSite(t).set(0, 1, account.StateDisabled, disabledUntil(0)).sends(1)
}

func TestCriticalAlertStaysDuringAPlannedChange(t *testing.T) {
	t.Parallel()
	urgent := expires(start.Add(2 * day))
	for name, state := range map[string]account.State{"a refusal": rejected, "a reminder": expiring} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var changes []func(*estate.Status)
			if state == expiring {
				changes = append(changes, urgent)
			}
			s := newSite(t)
			first := s.set(0, 1, state, changes...).sends(1)[0]
			s.at(10).set(0, 1, account.StateDisabled, append(changes, disabledUntil(100))...).sends(0)
			s.at(99).sends(0)

			if end := s.set(0, 1, ok).sends(1)[0]; end.Kind != receiver.Resolved || end.Title != first.Title {
				t.Errorf("%q ends as %+v", first.Title, end)
			}
		})
	}
}

func TestEndOfAPauseIsAnnouncedInTheThreadOfTheLock(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	lock := s.set(0, 1, rejected).sends(1)
	s.at(10).set(0, 1, account.StateDisabled, disabledUntil(100)).sends(0)
	s.at(99).sends(0)
	pauseEnded := s.at(100).sends(1)
	end := s.at(110).set(0, 1, ok).sends(1)
	wantThread(t, lock, pauseEnded, end)
	if end[0].Title != lock[0].Title {
		t.Errorf("%q ends as %q", lock[0].Title, end[0].Title)
	}
}

func TestForeignFailuresEndAfterADayWithoutOne(t *testing.T) {
	t.Parallel()
	foreign := warnsOf(account.ReasonForeignFailedLogins)
	for _, between := range []account.State{ok, expiring} {
		s := newSite(t)
		s.set(0, 1, ok, foreign).sends(1)
		for minute := 60; minute < 18*60; minute += 6 * 60 {
			s.at(minute).set(0, 1, between).sends(0)
			s.at(minute+5*60).set(0, 1, ok, foreign).sends(0)
		}

		s.at(19*60).set(0, 1, between).sends(0)
		s.at(43*60 - 1).sends(0)
		s.at(43 * 60).sends(1)
	}
}

func TestForeignFailuresHideNoLock(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.set(0, 1, ok, warnsOf(account.ReasonForeignFailedLogins)).sends(1)
	s.at(60).set(0, 1, ok).sends(0)
	s.at(61).set(0, 1, locked).sends(1)
}

func TestForeignFailuresLetEachNewWarningThroughOnce(t *testing.T) {
	t.Parallel()
	foreign := warnsOf(account.ReasonForeignFailedLogins)
	s := newSite(t)
	s.set(0, 1, ok, foreign).sends(1)
	s.at(60).set(0, 1, limited).sends(1)
	s.at(360).set(0, 1, ok, foreign).sends(1)

	// While both last, there is one reminder a day.
	for days := range 3 {
		s.at(420+days*1440).set(0, 1, limited).sends(0)
		s.at(1200+days*1440).set(0, 1, ok, foreign).sends(0)
		s.at(1800 + days*1440).sends(1)
	}

	// After its repair, the module counts as new.
	s.at(4740).set(0, 1, ok).sends(0)
	s.at(4800).set(0, 1, limited).sends(1)
}

func TestEndOfOtherWarningDoesNotEndForeignFailures(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.set(0, 1, ok, warnsOf(account.ReasonForeignFailedLogins)).sends(1)
	s.at(1440).sends(1)
	s.at(1500).set(0, 1, limited).sends(1)

	s.at(1560).set(0, 1, ok).sends(0)
	s.at(1500 + 1439).sends(0)
	s.at(1500 + 1440).sends(1)
}

package account_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/lockout"
)

func TestRotationResumesAt(t *testing.T) {
	t.Parallel()
	type rotation = account.RotationStatus
	const (
		day   = account.Day
		begun = 12 * time.Hour
		slot  = day + 17*time.Minute // the next check
		never = time.Duration(-1)
	)

	at := accounttest.Start.Add
	now := at(day)
	waiting := func(r rotation, until time.Duration) rotation {
		r.SettleBackoff = account.BackoffState{Failures: 1, NotBefore: at(until)}
		return r
	}
	sentUntil := func(deadline time.Duration) rotation {
		return rotation{Phase: account.PhaseSent, SendDeadline: at(deadline)}
	}

	refusedAt := func(d time.Duration) rotation {
		return rotation{Phase: account.PhaseUnverified, NewPasswordRefusals: 1, NewPasswordRefusedAt: at(d)}
	}
	var (
		prepared   = rotation{Phase: account.PhasePrepared}
		sent       = sentUntil(begun + 40*time.Second)
		settles    = begun + 45*time.Second
		unverified = rotation{Phase: account.PhaseUnverified}
		refused    = refusedAt(day - 10*time.Minute)
		unresolved = rotation{Phase: account.PhaseUnresolved, SendDeadline: sent.SendDeadline}

		clean       lockout.Ledger
		locked      = accounttest.See(clean, accounttest.LockedView(), at(2*time.Hour))
		oneRefused  = accounttest.Spent(accounttest.OperatorRefused).WithRejectedPassword("a", accounttest.Start)
		bothRefused = oneRefused.WithRejectedPassword("b", accounttest.Start)
	)

	backedOff := sent
	for range 50 {
		backedOff.SettleBackoff = backedOff.SettleBackoff.AfterFailure(at(day-time.Hour), 1)
	}

	tests := map[string]struct {
		rotation  rotation
		ledger    lockout.Ledger
		directory bool
		want      time.Duration
	}{
		"idle":                   {rotation{Phase: account.PhaseIdle}, clean, false, never},
		"prepared":               {prepared, clean, false, begun},
		"prepared, budget spent": {prepared, accounttest.HeldTwice, false, begun},

		"sent":                           {sent, clean, false, settles},
		"sent, request in flight":        {sentUntil(day + 10*time.Second), clean, false, day + 15*time.Second},
		"sent, backoff":                  {waiting(sent, day+time.Hour), clean, false, day + time.Hour},
		"sent, longest backoff":          {backedOff, clean, false, day + 5*time.Hour},
		"sent, login in flight":          {sent, accounttest.InFlightNow, false, day + 35*time.Second},
		"sent, recent unlock":            {sent, accounttest.LiftedLate, false, day + 40*time.Minute},
		"sent, held":                     {sent, accounttest.HeldOnce, false, settles},
		"sent, budget spent":             {sent, accounttest.HeldTwice, false, settles},
		"sent, logins lost, a directory": {sent, accounttest.LostTwice, true, settles},

		"unverified":                       {unverified, clean, false, begun},
		"unverified, backoff":              {waiting(unverified, day-time.Hour), clean, false, day - time.Hour},
		"unverified, recent unlock":        {unverified, accounttest.LiftedLate, false, day + 40*time.Minute},
		"unverified, logins lost":          {unverified, accounttest.LostTwice, false, begun},
		"unverified, a directory":          {unverified, accounttest.HeldTwice, true, slot},
		"unverified, a directory, backoff": {waiting(unverified, day+time.Hour), accounttest.HeldTwice, true, day + time.Hour},
		"unverified, locked":               {unverified, locked, true, slot},

		"refused once":                  {refused, clean, false, day + 50*time.Minute},
		"refused once, held":            {refused, accounttest.HeldOnce, false, day + 50*time.Minute},
		"refused once, longer backoff":  {waiting(refused, day+2*time.Hour), clean, false, day + 2*time.Hour},
		"refused once, budget spent":    {refused, accounttest.HeldTwice, false, never},
		"refused once, login in flight": {refusedAt(day - 2*time.Hour), accounttest.InFlightNow, false, day + 35*time.Second},

		"unresolved":                         {unresolved, clean, false, begun},
		"unresolved, backoff":                {waiting(unresolved, day+time.Minute), clean, false, day + time.Minute},
		"unresolved, budget spent":           {unresolved, accounttest.HeldTwice, false, never},
		"unresolved, logins lost":            {unresolved, accounttest.LostTwice, false, begun},
		"unresolved, a directory":            {unresolved, accounttest.HeldTwice, true, slot},
		"unresolved, one password refused":   {unresolved, oneRefused, false, begun},
		"unresolved, both passwords refused": {unresolved, bothRefused, false, never},

		"deadline far in the future":  {sentUntil(30 * day), clean, false, day},
		"start far in the future":     {rotation{Phase: account.PhasePrepared, BeganAt: at(30 * day)}, clean, false, day},
		"backoff far in the future":   {waiting(unverified, 30*day), clean, false, begun},
		"deadline five minutes ahead": {sentUntil(day + 5*time.Minute), clean, false, day + 5*time.Minute + 5*time.Second},
	}

	for name, tt := range tests {
		s := accounttest.Snapshot()
		s.Ledger = tt.ledger
		s.Record.NextCheckSlot = at(slot)
		r := tt.rotation
		r.Method, r.AnyPasswordEverWorked, r.StoredPasswordEverWorked = account.MethodDirectory, true, true
		if r.BeganAt.IsZero() {
			r.BeganAt = at(begun)
		}

		s.Integration.Rotation = r
		if tt.directory {
			accounttest.WithDirectory(&s)
		}
		want := at(tt.want)
		if tt.want == never {
			want = time.Time{}
		}
		if got := s.RotationResumesAt(now); !got.Equal(want) {
			t.Errorf("%s: RotationResumesAt = %v, want %v", name, got, want)
		}

		if r.Phase == account.PhaseIdle {
			continue
		}
		if action, got := s.NextSweepAction(now); action != account.ActionRotate || !got.Equal(want) {
			t.Errorf("%s: Due = %s, %v, want a rotation at %v", name, action, got, want)
		}
		if got := s.DirectoryRotationDueAt(now); !got.Equal(want) {
			t.Errorf("%s: DirectoryRotationDueAt = %v, want %v", name, got, want)
		}

		accounttest.WithPause(3 * day)(&s)
		if action, got := s.NextSweepAction(now); r.Phase == account.PhaseSent && (action != account.ActionRotate || !got.Equal(want)) {
			t.Errorf("%s: in a pause, Due = %s, %v, want a rotation at %v", name, action, got, want)
		}
	}
}

// Only the standby's ledger decides when the rotation of a pair resumes. Checks of the current account continue meanwhile.
func TestResumeAtUsesStandbyLedger(t *testing.T) {
	t.Parallel()
	begun := accounttest.Start.Add(12 * time.Hour)
	now := accounttest.Start.Add(account.Day)
	pair := func(phase account.RotationPhase, current, standby lockout.Ledger) account.Snapshot {
		rotating := func(s *account.Snapshot) {
			s.Integration.Rotation = account.RotationStatus{
				Method: account.MethodDirectory, Phase: phase, BeganAt: begun, SendDeadline: begun, AnyPasswordEverWorked: true, StoredPasswordEverWorked: true,
			}
			s.Record.NextCheckSlot = now.Add(17 * time.Minute)
		}

		s := accounttest.Snapshot()
		rotating(&s)
		s.Ledger = current
		accounttest.BesideStandby(rotating, accounttest.WithLedger(standby))(&s)
		return s
	}
	if got := pair(account.PhaseUnresolved, accounttest.HeldTwice, lockout.Ledger{}).RotationResumesAt(now); !got.Equal(begun) {
		t.Errorf("current account held: RotationResumesAt = %v, want %v", got, begun)
	}

	s := pair(account.PhaseUnresolved, lockout.Ledger{}, accounttest.HeldTwice)
	if got := s.RotationResumesAt(now); !got.IsZero() {
		t.Errorf("standby held: RotationResumesAt = %v, want zero", got)
	}
	if action, got := s.NextSweepAction(now); action != account.ActionCheck || !got.Equal(s.Record.NextCheckSlot) {
		t.Errorf("standby held: Due = %s, %v, want a check at %v", action, got, s.Record.NextCheckSlot)
	}

	s = pair(account.PhaseSent, lockout.Ledger{}, lockout.Ledger{})
	if action, got := s.NextSweepAction(now); action != account.ActionRotate || !got.Equal(begun.Add(5*time.Second)) {
		t.Errorf("sent: Due = %s, %v", action, got)
	}

	accounttest.WithPause(3 * account.Day)(&s)
	if action, _ := s.NextSweepAction(now); action != account.ActionRotate {
		t.Errorf("paused: Due = %s, want a rotation", action)
	}
}

// A process may die after it has stored a verified password, and before it has stored the record of that login. If the next check
// fails too, the status is unknown, so the check is retried with backoff instead of at the next slot.
func TestCheckIsRetriedSoonAfterRotation(t *testing.T) {
	t.Parallel()
	const slot = time.Hour
	tests := map[string]struct {
		loggedIn bool
		login    account.LastLoginResult
		failures int
		locked   bool
		want     time.Duration
	}{
		"no failed check":          {true, account.LoginNever, 0, false, slot},
		"one failed check":         {true, account.LoginNever, 1, false, time.Minute},
		"three failed checks":      {true, account.LoginNever, 3, false, 4 * time.Minute},
		"backoff exceeds the slot": {true, account.LoginNever, 500, false, slot},
		"password never verified":  {false, account.LoginNever, 1, false, slot},
		"a check has logged in":    {true, account.LoginAccepted, 1, false, slot},
		// The check of a locked user only asks the directory, and leaves the record as it is. It would be due again at once, forever.
		"locked": {true, account.LoginNever, 1, true, slot},
	}

	for name, tt := range tests {
		s := accounttest.Snapshot()
		s.Integration.Rotation.StoredPasswordEverWorked = tt.loggedIn
		s.Record.LastLoginResult = tt.login
		s.Record.InconclusiveCheckCount = tt.failures
		s.Record.LastCheck = accounttest.Start
		s.Record.SlotComputedAt = accounttest.Start
		s.Record.NextCheckSlot = accounttest.Start.Add(slot)
		if tt.locked {
			accounttest.WithDirectory(&s)
			s.Ledger = accounttest.See(s.Ledger, accounttest.LockedView(), accounttest.Start)
		}

		if got := s.CheckDueAt(accounttest.Start.Add(time.Second)).Sub(accounttest.Start); got != tt.want {
			t.Errorf("%s: due after %v, want %v", name, got, tt.want)
		}
	}
}

package account

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// SweepAction is what a sweep does with an integration.
type SweepAction string

// The actions of a sweep.
const (
	ActionCheck  SweepAction = "check"
	ActionRotate SweepAction = "rotate" // start or resume a rotation
	ActionSkip   SweepAction = "skip"
)

// NextSweepAction returns the sweep's next action and its time, which is zero if an operator must act first. Status and dry runs use it too.
func (s Snapshot) NextSweepAction(now time.Time) (SweepAction, time.Time) {
	if s.Unreadable != nil {
		return ActionCheck, time.Time{}
	}
	if phase := s.Integration.Rotation.Phase; phase != PhaseIdle && phase != "" {
		return s.nextActionDuringRotation(now)
	}

	// A check also tries a Candidate, a password that an earlier rotation may have set. If such a try is due, it comes first.
	candidate := s.candidateDueAt(now)
	if reached(candidate, now) {
		return ActionCheck, candidate
	}

	check := earliestNonZero(s.CheckDueAt(now), candidate)
	rotate := s.rotationBeginsAt(now)
	switch {
	case rotate.IsZero():
		return ActionCheck, check
	case reached(rotate, now): // a rotation that is due precedes an overdue check
		return ActionRotate, rotate
	case !check.IsZero() && check.Before(rotate):
		return ActionCheck, check
	}
	return ActionRotate, rotate
}

// nextActionDuringRotation returns the sweep's next action and its time while a rotation is unfinished. Token checks continue meanwhile.
func (s Snapshot) nextActionDuringRotation(now time.Time) (SweepAction, time.Time) {
	check := s.NextTokenCheckAt(now)
	if s.Standby != nil { // only the standby is being rotated, so checks of the current account's password continue too
		check = s.CheckDueAt(now)
	}

	resume := s.RotationResumesAt(now)
	if !check.IsZero() && (resume.IsZero() || check.Before(resume)) {
		return ActionCheck, check
	}
	return ActionRotate, resume
}

// CheckDueAt returns the time of the next check, or zero if an operator must act first.
func (s Snapshot) CheckDueAt(now time.Time) time.Time {
	if s.Integration.Watched { // its check sends no login, so the lockout guard has no say
		return clock.Later(s.NextCheckSlot(now), s.Integration.PausedUntil)
	}
	return earliestNonZero(s.NextPasswordCheckAt(now), s.NextTokenCheckAt(now))
}

// NextCheckSlot returns the time of the next scheduled check, recomputed if the policy's schedule has changed. If the stored time came from
// a clock that was ahead, the check is due at once. After a module's first error, the time of an early retry applies if it is sooner.
func (s Snapshot) NextCheckSlot(now time.Time) time.Time {
	r := s.EffectiveRecord()
	base := r.SlotComputedAt
	if base.IsZero() {
		base = s.Integration.Modified
	}

	if base.After(now.Add(clock.MaxStep)) {
		return now
	}

	slot := r.NextCheckSlot
	if r.CheckScheduleKey != s.Policy.CheckScheduleKey() || slot.IsZero() {
		slot = s.checkSlotAfter(base)
	}
	return earliestNonZero(slot, s.moduleRetryAt(now))
}

// DirectoryRotationDueAt returns when rotation of a directory's own password starts or resumes, or zero if none is scheduled.
func (s Snapshot) DirectoryRotationDueAt(now time.Time) time.Time {
	switch {
	case s.Integration.Rotation.Phase != PhaseIdle:
		return s.RotationResumesAt(now)
	case s.candidateLoginDue(now):
		return s.candidateDueAt(now)
	}
	return s.rotationBeginsAt(now)
}

// candidateDueAt returns when to try a Candidate, a password that an earlier rotation may have set. It returns zero if neither the
// current nor the standby account needs such a login.
func (s Snapshot) candidateDueAt(now time.Time) time.Time {
	due := s.candidateLoginDue(now) || (s.Standby != nil && s.Standby.candidateLoginDue(now))
	if !due {
		return time.Time{}
	}

	if wait := s.Integration.Rotation.CandidateWait.NotBefore; wait.After(now) && !backoffFromFastClock(wait, now) {
		return wait
	}
	return now
}

// backoffFromFastClock reports whether a backoff ends so far in the future that a clock that was ahead must have written it.
func backoffFromFastClock(backoffEnd, now time.Time) bool {
	return backoffEnd.After(now.Add(2 * maxRetryDelay))
}

// rotationBeginsAt returns when the sweep starts a scheduled rotation. It returns zero if none is scheduled, or if the rotation has to
// wait until a check finds the account healthy.
func (s Snapshot) rotationBeginsAt(now time.Time) time.Time {
	next := s.NextRotation(now)
	ledger := s.AccountToRotate().Ledger

	switch {
	case next.IsZero():
		return time.Time{}
	case len(ledger.Charges) > 0 && !s.MayRotateExpiredPassword(now): // Failed logins are on record.
		return time.Time{}
	case ledger.ObservedDenial() != lockout.Allowed: // The directory shows that logging in is unsafe.
		return time.Time{}
	case len(s.StandbyLacks()) > 0: // The standby of a pair lacks a module or its rows.
		return time.Time{}
	}
	return clock.Later(next, s.Integration.Rotation.CandidatesFullUntil)
}

// AccountToRotate returns the account that a rotation changes, which in a pair is the standby.
func (s Snapshot) AccountToRotate() Snapshot {
	if s.Standby != nil {
		return *s.Standby
	}
	return s
}

// candidateLoginDue reports whether to log in with a Candidate, a password that an earlier rotation may have set. When Oracle first refuses the
// stored password, it may have applied that change late, so the candidate is worth one login even during a hold. After a second refused
// login with any password, candidateLoginDue returns false.
func (s Snapshot) candidateLoginDue(now time.Time) bool {
	charges := s.Ledger.Charges
	r := s.Integration.Rotation
	refusedTwice := len(s.Ledger.RejectedPasswords) > 1 || s.Ledger.RefusedLogins() > 1
	if r.Candidates == 0 || len(charges) == 0 || refusedTwice {
		return false
	}
	if last := charges[len(charges)-1]; !s.isStoredPasswordRefusal(last) {
		return false
	}
	return lockout.Allow(s.Ledger, s.Policy.Limits, lockout.BySettling, now).Denial == lockout.Allowed
}

// canRotateOnSchedule reports whether the policy has a rotation schedule, and the integration has a method to set its password.
func (s Snapshot) canRotateOnSchedule() bool {
	return s.Integration.Rotation.Method != MethodNone && s.Policy.RotationScheduleKey() != ""
}

// RotatesInPlace reports whether scheduled rotations replace the password that applications are using. It is false for a pair, whose
// rotations replace the standby's password.
func (s Snapshot) RotatesInPlace() bool {
	return s.canRotateOnSchedule() && s.Standby == nil && !s.Integration.NoPassword
}

// NextRotation returns the time of the next scheduled rotation, allowing for pauses and backoff, or zero if there is none. A rotation is
// scheduled only if the engine can set the password and has logged in as this user before.
func (s Snapshot) NextRotation(now time.Time) time.Time {
	r := s.Integration.Rotation
	if !s.canRotateOnSchedule() || !s.Integration.Rotatable() || !s.HostAllowed || s.PasswordLoginsEnded() || s.Unreadable != nil {
		return time.Time{}
	}

	basis := s.NextRotationInput()
	basis.NotBefore = s.Integration.PausedUntil
	if r.Retry.Failures > 0 {
		at, ok := r.Retry.NextAttemptAt(now)
		if !ok {
			return time.Time{}
		}
		basis.NotBefore = clock.Later(basis.NotBefore, at)
	}

	return s.Policy.NextRotation(basis, now)
}

// RotatesIfTurnedOn reports whether auto_rotate=false is all that keeps the engine from scheduling a rotation.
func (s Snapshot) RotatesIfTurnedOn(now time.Time) bool {
	s.Policy.DisableAutomatedRotation = s.PolicyFrozen
	return s.Integration.NoAutoRotate && !s.NextRotation(now).IsZero()
}

// NextRotationInput returns the times from which the next rotation is computed.
func (s Snapshot) NextRotationInput() NextRotationInput {
	i := s.Integration
	set, _ := s.PasswordSet()
	basis := NextRotationInput{
		EntryName:             i.Name,
		PasswordCurrentSince:  i.CredentialStoredAt,
		MadeCurrentByRotation: !i.Rotation.LastRotatedAt.IsZero() && i.Rotation.LastRotatedAt.Equal(i.CredentialStoredAt),
		PasswordSetAt:         set,
		Expiry:                s.Expiry(),
		PasswordGenerated:     i.Rotation.PasswordGenerated,
	}
	if s.Standby != nil {
		basis.StandbyExpiry = s.Standby.Expiry()
		basis.StandbyPasswordGenerated = s.Standby.Integration.Rotation.PasswordGenerated
	}

	return basis
}

// RotationResumesAt returns when a rotation in progress resumes, or zero if there is none or an operator must act first. It ignores pauses,
// because the engine must learn which password is valid.
func (s Snapshot) RotationResumesAt(now time.Time) time.Time {
	r := s.Integration.Rotation
	switch {
	case r.progress().hasFutureTimestamps(now): // Resume at once, to correct the times written by a clock that was ahead.
		return now
	case r.Phase == PhaseIdle:
		return time.Time{}
	case r.Phase == PhasePrepared: // Nothing was sent, so there is nothing to wait for.
		return r.BeganAt
	}

	// The rotation's next step is a login, which the lockout guard must allow.
	at := s.settleWaitEndsAt(now)
	if end := s.AccountToRotate().Ledger.InFlightUntil(now); now.Before(end) {
		return clock.Later(at, end)
	}
	switch decision := s.AccountToRotate().AllowLogin(lockout.BySettling, now); {
	case decision.Denial == lockout.Allowed && r.Phase == PhaseUnresolved && s.settleRetryFutile():
		return time.Time{}
	case decision.Denial == lockout.Allowed:
		return at
	case decision.Denial == lockout.DenyUnlockedWaiting:
		return clock.Later(at, decision.Until)
	case r.Phase == PhaseSent, r.Propagating(): // Resume anyway, to run the steps that need no login and record that none is allowed.
		return at
	case s.Integration.Directory != "": // At the time of the next check, the directory may show that logins are safe again.
		return clock.Later(at, s.NextCheckSlot(now))
	case !decision.Until.IsZero():
		return clock.Later(at, decision.Until)
	}
	return time.Time{}
}

// settleWaitEndsAt returns the earliest time at which a rotation that has sent its password change may log in to find out which password is
// valid. It does not consult the lockout guard.
func (s Snapshot) settleWaitEndsAt(now time.Time) time.Time {
	r := s.Integration.Rotation

	// SettleBackoff.Stopped is ignored, because the engine never gives up on an unfinished rotation.
	at := r.BeganAt
	if !backoffFromFastClock(r.SettleBackoff.NotBefore, now) {
		at = clock.Later(at, r.SettleBackoff.NotBefore)
	}

	switch {
	case r.Phase == PhaseSent: // Oracle may still apply the change.
		return clock.Later(at, r.progress().SettlesAt())
	case r.Phase == PhaseUnverified && r.NewPasswordRefusals > 0: // Oracle may refuse the right password for a while.
		return clock.Later(at, r.NewPasswordRefusedAt.Add(s.Policy.UnlockDelay))
	}
	return at
}

// settleRetryFutile reports whether another try cannot find the valid password after a rotation: Oracle has refused both the old and the new
// password, and there is no directory to ask.
func (s Snapshot) settleRetryFutile() bool {
	ledger := s.AccountToRotate().Ledger
	refusedBoth := len(ledger.RejectedPasswords) >= 2 && ledger.RefusedLogins() > 0
	return refusedBoth && s.Integration.Directory == ""
}

// OverdueDelay is the delay at which a check or rotation counts as overdue. The Prometheus rules use the same value.
const OverdueDelay = 15 * time.Minute

// RotatesInTime reports whether the rotation scheduled for next is expected to prevent the expiry: it ends before the expiry and is not
// overdue, and the last rotation did not fail. It is false if next or expiry is zero. The Prometheus rules repeat this logic, because they
// must work without the agent's notifications.
func RotatesInTime(next, expiry time.Time, failed bool, now time.Time) bool {
	return !failed && rotationEndsBefore(next, expiry) && now.Sub(next) <= OverdueDelay
}

// rotationDuration is how long before an expiry a rotation must begin to count as in time. The Prometheus rules use the same value. Without
// this margin, a cron schedule that repeats after exactly a password's lifetime would count as in time, although it precedes the expiry only
// by the seconds that the last rotation took.
const rotationDuration = time.Minute

// rotationEndsBefore reports whether a rotation that begins at next ends before the expiry. It is false if either time is zero.
func rotationEndsBefore(next, expiry time.Time) bool {
	return !next.IsZero() && next.Add(rotationDuration).Before(expiry)
}

// TimelyRotation returns when the sweep starts the next rotation, and reports whether that ends before the password expires.
func (s Snapshot) TimelyRotation(now time.Time) (begins time.Time, timely bool) {
	begins = s.rotationBeginsAt(now)
	return begins, rotationEndsBefore(begins, s.Expiry())
}

func (s Snapshot) rotatesInTime(now time.Time) bool {
	return RotatesInTime(s.NextRotation(now), s.Expiry(), s.Integration.Rotation.Error != NoFailure, now)
}

// earliestNonZero returns the earliest of the times that are not zero, or zero if there is none.
func earliestNonZero(times ...time.Time) time.Time {
	var first time.Time
	for _, at := range times {
		if first.IsZero() || (!at.IsZero() && at.Before(first)) {
			first = at
		}
	}
	return first
}

// reached reports whether at is not zero and not after now.
func reached(at, now time.Time) bool { return !at.IsZero() && !at.After(now) }

package account

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// Action is what a sweep does with an integration.
type Action string

// The actions.
const (
	ActionCheck  Action = "check"
	ActionRotate Action = "rotate" // start or resume a rotation
	ActionSkip   Action = "skip"
)

// Due returns the sweep's next action and its time, which is zero if an operator must act first. Status and dry runs use it too.
func (s Snapshot) Due(now time.Time) (Action, time.Time) {
	if s.Integration.Rotation.Phase != PhaseIdle && s.Integration.Rotation.Phase != "" {
		resume := s.ResumeAt(now)
		check := s.TokenDueAt(now)
		if s.Standby != nil { // only the standby is being rotated, so checks of the current account continue
			check = s.DueAt(now)
		}
		if !check.IsZero() && (resume.IsZero() || check.Before(resume)) {
			return ActionCheck, check
		}
		return ActionRotate, resume
	}

	if candidate := s.candidateDueAt(now); !candidate.IsZero() && !candidate.After(now) {
		return ActionCheck, candidate
	}

	check := s.DueAt(now)
	rotate := s.beginsAt(now)
	if candidate := s.candidateDueAt(now); !candidate.IsZero() && (check.IsZero() || candidate.Before(check)) {
		check = candidate
	}

	checkFirst := !check.IsZero() && rotate.After(check) && rotate.After(now) // a rotation that is due precedes an overdue check
	if !rotate.IsZero() && !checkFirst {
		return ActionRotate, rotate
	}
	return ActionCheck, check
}

// DueAt returns the time of the next password or token check, or zero if an operator must act first.
func (s Snapshot) DueAt(now time.Time) time.Time {
	password := s.PasswordDueAt(now)
	token := s.TokenDueAt(now)
	if password.IsZero() || (!token.IsZero() && token.Before(password)) {
		return token
	}
	return password
}

// NextSlot returns the time of the next scheduled check, recomputed if the policy's schedule has changed. If the stored time came
// from a clock that was ahead, the check is due at once.
func (s Snapshot) NextSlot(now time.Time) time.Time {
	r := s.Current()
	base := r.SlotBase
	if base.IsZero() {
		base = s.Integration.Modified
	}

	if base.After(now.Add(clock.MaxStep)) {
		return now
	}
	if r.SlotKey == s.Policy.ScheduleKey() && !r.Slot.IsZero() {
		return r.Slot
	}
	return s.Policy.NextSlot(s.Integration.Name, base)
}

// DirectoryDue returns when rotation of a directory's own password starts or resumes, or zero if none is scheduled.
func (s Snapshot) DirectoryDue(now time.Time) time.Time {
	switch {
	case s.Integration.Rotation.Phase != PhaseIdle:
		return s.ResumeAt(now)
	case s.candidateDue(now):
		return s.candidateDueAt(now)
	}
	return s.beginsAt(now)
}

// candidateDueAt returns when to try a Candidate, a password that an earlier rotation may have set. It returns zero if neither the
// current nor the standby account needs such a login.
func (s Snapshot) candidateDueAt(now time.Time) time.Time {
	if !s.candidateDue(now) && (s.Standby == nil || !s.Standby.candidateDue(now)) {
		return time.Time{}
	}
	if wait := s.Integration.Rotation.CandidateWait.NotBefore; wait.After(now) && !wait.After(now.Add(2*maxRetryDelay)) {
		return wait
	}
	return now
}

// beginsAt returns when the sweep starts a scheduled rotation. It returns zero while the account has failed logins on record or
// the directory shows that logging in is unsafe. A pair also waits while its standby lacks a module or its rows. The rotation then
// waits until a check finds the account healthy.
func (s Snapshot) beginsAt(now time.Time) time.Time {
	next := s.NextRotation(now)
	ledger := s.rotating().Ledger
	loginUnsafe := (len(ledger.Charges) > 0 && !s.ReplacesExpired(now)) || ledger.ObservedDenial() != lockout.Allowed
	if next.IsZero() || loginUnsafe || len(s.StandbyLacks()) > 0 {
		return time.Time{}
	}
	return clock.Later(next, s.Integration.Rotation.FullUntil)
}

// rotating returns the account that a rotation changes, which in a pair is the standby.
func (s Snapshot) rotating() Snapshot {
	if s.Standby != nil {
		return *s.Standby
	}
	return s
}

// candidateDue reports whether to log in with a Candidate, a password that an earlier rotation may have set. When Oracle first refuses the
// stored password, it may have applied that change late, so the candidate is worth one login even during a hold. After a second refused
// login with any password, candidateDue returns false.
func (s Snapshot) candidateDue(now time.Time) bool {
	charges := s.Ledger.Charges
	r := s.Integration.Rotation
	refusedTwice := len(s.Ledger.Rejections) > 1 || s.Ledger.Refusals() > 1
	if r.Candidates == 0 || len(charges) == 0 || refusedTwice {
		return false
	}
	return s.refusesStored(charges[len(charges)-1]) && lockout.Allow(s.Ledger, s.Policy.Limits, lockout.BySettling, now).Denial == lockout.Allowed
}

func (s Snapshot) rotates() bool {
	return s.Integration.Rotation.Method != MethodNone && s.Policy.RotationKey() != ""
}

// RotatesInPlace reports whether a schedule ends the very password that applications use, which it does unless the integration is a pair.
func (s Snapshot) RotatesInPlace() bool {
	return s.rotates() && s.Standby == nil && !s.Integration.NoPassword
}

// NextRotation returns the time of the next scheduled rotation, allowing for pauses and backoff, or zero if there is none. A rotation is
// scheduled only if the engine can set the password and has logged in as this user before.
func (s Snapshot) NextRotation(now time.Time) time.Time {
	r := s.Integration.Rotation
	if !s.rotates() || !s.Integration.rotatable() || !s.HostAllowed || s.PasswordLoginsEnded() {
		return time.Time{}
	}

	basis := s.RotationBasis()
	basis.NotBefore = s.Integration.PausedUntil
	if r.Retry.Failures > 0 {
		at, ok := r.Retry.Due(now)
		if !ok {
			return time.Time{}
		}
		basis.NotBefore = clock.Later(basis.NotBefore, at)
	}

	return s.Policy.NextRotation(basis, now)
}

// RotationBasis returns the times from which the next rotation is computed.
func (s Snapshot) RotationBasis() RotationBasis {
	i := s.Integration
	set, _ := s.PasswordSet()
	basis := RotationBasis{
		Name:    i.Name,
		Last:    i.BecameCurrent,
		Rotated: !i.Rotation.Last.IsZero() && i.Rotation.Last.Equal(i.BecameCurrent),
		Set:     set,
		Expiry:  s.Expiry(),
		Own:     i.Rotation.Own,
	}
	if s.Standby != nil {
		basis.StandbyExpiry = s.Standby.Expiry()
		basis.StandbyOwn = s.Standby.Integration.Rotation.Own
	}

	return basis
}

// ResumeAt returns when a rotation in progress resumes. It ignores pauses, because the engine must learn which password is valid.
func (s Snapshot) ResumeAt(now time.Time) time.Time {
	r := s.Integration.Rotation
	if r.progress().hasFutureTimestamps(now) {
		return now // resume at once, to correct the times written by a clock that was ahead
	}

	at := r.Begun
	if wait := r.Wait.NotBefore; !wait.After(now.Add(2 * maxRetryDelay)) { // ignore an impossibly long wait, which comes from a wrong clock
		at = clock.Later(at, wait) // ignore Wait.Stopped: the engine never gives up on an unfinished rotation
	}

	switch r.Phase {
	case PhaseIdle:
		return time.Time{}
	case PhasePrepared:
		return r.Begun
	case PhaseSent:
		at = clock.Later(at, r.progress().SettlesAt())
	case PhaseUnverified:
		if r.progress().RetryMayLock(s.rotating().Ledger) {
			return time.Time{}
		}
		if r.Refusals > 0 {
			at = clock.Later(at, r.RefusedAt.Add(s.Policy.UnlockDelay))
		}
	case PhaseUnresolved:
	}

	switch decision := lockout.Allow(s.rotating().Ledger, s.Policy.Limits, lockout.BySettling, now); {
	case decision.Denial == lockout.Allowed:
		if r.Phase == PhaseUnresolved {
			return s.unresolvedTry(at)
		}
		return at
	case decision.Denial == lockout.DenyInFlight || decision.Denial == lockout.DenyUnlocked:
		return clock.Later(at, decision.Until)
	case r.Phase == PhaseSent, r.propagating():
		return at // resume anyway, to run the steps that need no login and record that none is allowed
	case s.Integration.Directory != "":
		return clock.Later(at, s.NextSlot(now)) // the directory may show that logins are safe again
	}

	return time.Time{}
}

// unresolvedTry returns when to try again to find the valid password after a rotation, which is normally the given time. It returns zero if
// a retry cannot help: Oracle has refused both the old and the new password, and there is no directory to ask.
func (s Snapshot) unresolvedTry(at time.Time) time.Time {
	if ledger := s.rotating().Ledger; s.Integration.Directory == "" && len(ledger.Rejections) >= 2 && ledger.Refusals() > 0 {
		return time.Time{}
	}
	return at
}

// rotatesBeforeExpiry reports whether a scheduled rotation lies between now and the password's expiry, and the last one did not fail.
func (s Snapshot) rotatesBeforeExpiry(now time.Time) bool {
	next := s.NextRotation(now)
	return next.After(now) && next.Before(s.Expiry()) && s.Integration.Rotation.Error == NoFailure
}

// rotationStopped reports whether the engine has given up scheduled rotations after many failures.
func (s Snapshot) rotationStopped() bool { return s.rotates() && s.Integration.Rotation.Retry.Stopped }

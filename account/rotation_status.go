package account

import (
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// RotationStatus is the rotation state of an integration, without its secrets.
type RotationStatus struct {
	Method        Method
	Phase         Phase
	Served        bool // applications read a new password that is not verified yet
	Deadline      time.Time
	Sends         int // the number of requests sent to set the new password
	Begun         time.Time
	Refusals      int
	RefusedAt     time.Time
	Retry         Retry     // backoff after failed rotations
	CandidateWait Retry     // backoff after unanswered logins with candidates
	Wait          Retry     // backoff after failed attempts to find out which password is valid
	Last          time.Time // when a rotation last replaced the password
	Error         RotationFailure
	Detail        string
	// KnownUser is set once any stored password of this user has worked. LoggedIn is set once the password stored now has worked.
	KnownUser, LoggedIn bool
	Own                 bool // the engine generated the stored password
	Shared              bool // a directory logs in as this user, too
	Pair                bool
	Standby             bool      // this is the standby account of a pair
	Candidates          int       // the number of candidate passwords, which Oracle may still set
	FullUntil           time.Time // when there is room for another candidate, or zero if there is room now
	Previous            bool      // a previous password is stored
}

// progress returns the fields of the running rotation that determine when it resumes.
func (r RotationStatus) progress() Progress {
	return Progress{
		Phase:     r.Phase,
		Deadline:  r.Deadline,
		Began:     r.Begun,
		Refusals:  r.Refusals,
		RefusedAt: r.RefusedAt,
		Wait:      r.Wait,
	}
}

// Propagating reports whether the engine gives the pod time to accept a new password; see Progress.Propagating.
func (r RotationStatus) Propagating() bool { return r.progress().Propagating() }

// Open reports whether a rotation may have replaced the stored password, in which case checks must not log in with it.
func (r RotationStatus) Open() bool { return r.progress().open() }

// confirmTime is how long the outcome of a password change may be unknown before the status warns. It covers RotationNotice and the
// wait before the login that verifies the first rotation.
const confirmTime = 8 * time.Second

// unconfirmedFrom returns when the status starts to warn that applications may read a replaced password, or zero if it does not.
func (r RotationStatus) unconfirmedFrom() time.Time {
	switch {
	case r.Propagating():
		return r.Wait.NotBefore.Add(confirmTime)
	case r.Phase != PhaseSent || r.Pair:
		return time.Time{}
	case r.Sends > 1:
		return r.Begun
	}
	sent := clock.Later(r.Begun, r.Deadline.Add(-SetTimeout))
	return clock.Earlier(sent.Add(confirmTime), r.Deadline) // a lost answer moves the deadline to the time of the loss
}

// unconfirmed reports whether the outcome of a single account's password change has been unknown for confirmTime.
func (r RotationStatus) unconfirmed(now time.Time) bool {
	from := r.unconfirmedFrom()
	return !from.IsZero() && !now.Before(from)
}

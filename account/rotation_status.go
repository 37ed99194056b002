package account

import (
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// RotationStatus is the rotation state of an integration, without its secrets.
type RotationStatus struct {
	Method               RotationMethod
	Phase                RotationPhase
	NewPasswordServed    bool // applications read a new password that is not verified yet
	SendDeadline         time.Time
	SetRequestCount      int // the number of requests sent to set the new password
	BeganAt              time.Time
	NewPasswordRefusals  int
	NewPasswordRefusedAt time.Time
	Retry                BackoffState // backoff after failed rotations
	CandidateWait        BackoffState // backoff after unanswered logins with candidates
	SettleBackoff        BackoffState // backoff after failed attempts to find out which password is valid
	LastRotatedAt        time.Time    // when a rotation last replaced the password
	Error                RotationFailure
	Detail               string
	// AnyPasswordEverWorked is set once any stored password of this user has worked. StoredPasswordEverWorked is set once the
	// password stored now has worked.
	AnyPasswordEverWorked, StoredPasswordEverWorked bool
	PasswordGenerated                               bool // the engine generated the stored password
	MethodVerified                                  bool // a login has verified a rotation of this user on this pod
	UserSharedWithDirectory                         bool // a directory logs in as this user, too
	Pair                                            bool
	IsStandbyAccount                                bool
	Candidates                                      int       // the number of candidate passwords, which Oracle may still set
	CandidatesFullUntil                             time.Time // when there is room for another candidate, or zero if there is room now
	HasPreviousPassword                             bool
}

// progress returns the fields of the running rotation that determine when it resumes.
func (r RotationStatus) progress() RotationProgress {
	return RotationProgress{
		Phase:                r.Phase,
		SendDeadline:         r.SendDeadline,
		Began:                r.BeganAt,
		NewPasswordRefusals:  r.NewPasswordRefusals,
		NewPasswordRefusedAt: r.NewPasswordRefusedAt,
		SettleBackoff:        r.SettleBackoff,
	}
}

// Propagating reports whether the engine is waiting for PropagationDelay before it verifies a password that Oracle has confirmed.
func (r RotationStatus) Propagating() bool { return r.progress().Propagating() }

// MayHaveChangedPassword reports whether a rotation may have replaced the stored password, in which case checks must not log in with it.
func (r RotationStatus) MayHaveChangedPassword() bool { return r.progress().mayHaveChangedPassword() }

// confirmTimeout is how long the outcome of a password change may be unknown before the status warns. It covers RotationNotice and the
// wait before the login that verifies the first rotation.
const confirmTimeout = 8 * time.Second

// unconfirmedWarnFrom returns when the status starts to warn that the outcome of a password change is unknown, so that applications may be
// reading a replaced password. It returns zero if no such warning is coming.
func (r RotationStatus) unconfirmedWarnFrom() time.Time {
	switch {
	case r.Propagating():
		return r.SettleBackoff.NotBefore.Add(confirmTimeout)
	case r.Phase != PhaseSent || r.Pair:
		return time.Time{}
	case r.SetRequestCount > 1:
		return r.BeganAt
	}
	sent := clock.Later(r.BeganAt, r.SendDeadline.Add(-SetTimeout))
	return clock.Earlier(sent.Add(confirmTimeout), r.SendDeadline) // when an answer is lost, SendDeadline is moved to that moment
}

// settleTimeout is how long after the deadline of a password change its outcome may be unknown before the status is critical.
const settleTimeout = time.Minute

// unsettledFrom returns when the unknown outcome of a single account's password change becomes critical, or zero if no outcome is unknown.
// Applications get no password until then and afterwards. The time needs no stored failure, because no sweep may run, or storage may be full.
func (r RotationStatus) unsettledFrom() time.Time {
	if r.Phase != PhaseSent || r.Pair {
		return time.Time{}
	}
	return r.SendDeadline.Add(settleTimeout)
}

// confirmationOverdue reports whether the outcome of a single account's password change has been unknown for confirmTimeout.
func (r RotationStatus) confirmationOverdue(now time.Time) bool {
	return reached(r.unconfirmedWarnFrom(), now)
}

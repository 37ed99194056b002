package account

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// RotationPhase is the stage that a rotation has reached.
type RotationPhase string

// The phases.
const (
	PhaseIdle       RotationPhase = "idle"       // no rotation is running
	PhasePrepared   RotationPhase = "prepared"   // the new password is stored, but was not sent to Oracle
	PhaseSent       RotationPhase = "sent"       // the new password was sent, or is about to be, and it is unclear whether Oracle has set it
	PhaseUnverified RotationPhase = "unverified" // Oracle reported that it set the new password, but no login has verified it yet
	PhaseUnresolved RotationPhase = "unresolved" // it is unclear which password is valid, and the engine is not allowed to try more logins
)

// RotationPhases lists every phase.
func RotationPhases() []RotationPhase {
	return []RotationPhase{PhaseIdle, PhasePrepared, PhaseSent, PhaseUnverified, PhaseUnresolved}
}

// setMargin is the extra wait after a password change's deadline, so that Oracle can apply a request sent at the last moment.
const setMargin = 5 * time.Second

// RotationProgress is the state of a running rotation. The zero value means that none is running. The password is encoded separately.
type RotationProgress struct {
	Phase             RotationPhase `json:"phase"`
	Password          secret.Value  `json:"-"`                 // the new password; cleared once NewPasswordServed is set
	NewPasswordServed bool          `json:"served,omitempty"`  // applications already read the new password, although no login has verified it
	SendDeadline      time.Time     `json:"deadline,omitzero"` // the latest change request must be sent by this time
	// UserID is the user's ID in the directory, and OldPasswordSetAt is when the password last changed. Both are looked up before the first
	// request to set the password, and are zero if the directory did not report them.
	UserID                 string    `json:"user_id,omitempty"`
	OldPasswordSetAt       time.Time `json:"set_before,omitzero"`
	SetRequestCount        int       `json:"sends,omitempty"` // the number of requests sent to set this password
	SetUnanswered          bool      `json:"lost,omitempty"`  // a request got no answer, so Oracle may still apply it
	GeneratedPasswordCount int       `json:"drawn,omitempty"` // passwords generated so far, including this one
	// NewPasswordRefusals counts refused logins with the new password after Oracle confirmed the change. NewPasswordRefusedAt is the time
	// of the latest.
	NewPasswordRefusals  int       `json:"refusals,omitempty"`
	NewPasswordRefusedAt time.Time `json:"refused_at,omitzero"`
	Began                time.Time `json:"begun"`
	// SettleBackoff is the backoff after failed attempts to find out which password is valid.
	SettleBackoff BackoffState      `json:"wait,omitzero"`
	By            lockout.Initiator `json:"by"`
	Actor         string            `json:"actor"`
	ActorEntity   Entity            `json:"entity,omitzero"`
}

// PhaseOrIdle returns the phase, which is PhaseIdle for the zero value.
func (p RotationProgress) PhaseOrIdle() RotationPhase {
	if p.Phase == "" {
		return PhaseIdle
	}
	return p.Phase
}

// mayHaveChangedPassword reports whether the rotation may have replaced the stored password, in which case checks must not log in with it.
func (p RotationProgress) mayHaveChangedPassword() bool {
	switch p.PhaseOrIdle() {
	case PhaseSent, PhaseUnverified, PhaseUnresolved:
		return true
	case PhaseIdle, PhasePrepared:
	}
	return false
}

// PropagationDelay is how long a pod may refuse a password after Oracle has confirmed the change.
const PropagationDelay = 5 * time.Second

// Propagating reports whether the engine is waiting for PropagationDelay before it verifies a password that Oracle has confirmed. Meanwhile
// creds/ serves that password, except to readers with watch, which wait. Credential.WithPropagationWait starts the delay.
func (p RotationProgress) Propagating() bool {
	return p.Phase == PhaseUnverified && !p.SettleBackoff.NotBefore.IsZero() && p.SettleBackoff.Failures == 0 && p.NewPasswordRefusals == 0
}

// NewPasswordServedSince returns the time from which applications have read the new password, assuming that it becomes the stored password
// at now. That is Oracle's confirmation of the change while Propagating is true, and otherwise now.
func (p RotationProgress) NewPasswordServedSince(now time.Time) time.Time {
	if p.Propagating() {
		return clock.Earlier(p.SettleBackoff.NotBefore.Add(-PropagationDelay), now)
	}
	return now
}

// LedgerForNewPassword returns the ledger by which the guard decides on a login with the rotation's new password. That login may be sent
// despite the failures of readers, but only until Oracle has refused a login of this rotation.
func (p RotationProgress) LedgerForNewPassword(l lockout.Ledger) lockout.Ledger {
	refused := p.NewPasswordRefusals > 0 || l.RefusedSince(p.Began.Add(time.Nanosecond))
	if !p.mayHaveChangedPassword() || refused {
		return l
	}
	return l.ForRotatedPassword()
}

// MayBeFromOldBackup reports whether the rotation began so long ago that it may have been restored from a snapshot of Vault's storage, in which
// case another Vault may have rotated the password since.
func (p RotationProgress) MayBeFromOldBackup(now time.Time) bool {
	return now.Sub(p.Began) > candidateLife
}

// SettlesAt returns the earliest time to find out the result of an unanswered password change.
func (p RotationProgress) SettlesAt() time.Time { return p.SendDeadline.Add(setMargin) }

func (p RotationProgress) hasFutureTimestamps(now time.Time) bool {
	latest := now.Add(clock.MaxStep)
	return p.Began.After(latest) || p.NewPasswordRefusedAt.After(latest) || p.SendDeadline.After(latest.Add(SetTimeout))
}

// withFutureTimesClamped moves future times back to now. SendDeadline may stay up to SetTimeout ahead, in case a request has just been sent.
func (p RotationProgress) withFutureTimesClamped(now time.Time) RotationProgress {
	p.Began = clock.Earlier(p.Began, now)
	p.NewPasswordRefusedAt = clock.Earlier(p.NewPasswordRefusedAt, now)
	p.SendDeadline = clock.Earlier(p.SendDeadline, now.Add(SetTimeout))
	return p
}

// SetTimeout is the time allowed between storing a password change and sending it. It covers a login, a request to see whether the pod
// answers, and waiting for the directory.
const SetTimeout = 40 * time.Second

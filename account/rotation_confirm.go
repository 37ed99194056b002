package account

import (
	"slices"
	"time"
)

// This file decides when a requested rotation needs a confirmation, because it would end a password that applications still hold.

// RotationEndsCopies reports whether a requested rotation would end a password of which applications may keep their own copy. Vault cannot
// see copies, so auto_rotate=false is the only sign of them.
func (s Snapshot) RotationEndsCopies() bool {
	return s.Integration.NoAutoRotate && s.rotationMayStopApplications()
}

// RotationEndsCachedPassword reports whether a requested rotation would end a pair's previous password, which applications were told to
// keep for more than another minute. A single account's ttl does not count, because each read renews it, so that waiting would never help.
// If one of the passwords is unusable, the rotation is the repair, and must not wait.
func (s Snapshot) RotationEndsCachedPassword(now time.Time) bool {
	if s.StandbyCachedUntil.Sub(now) <= MinCredentialTTL || !s.rotationMayStopApplications() {
		return false
	}
	return !slices.ContainsFunc(s.Accounts(), func(one Snapshot) bool { return one.WithoutEndedLock(now).PasswordUnusable(now) })
}

// rotationMayStopApplications reports whether a requested rotation could make things worse. It cannot if somebody has disabled the
// integration, or if it only finishes a rotation that has begun.
func (s Snapshot) rotationMayStopApplications() bool {
	return !s.Integration.Disabled && s.Integration.Rotation.Phase == PhaseIdle
}

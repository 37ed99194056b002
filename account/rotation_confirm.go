package account

import (
	"slices"
	"time"
)

// This file decides when a requested rotation needs a confirmation, because it would end a password that applications still hold.

// RotationEndsCopies reports whether a requested rotation would be the first of a single account whose applications may keep their own copy
// of the password.
func (s Snapshot) RotationEndsCopies(now time.Time) bool {
	r := s.Integration.Rotation
	first := !r.PasswordGenerated && !r.MethodVerified
	return first && !r.Pair && s.Integration.NoAutoRotate && s.rotationMayStopApplications(now)
}

// RotationEndsCachedPassword reports whether a requested rotation would end a pair's previous password, which applications were told to
// keep for more than another minute. A single account's ttl does not count, because each read renews it, so that waiting would never help.
func (s Snapshot) RotationEndsCachedPassword(now time.Time) bool {
	return s.StandbyCachedUntil.Sub(now) > MinCredentialTTL && s.rotationMayStopApplications(now)
}

// rotationMayStopApplications reports whether a new rotation could make things worse. It cannot if applications get no password, and it is
// the repair if one of the passwords is unusable.
func (s Snapshot) rotationMayStopApplications(now time.Time) bool {
	unusable := slices.ContainsFunc(s.Accounts(), func(one Snapshot) bool { return one.WithoutEndedLock(now).PasswordUnusable(now) })
	return !s.Integration.Disabled && !unusable && s.Integration.Rotation.Phase == PhaseIdle
}

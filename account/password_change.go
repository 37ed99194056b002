package account

import "strings"

// This file decides who can replace a password: a rotation, or a person with the agent's command change-password.

// ApplicationsFollowRotations reports whether applications can be assumed to pick up a rotated password. They can if auto_rotate is on, and
// the integration is a pair, has a rotation schedule, or has been rotated before.
func (s Snapshot) ApplicationsFollowRotations() bool {
	r := s.Integration.Rotation
	return !s.Integration.NoAutoRotate && (r.Pair || s.canRotateOnSchedule() || s.Frozen() || !r.LastRotatedAt.IsZero())
}

// SupportsChangePasswordCmd reports whether the agent's command change-password accepts the integration.
func (s Snapshot) SupportsChangePasswordCmd() bool {
	r := s.Integration.Rotation
	return !s.Integration.NoPassword && !r.Pair && !r.IsStandbyAccount && !r.MayHaveChangedPassword()
}

// IsChangePause reports whether a pause with the given reason was set by the agent's command change-password.
func IsChangePause(reason string) bool { return strings.Contains(reason, "change-password") }

package account

import "strings"

// This file decides who can replace a password: a rotation, or a person with the agent's command change-password.

// ApplicationsFollowRotations reports whether applications are known to follow rotations, because those are scheduled, have happened before, or swap a pair.
func (s Snapshot) ApplicationsFollowRotations() bool {
	r := s.Integration.Rotation
	return !s.Integration.NoAutoRotate && (r.Pair || s.rotates() || !r.LastRotatedAt.IsZero())
}

// SupportsChangePasswordCmd reports whether change-password accepts the integration.
func (s Snapshot) SupportsChangePasswordCmd() bool {
	r := s.Integration.Rotation
	return !s.Integration.NoPassword && !r.Pair && !r.IsStandbyAccount && !r.MayHaveChangedPassword()
}

// IsChangePause reports whether change-password has set the pause with the given reason.
func IsChangePause(reason string) bool { return strings.Contains(reason, "change-password") }

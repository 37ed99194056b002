package estate

import "time"

// LateAfter is the delay at which a check or rotation counts as overdue. The Prometheus rules use the same value.
const LateAfter = 15 * time.Minute

// RotatesInTime reports whether a scheduled rotation is expected to replace the password before it expires.
func (s Status) RotatesInTime(now time.Time) bool {
	if s.NextRotation == nil || s.Expiry == nil || s.RotationError != "" {
		return false
	}
	return s.NextRotation.Before(*s.Expiry) && now.Sub(*s.NextRotation) <= LateAfter
}

package estate

import "time"

// LateAfter is the delay at which a check or rotation counts as overdue. The Prometheus rules use the same value.
const LateAfter = 15 * time.Minute

// RotatesInTime reports whether a scheduled rotation is expected to replace the password before it expires.
func (s Status) RotatesInTime(now time.Time) bool {
	return s.RotationError == "" && precedes(s.NextRotation, s.Expiry, now)
}

// RotatesInTime is like Status.RotatesInTime, for the directory's own password.
func (d Directory) RotatesInTime(now time.Time) bool {
	return d.RotationError == "" && precedes(d.NextRotation, d.Expiry, now)
}

// precedes reports whether a rotation is scheduled before an expiry, and is not overdue.
func precedes(rotation, expiry *time.Time, now time.Time) bool {
	return rotation != nil && expiry != nil && rotation.Before(*expiry) && now.Sub(*rotation) <= LateAfter
}

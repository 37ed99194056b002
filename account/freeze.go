package account

import "time"

// FreezeReminderPeriod is how long before an expiry the reminders begin during a freeze. Earlier ones would ask for a new password during
// the close that the freeze protects.
const FreezeReminderPeriod = 14 * Day

// Frozen reports whether the policy's disable_automated_rotation is all that keeps a schedule from rotating the password.
func (s Snapshot) Frozen() bool {
	if !s.Policy.DisableAutomatedRotation || s.Integration.NoAutoRotate {
		return false
	}
	s.Policy.DisableAutomatedRotation = false
	return s.canRotateOnSchedule() && s.Integration.Rotatable()
}

// FreezeDefersReminder reports whether a frozen password is still too far from its expiry for a reminder.
func FreezeDefersReminder(frozen bool, expiry, now time.Time) bool {
	return frozen && expiry.Sub(now) > FreezeReminderPeriod
}

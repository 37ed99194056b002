package account

import "time"

// This file decides the reason and the severity in the status of a directory.

// A DirectoryReason is the machine-readable cause of a directory's severity.
type DirectoryReason string

// The reasons of a directory, in order of precedence.
const (
	// it is unclear which of the directory's passwords is valid after a rotation, and a person has to decide
	DirectoryReasonUnresolved DirectoryReason = "rotation_unresolved"

	DirectoryReasonHeld           DirectoryReason = "logins_held"           // the directory's logins wait after a failure, or for a rotation
	DirectoryReasonRejected       DirectoryReason = "login_refused"         // Oracle rejects the directory's login
	DirectoryReasonForbidden      DirectoryReason = "rights_missing"        // the directory is not allowed to look up users
	DirectoryReasonUnreachable    DirectoryReason = "directory_unreachable" // the directory gave no usable response
	DirectoryReasonRotationFailed DirectoryReason = "rotation_failed"       // the directory's last rotation failed, and its old password works

	// the directory's password expires soon or has expired, and no scheduled rotation replaces it in time
	DirectoryReasonExpiring DirectoryReason = "password_expiring"

	DirectoryReasonSecretOld     DirectoryReason = "client_secret_old" // the directory's client secret is near or past client_secret_max_age
	DirectoryReasonExpiryUnknown DirectoryReason = "expiry_unknown"    // the directory's password has no date, and may expire any day
	DirectoryReasonNeverChecked  DirectoryReason = "never_checked"     // the directory's login has not been verified since a change or an outage
	DirectoryReasonLoggedIn      DirectoryReason = "logged_in"         // the directory logs in and can look up users
)

// DirectoryReasons lists every reason of a directory.
func DirectoryReasons() []DirectoryReason {
	return []DirectoryReason{
		DirectoryReasonUnresolved, DirectoryReasonHeld, DirectoryReasonRejected, DirectoryReasonForbidden, DirectoryReasonUnreachable,
		DirectoryReasonRotationFailed, DirectoryReasonExpiring, DirectoryReasonSecretOld, DirectoryReasonExpiryUnknown,
		DirectoryReasonNeverChecked, DirectoryReasonLoggedIn,
	}
}

// Severity returns the severity of a directory with this reason. Applications keep working without the directory, so its trouble is a
// warning. Only an unresolved rotation of its own password is critical.
func (r DirectoryReason) Severity() Severity {
	switch r { //nolint:exhaustive // every other reason is a warning
	case DirectoryReasonLoggedIn:
		return SeverityOK
	case DirectoryReasonNeverChecked:
		return SeverityUnknown
	case DirectoryReasonUnresolved:
		return SeverityCritical
	}
	return SeverityWarning
}

// DirectoryExpiryTimes returns when a directory's own password expires, and when the directory and its integrations start to warn of that.
// The snapshot must be that of the directory's own account.
func (s Snapshot) DirectoryExpiryTimes(now time.Time) ExpiryTimes {
	return s.Policy.ExpiryTimes(s.Integration.PasswordSetAt).WithRotationAt(s.NextRotation(now), s.Integration.Rotation.Error != NoFailure)
}

// Reason returns the directory's most important problem, given the state that DirectoryHealth.ShownState returns.
func (d Directory) Reason(state DirectoryState, now time.Time) DirectoryReason {
	switch {
	case d.Phase == PhaseUnresolved:
		return DirectoryReasonUnresolved
	case state == DirectoryHeld:
		return DirectoryReasonHeld
	case state == DirectoryRejected:
		return DirectoryReasonRejected
	case state == DirectoryForbidden:
		return DirectoryReasonForbidden
	case state == DirectoryUnreachable:
		return DirectoryReasonUnreachable
	case d.RotationError != NoFailure && d.RotationError != StoppedByPerson: // an operator's stop needs no alert
		return DirectoryReasonRotationFailed
	case d.PasswordExpiry.InWarningPeriod(now):
		return DirectoryReasonExpiring
	case d.SecretExpiry.InWarningPeriod(now):
		return DirectoryReasonSecretOld
	case d.ExpiryUnknown:
		return DirectoryReasonExpiryUnknown
	case state == DirectoryOK:
		return DirectoryReasonLoggedIn
	}
	return DirectoryReasonNeverChecked
}

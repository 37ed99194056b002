package metrics

import "github.com/prometheus/client_golang/prometheus"

const prefix = "oracle_financials_"

// A family is the description of a metric, with the names of its labels.
type family struct {
	desc   *prometheus.Desc
	labels []string
}

func newFamily(name, help string, labels ...string) *family {
	return &family{desc: prometheus.NewDesc(prefix+name, help, labels, nil), labels: labels}
}

// descs describes the daemon's metrics. Labels hold constants or configured names, never user names, URLs or messages.
type descs struct {
	state, reason, expiry, lastCheck, lastSuccess, nextCheck, lastRotation, rotationDue, held, moduleAccessible, directoryState *family

	severity, signerSeverity, expiryUnknown, maxAgeUnenforced, rotationFailed, plannedChangeSince, directoryExpiring, directoryExpiry *family

	watched *family

	integrationsByAccess, passwordLoginDeadline, passwordRead, needsPassword, signerState, certificateExpiry, certificateWarnFrom, secretExpiry *family

	sweepLag, sourceUp, notifications, notificationsPending, notificationsPendingSince, sentLogStored, vaultTokenExpiry, configReloadOK, build *family
}

func newDescs() descs {
	return descs{
		state: newFamily("credential_state",
			"1 for the current state of the integration, 0 for all others. All are 0 if the agent does not know the state.", "mount", "name", "state"),
		reason: newFamily("credential_reason",
			"1 for the reason of the integration's current state. Other reasons have no series.", "mount", "name", "reason"),
		severity: newFamily("credential_severity",
			"1 for the severity that the engine reports for the integration. Other severities have no series.", "mount", "name", "severity"),
		expiry: newFamily("credential_password_expiry_timestamp_seconds",
			"Latest possible expiry time of the password. No series if it never expires or its entry cannot be read.", "mount", "name"),
		expiryUnknown: newFamily("credential_password_expiry_unknown",
			"1 if the password has had no date for a day, so that it can expire on any day until its expiry time. No series otherwise.", "mount", "name"),
		maxAgeUnenforced: newFamily("credential_max_age_unenforced",
			"1 if the identity domain sets no expiry, so the password keeps working after its expiry time. No series otherwise.", "mount", "name"),
		lastCheck: newFamily("credential_last_check_timestamp_seconds",
			"Time of the last check. No series before the first check.", "mount", "name"),
		lastSuccess: newFamily("credential_last_success_timestamp_seconds",
			"Time of the last successful login with the stored password. No series before it, or for a watched user.", "mount", "name"),
		nextCheck: newFamily("credential_next_check_timestamp_seconds",
			"Time of the next scheduled check. No series while the engine waits for an operator.", "mount", "name"),
		lastRotation: newFamily("credential_last_rotation_timestamp_seconds",
			"Time of the last rotation by the engine. No series before the first rotation.", "mount", "name"),
		rotationDue: newFamily("credential_rotation_due_timestamp_seconds",
			"Time of the next scheduled rotation. No series without a rotation schedule.", "mount", "name"),
		rotationFailed: newFamily("credential_rotation_failed",
			"1 if the last rotation failed. No series otherwise.", "mount", "name"),
		plannedChangeSince: newFamily("credential_planned_change_since_timestamp_seconds",
			"Time since which the integration has been disabled, while it is also paused, as during change-password. No series otherwise.", "mount", "name"),
		directoryExpiring: newFamily("credential_directory_expiring",
			"1 if the expiry of its directory's own password explains the integration's warning. No series otherwise.", "mount", "name"),
		watched: newFamily("credential_watched",
			"1 for a watched user, which the engine sees only through this directory and never logs in as. No series otherwise.", "mount", "name", "directory"),
		held: newFamily("credential_held",
			"1 while the lockout guard holds the engine's logins.", "mount", "name"),
		moduleAccessible: newFamily("credential_module_accessible",
			"1 if the user can use the module, 0 if the module is forbidden, missing or returns an error.", "mount", "name", "module"),
		directoryState: newFamily("directory_state",
			"1 for the current state of the directory, 0 for all others. All are 0 if the agent does not know the state.", "mount", "directory", "state"),
		directoryExpiry: newFamily("directory_password_expiry_timestamp_seconds",
			"Expiry time of a fusion directory's own password. No series while a rotation will prevent it, until the last day.", "mount", "directory"),
		integrationsByAccess: newFamily("credentials",
			"Number of integrations whose access is password, token, both, or none for watched users.", "mount", "access"),
		passwordLoginDeadline: newFamily("password_end_timestamp_seconds",
			"Deadline for the move to tokens, from the mount's config. No series if no date is set.", "mount"),
		passwordRead: newFamily("credential_password_last_read_timestamp_seconds",
			"Time of the last read of the password, updated with each check. No series if no read is known or there is no password.", "mount", "name"),
		needsPassword: newFamily("credential_needs_password",
			"1 for a watched user, and if a password is stored, unless applications have read only tokens for 35 days. No series otherwise.", "mount", "name"),
		signerState: newFamily("signer_state",
			"1 for the current state of the signer, 0 for all others. All are 0 if the agent does not know the state.", "mount", "signer", "state"),
		signerSeverity: newFamily("signer_severity",
			"1 for the signer's severity, which is critical if an integration is critical because of it. Other severities have no series.",
			"mount", "signer", "severity"),
		certificateExpiry: newFamily("signer_certificate_expiry_timestamp_seconds",
			"Expiry time of the signer's current certificate. No series before the identity domain trusts a certificate.", "mount", "signer"),
		certificateWarnFrom: newFamily("signer_certificate_due_timestamp_seconds",
			"Time by which the identity domain should trust the signer's next certificate. No series before it trusts the first.", "mount", "signer"),
		secretExpiry: newFamily("credential_client_secret_expiry_timestamp_seconds",
			"Time at which the client secret reaches the policy's client_secret_max_age. No series without that limit.", "mount", "name"),
		sweepLag: newFamily("sweep_lag_seconds",
			"Delay of the longest overdue check or rotation. While the mount cannot be read, the age of the last report is added.", "mount"),
		sourceUp: newFamily("source_up",
			"1 if the last attempt to read the mount succeeded. While it is 0, the other series of the mount keep their last values.", "mount"),
		notifications: newFamily("notifications_total",
			"Notifications to a receiver, by result.", "receiver", "result"),
		notificationsPending: newFamily("notifications_pending",
			"Notifications that a receiver has not accepted yet, and open problems that could not be sent to it again.", "receiver"),
		notificationsPendingSince: newFamily("notifications_pending_since_timestamp_seconds",
			"Time since which the oldest pending notification has been waiting, or the receiver has failed its test. No series otherwise.", "receiver"),
		sentLogStored: newFamily("notifications_stored",
			"1 if the record of sent notifications is stored, 0 if the agent cannot write to state_dir. No series without receivers."),
		vaultTokenExpiry: newFamily("vault_token_expiry_timestamp_seconds",
			"Expiry time of the agent's Vault token. No series if the time is unknown or the token does not expire."),
		configReloadOK: newFamily("config_last_reload_successful",
			"1 if the last reload of the configuration succeeded, or there was no reload."),
		build: newFamily("build_info",
			"Always 1. The labels show the version.", "version", "commit", "goversion"),
	}
}

func (d descs) all() []*family {
	return []*family{
		d.state, d.reason, d.expiry, d.lastCheck, d.lastSuccess, d.nextCheck, d.lastRotation, d.rotationDue, d.held, d.moduleAccessible, d.directoryState,
		d.severity, d.signerSeverity, d.expiryUnknown, d.maxAgeUnenforced, d.rotationFailed, d.plannedChangeSince, d.directoryExpiring, d.directoryExpiry,
		d.integrationsByAccess, d.passwordLoginDeadline, d.passwordRead, d.needsPassword, d.watched,
		d.signerState, d.certificateExpiry, d.certificateWarnFrom, d.secretExpiry,
		d.sweepLag, d.sourceUp, d.notifications, d.notificationsPending, d.notificationsPendingSince,
		d.sentLogStored, d.vaultTokenExpiry, d.configReloadOK, d.build,
	}
}

package backend

import (
	"maps"

	"github.com/hashicorp/vault/sdk/framework"
)

// statusSchema returns the schema of a status response. The response omits times that are unknown.
func statusSchema() map[string]*framework.FieldSchema {
	content := map[string]*framework.FieldSchema{
		"state": textField("State of the integration: unresolved, locked, disabled, must_change, " +
			"expired, rejected, unverified, unreachable, limited, expiring, ok, unchecked or paused."),
		"severity":    textField("Severity of the state: critical, warning, unknown or ok."),
		"state_since": timeField("Start of the current state."),
		"event_seq":   int64Field("Number of the integration's last event."),
		"reason":      textField("Reason for the state, as a code."),
		"message":     textField(messageHelp),
		"action":      textField(actionHelp),
		"confidence": textField("How sure the state is, whether it is good or bad: confirmed (observed by the engine), " +
			"inferred (from age and history) or none."),
		"credential_version":   int64Field("Version of the stored password."),
		"password_set_time":    timeField("When the password was set in Oracle."),
		"password_set_source":  textField("Source of password_set_time: operator, engine, directory or assumed."),
		"password_expiry_time": timeField("When the password expires by its age; earlier if password_set_source is assumed. Absent if never."),
		"days_until_expiry":    int64Field("Whole days until password_expiry_time, rounded down."),
		"password_expiry_unknown": boolField("True if the password has had no date for a day, so that it can expire on any day until " +
			"password_expiry_time. Absent otherwise."),
		"directory_password_expiring": boolField("True if the directory's expiring password is the only cause of configuration_trouble."),
		"last_check_time":             timeField("Time of the last check."),
		"last_success_time":           timeField("Time of the last successful login."),
		"next_check_time":             timeField("Time of the next check. Absent while the engine waits for a person."),
		"consecutive_failures":        int64Field("Checks in a row that got no usable response from Oracle. A rejected login resets it to 0."),
		"modules":                     mapField("For each selected module: result, http_status and probe."),
		"excess_modules": {
			Type:        framework.TypeStringSlice,
			Description: "Modules that the user can read although they are not selected. Only after a check with least_privilege=true.",
		},
		"checklist":        mapField("Checklist for the handover of the user. Each item is pass, fail or unknown."),
		"held":             boolField("True while the lockout guard holds the engine's logins."),
		"held_since":       timeField("Start of the hold."),
		"held_until":       timeField("End of the hold. Absent while the engine waits for a person."),
		"password_refused": boolField("True if Oracle rejected the last login with the stored password, whatever the state. Absent otherwise."),
		"release_refused":  boolField("True if Oracle rejects the password or the token, and also did so after a release or an unlock. Absent otherwise."),
		"oracle_message":   textField("With password_refused: the text with which Oracle explained its 401, which message quotes. Absent if there was none."),
		"password_replaced": boolField("True if the directory shows that somebody has set a newer password than the stored one. " +
			"Absent if no password is stored."),
		"password_ended": boolField("True if the account is held, and the directory shows that its password has expired, must be changed " +
			"or was replaced. A pod's release skips it. Absent otherwise."),
		"password_unused": boolField("True if applications have read tokens in the last 35 days, but not the stored password. " +
			"Absent otherwise, as for a password that is still needed."),
		"password_retirement": textField("With a password and a signer, whether the password can be retired: needs_tokens, recently_read, " +
			"tokens_unread, too_early (the move to tokens is not proved), possible, or advised (in place of any repair)."),
		"password_logins_may_have_ended": boolField("True if Oracle rejects a user without a signer, password_end_date is at most 30 days " +
			"away or has passed, and nothing points to another cause. Absent otherwise."),
		"refused_logins": int64Field("Failed logins of the engine in a row since the last successful one. About five are assumed to lock the account."),
		"directory_view": mapField("Last report of the directory: " +
			"observed_time, active, locked, expired, must_change, password_set_time, login_attempts and more. Unknown values are absent."),
		"attempts_left":         int64Field("Failed logins left before the account locks. Only if a directory counts them."),
		"foreign_failed_logins": int64Field("Failed logins of other clients, at the last check. Only if a directory counts them."),
		"rules": mapField("Password rules in use: " +
			"password_max_age and expiry_warning in seconds, lock_threshold, and the source of password_max_age (policy or directory). " +
			"max_age_enforced is false if the identity domain sets no expiry, and otherwise absent."),
		"standby":  mapField("For a pair, the other account: its username and the same fields."),
		"warnings": {Type: framework.TypeStringSlice, Description: "Warnings about the settings, and advice that is not in message."},
		"usage": mapField("Reads of the password or client secret in the last 24 hours, counted by this process, and the last readers of " +
			"the password: password_reads_since, password_last_read_time, and password_readers with display_name, entity_id and time. " +
			"For tokens: token_last_read_time, and token_reads_since, which starts again after 35 days without a read."),
		"username":     textField("Oracle user that applications get: for a pair, the current one."),
		"server_url":   textField("URL of the pod."),
		"owner":        textField("Person or team responsible for the integration."),
		"description":  textField("Purpose of the integration."),
		"directory":    textField("Name of the integration's directory."),
		"disabled":     boolField("True while the integration is disabled, and otherwise absent."),
		"paused_until": timeField("End of the pause of checks and rotations, whatever the state. Absent if they are not paused."),
		"roles_change": mapField("Last change of the user's roles in the past 35 days, as a fusion directory shows it: " +
			"time, account, added and removed."),
		"password_invalidated": boolField("True if a login has proved that the removed passwords were replaced in Oracle, and no later change is known."),
		"former_usernames":     formerUsernamesField(),
		"audit_users": {
			Type: framework.TypeSlice,
			Description: "What the audit knows about the user, and then the standby: " +
				"username, password_max_age, password_set_time, password_set_source and password_held_since. " +
				"Where they apply: directory_limit, withdrawn_set_time, password_unverified, password_retired and is_client_secret.",
		},
	}
	maps.Copy(content, rotationSchema())
	maps.Copy(content, accessSchema())
	maps.Copy(content, responseOnlySchema())
	return content
}

// responseOnlySchema returns the fields of a status that describe the response, and not the integration.
func responseOnlySchema() map[string]*framework.FieldSchema {
	return map[string]*framework.FieldSchema{
		"api_level": {Type: framework.TypeInt, Description: apiLevelHelp},
		"no_result": boolField("Only in the response to a requested check: true if it left a password or the token unverified. A warning says why."),
		"denial": textField("Only in the response to a check, release or rotation whose login the lockout guard has denied: " +
			"the code of the denial, such as held, operator_budget or refused_in_a_row."),
	}
}

// rotationSchema returns the fields of a status that describe rotations.
func rotationSchema() map[string]*framework.FieldSchema {
	return map[string]*framework.FieldSchema{
		"rotation_phase":             textField("Phase of the rotation: idle, prepared, sent, unverified or unresolved."),
		"last_rotation_error":        textField("Why the last rotation failed: a code and an explanation. Absent if it succeeded."),
		"last_rotation_time":         timeField("When a rotation last made a new password current."),
		"next_rotation_time":         timeField("Time of the next automatic rotation. Absent if there is none."),
		"auto_rotate":                boolField("False while the policy's schedule does not rotate the password, and otherwise absent."),
		"auto_rotate_available":      boolField("True if auto_rotate is false, and setting it to true would schedule a rotation. Absent otherwise."),
		"disable_automated_rotation": boolField("True while the policy's field of this name holds a scheduled rotation back, and otherwise absent."),
		"rotated": boolField("Only in the response to a rotate or reconcile that has finished a rotation: true. " +
			"A login has verified the new password."),
	}
}

// accessSchema returns the fields of a status that describe tokens and client secrets.
func accessSchema() map[string]*framework.FieldSchema {
	return map[string]*framework.FieldSchema{
		"access": textField("How applications log in: password, token or both. It is none for a watched user."),
		"token": mapField("Access by tokens, if there is a signer or a client secret: " +
			"state, severity, reason, message, action, warnings, last_check_time, last_success_time and certificate_expiry_time."),
		"token_move_proved":         boolField("True if applications have read tokens, and no password, for the last 35 days. Absent otherwise."),
		"client_id":                 textField("ID of the OAuth client. Absent without a client secret."),
		"client_secret_set_time":    timeField("When the client secret was generated."),
		"client_secret_expiry_time": timeField("When the client secret reaches the policy's client_secret_max_age. Oracle does not expire it."),
		"failing_url":               textField("URL of the client secret's identity domain, if the last check got no usable response from it."),
	}
}

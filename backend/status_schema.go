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
		"confidence": textField("How the engine knows the state: confirmed (it observed the state), inferred (from the password's age and " +
			"history) or none. A confirmed state can be good or bad."),
		"credential_version":  int64Field("Version of the stored password."),
		"password_set_time":   timeField("When the password was set in Oracle."),
		"password_set_source": textField("Source of password_set_time: operator, engine, directory or assumed."),
		"password_expiry_time": timeField("When the password expires, calculated from its age. If password_set_source is assumed, the password " +
			"can expire earlier. Absent if the password never expires."),
		"days_until_expiry": int64Field("Whole days until password_expiry_time, rounded down."),
		"password_expiry_unknown": boolField("True if the password was stored more than a day ago and still has no date. Such a password can " +
			"expire on any day until password_expiry_time. Absent otherwise."),
		"directory_password_expiring": boolField("True if the directory's expiring password is the only cause of configuration_trouble."),
		"last_check_time":             timeField("Time of the last check."),
		"last_success_time":           timeField("Time of the last successful login."),
		"next_check_time":             timeField("Time of the next check. Absent while the engine waits for a person."),
		"consecutive_failures": int64Field("Checks in a row that got no usable response from Oracle. A rejected login resets this number " +
			"to 0."),
		"modules": mapField("For each selected module: result, http_status and probe."),
		"excess_modules": {
			Type:        framework.TypeStringSlice,
			Description: "Modules that the user can read although they are not selected. Present only after a check with least_privilege=true.",
		},
		"checklist": mapField("Checklist for the Oracle administrator who sets up the user. Its items are account_active, role_assigned, " +
			"rest_privilege, api_tested, modules_accessible and base_url_confirmed. Each item is pass, fail or unknown."),
		"held":       boolField("True while the engine sends no logins for this user, because the lockout guard has put the account on hold."),
		"held_since": timeField("Start of the hold."),
		"held_until": timeField("End of the hold. Absent while the engine waits for a person."),
		"refused_logins": int64Field("How many of the engine's logins have failed since the last successful login. About five failed logins are " +
			"assumed to lock the account."),
		"directory_view": mapField("Last report of the directory: " +
			"observed_time, active, locked, expired, must_change, password_set_time, login_attempts and more. Unknown values are absent."),
		"attempts_left":         int64Field("Failed logins left before the account locks. Present only if a directory counts failed logins."),
		"foreign_failed_logins": int64Field("Failed logins of other clients, at the last check. Present only if a directory counts failed logins."),
		"rules": mapField("Password rules in use: " +
			"password_max_age and expiry_warning in seconds, lock_threshold, and the source of password_max_age (policy or directory). " +
			"max_age_enforced is false if the identity domain sets no expiry, and otherwise absent."),
		"standby":  mapField("For a pair: the status of the standby account, with its username and the same fields as for the current account."),
		"warnings": {Type: framework.TypeStringSlice, Description: "Warnings about the settings, and advice that is not in message."},
		"usage": mapField("Who reads the credential. The map counts the reads of the password or client secret that this process served in the " +
			"last 24 hours. These counts and last_read_time start again after a switch between a password and a client secret. For the " +
			"password, the map also has password_reads_since, password_last_read_time, and password_readers, which lists the last readers with " +
			"display_name, entity_id and time. For tokens, it has token_last_read_time and token_reads_since. A read counts only if it returned " +
			"a token. After 35 days without a read of a token, token_reads_since starts again."),
		"username":     textField("The Oracle user that applications get. For a pair, this is the current account."),
		"server_url":   textField("URL of the pod."),
		"owner":        textField("Person or team responsible for the integration."),
		"description":  textField("Purpose of the integration."),
		"directory":    textField("Name of the integration's directory."),
		"disabled":     boolField("True while the integration is disabled, and otherwise absent."),
		"paused_until": timeField("End of the pause of checks and rotations, whatever the state. Absent if they are not paused."),
		"roles_change": mapField("Last change of the user's roles in the past 35 days, as a fusion directory shows it: " +
			"time, account, added and removed."),
		"invalidation_failed": boolField("True if the last attempt to replace the removed password in Oracle has set no password, until forget_former_users " +
			"names the user."),
		"password_invalidated": boolField("True if a login has proved that the removed passwords were replaced in Oracle, and no later change is known."),
		"former_usernames":     formerUsernamesField(),
		"audit_users": {
			Type: framework.TypeSlice,
			Description: "The facts that an audit export needs, first for the user and then for the standby account: username, password_max_age, " +
				"password_set_time, password_set_source and password_held_since. Where they apply: directory_limit, withdrawn_set_time, " +
				"password_unverified, password_retired and is_client_secret.",
		},
	}
	maps.Copy(content, rotationSchema())
	maps.Copy(content, accessSchema())
	maps.Copy(content, passwordVerdictSchema())
	maps.Copy(content, responseOnlySchema())
	return content
}

// passwordVerdictSchema describes the fields that say whether the stored password works and is still needed.
func passwordVerdictSchema() map[string]*framework.FieldSchema {
	return map[string]*framework.FieldSchema{
		"password_refused": boolField("True if Oracle rejected the last login with the stored password, whatever the state. Absent otherwise."),
		"release_refused":  boolField("True if Oracle rejects the password or the token, and also did so after a release or an unlock. Absent otherwise."),
		"oracle_message": textField("With password_refused: the text with which Oracle explained its 401. The field message quotes this text. " +
			"Absent if Oracle gave no explanation."),
		"password_replaced": boolField("True if the directory shows that somebody has set a newer password than the stored one. " +
			"Absent if no password is stored."),
		"password_ended": boolField("True if the account is held, and the directory shows that its password has expired, must be changed or was " +
			"replaced. The path release skips such an account. Absent otherwise."),
		"password_unused": boolField("True if applications have read tokens in the last 35 days, but not the stored password. " +
			"Absent otherwise, as for a password that is still needed."),
		"password_retirement": textField("For an integration with a password and a signer, whether you can retire the password. The value is " +
			"needs_tokens, recently_read, tokens_unread, too_early (applications have not yet read only tokens for 35 days), possible, or " +
			"advised (retire the password instead of fixing it)."),
		"password_logins_may_have_ended": boolField("True if Oracle rejects a user without a signer, password_end_date is at most 30 days " +
			"away or has passed, and nothing points to another cause. Absent otherwise."),
	}
}

// responseOnlySchema returns the fields of a status that describe the response, and not the integration.
func responseOnlySchema() map[string]*framework.FieldSchema {
	return map[string]*framework.FieldSchema{
		"api_level": {Type: framework.TypeInt, Description: apiLevelHelp},
		"no_result": boolField("Only in the response to a check that you requested. True if the check did not verify a password or the token. A " +
			"warning says why."),
		"denial": textField("Why the lockout guard allowed no login, as a code such as held, operator_budget or refused_in_a_row. Present only " +
			"in the response to a check, release or rotation whose login was denied."),
	}
}

// rotationSchema returns the fields of a status that describe rotations.
func rotationSchema() map[string]*framework.FieldSchema {
	return map[string]*framework.FieldSchema{
		"rotation_phase":             textField("Phase of the rotation: idle, prepared, sent, unverified or unresolved."),
		"last_rotation_error":        textField("Why the last rotation failed: a code and an explanation. Absent if it succeeded."),
		"last_rotation_time":         timeField("When a rotation last made a new password current."),
		"next_rotation_time":         timeField("Time of the next automatic rotation. Absent if there is none."),
		"auto_rotate":                boolField("False while scheduled rotation is turned off for this integration. Absent otherwise."),
		"auto_rotate_available":      boolField("True if auto_rotate is false, and setting it to true would schedule a rotation. Absent otherwise."),
		"disable_automated_rotation": boolField("True while disable_automated_rotation in the policy stops a scheduled rotation. Absent otherwise."),
		"rotated": boolField("True in the response to a rotate or reconcile that has finished a rotation, which means that a login has verified " +
			"the new password. Absent otherwise."),
	}
}

// accessSchema returns the fields of a status that describe tokens and client secrets.
func accessSchema() map[string]*framework.FieldSchema {
	return map[string]*framework.FieldSchema{
		"access": textField("How applications log in: password, token or both. For a watched user, the value is none."),
		"token": mapField("The status of the integration's tokens, if it has a signer or a client secret. The map has state, severity, reason, " +
			"message, action, warnings, last_check_time, last_success_time and certificate_expiry_time."),
		"token_move_proved":         boolField("True if applications have read tokens, and no password, for the last 35 days. Absent otherwise."),
		"client_id":                 textField("ID of the OAuth client. Absent without a client secret."),
		"client_secret_set_time":    timeField("When the client secret was generated."),
		"client_secret_expiry_time": timeField("When the client secret reaches the policy's client_secret_max_age. Oracle does not expire the secret."),
		"failing_url": textField("URL of the identity domain that issues tokens for the client secret. Present only if the last " +
			"check got no usable response from that domain."),
	}
}

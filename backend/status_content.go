package backend

import (
	"time"

	"github.com/hashicorp/vault/sdk/framework"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/patch"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// statusContent returns the schema of a status response. The response omits times that are unknown.
func statusContent() map[string]*framework.FieldSchema {
	return map[string]*framework.FieldSchema{
		"state": textField("State of the integration: unresolved, locked, disabled, must_change, " +
			"expired, rejected, unverified, unreachable, limited, expiring, ok, unchecked or paused."),
		"severity":    textField("Severity of the state: critical, warning, unknown or ok."),
		"state_since": timeField("Start of the current state."),
		"event_seq":   int64Field("Number of the integration's last event."),
		"reason":      textField("Reason for the state, as a code."),
		"message":     textField(messageHelp),
		"action":      textField(actionHelp),
		"confidence": textField("How sure the state is, whether it is good or bad: confirmed (reported by Oracle), " +
			"inferred (from age and history) or none. A refused login is confirmed, because Oracle itself refused it."),
		"credential_version":   int64Field("Version of the stored password."),
		"password_set_time":    timeField("Time at which the password was set in Oracle."),
		"password_set_source":  textField("Source of password_set_time: operator, engine, directory or assumed."),
		"password_expiry_time": timeField("Time at which the password expires, calculated from its age. Absent if never."),
		"days_until_expiry":    int64Field("Whole days until password_expiry_time, rounded down."),
		"last_check_time":      timeField("Time of the last check."),
		"last_success_time":    timeField("Time of the last successful login."),
		"next_check_time":      timeField("Time of the next check. Absent while the engine waits for a person."),
		"consecutive_failures": int64Field("Checks in a row that got no usable answer from Oracle. " +
			"A refused login is an answer, so it sets this to 0 and is counted in refused_logins."),
		"modules": mapField("For each selected module: result, http_status and probe."),
		"excess_modules": {
			Type:        framework.TypeStringSlice,
			Description: "Modules that answer although they are not selected. Only after a check with least_privilege=true.",
		},
		"checklist":        mapField("Checklist for the handover of the user. Each item is pass, fail or unknown."),
		"held":             boolField("True while the lockout guard holds the engine's logins."),
		"held_since":       timeField("Start of the hold."),
		"held_until":       timeField("End of the hold. Absent while the engine waits for a person."),
		"password_refused": boolField("True if Oracle refused the last login with the stored password, whatever the state. Absent otherwise."),
		"password_replaced": boolField("True if the directory shows that somebody has set a newer password than the stored one. " +
			"Absent if no password is stored."),
		"refused_logins": int64Field("Failed logins of the engine in a row since the last successful one. Oracle locks an account after about five."),
		"directory_view": mapField("Last report of the directory: " +
			"observed_time, active, locked, expired, must_change, password_set_time, login_attempts and more. Unknown values are absent."),
		"attempts_left":         int64Field("Failed logins that remain before the account locks. Only if a directory counts them."),
		"foreign_failed_logins": int64Field("Failed logins of other clients, at the last check. Only if a directory counts them."),
		"rules": mapField("Password rules in use: " +
			"password_max_age and expiry_warning in seconds, lock_threshold, and the source of password_max_age (policy or directory). " +
			"max_age_enforced is false if the identity domain sets no expiry, and otherwise absent."),
		"rotation_phase":      textField("Phase of the rotation: idle, prepared, sent, unverified or unresolved."),
		"last_rotation_error": textField("Why the last rotation failed: a code and an explanation. Absent if it succeeded."),
		"last_rotation_time":  timeField("Time at which a rotation last made a new password current."),
		"next_rotation_time":  timeField("Time of the next automatic rotation. Absent if there is none."),
		"standby":             mapField("For a pair, the other account: its username and the same fields."),
		"warnings":            {Type: framework.TypeStringSlice, Description: "Warnings about the settings, and advice that is not in message."},
		"usage": mapField("Reads of this credential in the last 24 hours, counted by this process, and the last readers of " +
			"the password: password_reads_since, password_last_read_time, and password_readers with display_name, entity_id and time."),
		"username":     textField("Oracle user that applications get. For a pair, it is the current one."),
		"server_url":   textField("Address of the pod."),
		"owner":        textField("Person or team that is responsible for the integration."),
		"description":  textField("Purpose of the integration."),
		"directory":    textField("Name of the integration's directory."),
		"disabled":     boolField("True while the integration is disabled, and otherwise absent."),
		"paused_until": timeField("End of the pause of checks and rotations, whatever the state. Absent if they are not paused."),
		"auto_rotate":  boolField("False while the policy's schedule does not rotate the password, and otherwise absent."),
		"roles_change": mapField("Last change of the user's roles in the past 35 days, as a fusion directory shows it: " +
			"time, account, added and removed."),
		"password_invalidated": boolField("True if a login has proved that the removed passwords were replaced in Oracle, and no later change is known."),
		"former_usernames":     formerUsernamesField(),
		"audit_users": {
			Type: framework.TypeSlice,
			Description: "What the audit knows about the user, and then the standby: " +
				"username, password_max_age, password_set_time, password_set_source and password_held_since. " +
				"Where they apply: directory_limit, withdrawn_set_time, password_unverified and password_retired.",
		},
		"no_result": boolField("Only in the answer to a requested check: true if it left a password or the token unverified. A warning says why."),
		"rotated":   boolField("Only in the answer to a rotate or reconcile that has finished a rotation: true. A login has verified the new password."),
		"access":    textField("How applications log in: password, token or both."),
		"token": mapField("Access by tokens, if there is a signer: " +
			"state, severity, reason, message, action, warnings, last_check_time, last_success_time and certificate_expiry_time."),
	}
}

// status returns the response data for an integration's status.
func (b *backend) status(snapshot account.Snapshot, entry store.IntegrationEntry, now time.Time) map[string]any {
	shown, _ := account.StateAt(snapshot, now)
	data := accountStatus(snapshot, account.Judge(snapshot, now), entry.PasswordSetSource, now)
	data["event_seq"] = shown.Seq
	data["credential_version"] = snapshot.Integration.CredentialVersion
	cached, _ := b.cache.Cached(snapshot.Integration.Name)
	usage := usageAnswer(b.cache, snapshot.Integration.Name, now)
	addTimes(usage, map[string]time.Time{"password_reads_since": cached.ReadsSince})
	data["usage"] = usage
	if last := cached.Roles.LastChange; last != nil && now.Sub(last.Time) < account.UsageWindow {
		change := map[string]any{"time": clock.Stamp(last.Time), "account": last.Account}
		addLists(change, map[string][]string{"added": last.Added, "removed": last.Removed})
		data["roles_change"] = change
	}

	if b.cache.PasswordInvalidated(entry) {
		data["password_invalidated"] = true
	}

	addTimes(data, map[string]time.Time{"state_since": shown.Since})
	data["access"] = string(snapshot.Access())
	data["server_url"] = entry.ServerURL
	if snapshot.Token != nil {
		data["token"] = tokenStatus(snapshot, now)
	}
	if entry.Disabled {
		data["disabled"] = true
	}
	if until := snapshot.Integration.PausedUntil; now.Before(until) {
		data["paused_until"] = clock.Stamp(until)
	}
	if !snapshot.Integration.NoPassword {
		data["password_replaced"] = snapshot.ReplacedInOracle()
	}
	if entry.NoAutoRotate {
		data["auto_rotate"] = false
	}

	data["audit_users"] = userFactsAnswer(store.UserFacts(entry, snapshot))
	addLabels(data, entry)
	addRotation(data, snapshot, now)
	if snapshot.Standby != nil && entry.Standby != nil {
		other := *snapshot.Standby
		data["standby"] = accountStatus(other, account.Judge(other, now), entry.Standby.PasswordSetSource, now)
	}
	return data
}

// tokenStatus returns the part of a status that describes access by tokens.
func tokenStatus(s account.Snapshot, now time.Time) map[string]any {
	verdict := account.TokenVerdict(s, now)
	record := s.TokenRecord()
	data := map[string]any{
		"signer":   s.Token.Name,
		"state":    string(verdict.State),
		"severity": string(verdict.Severity),
		"reason":   string(verdict.Reason),
	}

	addAdvice(data, verdict.Advice)
	addTimes(data, map[string]time.Time{
		"last_check_time":         record.LastCheck,
		"last_success_time":       record.LastSuccess,
		"certificate_expiry_time": s.Token.Signer.CertificateEnds(),
	})
	return data
}

// accountStatus returns the status fields of one account.
func accountStatus(snapshot account.Snapshot, verdict account.Verdict, source string, now time.Time) map[string]any {
	record := snapshot.Current()
	hold := snapshot.Hold(now)
	set, byDirectory := snapshot.PasswordSet()
	if byDirectory {
		source = store.SetByDirectory
	}

	data := map[string]any{
		"state":                string(verdict.State),
		"severity":             string(verdict.Severity),
		"reason":               string(verdict.Reason),
		"confidence":           string(verdict.Confidence),
		"username":             snapshot.Integration.Username,
		"password_set_source":  source,
		"consecutive_failures": record.Failures,
		"modules":              modulesAnswer(record.Modules),
		"checklist":            checklistAnswer(account.ChecklistOf(snapshot)),
		"held":                 hold.Held,
		"refused_logins":       hold.Refused,
		"rules":                rulesAnswer(snapshot.Rules()),
	}

	addAdvice(data, verdict.Advice)
	if snapshot.Refusal().Refused {
		data["password_refused"] = true
	}

	addDirectory(data, snapshot)
	expiry := verdict.Expiry
	if snapshot.Integration.NoPassword {
		expiry = time.Time{} // without a password, verdict.Expiry is the expiry of the signer's certificate, shown under "token"
		delete(data, "password_set_source")
	}
	if !expiry.IsZero() {
		data["days_until_expiry"] = account.DaysUntil(expiry, now)
	}
	if record.ExcessProbed {
		data["excess_modules"] = moduleCodes(record.Excess)
	}

	addTimes(data, map[string]time.Time{
		"password_set_time":    set,
		"password_expiry_time": expiry,
		"last_check_time":      record.LastCheck,
		"last_success_time":    record.LastSuccess,
		"next_check_time":      nextCheck(snapshot, now),
		"held_since":           hold.Since,
		"held_until":           hold.Until,
	})

	return data
}

// nextCheck returns the time of the next check, or zero if the engine is waiting for an operator or an unfinished rotation.
func nextCheck(s account.Snapshot, now time.Time) time.Time {
	if action, at := s.Due(now); action == account.ActionCheck {
		return at
	}
	if s.Integration.Rotation.Open() && s.Standby == nil {
		return time.Time{}
	}
	return s.DueAt(now)
}

// The descriptions of the fields that addAdvice adds.
const (
	messageHelp = "The effect on applications, the cause and the next step, in about 45 words."
	actionHelp  = "The safest repair, as a command: change-password of the agent, or a vault command for bash or zsh. " +
		"The message says when to run it. Absent if no command helps."
	warningsHelp = "Advice that did not fit into message, and other commands that may help."
)

// addAdvice adds the fields message, action and warnings to data.
func addAdvice(data map[string]any, advice account.Advice) {
	data["message"] = advice.Message
	addTexts(data, map[string]string{"action": advice.Action})
	addLists(data, map[string][]string{"warnings": advice.Warnings})
}

// addRotation adds the rotation's phase, last error, warnings and times to data.
func addRotation(data map[string]any, s account.Snapshot, now time.Time) {
	r := s.Integration.Rotation
	data["rotation_phase"] = string(r.Phase)
	if r.Error != account.NoFailure {
		data["last_rotation_error"] = string(r.Error) + ": " + account.RotationErrorText(s.Integration)
	}

	warnings, _ := data["warnings"].([]string)
	if r.Method == account.MethodSelf {
		warnings = append(warnings, patch.SelfManagedWarning)
	}
	if r.Shared && r.Method != account.MethodNone {
		warnings = append(warnings, "not rotated: "+account.RefusedToRotate(s.Integration, account.SharedAccount))
	}
	if err := s.Integration.DirectoryForbids(); err != nil && !s.Integration.NoPassword {
		warnings = append(warnings, "not rotated: "+err.Error())
	}

	for _, warning := range []string{s.ScheduleWarning(now), s.RotationBlocked(now), s.PolicyWarning(), s.LifetimeWarning(now)} {
		if warning != "" {
			warnings = append(warnings, warning)
		}
	}

	if len(warnings) > 0 {
		data["warnings"] = warnings
	}
	addTimes(data, map[string]time.Time{"last_rotation_time": r.Last, "next_rotation_time": s.NextRotation(now)})
}

func modulesAnswer(findings []oracle.Finding) map[string]any {
	modules := map[string]any{}
	for _, f := range findings {
		modules[string(f.Module)] = map[string]any{
			"result":      string(f.Result),
			"http_status": f.HTTPStatus,
			"probe":       f.Probe,
		}
	}
	return modules
}

func checklistAnswer(list account.Checklist) map[string]any {
	return map[string]any{
		"account_active":     string(list.AccountActive),
		"role_assigned":      string(list.RoleAssigned),
		"rest_privilege":     string(list.RESTPrivilege),
		"api_tested":         string(list.APITested),
		"modules_accessible": string(list.ModulesAccessible),
		"base_url_confirmed": string(list.BaseURLConfirmed),
	}
}

func usageAnswer(cache *store.Cache, name string, now time.Time) map[string]any {
	report := cache.Usage(name, now)
	answer := map[string]any{
		"reads_24h":   report.Reads24h,
		"readers_24h": report.Readers24h,
		"since":       clock.Stamp(report.Since),
	}
	if !report.LastRead.IsZero() {
		answer["last_read_time"] = clock.Stamp(report.LastRead)
	}

	readers := []any{}
	for _, r := range cache.PasswordReaders(name) {
		readers = append(readers, map[string]any{
			"display_name": r.Name,
			"entity_id":    r.Entity,
			"time":         clock.Stamp(r.Time),
		})
	}

	if len(readers) > 0 {
		answer["password_readers"] = readers
		answer["password_last_read_time"] = readers[0].(map[string]any)["time"]
	}
	return answer
}

// addDirectory adds the result of the user's last directory lookup to data. Unknown values are omitted.
func addDirectory(data map[string]any, s account.Snapshot) {
	if left, known := s.Ledger.AttemptsLeft(); known {
		data["attempts_left"] = left
	}
	if others := s.Current().ForeignFailures; others != nil {
		data["foreign_failed_logins"] = *others
	}

	user, observed, found := s.UserStatus()
	if !found {
		return
	}

	report := map[string]any{"observed_time": clock.Stamp(observed)}
	for name, fact := range map[string]oracle.Fact{
		"found":         user.Found,
		"active":        user.Active,
		"locked":        user.Locked,
		"expired":       user.Expired,
		"must_change":   user.MustChange,
		"cannot_expire": user.CannotExpire,
	} {
		if fact != oracle.NotKnown {
			report[name] = fact == oracle.Yes
		}
	}

	addTimes(report, map[string]time.Time{"password_set_time": user.PasswordSet, "locked_since": user.LockedSince})
	if user.LockReason != oracle.LockReasonNotKnown {
		report["lock_reason"] = string(user.LockReason)
	}
	if user.LoginAttempts != nil {
		report["login_attempts"] = *user.LoginAttempts
	}
	if user.RolesKnown {
		report["roles"] = user.Roles
	}

	data["directory_view"] = report
}

func rulesAnswer(rules account.Rules) map[string]any {
	answer := map[string]any{
		"password_max_age": seconds(rules.MaxAge),
		"expiry_warning":   seconds(rules.Warning),
		"source":           "policy",
	}
	if rules.FromDirectory {
		answer["source"] = store.SetByDirectory
	}
	if rules.Unenforced {
		answer["max_age_enforced"] = false
	}
	if rules.LockAfter != nil {
		answer["lock_threshold"] = *rules.LockAfter
	}

	return answer
}

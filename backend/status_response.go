package backend

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/patch"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// status returns the response data for an integration's status.
func (b *backend) status(snapshot account.Snapshot, entry store.IntegrationEntry, now time.Time) map[string]any {
	// StateAt supplies the start of the state and the sequence number of its event. Its verdict has no advice, so wording.Explain supplies
	// the verdict.
	reported, _ := account.StateAt(snapshot, now)
	if snapshot.Unreadable != nil {
		return unreadableStatus(snapshot, entry, reported.Seq, now)
	}

	data := accountStatus(snapshot, wording.Explain(snapshot, now), entry.PasswordSetSource, now)
	data["event_seq"] = reported.Seq
	data["credential_version"] = snapshot.Integration.CredentialVersion
	data["access"] = string(snapshot.AccessKind())
	data["server_url"] = entry.ServerURL
	addTimes(data, map[string]time.Time{"state_since": reported.Since})

	cached, _ := b.cache.Integration(snapshot.Integration.Name)
	usage := usageAnswer(b.cache, snapshot.Integration.Name, now)
	addTimes(usage, map[string]time.Time{
		"password_reads_since": cached.ReadsRecordedSince,
		"token_reads_since":    snapshot.Usage.TokenReads.First,
		"token_last_read_time": snapshot.Usage.TokenReads.Last,
	})
	data["usage"] = usage

	// The remaining optional fields are added only if they apply to this integration.
	if last := cached.Roles.LastChange; last != nil && now.Sub(last.Time) < account.UsageWindow {
		change := map[string]any{"time": clock.Stamp(last.Time), "account": last.Username}
		addLists(change, map[string][]string{"added": last.Added, "removed": last.Removed})
		data["roles_change"] = change
	}
	if b.cache.OldPasswordsStillInvalid(entry) {
		data["password_invalidated"] = true
	}
	if entry.LastInvalidation.Result == account.ResultFailed && !entry.PasswordResetWaived {
		data["invalidation_failed"] = true
	}
	if snapshot.Token != nil {
		data["token"] = tokenStatus(snapshot, now)
	}
	if entry.Client != nil {
		addTexts(data, map[string]string{"client_id": entry.Username, "failing_url": snapshot.UnreachableDomainURL()})
		addTimes(data, map[string]time.Time{
			"client_secret_set_time":    entry.Client.SetTime,
			"client_secret_expiry_time": snapshot.ClientSecretExpiry().Expiry,
		})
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
	if snapshot.RotatesIfTurnedOn(now) {
		data["auto_rotate_available"] = true
	}
	if snapshot.Frozen() {
		data["disable_automated_rotation"] = true
	}

	data["audit_users"] = userFactsAnswer(store.UserFacts(entry, snapshot))
	addDescriptiveFields(data, entry)
	addMoveToTokens(data, snapshot, now)
	addRotation(data, snapshot, now)
	if !snapshot.Integration.NoPassword && b.cache.HadUnsafeReplicas(snapshot.Integration.Name, now) {
		warnings, _ := data["warnings"].([]string)
		data["warnings"] = append(warnings, unsafeReplicasWarning)
	}

	if snapshot.Standby != nil && entry.Standby != nil {
		standby := *snapshot.Standby
		data["standby"] = accountStatus(standby, wording.Explain(standby, now), entry.Standby.PasswordSetSource, now)
	}
	return data
}

const unsafeReplicasWarning = "in the last day, more than three proxies or clients sent this password at the same time, so they can lock the " +
	"account when it expires or changes. Give the integration a signer, so that they use tokens"

// addMoveToTokens adds the fields that say how far applications have moved from the password to tokens.
func addMoveToTokens(data map[string]any, s account.Snapshot, now time.Time) {
	if s.AccessKind() == account.AccessBoth {
		data["password_retirement"] = string(s.RetirementReadiness(now))
	}
	if s.PasswordUnused(now) {
		data["password_unused"] = true
	}
	if s.MoveProved(now) {
		data["token_move_proved"] = true
	}
	if s.PasswordLoginsMayHaveEnded(now) {
		data["password_logins_may_have_ended"] = true
	}
}

// tokenStatus returns the part of a status that describes access by tokens.
func tokenStatus(s account.Snapshot, now time.Time) map[string]any {
	verdict := wording.ExplainToken(s, now)
	record := s.TokenRecord()
	data := map[string]any{
		"signer":   s.Token.SignerName,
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
func accountStatus(snapshot account.Snapshot, verdict wording.ExplainedVerdict, setSource string, now time.Time) map[string]any {
	checkResults := snapshot.EffectiveRecord()
	hold := snapshot.Hold(now)
	setTime, byDirectory := snapshot.PasswordSet()
	if byDirectory {
		setSource = store.SetByDirectory
	}

	data := map[string]any{
		"state":                string(verdict.State),
		"severity":             string(verdict.Severity),
		"reason":               string(verdict.Reason),
		"confidence":           string(verdict.Confidence),
		"username":             snapshot.Integration.Username,
		"password_set_source":  setSource,
		"consecutive_failures": checkResults.InconclusiveCheckCount,
		"modules":              modulesAnswer(checkResults.Modules),
		"checklist":            checklistAnswer(account.UserSetupChecklistOf(snapshot)),
		"held":                 hold.Held,
		"refused_logins":       hold.RefusedLogins,
		"rules":                rulesAnswer(snapshot.ExpiryAndLockRules()),
	}
	addAdvice(data, verdict.Advice)
	if snapshot.Refusal().StoredPasswordRefused {
		data["password_refused"] = true
		addTexts(data, map[string]string{"oracle_message": snapshot.OracleRefusalText()})
	}
	if snapshot.StillRefusedAfterRelease() {
		data["release_refused"] = true
	}
	if snapshot.HeldWithEndedPassword(now) {
		data["password_ended"] = true
	}
	if checkResults.ExcessProbed {
		data["excess_modules"] = moduleCodes(checkResults.ExcessModules)
	}
	addLookupResult(data, snapshot)

	expiry := verdict.Expiry
	if snapshot.Integration.OnlyTokens() {
		expiry = time.Time{} // without a password, verdict.Expiry is the expiry of the signer's certificate, shown under "token"
	}
	if snapshot.Integration.OnlyTokens() || setSource == "" {
		delete(data, "password_set_source")
	}
	if snapshot.ExpiryUnknown(now) {
		data["password_expiry_unknown"] = true
	}
	if snapshot.OnlyDirectoryPasswordExpiring(verdict.Verdict) {
		data["directory_password_expiring"] = true
	}
	if !expiry.IsZero() {
		data["days_until_expiry"] = account.DaysUntil(expiry, now)
	}

	addTimes(data, map[string]time.Time{
		"password_set_time":    setTime,
		"password_expiry_time": expiry,
		"last_check_time":      checkResults.LastCheck,
		"last_success_time":    checkResults.LastSuccess,
		"next_check_time":      nextCheck(snapshot, now),
		"held_since":           hold.FirstFailedLoginAt,
		"held_until":           hold.Until,
	})

	return data
}

// nextCheck returns the time of the next check, or zero if the engine is waiting for an operator or an unfinished rotation.
func nextCheck(s account.Snapshot, now time.Time) time.Time {
	if action, at := s.NextSweepAction(now); action == account.ActionCheck {
		return at
	}
	if s.Integration.Rotation.MayHaveChangedPassword() && s.Standby == nil {
		return time.Time{}
	}
	return s.CheckDueAt(now)
}

// addRotation adds the rotation's phase, last error, warnings and times to data.
func addRotation(data map[string]any, s account.Snapshot, now time.Time) {
	r := s.Integration.Rotation
	data["rotation_phase"] = string(r.Phase)
	if r.Error != account.NoFailure {
		data["last_rotation_error"] = string(r.Error) + ": " + wording.WithDetail(wording.RotationFailureText(s, r.Error, now), r.Detail)
	}

	// The rotation's warnings follow those that addAdvice has added.
	warnings, _ := data["warnings"].([]string)
	if r.Method == account.MethodSelf {
		warnings = append(warnings, patch.SelfManagedWarning)
	}
	canSetPassword := r.Method != account.MethodNone
	if r.UserSharedWithDirectory && canSetPassword { // the integration's user is also the login of a directory
		warnings = append(warnings, "not rotated: "+wording.RotationNotStartedText(s.Integration, account.SharedAccount))
	}
	if err := s.Integration.DirectoryPermissionError(); err != nil && !s.Integration.NoPassword {
		warnings = append(warnings, "not rotated: "+err.Error())
	}
	for _, warning := range []string{
		wording.ScheduleWarning(s, now), wording.RefusalBlocksRotationWarning(s, now),
		wording.UnreadDomainPolicyWarning(s), wording.LifetimeOverrideWarning(s, now),
	} {
		if warning != "" {
			warnings = append(warnings, warning)
		}
	}
	addLists(data, map[string][]string{"warnings": warnings})

	addTimes(data, map[string]time.Time{"last_rotation_time": r.LastRotatedAt, "next_rotation_time": s.NextRotation(now)})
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

func checklistAnswer(list account.UserSetupChecklist) map[string]any {
	return map[string]any{
		"account_active":     string(list.AccountActive),
		"role_assigned":      string(list.RoleAssigned),
		"rest_privilege":     string(list.RESTPrivilege),
		"api_tested":         string(list.APITested),
		"modules_accessible": string(list.ModulesAccessible),
		"base_url_confirmed": string(list.BaseURLConfirmed),
	}
}

// usageAnswer returns the counts of an integration's reads, and the last readers of its password.
func usageAnswer(cache *store.Cache, name string, now time.Time) map[string]any {
	report := cache.SecretReadStats(name, now)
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
			"entity_id":    r.EntityID,
			"time":         clock.Stamp(r.LastReadAt),
		})
	}
	if len(readers) > 0 {
		answer["password_readers"] = readers
		answer["password_last_read_time"] = readers[0].(map[string]any)["time"]
	}
	return answer
}

// addLookupResult adds the result of the user's last directory lookup to data. Unknown values are omitted.
func addLookupResult(data map[string]any, s account.Snapshot) {
	if left, known := s.Ledger.AttemptsBeforeLockout(); known {
		data["attempts_left"] = left
	}
	if foreign := s.EffectiveRecord().ForeignFailures; foreign != nil {
		data["foreign_failed_logins"] = *foreign
	}

	user, observed, found := s.UserStatus()
	if !found {
		return
	}

	view := map[string]any{"observed_time": clock.Stamp(observed)}
	for name, fact := range map[string]oracle.Tristate{
		"found":         user.Found,
		"active":        user.Active,
		"locked":        user.Locked,
		"expired":       user.Expired,
		"must_change":   user.MustChange,
		"cannot_expire": user.CannotExpire,
	} {
		if fact != oracle.NotKnown {
			view[name] = fact == oracle.Yes
		}
	}
	addTimes(view, map[string]time.Time{"password_set_time": user.PasswordSetAt, "locked_since": user.LockedSince})
	if user.LockReason != oracle.LockReasonNotKnown {
		view["lock_reason"] = string(user.LockReason)
	}
	if user.FailedLoginCount != nil {
		view["login_attempts"] = *user.FailedLoginCount
	}
	if user.RolesKnown {
		view["roles"] = user.Roles
	}

	data["directory_view"] = view
}

func rulesAnswer(rules account.ExpiryAndLockRules) map[string]any {
	answer := map[string]any{
		"password_max_age": seconds(rules.MaxAge),
		"expiry_warning":   seconds(rules.ExpiryWarningPeriod),
		"source":           "policy",
	}
	if rules.MaxAgeFromDirectory {
		answer["source"] = store.SetByDirectory
	}
	if rules.MaxAgeUnenforced {
		answer["max_age_enforced"] = false
	}
	if rules.LockAfter != nil {
		answer["lock_threshold"] = *rules.LockAfter
	}

	return answer
}

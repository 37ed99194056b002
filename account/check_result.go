package account

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// A RecordUpdate describes an update to an integration's Record, and the history event that goes with it.
type RecordUpdate struct {
	At          time.Time
	Kind        EventKind
	Actor       string
	ActorEntity Entity // set by the store
	// RotationResult and Username are set for a rotation: how it ended, and whose password it rotated.
	RotationResult AuditResult
	Username       string
	// ForceEvent forces a history event, even if the visible status stays the same.
	ForceEvent bool
	// AcceptedAt is the time of a successful login with the stored password, or zero if there was none.
	AcceptedAt time.Time
	Decide     func(Snapshot) Record
}

// RecordAfterLookup returns the record after a check that looked the user up in the directory, but did not log in. It does not update the
// verdict.
func RecordAfterLookup(s Snapshot, verification Verification, now time.Time) Record {
	r := s.EffectiveRecord()
	r.ForeignFailures = foreignFailuresIn(verification)
	r.DirectoryAnswerMissing = directoryAnswerMissing(s, verification)
	r = r.withoutContradictedLogin(verification.Ledger)
	if !s.NextCheckSlot(now).After(now) {
		r = r.withNextCheckSlot(s, now)
	}
	return r
}

// withoutContradictedLogin drops an accepted login from the record if the directory has since shown a problem or another password.
func (r Record) withoutContradictedLogin(l lockout.Ledger) Record {
	status, fresh := l.FreshStatus()
	contradicted := fresh && (lockout.HasProblem(status) || l.PasswordDateChanged(status))
	if r.LastLoginResult == LoginAccepted && contradicted {
		r.LastLoginResult = LoginNever
		r.Modules = nil
	}
	return r
}

// WithCheckDueNow returns s with a check due at once, because a lookup has shown a change. It also ends the wait after a refused token,
// unless the only change is a higher count of failed logins, which the refused token itself may have caused.
func WithCheckDueNow(s Snapshot, change LookupChange, now time.Time) Snapshot {
	if s.TokenRecord().LastLoginResult == LoginRefused && !change.OnlyMoreFailedLogins() {
		token := *s.Token
		token.Record.TokenRetryAt = now
		s.Token = &token
	}

	s.Record = s.storedRecordForSubject()
	s.Record.NextCheckSlot = now
	s.Record.CheckScheduleKey = s.Policy.CheckScheduleKey()
	return s
}

// RecordAfterNonCheckLogin returns the record after Oracle accepted the stored password outside a check. This happens when the engine logs
// in to verify a write, but then discards the write. A check of the modules becomes due at once. The verdict is not updated.
func RecordAfterNonCheckLogin(s Snapshot, now time.Time) Record {
	r := s.EffectiveRecord().withLoginResult(LoginAccepted)
	r.LastSuccess = now
	r.HadCheckGap = false

	r.NextCheckSlot = now
	r.SlotComputedAt = now
	r.CheckScheduleKey = s.Policy.CheckScheduleKey()
	return r
}

// directoryAnswerMissing reports whether the integration has a directory that was skipped or did not answer during this check.
func directoryAnswerMissing(s Snapshot, verification Verification) bool {
	return s.Integration.Directory != "" && !verification.DirectoryAnswered
}

// withNextCheckSlot returns the record of a check at the given time, with the time of the next one.
func (r Record) withNextCheckSlot(s Snapshot, now time.Time) Record {
	r.HadCheckGap = r.hasCheckGap(now)
	r.SlotComputedAt = now
	r.CheckScheduleKey = s.Policy.CheckScheduleKey()
	r.NextCheckSlot = s.checkSlotAfter(now)
	return r
}

// foreignFailuresIn returns the number of failed logins by other clients, or nil if no directory counts them. An accepted login resets
// Oracle's count, so in that case it uses the count from before the login.
func foreignFailuresIn(verification Verification) *int {
	observation := verification.Ledger.Observation
	if !verification.DirectoryAnswered || observation == nil || observation.Status.FailedLoginCount == nil {
		return nil
	}
	n := max(verification.ForeignFailures, verification.Ledger.ForeignFailures())
	return &n
}

// RecordAfterCheck returns the integration's record, updated with the results of a check. It does not update the verdict.
func RecordAfterCheck(s Snapshot, verification Verification, leastPrivilege bool, now time.Time) Record {
	r := s.EffectiveRecord().withNextCheckSlot(s, now)
	r.LastCheck = now
	r.FailedAtDomain = false // the record may be from a time when the integration had only tokens
	r.ForeignFailures = foreignFailuresIn(verification)
	r.DirectoryAnswerMissing = directoryAnswerMissing(s, verification)

	switch f := verification.Findings; f.Login {
	case oracle.LoginAccepted:
		r = r.withAccepted(s.Integration, f, leastPrivilege, now)
		r.HadCheckGap = false

	case oracle.LoginRefused:
		r = r.withLoginResult(LoginRefused)
		r.TokenAlsoRefused = s.tokenRefusalMayConcernUser()
		r.Modules = nil
		r.ExcessModules = nil
		r.ExcessProbed = false

	case oracle.LoginUnanswered, oracle.LoginUnproved:
		r = r.withoutContradictedLogin(verification.Ledger).afterInconclusiveCheck(s.Integration, f)
	}
	return r
}

// unverifiedLoginReason returns the reason why a check could not verify the login. If the pod has none of the selected modules, the reason is
// ReasonNoOracleAPI, which a retry cannot fix.
func unverifiedLoginReason(f oracle.SurveyResult, selected []oracle.Finding) Reason {
	switch {
	case len(selected) == 0:
		return UnreachableReasonOf(f.Cause.Outcome)
	case slices.ContainsFunc(selected, func(m oracle.Finding) bool { return m.Result != oracle.Missing }):
		return ReasonUnexpectedContent
	}
	return ReasonNoOracleAPI
}

// splitFindings separates the findings for selected modules from the rest.
func splitFindings(i Integration, all []oracle.Finding) (selected, excess []oracle.Finding) {
	for _, f := range all {
		if slices.Contains(i.Modules, f.Module) {
			selected = append(selected, f)
		} else {
			excess = append(excess, f)
		}
	}
	return selected, excess
}

func accessibleModules(findings []oracle.Finding) []oracle.Module {
	var modules []oracle.Module
	for _, f := range findings {
		if f.Result == oracle.Accessible || f.Result == oracle.Empty {
			modules = append(modules, f.Module)
		}
	}
	return modules
}

// unverifiedRecord returns the record for a password stored without a login. The first check is due at its scheduled time and not at once,
// because the operator may have wanted to avoid a login now.
func unverifiedRecord(s Snapshot, now time.Time) Record {
	r := s.EffectiveRecord()
	return Record{
		Subject:          s.Integration.Subject(),
		ReportedState:    r.ReportedState,
		SlotComputedAt:   now,
		CheckScheduleKey: s.Policy.CheckScheduleKey(),
		NextCheckSlot:    s.Policy.NextCheckSlot(s.Integration.Name, now),
	}
}

// AfterUnverifiedWrite returns the snapshot of an account after a write that changed the login, but was stored without verifying it.
// newPassword is empty if the password is the same as before.
func AfterUnverifiedWrite(before, after Snapshot, newPassword lockout.Fingerprint, now time.Time) Snapshot {
	old := before.EffectiveRecord()
	sameAccount := before.Integration.ID == after.Integration.ID &&
		before.Integration.Account() == after.Integration.Account()
	after.Record = unverifiedRecord(after, now)

	switch {
	case newPassword != "":
		// The stored ledger is updated only after the write is committed. Update this copy, so that the record shows at once if Oracle
		// has refused this password before.
		after.Ledger = after.Ledger.AfterPasswordWrite(newPassword, after.Policy.Limits, now)
		after.Record = after.EffectiveRecord()

		// A new password does not end an outage of the pod, so keep the failed checks on record.
		if sameAccount && old.InconclusiveCheckCount > 0 {
			after.Record.LastCheck = old.LastCheck
			after.Record.InconclusiveCheckCount = old.InconclusiveCheckCount
			after.Record.FailureReason = old.FailureReason
			after.Record.FailureDetail = old.FailureDetail
		}

	case sameAccount && before.Refusal().StoredPasswordRefused:
		// The password is unchanged, so keep Oracle's refusal of it on record, with the facts that explain the refusal.
		after.Record = after.Record.withLoginOf(old)
		after.Record.HadCheckGap = old.hasCheckGap(now)
	}
	return after
}

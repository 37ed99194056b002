package account

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// A RecordUpdate describes an update to an integration's Record, and the history event that goes with it.
type RecordUpdate struct {
	At     time.Time
	Kind   EventKind
	Actor  string
	Entity Entity // set by the store
	// Result and Account are set for a rotation: how it ended, and whose password it rotated.
	Result  AuditResult
	Account string
	// Always forces a history event, even if the visible status stays the same.
	Always bool
	// AcceptedAt is the time of a successful login with the stored password, or zero if there was none.
	AcceptedAt time.Time
	Decide     func(Snapshot) Record
}

// RecordAfterLookup returns the record after a check that only queried the directory. It does not update the verdict.
func RecordAfterLookup(s Snapshot, verification Verification, now time.Time) Record {
	r := s.EffectiveRecord()
	r.ForeignFailures = foreignFailuresIn(verification)
	r.DirectorySilent = directorySilent(s, verification)
	r = r.withoutContradicted(verification.Ledger)
	if !s.NextSlot(now).After(now) {
		r = r.withNextSlot(s, now)
	}
	return r
}

// withoutContradicted drops an accepted login from the record if the directory has since shown a problem or another password.
func (r Record) withoutContradicted(l lockout.Ledger) Record {
	status, fresh := l.FreshStatus()
	contradicted := fresh && (lockout.HasProblem(status) || l.PasswordDateChanged(status))
	if r.Login == LoginAccepted && contradicted {
		r.Login = LoginNever
		r.Modules = nil
	}
	return r
}

// CheckDue returns s with a check due at once, because a lookup has shown a change. That ends the wait after a refused token, unless only
// the count of failed logins has grown, to which that token may have added.
func CheckDue(s Snapshot, change LookupChange, now time.Time) Snapshot {
	if s.TokenRecord().Login == LoginRefused && !change.OnlyFailures() {
		token := *s.Token
		token.Record.RetryAt = now
		s.Token = &token
	}

	s.Record = s.storedRecord()
	s.Record.Slot = now
	s.Record.SlotKey = s.Policy.ScheduleKey()
	return s
}

// AcceptedElsewhere returns the record after Oracle accepted the stored password outside a check. This happens when the engine logs in to
// verify a write, but then discards the write. A check of the modules becomes due at once. The verdict is not updated.
func AcceptedElsewhere(s Snapshot, now time.Time) Record {
	r := s.EffectiveRecord().withAnswer(LoginAccepted)
	r.LastSuccess = now
	r.HadCheckGap = false

	r.Slot = now
	r.SlotBase = now
	r.SlotKey = s.Policy.ScheduleKey()
	return r
}

// directorySilent reports whether the integration has a directory that was skipped or did not answer during this check.
func directorySilent(s Snapshot, verification Verification) bool {
	return s.Integration.Directory != "" && !verification.DirectoryAnswered
}

// withNextSlot returns the record of a check at the given time, with the time of the next one.
func (r Record) withNextSlot(s Snapshot, now time.Time) Record {
	r.HadCheckGap = r.interruptedAt(now)
	r.SlotBase = now
	r.SlotKey = s.Policy.ScheduleKey()
	r.Slot = s.Policy.NextSlot(s.Integration.Name, now)
	return r
}

// foreignFailuresIn returns the number of failed logins by other clients, or nil if no directory counts them. An accepted login resets
// Oracle's count, so in that case it uses the count from before the login.
func foreignFailuresIn(verification Verification) *int {
	observation := verification.Ledger.Observation
	if !verification.DirectoryAnswered || observation == nil || observation.Status.LoginAttempts == nil {
		return nil
	}
	n := max(verification.Foreign, verification.Ledger.ForeignFailures())
	return &n
}

// RecordAfterCheck returns the integration's record, updated with the results of a check. It does not update the verdict.
func RecordAfterCheck(s Snapshot, verification Verification, leastPrivilege bool, now time.Time) Record {
	r := s.EffectiveRecord().withNextSlot(s, now)
	r.LastCheck = now
	r.AtDomain = false // the record may be from a time when the integration had only tokens
	r.ForeignFailures = foreignFailuresIn(verification)
	r.DirectorySilent = directorySilent(s, verification)

	switch f := verification.Findings; f.Login {
	case oracle.LoginAccepted:
		r = r.withAccepted(s.Integration, f, leastPrivilege, now)
		r.HadCheckGap = false

	case oracle.LoginRefused:
		r = r.withAnswer(LoginRefused)
		r.UserRefused = s.tokensPointToUser()
		r.Modules = nil
		r.Excess = nil
		r.ExcessProbed = false

	case oracle.LoginUnanswered, oracle.LoginUnproved:
		r = r.withoutContradicted(verification.Ledger).withFailure(s.Integration, f)
	}
	return r
}

// causeOf returns the reason why a check could not verify the login. If the pod has none of the selected modules, the reason is
// ReasonNoOracleAPI, which a retry cannot fix.
func causeOf(f oracle.SurveyResult, selected []oracle.Finding) Reason {
	switch {
	case len(selected) == 0:
		return ReasonOf(f.Cause.Outcome)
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

// neverVerified returns the record for a password stored without a login. The first check waits for the schedule, because the
// operator may have wanted to avoid a login now.
func neverVerified(s Snapshot, now time.Time) Record {
	r := s.EffectiveRecord()
	return Record{
		Subject:  s.Integration.Subject(),
		Reported: r.Reported,
		SlotBase: now,
		SlotKey:  s.Policy.ScheduleKey(),
		Slot:     s.Policy.NextSlot(s.Integration.Name, now),
	}
}

// StoredUnverified returns the snapshot of an account after a write that needed a login but sent none. newPassword is empty if the
// password is the same as before.
func StoredUnverified(before, after Snapshot, newPassword lockout.Fingerprint, now time.Time) Snapshot {
	old := before.EffectiveRecord()
	sameAccount := before.Integration.ID == after.Integration.ID &&
		before.Integration.Account() == after.Integration.Account()
	after.Record = neverVerified(after, now)

	switch {
	case newPassword != "":
		// The stored ledger is updated only after the write is committed. Update this copy, so that the record shows at once if Oracle
		// has refused this password before.
		after.Ledger = after.Ledger.AfterPasswordWrite(newPassword, after.Policy.Limits, now)
		after.Record = after.EffectiveRecord()

		// A new password ends no outage.
		if sameAccount && old.Failures > 0 {
			after.Record.LastCheck = old.LastCheck
			after.Record.Failures = old.Failures
			after.Record.Cause = old.Cause
			after.Record.CauseDetail = old.CauseDetail
		}

	case sameAccount && before.Refusal().Refused:
		// The password is the same, so its refusal still holds, and so do the facts that explain it.
		after.Record = after.Record.withLoginOf(old)
		after.Record.HadCheckGap = old.interruptedAt(now)
	}
	return after
}

package account

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// A Change describes an update to an integration's Record, and the history event that goes with it.
type Change struct {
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
	r := s.Current()
	r.ForeignFailures = foreignAfter(verification)
	r.DirectorySilent = silent(s, verification)
	r = r.withoutContradicted(verification.Ledger)
	if !s.NextSlot(now).After(now) {
		r = r.scheduled(s, now)
	}
	return r
}

// withoutContradicted drops an accepted login from the record if the directory has since shown a problem or another password.
func (r Record) withoutContradicted(l lockout.Ledger) Record {
	status, fresh := l.Evidence()
	contradicted := fresh && (lockout.HasProblem(status) || l.PasswordDateChanged(status))
	if r.Login == LoginAccepted && contradicted {
		r.Login = LoginNever
		r.Modules = nil
	}
	return r
}

// CheckDue returns the record with a check due at once.
func CheckDue(s Snapshot, now time.Time) Record {
	r := s.own()
	r.Slot = now
	r.SlotKey = s.Policy.ScheduleKey()
	return r
}

// AcceptedElsewhere returns the record after Oracle accepted the stored password outside a check. This happens when the engine logs in to
// verify a write, but then discards the write. A check of the modules becomes due at once. The verdict is not updated.
func AcceptedElsewhere(s Snapshot, now time.Time) Record {
	r := s.Current()
	r.Login = LoginAccepted
	r.LastSuccess = now
	r.Failures = 0
	r.Cause = ""
	r.CauseDetail = ""
	r.Slot = now
	r.SlotBase = now
	r.SlotKey = s.Policy.ScheduleKey()
	r.Interrupted = false
	return r
}

// silent reports whether the integration has a directory that was skipped or did not answer during this check.
func silent(s Snapshot, verification Verification) bool {
	return s.Integration.Directory != "" && !verification.DirectoryAnswered
}

// scheduled returns the record of a check at the given time, with the time of the next one.
func (r Record) scheduled(s Snapshot, now time.Time) Record {
	r.Interrupted = r.interruptedAt(now)
	r.SlotBase = now
	r.SlotKey = s.Policy.ScheduleKey()
	r.Slot = s.Policy.NextSlot(s.Integration.Name, now)
	return r
}

// foreignAfter returns the number of failed logins by other clients, or nil if no directory counts them. An accepted login resets
// Oracle's count, so in that case it uses the count from before the login.
func foreignAfter(verification Verification) *int {
	observation := verification.Ledger.Observation
	if !verification.DirectoryAnswered || observation == nil || observation.Status.LoginAttempts == nil {
		return nil
	}
	n := max(verification.Foreign, verification.Ledger.ForeignFailures())
	return &n
}

// Checked returns the integration's record, updated with the results of a check. It does not update the verdict.
func Checked(s Snapshot, verification Verification, leastPrivilege bool, now time.Time) Record {
	r := s.Current().scheduled(s, now)
	f := verification.Findings
	r.LastCheck = now
	r.ForeignFailures = foreignAfter(verification)
	r.DirectorySilent = silent(s, verification)
	selected, excess := split(s.Integration, f.Modules)
	switch f.Login {
	case oracle.LoginAccepted:
		r.Login = LoginAccepted
		r.LastSuccess = now
		r.Modules = selected
		r.Interrupted = false
		r.Failures = 0
		r.Cause = ""
		r.CauseDetail = ""
		r.Excess = accessibleModules(excess)
		r.ExcessProbed = leastPrivilege
	case oracle.LoginRefused:
		r.Login = LoginRefused
		r.Modules = nil
		r.UserRefused = s.userRefused()
		r.Excess = nil
		r.ExcessProbed = false
		r.Failures = 0
		r.Cause = ""
		r.CauseDetail = ""
	case oracle.LoginUnanswered, oracle.LoginUnproved:
		r = r.withoutContradicted(verification.Ledger)
		r.Failures++
		r.Cause = causeOf(f, selected)
		r.CauseDetail = CauseText(f)
	}

	return r
}

// causeOf returns the reason why a check could not verify the login. If the pod has none of the selected modules, the reason is
// ReasonNoOracleAPI, which a retry cannot fix.
func causeOf(f oracle.Findings, selected []oracle.Finding) Reason {
	if len(selected) > 0 {
		for _, finding := range selected {
			if finding.Result != oracle.Missing {
				return ReasonUnexpected
			}
		}
		return ReasonNoOracleAPI
	}
	return reasonOf(f.Cause.Outcome)
}

// split separates the findings for selected modules from the rest.
func split(i Integration, all []oracle.Finding) (selected, excess []oracle.Finding) {
	chosen := map[oracle.Module]bool{}
	for _, m := range i.Modules {
		chosen[m] = true
	}

	for _, f := range all {
		if chosen[f.Module] {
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
	r := s.Current()
	return Record{
		Of:       s.Integration.Subject(),
		Reported: r.Reported,
		SlotBase: now,
		SlotKey:  s.Policy.ScheduleKey(),
		Slot:     s.Policy.NextSlot(s.Integration.Name, now),
	}
}

// StoredUnverified returns the snapshot of an account after a write that needed a login but sent none. newPassword is empty if the
// password is the same as before. A refusal then still holds, and so do the facts that explain it. A new password ends no outage.
func StoredUnverified(before, after Snapshot, newPassword lockout.Fingerprint, now time.Time) Snapshot {
	after.Record = neverVerified(after, now)
	sameAccount := before.Integration.ID == after.Integration.ID && before.Integration.Account() == after.Integration.Account()
	switch {
	case newPassword != "": // the stored ledger learns of it only after the write's event
		after.Ledger = after.Ledger.PasswordWritten(newPassword, after.Policy.Limits, now)
		after.Record = after.Current()
		if old := before.Current(); sameAccount && old.Failures > 0 {
			after.Record.LastCheck = old.LastCheck
			after.Record.Failures = old.Failures
			after.Record.Cause = old.Cause
			after.Record.CauseDetail = old.CauseDetail
		}
	case sameAccount && before.Refusal().Refused:
		r := &after.Record
		old := before.Current()
		r.Login = old.Login
		r.LastCheck = old.LastCheck
		r.LastSuccess = old.LastSuccess
		r.UserRefused = old.UserRefused
		r.Interrupted = old.interruptedAt(now)
	}

	return after
}

package account

import (
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// Snapshot is everything a decision about an integration needs.
type Snapshot struct {
	Integration Integration
	Policy      Policy
	Record      Record
	Ledger      Ledger
	// Standby is the other account of a pair; nil: there is none.
	Standby *Snapshot
	// Token is access by signed tokens, beside a password or in place of one; nil: there is none.
	Token       *TokenAccess
	HostAllowed bool
	// ConfigModified is when the mount's settings last changed.
	ConfigModified time.Time
	PasswordsEnd   time.Time // when Oracle ends password logins, as the settings have it; zero: never

	Violations        []string // rules that the stored entry breaks, each a sentence with the next step
	Usage             Usage
	DirectoryPassword PasswordAge // of the own user of a fusion directory
	// PodLogin is when any integration last logged in to this pod by password.
	PodLogin time.Time
	Mount    string // the mount's path with its slash, for commands in messages
}

// Usage is when applications last asked for the password and for a token.
type Usage struct{ Password, Token time.Time }

// UsageWindow is how long a credential counts as in use after a read. It covers monthly jobs.
const UsageWindow = 35 * Day

func inUse(read, now time.Time) bool { return !read.IsZero() && now.Before(read.Add(UsageWindow)) }

// Current gives the record as far as it speaks of what is stored. A process that died between two writes
// leaves a record of the password before, of which only the events' count and the schedule still hold; or
// a refusal that the guard has counted and the record does not know.
func (s Snapshot) Current() Record {
	r := s.own()
	if s.Integration.NoPassword {
		return s.tokenRecordOver(r)
	}
	// An accepted login clears the ledger, so that a refusal in it is later than any: no clock is asked.
	if at, refused := s.Ledger.refusalOf(s.Integration.Subject()); refused && r.Login != LoginRefused {
		r.Login, r.LastCheck, r.Modules, r.Failures, r.Cause = LoginRefused, at, nil, 0, ""
	}
	return r
}

// Scheduled is the stored record after a check by token: the next check is scheduled, if this one was due.
func (s Snapshot) Scheduled(now time.Time) Record {
	r := s.own()
	if !s.NextSlot(now).After(now) {
		r = r.scheduled(s, now)
	}
	return r
}

// own is the stored record as far as it speaks of what is stored.
func (s Snapshot) own() Record {
	r := s.Record
	if r.Of != s.Integration.Subject() {
		r = Record{Of: s.Integration.Subject()}
		if s.Record.Of.IntegrationID == s.Integration.ID {
			r.Slot, r.SlotBase, r.SlotKey, r.Reported = s.Record.Slot, s.Record.SlotBase, s.Record.SlotKey, s.Record.Reported
		}
		if at := s.Integration.BecameCurrent; s.Integration.Rotation.LoggedIn && !at.IsZero() {
			r.Slot, r.SlotBase, r.SlotKey = at, at, s.Policy.ScheduleKey() // it was verified; what the modules answer is due
		}
	}
	return r
}

// NextSlot is the stored next check, or, when the policy's schedule is another one by now, the one that
// the new schedule gives. What a clock stored that was ahead is due at once.
func (s Snapshot) NextSlot(now time.Time) time.Time {
	r := s.Current()
	base := r.SlotBase
	if base.IsZero() {
		base = s.Integration.Modified
	}
	if base.After(now.Add(clock.MaxStep)) {
		return now
	}
	if r.SlotKey == s.Policy.ScheduleKey() && !r.Slot.IsZero() {
		return r.Slot
	}
	return s.Policy.NextSlot(s.Integration.Name, base)
}

// DueAt is when the next scheduled check runs, of the password or with a token. Zero: not before a person acts.
func (s Snapshot) DueAt(now time.Time) time.Time {
	password, token := s.PasswordDueAt(now), s.TokenDueAt(now)
	if password.IsZero() || !token.IsZero() && token.Before(password) {
		return token
	}
	return password
}

// PasswordDueAt is when the password is checked next: at its slot, but not while it is paused. While the guard
// holds back, a check only asks the directory; without one it waits. Once password logins seem to have ended, one is spent when a
// lock would be over, and then none.
func (s Snapshot) PasswordDueAt(now time.Time) time.Time {
	if s.Integration.NoPassword || s.PasswordRests() {
		return time.Time{}
	}
	if s.PasswordLoginsEnded() {
		due := s.passwordDueAt(now)
		if due.IsZero() {
			return due
		}
		return clock.Later(due, s.triedAgainAt())
	}
	return s.passwordDueAt(now)
}

func (s Snapshot) passwordDueAt(now time.Time) time.Time {
	if s.Ledger.Ahead(now) {
		return now // it has to be corrected before anything of it is believed
	}
	s.Ledger = s.Ledger.at(s.Policy, now)
	due := s.NextSlot(now)
	decision := Allow(s.Ledger, s.Policy, ByEngine, now)
	if decision.Denial == Allowed || decision.Denial == DenyInFlight {
		due = s.soonAfterLogin(due) // a look-up alone would not end it
		due = s.soonAfterOthers(due, now)
	}
	switch {
	case decision.Denial == DenyUnlocked && s.Integration.Directory == "": // whoever released it waits for this try
		due = decision.Until
	case decision.Denial == DenyInFlight || decision.Denial != Allowed && s.Integration.Directory == "":
		if decision.Until.IsZero() {
			return time.Time{}
		}
		due = clock.Later(due, decision.Until)
	case (decision.Denial == Allowed || decision.Denial == DenyUnlocked) && !s.Ledger.Lifted.IsZero():
		// Its next try, at once; one that learned nothing is followed by the schedule again.
		if try := s.Ledger.Lifted.Add(s.Policy.UnlockDelay); s.Current().LastCheck.Before(try) {
			due = clock.Earlier(due, try)
		}
	}
	if end := s.Ledger.faultEnds(); (decision.Denial == Allowed || decision.Denial == DenyHeld) && s.Current().LastCheck.Before(end) {
		due = clock.Earlier(due, clock.Later(end, decision.Until))
	}
	return clock.Later(due, s.Integration.PausedUntil)
}

// soonAfterLogin brings the next check forward where the stored password was verified and no check has got through since: to
// a minute after the first that did not, then to twice as long. Until one does, less is shown than is known.
func (s Snapshot) soonAfterLogin(slot time.Time) time.Time {
	r := s.Current()
	if !s.Integration.Rotation.LoggedIn || r.Login != LoginNever || r.Failures == 0 {
		return slot
	}
	const doublings = 10 // by then it is later than any slot, or at the limit
	return clock.Earlier(slot, r.LastCheck.Add(min(firstRetryDelay<<min(r.Failures-1, doublings), maxRetryDelay)))
}

// soonAfterOthers brings the next check forward where logins with other passwords were refused, of either account of a
// pair: accepted, it sets Oracle's count back. It comes at once after the second of them, which is as many as people may
// cause at a time, or where a rotation waits for it.
func (s Snapshot) soonAfterOthers(slot, now time.Time) time.Time {
	accounts := []Snapshot{s}
	if s.Standby != nil {
		accounts = append(accounts, *s.Standby)
	}
	for _, of := range accounts {
		charges, r := of.Ledger.Charges, of.Current()
		if len(charges) == 0 || r.Login != LoginAccepted || !r.LastCheck.Before(charges[len(charges)-1].Time) {
			continue // nothing to set back, nothing to set it back with, or tried since
		}
		if of.Barred() || Allow(of.Ledger, of.Policy, ByEngine, now).Denial != Allowed {
			continue // no check logs in
		}
		if rotates := s.NextRotation(now); len(charges) > 1 || !rotates.IsZero() && !rotates.After(now) {
			slot = clock.Earlier(slot, charges[len(charges)-1].Time)
		}
	}
	return slot
}

// UserStatus is what the directory last said of the user, whether or not it still is evidence.
func (s Snapshot) UserStatus() (view oracle.UserStatus, observed time.Time, found bool) {
	if s.Ledger.Observation == nil {
		return oracle.UserStatus{}, time.Time{}, false
	}
	return s.Ledger.Observation.Status, s.Ledger.Observation.Observed, true
}

// AttemptsLeft is how many refused logins remain before the directory locks the account; not known where it
// does not count, or never locks.
func (s Snapshot) AttemptsLeft() (left int, known bool) { return s.Ledger.attemptsLeft() }

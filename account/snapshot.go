package account

import (
	"cmp"
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/shell"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// Snapshot is everything a decision about an integration needs.
type Snapshot struct {
	Integration Integration
	Policy      Policy
	Record      Record
	Ledger      lockout.Ledger
	// Standby is the other account of a pair, or nil.
	Standby *Snapshot
	// Token is nil if the integration has no signer.
	Token       *TokenAccess
	HostAllowed bool
	// ConfigModified is when the mount's settings last changed.
	ConfigModified time.Time
	PasswordsEnd   time.Time // the mount's password_end_date, or zero

	Violations        []string // a sentence for each validation rule that the stored entry breaks, and for a command that repairs it
	StorageFailing    bool     // the last attempt to write to storage, or to store this integration's results, failed
	Usage             Usage
	DirectoryPassword PasswordAge // the age of a fusion directory's own password
	// PodLogin is when any integration last logged in to this pod by password.
	PodLogin time.Time
	Mount    shell.Mount // for commands in advice; see At
}

// Usage is when applications last asked for the password and for a token.
type Usage struct{ Password, Token time.Time }

// UsageWindow is how long a credential counts as in use after a read. It covers monthly jobs.
const UsageWindow = 35 * Day

func inUse(read, now time.Time) bool { return !read.IsZero() && now.Before(read.Add(UsageWindow)) }

// TokensInUse reports whether an application has read a token within UsageWindow.
func (s Snapshot) TokensInUse(now time.Time) bool { return inUse(s.Usage.Token, now) }

// Current returns the check results for the stored credential, correcting for a crash between two storage writes. It drops
// results that belong to the previous password. It adds a Refusal that the record lacks, unless a rotation still has to decide about it.
func (s Snapshot) Current() Record {
	r := s.own()
	if s.Integration.NoPassword {
		return s.tokenRecordOver(r)
	}

	if refusal := s.Refusal(); refusal.Refused && !refusal.inRotation && r.Login != LoginRefused {
		r.Login = LoginRefused
		if !refusal.onlyReported() {
			r.LastCheck = cmp.Or(refusal.last, s.Integration.BecameCurrent)
		}
		r.Modules = nil
		r.Failures = 0
		r.Cause = ""
	}

	return r
}

// Scheduled returns the record to store after a token check. If a scheduled check was due, the record gets the time of the next check.
func (s Snapshot) Scheduled(now time.Time) Record {
	r := s.own()
	if !s.NextSlot(now).After(now) {
		r = r.scheduled(s, now)
	}
	return r
}

// own returns the stored record, without its results if they belong to another credential.
func (s Snapshot) own() Record {
	r := s.Record
	if r.Of != s.Integration.Subject() {
		r = Record{Of: s.Integration.Subject()}
		if s.Record.Of.IntegrationID == s.Integration.ID {
			r.Slot = s.Record.Slot
			r.SlotBase = s.Record.SlotBase
			r.SlotKey = s.Record.SlotKey
			r.Reported = s.Record.Reported
		}

		if at := s.Integration.BecameCurrent; s.Integration.Rotation.LoggedIn && !at.IsZero() {
			// The login is verified, but the modules still need a check.
			r.Slot = at
			r.SlotBase = at
			r.SlotKey = s.Policy.ScheduleKey()
		}
	}

	return r
}

// NextSlot returns the time of the next scheduled check, recomputed if the policy's schedule has changed. If the stored time came
// from a clock that was ahead, the check is due at once.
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

// DueAt returns the time of the next password or token check, or zero if an operator must act first.
func (s Snapshot) DueAt(now time.Time) time.Time {
	password := s.PasswordDueAt(now)
	token := s.TokenDueAt(now)
	if password.IsZero() || (!token.IsZero() && token.Before(password)) {
		return token
	}
	return password
}

// PasswordDueAt returns the time of the next password check, allowing for pauses, or zero if there is none. During a hold, checks continue
// as directory lookups; without a directory, they wait for the hold to end. If Oracle seems to have turned off password logins, the
// password is tried once more after any account lock would have expired.
func (s Snapshot) PasswordDueAt(now time.Time) time.Time {
	if s.Integration.NoPassword || s.PasswordChecksSuspended() {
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
	if s.Ledger.HasFutureTimestamps(now) {
		return now // check at once, to correct the times written by a clock that was ahead
	}

	s = s.asOf(now)
	due := s.NextSlot(now)
	decision := lockout.Allow(s.Ledger, s.Policy.Limits, lockout.ByEngine, now)
	if decision.Denial == lockout.Allowed || decision.Denial == lockout.DenyInFlight {
		due = s.soonAfterLogin(due) // an early check is only useful if it may log in
		due = s.soonAfterOthers(due, now)
	}

	switch {
	case decision.Denial == lockout.DenyUnlocked && s.Integration.Directory == "": // the operator who released the hold is waiting for this login
		due = decision.Until
	case decision.Denial == lockout.DenyInFlight || (decision.Denial != lockout.Allowed && s.Integration.Directory == ""):
		if decision.Until.IsZero() {
			return time.Time{}
		}
		due = clock.Later(due, decision.Until)
	case (decision.Denial == lockout.Allowed || decision.Denial == lockout.DenyUnlocked) && !s.Ledger.Lifted.IsZero():
		// Log in as soon as the unlock delay ends. If that check has no result, the schedule applies again.
		if try := s.Ledger.Lifted.Add(s.Policy.UnlockDelay); s.Current().LastCheck.Before(try) {
			due = clock.Earlier(due, try)
		}
	}

	if end := s.Ledger.OutageRetryAt(); (decision.Denial == lockout.Allowed || decision.Denial == lockout.DenyHeld) && s.Current().LastCheck.Before(end) {
		due = clock.Earlier(due, clock.Later(end, decision.Until))
	}
	return clock.Later(due, s.Integration.PausedUntil)
}

// soonAfterLogin brings the next check forward if the password was verified but every check since has failed, because the status is
// incomplete until one succeeds. The delay starts at a minute and doubles.
func (s Snapshot) soonAfterLogin(slot time.Time) time.Time {
	r := s.Current()
	if !s.Integration.Rotation.LoggedIn || r.Login != LoginNever || r.Failures == 0 {
		return slot
	}
	const doublings = 10 // enough to reach maxRetryDelay
	return clock.Earlier(slot, r.LastCheck.Add(min(firstRetryDelay<<min(r.Failures-1, doublings), maxRetryDelay)))
}

// soonAfterOthers brings the next check forward after failed logins with passwords other than the stored password. The check's login resets
// Oracle's failure count. The check is due at once if a rotation is waiting for that reset. It is also due at once after two such failures
// on one account, because two failures use up OperatorLoginBudget.
func (s Snapshot) soonAfterOthers(slot, now time.Time) time.Time {
	accounts := []Snapshot{s}
	if s.Standby != nil {
		accounts = append(accounts, *s.Standby)
	}

	for _, of := range accounts {
		charges := of.Ledger.Charges
		r := of.Current()
		if len(charges) == 0 || r.Login != LoginAccepted || !r.LastCheck.Before(charges[len(charges)-1].Time) {
			continue // no failures, no working password, or already checked
		}
		if of.Barred() || lockout.Allow(of.Ledger, of.Policy.Limits, lockout.ByEngine, now).Denial != lockout.Allowed {
			continue // a check would not be allowed to log in
		}
		if rotates := s.NextRotation(now); len(charges) > 1 || (!rotates.IsZero() && !rotates.After(now)) {
			slot = clock.Earlier(slot, charges[len(charges)-1].Time)
		}
	}

	return slot
}

// UserStatus returns the directory's last report about the user, even if it is outdated.
func (s Snapshot) UserStatus() (status oracle.UserStatus, observed time.Time, found bool) {
	if s.Ledger.Observation == nil {
		return oracle.UserStatus{}, time.Time{}, false
	}
	return s.Ledger.Observation.Status, s.Ledger.Observation.Observed, true
}

package account

import (
	"time"

	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// This file decides the date of a password that a person stores for an integration, a standby or a directory, by a write or
// by the reconcile action adopt.
//
// A playbook or a daily job may send the same password_set_time for years while the password changes. Such a stale date must not make a
// newer password look old. But a password can really be older than the one that it replaces, as after the refresh of a pod. A request that
// changes nothing but the date is therefore believed, unless the engine has set the password itself.

// A PasswordDate is when a password was set in Oracle, and the source of that knowledge.
type PasswordDate struct {
	SetAt  time.Time
	Source string // DateFromOperator, DateAssumed or DateFromEngine
}

// A RelationToStoredPassword says how the password of a request relates to the stored one.
type RelationToStoredPassword int

// The changes of a password.
const (
	SamePassword      RelationToStoredPassword = iota
	NextPassword                               // the new password replaces one that the account has had
	CorrectedPassword                          // the new password replaces one that an operator stored and that never worked
)

// A PasswordDateInput holds the facts about a request and about the stored passwords that determine a password's date.
type PasswordDateInput struct {
	RelationToStored RelationToStoredPassword
	AccountChanged   bool         // the password is for another user or pod than the stored one, or none is stored
	Stored           PasswordDate // the date of the stored password; zero if there is none
	PreviousSetAt    time.Time    // the date of the password before the stored one, or zero
	RecalledDate     time.Time    // the earlier date of a password that was stored before and is stored again, or zero

	StatedSetAt     time.Time // the password_set_time that was sent; zero if it is missing or empty
	ResetToNow      bool      // password_set_time is null
	ChangesOnlyDate bool      // the request changes no field other than password_set_time
}

// A DateRemark says how a password's date was chosen, in the cases that an operator should be told about.
type DateRemark int

// The remarks.
const (
	NoRemark       DateRemark = iota
	AgeAssumed                // nobody gave a date, so the password's age counts from the request
	AgeRecalled               // nobody gave a date, so the password keeps the date that it had when Vault held it before
	OwnDateKept               // the stated date was ignored, because the engine has set the password since
	StaleIgnored              // the stated date was ignored, because it belongs to an earlier password
	BeforePrevious            // the stated date was taken, although it is not after that of an earlier password
	MadeYounger               // the stated date was taken, although the password is unchanged and had an earlier date
)

// Date returns the date that the password has after the request, and a remark on how that date was chosen.
func (in PasswordDateInput) Date(now time.Time) (PasswordDate, DateRemark) {
	stated := PasswordDate{SetAt: in.StatedSetAt, Source: DateFromOperator}
	repeated := sameSecond(in.StatedSetAt, in.Stored.SetAt)
	// The stored date stays valid if the request only corrects a mistake, and brings no newly set password. If the correction changes
	// the user or address, only a date that an operator gave stays valid.
	stillHolds := in.RelationToStored != NextPassword && (!in.AccountChanged || in.Stored.Source == DateFromOperator)
	predatesStored := in.StatedSetAt.Before(in.Stored.SetAt)
	replacesStored := in.RelationToStored == NextPassword && !in.AccountChanged

	switch {
	case in.ResetToNow:
		return PasswordDate{SetAt: now, Source: DateAssumed}, AgeAssumed
	case in.StatedSetAt.IsZero():
		return in.defaultDate(now)
	case repeated && stillHolds && in.ChangesOnlyDate && in.Stored.Source == DateAssumed: // An operator confirms the assumed date.
		return stated, NoRemark
	case repeated && stillHolds:
		return in.Stored, NoRemark
	case in.isSamePasswordAndAccount() && in.Stored.Source == DateFromEngine && predatesStored: // The engine set the password after the stated date.
		return in.Stored, OwnDateKept
	case in.isSamePasswordAndAccount() && !in.ChangesOnlyDate && in.StatedSetAt.After(in.Stored.SetAt): // The same password gets a later date.
		return stated, MadeYounger
	case !in.AccountChanged && now.Sub(in.StatedSetAt) < Day: // A date less than a day ago is believed, since a password can change twice a day.
		return stated, NoRemark
	case repeated, in.predatesPrevious() && !in.ChangesOnlyDate: // The date belongs to an earlier password.
		date, _ := in.defaultDate(now)
		return date, StaleIgnored
	case in.predatesPrevious(), replacesStored && predatesStored: // The password may really be older, as after a pod's refresh.
		return stated, BeforePrevious
	}
	return stated, NoRemark
}

func (in PasswordDateInput) isSamePasswordAndAccount() bool {
	return in.RelationToStored == SamePassword && !in.AccountChanged
}

// defaultDate returns the date of the password if the request states none.
func (in PasswordDateInput) defaultDate(now time.Time) (PasswordDate, DateRemark) {
	switch {
	case in.isSamePasswordAndAccount():
		return in.Stored, NoRemark
	case !in.RecalledDate.IsZero():
		return PasswordDate{in.RecalledDate, DateAssumed}, NoRemark
	}
	return PasswordDate{now, DateAssumed}, AgeAssumed
}

// predatesPrevious reports whether the stated date is that of the previous password, or earlier. If the account has changed, only an equal
// date counts, because another account's password may really be older.
func (in PasswordDateInput) predatesPrevious() bool {
	if in.PreviousSetAt.IsZero() || !in.RecalledDate.IsZero() {
		return false
	}
	return sameSecond(in.StatedSetAt, in.PreviousSetAt) || (!in.AccountChanged && in.StatedSetAt.Before(in.PreviousSetAt))
}

// sameSecond reports whether two times are equal at the precision with which the engine shows them.
func sameSecond(a, b time.Time) bool { return a.Truncate(time.Second).Equal(b.Truncate(time.Second)) }

// DateInputFor returns the input for a request that states no date and replaces the account's stored password with password.
func (p Passwords) DateInputFor(password secret.Value) PasswordDateInput {
	r := PasswordDateInput{RelationToStored: NextPassword, PreviousSetAt: p.PreviousSetAt}
	switch {
	case password.Equal(p.Stored):
		r.RelationToStored = SamePassword
	case !p.StoredPasswordEverWorked && !p.Generated:
		r.RelationToStored = CorrectedPassword
		if password.Equal(p.Previous) { // Oracle may never have had the stored password, so the previous password keeps its date
			r.RecalledDate = p.PreviousSetAt
		}
	}

	return r
}

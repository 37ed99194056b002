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
func (r PasswordDateInput) Date(now time.Time) (PasswordDate, DateRemark) {
	stated := PasswordDate{SetAt: r.StatedSetAt, Source: DateFromOperator}
	repeated := sameSecond(r.StatedSetAt, r.Stored.SetAt)
	// The stored date stays valid if the request only corrects a mistake, and brings no newly set password. If the correction changes
	// the user or address, only a date that an operator gave stays valid.
	stillHolds := r.RelationToStored != NextPassword && (!r.AccountChanged || r.Stored.Source == DateFromOperator)
	predatesStored := r.StatedSetAt.Before(r.Stored.SetAt)
	replacesStored := r.RelationToStored == NextPassword && !r.AccountChanged

	switch {
	case r.ResetToNow:
		return PasswordDate{SetAt: now, Source: DateAssumed}, AgeAssumed
	case r.StatedSetAt.IsZero():
		return r.defaultDate(now)
	case repeated && stillHolds:
		return r.Stored, NoRemark
	case r.isSamePasswordAndAccount() && r.Stored.Source == DateFromEngine && predatesStored: // The engine set the password after the stated date.
		return r.Stored, OwnDateKept
	case r.isSamePasswordAndAccount() && !r.ChangesOnlyDate && r.StatedSetAt.After(r.Stored.SetAt): // The same password gets a later date.
		return stated, MadeYounger
	case !r.AccountChanged && now.Sub(r.StatedSetAt) < Day: // A date less than a day ago is believed, since a password can change twice a day.
		return stated, NoRemark
	case repeated, r.predatesPrevious() && !r.ChangesOnlyDate: // The date belongs to an earlier password.
		date, _ := r.defaultDate(now)
		return date, StaleIgnored
	case r.predatesPrevious(), replacesStored && predatesStored: // The password may really be older, as after a pod's refresh.
		return stated, BeforePrevious
	}
	return stated, NoRemark
}

func (r PasswordDateInput) isSamePasswordAndAccount() bool {
	return r.RelationToStored == SamePassword && !r.AccountChanged
}

// defaultDate returns the date of the password if the request states none.
func (r PasswordDateInput) defaultDate(now time.Time) (PasswordDate, DateRemark) {
	switch {
	case r.isSamePasswordAndAccount():
		return r.Stored, NoRemark
	case !r.RecalledDate.IsZero():
		return PasswordDate{r.RecalledDate, DateAssumed}, NoRemark
	}
	return PasswordDate{now, DateAssumed}, AgeAssumed
}

// predatesPrevious reports whether the stated date is that of the previous password, or earlier. If the account has changed, only an equal
// date counts, because another account's password may really be older.
func (r PasswordDateInput) predatesPrevious() bool {
	if r.PreviousSetAt.IsZero() || !r.RecalledDate.IsZero() {
		return false
	}
	return sameSecond(r.StatedSetAt, r.PreviousSetAt) || (!r.AccountChanged && r.StatedSetAt.Before(r.PreviousSetAt))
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

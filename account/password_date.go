package account

import (
	"time"

	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// This file decides the date of a password that a person stores, for integrations, standbys and directories, by a write or by adopt.
//
// A playbook or a daily job sends the same password_set_time for years, while the password changes. Such a date must not age a newer
// password. But a password can really be older than the one that it replaces, as after the refresh of a pod. A request that changes
// nothing but the date is therefore believed, unless the engine has set the password itself.

// A PasswordDate is when a password was set in Oracle, and the source of that knowledge.
type PasswordDate struct {
	SetAt  time.Time
	Source string // DateFromOperator, DateAssumed or DateFromEngine
}

// A PasswordChange says how the password of a request relates to the stored one.
type PasswordChange int

// The changes of a password.
const (
	SamePassword      PasswordChange = iota
	NextPassword                     // it replaces a password that the account has had
	CorrectedPassword                // it replaces one that an operator stored, and that never worked
)

// A PasswordDateInput holds all that decides a password's date.
type PasswordDateInput struct {
	Change         PasswordChange
	AccountChanged bool         // the password is for another user or pod than the stored one, or none is stored
	Stored         PasswordDate // the date of the stored password; zero if there is none
	PreviousSetAt  time.Time    // the date of the password before the stored one, or zero
	RecalledDate   time.Time    // the date of a password that the engine has held before and now returns to, or zero

	StatedSetAt time.Time // the password_set_time that was sent; zero if it is missing or empty
	ResetToNow  bool      // password_set_time is null
	OnlyDate    bool      // the request changes no other field
}

// A DateRemark is what a person has to know about the date that a password got.
type DateRemark int

// The remarks.
const (
	NoRemark       DateRemark = iota
	AgeAssumed                // nobody gave a date, so the password's age counts from the request
	AgeRecalled               // nobody gave a date, so the password has the one with which Vault held it before
	OwnDateKept               // the stated date was ignored, because the engine has set the password since
	StaleIgnored              // the stated date was ignored, because it belongs to an earlier password
	BeforePrevious            // the stated date was taken, although it is not after that of an earlier password
	MadeYounger               // the stated date was taken, although the password is the same and had an earlier one
)

// Date returns the date that the password has after the request.
func (r PasswordDateInput) Date(now time.Time) (PasswordDate, DateRemark) {
	stated := PasswordDate{SetAt: r.StatedSetAt, Source: DateFromOperator}
	repeated := sameSecond(r.StatedSetAt, r.Stored.SetAt)
	// A date that is sent again still holds if the request only corrects a mistyped password, user or address.
	stillHolds := r.Change != NextPassword && (!r.AccountChanged || r.Stored.Source == DateFromOperator)
	predatesStored := r.StatedSetAt.Before(r.Stored.SetAt)
	replacesStored := r.Change == NextPassword && !r.AccountChanged

	switch {
	case r.ResetToNow:
		return PasswordDate{SetAt: now, Source: DateAssumed}, AgeAssumed
	case r.StatedSetAt.IsZero():
		return r.defaultDate(now)
	case repeated && stillHolds:
		return r.Stored, NoRemark
	case r.unchanged() && r.Stored.Source == DateFromEngine && predatesStored: // The engine has set the password since.
		return r.Stored, OwnDateKept
	case r.unchanged() && !r.OnlyDate && r.StatedSetAt.After(r.Stored.SetAt): // The same password gets a later date.
		return stated, MadeYounger
	case !r.AccountChanged && now.Sub(r.StatedSetAt) < Day: // Several passwords can be set on one day.
		return stated, NoRemark
	case repeated, r.predatesPrevious() && !r.OnlyDate: // The date belongs to an earlier password.
		date, _ := r.defaultDate(now)
		return date, StaleIgnored
	case r.predatesPrevious(), replacesStored && predatesStored: // The password may really be older, as after a pod's refresh.
		return stated, BeforePrevious
	}
	return stated, NoRemark
}

func (r PasswordDateInput) unchanged() bool { return r.Change == SamePassword && !r.AccountChanged }

// defaultDate returns the date of the password if the request states none.
func (r PasswordDateInput) defaultDate(now time.Time) (PasswordDate, DateRemark) {
	switch {
	case r.unchanged():
		return r.Stored, NoRemark
	case !r.RecalledDate.IsZero():
		return PasswordDate{r.RecalledDate, DateAssumed}, NoRemark
	}
	return PasswordDate{now, DateAssumed}, AgeAssumed
}

// predatesPrevious reports whether the stated date is that of the previous password, or earlier. Another account's password may be older.
func (r PasswordDateInput) predatesPrevious() bool {
	if r.PreviousSetAt.IsZero() || !r.RecalledDate.IsZero() {
		return false
	}
	return sameSecond(r.StatedSetAt, r.PreviousSetAt) || (!r.AccountChanged && r.StatedSetAt.Before(r.PreviousSetAt))
}

// sameSecond reports whether two times are equal at the precision with which the engine shows them.
func sameSecond(a, b time.Time) bool { return a.Truncate(time.Second).Equal(b.Truncate(time.Second)) }

// DateInputFor returns the request, without a stated date, that stores password in place of the stored one of the same account.
func (p Passwords) DateInputFor(password secret.Value) PasswordDateInput {
	r := PasswordDateInput{Change: NextPassword, PreviousSetAt: p.PreviousSetAt}
	switch {
	case password.Equal(p.Stored):
		r.Change = SamePassword
	case !p.StoredPasswordWorked && !p.Generated:
		r.Change = CorrectedPassword
		if password.Equal(p.Previous) { // nothing shows that Oracle ever had the stored one, so the previous one keeps its age
			r.RecalledDate = p.PreviousSetAt
		}
	}

	return r
}

package patch

import (
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// clockSkew is how far password_set_time may be in the future, to allow for differences between clocks.
const clockSkew = 5 * time.Minute

// A StatedDate is a field such as password_set_time, with which an operator says when a secret was set in Oracle.
type StatedDate struct {
	Field[time.Time]
	IsOnlyFieldSent bool // the write has no other field, except for cas, dry_run and a directory's read-only fields
}

// newPasswordDateInput returns the input for dating password, which replaces the password in old. Set otherAccount if password is for
// another user or pod.
func newPasswordDateInput(old store.PasswordsEntry, password secret.Stored, otherAccount bool) account.PasswordDateInput {
	r := old.ToAccount().DateInputFor(password.Value)
	r.Stored = account.PasswordDate{SetAt: old.PasswordSetTime, Source: old.PasswordSetSource}
	if otherAccount || old.Password.IsZero() {
		r.AccountChanged = true
		r.RecalledDate = time.Time{}
	}
	return r
}

// addTo returns r with the date that the operator has stated, or an error if that date is in the future. The argument field names the
// secret in the error: "password" or "client_secret".
func (p StatedDate) addTo(r account.PasswordDateInput, field string, now time.Time) (account.PasswordDateInput, error) {
	r = withStatedSetAt(r, p.Value, now)
	r.ResetToNow = p.Null
	r.ChangesOnlyDate = p.IsOnlyFieldSent
	if r.StatedSetAt.After(now.Add(clockSkew)) {
		return r, usererror.BadRequest("%s_set_time is in the future, because it is %s in UTC. Send the time at which the %s was set in Oracle, "+
			"in UTC or with its offset, as in 2026-11-03T14:00:00+01:00",
			field, clock.Stamp(now), strings.ReplaceAll(field, "_", " "))
	}
	return r, nil
}

// withStatedSetAt returns r with the time that the stated date stands for. East of UTC, today's date may not have begun in UTC, and then stands
// for now. A write that repeats such a date, even years later, must yield that same time. Otherwise it would move the stored date, or pass
// for the date of a newer password.
func withStatedSetAt(r account.PasswordDateInput, stated, now time.Time) account.PasswordDateInput {
	// A recent date may well be that of a second password on the same day.
	recent := now.Sub(stated) < account.Day
	matchesStored := clock.DateBegunEarly(stated, r.Stored.SetAt)

	switch {
	case matchesStored && r.RelationToStored == account.SamePassword:
		r.StatedSetAt = r.Stored.SetAt
		if r.Stored.Source == account.DateAssumed { // the operator has now confirmed the day
			r.Stored.Source = account.DateFromOperator
		}
	case matchesStored && !recent:
		r.StatedSetAt = r.Stored.SetAt
	case clock.DateBegunEarly(stated, r.PreviousSetAt) && !recent && !stated.Equal(r.Stored.SetAt):
		r.StatedSetAt = r.PreviousSetAt
	case clock.DateBegunEarly(stated, now):
		r.StatedSetAt = now
	default:
		r.StatedSetAt = stated
	}
	return r
}

// previousSetAtAfterWrite returns the PreviousSetAt of an entry after a write, which is normally carried. But carried is zero after a write
// for another account, which drops the previous password. If the stated date was then ignored as stale, the result is that date, so that a
// repetition of the write ignores it too.
func (p StatedDate) previousSetAtAfterWrite(carried time.Time, remark account.DateRemark) time.Time {
	if carried.IsZero() && remark == account.StaleIgnored {
		return p.Value
	}
	return carried
}

// DateWarnings returns the warning, if any, that explains how a password got its date. The argument entry is the path of the password's
// entry, such as directories/NAME.
func DateWarnings(remark account.DateRemark, entry string) []string {
	command := "`vault patch MOUNT/" + entry + " password_set_time=YYYY-MM-DD`"
	switch remark {
	case account.AgeAssumed:
		return []string{"the password's age is counted from now, because no date was given. If the password is older, run " + command}
	case account.OwnDateKept:
		return []string{"password_set_time was ignored, because the engine has set the password since: omit it"}
	case account.StaleIgnored:
		return []string{"password_set_time was ignored, because it is not after the date of an earlier password. The password's age still counts " +
			"from when it was stored or last dated. Omit the field. To give this password a date, send password_set_time alone, as in " + command}
	case account.BeforePrevious:
		return []string{"password_set_time is not after the date of an earlier password. Unless the password is that old, as after a refresh of " +
			"the pod, correct the date with " + command}
	case account.MadeYounger:
		return []string{"the password is the same, but password_set_time has moved its expiry to a later time. Unless the password was set again " +
			"in Fusion, restore its date with " + command + ", and omit the field from repeated writes"}
	case account.NoRemark, account.AgeRecalled:
	}

	return nil
}

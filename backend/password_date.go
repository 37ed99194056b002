package backend

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// clockSkew is how far password_set_time may be in the future, to allow for differences between clocks.
const clockSkew = 5 * time.Minute

// dateRequest returns what decides the date of the password that replaces old. Set otherAccount if it is for another user or pod.
func dateRequest(old store.PasswordsEntry, password secret.Stored, otherAccount bool) account.DateRequest {
	r := old.ToAccount().DateRequestFor(password.Value)
	r.Stored = account.PasswordDate{Set: old.PasswordSetTime, Source: old.PasswordSetSource}
	if otherAccount || old.Password.IsZero() {
		r.OtherAccount = true
		r.Known = time.Time{}
	}
	return r
}

// accountDateRequest is like dateRequest for next, an account at serverURL that takes the place of replaced in the integration old. If old
// has the same password for the same user name, that decides the date, whatever its address and its place in a pair.
func accountDateRequest(old store.IntegrationEntry, replaced, next store.PasswordsEntry, serverURL string) account.DateRequest {
	if same, found := old.AccountWith(next); found {
		return dateRequest(same, next.Password, false)
	}
	otherAccount := account.IDOf(replaced.Username, old.ServerURL) != account.IDOf(next.Username, serverURL)
	return dateRequest(replaced, next.Password, otherAccount)
}

// withStatedDate returns r with the request's password_set_time.
func withStatedDate(r account.DateRequest, f fields, now time.Time) (account.DateRequest, error) {
	value, sent := f["password_set_time"]
	r.Stated, _ = value.(time.Time)
	r.Reset = sent && value == nil
	r.OnlyDate = true
	for name := range f {
		if name != "password_set_time" && name != "cas" && name != "dry_run" {
			r.OnlyDate = false
		}
	}

	if r.Stated.After(now.Add(clockSkew)) {
		return r, usererror.BadRequest("password_set_time is in the future, because it is %s in UTC: "+
			"send the time at which the password was set in Oracle, in UTC or with its offset, as in 2026-11-03T14:00:00+01:00", clock.Stamp(now))
	}
	return r, nil
}

// previousSet returns the PreviousSet of an entry after a write. A write for another account drops the previous password and its date.
// If that write's date was ignored, the date stays, so that a repetition of the write ignores it too.
func previousSet(carried time.Time, remark account.DateRemark, f fields) time.Time {
	if carried.IsZero() && remark == account.StaleIgnored {
		return get(f, "password_set_time", time.Time{})
	}
	return carried
}

// dateWarnings returns the warning for a remark about the password of an entry, such as directories/NAME.
func dateWarnings(remark account.DateRemark, entry string) []string {
	patch := "`vault patch MOUNT/" + entry + " password_set_time=YYYY-MM-DD`"
	switch remark {
	case account.AgeAssumed:
		return []string{"the password's age is counted from now, because no date was given: if it is older, run " + patch}
	case account.OwnDateKept:
		return []string{"password_set_time was ignored, because the engine has set the password since: omit it"}
	case account.StaleIgnored:
		return []string{"password_set_time was ignored, because it is not after the date of an earlier password, and the password's age " +
			"counts from when it was stored or last dated: omit it; to give this password a date, send only that, as in " + patch}
	case account.BeforePrevious:
		return []string{"password_set_time is not after the date of an earlier password: unless the password is that old, " +
			"as after a refresh of the pod, correct it with " + patch}
	case account.MadeYounger:
		return []string{"the password is the same, but password_set_time has moved its expiry to a later time: unless it was set again " +
			"in Fusion, restore its date with " + patch + ", and omit the field from repeated writes"}
	case account.NoRemark:
	}

	return nil
}

// accountDateWarnings is like dateWarnings for an account of an integration. An age is not assumed if an identity domain shows the date.
func accountDateWarnings(remark account.DateRemark, s account.Snapshot) []string {
	entry := "integrations/" + s.Integration.Name
	shown, _, _ := s.UserStatus()
	switch {
	case remark != account.AgeAssumed:
		return dateWarnings(remark, entry)
	case !shown.PasswordSet.IsZero():
		return nil
	case s.Integration.Rotation.Standby:
		return []string{"the age of the standby's password is counted from now, and the audit calls it unknown: " +
			"if it is older, it can expire before a rotation replaces it, so set a new one in Fusion and store that"}
	}

	return []string{"the password's age is counted from now, because no date was given, and the audit needs that date even if it is today: " +
		"run `vault patch MOUNT/" + entry + " password_set_time=YYYY-MM-DD` with the day on which it was set"}
}

package export

import (
	"cmp"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// A timeline follows one integration from its creation to its deletion.
type timeline struct {
	name             string
	created, deleted time.Time
	exists           bool // the integration exists at the time of the export

	rows   []*row // a row for each time that a user joined the integration
	active []*row // the users at the time judged: the current one, and then a pair's standby

	judgedUntil         time.Time // compliance has been evaluated up to this time
	passwordServedSince time.Time // when applications first got the current password; zero if no audit event shows that

	schedule      account.RotationSchedule // the rotation schedule in effect when compliance was last evaluated
	scheduleStart time.Time

	version     int64 // the credential_version of the last event that had one, or zero
	versionTime time.Time

	// The remaining fields replace facts that earlier releases did not record.
	username, serverURL     string
	allPasswordsStoredSince time.Time // Vault has held every password of the integration since this time
}

// A row accumulates the inventory row of one Oracle user.
type row struct {
	User
	joinedIntegrationAt   time.Time // zero if the user joined before the audit record began
	password              trackedPassword
	lastPasswordSetAt     time.Time // the date of the user's last password that Vault held, until that is invalidated
	verifiedPasswordSetAt time.Time // the date of the user's last password that Oracle accepted
}

// A trackedPassword is judged in hindsight, because an operator or a directory may supply or correct its date long after it was stored.
type trackedPassword struct {
	account.UserAuditFacts             // the latest facts
	earliestCompliantSetTime time.Time // a password set before this time has exceeded an age limit; zero if no limit has applied
	hadRotationSchedule      bool      // a rotation schedule has applied
	storedUntil              time.Time // the last time in the period at which it was stored; zero if none
	replaced                 time.Time // when a write replaced it; zero otherwise
}

// begin starts the timeline with the event that created the integration.
func (t *timeline) begin(e Event) {
	t.created = e.Time
	t.judgedUntil = e.Time
	t.passwordServedSince = e.Time
	t.allPasswordsStoredSince = e.Time
	t.username = e.Account
	t.serverURL = e.ServerURL
	t.version, _ = e.Version.Int64()
	t.versionTime = e.Time
}

// usersOf returns the facts about each user of the integration. Facts from earlier releases describe only the older password of a pair
// and name no user, so usersOf applies them to the users that are known from other events.
func (t *timeline) usersOf(facts *account.PasswordAuditFacts, rotated string) (users []account.UserAuditFacts) {
	if facts != nil && len(facts.Users) > 0 {
		return facts.Users
	}

	var user account.UserAuditFacts
	if facts != nil {
		user = account.UserAuditFacts{
			MaxAgeSeconds:       facts.MaxAgeSeconds,
			MaxAgeFromDirectory: facts.MaxAgeFromDirectory,
			SetTime:             facts.SetTime,
			SetSource:           facts.SetSource,
		}
	}

	names := []string{t.username, rotated}
	for _, r := range t.active {
		names = append(names, r.Username)
	}

	// The current user always counts, even if its name is unknown. The others count once each.
	for i, name := range names {
		repeated := slices.ContainsFunc(names[:i], func(other string) bool { return sameUser(name, other) })
		if i == 0 || (name != "" && !repeated) {
			user.Username = name
			users = append(users, user)
		}
	}
	return users
}

func sameUser(a, b string) bool { return account.IDOf(a, "") == account.IDOf(b, "") }

func samePod(a, b string) bool { return account.IDOf("", a) == account.IDOf("", b) }

// setUsers makes these the users of the interval that begins at t.judged. It ends the rows of all others, and starts rows for new ones.
func (t *timeline) setUsers(users []account.UserAuditFacts) {
	var active []*row
	for _, user := range users {
		i := slices.IndexFunc(t.active, func(r *row) bool { return sameUser(r.Username, user.Username) })
		if i < 0 {
			t.rows = append(t.rows, &row{User: User{Name: t.name, Username: user.Username}, joinedIntegrationAt: t.judgedUntil})
			active = append(active, t.rows[len(t.rows)-1])
			continue
		}
		active = append(active, t.active[i])
		t.active = slices.Delete(t.active, i, i+1)
	}

	for _, r := range t.active {
		r.LeftIntegrationAt = t.judgedUntil
	}
	t.active = active
}

// rowOf returns the latest row of a user. It returns nil if there is none.
func (t *timeline) rowOf(username string) *row {
	for _, r := range slices.Backward(t.rows) {
		if sameUser(r.Username, username) {
			return r
		}
	}
	return nil
}

// apply updates the timeline with what an event changed. The interval before the event must have been judged.
func (t *timeline) apply(e Event) {
	verified := e.Result == account.ResultRotated
	rotated := e.Kind == account.AuditRotation && (verified || e.Result == account.ResultUnverified)
	anyChanged := rotated || e.changes("password", "standby_password", "username")
	if anyChanged {
		t.allPasswordsStoredSince = e.Time
	}
	if verified || e.changes("password") {
		t.passwordServedSince = e.Time
	}

	for i, r := range t.active {
		// A rotation can serve its password before a login has verified it. The row then already has that password, and the result
		// "rotated" says that Oracle has accepted it. judgeAndClearPassword must know that when it judges the password.
		ownRotation := verified && sameUser(r.Username, e.Account)
		if ownRotation && r.password.SetSource == account.DateFromEngine {
			r.password.Unverified = false
		}

		ownField := "password"
		if i > 0 {
			ownField = "standby_password"
		}
		ended := e.changes(ownField) || ownRotation

		// A password that a write soon replaces for the same user may have been mistyped, which password.reason allows for.
		sameUsers := !e.changes("username", "standby_username")
		if ended && e.Kind == account.AuditChange && sameUsers {
			r.password.replaced = e.Time
		}

		// Earlier releases did not tell the passwords of a pair apart, so a change of either ends both.
		if ended || (anyChanged && r.password.FirstStoredAt.IsZero()) {
			r.judgeAndClearPassword()
		}
	}

	// A move keeps the passwords and their dates. Any other change of the host replaces the user with one of the same name on another pod.
	otherPod := t.serverURL != "" && e.changes("server_url") && !samePod(e.ServerURL, t.serverURL)
	if otherPod && e.changes("password", "password_set_time") {
		t.setUsers(nil)
	}

	// A rotation's user, which may be the standby, is the current one only once the rotation has succeeded.
	if e.Kind != account.AuditRotation || verified {
		t.username = cmp.Or(e.Account, t.username)
	}
	t.serverURL = cmp.Or(e.ServerURL, t.serverURL)
}

func (r *row) setInvalidated(invalidated bool) {
	r.Invalidated = invalidated
	if invalidated {
		r.lastPasswordSetAt = time.Time{}
	}
}

// updatePasswordFacts records the facts about the user's password in the next interval. Vault has held every password of the
// integration since allPasswordsStoredSince, which stands in for a HeldSince that earlier releases did not record.
func (r *row) updatePasswordFacts(facts account.UserAuditFacts, allHeldSince time.Time) {
	switch {
	case facts.SetTime.IsZero() && !r.lastPasswordSetAt.IsZero(): // an earlier release retired the password and forgot its date
		facts.SetTime = r.lastPasswordSetAt
		facts.Retired = true
	case !facts.SetTime.IsZero() && facts.FirstStoredAt.IsZero() && !allHeldSince.IsZero(): // it is at least as old as Vault has held it
		facts.SetTime = clock.Earlier(facts.SetTime, allHeldSince)
	}

	// An invalidation ends a password that Vault no longer has. It says nothing about one that is stored.
	hasStoredPassword := !facts.SetTime.IsZero() && !facts.Retired
	if hasStoredPassword {
		r.Invalidated = false
	}

	// If the facts are about another password, or none, the earlier one can be judged.
	before := r.password.UserAuditFacts
	replaced := !before.FirstStoredAt.IsZero() && !before.FirstStoredAt.Equal(facts.FirstStoredAt)
	fromEarlierRelease := before.FirstStoredAt.IsZero() && !before.SetTime.IsZero()
	if replaced || before.Retired != facts.Retired || facts.SetTime.IsZero() {
		r.judgeAndClearPassword()
	} else if fromEarlierRelease {
		// Earlier releases let a write replace the date, so judge the time until now by the date that it had.
		r.judgeAge()

		// An assumed date must not make a password younger than its known date did.
		if before.SetSource != account.DateAssumed && facts.SetSource == account.DateAssumed {
			facts.SetTime = clock.Earlier(before.SetTime, facts.SetTime)
			facts.SetSource = before.SetSource
		}
	}

	r.password.UserAuditFacts = facts
	r.lastPasswordSetAt = facts.SetTime
	if facts.ClientSecret { // it does not stay behind as a retired password
		r.lastPasswordSetAt = time.Time{}
	}
}

// recordPolicyLimitsUntil records that the password was stored with this age limit and schedule until end, which is in the period.
func (r *row) recordPolicyLimitsUntil(end time.Time, maxAgeSeconds int64, schedule account.RotationSchedule) {
	p := &r.password
	p.storedUntil = end
	p.hadRotationSchedule = p.hadRotationSchedule || schedule != account.RotationSchedule{}
	if maxAgeSeconds > 0 {
		p.earliestCompliantSetTime = clock.Later(p.earliestCompliantSetTime, end.Add(-time.Duration(maxAgeSeconds)*time.Second))
	}
}

// judgeAge records the age that the password has reached by its latest date, and whether that exceeded a limit.
func (r *row) judgeAge() {
	p := r.password
	if p.storedUntil.IsZero() || p.SetTime.IsZero() || p.Retired {
		return
	}
	r.OldestDays = max(r.OldestDays, int(p.storedUntil.Sub(p.SetTime)/account.Day))
	if p.SetTime.Before(p.earliestCompliantSetTime) { // also correct if the date is an estimate: the password is at least that old
		r.Reason = graver(r.Reason, PasswordTooOld)
	}
}

// judgeAndClearPassword judges the password, and stops tracking it.
func (r *row) judgeAndClearPassword() {
	r.judgeAge()
	if !r.password.storedUntil.IsZero() {
		r.Reason = graver(r.Reason, r.password.reason(r.verifiedPasswordSetAt))
	}
	if p := r.password; !p.Unverified && !p.SetTime.IsZero() {
		r.verifiedPasswordSetAt = p.SetTime
	}
	r.password = trackedPassword{}
}

// reason returns the reason for the verdict on a password, unless it was too old. The argument is row.verifiedPasswordSetAt.
func (p trackedPassword) reason(verifiedSet time.Time) Reason {
	// A password that never logged in and was soon replaced was mistyped. Oracle then still had the last one that it accepted.
	mistyped := p.Unverified && !p.replaced.IsZero() && p.replaced.Sub(p.FirstStoredAt) <= account.CorrectionWindow &&
		(verifiedSet.IsZero() || !verifiedSet.Before(p.earliestCompliantSetTime))
	limited := !p.earliestCompliantSetTime.IsZero() || p.hadRotationSchedule
	switch {
	case p.SetTime.IsZero():
		return NoPassword
	case limited && p.SetSource == account.DateAssumed && !mistyped:
		return AgeAssumed
	case p.Retired && p.SetTime.Before(p.earliestCompliantSetTime):
		return NotInvalidated
	case p.Retired:
		return NoPassword
	case !limited:
		return NoLimit
	case !p.WithdrawnSetTime.IsZero() && p.WithdrawnSetTime.Before(p.earliestCompliantSetTime):
		return AgeCorrected
	case p.Unverified && !mistyped:
		return PasswordUnverified
	}

	return WithinPolicy
}

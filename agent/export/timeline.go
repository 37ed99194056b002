package export

import (
	"cmp"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// An integrationAuditTimeline tracks the users and passwords of one integration, from its creation to its deletion, while its audit
// events are replayed.
type integrationAuditTimeline struct {
	name             string
	created, deleted time.Time
	existsAtExport   bool // the integration exists at the time of the export
	wasWatched       bool // the integration began as a watched user, or is one

	userRows       []*userRowBuilder // a row for each time that a user joined the integration
	activeUserRows []*userRowBuilder // the users at judgedUntil: the current one, and then a pair's standby

	judgedUntil         time.Time // compliance has been evaluated up to this time
	passwordServedSince time.Time // when applications first got the current password; zero if no audit event shows that

	schedule      account.RotationSchedule // the rotation schedule in effect when compliance was last evaluated
	scheduleStart time.Time

	credentialVersion       int64 // the credential_version of the last event that had one, or zero
	credentialVersionSeenAt time.Time

	// The remaining fields are inferred from the events, for use where earlier releases of the engine did not record these facts.
	username, serverURL     string
	allPasswordsStoredSince time.Time // Vault has held every password of the integration since this time
}

// A userRowBuilder accumulates the inventory row of one Oracle user.
type userRowBuilder struct {
	User
	joinedIntegrationAt   time.Time // zero if the user joined before the audit record began
	password              trackedPassword
	lastPasswordSetAt     time.Time // the date of the user's last password that Vault held; zero once it is invalidated
	verifiedPasswordSetAt time.Time // the date of the user's last password that Oracle accepted

	hasJudgedAge bool // OldestPasswordDays is the age of a password

	// The user's time without a stored password complies only if its invalidation was proved by the end of the period.
	lackedStoredPassword bool // in some part of the period
	invalidationProved   bool // at the end of the period, as far as the events show it
	hasInvalidationEvent bool // an event, in the period or not, has told whether the password is invalidated
}

// A trackedPassword collects the facts about one password and the limits that applied to it. It is judged only when it ends, or when the
// export does, because an operator or a directory may supply or correct its date long after it was stored.
type trackedPassword struct {
	account.UserAuditFacts             // the latest facts
	earliestCompliantSetTime time.Time // a password set before this time has exceeded an age limit; zero if no limit has applied
	hadRotationSchedule      bool      // a rotation schedule applied to the password at some time in the period
	endsWithoutLimit         bool      // neither a limit nor a schedule applied at storedUntil
	storedUntil              time.Time // the last time in the period at which Vault held the password; zero if none
	replacedByOperatorAt     time.Time // when an operator's write replaced the password; zero if none did
}

// startFromCreationEvent starts the timeline with the event that created the integration.
func (t *integrationAuditTimeline) startFromCreationEvent(e Event) {
	t.created = e.Time
	t.wasWatched = e.changes("directory") && !e.changes("password", "signer", "client_secret")
	t.judgedUntil = e.Time
	t.passwordServedSince = e.Time
	t.allPasswordsStoredSince = e.Time
	t.username = e.Username
	t.serverURL = e.ServerURL
	t.credentialVersion, _ = e.CredentialVersion.Int64()
	t.credentialVersionSeenAt = e.Time
}

// factsPerUser returns the facts about each user of the integration. Facts that earlier releases recorded name no user and, for a pair, describe
// only the older password. factsPerUser copies such facts to each known user: the current one, the one named by rotated, and the active ones.
func (t *integrationAuditTimeline) factsPerUser(facts *account.PasswordAuditFacts, rotated string) (users []account.UserAuditFacts) {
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
	for _, r := range t.activeUserRows {
		names = append(names, r.Username)
	}

	// Always include the current user, even if its name is unknown. Skip any other name that is empty or repeated.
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

// updateActiveUsers sets the integration's active users from t.judgedUntil on. It adds a row for each new user, and marks the rows of users
// that are not listed as having left.
func (t *integrationAuditTimeline) updateActiveUsers(users []account.UserAuditFacts) {
	var active []*userRowBuilder
	for _, user := range users {
		i := slices.IndexFunc(t.activeUserRows, func(r *userRowBuilder) bool { return sameUser(r.Username, user.Username) })
		if i < 0 {
			t.userRows = append(t.userRows, &userRowBuilder{User: User{Name: t.name, Username: user.Username}, joinedIntegrationAt: t.judgedUntil})
			active = append(active, t.userRows[len(t.userRows)-1])
			continue
		}
		active = append(active, t.activeUserRows[i])
		t.activeUserRows = slices.Delete(t.activeUserRows, i, i+1)
	}

	for _, r := range t.activeUserRows {
		r.LeftIntegrationAt = t.judgedUntil
	}
	t.activeUserRows = active
}

// findLatestRow returns the latest row of a user. It returns nil if there is none.
func (t *integrationAuditTimeline) findLatestRow(username string) *userRowBuilder {
	for _, r := range slices.Backward(t.userRows) {
		if sameUser(r.Username, username) {
			return r
		}
	}
	return nil
}

// apply updates the timeline with what an event changed. The interval before the event must have been judged.
func (t *integrationAuditTimeline) apply(e Event) {
	verified := e.Result == account.ResultRotated
	rotated := e.Kind == account.AuditRotation && (verified || e.Result == account.ResultUnverified)
	anyChanged := rotated || e.changes("password", "standby_password", "username")
	if anyChanged {
		t.allPasswordsStoredSince = e.Time
	}
	if verified || e.changes("password") {
		t.passwordServedSince = e.Time
	}

	for i, r := range t.activeUserRows {
		// Applications can get a rotation's new password before a login has verified it. The row then already tracks that password, and the
		// result "rotated" means that Oracle has accepted it. Clear Unverified before judgeAndUntrackPassword reads it.
		ownRotation := verified && sameUser(r.Username, e.Username)
		if ownRotation && r.password.SetSource == account.DateFromEngine {
			r.password.Unverified = false
		}

		ownField := "password"
		if i > 0 {
			ownField = "standby_password"
		}
		ended := e.changes(ownField) || ownRotation

		// Record when a write replaced the same user's password. If that was soon after it was stored, trackedPassword.complianceReason may
		// excuse it as mistyped.
		sameUsers := !e.changes("username", "standby_username")
		if ended && e.Kind == account.AuditChange && sameUsers {
			r.password.replacedByOperatorAt = e.Time
		}

		// Earlier releases recorded one date for both passwords of a pair, so a change of either ends the tracking of both.
		if ended || (anyChanged && r.password.FirstStoredAt.IsZero()) {
			r.judgeAndUntrackPassword()
		}
	}

	// A move of the pod keeps the passwords and their dates. If the host changes together with either, the same user name means another user
	// on another pod, so end the rows of the present users.
	otherPod := t.serverURL != "" && e.changes("server_url") && !samePod(e.ServerURL, t.serverURL)
	if otherPod && e.changes("password", "password_set_time") {
		t.updateActiveUsers(nil)
	}

	// A rotation event names the user being rotated, which may be the standby. It becomes the current user only if the rotation succeeded.
	if e.Kind != account.AuditRotation || verified {
		t.username = cmp.Or(e.Username, t.username)
	}
	t.serverURL = cmp.Or(e.ServerURL, t.serverURL)
}

func (r *userRowBuilder) setInvalidated(invalidated bool) {
	r.PasswordInvalidated = invalidated
	if invalidated {
		r.lastPasswordSetAt = time.Time{}
	}
}

// updatePasswordFacts records the facts about the user's password for the next interval to be judged. allPasswordsStoredSince is the time
// since which Vault has held every password of the integration. It stands in for FirstStoredAt, which earlier releases did not record.
func (r *userRowBuilder) updatePasswordFacts(facts account.UserAuditFacts, allPasswordsStoredSince time.Time) {
	switch {
	case facts.SetTime.IsZero() && !r.lastPasswordSetAt.IsZero(): // an earlier release retired the password and forgot its date
		facts.SetTime = r.lastPasswordSetAt
		facts.Retired = true
	case !facts.SetTime.IsZero() && facts.FirstStoredAt.IsZero() && !allPasswordsStoredSince.IsZero():
		// The password was set no later than the time since which Vault has held it.
		facts.SetTime = clock.Earlier(facts.SetTime, allPasswordsStoredSince)
	}

	// An invalidation applies only to a password that Vault no longer holds, so a stored password clears the flag.
	hasStoredPassword := !facts.SetTime.IsZero() && !facts.Retired
	if hasStoredPassword {
		r.PasswordInvalidated = false
	}

	// If the facts describe another password, or none, the tracked password has ended and can be judged.
	before := r.password.UserAuditFacts
	replaced := !before.FirstStoredAt.IsZero() && !before.FirstStoredAt.Equal(facts.FirstStoredAt)
	fromEarlierRelease := before.FirstStoredAt.IsZero() && !before.SetTime.IsZero()
	if replaced || before.Retired != facts.Retired || facts.SetTime.IsZero() {
		r.judgeAndUntrackPassword()
	} else if fromEarlierRelease {
		// In earlier releases, a write could overwrite a password's date, so judge the age so far by the previous date.
		r.judgeAge()

		// If an assumed date replaces a known one, keep the earlier of the two, so that the password does not appear younger.
		if before.SetSource != account.DateAssumed && facts.SetSource == account.DateAssumed {
			facts.SetTime = clock.Earlier(before.SetTime, facts.SetTime)
			facts.SetSource = before.SetSource
		}
	}

	r.password.UserAuditFacts = facts
	r.lastPasswordSetAt = facts.SetTime
	if facts.ClientSecret { // a removed client secret must not be taken for a retired password later
		r.lastPasswordSetAt = time.Time{}
	}
}

// recordPolicyLimitsUntil records that Vault held the password until end, and that this age limit and schedule applied to it. The time end
// must be in the period.
func (r *userRowBuilder) recordPolicyLimitsUntil(end time.Time, maxAgeSeconds int64, schedule account.RotationSchedule) {
	p := &r.password
	p.storedUntil = end
	p.hadRotationSchedule = p.hadRotationSchedule || schedule != account.RotationSchedule{}
	p.endsWithoutLimit = maxAgeSeconds == 0 && schedule == account.RotationSchedule{}
	r.lackedStoredPassword = r.lackedStoredPassword || p.SetTime.IsZero() || p.Retired
	r.invalidationProved = r.invalidationProved && !p.Retired // an earlier proof was about another password
	if maxAgeSeconds > 0 {
		p.earliestCompliantSetTime = clock.Later(p.earliestCompliantSetTime, end.Add(-time.Duration(maxAgeSeconds)*time.Second))
	}
}

// judgeAge updates OldestPasswordDays with the password's age, computed from the most recently recorded SetTime. It gives the row the reason
// PasswordTooOld if that age exceeded a limit.
func (r *userRowBuilder) judgeAge() {
	p := r.password
	if p.storedUntil.IsZero() || p.SetTime.IsZero() || p.Retired {
		return
	}
	r.hasJudgedAge = true
	r.OldestPasswordDays = max(r.OldestPasswordDays, Days(p.storedUntil.Sub(p.SetTime)/account.Day))
	// An estimated SetTime is enough for this verdict, because the password is at least that old.
	if p.SetTime.Before(p.earliestCompliantSetTime) {
		r.ComplianceReason = graver(r.ComplianceReason, PasswordTooOld)
	}
}

// judgeAndUntrackPassword judges the password, and stops tracking it.
func (r *userRowBuilder) judgeAndUntrackPassword() {
	r.judgeAge()
	if !r.password.storedUntil.IsZero() {
		r.ComplianceReason = graver(r.ComplianceReason, r.password.complianceReason(r.verifiedPasswordSetAt))
	}
	if p := r.password; !p.Unverified && !p.SetTime.IsZero() {
		r.verifiedPasswordSetAt = p.SetTime
	}
	r.password = trackedPassword{}
}

// complianceReason returns the reason for the verdict on a password, except for PasswordTooOld and NoPassword, which are decided for its row.
// verifiedPasswordSetAt is the date of the user's last password that Oracle accepted, or zero.
func (p trackedPassword) complianceReason(verifiedPasswordSetAt time.Time) ComplianceReason {
	// A password that Oracle never accepted and that was soon replaced counts as mistyped. Oracle then still had the last password that it
	// accepted, so the mistake is excused only if that password was not too old.
	mistyped := p.Unverified && !p.replacedByOperatorAt.IsZero() && p.replacedByOperatorAt.Sub(p.FirstStoredAt) <= account.CorrectionWindow &&
		(verifiedPasswordSetAt.IsZero() || !verifiedPasswordSetAt.Before(p.earliestCompliantSetTime))
	limited := !p.earliestCompliantSetTime.IsZero() || p.hadRotationSchedule
	switch {
	case p.SetTime.IsZero():
		return nothingToJudge
	case limited && p.SetSource == account.DateAssumed && !mistyped:
		return AgeAssumed
	case p.Retired && p.SetTime.Before(p.earliestCompliantSetTime):
		return NotInvalidated
	case p.Retired:
		return nothingToJudge
	case !limited:
		return NoLimit
	case !p.WithdrawnSetTime.IsZero() && p.WithdrawnSetTime.Before(p.earliestCompliantSetTime):
		return AgeCorrected
	case p.Unverified && !mistyped:
		return PasswordUnverified
	case p.endsWithoutLimit: // the limit was removed, so the password's later age was not judged
		return NoLimit
	}

	return WithinPolicy
}

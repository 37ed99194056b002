package export

import (
	"cmp"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// A complianceCalculator computes the compliance of one mount's users from audit events. It does no I/O and retains only policy events and gaps.
type complianceCalculator struct {
	period             Period
	auditCompleteSince time.Time
	schedules          map[string]account.RotationSchedule // the current schedule of each policy, by name

	policyChanges        map[string][]Event                   // by policy, oldest first
	latestTimelineByName map[string]*integrationAuditTimeline // the newest timeline for each name; a name can be reused after a deletion
	timelines            []*integrationAuditTimeline
	gaps                 Gaps // the gaps that overlap the period; the missing events may have concerned any integration
	hasUnreadableEvent   bool // an event could not be read, and may have concerned any integration
}

func newComplianceCalculator(period Period, completeSince time.Time, schedules map[string]account.RotationSchedule) *complianceCalculator {
	return &complianceCalculator{
		period:               period,
		auditCompleteSince:   completeSince,
		schedules:            schedules,
		policyChanges:        map[string][]Event{},
		latestTimelineByName: map[string]*integrationAuditTimeline{},
	}
}

func (c *complianceCalculator) ensureTimeline(name string) *integrationAuditTimeline {
	if c.latestTimelineByName[name] == nil {
		c.latestTimelineByName[name] = &integrationAuditTimeline{name: name}
		c.timelines = append(c.timelines, c.latestTimelineByName[name])
	}
	return c.latestTimelineByName[name]
}

// addPage processes the next audit events. The inventory replays events up to now, when the statuses were read, and ends with those statuses.
// Later events would be out of order, so they go to addEventNewerThanStatus.
func (c *complianceCalculator) addPage(events []Event, now time.Time) {
	for _, e := range events {
		if e.Time.Before(now) {
			c.applyEvent(e)
		} else {
			c.addEventNewerThanStatus(e)
		}
	}
}

// applyEvent processes the next audit event. Pass events outside the period too, because they describe passwords used in the period.
func (c *complianceCalculator) applyEvent(e Event) {
	switch {
	case e.Kind == account.AuditGap:
		c.addGap(account.AuditRecordGap{From: e.GapFrom, To: e.GapTo, Reason: account.AuditGapReason(e.Reason)})
	case e.EntryType == "policy" && e.Before != nil:
		c.policyChanges[e.EntryName] = append(c.policyChanges[e.EntryName], e)
	case e.EntryType == "integration":
		if e.Kind == account.AuditCreate {
			delete(c.latestTimelineByName, e.EntryName)
		}
		c.addTo(c.ensureTimeline(e.EntryName), e)
	case e.EntryType == "directory":
		c.applyDirectoryEvent(e)
	}
}

// addEventNewerThanStatus processes an event from after the time of the statuses. It records a gap as usual. For an integration's event, it
// turns off the comparison of credential_version: a status that was read late may already show the event's version, which would look like
// missing events.
func (c *complianceCalculator) addEventNewerThanStatus(e Event) {
	if t := c.latestTimelineByName[e.EntryName]; e.Kind == account.AuditGap {
		c.applyEvent(e)
	} else if t != nil && e.EntryType == "integration" {
		t.credentialVersion = 0
	}
}

func (c *complianceCalculator) addGap(gap account.AuditRecordGap) {
	if gap.From.Before(c.period.To) && !gap.To.Before(c.period.From) {
		c.gaps = c.gaps.with(gap)
	}
}

// recordVersionGap records a gap if credential_version has grown by more than allowedGrowth since the last event.
func (c *complianceCalculator) recordVersionGap(t *integrationAuditTimeline, version, allowedGrowth int64, at time.Time) {
	if t.credentialVersion > 0 && version > t.credentialVersion+allowedGrowth {
		c.addGap(account.AuditRecordGap{From: t.credentialVersionSeenAt, To: at, Reason: account.GapEventsMissing})
	}
	if version > 0 {
		t.credentialVersion = version
		t.credentialVersionSeenAt = at
	}
}

// addTo applies an integration's event to the timeline t, and then to the row of the user that the event names.
func (c *complianceCalculator) addTo(t *integrationAuditTimeline, e Event) {
	switch e.Kind {
	case account.AuditCreate:
		t.startFromCreationEvent(e)
	case account.AuditChange, account.AuditRotation, account.AuditDelete:
		c.addChange(t, e)
	default: // other kinds change no stored password
		c.ensureUserRow(t, e)
	}

	if r := t.findLatestRow(e.Username); r != nil {
		c.addToRow(r, e)
		c.noteInvalidationProof(r, e)
	}
}

// noteInvalidationProof records whether an event proves the invalidation of a user's password, or contradicts an earlier proof. Earlier
// releases set password_invalidated without a login, so that change is no proof.
func (c *complianceCalculator) noteInvalidationProof(r *userRowBuilder, e Event) {
	setsFlag := e.changes("password_invalidated") && e.Values["password_invalidated"] != "false"
	if e.Kind != account.AuditInvalidation && e.Kind != account.AuditSetElsewhere && !setsFlag {
		return
	}

	r.hasInvalidationEvent = true
	if e.Time.Before(c.period.To) && !setsFlag {
		r.invalidationProved = e.Result == account.ResultVerified
	}
}

// ensureUserRow adds a row for the user that an event names, if the user has none and the event lists the integration's users or records a
// change of roles. For an invalidation that lists the users, it always judges the time up to the event.
func (c *complianceCalculator) ensureUserRow(t *integrationAuditTimeline, e Event) {
	hasRow := t.findLatestRow(e.Username) != nil
	listsUsers := e.Before != nil && len(e.Before.Users) > 0

	switch {
	case listsUsers && (!hasRow || e.Kind == account.AuditInvalidation):
		c.applyFactsAndJudge(t, e.Before, "", e.Time)
	case e.Kind == account.AuditRoles && !hasRow:
		t.username = cmp.Or(t.username, e.Username)
		t.updateActiveUsers(t.factsPerUser(nil, e.Username))
	}
}

// addToRow updates a user's row with an event. It records whether the user's old password was invalidated or forgotten, and counts the
// rotations and role changes that lie in the period.
func (c *complianceCalculator) addToRow(r *userRowBuilder, e Event) {
	switch {
	case e.Kind == account.AuditInvalidation:
		r.setInvalidated(e.Result == account.ResultVerified)
	case e.Kind == account.AuditSetElsewhere:
		r.setInvalidated(false)
	case e.changes("password_invalidated"):
		r.setInvalidated(e.Values["password_invalidated"] != "false" && !e.changes("password", "username"))
	case e.changes("password_forgotten"):
		r.lastPasswordSetAt = time.Time{} // an operator has stated that the retired password was made unusable in another way
	case !c.period.contains(e.Time):
	case e.Kind == account.AuditRotation && e.Result == account.ResultRotated:
		r.Rotations++
	case e.Kind == account.AuditRotation && e.Result == account.ResultFailed:
		r.FailedRotations++
	case e.Kind == account.AuditRoles:
		r.RoleChanges++
	}
}

// addChange processes the event of a change, a rotation or a deletion. It evaluates compliance up to the event, and then applies the event to
// the timeline.
func (c *complianceCalculator) addChange(t *integrationAuditTimeline, e Event) {
	// Only a new password or user raises credential_version, and only by one. Any other increase shows that events are missing.
	version, _ := e.CredentialVersion.Int64() // zero if the event has none
	var allowedGrowth int64
	if e.Kind == account.AuditRotation || e.changes("password", "username") {
		allowedGrowth = 1
	}
	c.recordVersionGap(t, version, allowedGrowth, e.Time)

	// If the earlier user name or URL is unknown, take it from the event, unless the event changed it.
	if t.username == "" && !e.changes("username") {
		t.username = e.Username
	}
	if t.serverURL == "" && !e.changes("server_url") {
		t.serverURL = e.ServerURL
	}

	rotatedUser := ""
	if e.Kind == account.AuditRotation {
		rotatedUser = e.Username
	}
	c.applyFactsAndJudge(t, e.Before, rotatedUser, e.Time)
	t.apply(e)

	// Events that earlier releases of the engine wrote name only the current user. After a change of users, keep only that one.
	listsUsers := e.Before != nil && len(e.Before.Users) > 0
	if e.changes("username", "standby_username") && !listsUsers {
		t.updateActiveUsers([]account.UserAuditFacts{{Username: t.username}})
	}
	if e.Kind == account.AuditDelete {
		t.deleted = e.Time
	}
}

// applyFactsAndJudge evaluates compliance for the interval [t.judgedUntil, until], where facts describe the end of the interval and may be
// nil. It splits the interval at each policy change, so that each part is checked against the limits in effect at the time.
func (c *complianceCalculator) applyFactsAndJudge(t *integrationAuditTimeline, facts *account.PasswordAuditFacts, rotated string, until time.Time) {
	users := t.factsPerUser(facts, rotated)
	t.updateActiveUsers(users)
	if facts == nil {
		c.judge(t, nil, until)
		return
	}

	t.serverURL = cmp.Or(facts.ServerURL, t.serverURL)
	for i, r := range t.activeUserRows {
		r.updatePasswordFacts(users[i], t.allPasswordsStoredSince)
		r.Policy = facts.Policy
	}

	for _, change := range c.policyChanges[facts.Policy] {
		if change.Time.After(t.judgedUntil) {
			c.judge(t, change.Before, change.Time)
		}
	}
	c.judge(t, &account.PasswordAuditFacts{RotationSchedule: facts.RotationSchedule, MaxAgeSeconds: usePerUserMaxAge}, until)
}

// usePerUserMaxAge, as a policy's MaxAgeSeconds, tells judge to take the age limit from the facts about each user.
const usePerUserMaxAge = -1

// finish returns the inventory's rows, ordered by name. Call it after the last event has been added.
func (c *complianceCalculator) finish(mount estate.Mount, now time.Time) []User {
	for _, status := range mount.Statuses {
		if t := c.ensureTimeline(status.Name); status.Unreadable() {
			c.addUnreadable(t, status, now)
		} else {
			c.addStatus(t, status, now)
		}
	}
	for _, d := range mount.Directories {
		c.addDirectory(d, now)
	}

	var users []User
	for _, t := range c.timelines {
		if len(t.userRows) == 0 { // the integration was created, and then vanished without an event
			t.updateActiveUsers(t.factsPerUser(nil, ""))
		}
		first := len(users)
		for _, r := range t.userRows {
			r.Mount = mount.Path
			if c.setComplianceVerdict(t, r) {
				users = append(users, r.User)
			}
		}
		mergeStandbyVerdict(users[first:])
	}

	for i, u := range users {
		users[i].Compliance = u.ComplianceReason.Verdict()
		if u.ComplianceReason == nothingToJudge {
			users[i].ComplianceReason = NoPassword
		}
	}

	slices.SortStableFunc(users, func(a, b User) int { return cmp.Compare(a.Name, b.Name) })
	return users
}

// mergeStandbyVerdict merges the verdict and the counts of a pair's standby into the current user's row, which then covers both users. If the
// standby joined after the period, it clears StandbyUsername instead. The rows must be those of one integration.
func mergeStandbyVerdict(rows []User) {
	i := slices.IndexFunc(rows, func(u User) bool { return u.StandbyUsername != "" })
	if i < 0 {
		return
	}

	pair := &rows[i]
	j := slices.IndexFunc(rows, func(u User) bool { return u.Username == pair.StandbyUsername && u.LeftIntegrationAt.IsZero() })
	if j < 0 {
		pair.StandbyUsername = ""
		return
	}

	pair.ComplianceReason = graver(pair.ComplianceReason, rows[j].ComplianceReason)
	pair.OldestPasswordDays = max(pair.OldestPasswordDays, rows[j].OldestPasswordDays)
	pair.Rotations += rows[j].Rotations
	pair.FailedRotations += rows[j].FailedRotations
	pair.RoleChanges += rows[j].RoleChanges
}

// setComplianceVerdict gives a row the reason for its verdict, and reports whether the integration had the user during the period.
func (c *complianceCalculator) setComplianceVerdict(t *integrationAuditTimeline, r *userRowBuilder) bool {
	r.IntegrationCreatedAt = t.created
	r.IntegrationDeletedAt = t.deleted
	r.CompleteSince = c.auditCompleteSince
	r.JudgedFrom = clock.Later(r.joinedIntegrationAt, c.period.From)
	r.JudgedTo = clock.Earlier(cmp.Or(r.LeftIntegrationAt, t.deleted, c.period.To), c.period.To)
	vanished := !t.existsAtExport && t.deleted.IsZero()
	if r.JudgedFrom.Before(c.auditCompleteSince) || c.hasUnreadableEvent || vanished || c.gaps.overlap(r.JudgedFrom, r.JudgedTo) {
		r.ComplianceReason = graver(r.ComplianceReason, RecordIncomplete)
	}

	r.judgeAndUntrackPassword()
	if t.wasWatched && !r.hasJudgedAge {
		r.OldestPasswordDays = unknownAge
	}
	if r.lackedStoredPassword && !r.invalidationProved {
		r.ComplianceReason = graver(r.ComplianceReason, NoPassword)
	}
	r.ComplianceReason = cmp.Or(r.ComplianceReason, RecordIncomplete)
	return c.period.contains(r.JudgedFrom) && !r.JudgedTo.Before(c.period.From)
}

// addStatus evaluates compliance from an integration's last event until now, and copies its status into the rows of its present users.
func (c *complianceCalculator) addStatus(t *integrationAuditTimeline, status estate.Status, now time.Time) {
	c.recordVersionGap(t, status.CredentialVersion, 0, now)
	c.applyFactsAndJudge(t, c.factsOf(status), "", now)
	t.existsAtExport = true
	t.wasWatched = t.wasWatched || status.Watched()
	t.deleted = time.Time{} // the integration still exists, so any delete event came from an interrupted deletion

	// Former users get the integration's labels too.
	for _, r := range t.userRows {
		r.Owner = status.Owner
		r.Description = status.Description
	}

	for i, a := range status.Accounts() {
		t.activeUserRows[i].fillFromStatus(status, a)
	}

	current := t.activeUserRows[0]
	current.PasswordInvalidated = status.PasswordInvalidated
	if status.Standby != nil {
		current.StandbyUsername = status.Standby.Username
	}

	// Without an event, the proof is older than the audit record. The status also shows a contradiction that an earlier release did not record.
	switch {
	case !current.hasInvalidationEvent:
		current.invalidationProved = status.PasswordInvalidated
	case status.Access == account.AccessToken && !c.period.To.Before(now):
		current.invalidationProved = current.invalidationProved && status.PasswordInvalidated
	}
}

// addUnreadable ends the timeline of an integration whose status has no facts. Its rows are judged as if it had vanished without an event.
func (c *complianceCalculator) addUnreadable(t *integrationAuditTimeline, status estate.Status, now time.Time) {
	t.username = cmp.Or(status.Username, t.username)
	t.serverURL = cmp.Or(status.ServerURL, t.serverURL)
	t.deleted = time.Time{}
	c.applyFactsAndJudge(t, nil, "", now)

	for _, r := range t.activeUserRows {
		r.State = status.State
	}
}

// factsOf converts a status to the facts that an audit event would carry, so that both can be evaluated in the same way.
func (c *complianceCalculator) factsOf(status estate.Status) *account.PasswordAuditFacts {
	return &account.PasswordAuditFacts{
		Policy:           status.Policy,
		RotationSchedule: c.schedules[status.Policy],
		ServerURL:        status.ServerURL,
		Users:            status.Users,
	}
}

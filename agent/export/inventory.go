package export

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// User is a row of the inventory: an integration that existed during the period. Add fields at the end to keep the CSV column order.
type User struct {
	Mount           string    `json:"mount"`
	Name            string    `json:"name"`
	Username        string    `json:"username"`
	StandbyUsername string    `json:"standby_username,omitempty"`
	ServerURL       string    `json:"server_url"`
	Owner           string    `json:"owner,omitempty"`
	Description     string    `json:"description,omitempty"`
	Policy          string    `json:"policy"`
	Compliance      Verdict   `json:"compliance"`
	Reason          Reason    `json:"compliance_reason"`
	JudgedFrom      time.Time `json:"judged_from"`
	JudgedTo        time.Time `json:"judged_to"`
	CompleteSince   time.Time `json:"record_complete_since"`
	OldestDays      int       `json:"oldest_password_days"`
	Rotations       int       `json:"rotations"`
	FailedRotations int       `json:"failed_rotations"`
	RoleChanges     int       `json:"role_changes"`
	Created         time.Time `json:"created_time,omitzero"`
	Deleted         time.Time `json:"deleted_time,omitzero"`

	// The remaining fields describe the integration at the time of the export.
	State        account.State  `json:"state,omitempty"`
	Access       account.Access `json:"access,omitempty"`
	AutoRotate   bool           `json:"auto_rotate"`
	PasswordSet  time.Time      `json:"password_set_time,omitzero"`
	MaxAgeDays   int64          `json:"password_max_age_days"`
	LastRotation time.Time      `json:"last_rotation_time,omitzero"`
	Directory    string         `json:"directory,omitempty"`
	Signer       string         `json:"signer,omitempty"`
	Roles        []string       `json:"roles,omitempty"`
	Invalidated  bool           `json:"password_invalidated"`
}

// An inventory computes the compliance of one mount's integrations from audit events. It does no I/O and retains only policy events.
type inventory struct {
	period        Period
	completeSince time.Time
	schedules     map[string]account.RotationSchedule // the current schedule of each policy, by name

	policyChanges map[string][]Event   // by policy, oldest first
	latest        map[string]*timeline // the newest timeline for each name; a name can be reused after a deletion
	timelines     []*timeline
	damaged       bool // an event could not be read, and may have concerned any integration
}

// A timeline accumulates the inventory row of one integration, from its creation to its deletion.
type timeline struct {
	User
	judged  time.Time // compliance has been evaluated up to this time
	current time.Time // when applications first got the current password; zero if no audit event shows that

	schedule      account.RotationSchedule // the rotation schedule in effect when compliance was last evaluated
	scheduleStart time.Time

	// The next two fields allow a password's age to be checked in hindsight. An operator or a directory may supply or correct the age
	// long after the password was stored.
	set      time.Time // when the password was really set, or zero if that is not known yet
	earliest time.Time // a password set before this time has exceeded an age limit; zero if no limit has applied
}

func newInventory(period Period, completeSince time.Time, schedules map[string]account.RotationSchedule) *inventory {
	return &inventory{
		period: period, completeSince: completeSince, schedules: schedules,
		policyChanges: map[string][]Event{}, latest: map[string]*timeline{},
	}
}

func (v *inventory) timeline(name string) *timeline {
	if v.latest[name] == nil {
		v.latest[name] = &timeline{User: User{Name: name}}
		v.timelines = append(v.timelines, v.latest[name])
	}
	return v.latest[name]
}

// add processes the next audit event. Pass events outside the period too, because they describe passwords used in the period.
func (v *inventory) add(e Event) {
	switch e.EntryType {
	case "policy":
		if e.Before != nil {
			v.policyChanges[e.Name] = append(v.policyChanges[e.Name], e)
		}
	case "integration":
		if e.Kind == account.AuditCreate {
			delete(v.latest, e.Name)
		}
		v.addTo(v.timeline(e.Name), e)
	}
}

func (v *inventory) addTo(t *timeline, e Event) {
	t.Username, t.ServerURL = cmp.Or(e.Account, t.Username), cmp.Or(e.ServerURL, t.ServerURL)
	switch e.Kind {
	case account.AuditCreate:
		t.Created, t.judged, t.current = e.Time, e.Time, e.Time
	case account.AuditChange, account.AuditRotation:
		v.advance(t, e.Before, e.Time)
	case account.AuditDelete:
		v.advance(t, e.Before, e.Time)
		t.Deleted = e.Time
	case account.AuditRoles, account.AuditKeyRenewal:
	}
	if e.Result == account.ResultRotated || e.changes("password") {
		t.current = e.Time
	}
	if e.Result == account.ResultRotated || e.changes("password", "standby_password", "username") {
		t.endPassword()
	}
	switch {
	case !v.period.contains(e.Time):
	case e.Result == account.ResultRotated:
		t.Rotations++
	case e.Result == account.ResultFailed:
		t.FailedRotations++
	case e.Kind == account.AuditRoles:
		t.RoleChanges++
	}
}

// learnAge records s.SetTime as the time when the password was really set, unless s.SetTime is an estimate. If the real time is known,
// learnAge checks it against the age limits that applied earlier. It returns a copy of s, with the real time if known.
func (t *timeline) learnAge(s account.PasswordFacts) *account.PasswordFacts {
	if s.SetTime.IsZero() {
		return &s
	}
	if !assumed(&s) {
		t.set = s.SetTime
	}
	if !t.set.IsZero() {
		if t.set.Before(t.earliest) {
			t.Reason = PasswordTooOld
		}
		s.SetTime, s.SetSource = t.set, ""
	}
	return &s
}

// endPassword stops tracking the current password. If an age limit applied but the real age is unknown, it records AgeAssumed.
func (t *timeline) endPassword() {
	if t.set.IsZero() && !t.earliest.IsZero() {
		t.Reason = graver(t.Reason, AgeAssumed)
	}
	t.set, t.earliest = time.Time{}, time.Time{}
}

// advance evaluates compliance for the interval [t.judged, until], where s describes the password at the end of the interval. It
// splits the interval at each policy change, so that each part is checked against the limits in effect at the time.
func (v *inventory) advance(t *timeline, s *account.PasswordFacts, until time.Time) {
	if s != nil {
		s = t.learnAge(*s)
		t.Policy = s.Policy
		for _, change := range v.policyChanges[s.Policy] {
			if change.Time.After(t.judged) {
				earlier := *s
				if earlier.RotationSchedule = change.Before.RotationSchedule; !s.DirectoryLimit {
					earlier.MaxAgeSeconds = change.Before.MaxAgeSeconds
				}
				v.judge(t, &earlier, change.Time)
			}
		}
	}
	v.judge(t, s, until)
}

// judge evaluates compliance for the interval [t.judged, until]. The facts in s must hold for the whole interval.
func (v *inventory) judge(t *timeline, s *account.PasswordFacts, until time.Time) {
	start, end := clock.Later(t.judged, clock.Later(v.period.From, v.completeSince)), clock.Earlier(until, v.period.To)
	if s != nil && s.RotationSchedule != t.schedule {
		t.schedule, t.scheduleStart = s.RotationSchedule, t.judged
	}
	t.judged = until
	if end.Before(start) || !start.Before(v.period.To) {
		return
	}
	reason := judgeAge(s, end)
	// Count the password as compliant for now. Later, learnAge may find it too old, or endPassword may find its age still unknown.
	if reason == AgeAssumed || reason == WithinPolicy {
		reason, t.earliest = WithinPolicy, clock.Later(t.earliest, end.Add(-time.Duration(s.MaxAgeSeconds)*time.Second))
	}
	t.Reason = graver(t.Reason, reason)
	if s == nil || s.SetTime.IsZero() {
		return
	}
	t.OldestDays = max(t.OldestDays, int(end.Sub(s.SetTime)/account.Day))
	switch since := clock.Later(s.SetTime, t.current); {
	case overdue(t.schedule, t.scheduleStart, clock.Later(since, v.completeSince), end):
		t.Reason = graver(t.Reason, RotationOverdue)
	case overdue(t.schedule, t.scheduleStart, since, end): // looks overdue, but the audit record starts too late to prove it
		t.Reason = graver(t.Reason, RecordIncomplete)
	case t.schedule != account.RotationSchedule{}:
		t.Reason = graver(t.Reason, WithinPolicy)
	}
}

// finish returns the inventory's rows, ordered by name. Call it after the last event has been added.
func (v *inventory) finish(mount estate.Mount) ([]User, error) {
	for _, status := range mount.Statuses {
		t := v.timeline(status.Name)
		state, err := t.describe(status)
		if err != nil {
			return nil, err
		}
		state.RotationSchedule = v.schedules[state.Policy]
		v.advance(t, state, v.period.To)
		t.Deleted = time.Time{} // the integration still exists, so any delete event came from an interrupted deletion
	}
	var users []User
	for _, t := range v.timelines {
		t.Mount, t.CompleteSince = mount.Path, v.completeSince
		t.JudgedFrom, t.JudgedTo = clock.Later(t.Created, v.period.From), clock.Earlier(cmp.Or(t.Deleted, v.period.To), v.period.To)
		if !v.period.contains(t.JudgedFrom) || t.JudgedTo.Before(v.period.From) {
			continue
		}
		if t.JudgedFrom.Before(v.completeSince) || v.damaged || t.State == "" && t.Deleted.IsZero() {
			t.Reason = graver(t.Reason, RecordIncomplete)
		}
		t.endPassword()
		t.Compliance = t.Reason.Verdict()
		users = append(users, t.User)
	}
	slices.SortStableFunc(users, func(a, b User) int { return cmp.Compare(a.Name, b.Name) })
	return users, nil
}

// accountStatus holds the fields of a status that estate.Status lacks.
type accountStatus struct {
	Username string    `json:"username"`
	Set      time.Time `json:"password_set_time"`
	Source   string    `json:"password_set_source"`
	Rules    struct {
		MaxAge int64  `json:"password_max_age"`
		Source string `json:"source"`
	} `json:"rules"`
	Directory struct {
		Roles []string `json:"roles"`
	} `json:"directory_view"`
	Invalidated bool           `json:"password_invalidated"`
	Standby     *accountStatus `json:"standby"`
}

// describe copies the integration's current status into u, and returns the password's set time, policy and age limit.
func (u *User) describe(status estate.Status) (*account.PasswordFacts, error) {
	var a accountStatus
	if err := json.Unmarshal(status.Raw, &a); err != nil {
		return nil, fmt.Errorf("read the status of %s: %w", status.Name, err)
	}
	u.Username, u.ServerURL, u.Owner, u.Description = status.Username, status.ServerURL, status.Owner, status.Description
	u.State, u.Access, u.AutoRotate = status.State, status.Access, !status.RotationOff()
	u.Directory, u.Roles, u.Invalidated = status.Directory, a.Directory.Roles, a.Invalidated
	if status.LastRotation != nil {
		u.LastRotation = *status.LastRotation
	}
	if status.Token != nil {
		u.Signer = status.Token.Signer
	}
	state := &account.PasswordFacts{Policy: status.Policy, MaxAgeSeconds: a.Rules.MaxAge, DirectoryLimit: a.Rules.Source == "directory"}
	if status.Access == account.AccessToken {
		return state, nil
	}
	u.PasswordSet, u.MaxAgeDays = a.Set, a.Rules.MaxAge/int64(account.Day/time.Second)
	state.SetTime, state.SetSource = a.Set, a.Source
	// Judge a pair by its older password. The pair's age counts as an estimate if the age of either password is an estimate.
	if a.Standby != nil {
		u.StandbyUsername, state.SetTime = a.Standby.Username, clock.Earlier(a.Set, a.Standby.Set)
		if !assumed(state) {
			state.SetSource = a.Standby.Source
		}
	}
	return state, nil
}

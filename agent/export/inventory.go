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

// User is a row of the inventory: an integration that existed during the period. New fields go last, because they are columns.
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

	// These describe the integration at the time of the export.
	State        account.State  `json:"state,omitempty"`
	Access       account.Access `json:"access,omitempty"`
	AutoRotate   bool           `json:"auto_rotate"`
	PasswordSet  time.Time      `json:"password_set_time,omitzero"`
	MaxAgeDays   int64          `json:"password_max_age_days"`
	LastRotation time.Time      `json:"last_rotation_time,omitzero"`
	Directory    string         `json:"directory,omitempty"`
	Signer       string         `json:"signer,omitempty"`
	Roles        []string       `json:"roles,omitempty"`
}

// An inventory judges the integrations of one mount from their events. It does no I/O, and keeps no event.
type inventory struct {
	period        Period
	completeSince time.Time
	schedules     map[string]schedule // of the existing policies

	limitChanged, scheduleChanged map[string]time.Time // by policy
	existing                      map[string]*timeline
	deleted                       []*timeline
}

// A timeline follows one integration from its creation to its deletion.
type timeline struct {
	User
	judged  time.Time // the time up to which Reason is known
	current time.Time // when the served password became current, or zero if that is not in the record
	uses    map[string]policyUse
}

func newInventory(period Period, completeSince time.Time, schedules map[string]schedule) *inventory {
	return &inventory{
		period: period, completeSince: completeSince, schedules: schedules,
		limitChanged: map[string]time.Time{}, scheduleChanged: map[string]time.Time{}, existing: map[string]*timeline{},
	}
}

func (v *inventory) timeline(name string) *timeline {
	if v.existing[name] == nil {
		v.existing[name] = &timeline{User: User{Name: name}, uses: map[string]policyUse{}}
	}
	return v.existing[name]
}

// add takes the next event. It needs those outside the period too, because they describe passwords that were in use during it.
func (v *inventory) add(e Event) {
	switch e.EntryType {
	case "policy":
		if e.Kind == "delete" || e.changes("password_max_age") {
			v.limitChanged[e.Name] = e.Time
		}
		if e.Kind == "delete" || e.changes("rotation_period", "rotation_schedule", "rotation_window") {
			v.scheduleChanged[e.Name] = e.Time
		}
	case "integration":
		v.addTo(v.timeline(e.Name), e)
	}
}

func (v *inventory) addTo(t *timeline, e Event) {
	t.Username, t.ServerURL = cmp.Or(e.Account, t.Username), cmp.Or(e.ServerURL, t.ServerURL)
	switch e.Kind {
	case "create":
		t.Created, t.judged, t.current = e.Time, e.Time, e.Time
	case "change":
		// An assumed age is judged as late as possible, because an operator or a directory may yet supply the true one.
		if !e.Before.assumed() || e.changes("password", "standby_password", "username", "standby_username", "server_url", "policy") {
			v.advance(t, e.Before, e.Time)
		}
	case "rotation":
		v.advance(t, e.Before, e.Time)
	case "delete":
		v.advance(t, e.Before, e.Time)
		t.Deleted = e.Time
		v.deleted = append(v.deleted, t)
		delete(v.existing, t.Name)
	}
	if e.Result == "rotated" || e.changes("password") {
		t.current = e.Time
	}
	switch {
	case !v.period.contains(e.Time):
	case e.Result == "rotated":
		t.Rotations++
	case e.Result == "failed":
		t.FailedRotations++
	case e.Kind == "roles":
		t.RoleChanges++
	}
}

// advance judges the time from t.judged to until, during which the integration was in state s.
func (v *inventory) advance(t *timeline, s *PasswordState, until time.Time) {
	start, end := clock.Later(t.judged, clock.Later(v.period.From, v.completeSince)), clock.Earlier(until, v.period.To)
	t.judged = until
	if s != nil {
		t.Policy = s.Policy
	}
	if end.Before(start) || !start.Before(v.period.To) {
		return
	}
	t.Reason = graver(t.Reason, judgeAge(s, start, end, v.limitChanged[t.Policy]))
	if s == nil || s.Set.IsZero() {
		return
	}
	t.OldestDays = max(t.OldestDays, int(end.Sub(s.Set)/account.Day))
	use, schedule := t.uses[s.Policy], v.schedules[s.Policy]
	use.start = cmp.Or(use.start, start)
	if since := clock.Later(s.Set, t.current); schedule.overdue(clock.Later(since, v.completeSince), end) {
		use.overdue = end
	} else if schedule.overdue(since, end) {
		use.unsure = true
	}
	t.uses[s.Policy] = use
}

// finish returns the rows, ordered by name, after the last event.
func (v *inventory) finish(mount estate.Mount) ([]User, error) {
	timelines := v.deleted
	for _, status := range mount.Statuses {
		t := v.timeline(status.Name)
		state, err := t.describe(status)
		if err != nil {
			return nil, err
		}
		v.advance(t, state, v.period.To)
		timelines = append(timelines, t)
	}
	var users []User
	for _, t := range timelines {
		t.Mount, t.CompleteSince = mount.Path, v.completeSince
		t.JudgedFrom, t.JudgedTo = clock.Later(t.Created, v.period.From), clock.Earlier(cmp.Or(t.Deleted, v.period.To), v.period.To)
		if !v.period.contains(t.JudgedFrom) || t.JudgedTo.Before(v.period.From) {
			continue
		}
		if t.JudgedFrom.Before(v.completeSince) || t.Reason == "" {
			t.Reason = graver(t.Reason, RecordIncomplete)
		}
		for policy, use := range t.uses {
			t.Reason = graver(t.Reason, judgeRotations(use, v.schedules[policy], v.scheduleChanged[policy]))
		}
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
		MaxAge int64 `json:"password_max_age"`
	} `json:"rules"`
	Directory struct {
		Roles []string `json:"roles"`
	} `json:"directory_view"`
	Standby *accountStatus `json:"standby"`
}

// describe fills in the fields that come from the status, and returns the present state of the password.
func (u *User) describe(status estate.Status) (*PasswordState, error) {
	var a accountStatus
	if err := json.Unmarshal(status.Said, &a); err != nil {
		return nil, fmt.Errorf("read the status of %s: %w", status.Name, err)
	}
	u.Username, u.ServerURL, u.Owner, u.Description = status.Username, status.ServerURL, status.Owner, status.Description
	u.State, u.Access, u.AutoRotate = status.State, status.Access, !status.RotationOff()
	u.Directory, u.Roles = status.Directory, a.Directory.Roles
	if status.LastRotation != nil {
		u.LastRotation = *status.LastRotation
	}
	if status.Token != nil {
		u.Signer = status.Token.Signer
	}
	state := &PasswordState{Policy: status.Policy, MaxAge: a.Rules.MaxAge}
	if status.Access == account.AccessToken {
		return state, nil
	}
	u.PasswordSet, u.MaxAgeDays = a.Set, a.Rules.MaxAge/int64(account.Day/time.Second)
	if a.Standby != nil {
		u.StandbyUsername = a.Standby.Username
		if a.Standby.Set.Before(a.Set) {
			a = *a.Standby
		}
	}
	state.Set, state.Source = a.Set, a.Source
	return state, nil
}

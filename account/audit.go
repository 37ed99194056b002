package account

import (
	"slices"
	"time"
)

// AuditKind is the subject of an audit event.
type AuditKind string

// The kinds of audit event.
const (
	AuditCreate     AuditKind = "create"
	AuditChange     AuditKind = "change"
	AuditDelete     AuditKind = "delete"
	AuditRotation   AuditKind = "rotation"
	AuditKeyRenewal AuditKind = "key_renewal"
	AuditRoles      AuditKind = "roles"
)

// AuditResult is the result of a rotation, a key renewal or a deletion.
type AuditResult string

// The results.
const (
	ResultRotated    AuditResult = "rotated"    // a login verified the new password
	ResultFailed     AuditResult = "failed"     // the rotation ended without a verified new password
	ResultUnverified AuditResult = "unverified" // Oracle confirmed the change, but no login has verified it yet
	ResultUnresolved AuditResult = "unresolved" // it is unknown which password is valid
	ResultCreated    AuditResult = "created"    // the signer has a next key
	ResultActivated  AuditResult = "activated"  // the signer uses the new key
	ResultRequested  AuditResult = "requested"  // the deletion was interrupted, so the entry may still exist
	ResultDeleted    AuditResult = "deleted"    // the entry is gone
)

// An AuditEvent is one row of the audit record. It holds no secret.
type AuditEvent struct {
	ID                string        `json:"id"` // unique; IDs sort by time
	Time              time.Time     `json:"time"`
	Kind              AuditKind     `json:"kind"`
	EntryType         string        `json:"entry_type"`
	Name              string        `json:"name"`
	Actor             string        `json:"actor"`
	Result            AuditResult   `json:"result,omitempty"`
	Reason            Failure       `json:"reason,omitempty"`
	Account           string        `json:"account,omitempty"`
	ServerURL         string        `json:"server_url,omitempty"`
	CredentialVersion int           `json:"credential_version,omitempty"`
	Alias             string        `json:"alias,omitempty"`  // of a signer's certificate
	Fields            []string      `json:"fields,omitempty"` // the names of the changed fields
	RolesAdded        []string      `json:"roles_added,omitempty"`
	RolesRemoved      []string      `json:"roles_removed,omitempty"`
	Before            PasswordFacts `json:"before,omitzero"`
}

// PasswordFacts describe an integration's password and its limits just before an event. They show whether a password that is
// gone complied with its policy. The event of a policy has only the name and the limits.
type PasswordFacts struct {
	RotationSchedule
	Policy         string    `json:"policy"`
	MaxAgeSeconds  int64     `json:"password_max_age"`
	DirectoryLimit bool      `json:"directory_limit,omitempty"`  // MaxAgeSeconds is the directory's, not the policy's
	SetTime        time.Time `json:"password_set_time,omitzero"` // the older password of a pair; zero without a password
	SetSource      string    `json:"password_set_source,omitempty"`
}

// A RotationSchedule is the part of a policy that demands rotations, in the units of the API.
type RotationSchedule struct {
	Period int64  `json:"rotation_period,omitempty"` // in seconds
	Cron   string `json:"rotation_schedule,omitempty"`
	Window int64  `json:"rotation_window,omitempty"` // in seconds
}

// Limits returns the facts that come from a policy.
func (p Policy) Limits(name string) PasswordFacts {
	return PasswordFacts{
		Policy: name, MaxAgeSeconds: int64(p.PasswordMaxAge / time.Second),
		RotationSchedule: RotationSchedule{int64(p.RotationPeriod / time.Second), p.RotationSchedule, int64(p.RotationWindow / time.Second)},
	}
}

// RotationResult returns the result and the user of a reported step from before to after. side is the account that the step
// verified. The result is empty if an operator only named a password outside a rotation.
func RotationResult(before, after Credential, side Side, failed bool) (result AuditResult, username string) {
	from, to := before.Progress.InPhase(), after.Progress.InPhase()
	username = before.Rotating().Username
	switch ended := before.Progress.open() && to == PhaseIdle; {
	case to == PhaseUnresolved && (failed || from != to):
		return ResultUnresolved, username
	case to == PhaseUnverified && (failed || from != to):
		return ResultUnverified, username
	case failed || ended && after.LastError != NoFailure:
		return ResultFailed, username
	case ended:
		return ResultRotated, username
	}
	// Oracle may set a password after its rotation has ended.
	old, next := before.Side(side), after.Side(side)
	if next.Own && next.SetByUs && !next.Stored.Equal(old.Stored) {
		return ResultRotated, next.Username
	}
	return "", ""
}

// A RolesChange is a difference between two observations of a user's roles in Oracle.
type RolesChange struct {
	Time    time.Time `json:"time"`
	Account string    `json:"account"`
	Added   []string  `json:"added,omitempty"`
	Removed []string  `json:"removed,omitempty"`
}

// Roles holds the last known roles of an integration's users, and their last change.
type Roles struct {
	ByUser     map[ID][]string `json:"by_user,omitempty"` // the IDs have no address, so that they survive a pod's move
	LastChange *RolesChange    `json:"last_change,omitempty"`
}

// Observed returns r updated from the directory's last reports in s, and the changes. A user's first report is no change.
func (r Roles) Observed(s Snapshot, now time.Time) (next Roles, changes []RolesChange) {
	next.LastChange = r.LastChange
	for user := &s; user != nil; user = user.Standby {
		id := IDOf(user.Integration.Username, "")
		roles, known := r.ByUser[id]
		if status, _, _ := user.UserStatus(); status.RolesKnown {
			change := RolesChange{now, user.Integration.Username, difference(status.Roles, roles), difference(roles, status.Roles)}
			if known && len(change.Added)+len(change.Removed) > 0 {
				changes, next.LastChange = append(changes, change), &change
			}
			roles, known = status.Roles, true
		}
		if known {
			if next.ByUser == nil {
				next.ByUser = map[ID][]string{}
			}
			next.ByUser[id] = roles
		}
	}
	return next, changes
}

// difference returns the elements of a that b lacks.
func difference(a, b []string) []string {
	return slices.DeleteFunc(slices.Clone(a), func(s string) bool { return slices.Contains(b, s) })
}

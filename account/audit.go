package account

import (
	"cmp"
	"slices"
	"time"
)

// AuditKind is the kind of action that an audit event records.
type AuditKind string

// The kinds of audit event.
const (
	AuditCreate     AuditKind = "create"
	AuditChange     AuditKind = "change"
	AuditDelete     AuditKind = "delete"
	AuditRotation   AuditKind = "rotation"
	AuditKeyRenewal AuditKind = "key_renewal"
	AuditMove       AuditKind = "move"
	AuditRoles      AuditKind = "roles"
	AuditGap        AuditKind = "gap"
	// AuditInvalidation is a reset to a password that nobody knows. It has one event before the reset, and one with the result.
	AuditInvalidation AuditKind = "invalidation"

	// AuditLock and AuditSetElsewhere record what an identity domain has shown: a locked user, and a password that the engine did not set.
	AuditLock         AuditKind = "lock"
	AuditSetElsewhere AuditKind = "password_set_elsewhere"
)

// AuditResult is the result of an audited action, such as a rotation, a key renewal or a deletion.
type AuditResult string

// The results of audited actions.
const (
	ResultRotated    AuditResult = "rotated"    // a login verified the new password
	ResultFailed     AuditResult = "failed"     // the rotation ended without a verified new password
	ResultUnverified AuditResult = "unverified" // Oracle confirmed the change, but no login has verified it yet
	ResultUnresolved AuditResult = "unresolved" // it is unknown which password is valid
	ResultCreated    AuditResult = "created"    // a new key was created for the signer, but is not in use yet
	ResultActivated  AuditResult = "activated"  // the signer uses the new key
	ResultRequested  AuditResult = "requested"  // an invalidation began, or a deletion or move was interrupted
	ResultVerified   AuditResult = "verified"   // a login proved an invalidation
	ResultMoved      AuditResult = "moved"      // the entry has the pod's new URL and certificate authority
	ResultDeleted    AuditResult = "deleted"    // the entry is gone
)

// An AuditEvent is one row of the audit record. It holds no secret.
type AuditEvent struct {
	ID                string             `json:"id"` // unique; IDs sort by time
	Time              time.Time          `json:"time"`
	Kind              AuditKind          `json:"kind"`
	EntryType         string             `json:"entry_type"`
	EntryName         string             `json:"name"`
	Actor             string             `json:"actor"`
	ActorEntity       Entity             `json:"entity,omitzero"`
	Result            AuditResult        `json:"result,omitempty"`
	Reason            RotationFailure    `json:"reason,omitempty"`
	Username          string             `json:"account,omitempty"`
	ServerURL         string             `json:"server_url,omitempty"`
	CredentialVersion int                `json:"credential_version,omitempty"`
	CertificateAlias  string             `json:"alias,omitempty"`  // the alias of a signer's certificate
	Fields            []string           `json:"fields,omitempty"` // the names of the changed fields
	Values            map[string]string  `json:"values,omitempty"` // the new values of changed switches, limits and dates
	RolesAdded        []string           `json:"roles_added,omitempty"`
	RolesRemoved      []string           `json:"roles_removed,omitempty"`
	Before            PasswordAuditFacts `json:"before,omitzero"`

	Gap AuditRecordGap `json:"gap,omitzero"` // set for AuditGap
	// FormerPasswords is never shown, because the fingerprints would let an operator test guessed passwords.
	FormerPasswords []FormerPassword `json:"former_passwords,omitempty"`
}

// An Entity is Vault's identity of a caller. Unlike a token's display name, it is not chosen by the caller, and child tokens inherit it. It
// is zero for the engine and for a token without an entity, such as the root token.
type Entity struct {
	ID   string `json:"id"`
	Name string `json:"name,omitempty"`
}

// PasswordAuditFacts describe an integration's password and its policy's limits just before an event, so that compliance can still be
// judged after the password is replaced. An event about a policy sets only the policy's name and limits.
type PasswordAuditFacts struct {
	RotationSchedule
	Policy              string `json:"policy"`
	MaxAgeSeconds       int64  `json:"password_max_age"`
	MaxAgeFromDirectory bool   `json:"directory_limit,omitempty"`
	// SetTime is when the password was set, or zero if there is none. For a pair, it is the date of the older password.
	SetTime   time.Time `json:"password_set_time,omitzero"`
	SetSource string    `json:"password_set_source,omitempty"`

	// Events that earlier builds stored lack the following fields.
	ServerURL string           `json:"server_url,omitempty"`
	Users     []UserAuditFacts `json:"users,omitempty"` // the current user, and then a pair's standby

	SecretMaxAgeSeconds int64 `json:"client_secret_max_age,omitempty"`
}

// A RotationSchedule holds the fields of a policy that schedule rotations, in the units of the API.
type RotationSchedule struct {
	PeriodSeconds int64  `json:"rotation_period,omitempty"` // in seconds
	Cron          string `json:"rotation_schedule,omitempty"`
	WindowSeconds int64  `json:"rotation_window,omitempty"` // in seconds
}

// AuditFacts returns PasswordAuditFacts with only the policy's name, maximum ages and rotation schedule set.
func (p Policy) AuditFacts(name string) PasswordAuditFacts {
	return PasswordAuditFacts{
		Policy:           name,
		MaxAgeSeconds:    int64(p.PasswordMaxAge / time.Second),
		RotationSchedule: RotationSchedule{int64(p.RotationPeriod / time.Second), p.RotationSchedule, int64(p.RotationWindow / time.Second)},

		SecretMaxAgeSeconds: int64(p.ClientSecretMaxAge / time.Second),
	}
}

// RotationResult compares a credential before and after a change, and returns the result and user name for the audit event. The
// side argument is the account whose login was tested. The result is empty if there is no rotation to audit, as when an operator
// merely chose which password is valid.
func RotationResult(before, after Credential, side Side, failed bool) (result AuditResult, username string) {
	from := before.Progress.PhaseOrIdle()
	to := after.Progress.PhaseOrIdle()
	username = before.AccountToRotate().Username
	noteworthy := failed || from != to // a step that stays in its phase without failing is not audited
	switch ended := before.Progress.mayHaveChangedPassword() && to == PhaseIdle; {
	case to == PhaseUnresolved && noteworthy:
		return ResultUnresolved, username
	case to == PhaseUnverified && (noteworthy || after.Progress.NewPasswordServed != before.Progress.NewPasswordServed):
		return ResultUnverified, username
	case failed || (ended && after.LastError != NoFailure):
		return ResultFailed, username
	case ended:
		return ResultRotated, username
	}

	// Oracle may apply a password change late, after the rotation has ended. That also counts as a rotation.
	old := before.Side(side)
	next := after.Side(side)
	if next.Generated && next.SetByUs && !next.Stored.Equal(old.Stored) {
		return ResultRotated, next.Username
	}
	return "", ""
}

// A RolesChange is a difference between two observations of a user's roles in Oracle.
type RolesChange struct {
	Time     time.Time `json:"time"`
	Username string    `json:"account"`
	Added    []string  `json:"added,omitempty"`
	Removed  []string  `json:"removed,omitempty"`
}

// Roles holds the last known roles of an integration's users, and their last change.
type Roles struct {
	ByUser      map[ID][]string `json:"by_user,omitempty"`   // the IDs omit the host, so they stay valid if the pod's URL changes
	DirectoryID string          `json:"directory,omitempty"` // the ID of the directory that reported the roles
	LastChange  *RolesChange    `json:"last_change,omitempty"`
}

// WithObservation returns r updated with the roles that the directory last reported, and the changes. The first report about a user does not
// count as a change.
func (r Roles) WithObservation(s Snapshot, now time.Time) (next Roles, changes []RolesChange) {
	next.LastChange = r.LastChange
	next.DirectoryID = cmp.Or(s.Integration.DirectoryID, r.DirectoryID)
	if next.DirectoryID != r.DirectoryID {
		r.ByUser = nil // forget the old roles, because the new directory may serve another pod
	}

	for _, user := range s.Accounts() {
		id := IDOf(user.Integration.Username, "")
		old, known := r.ByUser[id]
		status, _, _ := user.UserStatus()
		if !status.RolesKnown {
			if known {
				next.set(id, old)
			}
			continue
		}

		next.set(id, status.Roles)
		change := RolesChange{
			Time:     now,
			Username: user.Integration.Username,
			Added:    difference(status.Roles, old),
			Removed:  difference(old, status.Roles),
		}
		if known && len(change.Added)+len(change.Removed) > 0 {
			changes = append(changes, change)
			next.LastChange = &change
		}
	}
	return next, changes
}

// set records a user's roles. ByUser stays nil until the roles of some user are known.
func (r *Roles) set(user ID, roles []string) {
	if r.ByUser == nil {
		r.ByUser = map[ID][]string{}
	}
	r.ByUser[user] = roles
}

func difference(a, b []string) []string {
	return slices.DeleteFunc(slices.Clone(a), func(s string) bool { return slices.Contains(b, s) })
}

package export

import (
	"cmp"
	"strconv"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// User is a row of the inventory: an Oracle user that an integration had during the period, or the OAuth client of a directory.
// Add fields at the end to keep the CSV column order.
type User struct {
	Mount                string           `json:"mount"`
	Name                 string           `json:"name"`
	Username             string           `json:"username"`
	StandbyUsername      string           `json:"standby_username,omitempty"`
	ServerURL            string           `json:"server_url"`
	Owner                string           `json:"owner,omitempty"`
	Description          string           `json:"description,omitempty"`
	Policy               string           `json:"policy"`
	Compliance           Verdict          `json:"compliance"`
	ComplianceReason     ComplianceReason `json:"compliance_reason"`
	JudgedFrom           time.Time        `json:"judged_from"`
	JudgedTo             time.Time        `json:"judged_to"`
	CompleteSince        time.Time        `json:"record_complete_since"`
	OldestPasswordDays   Days             `json:"oldest_password_days,omitzero"`
	Rotations            int              `json:"rotations"`
	FailedRotations      int              `json:"failed_rotations"`
	RoleChanges          int              `json:"role_changes"`
	IntegrationCreatedAt time.Time        `json:"created_time,omitzero"`
	IntegrationDeletedAt time.Time        `json:"deleted_time,omitzero"`

	// The next fields describe the time of the export. They are empty if the integration no longer has the user.
	State               account.State      `json:"state,omitempty"`
	Access              account.AccessKind `json:"access,omitempty"`
	AutoRotate          bool               `json:"auto_rotate"`
	PasswordSetAt       time.Time          `json:"password_set_time,omitzero"`
	MaxAgeDays          int64              `json:"password_max_age_days"`
	LastRotation        time.Time          `json:"last_rotation_time,omitzero"`
	Directory           string             `json:"directory,omitempty"`
	Signer              string             `json:"signer,omitempty"`
	Roles               []string           `json:"roles,omitempty"`
	PasswordInvalidated bool               `json:"password_invalidated"`

	// LeftIntegrationAt is when the integration stopped using the user. It is zero if the user stayed until the integration was deleted, or
	// is still in use.
	LeftIntegrationAt time.Time `json:"removed_time,omitzero"`

	PasswordDateSource string `json:"password_set_source,omitempty"` // the source of PasswordSetAt

	// ClientID is set if the integration has a client secret. The age and the verdict in the row then describe that secret.
	ClientID          string    `json:"client_id,omitempty"`
	ClientSecretSetAt time.Time `json:"client_secret_set_time,omitzero"`
	SecretMaxAgeDays  int64     `json:"client_secret_max_age_days,omitempty"`
}

// Days is the age of a password.
type Days int

// unknownAge is the age in the row of a user that was only watched, because the audit record has the ages of stored passwords only.
const unknownAge Days = -1

// IsZero reports whether the JSON file omits the age.
func (d Days) IsZero() bool { return d == unknownAge }

// String returns the age as a cell of the CSV file.
func (d Days) String() string {
	if d == unknownAge {
		return ""
	}
	return strconv.Itoa(int(d))
}

func (u *User) setClientSecret(facts account.UserAuditFacts) {
	u.ClientSecretSetAt = facts.SetTime
	u.SecretMaxAgeDays = facts.MaxAgeSeconds / int64(account.Day/time.Second)
}

// fillFromStatus copies the present status of an integration, and of one of its accounts, into u.
func (u *User) fillFromStatus(status, a estate.Status) {
	u.Username = a.Username
	u.State = status.State
	u.Access = status.Access
	u.ClientID = status.ClientID
	u.AutoRotate = !status.RotationOff() && !status.Watched()
	u.Directory = status.Directory
	u.Roles = a.DirectoryView.Roles
	if status.LastRotation != nil {
		u.LastRotation = *status.LastRotation
	}
	if status.Token != nil {
		u.Signer = status.Token.Signer
	}

	if status.HasClientSecret() {
		u.setClientSecret(status.Users[0])
	}
	if status.Access != account.AccessToken {
		u.PasswordSetAt = *cmp.Or(a.PasswordSet, &time.Time{})
		u.PasswordDateSource = a.PasswordSetSource
		u.MaxAgeDays = a.Rules.MaxAgeSeconds / int64(account.Day/time.Second)
	}
}

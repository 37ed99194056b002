package oracle

import (
	"context"
	"time"
)

// DirectoryKind is the type of a directory. It is always one of the constants below.
type DirectoryKind string

// The kinds of directory.
const (
	// FusionDirectory is the pod's own user API (SCIM). The engine logs in as a user who has the Identity Integration privilege.
	FusionDirectory DirectoryKind = "fusion"
	// IdentityDomain is the pod's OCI IAM identity domain. The engine logs in as an OAuth client.
	IdentityDomain DirectoryKind = "identity_domain"
)

// A Directory is a service that manages the users of a pod.
type Directory struct {
	Kind     DirectoryKind
	Endpoint Endpoint // Endpoint.ServerURL is the URL of the directory itself
	Login    Login    // a user name and password or, for an identity domain, an OAuth client's ID and secret

	PolicyLookup PolicyLookup
}

// A PolicyLookup says how a lookup in an identity domain gets the user's password policy, which takes a second request.
type PolicyLookup int

// The values of a PolicyLookup.
const (
	// ReadPolicy always sends the request.
	ReadPolicy PolicyLookup = iota
	// ReuseRecentPolicy omits the request if the same token has read that policy, or was denied it, in the last minute.
	ReuseRecentPolicy
	// SkipPolicy never sends the request, and leaves UserStatus.Rules zero.
	SkipPolicy
)

// A Tristate is a directory's answer to a yes-or-no question, or NotKnown if it gave none. NotKnown must never be treated as No.
type Tristate string

// The values of a Tristate.
const (
	NotKnown Tristate = ""
	Yes      Tristate = "yes"
	No       Tristate = "no"
)

// LockReason is why an identity domain locked a user. It is always one of the constants below.
type LockReason string

// The values of a LockReason. They correspond to Oracle's codes 0 to 5 (OCI SDK, identity_domains ExtUserState locked.reason).
const (
	LockReasonNotKnown    LockReason = ""
	LockedByPassword      LockReason = "failed_password"
	LockedByAdministrator LockReason = "administrator"
	LockedByReset         LockReason = "failed_reset"
	LockedByMFA           LockReason = "failed_mfa"
	LockedByFederatedMFA  LockReason = "failed_mfa_federated"
	LockedByDatabaseLogin LockReason = "failed_database_login"
)

// UserStatus is a user's state according to a directory. A zero field means unknown.
type UserStatus struct {
	Found            Tristate             `json:"found,omitempty"` // if No, all other fields are zero
	ID               string               `json:"id,omitempty"`    // the user's ID in the directory
	Active           Tristate             `json:"active,omitempty"`
	Locked           Tristate             `json:"locked,omitempty"`
	LockedSince      time.Time            `json:"locked_since,omitzero"`
	LockReason       LockReason           `json:"lock_reason,omitempty"`
	Expired          Tristate             `json:"expired,omitempty"`
	MustChange       Tristate             `json:"must_change,omitempty"`
	CannotExpire     Tristate             `json:"cannot_expire,omitempty"`
	PasswordSetAt    time.Time            `json:"password_set,omitzero"`
	FailedLoginCount *int                 `json:"login_attempts,omitempty"` // consecutive failed logins by any client
	LastLogin        time.Time            `json:"last_login,omitzero"`      // last successful login by any client
	Roles            []string             `json:"roles,omitempty"`          // display names, at most MaxRoles
	RolesKnown       bool                 `json:"roles_known,omitempty"`
	Rules            PasswordAndLockRules `json:"rules,omitzero"`
}

// MaxRoles limits the roles kept for a user. An integration user has only a few, but a user of a demonstration pod had 131.
const MaxRoles = 1000

// PasswordAndLockRules is the password policy in force for a user, as far as the directory shows it. The zero value means that the policy
// was not read.
type PasswordAndLockRules struct {
	WasReadButEmpty     bool           `json:"empty,omitempty"`   // the policy was read, but sets none of the other fields
	MaxAge              *time.Duration `json:"max_age,omitempty"` // 0 if passwords never expire, nil if the policy does not say
	ExpiryWarningPeriod *time.Duration `json:"warning,omitempty"`
	LockAfter           *int           `json:"lock_after,omitempty"`    // consecutive failed logins that lock the account, or 0 for no limit
	LockDuration        *time.Duration `json:"lock_duration,omitempty"` // time until a lock ends automatically
	Password            *PasswordRules `json:"password,omitempty"`      // nil if no rule is known
}

// PasswordRules are a directory's requirements for a new password. A zero field imposes no constraint, and numbers count characters.
// AllowedChars, ForbiddenChars and RequiredChars may contain commas. Package passwordgen decides whether those are separators.
type PasswordRules struct {
	MinLength        int    `json:"min_length,omitempty"`
	MaxLength        int    `json:"max_length,omitempty"`
	MinLower         int    `json:"min_lower,omitempty"`
	MinUpper         int    `json:"min_upper,omitempty"`
	MinDigits        int    `json:"min_digits,omitempty"`
	MinSpecial       int    `json:"min_special,omitempty"`
	MaxSpecial       int    `json:"max_special,omitempty"`
	MinAlphas        int    `json:"min_alphas,omitempty"`        // letters
	MinAlphanumerics int    `json:"min_alphanumerics,omitempty"` // letters and digits
	MinUnique        int    `json:"min_unique,omitempty"`
	MaxRepeated      int    `json:"max_repeated,omitempty"`
	MinNew           int    `json:"min_new,omitempty"` // characters not in the previous password
	StartsWithLetter bool   `json:"starts_with_letter,omitempty"`
	AllowedChars     string `json:"allowed,omitempty"`   // only these characters may occur
	ForbiddenChars   string `json:"forbidden,omitempty"` // none of these characters may occur
	RequiredChars    string `json:"required,omitempty"`  // each of these characters must occur
	NoUsername       bool   `json:"no_username,omitempty"`
	NoNames          bool   `json:"no_names,omitempty"` // the user's first and last name must not occur
}

// LookupResult is the result of asking a directory about a user.
type LookupResult struct {
	// Login is the result of logging in to the directory. It is LoginUnproved if no login was needed.
	Login LoginResult
	// Answer is the response that ended the lookup. Its outcome is OK if the user was found, and NoRows if there is no such user.
	Answer Answer
	Status UserStatus
}

// Answered reports whether the directory either returned the user or said that there is none.
func (l LookupResult) Answered() bool { return l.Answer.Outcome == OK || l.Answer.Outcome == NoRows }

// LookUp queries a directory for a user, and logs in at most once. With a FusionDirectory, the query itself is the login. With an
// IdentityDomain, LookUp logs in only if no token is cached. It sends nothing if username has a character, such as a quote, that could make
// the query match another user.
func (c *Client) LookUp(ctx context.Context, directory Directory, username string) LookupResult {
	if reason := filterProblem(username); reason != "" {
		return LookupResult{Login: LoginUnproved, Answer: unsent(reason)}
	}
	switch directory.Kind {
	case FusionDirectory:
		return c.lookUpFusion(ctx, directory, username)
	case IdentityDomain:
		return c.lookUpDomain(ctx, directory, username)
	}
	return LookupResult{Login: LoginUnproved, Answer: unsent("a directory is of type fusion or identity_domain")}
}

// LookUpByCachedToken is like LookUp, but uses an identity domain's cached token and never logs in. It returns false if there is no token
// or the domain rejects it. A rejected token is discarded.
func (c *Client) LookUpByCachedToken(ctx context.Context, directory Directory, username string) (LookupResult, bool) {
	if directory.Kind != IdentityDomain || filterProblem(username) != "" {
		return LookupResult{Login: LoginUnproved}, false
	}

	token, found := c.tokens.find(directory)
	if !found {
		return LookupResult{Login: LoginUnproved}, false
	}

	look := c.queryDomain(ctx, directory, credential{login: directory.Login, token: token}, username)
	if look.Answer.Outcome == Refused {
		c.tokens.drop(directory, token)
		return LookupResult{Login: LoginUnproved}, false
	}
	return look, true
}

// ForgetToken discards the cached token, so that the next LookUp logs in and thereby verifies the client secret.
func (c *Client) ForgetToken(directory Directory) {
	if token, found := c.tokens.find(directory); found {
		c.tokens.drop(directory, token)
	}
}

package account

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// OwnerKind is a type of entry that holds passwords.
type OwnerKind string

// The kinds of owner.
const (
	OwnerIntegration OwnerKind = "integration"
	OwnerDirectory   OwnerKind = "directory"
)

// A PasswordOwner identifies the integration or directory that holds passwords.
type PasswordOwner struct {
	Kind OwnerKind
	Name string
}

// StatusPath returns the path below the mount that shows the owner's state.
func (o PasswordOwner) StatusPath() string {
	if o.Kind == OwnerDirectory {
		return "directories/" + o.Name
	}
	return "status/" + o.Name
}

// RotationMethod is how a rotation sets the new password in Oracle.
type RotationMethod string

// The methods of rotation.
const (
	MethodNone      RotationMethod = ""          // the engine cannot set the password
	MethodDirectory RotationMethod = "directory" // a directory's administrative login sets it
	MethodSelf      RotationMethod = "self"      // the user sets it, logging in with the old password
)

// Side names an account of a pair.
type Side string

// The sides of a pair. An integration with a single account has only SideCurrent.
const (
	SideCurrent Side = "current"
	SideStandby Side = "standby"
)

// RotationState is the state that an integration or directory stores between rotations. It holds no passwords.
type RotationState struct {
	// Revision counts changes of passwords and phase, to detect concurrent writes.
	Revision int64 `json:"step,omitempty"`
	// VerifiedPasswordSetterID identifies the directory and URL that the last successful rotation used to set the password. It is copied from
	// Credential.PasswordSetterID when a login verifies the new password, and is empty before the first success.
	VerifiedPasswordSetterID string       `json:"proven_by,omitempty"`
	Retry                    BackoffState `json:"retry,omitzero"`
	CandidateWait            BackoffState `json:"kept_wait,omitzero"` // backoff after unanswered logins with candidate passwords
	// LastRotation is when a rotation last replaced the password. LastError is why the last attempt failed; a success clears it.
	LastRotation    time.Time       `json:"last,omitzero"`
	LastError       RotationFailure `json:"error,omitempty"`
	LastErrorDetail string          `json:"error_detail,omitempty"`
	// HighestLoginRevision is the highest LoginRevision assigned to either account so far.
	HighestLoginRevision int64 `json:"basis_made,omitempty"`
}

// A Credential holds the stored passwords of an integration or directory, and the context needed to rotate them.
type Credential struct {
	Owner    PasswordOwner
	OwnerID  string
	Current  Passwords  // the account that applications read
	Standby  *Passwords // the other account of a pair, or nil
	Progress RotationProgress
	RotationState

	// The fields below are filled in on each load and never stored.
	RotationMethod           RotationMethod
	PasswordSetterID         string // identifies the directory and URL through which the password is set
	UserSharedWithOtherEntry bool   // another integration or directory in this mount logs in as the same user
	Policy                   Policy
	Ledger                   lockout.Ledger // the ledger of the account being rotated, as it was when the last status was computed
	Integration              Integration    // describes the account being rotated; zero if the owner is a directory
	OwningDirectory          Directory      // zero if the owner is an integration
	DirectoryLogin           oracle.Directory
	Endpoint                 oracle.Endpoint
	ServerURL                string
	Expiry                   time.Time // when the password that applications read expires; zero if it does not, or if the owner is a directory
	// MayRotateExpiredPassword is set if a scheduled rotation may begin despite refused logins, to replace an expired password.
	MayRotateExpiredPassword bool
	// MustPreannounceRotation is set if a proxy may be using the password. A rotation then announces the change, and waits for RotationNotice
	// before making it.
	MustPreannounceRotation bool
	// PasswordRules holds the rules that this rotation read from the directory, or nil if it has read none.
	PasswordRules *oracle.PasswordRules
}

// AccountToRotate returns the account that a rotation changes, which in a pair is the standby.
func (c *Credential) AccountToRotate() *Passwords {
	if c.Standby != nil {
		return c.Standby
	}
	return &c.Current
}

// Side returns one account of a pair, or the current account if there is no pair.
func (c *Credential) Side(side Side) *Passwords {
	if side == SideStandby && c.Standby != nil {
		return c.Standby
	}
	return &c.Current
}

// StoredPassword returns the stored password of the standby account if it has this user name, and of the current account otherwise.
func (c Credential) StoredPassword(username string) secret.Value {
	if c.Standby != nil && c.Standby.Username == username {
		return c.Standby.Stored
	}
	return c.Current.Stored
}

// IsNewPassword reports whether password is the one that the running rotation sets. Once that is served, it is the stored one.
func (c Credential) IsNewPassword(password secret.Value) bool {
	return password.Equal(c.Progress.Password) || (c.Progress.NewPasswordServed && password.Equal(c.AccountToRotate().Stored))
}

// Account returns the ID of the account that the passwords belong to.
func (c Credential) Account(p Passwords) ID { return IDOf(p.Username, c.ServerURL) }

// Subject returns the key that links a login's result to p's stored password.
func (c Credential) Subject(p Passwords) lockout.Subject {
	return lockout.Subject{IntegrationID: c.OwnerID, LoginRevision: p.LoginRevision}
}

// AllocateLoginRevision returns a revision that none of the accounts has had.
func (c *Credential) AllocateLoginRevision() int64 {
	c.HighestLoginRevision = max(c.HighestLoginRevision, c.Current.LoginRevision)
	if c.Standby != nil {
		c.HighestLoginRevision = max(c.HighestLoginRevision, c.Standby.LoginRevision)
	}
	c.HighestLoginRevision++
	return c.HighestLoginRevision
}

// Clone returns a copy of c with its own Standby, so that setting the copy's fields does not affect c.
func (c Credential) Clone() Credential {
	if c.Standby != nil {
		other := *c.Standby
		c.Standby = &other
	}
	return c
}

// WithRotationPrepared starts a rotation whose new password has not been sent yet.
func (c Credential) WithRotationPrepared(password secret.Value, drawn int, by lockout.Initiator, actor string, now time.Time) Credential {
	c.Progress = RotationProgress{Phase: PhasePrepared, Password: password, GeneratedPasswordCount: drawn, Began: now, By: by, Actor: actor}
	return c
}

// WithPhaseSent returns the credential in PhaseSent. The caller must store it before sending the password change to Oracle.
func (c Credential) WithPhaseSent(status oracle.UserStatus, deadline time.Time) Credential {
	if c.Progress.SetRequestCount == 0 {
		c.Progress.UserID = status.ID
		c.Progress.OldPasswordSetAt = status.PasswordSetAt
	}
	c.Progress.Phase = PhaseSent
	c.Progress.SendDeadline = deadline
	c.Progress.SetRequestCount++
	return c
}

// AfterRotation returns the credential after a successful rotation, with the new password stored. In a pair, the standby becomes current.
func (c Credential) AfterRotation(password secret.Value, verified, now time.Time) Credential {
	served := c.Progress.NewPasswordServed
	since := c.Progress.NewPasswordServedSince(now)
	c = c.AfterRotationWithoutSwap(password, verified, since)
	if !served {
		c.LastRotation = since
		c.swapCurrentAndStandby()
	}
	return c
}

// AfterRotationWithoutSwap returns the credential after a successful rotation, with the new password stored. Unlike AfterRotation, it does
// not make a pair's standby current.
func (c Credential) AfterRotationWithoutSwap(password secret.Value, verified, now time.Time) Credential {
	c = c.Clone()
	passwords := c.AccountToRotate()
	if c.Progress.NewPasswordServed {
		*passwords = passwords.AfterAcceptedLogin(verified)
	} else {
		*passwords = passwords.withNewPassword(password, verified, now, c.AllocateLoginRevision())
		if c.Progress.SetUnanswered {
			*passwords = passwords.withStoredAsCandidate(c.Progress.SendDeadline)
		}
	}

	c.Progress = RotationProgress{}
	c.Retry = BackoffState{}
	c.VerifiedPasswordSetterID = c.PasswordSetterID
	c.LastError = NoFailure
	c.LastErrorDetail = ""
	return c
}

// rotationMethodVerified reports whether a login has ever verified a password set by the current method.
func (c Credential) rotationMethodVerified() bool {
	return c.VerifiedPasswordSetterID != "" && c.VerifiedPasswordSetterID == c.PasswordSetterID
}

// VerificationUrgent reports whether someone has no working password until a login verifies the new one. That is always so for a directory.
// It is so for a single account if no earlier rotation by the same method was verified, because applications then still read the old
// password.
func (c Credential) VerificationUrgent() bool {
	return c.Owner.Kind == OwnerDirectory || (c.Standby == nil && !c.rotationMethodVerified())
}

// WithPropagationWait returns a single account's credential in PhaseUnverified, with the verifying login postponed by PropagationDelay.
// A pod may refuse a new password for that long after Oracle confirmed the change.
func (c Credential) WithPropagationWait(now time.Time) Credential {
	c.Progress.Phase = PhaseUnverified
	c.Progress.SettleBackoff = BackoffState{NotBefore: now.Add(PropagationDelay)}
	return c
}

// HasFutureTimestamps reports whether the credential holds times written by a clock that was ahead.
func (c Credential) HasFutureTimestamps(now time.Time) bool {
	return c.Progress.hasFutureTimestamps(now) || c.Current.hasFutureTimestamps(now) || (c.Standby != nil && c.Standby.hasFutureTimestamps(now))
}

// WithFutureTimesClamped returns the credential with its future timestamps corrected.
func (c Credential) WithFutureTimesClamped(now time.Time) Credential {
	c = c.Clone()
	c.Progress = c.Progress.withFutureTimesClamped(now)
	c.Current = c.Current.withFutureTimesClamped(now)
	if c.Standby != nil {
		*c.Standby = c.Standby.withFutureTimesClamped(now)
	}
	return c
}

func (c *Credential) swapCurrentAndStandby() {
	if c.Standby != nil {
		c.Current, *c.Standby = *c.Standby, c.Current
	}
}

// AfterUnverifiedChange returns the credential after Oracle confirmed a password change that no login has verified yet. Applications get the
// new password right away only if an earlier rotation proved that passwords set this way work on the pod. If the integration has a pair of
// accounts, applications keep using the account that is not being rotated.
func (c Credential) AfterUnverifiedChange(refused bool, now time.Time) Credential {
	c = c.Clone()
	if c.rotationMethodVerified() && c.Standby == nil && !c.Progress.NewPasswordServed {
		since := c.Progress.NewPasswordServedSince(now)
		c.Current = c.Current.withNewPassword(c.Progress.Password, time.Time{}, since, c.AllocateLoginRevision())
		if c.Progress.SetUnanswered {
			c.Current = c.Current.withStoredAsCandidate(c.Progress.SendDeadline)
		}
		c.Progress.Password = secret.Value{}
		c.Progress.NewPasswordServed = true
		c.LastRotation = since
	}

	c.Progress.Phase = PhaseUnverified
	if refused {
		c.Progress.NewPasswordRefusals++
		c.Progress.NewPasswordRefusedAt = now
	}
	return c
}

// AfterAbandonedRotation ends a rotation without changing the stored password. If the new password was sent, it is kept as a candidate,
// because Oracle may still set it.
func (c Credential) AfterAbandonedRotation() Credential {
	c = c.Clone()
	if passwords := c.AccountToRotate(); c.Progress.SetRequestCount > 0 {
		*passwords = passwords.withCandidate(Candidate{
			Password:          c.Progress.Password,
			SendDeadline:      c.Progress.SendDeadline,
			GeneratedUnserved: true,
			ConfirmedByOracle: c.Progress.Phase == PhaseUnverified,
		})
	}

	c.Progress = RotationProgress{}
	return c
}

// AfterFailedRotation records a failed rotation and schedules a retry.
func (c Credential) AfterFailedRotation(why RotationFailure, detail string, jitter float64, now time.Time) Credential {
	c.LastError = why
	c.LastErrorDetail = detail
	c.Retry = c.Retry.AfterFailure(now, jitter)

	// A directory that works, and still may not set the password, lacks a right. Only the end of the retries tells a person about that.
	lacksRight := why == DirectoryRefused && c.Integration.DirectoryState == DirectoryOK

	// Failures that an outage can cause are retried indefinitely. The backoff is cut short for a last try before the password expires, and
	// before the rotation_window closes, because the next window may be months away.
	if slices.Contains([]RotationFailure{DirectoryUnanswered, PodUnanswered, NotDone, NotApplied, DirectoryRefused, LoginHeldBack}, why) && !lacksRight {
		c.Retry.Failures = min(c.Retry.Failures, MaxRotationRetries-1)
		c.Retry.Stopped = false
		c.Retry.NotBefore = earliestNonZero(c.Retry.NotBefore, c.Policy.lastRotationRetryInWindow(now), lastRotationRetryBefore(c.Expiry, now))
	}
	return c
}

// WithSettleBackoff schedules another attempt, with backoff, to find out which password is valid after an unfinished rotation.
func (c Credential) WithSettleBackoff(jitter float64, now time.Time) Credential {
	c.Progress.SettleBackoff = c.Progress.SettleBackoff.AfterFailure(now, jitter)
	if c.Progress.Phase == PhaseSent && c.Standby == nil { // nobody gets a password meanwhile, so the delay does not grow
		c.Progress.SettleBackoff.NotBefore = now.Add(firstRetryDelay).UTC()
	}
	if slot := c.Policy.NextCheckSlot(c.Integration.Name, now); !slot.IsZero() { // no later than the next scheduled check
		c.Progress.SettleBackoff.NotBefore = clock.Earlier(c.Progress.SettleBackoff.NotBefore, slot)
	}
	return c
}

// WithCandidateBackoff delays the next login with a Candidate, a password that an earlier rotation may have set. The delay ends no later
// than the next scheduled check.
func (c Credential) WithCandidateBackoff(jitter float64, now time.Time) Credential {
	c.CandidateWait = c.CandidateWait.AfterFailure(now, jitter)
	if slot := c.Policy.NextCheckSlot(c.Integration.Name, now); !slot.IsZero() {
		c.CandidateWait.NotBefore = clock.Earlier(c.CandidateWait.NotBefore, slot)
	}
	return c
}

// WithAcceptedPassword stores a password that Oracle has just accepted. The password is either a Candidate left by an earlier rotation, or
// was stated to be valid by an operator. The old password is retained as a fallback.
func (c Credential) WithAcceptedPassword(side Side, password secret.Value, own bool, set, verified, now time.Time) Credential {
	c = c.Clone()
	if c.AccountToRotate() == c.Side(side) {
		c = c.AfterAbandonedRotation()
	}

	passwords := c.Side(side)
	c.CandidateWait = BackoffState{}
	if passwords.Stored.Equal(password) {
		*passwords = passwords.AfterAcceptedLogin(verified)
		passwords.LoginRevision = c.AllocateLoginRevision() // invalidates earlier results for this password
		return c
	}

	*passwords = passwords.withNewPassword(password, verified, now, c.AllocateLoginRevision())
	passwords.SetAt = set
	passwords.Generated = own
	return c
}

// LookupDirectoryID returns the ID of the directory in which the engine looks up this account's status.
func (c Credential) LookupDirectoryID() string {
	if c.Owner.Kind == OwnerDirectory {
		return c.OwningDirectory.OwnUserLookupDirectoryID
	}
	return c.Integration.DirectoryID
}

// SelfManagedLogin returns the settings for calling the pod's built-in directory as the user whose password is being rotated.
func (c Credential) SelfManagedLogin() oracle.Directory {
	passwords := *c.AccountToRotate()
	return oracle.Directory{
		Kind:     oracle.FusionDirectory,
		Endpoint: c.Endpoint,
		Login:    oracle.Login{Username: passwords.Username, Password: passwords.Stored},
	}
}

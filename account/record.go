package account

import (
	"cmp"
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// An Integration holds the non-secret settings of one Oracle user on one pod.
type Integration struct {
	Name string
	// ID is new each time an integration is created, so that results for a deleted integration never apply to one with the same name.
	ID                string
	CredentialVersion int
	// BecameCurrent is when this user name and password were stored.
	BecameCurrent time.Time
	// LoginRevision changes with every setting that affects the login. A check's result applies to one revision only.
	LoginRevision int64
	ServerURL     string
	Username      string
	Modules       []oracle.Module
	Probes        map[oracle.Module]string
	NoPassword    bool      // the integration uses only tokens
	PasswordSet   time.Time // when the password was set in Oracle, as stated by an operator or assumed
	// Directory is the name of the user's directory, or empty. DirectoryID is the ID of the entry that has this name now.
	Directory, DirectoryID string
	NotServed              error // why the directory's settings no longer allow this user, or nil
	NotOwnPod              error // why the directory sets no password at this address, or nil
	DirectoryKind          oracle.DirectoryKind
	DirectoryState         DirectoryState // the directory's last known state
	PausedUntil            time.Time
	PauseReason            string
	Disabled               bool // applications get neither passwords nor tokens
	NoAutoRotate           bool // the policy's rotation schedule does not apply
	Rotation               RotationStatus
	Modified               time.Time // when the entry last changed
}

// RotationStatus is the rotation state of an integration, without its secrets.
type RotationStatus struct {
	Method        Method
	Phase         Phase
	Served        bool // applications read a new password that is not verified yet
	Deadline      time.Time
	Sends         int // the number of requests sent to set the new password
	Begun         time.Time
	Refusals      int
	RefusedAt     time.Time
	Retry         Retry     // backoff after failed rotations
	CandidateWait Retry     // backoff after unanswered logins with candidates
	Wait          Retry     // backoff after failed attempts to find out which password is valid
	Last          time.Time // when a rotation last replaced the password
	Error         Failure
	Detail        string
	// KnownUser is set once any stored password of this user has worked. LoggedIn is set once the password stored now has worked.
	KnownUser, LoggedIn bool
	Own                 bool // the engine generated the stored password
	Shared              bool // a directory logs in as this user, too
	Pair                bool
	Standby             bool      // this is the standby account of a pair
	Candidates          int       // the number of candidate passwords, which Oracle may still set
	FullUntil           time.Time // when there is room for another candidate, or zero if there is room now
	Previous            bool      // a previous password is stored
}

// progress returns the fields of the running rotation that determine when it resumes.
func (r RotationStatus) progress() Progress {
	return Progress{
		Phase:     r.Phase,
		Deadline:  r.Deadline,
		Began:     r.Begun,
		Refusals:  r.Refusals,
		RefusedAt: r.RefusedAt,
		Wait:      r.Wait,
	}
}

// propagating reports whether the engine gives the pod time to accept a new password; see Progress.Propagating.
func (r RotationStatus) propagating() bool { return r.progress().Propagating() }

// Open reports whether a rotation may have replaced the stored password, in which case checks must not log in with it.
func (r RotationStatus) Open() bool { return r.progress().open() }

// confirmTime is how long the outcome of a password change may be unknown before the status warns. It covers RotationNotice and the
// wait before the login that verifies the first rotation.
const confirmTime = 8 * time.Second

// unconfirmedFrom returns when the status starts to warn that applications may read a replaced password, or zero if it does not.
func (r RotationStatus) unconfirmedFrom() time.Time {
	switch {
	case r.propagating():
		return r.Wait.NotBefore.Add(confirmTime)
	case r.Phase != PhaseSent || r.Pair:
		return time.Time{}
	case r.Sends > 1:
		return r.Begun
	}
	sent := clock.Later(r.Begun, r.Deadline.Add(-SetTime))
	return clock.Earlier(sent.Add(confirmTime), r.Deadline) // a lost answer moves the deadline to the time of the loss
}

// unconfirmed reports whether the outcome of a single account's password change has been unknown for confirmTime.
func (r RotationStatus) unconfirmed(now time.Time) bool {
	from := r.unconfirmedFrom()
	return !from.IsZero() && !now.Before(from)
}

// Subject returns the key that links a login's result to the stored password.
func (i Integration) Subject() lockout.Subject {
	return lockout.Subject{IntegrationID: i.ID, LoginRevision: i.LoginRevision}
}

// DirectoryForbids returns why the directory's settings do not let it set this user's password, or nil.
func (i Integration) DirectoryForbids() error { return cmp.Or(i.NotServed, i.NotOwnPod) }

// rotatable reports whether the engine has a way to set the password, and may use it for this user.
func (i Integration) rotatable() bool {
	r := i.Rotation
	return r.Method != MethodNone && r.KnownUser && !r.Shared && !i.NoPassword && i.DirectoryForbids() == nil
}

// Account returns the ID of the integration's Oracle user.
func (i Integration) Account() ID { return IDOf(i.Username, i.ServerURL) }

// Plans returns the requests with which a check probes the selected modules.
func (i Integration) Plans() []oracle.Plan { return i.plansOf(i.Modules) }

// ExcessPlans is like Plans for the modules that are not selected. A check uses them to find privileges that the user does not need.
func (i Integration) ExcessPlans() []oracle.Plan {
	selected := map[oracle.Module]bool{}
	for _, m := range i.Modules {
		selected[m] = true
	}

	var others []oracle.Module
	for _, m := range oracle.Modules() {
		if !selected[m] {
			others = append(others, m)
		}
	}
	return i.plansOf(others)
}

func (i Integration) plansOf(modules []oracle.Module) []oracle.Plan {
	var plans []oracle.Plan
	for _, m := range modules {
		plans = append(plans, oracle.PlanFor(m, i.Probes[m]))
	}
	return plans
}

// LoginKnown is the result of the last login that Oracle accepted or refused.
type LoginKnown string

// The results of a login.
const (
	LoginNever    LoginKnown = ""
	LoginAccepted LoginKnown = "accepted"
	LoginRefused  LoginKnown = "refused"
)

// A Record holds the results of an integration's checks. It holds no secret.
type Record struct {
	Of lockout.Subject `json:"of"` // the credential that the results apply to

	Login       LoginKnown       `json:"login,omitempty"`
	LastCheck   time.Time        `json:"last_check,omitzero"`   // the last check that ended, whatever it found
	LastSuccess time.Time        `json:"last_success,omitzero"` // the last accepted login
	Modules     []oracle.Finding `json:"modules,omitempty"`
	// Excess lists the modules that the user can access although they are not selected. It is meaningful only if ExcessProbed is set,
	// which means that a least-privilege check probed those modules.
	Excess       []oracle.Module `json:"excess,omitempty"`
	ExcessProbed bool            `json:"excess_asked,omitempty"`
	// UserRefused is set if the user's tokens were refused along with the password, which points to a problem with the account.
	UserRefused bool `json:"user_refused,omitempty"`
	// ForeignFailures is the directory's count of failed logins by other clients at the last check, or nil if it has no count.
	ForeignFailures *int `json:"foreign_failures,omitempty"`
	// DirectorySilent is set if the integration's directory did not answer at the last check.
	DirectorySilent bool `json:"directory_silent,omitempty"`
	// Interrupted is set if checks have paused for longer than maxCheckGap since the last accepted login.
	Interrupted bool `json:"interrupted,omitempty"`

	// Failures counts consecutive checks without a usable answer. Cause is the reason for the last one.
	Failures    int       `json:"failures,omitempty"`
	Cause       Reason    `json:"cause,omitempty"`
	CauseDetail string    `json:"cause_detail,omitempty"`
	RetryAt     time.Time `json:"retry_at,omitzero"`   // when to repeat a check that hit the rate limit on token requests
	AtDomain    bool      `json:"at_domain,omitempty"` // the cause is the identity domain, not the pod

	// Slot is the time of the next scheduled check. SlotBase is when it was computed, and SlotKey identifies the schedule used.
	Slot     time.Time `json:"slot,omitzero"`
	SlotBase time.Time `json:"slot_base,omitzero"`
	SlotKey  string    `json:"slot_key,omitempty"`

	Reported ReportedState `json:"shown"`
}

// ReportedState is the verdict as it was last stored.
type ReportedState struct {
	State  State     `json:"state"`
	Reason Reason    `json:"reason"`
	Since  time.Time `json:"since"`
	Seq    int64     `json:"seq"`
	Raised bool      `json:"raised,omitempty"` // see Verdict.Raised
	// ChangesAt is when the passage of time may next change the state, as when a password expires; zero if never.
	ChangesAt time.Time `json:"changes_at,omitzero"`
}

package account

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
)

// RotationFailure is the reason why a rotation did not start or did not succeed.
type RotationFailure string

// The failures. After each of them, every password that may be valid is still stored.
const (
	NoFailure           RotationFailure = ""
	NoWay               RotationFailure = "no_way"               // the integration has neither a directory nor self_managed
	NeverLoggedIn       RotationFailure = "never_logged_in"      // no stored password of this user has worked on this server yet
	LoginsCharged       RotationFailure = "logins_refused"       // a login of the account failed or got no response
	LoginHeldBack       RotationFailure = "login_held_back"      // the lockout guard allows no login
	TooManyCandidates   RotationFailure = "too_many_candidates"  // too many requests to set a password were not confirmed
	GeneratorFailed     RotationFailure = "generator_failed"     // no password could be generated
	DirectoryUnanswered RotationFailure = "directory_unanswered" // the directory did not respond
	DirectoryRefused    RotationFailure = "directory_refused"    // 401 or 403: Oracle rejected the user or client that sets the password
	DirectoryForbids    RotationFailure = "directory_forbids"    // the directory does not allow this user or host
	NoSuchUser          RotationFailure = "no_such_user"         // the directory does not know the user
	PolicyRefused       RotationFailure = "policy_refused"       // Oracle's password rules rejected the generated password
	NotDone             RotationFailure = "not_done"             // nothing was sent, or Oracle reported that it changed nothing
	PasswordNotOwn      RotationFailure = "password_not_own"     // Oracle rejects the stored password, so a scheduled rotation does not replace it
	PodUnanswered       RotationFailure = "pod_unanswered"       // the pod did not respond to the login or the ping that precedes a rotation
	AnswerLost          RotationFailure = "answer_lost"          // the request was not confirmed, and the engine has to find out which password is valid
	NotApplied          RotationFailure = "not_applied"          // the request was not confirmed, and the stored password is still valid
	NotProved           RotationFailure = "not_proved"           // Oracle reported that it set the new password, but that password does not work
	CurrentRefused      RotationFailure = "current_refused"      // with self_managed, Oracle rejected the stored password
	OutcomeUnknown      RotationFailure = "outcome_unknown"      // no password works, or the login budget is used up
	StoppedByPerson     RotationFailure = "stopped_by_person"    // a person ended the rotation with reconcile/
	RotationPaused      RotationFailure = "paused"               // a pause began before anything was sent
	SharedAccount       RotationFailure = "shared_account"       // an integration and a directory, or two directories, log in as this user
)

// Failures lists every reason.
func Failures() []RotationFailure {
	return []RotationFailure{
		NoWay, NeverLoggedIn, LoginsCharged, LoginHeldBack, TooManyCandidates, GeneratorFailed, DirectoryUnanswered, DirectoryRefused,
		DirectoryForbids, NoSuchUser, PolicyRefused, NotDone, AnswerLost, NotApplied, NotProved, CurrentRefused, OutcomeUnknown,
		StoppedByPerson, RotationPaused, SharedAccount, PasswordNotOwn, PodUnanswered,
	}
}

// ChangedNothing reports whether a rotation that ended with this failure certainly left Oracle's password unchanged.
func (f RotationFailure) ChangedNothing() bool {
	switch f {
	case NoWay, NeverLoggedIn, LoginsCharged, LoginHeldBack, TooManyCandidates, GeneratorFailed, DirectoryUnanswered, DirectoryRefused,
		DirectoryForbids, NoSuchUser, PolicyRefused, NotDone, NotApplied, CurrentRefused, RotationPaused, SharedAccount, PasswordNotOwn, PodUnanswered:
		return true
	case NoFailure, AnswerLost, NotProved, OutcomeUnknown, StoppedByPerson:
	}
	return false
}

// RotationBlocker returns the reason why a rotation cannot start, or NoFailure.
func (c Credential) RotationBlocker(l lockout.Ledger, by lockout.Initiator, now time.Time) RotationFailure {
	passwords := *c.AccountToRotate()
	switch {
	case c.RotationMethod == MethodNone:
		return NoWay
	case c.UserSharedWithOtherEntry:
		return SharedAccount
	case c.Integration.DirectoryWrongPodErr != nil:
		return DirectoryForbids
	case !passwords.AnyPasswordEverWorked:
		return NeverLoggedIn
	case passwords.atCandidateLimit(now):
		return TooManyCandidates
	case now.Before(l.InFlightUntil(now)):
		return LoginHeldBack
	}

	// Despite failed logins, an operator may rotate through a directory, so that the account can be repaired.
	if by == lockout.ByOperator && c.RotationMethod == MethodDirectory {
		return NoFailure
	}

	// An operator may also start a self-managed rotation if no failed login used the stored password. The rotation begins by
	// logging in with that password, which resets Oracle's failure count.
	resetsCount := by == lockout.ByOperator && !l.HasStoredPasswordCharge()

	// Any other rotation is blocked by failed logins, unless it may replace the stored password because that has expired.
	if len(l.Charges) > 0 && !c.MayRotateExpiredPassword && !resetsCount {
		return LoginsCharged
	}
	if l.ObservedDenial() != lockout.Allowed {
		return LoginHeldBack
	}
	return NoFailure
}

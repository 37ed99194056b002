package account

import (
	"fmt"
	"regexp"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

func rotationText(s Snapshot, reason Reason, now time.Time) string {
	name, r := s.Integration.Name, s.Integration.Rotation
	target := s.rotating().Integration
	user := ""
	if r.Pair {
		user = " account=standby"
	}
	switch reason {
	case ReasonUnresolved:
		return fmt.Sprintf("It is unclear which password is valid after a rotation of %s that began on %s: %s. "+
			"The engine keeps every one that may be. "+
			"Look at the account in Fusion, then name the valid one: "+
			"reconcile/%s%s action=use_pending (the new one), use_current (the one before), "+
			"%sor set one by hand and send it with action=adopt. Each of these logs in once.",
			target.Username, clock.Stamp(r.Begun), settleText(s, now), name, user, previousText(target.Rotation))
	case ReasonUnverified:
		serves, ignored := "applications still read the one before, which worked", ""
		if r.Served {
			serves = "applications already read the new one"
		} else if !r.Pair {
			serves = "applications still read the one before, which Oracle may refuse by now"
			ignored = fmt.Sprintf(" If applications still get in after some minutes, Oracle changed nothing: "+
				"write reconcile/%s action=use_current instead.",
				name)
		}
		return fmt.Sprintf("Oracle reported that it set a new password for %s, but no login has verified it yet: %s. "+
			"%s%s, or write reconcile/%s%s action=release to try now.%s",
			target.Username, serves, standbyRepair(s), tryText(s, now), name, user, ignored)
	case ReasonUnsettled:
		return fmt.Sprintf("The request to set a new password for %s got no answer, "+
			"and no login could tell yet which one is valid: check whether the pod is up and the account is unlocked. %s.",
			target.Username, tryText(s, now))
	case ReasonUnconfirmed:
		return fmt.Sprintf("A rotation of %s began on %s, and it is not known yet whether Oracle has set the new password. "+
			"Applications still read the one before, which Oracle may refuse by now. The engine finds out by itself, after %s at the latest.",
			target.Username, clock.Stamp(r.Begun), clock.Stamp(s.ResumeAt(now)))
	case ReasonRotationStopped:
		return fmt.Sprintf("The login works, but the engine stopped rotating after %d failed rotations in a row: %s. Solve that, then write rotate/%s.",
			r.Retry.Failures, RotationErrorText(s.Integration), name)
	case ReasonStandby:
		if lacking := s.StandbyLacks(); len(lacking) > 0 {
			return fmt.Sprintf("The login works, but scheduled rotations wait, because the standby account %s has no privilege for %s.",
				target.Username, MissingPrivileges(lacking))
		}
		if advice := rotateAdvice(*s.Standby); s.Standby.StoredRefused() && advice != "" {
			return fmt.Sprintf("The login works, but Oracle refuses the standby account of the pair, "+
				"which stops the next rotation. %sread standby in status/%s.",
				advice, name)
		}
		return fmt.Sprintf("The login works, but the standby account of the pair has a problem that stops the next rotation: read standby in status/%s.", name)
	default:
		return ""
	}
}

// renewText returns the advice for replacing an expiring password.
func renewText(s Snapshot, now time.Time) string {
	name, r := s.Integration.Name, s.Integration.Rotation
	switch next := s.beginsAt(now); {
	case r.Method == MethodNone:
		return fmt.Sprintf("Set a new one for %s in Fusion, then write it to %s.", s.Integration.Username, passwordPath(s))
	case r.Error != NoFailure && r.Retry.Failures > 0:
		return fmt.Sprintf("The last rotation failed: %s. Solve that, then write rotate/%s.", RotationErrorText(s.Integration), name)
	case s.Integration.NoAutoRotate:
		return fmt.Sprintf("When all applications read it from Vault, write rotate/%s and patch auto_rotate=true.", name)
	case !next.IsZero() && next.Before(s.Expiry()):
		return fmt.Sprintf("The engine rotates it at %s. To rotate now, write rotate/%s.", clock.Stamp(next), name)
	}
	return fmt.Sprintf("Write rotate/%s, or set rotate_before_expiry in the policy.", name)
}

// pastMaxAgeText returns the message for a password that is older than the policy allows, although Oracle lets it live.
func (t messageInput) pastMaxAgeText() string {
	return fmt.Sprintf("The login works, and the identity domain sets no expiry, but the password passed the policy's password_max_age on %s. "+
		"%s To accept older passwords, raise password_max_age, or set it to 0.", clock.Stamp(t.verdict.Expiry), renewText(t.Snapshot, t.now))
}

// keptText returns advice for when Oracle refuses the stored password: how to switch to another password that the engine has kept.
func keptText(s Snapshot, v Verdict) string {
	r := s.Integration.Rotation
	if v.byToken || v.State != StateRejected && v.Reason != ReasonRefusedPastAge || r.Kept == 0 && !r.Previous {
		return ""
	}
	text := fmt.Sprintf(" If you know which password is valid, name it with reconcile/%s:", reconcileArgs(s))
	if r.Kept > 0 {
		text += " action=use_pending (the last one that was sent to Oracle)"
	}
	if r.Kept > 0 && r.Previous {
		text += ", or"
	}
	if r.Previous {
		text += " action=use_previous (the last other one that worked)"
	}
	return text + "."
}

func previousText(r RotationStatus) string {
	if !r.Previous {
		return ""
	}
	return "use_previous (the one that worked before that), "
}

func settleText(s Snapshot, now time.Time) string {
	switch Allow(s.rotating().Ledger, s.Policy, BySettling, now).Denial {
	case DenyWaits, DenyUnanswered:
		return "login_failure_budget is used up, so the engine does not log in again"
	case DenyInARow:
		return "so many logins in a row failed or got no answer that one more may lock the account"
	case DenyLocked:
		return "the directory shows that the account is locked"
	case DenyLastAttempt:
		return "the directory shows that one more failed login locks the account"
	case Allowed, DenyHeld, DenyPeopleBudget, DenyRejected, DenyRotating:
		return "neither the new password nor the one before works"
	default:
		return "no login is allowed now"
	}
}

func tryText(s Snapshot, now time.Time) string {
	at := s.ResumeAt(now)
	switch {
	case at.IsZero():
		return "The engine does not log in by itself"
	case at.After(now):
		return "The engine tries it at " + clock.Stamp(at)
	}
	return "The engine tries it now"
}

// RotationErrorText describes why the last rotation failed, or returns "" if it did not fail.
func RotationErrorText(i Integration) string {
	r := i.Rotation
	text := errorText(r.Error, i)
	if text != "" && r.Detail != "" {
		text += " (" + strings.TrimRight(r.Detail, ".") + ")"
	}
	return text
}

// RefusedToRotate returns the message for a requested rotation that did not start.
func RefusedToRotate(i Integration, why Failure) string { return errorText(why, i) }

var minimumAge = regexp.MustCompile(`(?i)min\w*[ _]?(password[ _]?)?age|too (soon|recent)|young|changed again`)

func errorText(why Failure, i Integration) string {
	directory := i.Directory
	switch why {
	case NoWay:
		return "nothing can set this password: add a directory to the integration, or let the user set its own with self_managed"
	case NeverLoggedIn:
		return "no stored password of this user has worked on this server yet: " +
			"run a check first, because a rotation could otherwise take over somebody else's account"
	case LoginsCharged:
		return "a login of this account failed or got no answer: read the status, and solve that first (with a directory, a rotation by a person solves it too)"
	case LoginHeldBack:
		return "the lockout guard allows no login now: read the status"
	case TooManyCandidates:
		return fmt.Sprintf("%d requests to set a password got no answer within a day, and Oracle may still carry them out: "+
			"wait until the oldest is a day old",
			maxCandidates)
	case GeneratorFailed:
		return "no password could be generated: check password_policy and password_length in the policy"
	case DirectorySilent:
		if directory == "" {
			return "the pod did not answer the query about the user: check the network and whether the pod is up"
		}
		return fmt.Sprintf("the directory %s did not answer: read directories/%s", directory, directory)
	case NotOwnPassword:
		return fmt.Sprintf("Oracle refuses the stored password, so another Vault or a person may have set a newer one: "+
			"unless this Vault is a copy, write rotate/%s", i.Name)
	case PodSilent:
		return "the pod did not answer the login that shows whether the stored password is still valid: check whether it is up"
	case DirectoryRefused:
		if i.DirectoryState == DirectoryRejected {
			return fmt.Sprintf("Oracle refuses the directory's own password or secret: repair it first, as directories/%s describes", directory)
		}
		if i.DirectoryKind == oracle.IdentityDomain {
			return fmt.Sprintf("the identity domain refused the directory's client: "+
				"check that it exists, is active and has the app role User Administrator, and read directories/%s",
				directory)
		}
		return "the login that sets the password is not allowed to: " +
			"check the login and the role (Use REST Service - Identity Integration) of the directory, " +
			"or of the user if it sets its own"
	case DirectoryForbids:
		return fmt.Sprintf("the directory %s does not allow this user or host: correct its allowed_usernames or allowed_server_hosts", directory)
	case NoSuchUser:
		return "the directory does not know the user: correct username, spelled as in Fusion"
	case PolicyRefused:
		if minimumAge.MatchString(i.Rotation.Detail) {
			return "the password is younger than Oracle's minimum password age: rotate later, or lower that age in Oracle"
		}
		return "Oracle's password rules refused the generated password: adjust password_policy or password_length in the policy"
	case NotDone:
		return "Oracle reported that it changed nothing, or the request could not be sent"
	case AnswerLost:
		return "the request that sets the password got no answer, and the engine finds out soon which one is valid"
	case NotApplied:
		return "the request got no answer, and the password before is still valid"
	case NotProved:
		return "Oracle reported that it set the new password, but that password does not work"
	case CurrentRefused:
		return "Oracle refused the stored password, which the user needs to set the new one"
	case OutcomeUnknown:
		return "it is unclear which password is valid: read the status"
	case StoppedByPerson:
		return "a person ended it with reconcile"
	case RotationPaused:
		return "a pause began before anything was sent"
	case SharedAccount:
		return "a directory logs in as this user too, and would lose its password: give the directory its own user"
	case NoFailure:
	}
	return ""
}

package wording

import (
	"fmt"
	"regexp"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// RotationErrorText describes why the last rotation failed, or returns "" if it did not fail.
func RotationErrorText(i account.Integration) string {
	if i.Rotation.Error == account.DirectoryForbids && i.Rotation.Detail != "" { // the detail names the list, and the fix
		return strings.TrimRight(i.Rotation.Detail, ".")
	}

	cause, fix, hasFix := strings.Cut(rotationFailureClause(i.Rotation.Error, i), ". ")
	if hasFix { // Oracle's response belongs to the cause
		return WithDetail(cause, i.Rotation.Detail) + ". " + fix
	}
	return WithDetail(cause, i.Rotation.Detail)
}

// WithDetail returns a clause followed by the detail in brackets, unless either is empty.
func WithDetail(clause, detail string) string {
	if clause == "" || detail == "" {
		return clause
	}
	return clause + " (" + strings.TrimRight(detail, ".") + ")"
}

// RotationNotStartedText returns the message for a requested rotation that did not start.
func RotationNotStartedText(i account.Integration, why account.RotationFailure) string {
	return rotationFailureClause(why, i)
}

// RotationFailureText returns a clause that says why a rotation failed, and what to do about it. If the end of password logins may explain
// the failure, it says so. From password_end_date on, it then advises no further rotation.
func RotationFailureText(s account.Snapshot, why account.RotationFailure, now time.Time) string {
	text := rotationFailureClause(why, s.Integration)
	switch {
	case (why == account.PasswordNotOwn || why == account.LoginsCharged) && s.AnyPasswordLikelyRefused(now):
		return "Oracle rejects the stored password, and may have ended password logins"
	case (why == account.NotProved || why == account.CurrentRefused) && s.SuspectsPasswordLoginsEnded(now):
		return text + ", so Oracle may have ended password logins"
	}
	return text
}

// RotationFailureAdvice returns the end of an error or warning about a rotation that failed: the command for the next step, with
// shell.AnyMount for the mount. It returns "" if no command helps. The integration is the zero value if the owner is a directory.
func RotationFailureAdvice(o account.PasswordOwner, why account.RotationFailure, i account.Integration) string {
	switch why { //nolint:exhaustive // the text of the others names the repair
	case account.NoWay:
		if o.Kind == account.OwnerIntegration {
			return ". Create a directory, and then run `" + shell.AnyMount.Patch("integrations/"+o.Name, "directory=DIRECTORY") + "`"
		}
	case account.NeverLoggedIn:
		if o.Kind == account.OwnerIntegration {
			return ". To check the password, run `" + shell.AnyMount.Write("check/"+o.Name) + "`"
		}
		return statusAdvice(o)
	case account.DirectoryUnanswered, account.DirectoryRefused, account.DirectoryForbids:
		lacksRight := why == account.DirectoryRefused && i.DirectoryState == account.DirectoryOK // the directory's status does not show that
		if i.Directory != "" && !lacksRight {
			return ". To see the directory, run `" + shell.AnyMount.Read("directories/"+i.Directory) + "`"
		}
	case account.LoginsCharged, account.LoginHeldBack, account.PasswordNotOwn, account.NotProved, account.CurrentRefused, account.OutcomeUnknown:
		return statusAdvice(o)
	}

	return ""
}

var minimumAge = regexp.MustCompile(`(?i)min\w*[ _]?(password[ _]?)?age|too (soon|recent)|young|changed again`)

// rotationFailureClause returns a clause that says why a rotation failed or cannot start, and what to do about it.
func rotationFailureClause(why account.RotationFailure, i account.Integration) string {
	directory := i.Directory
	switch why {
	case account.NoWay:
		return "the integration has no directory that could set the password"
	case account.NeverLoggedIn:
		return "no stored password of this user has worked on this server yet. Check the password first, because a rotation could otherwise take over " +
			"somebody else's account"
	case account.LoginsCharged:
		return "a login of this account failed or got no response. Fix the login first or, if the integration has a directory, request the rotation yourself"
	case account.LoginHeldBack:
		return "the lockout guard allows no login now"
	case account.TooManyCandidates:
		return fmt.Sprintf("%d requests to set a password were not confirmed within a day, and Oracle may still carry them out. Wait until the oldest "+
			"request is a day old",
			account.MaxCandidates)
	case account.GeneratorFailed:
		return "no password could be generated. Check password_policy and password_length in the policy"
	case account.DirectoryUnanswered:
		if directory == "" {
			return "the pod did not respond to the query about the user. Check the network and whether the pod is up"
		}
		return fmt.Sprintf("the directory %s was unavailable", directory)
	case account.PasswordNotOwn:
		return "Oracle rejects the stored password, so another Vault or a person may have set a newer password. If this Vault is a copy of another " +
			"Vault, change nothing. Otherwise, store the newer password or, if nobody knows it, request a rotation"
	case account.PodUnanswered:
		return "the pod did not respond, so no login could verify a new password. Check whether the pod is up, and whether Vault can reach it"
	case account.DirectoryRefused:
		return setPasswordDeniedText(i)
	case account.DirectoryForbids:
		if i.DirectoryWrongPodErr != nil {
			return i.DirectoryWrongPodErr.Error()
		}
		return fmt.Sprintf("the directory %s does not allow this user or host. Write the whole list allowed_usernames or allowed_server_hosts again, "+
			"with the missing entry added", directory)
	case account.NoSuchUser:
		return "the directory does not know the user. If the user was deleted, create it again with its roles. Otherwise, " + usernameAdvice
	case account.PolicyRefused:
		if minimumAge.MatchString(i.Rotation.Detail) {
			return "the password is younger than Oracle's minimum password age. Wait until the password is old enough, or lower the minimum age in Oracle"
		}
		return "Oracle's password rules rejected the generated password. Adjust password_policy or password_length in the policy"
	case account.NotDone:
		return "Oracle reported that it changed nothing, or the request could not be sent"
	case account.AnswerLost:
		return "the request that sets the password was not confirmed, and the engine finds out soon which password is valid"
	case account.NotApplied:
		return "the request that sets the password was not confirmed, and the previous password is still valid"
	case account.NotProved:
		return "Oracle reported that it set the new password, but that password does not work"
	case account.CurrentRefused:
		return "Oracle rejected the stored password, which the user needs to set a new password"
	case account.OutcomeUnknown:
		return "it is unclear which password is valid"
	case account.StoppedByPerson:
		return "a person ended the rotation with reconcile"
	case account.RotationPaused:
		return "a pause began before anything was sent"
	case account.SharedAccount:
		return "a directory logs in as this user too, and would lose its password. Give the directory its own user"
	case account.NoFailure:
	}

	return ""
}

// setPasswordDeniedText returns the rotationFailureClause for a request to set the password that Oracle did not allow.
func setPasswordDeniedText(i account.Integration) string {
	switch {
	case i.DirectoryState == account.DirectoryRejected:
		return fmt.Sprintf("Oracle rejects the directory's own password or secret. Fix the directory %s first", i.Directory)
	case i.Directory == "":
		return "Oracle did not let the user change its own password. Make sure that the user has " + account.PasswordRight(i.DirectoryKind)
	}
	return "Oracle did not let the directory " + i.Directory + " set the password. Make sure that the directory has " + account.PasswordRight(i.DirectoryKind)
}

// missingRightText returns the sentence that precedes any advice to rotate, if Oracle did not allow the last rotation. Otherwise it returns "".
func (t messageInput) missingRightText() string {
	i := t.Integration
	if i.Rotation.Error != account.DirectoryRefused || t.directoryNeedsRepair() {
		return ""
	}

	holder := "the directory " + i.Directory
	if i.Directory == "" {
		holder = "the user"
	}
	return "Oracle refused the last rotation, so first make sure that " + holder + " has " + account.PasswordRight(i.DirectoryKind) + "."
}

package wording

import (
	"fmt"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// directoryShowsText returns a sentence about the user from the directory's last report.
func directoryShowsText(clause string) string { return "The directory shows that " + clause + "." }

func (t messageInput) locked() diagnosis {
	status, _, _ := t.UserStatus()
	lock := t.Integration.Username + " is locked" + lockCauseClause(t.Snapshot, status)
	if !lockout.LockedByLogins(status) {
		return t.diagnoseLockedOrInactive(lock, "find out why the user was locked, unlock the user")
	}
	if ended := t.expiredOrReplacedCause(); ended != "" {
		return t.withExpiredOrReplacedRepair(because(lock + ", probably because " + ended + "."))
	}

	var ending string
	switch end := t.Ledger.LockEnds(); {
	case end.IsZero(), status.Rules == oracle.PasswordAndLockRules{}: // without the domain's rules, the end of the lock is only a guess
	case t.now.Before(end):
		ending = "According to the identity domain's rules, the lock ends on " + clock.Stamp(end) + "."
	case !t.verdict.AboutTokens():
		ending = "According to the identity domain's rules, the lock ended on " + clock.Stamp(end) + ", but Oracle rejected a later login."
	}
	return t.diagnoseLockedOrInactive(lock, "fix the application that sends a wrong password, unlock the user").note(ending)
}

func (t messageInput) inactive() diagnosis {
	steps := "activate or unlock the user in Fusion"
	// Only an unlock resets Oracle's count of the applications' failed logins.
	if t.Ledger.ReaderFailures > 0 {
		steps = "activate the user, lock and unlock it"
	}
	return t.diagnoseLockedOrInactive(t.Integration.Username+" is inactive, which means suspended or, on some pods, locked", steps)
}

// diagnoseLockedOrInactive returns the diagnosis for a user whom the directory shows as locked or inactive. The steps say how to unlock or
// activate the user in Oracle. The action is a check, which queries the directory, and sends no login before unlock_delay is over.
func (t messageInput) diagnoseLockedOrInactive(problem, steps string) diagnosis {
	if ended := t.expiredOrReplacedCause(); ended != "" {
		return t.withExpiredOrReplacedRepair(because(problem + ", and " + ended + "."))
	}

	d := because(problem + ".")
	if t.verdict.AboutTokens() {
		return d.do(sentence(steps+", and "+checkClause), t.checkCommand())
	}

	if t.now.Before(t.Integration.PausedUntil) {
		steps += ", and " + checkClause + " now and again later, because scheduled checks are paused"
	} else {
		steps += ", and " + checkClause
	}
	return t.withStepsWhileAppsStopped(d, steps, t.checkCommand()).warn(t.earlyReleaseOfferText())
}

func (t messageInput) mustChange() diagnosis {
	return t.withMustChangeRepair(because(t.Integration.Username + " must change the password by signing in to Fusion."))
}

// withMustChangeRepair returns d with the repair for a password that Oracle wants changed.
func (t messageInput) withMustChangeRepair(d diagnosis) diagnosis {
	// Some domains demand a change of every password that a directory sets. The sign of that is a rotation whose password no login could
	// verify, and another rotation would not help then.
	if r := t.Integration.Rotation; t.prefersRotation() && r.Phase != account.PhaseUnverified && r.Error != account.NotProved {
		return t.withExpiredPasswordRepair(d)
	}
	return t.withRotationAlternative(t.withManualPasswordRepair(d, t.unlockStep()+"sign in as that user, "+setAndStore, t.storeCommand()))
}

func (t messageInput) reportedExpired() diagnosis {
	return t.withExpiredPasswordRepair(because("The password of " + t.Integration.Username + " has expired."))
}

// usernameAdvice is the repair for a user that the directory does not know. It asks for the password too, because a write cannot change the
// user name without it.
const usernameAdvice = "write username as Fusion spells it, with replace_user=true and the password. If nobody knows the password, set one in Fusion first"

// noSuchUser returns the diagnosis for a user that the directory does not know. If the user has logged in before, the name cannot be
// misspelt, so the user was deleted or renamed.
func (t messageInput) noSuchUser() diagnosis {
	if i := t.Integration; i.Rotation.AnyPasswordEverWorked && t.record.LastLoginResult == account.LoginRefused {
		d := because(fmt.Sprintf("The directory named %s does not know the user %s. The user was probably deleted, but may have been renamed.", i.Directory,
			i.Username))
		return t.withManualPasswordRepair(d, "create the user again in Fusion with its roles, and store its password", t.target().enterPasswordAction()).
			withStepForChangePassword(repairStep + " If the user was deleted, create it again with its roles when the command asks you to set " +
				"a password in Fusion.").
			warn("If the user was renamed, " + usernameAdvice + ".")
	}

	return because(fmt.Sprintf("The directory named %s does not know the user %s.", t.Integration.Directory, t.Integration.Username)).
		do(sentence(usernameAdvice), action{})
}

func (t messageInput) setBySomebodyElse() diagnosis {
	status, _, _ := t.UserStatus()
	d := because(fmt.Sprintf("%s set another password for %s on %s.",
		passwordSetterText(t.Snapshot), t.Integration.Username, clock.Stamp(status.PasswordSetAt)))
	return t.withChangedElsewhereRepair(d).warn(t.tryKnownPasswordsNote(true))
}

func (t messageInput) wrongPassword() diagnosis {
	if t.PasswordLoginsMayHaveEnded(t.now) {
		return t.unexplainedRefusal()
	}

	d := because(t.loginRejectedClause() + ", and the directory shows no other problem, so the password is probably wrong.")
	return t.withUnexplainedRefusalRepair(d).warn(t.tryKnownPasswordsNote(false), otherRefusalCausesNote)
}

func (t messageInput) foreignLogins() diagnosis {
	if t.Ledger.AtLastAttempt(t.now) {
		return because("The engine has stopped logging in.") // withNearLockoutRepair adds the repair
	}
	return because(fmt.Sprintf("Oracle rejected %s of %s that the engine did not send.",
		loginCountText(account.ForeignFailureCount(t.record)), t.Integration.Username)).
		do("Find and fix the application that sends an old or wrong password, before it locks the account.", action{})
}

// passwordSetterText returns the subject of a sentence that says who may have changed the password in Oracle.
func passwordSetterText(s account.Snapshot) string {
	switch r := s.Integration.Rotation; {
	case r.Candidates > 0:
		return "Somebody, or a rotation whose result was lost,"
	case r.Phase == account.PhaseUnverified || r.Error == account.NotProved:
		return "Somebody, or a rotation that no login has verified,"
	}
	return "Somebody"
}

// withDirectoryProblemNote returns d with a note if the integration's directory is of no use at present. If d has no repair, its action
// becomes the command that reads the directory's status.
func (t messageInput) withDirectoryProblemNote(d diagnosis) diagnosis {
	directory := t.Integration.Directory
	if directory == "" || t.verdict.State == account.StatePaused {
		return d
	}

	status, fresh := t.Ledger.FreshStatus()
	switch {
	case t.Integration.DirectoryAllowlistErr != nil && t.verdict.Reason == account.ReasonConfigurationTrouble:
		// The causes of d already say that the directory excludes the account.
		return d
	case t.Integration.DirectoryAllowlistErr != nil:
		return d.note(excludedByDirectoryText(t.Snapshot))
	case t.Integration.DirectoryState == account.DirectoryRejected:
		d = d.note(fmt.Sprintf("Oracle rejects the login of the directory %s.", directory))
	case t.record.DirectoryAnswerMissing && t.Integration.DirectoryState == account.DirectoryForbidden:
		d = d.note(fmt.Sprintf("The directory %s lacks the rights to look users up.", directory))
	case t.record.DirectoryAnswerMissing:
		d = d.note(fmt.Sprintf("The directory %s was unavailable at the last check.", directory))
	case fresh && status.Found == oracle.No && t.record.LastLoginResult == account.LoginAccepted:
		return d.note(fmt.Sprintf("The directory named %s does not know this user. Set the integration's directory to one that knows the user.", directory))
	default:
		return d
	}

	// The directory itself has a problem, and its own status has the repair.
	read := t.readDirectoryCommand()
	switch {
	case d.action.kind == noAction && d.step == "":
		d.action = read
	case d.action.kind != readDirectoryAction:
		d = d.warn(offerCommandText("To see what the directory needs", read))
	}
	return d
}

// ObservedRefusalCauseText returns the directory's explanation of a failed or denied login as a sentence, or "" if it has none.
func ObservedRefusalCauseText(l lockout.Ledger) string {
	status, fresh := l.FreshStatus()
	if !fresh {
		return ""
	}

	switch {
	case status.Found == oracle.No:
		return "The directory does not know this user."
	case status.Locked == oracle.Yes:
		return directoryShowsText("the account is locked")
	case status.Active == oracle.No:
		return directoryShowsText("the account is not active")
	case status.MustChange == oracle.Yes:
		return directoryShowsText("the password must be changed first")
	case status.Expired == oracle.Yes:
		return directoryShowsText("the password has expired")
	case account.SuggestsWrongPassword(status):
		return "The directory shows no other problem, so the password is probably wrong."
	}

	return ""
}

// lockCauseClause returns the words after "is locked" that name the cause of a lock, or "" if the directory names none.
func lockCauseClause(s account.Snapshot, status oracle.UserStatus) string {
	switch status.LockReason {
	case oracle.LockedByPassword:
		if own := s.Ledger.RefusedLogins(); own > 0 {
			return fmt.Sprintf(" after failed logins (%d by the engine)", own)
		}
		return " after failed logins"
	case oracle.LockedByAdministrator:
		return " by an administrator"
	case oracle.LockedByReset, oracle.LockedByMFA, oracle.LockedByFederatedMFA, oracle.LockedByDatabaseLogin:
		return fmt.Sprintf(" (%s)", status.LockReason)
	case oracle.LockReasonNotKnown:
	}

	return ""
}

func loginCountText(n int) string {
	if n == 1 {
		return "1 login"
	}
	return fmt.Sprintf("%d logins", n)
}

// formatDuration formats d as whole days, hours or minutes if possible.
func formatDuration(d time.Duration) string {
	switch {
	case d%account.Day == 0 && d > account.Day:
		return fmt.Sprintf("%d days", d/account.Day)
	case d%time.Hour == 0:
		return fmt.Sprintf("%dh", d/time.Hour)
	case d%time.Minute == 0:
		return fmt.Sprintf("%dm", d/time.Minute)
	}
	return d.String()
}

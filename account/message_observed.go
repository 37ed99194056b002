package account

import (
	"fmt"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// reported returns a diagnosis whose cause is a clause about the user from the directory's last report.
func (t messageInput) reported(clause string) diagnosis {
	_, observed, _ := t.UserStatus()
	return because(fmt.Sprintf("The directory %s reported on %s that %s.", t.Integration.Directory, clock.Stamp(observed), clause))
}

func (t messageInput) locked() diagnosis {
	status, _, _ := t.UserStatus()
	d := t.reported(t.Integration.Username + " is locked" + lockText(t.Snapshot, status))
	d = t.reopened(d, lockCauseText(status)+", then unlock the user in Fusion's Security Console or in the identity domain.")
	if end := t.Ledger.lockEnds(); t.now.Before(end) {
		return d.note(fmt.Sprintf("By the domain's rules, the lock ends on %s at the latest.", clock.Stamp(end)))
	} else if !end.IsZero() && !t.verdict.byToken {
		return d.note(fmt.Sprintf("By the domain's rules, the lock ended on %s, but Oracle refused a later login.", clock.Stamp(end)))
	}
	return d
}

func (t messageInput) inactive() diagnosis {
	return t.reopened(t.reported(t.Integration.Username+" is not active: suspended or, on some pods, locked"),
		"Activate or unlock the user in Fusion's Security Console.")
}

// reopened returns d with a step that opens the account in Oracle, and the command that makes the engine notice it. That command asks
// the directory first, so it sends no login if it is run too early.
func (t messageInput) reopened(d diagnosis, step string) diagnosis {
	if t.verdict.byToken {
		return d.do(step, t.checkCommand()).note("Until then, the identity domain may refuse new tokens.")
	}
	if t.now.Before(t.Integration.PausedUntil) {
		return d.do(step, t.target().release()).note("Checks are paused, so the engine notices that only if you release the hold.")
	}
	when := "at its next check"
	if t.Policy.UnlockDelay > 0 {
		when = formatDuration(t.Policy.UnlockDelay) + " later"
	}
	return d.do(step, t.target().release()).note("The engine notices that and logs in " + when + ", or at once if you release the hold.")
}

func (t messageInput) mustChange() diagnosis {
	d := t.reported(t.Integration.Username + " must change the password before the next login")
	// Some domains demand a change of each password that a directory has set, which shows as a rotation that no login verifies.
	if r := t.Integration.Rotation; t.prefersRotation() && r.Phase != PhaseUnverified && r.Error != NotProved {
		return t.renewedNow(d)
	}
	return t.orRotated(d.do("Sign in as that user and set a new password, enter it "+inCopies+", then store it.", t.target().store()))
}

func (t messageInput) reportedExpired() diagnosis {
	return t.renewedNow(t.reported("the password of " + t.Integration.Username + " has expired"))
}

// usernameAdvice is the repair for a user that the directory does not know. A write of another user name needs the password.
const usernameAdvice = "write username as Fusion spells it, with replace_user=true and the password; if nobody knows that, set one in Fusion first"

func (t messageInput) noSuchUser() diagnosis {
	return because(fmt.Sprintf("The directory %s does not know the user %s.", t.Integration.Directory, t.Integration.Username)).
		do(sentence(usernameAdvice), "")
}

func (t messageInput) setBySomebodyElse() diagnosis {
	status, _, _ := t.UserStatus()
	d := because(fmt.Sprintf("%s set another password on %s.", setBy(t.Snapshot), clock.Stamp(status.PasswordSet))).
		after(fmt.Sprintf("Oracle refused the login of %s on %s.", t.Integration.Username, refusedOn(t.Snapshot, t.record)))
	return t.changedElsewhere(d).note(t.otherPasswordsNote(true))
}

func (t messageInput) wrongPassword() diagnosis {
	d := because("The directory shows no other problem, so the password is probably wrong.").
		after(fmt.Sprintf("Oracle refused the login of %s on %s.", t.Integration.Username, refusedOn(t.Snapshot, t.record)))
	return t.unexplained(d, "Stop programs whose logins fail, then ").note(t.otherPasswordsNote(false),
		"A sign-on policy that asks for a second factor (MFA), or a pod that refuses all logins for a while, looks the same.")
}

func (t messageInput) foreignLogins() diagnosis {
	if t.Ledger.stopped(t.now) {
		return because("The last login worked, but no login is allowed now.").also(lastAttemptCause).do(lastAttemptStep, t.checkCommand())
	}
	d := because(fmt.Sprintf("The login works, but Oracle refused %s with the user %s that the engine did not send.",
		refusedLogins(foreignFailures(t.record)), t.Integration.Username)).
		do("Find the client that sends an old or wrong password before it locks the account.", "")
	if left, known := t.Ledger.attemptsLeft(); known {
		return d.note(fmt.Sprintf("Failed logins left before the account locks: %d.", left))
	}
	return d
}

// setBy returns the subject of a sentence that says who may have changed the password in Oracle.
func setBy(s Snapshot) string {
	switch r := s.Integration.Rotation; {
	case r.Candidates > 0:
		return "Somebody, or a rotation whose result was lost,"
	case r.Phase == PhaseUnverified || r.Error == NotProved:
		return "Somebody, or a rotation that no login has verified,"
	}
	return "Somebody"
}

// withDirectory returns d with a note if the integration's directory is of no use at present. If d has no action, it becomes reading the
// directory's own advice.
func (t messageInput) withDirectory(d diagnosis) diagnosis {
	directory := t.Integration.Directory
	if directory == "" || t.verdict.State == StatePaused {
		return d
	}
	status, fresh := t.Ledger.Evidence()
	switch {
	case t.Integration.NotServed != nil:
		return d.note(fmt.Sprintf("The engine does not query the directory %s: %v.", directory, t.Integration.NotServed))
	case t.Integration.DirectoryState == DirectoryRejected:
		d = d.note(fmt.Sprintf("Oracle refuses the login of the directory %s.", directory))
	case t.record.DirectorySilent && t.Integration.DirectoryState == DirectoryForbidden:
		d = d.note(fmt.Sprintf("The directory %s lacks the rights to look users up.", directory))
	case t.record.DirectorySilent:
		d = d.note(fmt.Sprintf("The directory %s did not answer at the last check.", directory))
	case fresh && status.Found == oracle.No && t.record.Login == LoginAccepted:
		return d.note(fmt.Sprintf("The directory %s does not know this user, so it does not help here: name the directory that does.", directory))
	default:
		return d
	}
	read := t.Mount.Read("directories/" + directory)
	switch {
	case d.action == "" && d.step == "":
		d.action = read
	case d.action != read:
		d = d.note(orRun("To see what the directory needs", read))
	}
	return d
}

// DirectoryText returns the directory's explanation of a failed or denied login as a clause for an error, or "" if it has none.
func DirectoryText(l Ledger) string {
	status, fresh := l.Evidence()
	if !fresh {
		return ""
	}
	switch {
	case status.Found == oracle.No:
		return " the directory does not know this user;"
	case status.Locked == oracle.Yes:
		return " the directory shows that the account is locked;"
	case status.Active == oracle.No:
		return " the directory shows that the account is not active;"
	case status.MustChange == oracle.Yes:
		return " the directory shows that the password must be changed first;"
	case status.Expired == oracle.Yes:
		return " the directory shows that the password has expired;"
	case blamesPassword(status):
		return " the directory shows no other problem, so the password is probably wrong, " +
			"unless a sign-on policy asks for a second factor or the environment refuses all logins for a while;"
	}
	return ""
}

// pointsToSignOnPolicy reports whether the directory shows a healthy account with no failed logins. The directory must be known to record
// this user's logins, so that a wrong password would have raised its failure count.
func (s Snapshot) pointsToSignOnPolicy() bool {
	status, fresh := s.Ledger.Evidence()
	if !fresh || !knownHealthy(status) || s.Refusal().onlyReported() {
		return false
	}
	noFailures := status.LoginAttempts != nil && *status.LoginAttempts <= 0
	return noFailures && s.Ledger.DirectorySeesLogins && !s.Ledger.DirectoryCountedRefusal
}

func foreignFailures(r Record) int {
	if r.ForeignFailures == nil {
		return 0
	}
	return *r.ForeignFailures
}

func lockText(s Snapshot, status oracle.UserStatus) string {
	var b strings.Builder
	if !status.LockedSince.IsZero() {
		fmt.Fprintf(&b, " since %s", clock.Stamp(status.LockedSince))
	}
	switch status.LockReason {
	case oracle.LockedByPassword:
		b.WriteString(", after failed logins")
		if own := s.Ledger.refusals(); own > 0 {
			fmt.Fprintf(&b, " (%d of them by the engine)", own)
		}
	case oracle.LockedByAdministrator:
		b.WriteString(", by an administrator")
	case oracle.LockedByReset, oracle.LockedByMFA, oracle.LockedByFederatedMFA, oracle.LockedByDatabaseLogin:
		fmt.Fprintf(&b, " (%s)", status.LockReason)
	case oracle.LockReasonNotKnown:
	}
	return b.String()
}

// lockCauseText returns the step to take before unlocking the account.
func lockCauseText(status oracle.UserStatus) string {
	switch status.LockReason {
	case oracle.LockedByPassword, oracle.LockReasonNotKnown:
		return "Stop the client that sends the wrong password"
	default:
		return "Find out why"
	}
}

func refusedLogins(n int) string {
	if n == 1 {
		return "1 login"
	}
	return fmt.Sprintf("%d logins", n)
}

// formatDuration formats d as whole days, hours or minutes if possible.
func formatDuration(d time.Duration) string {
	switch {
	case d%Day == 0 && d > Day:
		return fmt.Sprintf("%d days", d/Day)
	case d%time.Hour == 0:
		return fmt.Sprintf("%dh", d/time.Hour)
	case d%time.Minute == 0:
		return fmt.Sprintf("%dm", d/time.Minute)
	}
	return d.String()
}

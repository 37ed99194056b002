package account

import (
	"fmt"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// sighted is the message for what a directory showed.
func sighted(s Snapshot, r Record, reason Reason, now time.Time) string {
	user := s.Integration.Username
	view, observed, _ := s.UserStatus()
	says := fmt.Sprintf("The directory %s reported on %s that", s.Integration.Directory, clock.Stamp(observed))
	switch reason {
	case ReasonLocked:
		return fmt.Sprintf("%s %s is locked%s. %s, then unlock the user. The engine notices the unlock, and logs in %s later.%s", says, user, lockWords(s, view), lockCauseWords(view), words(s.Policy.UnlockDelay), lockEndWords(s, now))
	case ReasonInactive:
		return fmt.Sprintf("%s %s is not active: suspended or, on some pods, locked. Activate or unlock the user in Fusion's Security Console. The engine notices that, and logs in %s later.", says, user, words(s.Policy.UnlockDelay))
	case ReasonMustChange:
		return fmt.Sprintf("%s %s must change the password before the next login. Sign in as that user and set a new one, then write it to %s.", says, user, passwordPath(s))
	case ReasonExpired:
		return fmt.Sprintf("%s the password of %s has expired. %sSet a new one in Fusion, then write it to %s.", says, user, rotateAdvice(s), passwordPath(s))
	case ReasonUnlockedWaiting:
		return unlockedWords(s, r, now)
	case ReasonNoSuchUser:
		return fmt.Sprintf("Oracle refused the login on %s, and the directory %s does not know the user %s. Correct username, spelled as in Fusion.", refusedOn(s, r), s.Integration.Directory, user)
	case ReasonSetElsewhere:
		return fmt.Sprintf("Oracle refused the login on %s. The password of %s was set on %s, after the stored one, %s. %sWrite the new one to %s. If the stored one is right again, write reconcile/%s action=release.", refusedOn(s, r), user, clock.Stamp(view.PasswordSet), setBy(s), rotateAdvice(s), passwordPath(s), reconciled(s))
	case ReasonWrongPassword:
		return fmt.Sprintf("Oracle refused the login on %s. The directory shows no other problem with %s, so the password is probably wrong. It is also possible that a sign-on policy asks for a second factor (MFA), or that the environment refuses all logins for a while. %sWrite the right password to %s. If the stored one is right again, write reconcile/%s action=release.%s%s", refusedOn(s, r), user, rotateAdvice(s), passwordPath(s), reconciled(s), holdWords(s, now), leftWords(s))
	case ReasonForeignFailures:
		if s.Ledger.stopped(now) {
			return fmt.Sprintf("The last login worked, but no login is allowed now: %s.", Denied(Decision{Denial: DenyLastAttempt}))
		}
		return fmt.Sprintf("The login works, but Oracle refused %s with the user %s that the engine did not send. Find the client that uses another password before it locks the account.%s", refusedLogins(others(r)), user, leftWords(s))
	default:
		return ""
	}
}

// rotateAdvice returns the advice to rotate if a directory can replace the password. The advice for doing it by hand follows.
func rotateAdvice(s Snapshot) string {
	i := s.Integration
	if i.Rotation.Method != MethodDirectory || i.NotServed != nil || !i.Rotation.KnownUser || i.Rotation.Shared {
		return ""
	}
	return fmt.Sprintf("To let the directory set a new password, write rotate/%s. Otherwise: ", i.Name)
}

// reconciled is the name, and of a pair the account, that reconcile takes for this account.
func reconciled(s Snapshot) string {
	if s.Integration.Rotation.Standby {
		return s.Integration.Name + " account=standby"
	}
	return s.Integration.Name
}

// passwordPath is where the right password of this account is written to, and of a standby account also as which field.
func passwordPath(s Snapshot) string {
	path := "integrations/" + s.Integration.Name
	if s.Integration.Rotation.Standby {
		return path + " as standby_password"
	}
	return path
}

// setBy says who may have set a password after the stored one.
func setBy(s Snapshot) string {
	if s.Integration.Rotation.Kept > 0 {
		return "by a rotation whose result was lost or by somebody else"
	}
	return "by somebody else"
}

// aboutDirectory tells when the directory is of no use just now, or lets nobody log in.
func aboutDirectory(s Snapshot, r Record, v Verdict, now time.Time) string {
	directory := s.Integration.Directory
	if directory == "" || v.State == StatePaused || s.Integration.NoPassword { // it is asked for logins by password
		return ""
	}
	view, fresh := s.Ledger.Evidence()
	switch {
	case s.Ledger.stopped(now) && v.Reason != ReasonNeverChecked && v.Reason != ReasonForeignFailures: // those say it themselves
		return fmt.Sprintf(" No login is allowed now: %s.", Denied(Decision{Denial: DenyLastAttempt}))
	case s.Integration.NotServed != nil:
		return fmt.Sprintf(" The engine does not query the directory %s: %v.", directory, s.Integration.NotServed)
	case r.DirectorySilent:
		return fmt.Sprintf(" The directory did not answer at the last check: read directories/%s.", directory)
	case fresh && view.Found == oracle.No && r.Login == LoginAccepted:
		return fmt.Sprintf(" The directory %s does not know this user, so it does not help here: name the directory that does.", directory)
	}
	return ""
}

// DirectoryWords says, to somebody whose login was refused or not sent, what the directory shows that is
// wrong with the account; empty when it shows nothing.
func DirectoryWords(l Ledger) string {
	view, fresh := l.Evidence()
	if !fresh {
		return ""
	}
	switch {
	case view.Found == oracle.No:
		return " the directory does not know this user;"
	case view.Locked == oracle.Yes:
		return " the directory shows that the account is locked;"
	case view.Active == oracle.No:
		return " the directory shows that the account is not active;"
	case view.MustChange == oracle.Yes:
		return " the directory shows that the password must be changed first;"
	case view.Expired == oracle.Yes:
		return " the directory shows that the password has expired;"
	case blamesPassword(view):
		return " the directory shows no other problem, so the password is probably wrong, unless a sign-on policy asks for a second factor or the environment refuses all logins for a while;"
	}
	return ""
}

// signOnWords tells where a directory that sees the user's logins shows nothing wrong and counted none as refused: what it
// did not count was hardly a wrong password.
func signOnWords(s Snapshot) string {
	view, fresh := s.Ledger.Evidence()
	well := view.Active == oracle.Yes && view.Locked == oracle.No && view.Expired == oracle.No && view.MustChange == oracle.No
	if !fresh || !well || !s.Ledger.Counts || s.Ledger.Counted || view.LoginAttempts == nil || *view.LoginAttempts > 0 {
		return ""
	}
	return fmt.Sprintf(" The directory %s shows no problem and counted no failed login, which points to such a policy.", s.Integration.Directory)
}

func others(r Record) int {
	if r.ForeignFailures == nil {
		return 0
	}
	return *r.ForeignFailures
}

func lockWords(s Snapshot, view oracle.UserStatus) string {
	var b strings.Builder
	if !view.LockedSince.IsZero() {
		fmt.Fprintf(&b, " since %s", clock.Stamp(view.LockedSince))
	}
	switch view.LockReason {
	case oracle.LockedByPassword:
		b.WriteString(", after failed logins")
		if own := s.Ledger.refusals(); own > 0 {
			fmt.Fprintf(&b, " (%d of them by the engine)", own)
		}
	case oracle.LockedByAdministrator:
		b.WriteString(", by an administrator")
	case oracle.LockedByReset, oracle.LockedByMFA, oracle.LockedByFederatedMFA, oracle.LockedByDatabaseLogin:
		fmt.Fprintf(&b, " (%s)", view.LockReason)
	case oracle.LockReasonNotKnown:
	}
	return b.String()
}

// lockCauseWords says what to do about the cause of a lock, before it is removed.
func lockCauseWords(view oracle.UserStatus) string {
	switch view.LockReason {
	case oracle.LockedByPassword, oracle.LockReasonNotKnown:
		return "Stop the client that sends the wrong password"
	default:
		return "Find out why"
	}
}

func leftWords(s Snapshot) string {
	left, known := s.Ledger.attemptsLeft()
	if !known {
		return ""
	}
	return fmt.Sprintf(" Failed logins left before the account locks: %d.", left)
}

func refusedLogins(n int) string {
	if n == 1 {
		return "1 login"
	}
	return fmt.Sprintf("%d logins", n)
}

// words is a duration for people: whole hours or minutes where it is that.
func words(d time.Duration) string {
	switch {
	case d == 0:
		return "no time"
	case d%Day == 0 && d > Day:
		return fmt.Sprintf("%d days", d/Day)
	case d%time.Hour == 0:
		return fmt.Sprintf("%dh", d/time.Hour)
	case d%time.Minute == 0:
		return fmt.Sprintf("%dm", d/time.Minute)
	}
	return d.String()
}

// directoryMessage is one sentence for a person about a directory itself.
func directoryMessage(d Directory, h Health, status DirectoryStatus, until time.Time) string {
	detail := ""
	if h.Detail != "" && h.LoginRevision == d.LoginRevision {
		detail = " (" + h.Detail + ")"
	}
	switch status.State {
	case DirectoryOK:
		return "The directory works."
	case DirectoryUnchecked:
		return "Not queried yet. The next check of an integration with this directory does it."
	case DirectoryHeld:
		if d.Rotating {
			return fmt.Sprintf("A rotation of the password of %s is not finished (rotation_phase %s), so the engine does not use this directory. If it does not finish by itself, look at the user in Fusion, then name the valid password with directories/%s/reconcile: action=use_pending (the new one), use_current (the one before), use_previous (the one before that), or adopt with one that was set by hand.", d.User, d.Phase, d.Name)
		}
		wait := "the engine does not log in again by itself"
		if !until.IsZero() {
			wait = "the engine does not log in again before " + clock.Stamp(until)
		}
		return fmt.Sprintf("Logins of %s failed or got no answer, so %s. Write the right secret to directories/%s. If the stored one is right, write directories/%s/reconcile action=release.%s", d.User, wait, d.Name, d.Name, status.more)
	case DirectoryRejected:
		return fmt.Sprintf("Oracle refused the login of %s%s: write the right secret to directories/%s.", d.User, detail, d.Name)
	case DirectoryForbidden:
		if d.Kind == oracle.FusionDirectory {
			return fmt.Sprintf("%s logs in, but is not allowed to look users up%s: grant a role with the privilege Use REST Service - Identity Integration (ASE_REST_SERVICE_ACCESS_IDENTITY_INTEGRATION_PRIV).", d.User, detail)
		}
		return fmt.Sprintf("The client %s is not allowed to look users up%s: grant it the app role User Administrator or Identity Domain Administrator.", d.User, detail)
	case DirectoryUnreachable:
		return fmt.Sprintf("The directory did not answer%s: check url, ca_cert and the network between Vault and %s.", detail, oracle.Host(d.URL))
	}
	return ""
}

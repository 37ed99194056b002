package account

import (
	"fmt"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// observedText returns the status message for a reason that comes from a directory's report about the user.
func observedText(s Snapshot, r Record, reason Reason, now time.Time) string {
	user := s.Integration.Username
	status, observed, _ := s.UserStatus()
	says := fmt.Sprintf("The directory %s reported on %s that", s.Integration.Directory, clock.Stamp(observed))
	switch reason {
	case ReasonLocked:
		return fmt.Sprintf("%s %s is locked%s. %s, then unlock the user. The engine notices the unlock, and logs in %s later.%s",
			says, user, lockText(s, status), lockCauseText(status), formatDuration(s.Policy.UnlockDelay), lockEndText(s, now))
	case ReasonInactive:
		return fmt.Sprintf("%s %s is not active: suspended or, on some pods, locked. "+
			"Activate or unlock the user in Fusion's Security Console. The engine notices that, and logs in %s later.",
			says, user, formatDuration(s.Policy.UnlockDelay))
	case ReasonMustChange:
		return fmt.Sprintf("%s %s must change the password before the next login. "+
			"Sign in as that user and set a new one, then write it to %s.",
			says, user, passwordPath(s))
	case ReasonExpired:
		return fmt.Sprintf("%s the password of %s has expired. %sSet a new one in Fusion, then write it to %s.", says, user, rotateAdvice(s), passwordPath(s))
	case ReasonUnlockedWaiting:
		return unlockedText(s, r, now)
	case ReasonNoSuchUser:
		return fmt.Sprintf("Oracle refused the login on %s, and the directory %s does not know the user %s. "+
			"Correct username, spelled as in Fusion.",
			refusedOn(s, r), s.Integration.Directory, user)
	case ReasonSetElsewhere:
		return fmt.Sprintf("Oracle refused the login on %s. The password of %s was set on %s, after the stored one, %s. "+
			"%sWrite the new one to %s. If the stored one is right again, write reconcile/%s action=release.",
			refusedOn(s, r), user, clock.Stamp(status.PasswordSet), setBy(s), rotateAdvice(s), passwordPath(s), reconcileArgs(s))
	case ReasonWrongPassword:
		return fmt.Sprintf("Oracle refused the login on %s. "+
			"The directory shows no other problem with %s, so the password is probably wrong. "+
			"It is also possible that a sign-on policy asks for a second factor (MFA), "+
			"or that the environment refuses all logins for a while. %sWrite the right password to %s. "+
			"If the stored one is right again, write reconcile/%s action=release.%s%s",
			refusedOn(s, r), user, rotateAdvice(s), passwordPath(s), reconcileArgs(s), holdText(s, now), leftText(s))
	case ReasonForeignFailures:
		if s.Ledger.stopped(now) {
			return fmt.Sprintf("The last login worked, but no login is allowed now: %s.", Denied(Decision{Denial: DenyLastAttempt}))
		}
		return fmt.Sprintf("The login works, but Oracle refused %s with the user %s that the engine did not send. "+
			"Find the client that uses another password before it locks the account.%s",
			refusedLogins(foreignFailures(r)), user, leftText(s))
	default:
		return ""
	}
}

// rotateAdvice suggests a rotation if a directory can replace the password. The text ends in "Otherwise: ", so the caller must
// append how to replace the password by hand.
func rotateAdvice(s Snapshot) string {
	i := s.Integration
	if i.Rotation.Method != MethodDirectory || i.NotServed != nil || !i.Rotation.KnownUser || i.Rotation.Shared {
		return ""
	}
	if i.DirectoryState == DirectoryRejected || i.DirectoryState == DirectoryForbidden {
		return fmt.Sprintf("To let the directory set a new password, repair directories/%s first, then write rotate/%s. Otherwise: ", i.Directory, i.Name)
	}
	if s.Standby != nil && i.Rotation.Phase == PhaseUnverified {
		return fmt.Sprintf("%sTo finish the rotation that has begun, write rotate/%s. No password can be written before it ends. Otherwise: ",
			standbyRepair(s), i.Name)
	}
	return fmt.Sprintf("%sTo let the directory set a new password, write rotate/%s. Otherwise: ", standbyRepair(s), i.Name)
}

// standbyRepair returns the step that must precede a rotation if no login could verify the standby's new password, or "" otherwise.
func standbyRepair(s Snapshot) string {
	if s.Standby == nil {
		return ""
	}
	l := s.Standby.Ledger
	status, _ := l.Evidence()
	var why string
	switch denial := l.observedDenial(); {
	case denial != Allowed:
		why = Denied(Decision{Denial: denial})
	case status.Active == oracle.No:
		why = "the directory shows that it is not active: activate or unlock the user in Fusion's Security Console"
	case l.inARowSpent(l.lockEnds()):
		why = inARow("reconcile/" + reconcileArgs(*s.Standby))
	default:
		return ""
	}
	return fmt.Sprintf("A rotation must log in as the standby account %s, but %s. ", s.Standby.Integration.Username, why)
}

// reconcileArgs returns the arguments of reconcile/ for this account: the integration's name, and account=standby if needed.
func reconcileArgs(s Snapshot) string {
	if s.Integration.Rotation.Standby {
		return s.Integration.Name + " account=standby"
	}
	return s.Integration.Name
}

// passwordPath returns the path for writing this account's password, with the field name for a standby account.
func passwordPath(s Snapshot) string {
	path := "integrations/" + s.Integration.Name
	if s.Integration.Rotation.Standby {
		return path + " as standby_password"
	}
	return path
}

// setBy returns a phrase that says who may have changed the password in Oracle.
func setBy(s Snapshot) string {
	switch r := s.Integration.Rotation; {
	case r.Kept > 0:
		return "by a rotation whose result was lost or by somebody else"
	case r.Phase == PhaseUnverified || r.Error == NotProved:
		return "by a rotation that no login has verified or by somebody else"
	}
	return "by somebody else"
}

// directoryNote returns a sentence if the directory is unusable or its failure count blocks logins, or "" otherwise.
func directoryNote(s Snapshot, r Record, v Verdict, now time.Time) string {
	directory := s.Integration.Directory
	if directory == "" || v.State == StatePaused {
		return ""
	}
	status, fresh := s.Ledger.Evidence()
	switch {
	case s.Ledger.stopped(now) && !s.Integration.NoPassword && v.Reason != ReasonNeverChecked &&
		v.Reason != ReasonForeignFailures:
		// The messages of these two reasons already mention the block.
		return fmt.Sprintf(" No login is allowed now: %s.", Denied(Decision{Denial: DenyLastAttempt}))
	case s.Integration.NotServed != nil:
		return fmt.Sprintf(" The engine does not query the directory %s: %v.", directory, s.Integration.NotServed)
	case s.Integration.DirectoryState == DirectoryRejected:
		return fmt.Sprintf(" Oracle refuses the directory's own login: read directories/%s.", directory)
	case r.DirectorySilent && s.Integration.DirectoryState == DirectoryForbidden:
		return fmt.Sprintf(" The directory lacks the rights to look users up: read directories/%s.", directory)
	case r.DirectorySilent:
		return fmt.Sprintf(" The directory did not answer at the last check: read directories/%s.", directory)
	case fresh && status.Found == oracle.No && r.Login == LoginAccepted:
		return fmt.Sprintf(" The directory %s does not know this user, so it does not help here: name the directory that does.", directory)
	}
	return ""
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

// signOnText returns a hint that a sign-on policy refused the login, if the directory shows a healthy account with no failed logins. The
// directory must be known to record this user's logins, so that a wrong password would have raised its failure count.
func signOnText(s Snapshot) string {
	status, fresh := s.Ledger.Evidence()
	well := status.Active == oracle.Yes && status.Locked == oracle.No && status.Expired == oracle.No && status.MustChange == oracle.No
	if !fresh || !well || !s.Ledger.DirectorySeesLogins || s.Ledger.DirectoryCountedRefusal || status.LoginAttempts == nil || *status.LoginAttempts > 0 {
		return ""
	}
	return fmt.Sprintf(" The directory %s shows no problem and counted no failed login, which points to such a policy.", s.Integration.Directory)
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

func leftText(s Snapshot) string {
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

// formatDuration formats d as whole days, hours or minutes if possible.
func formatDuration(d time.Duration) string {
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

// RightsAdvice returns the repair for a directory that Oracle denies its requests.
func RightsAdvice(kind oracle.DirectoryKind) string {
	if kind == oracle.FusionDirectory {
		return "grant a role with the privilege Use REST Service - Identity Integration (ASE_REST_SERVICE_ACCESS_IDENTITY_INTEGRATION_PRIV); " +
			"if the user has it, let Vault's outgoing address pass location-based access and any firewall"
	}
	return "grant the client the app role User Administrator, without which it gets no scope, and allow its application the grant Client credentials"
}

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
			return fmt.Sprintf("A rotation of the password of %s is not finished (rotation_phase %s), "+
				"so the engine does not use this directory. "+
				"If it does not finish by itself, look at the user in Fusion, "+
				"then name the valid password with directories/%s/reconcile: "+
				"action=use_pending (the new one), use_current (the one before), use_previous (the one before that), "+
				"or adopt with one that was set by hand.",
				d.User, d.Phase, d.Name)
		}
		failed := fmt.Sprintf("Logins of %s failed or got no answer", d.User)
		if h.StateOf(d) == DirectoryRejected {
			failed = fmt.Sprintf("Oracle refused the login of %s%s", d.User, detail)
		}
		wait := "the engine does not log in again by itself"
		if !until.IsZero() {
			wait = "the engine does not log in again before " + clock.Stamp(until)
		}
		return fmt.Sprintf("%s, so %s. Write the right secret to directories/%s. "+
			"If the stored one is right, write directories/%s/reconcile action=release.%s",
			failed, wait, d.Name, d.Name, status.more)
	case DirectoryRejected:
		return fmt.Sprintf("Oracle refused the login of %s%s: write the right secret to directories/%s.", d.User, detail, d.Name)
	case DirectoryForbidden:
		return fmt.Sprintf("%s is not allowed to look users up or set their passwords%s: %s.", d.User, detail, RightsAdvice(d.Kind))
	case DirectoryUnreachable:
		if h.Firewall {
			return fmt.Sprintf("A firewall blocks the directory%s: %s.", detail, firewallAdvice)
		}
		return fmt.Sprintf("The directory did not answer%s: check url, ca_cert and the network between Vault and %s.", detail, oracle.Host(d.URL))
	}
	return ""
}

package wording

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// This file decides which way to replace a password the advice recommends. A rotation invalidates every copy that an application keeps. It
// is therefore the action only for a managed integration, whose applications are known to follow rotations, and for a single account only
// if the password cannot go on working:
//
//	the password                          managed                                    not managed
//	expires, has expired, must change     rotate                                     set one in Fusion, and store it
//	was set by somebody else              store it                                   store it
//	is refused for no known reason        release the hold, then ask for it          ask for the valid password
//
// A managed pair is rotated in each case, because that changes only the standby. After an unexplained refusal it is not rotated if that may
// break applications, or if the directory needs a repair. Any other pair is rotated for an expiry, once no copy uses its standby. Two rules
// take precedence over this table: retire an unused password (unused.go), and move to tokens if Oracle may have ended password logins
// (deadline.go).

// canRotate reports whether a requested rotation can replace the password. If the user changes its own password, instead of a directory
// setting it, the old password must still work.
func (t messageInput) canRotate() bool {
	r := t.Integration.Rotation
	if t.AnyPasswordLikelyRefused(t.now) && r.Phase != account.PhaseUnverified { // a rotation that has begun must still be finished
		return false
	}
	return t.Integration.Rotatable() && (r.Method == account.MethodDirectory || t.EffectiveRecord().LastLoginResult == account.LoginAccepted)
}

// prefersRotation reports whether a rotation is the repair for a password that has to be replaced.
func (t messageInput) prefersRotation() bool {
	r := t.Integration.Rotation
	if r.Phase == account.PhaseUnverified { // no password can be stored before that rotation is finished
		return t.canRotate()
	}
	return t.canRotate() && t.ApplicationsFollowRotations() && r.Error != account.PolicyRefused
}

// withRotationRepair returns d with a rotation as its action, or with the repair that must precede one.
func (t messageInput) withRotationRepair(d diagnosis, step string) diagnosis {
	d = t.withRotationStep(d, step)
	if d.action.kind == rotateAction {
		d.missingRight = t.missingRightText()
	}
	return d
}

// withRotationStep is like withRotationRepair, for a diagnosis that already says why the last rotation failed.
func (t messageInput) withRotationStep(d diagnosis, step string) diagnosis {
	i := t.Integration
	record := t.EffectiveRecord()
	switch lacking := t.StandbyLacks(); {
	case t.directoryNeedsRepair():
		return d.do(fmt.Sprintf("Fix the directory %s first, so that it can set a new password. The command shows what the directory needs.",
			i.Directory), t.readDirectoryCommand())
	case t.Standby != nil && i.Rotation.Phase == account.PhaseUnverified:
		step = "Run the command to finish the rotation that has begun, because no password can be stored before it ends."
	case len(lacking) > 0:
		return t.withStandbyAccessRepair(d, lacking)
	case record.LastLoginResult == account.LoginAccepted && record.InconclusiveCheckCount > 0:
		return d.do("The engine could not verify a new password now. When the pod responds, run the command to check the account again.", t.checkCommand())
	}

	return t.withStandbyRepairFirst(d.do(step, rotateCommand(t.Snapshot)))
}

// directoryNeedsRepair reports whether Oracle rejects the directory's login or forbids its requests. That can also be an outage, in which a
// pod rejects a fusion directory along with its users.
func (t messageInput) directoryNeedsRepair() bool {
	return t.Integration.DirectoryState == account.DirectoryRejected || t.Integration.DirectoryState == account.DirectoryForbidden
}

// withRotationAlternative returns d with a rotation as another repair, if one is possible.
func (t messageInput) withRotationAlternative(d diagnosis) diagnosis {
	return t.withRotationAlternativeIf(d, "To let the engine set a new password")
}

// withRotationAlternativeIf returns d with a rotation as another repair, if one is possible. The condition begins the sentence that offers
// it.
func (t messageInput) withRotationAlternativeIf(d diagnosis, condition string) diagnosis {
	if !t.canRotate() {
		return d
	}

	ended := "the old password"
	if t.Integration.Rotation.Pair {
		ended = "the standby's password"
	}

	offer := offerCommandText(condition+", after which applications with a copy of "+ended+" fail", rotateCommand(t.Snapshot))
	return d.warn(Paragraph(t.missingRightText(), offer))
}

// withoutEarlyRotation returns d, but replaces a rotation that would end a pair's previous password while applications may still cache it.
func (t messageInput) withoutEarlyRotation(d diagnosis) diagnosis {
	if d.action.kind != rotateAction || !t.RotationEndsCachedPassword(t.now) {
		return d
	}

	_, standby := t.pairUsers()
	return d.do("Applications may use the password of "+standby+" until "+clock.Stamp(t.StandbyCachedUntil)+
		", so wait until then, and run the command, which shows the next step.", t.statusCommand())
}

// ifPasswordUnknownClause begins the sentence that offers a rotation if somebody else may have set the password, as a refresh of the pod
// does.
const ifPasswordUnknownClause = "If nobody knows the password, as after an environment refresh, you need a rotation. To let the engine set a new password"

func (t messageInput) storeManualPasswordNote() string {
	if t.Integration.Rotation.Phase != account.PhaseIdle { // the engine stores no password while a rotation is unfinished
		return ""
	}
	return offerCommandText("To store a password that was set by hand", t.target().storeFromFileAction())
}

// withReplacePasswordRepair returns d with the way to replace a password that expires or has expired. The given step is used only if the repair
// is a rotation that applications follow.
func (t messageInput) withReplacePasswordRepair(d diagnosis, step string) diagnosis {
	switch r := t.Integration.Rotation; {
	case t.prefersRotation():
		return t.withRotationRepair(d, step).warn(t.storeManualPasswordNote())
	case r.Pair && t.canRotate() && r.Error != account.PolicyRefused:
		return t.withRotationRepair(d, pairRotationWithCopiesStep(t.pairUsers())).warn(t.storeManualPasswordNote())
	case t.record.LastLoginResult == account.LoginAccepted && !t.Ledger.ShowsProblem():
		return t.withRotationAlternative(t.withManualChangeBeforeExpiry(d).withStepForChangePassword(expiryStep))
	}
	return t.withRotationAlternative(t.withManualPasswordRepair(d, t.unlockStep()+setAndStore, t.storeCommand()))
}

// pairUsers returns the user names of a pair's current and standby accounts. The receiver may describe either account.
func (t messageInput) pairUsers() (current, standby string) {
	if t.Standby != nil {
		return t.Integration.Username, t.Standby.Integration.Username
	}
	return cmp.Or(t.pairCurrentUsername, "the current account"), t.Integration.Username
}

// pairRotationWithCopiesStep returns the step for rotating a pair if applications may keep their own copies of the user name and password.
func pairRotationWithCopiesStep(current, standby string) string {
	return "A rotation gives the standby user " + standby + " a new password, and switches to that user. If an application has " +
		"its own copy of that user's password, first move it to " + current + ". Then run the command to rotate, and switch all " +
		"applications with a copy to " + standby + "."
}

// withExpiredPasswordRepair returns d with the way to replace a password that has expired.
func (t messageInput) withExpiredPasswordRepair(d diagnosis) diagnosis {
	return t.withReplacePasswordRepair(d, "Run the command to let the engine set a new password.")
}

// withChangedElsewhereRepair returns d with the repair for a password that somebody else has replaced.
func (t messageInput) withChangedElsewhereRepair(d diagnosis) diagnosis {
	if t.Integration.Rotation.Pair && t.prefersRotation() {
		return t.withExpiredPasswordRepair(d)
	}
	return t.withRotationAlternativeIf(
		t.withManualPasswordRepair(d, t.unlockStep()+"and store the new password"+t.ifPasswordUnknownAdvice(), t.storeCommand()),
		ifPasswordUnknownClause)
}

// withUnexplainedRefusalRepair returns d with the repair for a 401 that an unlock, a firewall rule or an outage may have caused. A release
// with a wrong password costs two of the account's attempts, the release and its retry. It is therefore the action only for a managed
// integration, whose password nobody else should have changed.
func (t messageInput) withUnexplainedRefusalRepair(d diagnosis) diagnosis {
	first := "unlock or activate the user if necessary, and "
	unlockAndWait := "unlock or activate the user if necessary, wait " + formatDuration(t.Policy.UnlockDelay) + " after an unlock, and "
	switch standby := t.Integration.Rotation.IsStandbyAccount; {
	case t.domainShowsNoCause() && standby: // a standby needs no step that stops applications, and the domain rules out a lock
		first = ""
	case t.domainShowsNoCause():
		first = "and "
	case standby && t.Policy.UnlockDelay > 0:
		// The repair of a standby has no follow-up step that mentions unlock_delay, so name the wait here.
		first = unlockAndWait
	}

	release := t.target().release()
	right := t.offerReleaseText("If the stored password is right")
	switch {
	case t.Integration.Rotation.Pair && t.prefersRotation() && !t.pairRotationMayBreakApps() && !t.directoryNeedsRepair():
		stopped := t.withStepsWhileAppsStopped(d, first+"run the command to rotate the password", rotateCommand(t.Snapshot))
		return t.withRotationRepair(d, Paragraph(stopped.step, stopped.followUpStep)).warn(right, t.storeManualPasswordNote())
	case !t.ApplicationsFollowRotations() || !t.Integration.Rotation.AnyPasswordEverWorked:
		return t.withRotationAlternative(t.withManualPasswordRepair(d, first+enterValid, t.target().enterPasswordAction()).warn(right))
	case t.changePasswordReplacesRelease(), t.changePasswordCommandHelps() && t.ReleaseNeedsCountReset(t.now):
		// change-password can keep the stored password, so it helps even if no person knows that password.
		return t.withOnlyVaultRefusedCaveat(t.withEnterPasswordRepair(d, first))
	case t.Ledger.AtSpareAttempt() && t.Policy.UnlockDelay > 0 && !t.domainShowsNoCause(): // no retry follows a release that comes too early
		first = unlockAndWait
	}
	return t.withRotationAlternative(
		t.withAdviceIfReleaseFailed(t.withStepsWhileAppsStopped(d, first+releaseClause, release)).warn(t.storeManualPasswordNote()))
}

// changePasswordReplacesRelease reports whether to recommend change-password instead of a release, because Oracle has rejected a release
// and the engine will not retry by itself.
func (t messageInput) changePasswordReplacesRelease() bool {
	return t.Ledger.ReleaseLoginRefused() && !t.Ledger.AwaitsRetryAfterUnlock(t.Policy.Limits) && t.changePasswordCommandHelps()
}

// withOnlyVaultRefusedCaveat adapts d, a repair that asks for a password, to a managed integration whose release Oracle has rejected.
// Oracle may be rejecting only Vault, so the steps apply only if applications fail too. The command change-password states that condition
// itself.
func (t messageInput) withOnlyVaultRefusedCaveat(d diagnosis) diagnosis {
	if !t.ApplicationsFollowRotations() || !t.changePasswordReplacesRelease() {
		return d
	}

	d.step = "If applications still work, change nothing. Otherwise, " + lowerFirst(d.step)
	if !t.canRotate() {
		return d
	}
	return d.withStepForChangePassword(Paragraph(repairStep, unlockIncludedNote,
		"If applications fail too and nobody knows the password, request a rotation instead."))
}

// withEnterPasswordRepair returns d with a repair that asks for the valid password, for an account that a release might lock or has not
// helped. The clause first begins the steps.
func (t messageInput) withEnterPasswordRepair(d diagnosis, first string) diagnosis {
	d = t.withManualPasswordRepair(d, first+"enter the valid password"+t.ifPasswordUnknownAdvice(), t.target().enterPasswordAction())
	return t.withRotationAlternativeIf(d.warn(t.offerReleaseText("If the stored password is right")), ifPasswordUnknownClause)
}

// withAdviceIfReleaseFailed returns d with advice on what to try next, if Oracle still rejects a managed integration after a release.
func (t messageInput) withAdviceIfReleaseFailed(d diagnosis) diagnosis {
	stillRefused := t.record.LastLoginResult == account.LoginRefused && t.Ledger.StillRefusedAfterRelease(t.Policy.Limits)
	if !t.ApplicationsFollowRotations() || !stillRefused {
		return d
	}

	lastResort := "set one in Fusion first"
	if t.canRotate() {
		lastResort = "request a rotation"
	}
	next := "If applications fail too, store the valid password."
	ifUnknown := "If nobody knows the password, " + lastResort + "."
	if t.Standby != nil && t.canRotate() && t.directoryNeedsRepair() { // a pair's passwords are generated, so no person can store the valid one
		next = "If applications fail too, fix the directory " + t.Integration.Directory + ", and request a rotation."
		ifUnknown = ""
	}

	cause := "Oracle still rejects " + t.Integration.Username + "."
	d = d.withoutGuess().withoutCause(t.loginRejectedClause() + ".")
	if !t.SuspectsPasswordLoginsEnded(t.now) {
		return d.withLeadingCause(Paragraph(cause, next, ifUnknown))
	}

	// Oracle may have ended password logins. Append the advice to the step, so that it follows the advice to move to tokens, which does not
	// replace a password that may be valid.
	d.step = Paragraph(d.step, next)
	return d.withLeadingCause(cause).warn(ifUnknown)
}

// pairRotationMayBreakApps reports whether rotating a pair could break applications that still work. If t describes the standby, they may
// still hold its password from before the last rotation. That does not count if Oracle had rejected the password before that rotation,
// because it is then useless to them, and a release would only spend attempts. If t describes the current account, they may lose access to
// a module that the standby cannot read.
func (t messageInput) pairRotationMayBreakApps() bool {
	if r := t.Integration.Rotation; t.Standby == nil {
		refusal := t.Refusal()
		useless := refusal.Charged && refusal.FirstRefusedAt().Before(r.LastRotatedAt) && !t.PastPasswordLoginsEnd(t.now)
		return r.Phase == account.PhaseIdle && t.now.Before(r.LastRotatedAt.Add(account.MaxCredentialTTL)) && !useless
	}
	return slices.ContainsFunc(t.Standby.EffectiveRecord().Modules, func(f oracle.Finding) bool { return f.Result != oracle.Accessible })
}

// ifPasswordUnknownAdvice returns the end of a step that asks for a password, which says what to do if nobody knows it. It returns "" if a
// rotation is possible, because a warning then offers that.
func (t messageInput) ifPasswordUnknownAdvice() string {
	if t.canRotate() {
		return ""
	}
	return ". If nobody knows the password, set one in Fusion first"
}

// withStandbyRepairFirst returns d, or the repair that must precede a rotation if no login could verify the standby's new password.
func (t messageInput) withStandbyRepairFirst(d diagnosis) diagnosis {
	if t.Standby == nil {
		return d
	}

	l := t.Standby.Ledger
	status, _ := l.FreshStatus()
	must := "A rotation needs the standby account " + t.Standby.Integration.Username + ", but "
	wait := unlockWaitText(t.Snapshot)
	signIn := Paragraph("First lock and unlock the account or sign in once with its password.", wait)
	thenRun := "Then run the command to continue with the rotation."
	if t.RotationEndsCopies() {
		thenRun = "Then run the command to rotate, after which applications with a copy of that user's password fail."
	}
	switch denial := l.ObservedDenial(); {
	case denial == lockout.DenyLocked:
		d.step = Paragraph(must+"it is locked. First unlock the user.", wait, thenRun)
	case denial != lockout.Allowed:
		d.step = Paragraph(must+"one more failed login locks it.", signIn, thenRun)
	case status.Active == oracle.No:
		d.step = Paragraph(must+"it is not active. First activate or unlock the user.", wait, thenRun)
	case t.RotationNeedsCountReset(t.now):
		return d.do(must+"its last four logins failed. "+signIn, targetOf(*t.Standby).releaseWithCountReset())
	}

	return d
}

// tryKnownPasswordsNote returns a sentence with the commands that try a password which Vault already has, in case one of them is valid. It
// offers the stored password only if withStored is set, and returns "" if there is nothing to offer.
func (t messageInput) tryKnownPasswordsNote(withStored bool) string {
	r := t.Integration.Rotation
	var offers []string
	offer := func(applies bool, action, password string) {
		switch {
		case applies && offers == nil:
			offers = append(offers, offerLoginClause(t.Snapshot, "If "+password+" is valid", t.target().reconcile(otherAction, "action="+action), t.now))
		case applies:
			offers = append(offers, "for "+password+", use action="+action)
		}
	}

	offer(withStored, "release", "the stored password")
	offer(r.Candidates > 0, string(account.UsePending), "the last password that was sent to Oracle")
	offer(r.HasPreviousPassword, string(account.UsePrevious), "the last other password that worked")
	if offers == nil {
		return ""
	}
	return strings.Join(offers, "; ") + "."
}

func (t messageInput) expiring() diagnosis {
	cause := passwordExpiryText(t.Integration.Username, t.ExpiryTimeText(), t.ExpiryAndLockRules().MaxAgeUnenforced, t.Frozen())
	return t.withExpiringPasswordRepair(because(cause))
}

// passwordExpiryText returns the sentence about a password that expires, or that only reaches the policy's maximum age. A second one names
// a freeze.
func passwordExpiryText(user, expiry string, onlyMaxAge, frozen bool) string {
	text := fmt.Sprintf("The password of %s expires on %s.", user, expiry)
	if onlyMaxAge {
		text = fmt.Sprintf("Oracle does not expire the password of %s, but the password reaches the policy's password_max_age on %s.", user, expiry)
	}
	if frozen {
		text += " " + FreezeCause
	}
	return text
}

func (t messageInput) pastExpiry() diagnosis {
	d := because(fmt.Sprintf("The password of %s probably expired on %s, so Oracle may reject it at any time.",
		t.Integration.Username, t.ExpiryTimeText()))
	return t.withExpiredPasswordRepair(d).note(wrongDateNote)
}

const wrongDateNote = "If the date is wrong, correct password_set_time or the policy's password_max_age."

// pastMaxAge returns the diagnosis for a password that is older than the policy allows, although Oracle does not expire it.
func (t messageInput) pastMaxAge() diagnosis {
	d := because(fmt.Sprintf("Oracle does not expire the password of %s, but the password passed the policy's password_max_age on %s.",
		t.Integration.Username, t.ExpiryTimeText()))
	return t.withExpiringPasswordRepair(d).note("To accept older passwords, raise password_max_age, or set it to 0.")
}

// withExpiringPasswordRepair returns d with the way to replace a password that still works.
func (t messageInput) withExpiringPasswordRepair(d diagnosis) diagnosis {
	r := t.Integration.Rotation
	lastFailed := r.Error != account.NoFailure && r.Retry.Failures > 0
	switch next, timely := t.TimelyRotation(t.now); {
	case lastFailed && t.canRotate() && !t.Integration.NoAutoRotate:
		return t.withFailedRotationRepair(d)
	case t.Frozen():
		return t.withReplacePasswordRepair(d, "Run the command to rotate the password now, or turn scheduled rotations back on.")
	case timely:
		return d.do(fmt.Sprintf("The engine rotates the password at %s, so there is nothing to do.", clock.Stamp(next)), action{})
	}
	return t.withReplacePasswordRepair(d, "Run the command to rotate the password, or set rotate_before_expiry in the policy.")
}

// rotateAfterFixStep follows the reason why a rotation has failed, which names the fix if one is known.
const rotateAfterFixStep = "When the cause is fixed, run the command to rotate the password."

// withFailedRotationRepair returns d with the reason why the last rotation failed, and the way to repeat it.
func (t messageInput) withFailedRotationRepair(d diagnosis) diagnosis {
	d.causes = []string{strings.Join(d.causes, " ") + " The last rotation failed, because " + RotationErrorText(t.Integration) + "."}
	return t.withRotationStep(d, rotateAfterFixStep)
}

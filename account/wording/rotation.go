package wording

import (
	"fmt"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

func (t messageInput) rotationUnresolved() diagnosis {
	rotating := t.AccountToRotate()
	d := because(cannotSettleText(t.Snapshot, t.now)).
		withLeadingCause(fmt.Sprintf("It is unclear which password of %s is valid after a rotation.", rotating.Integration.Username))
	d = targetOf(rotating).withUnresolvedRotationRepair(d, rotating.Integration.Rotation.HasPreviousPassword)
	if t.Standby == nil {
		return t.withManualPasswordRepair(d, t.unlockStep()+setAndStore, d.action)
	}
	if t.Standby.ReleaseNeedsCountReset(t.now) {
		return d.do(countResetStep, targetOf(*t.Standby).releaseWithCountReset()).caution(mayLockCause)
	}

	return d
}

// withUnresolvedRotationRepair returns d with the way to end a rotation after which the valid password is unknown. The action stores a new
// password that a person has set, because declaring one of the known passwords valid is a guess that costs a failed login if it is wrong.
func (t commandTarget) withUnresolvedRotationRepair(d diagnosis, hasPrevious bool) diagnosis {
	named := "If you know that the new password is valid" + commandPrefix + t.choosePassword(account.UsePending).command + "`. " +
		"Use action=use_current for the password from before the rotation"
	if hasPrevious {
		named += ", action=use_previous for the password before that one"
	}
	named += ", or action=adopt with password=@FILE for a password that was set by hand."
	return d.do("Look at the account in Fusion, unlock it if necessary, and set a new password. Then run the command, and enter the new password.",
		t.enterPasswordAction()).warn(named)
}

// unverifiedRotationEffect returns the sentence that says which password applications read while a rotation is not verified.
func (t messageInput) unverifiedRotationEffect() string {
	switch r := t.Integration.Rotation; {
	case r.NewPasswordServed || r.Propagating():
		return "Applications already read the new password."
	case r.Pair:
		return t.stillWorkEffectIfChecked()
	case r.Phase == account.PhaseSent, t.PasswordWithheld(t.now) != account.NotWithheld:
		return "Applications get no password from Vault meanwhile."
	}
	return "Applications still read the previous password, which Oracle may reject by now."
}

func (t messageInput) rotationUnverified() diagnosis {
	rotating := t.AccountToRotate()
	d := because(fmt.Sprintf("Oracle reported a new password for %s, but no login has verified it.", rotating.Integration.Username))

	step := rotationResumeTimeText(t.Snapshot, t.now)
	if r := t.Integration.Rotation; !r.NewPasswordServed && !r.Propagating() && !r.Pair {
		step = Paragraph(sentence(t.stopFailingAppsClause()+" until the engine has logged in"), step)
		if t.PasswordWithheld(t.now) == account.NotWithheld {
			const unchanged = "If applications can still log in after some minutes, Oracle has changed nothing. In that case"
			d = d.warn(offerLoginClause(t.Snapshot, unchanged, t.target().choosePassword(account.UseCurrent), t.now) + ".")
		}
	}
	return t.withStandbyRepairFirst(d.do(step, targetOf(rotating).release()))
}

// rotationUnsettled returns the diagnosis for a single account whose password has been unknown for too long. Its step depends on what keeps
// the engine from finding out.
func (t messageInput) rotationUnsettled() diagnosis {
	release := t.target().release()
	if t.StorageFailing {
		return because(fmt.Sprintf("The outcome of a rotation of %s is not stored.", t.Integration.Username)).
			do("Fix Vault's storage (see Vault's log). Then run the command to release the hold, so that the engine logs in again.", release)
	}

	unconfirmed := fmt.Sprintf("The request to set a new password for %s was not confirmed", t.Integration.Username)
	if t.Integration.Rotation.SettleBackoff.Failures == 0 {
		return because(unconfirmed+", and the engine has not yet found out which password is valid.").
			do("Run the command to release the hold, so that the engine finds out now.", release)
	}
	return because(unconfirmed+", and no login has shown yet which password is valid.").
		do(Paragraph("Check whether the pod is up and the account is unlocked.", rotationResumeTimeText(t.Snapshot, t.now)), release)
}

func (t messageInput) rotationUnconfirmed() diagnosis {
	if t.Integration.Rotation.Propagating() {
		return t.rotationUnverified()
	}
	return because(fmt.Sprintf("A rotation of %s has begun, and it is not known yet whether Oracle has set the new password.",
		t.AccountToRotate().Integration.Username)).
		do(fmt.Sprintf("The engine finds out shortly after %s.", clock.Stamp(t.RotationResumesAt(t.now))), action{})
}

// scheduledRotationFailed returns the diagnosis for scheduled rotations that have failed, with the time of the next one if there is any.
func (t messageInput) scheduledRotationFailed() diagnosis {
	next := t.NextRotation(t.now)
	if next.IsZero() {
		return t.withFailedRotationRepair(because(fmt.Sprintf("The engine stopped rotating after %d failures in a row.",
			t.Integration.Rotation.Retry.Failures)))
	}

	d := because("The scheduled rotation failed, because " + RotationErrorText(t.Integration) + ".")
	return t.withRotationStep(d, rotateAfterFixStep).withFollowUpStep("The next scheduled attempt is on " + clock.Stamp(next) + ".")
}

// standbyExpiryText returns a sentence about the expiry of the standby's password, if that is near and an application may still use a copy
// of the password. Otherwise it returns "".
func (t messageInput) standbyExpiryText() string {
	if !t.StandbyCopyExpiresSoon(t.now) || t.Standby.PasswordExpired(t.now) {
		return ""
	}
	return "The password of the standby user " + t.Standby.Integration.Username + " expires on " + t.Standby.ExpiryTimeText() + "."
}

// standbyExpiryNote returns standbyExpiryText, unless the message is about that expiry alone.
func (t messageInput) standbyExpiryNote() string {
	if t.verdict.Reason == account.ReasonStandbyTrouble && !t.StandbyStopsRotation(t.now) {
		return ""
	}
	return t.standbyExpiryText()
}

// standbyTrouble returns the diagnosis for a pair whose current account works, with the cause and the repair of its standby account.
func (t messageInput) standbyTrouble() diagnosis {
	if !t.StandbyStopsRotation(t.now) {
		return t.withRotationRepair(because(t.standbyExpiryText()), pairRotationWithCopiesStep(t.pairUsers()))
	}

	standby := *t.Standby
	if lacking := t.StandbyLacks(); len(lacking) > 0 {
		return t.withStandbyAccessRepair(diagnosis{}, lacking)
	}
	other := inputFor(standby, account.Judge(standby, t.now), t.now)
	other.pairCurrentUsername = t.Integration.Username
	d := other.diagnoseWithSafeRepair().withoutAsides() // the standby's own status shows them
	return d.withLeadingCause(fmt.Sprintf("The next rotation cannot switch to the standby account %s.", standby.Integration.Username))
}

// withStandbyAccessRepair returns d with the repair for a standby account that has less access to the modules than the current account.
func (t messageInput) withStandbyAccessRepair(d diagnosis, lacking []oracle.Finding) diagnosis {
	lack := fmt.Sprintf("Rotations wait, because the standby account %s %s.", t.Standby.Integration.Username, MissingAccessText(lacking))
	return d.doAndCheck(Paragraph(lack, QuoteForbidden(lacking))+" Give the standby account the roles and the data access of "+t.Integration.Username+" in "+
		"Fusion.", t.checkCommand())
}

// cannotSettleText returns a sentence that says why the engine cannot find the valid password by itself.
func cannotSettleText(s account.Snapshot, now time.Time) string {
	switch s.AccountToRotate().AllowLogin(lockout.BySettling, now).Denial {
	case lockout.DenyHeldForPerson, lockout.DenyUnansweredTooOften:
		return "The policy's login_failure_budget allows no further login."
	case lockout.DenyRefusedInARow:
		return mayLockCause
	case lockout.DenyLocked:
		return "The directory shows that the account is locked."
	case lockout.DenyLastAttempt:
		return lastAttemptCause
	case lockout.Allowed, lockout.DenyHeld, lockout.DenyOperatorBudget, lockout.DenyPasswordRefused, lockout.DenyRotationUnderWay:
		return "Neither the new nor the previous password works."
	default:
		return "No login is allowed now."
	}
}

// unlockWaitTextIfRefused returns a sentence that tells a person to wait for unlock_delay, if Oracle has rejected a rotation's new
// password. Otherwise it returns "". The wait matters because the engine does not retry after a release that comes too early.
func unlockWaitTextIfRefused(s account.Snapshot) string {
	if s.Integration.Rotation.NewPasswordRefusals == 0 {
		return ""
	}
	return unlockWaitText(s)
}

// rotationResumeTimeText returns a sentence that says when the engine logs in next to finish a rotation.
func rotationResumeTimeText(s account.Snapshot, now time.Time) string {
	at := s.RotationResumesAt(now)
	switch {
	case at.IsZero(), s.AccountToRotate().AllowLogin(lockout.BySettling, now).NeedsOperator():
		return Paragraph("The engine does not log in by itself, so run the command to release the hold.", unlockWaitTextIfRefused(s))
	case at.After(now):
		return "The engine logs in at " + clock.Stamp(at) + ", or at once if you run the command to release the hold."
	}
	return "The engine logs in shortly, or at once if you run the command to release the hold."
}

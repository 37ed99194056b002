package account

import (
	"strings"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/shell"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// This file words the repairs in which a person sets a password or unlocks a user. That takes minutes, in which running programs would
// lock the account, so each repair begins with stopping them. Its action sends no login that Oracle is expected to refuse.

const (
	setAndStore = "set a new password in Fusion, and store it"
	resetCount  = "unlock the account or sign in once with the right password"
)

// ChangeByHand returns the advice for replacing a password that still works. The agent gives it before the status mentions an expiry.
func ChangeByHand(mount, name, username string, pair bool) Advice {
	s := Snapshot{Mount: shell.Mount(mount)}
	s.Integration = Integration{Name: name, Username: username, Rotation: RotationStatus{Pair: pair, Phase: PhaseIdle}}
	return messageInput{Snapshot: s}.changedInTime(diagnosis{}).advice()
}

// whileStopped returns d with steps between stopping and starting the programs. No program uses a standby account.
func (t messageInput) whileStopped(d diagnosis, steps, action string) diagnosis {
	if t.Integration.Rotation.Standby {
		return d.do(sentence(steps), action)
	}
	d = d.do(sentence(t.stopPrograms()+", "+steps), action)
	d.restart = "Start the programs only " + t.afterLogin() + "."
	return d
}

// byHand is like whileStopped, for steps that end in storing a password.
func (t messageInput) byHand(d diagnosis, steps, action string) diagnosis {
	if t.Integration.Rotation.Standby {
		return d.do(sentence(steps), action)
	}
	d = d.do(sentence(t.orCommand()+t.stopPrograms()+", "+steps), action)
	d.restart = "Update programs that keep a copy, and start any program only " + t.afterLogin() + "."
	if t.Policy.UnlockDelay > 0 && !strings.Contains(action, withoutLogin) {
		d.restart = "After an unlock, first wait " + formatDuration(t.Policy.UnlockDelay) + ", because Oracle can refuse the right password that long; " +
			"update programs that keep a copy, and start none before the engine has logged in."
	}
	return d
}

// changedInTime is like byHand, for a password that still works, so that nobody has to unlock the user.
func (t messageInput) changedInTime(d diagnosis) diagnosis {
	steps := t.orCommand() + t.stopPrograms() + ", set a new password in Fusion, store it, also in programs that keep a copy, and start them again"
	if t.Integration.Rotation.Standby {
		steps = setAndStore
	}
	return d.do(sentence(steps), t.target().store())
}

// afterLogin returns a clause that says when programs can run again.
func (t messageInput) afterLogin() string {
	const loggedIn = "when the engine has logged in"
	if t.Policy.UnlockDelay == 0 {
		return loggedIn
	}
	return loggedIn + ": Oracle can refuse the right password for " + formatDuration(t.Policy.UnlockDelay) + " after an unlock"
}

// stopPrograms returns the clause with which a repair begins. If nothing explains a refusal, Oracle may be refusing only Vault.
func (t messageInput) stopPrograms() string {
	if t.record.Login == LoginRefused && !t.Ledger.showsProblem() && !t.passwordEnded() && !t.Barred() {
		return "stop all programs whose logins fail"
	}
	return "stop all programs that use " + t.Integration.Username
}

// orCommand returns the words that offer the agent's command in place of the steps that follow, or "" if that command does not apply.
func (s Snapshot) orCommand() string {
	if r := s.Integration.Rotation; r.Pair || r.Open() {
		return ""
	}
	return "run `" + s.Mount.ChangePassword(s.Integration.Name) + "`, or "
}

// unlockStep returns the step for an account that programs may have locked with a password that has ended.
func (t messageInput) unlockStep() string {
	if t.verdict.Reason == ReasonLocked {
		return "unlock the user, "
	}
	if t.verdict.Reason == ReasonInactive {
		return "activate the user, "
	}
	return "unlock the user if necessary, "
}

// storeCommand returns the command that stores a password, without a login if even the right one would fail or be denied.
func (t messageInput) storeCommand() string {
	if t.Ledger.closed() || t.Ledger.stopped(t.now) || t.Ledger.inARowSpent() || t.Ledger.waitsAfterUnlock(t.Policy, t.now) {
		return t.target().store(withoutLogin)
	}
	return t.target().store()
}

// howPasswordEnded returns a clause that says why no unlock or release can make the stored password work, or "" if one may.
func (t messageInput) howPasswordEnded() string {
	status, _ := t.Ledger.Evidence()
	switch {
	case t.verdict.byToken || t.Integration.NoPassword || t.Barred():
		return ""
	case status.MustChange == oracle.Yes:
		return "the password must be changed"
	case status.Expired == oracle.Yes:
		return "the password has expired"
	case t.ReplacedInOracle():
		return "somebody has set another password"
	case status.Expired != oracle.No && t.expired(t.now) && t.record.Login != LoginAccepted:
		return "by its age the password has expired"
	}
	return ""
}

func (t messageInput) passwordEnded() bool { return t.howPasswordEnded() != "" }

// replaced returns d with the repair for a password that has ended.
func (t messageInput) replaced(d diagnosis) diagnosis {
	switch status, _ := t.Ledger.Evidence(); {
	case status.MustChange == oracle.Yes:
		return t.changedAtSignIn(d)
	case status.Expired != oracle.Yes && t.ReplacedInOracle():
		return t.changedElsewhere(d)
	}
	return t.renewedNow(d)
}

// withoutFutileLogin returns d, with another repair if Oracle is expected to refuse the login that its action sends.
func (t messageInput) withoutFutileLogin(d diagnosis) diagnosis {
	if t.verdict.byToken || t.Barred() {
		return d
	}
	target := t.target()
	if ended := t.howPasswordEnded(); ended != "" && d.action == target.release() {
		d = t.replaced(d).also(sentence(ended))
	}
	switch d.action {
	case target.release(), target.releaseFromZero(), target.adopt(), target.adopt(countReset):
	case t.rotateCommand():
		if t.Standby != nil { // that login uses the other account
			return d
		}
		if t.Ledger.closed() {
			return t.whileStopped(d, t.unlockStep()+"run a check, and rotate the password when the status says so", t.checkCommand())
		}
	default:
		return d
	}
	if until, lags := t.Ledger.LagsUntil(t.Policy, t.now); lags {
		return t.whileStopped(d, "wait until "+clock.Stamp(until)+", and run a check, which shows the next step", t.checkCommand())
	}
	return d
}

// disabled returns the diagnosis for an integration that an operator has disabled. Enabling it is the action only if applications
// would get a password that worked at its last login, and nobody is changing it with the agent, whose pause names that command.
func (t messageInput) disabled() diagnosis {
	const cause = "The integration is disabled in Vault, so applications get no credential"
	enable := t.Mount.Patch(t.target().entry, "disabled=false")
	if t.Integration.NoPassword {
		return because(cause+".").do("When that is safe, enable it again.", enable)
	}
	const storeFirst = cause + "; store any changed password before you enable it."
	if t.now.Before(t.Integration.PausedUntil) && strings.Contains(t.Integration.PauseReason, "change-password") {
		step := "Let that person finish, or continue with `" + t.Mount.ChangePassword(t.Integration.Name) + "`."
		return because(storeFirst).also(t.pauseText()).do(step, t.Mount.Read("history/"+t.Integration.Name))
	}
	t.Integration.Disabled = false
	password := inputFor(t.Snapshot, judgePassword(t.Snapshot, t.now), t.now)
	if password.record.Login != LoginAccepted || t.PasswordState(t.now) != PasswordUsable {
		return password.repair().after(storeFirst).note(orRun("To enable it when the login works", enable))
	}
	return because(cause+".").do("If the password was changed in Fusion, store the new one first; when it is safe, enable the integration.", enable)
}

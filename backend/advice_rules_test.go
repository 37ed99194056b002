//go:build sim

package backend_test

import (
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// This file has the rules that all advice must follow. They are written from the guarantees, and not from the code that words advice.

var adviceRules = map[string]func(advised) bool{
	"a message is short": func(a advised) bool { return accounttest.Words(a.Message) <= accounttest.MaxWords },
	"a message is whole sentences without a command": func(a advised) bool {
		return strings.HasSuffix(a.Message, ".") && !strings.ContainsAny(a.Message, "`%") && !strings.Contains(a.all(), ". And ")
	},
	"each further warning has its own words, and the agent finds it": func(a advised) bool {
		named := strings.Count(a.Message, " too.")
		if named == 0 {
			return true
		}
		_, found := wording.CutOtherWarnings(a.Message)
		return len(found) == named && !strings.Contains(a.Message, "The warning ")
	},
	"no repair of another problem hides that rotations have stopped": func(a advised) bool {
		return a.Reason != account.ReasonRotationStopped || rotationFailed.in(a.Message)
	},
	"a message that speaks of the command has one": func(a advised) bool {
		// The mail that reports a pause has the message, but not its command.
		shown := a.RepairCommand != "" && a.Reason != account.ReasonPaused
		return shown || !strings.Contains(strings.ToLower(a.Message), "the command")
	},
	"a critical status has an action": func(a advised) bool {
		needsValue := a.Reason == account.ReasonNotSigned // only a person knows what the signer should allow
		return a.Severity != account.SeverityCritical || a.RepairCommand != "" || needsValue
	},

	"an unlock or a new password begins with stopping the applications": func(a advised) bool {
		before, changes := changesInFusion.before(a.Message)
		ofStandby := strings.Contains(a.Message, "standby account")
		return !changes || a.guided() || ofStandby || a.Integration.NoPassword || stops.in(before)
	},
	"a message that stops applications for a repair says when to start them": func(a advised) bool {
		return !stopsOwn.in(a.Message) || starts.in(a.Message)
	},
	"a message that stops applications for an unlock says how long Oracle may reject logins": func(a advised) bool {
		return !stopsOwn.in(a.Message) || !unlocks.in(a.Message) || phrases{"after an unlock"}.in(a.Message)
	},
	"no risk of a lock is left to the warnings": func(a advised) bool {
		belongsToOffer := a.PasswordLoginsEnded() || a.retires() // the action sends no password
		return !warnsOfLock.in(a.all()) || warnsOfLock.in(a.Message) || belongsToOffer
	},
	"readers of tokens are not stopped": func(a advised) bool {
		return !a.unused() || (!stopsAll.in(a.all()) && !a.guided())
	},
	"a user with only tokens reads of no password": func(a advised) bool {
		return !a.Integration.NoPassword || !ownPassword.in(a.all())
	},
	"a client secret reads of a signer only as the way out of a refused grant": func(a advised) bool {
		return !hasSecret(a.Snapshot) || a.Reason == account.ReasonTokenRefused || !phrases{"signer", "certificate"}.in(a.all())
	},
	"a client secret needs no count_reset, and no rotation": func(a advised) bool {
		return !hasSecret(a.Snapshot) || !phrases{"count_reset", "/rotate/", "/retire/"}.in(a.all())
	},
	"only a refusal by the domain or its age asks for a client secret": func(a advised) bool {
		asks := a.Reason == account.ReasonTokenDenied || a.Reason == account.ReasonClientSecretOld
		return strings.Contains(a.RepairCommand, "client_secret=-") == (hasSecret(a.Snapshot) && asks)
	},
	"the advice to regenerate a secret says that this stops every copy": func(a advised) bool {
		return a.Reason != account.ReasonClientSecretOld || strings.Contains(a.Message, "every copy")
	},
	"a refused grant can always be tested by its action": func(a advised) bool {
		return !hasSecret(a.Snapshot) || a.Reason != account.ReasonTokenRefused || strings.HasSuffix(a.RepairCommand, " action=release")
	},
	"change-password is advised only where it works, and named only where it is the action": func(a advised) bool {
		r := a.Integration.Rotation
		works := !a.Integration.NoPassword && !r.Pair && !r.MayHaveChangedPassword()
		return (works || !a.guided()) && strings.Contains(a.Message, "change-password") == a.guided()
	},
	"only a pair or a managed account is rotated": func(a advised) bool {
		return !a.rotates() || a.Standby != nil || a.scheduled() || a.Integration.Rotation.MayHaveChangedPassword()
	},
	"an offered rotation has the confirmation that it needs, and then names the copies": func(a advised) bool {
		r := a.Integration.Rotation
		endsCopies := a.Integration.NoAutoRotate && !a.Integration.Disabled && r.Phase == account.PhaseIdle
		unconfirmed := slices.ContainsFunc(mounttest.CommandsIn(a.all()+" `"+a.RepairCommand+"`"), func(c mounttest.Command) bool {
			return c.Path == "rotate/gl" && ((r.Pair && c.Fields["cas"] == nil) || (endsCopies && !r.Pair && c.Fields["force"] == nil))
		})
		// In a real mount, auto_rotate=false rules out a stopped schedule.
		return !unconfirmed && (!endsCopies || !a.rotates() || a.Reason == account.ReasonRotationStopped || strings.Contains(a.Message, "copy"))
	},
	"after a rotation without the right, no rotation is offered without naming that right": func(a advised) bool {
		denied := a.has("directory may only read") && !a.has("directory rejected") && a.Reason != account.ReasonStandbyTrouble
		return !denied || !strings.Contains(a.all(), "/rotate/gl") || strings.Contains(a.all(), "first make sure that")
	},
	"a disabled integration stores a changed password first": func(a advised) bool {
		return !a.Integration.Disabled || a.Integration.NoPassword || a.Unreadable != nil || storesFirst.in(a.Message)
	},
	"a rejected password is not just enabled": func(a advised) bool {
		return !a.Refusal().StoredPasswordRefused || !strings.Contains(a.RepairCommand, "integrations/gl disabled=false")
	},

	"no release sends a password that Oracle will reject": func(a advised) bool {
		status, _ := a.Ledger.FreshStatus()
		_, lags := a.Ledger.ActiveUnlockDelayEnd(a.Policy.Limits, judged)
		ended := status.Expired == oracle.Yes || status.MustChange == oracle.Yes || a.ReplacedInOracle()
		return !a.sendsPassword() || a.ChecksBarred() || (!lags && !ended && !a.Ledger.ShowsLockedOrInactive())
	},
	"at a count of three, a release waits after an unlock": func(a advised) bool {
		before, releases := phrases{"release the hold"}.before(a.Message)
		return !releases || a.Ledger.FailedLogins() != 3 || !unlocks.in(before) || strings.Contains(before, "after an unlock")
	},
	"at a count of four, every offered login confirms a reset": func(a advised) bool {
		_, locked := a.Ledger.FreshStatus()
		if a.Ledger.FailedLogins() < 4 || a.ChecksBarred() || a.Integration.NoPassword || (locked && a.Ledger.ObservedDenial() != lockout.Allowed) {
			return true
		}
		return !slices.ContainsFunc(mounttest.CommandsIn(a.all()+" `"+a.RepairCommand+"`"), func(c mounttest.Command) bool {
			logsIn := c.Path == "release" || (c.Path == "reconcile/gl" && c.Fields["account"] == nil)
			return logsIn && c.Fields["count_reset"] == nil
		})
	},
	"without a directory, no check is advised that sends nothing": func(a advised) bool {
		paused := judged.Before(a.Integration.PausedUntil)
		sends := a.Integration.Directory != "" || a.Token != nil || !a.Hold(judged).Held || paused
		return sends || !strings.Contains(a.RepairCommand, "/check/")
	},
	"a user whom nothing checks is not said to work": func(a advised) bool {
		stopped := a.Reason == account.ReasonLoginsHeld || a.Ledger.AtLastAttempt(judged)
		return !stopped || !strings.HasPrefix(a.Message, "Applications still work.")
	},
	"no advice asks for a test of the password, which may be the fifth login": func(a advised) bool {
		return !phrases{"test the password in fusion"}.in(a.all())
	},
	"after an unexplained rejection, a managed pair is not asked for its password": func(a advised) bool {
		managedPair := a.Standby != nil && !a.Integration.NoAutoRotate &&
			a.Integration.Rotation.AnyPasswordEverWorked && a.Integration.Rotation.Phase == account.PhaseIdle
		unexplained := a.Reason == account.ReasonLoginRefused || a.Reason == account.ReasonLoginUnanswered
		return !managedPair || !unexplained || !strings.Contains(a.RepairCommand, "password=-")
	},
	"no release is advised that the last attempt forbids": func(a advised) bool {
		failures := len(a.Ledger.Charges) + a.Ledger.ReaderFailures
		lastAttempt := a.has("refused after a proxy's failure", "refused after a busy proxy") && !a.ChecksBarred() && failures >= 4
		return !a.sendsPassword() || !lastAttempt || strings.Contains(a.RepairCommand, "count_reset=true")
	},
	"a rejected release without a retry leads to change-password, and names the rotation": func(a advised) bool {
		if a.kind != "fusion schedule" || len(a.problems) > 1 || !a.has("refused after a release", "refused four times", "refused after a proxy's failure") {
			return true
		}
		return a.guided() && (a.pastDeadline() || offersRotation.in(a.Message))
	},
	"without the agent, the warning that a mistyped password locks the account precedes the command": func(a advised) bool {
		const warning = "one more failed login may lock the account"
		before, hasCommand := phrases{" password=-"}.before(a.all())
		return !a.guided() || !hasCommand || !phrases{warning}.in(a.all()) || strings.Contains(before, warning)
	},
	"no outage is repaired with a password after password logins have ended": func(a advised) bool {
		return !a.PasswordLoginsEnded() || !a.sendsPassword()
	},
	"no check is advised that cannot test the token": func(a advised) bool {
		blocked := lockout.AllowToken(a.Ledger, judged).Denial == lockout.DenyRefusedInARow
		return !blocked || a.Reason != account.ReasonNeverChecked || !strings.Contains(a.RepairCommand, "/check/")
	},

	"near the deadline, a rejection names the end of password logins": func(a advised) bool {
		aboutRejection := a.State == account.StateRejected || a.Reason == account.ReasonLoginRefusedPastAge || a.Reason == account.ReasonUnverified
		return !a.mayHaveEnded() || !aboutRejection || strings.Contains(a.Message, "ended password logins")
	},
	"near the deadline, a working token does not hide the end of password logins": func(a advised) bool {
		tokenWorks := a.Token != nil && wording.ExplainToken(a.Snapshot, judged).Severity == account.SeverityOK
		needsCause := a.rejectedUnexplained() && a.State == account.StateRejected && !a.retires()
		return !needsCause || !tokenWorks || strings.Contains(a.all(), "ended password logins")
	},
	"a rejected application does not hide the end of password logins": func(a advised) bool {
		return len(a.problems) > 1 || !a.has("refused while the application was off") || a.Reason == account.ReasonPasswordLoginsEnded
	},
	"after the deadline, a rejection is not repaired by a rotation": func(a advised) bool {
		ended := a.pastDeadline() && (a.mayHaveEnded() || a.PasswordLoginsEnded())
		return !ended || a.Integration.Rotation.MayHaveChangedPassword() || !offersRotation.in(a.all())
	},
	"before the deadline, no action changes": func(a advised) bool {
		return !a.PasswordLoginsEndAt.Equal(deadlineAhead) || a.RepairCommand == wording.Explain(withDeadline(a.Snapshot, time.Time{}), judged).RepairCommand
	},
	"before the deadline, an expiry by age does not name the end of password logins": func(a advised) bool {
		return a.pastDeadline() || a.Token != nil || !a.has("past its expiry") || !strings.Contains(a.all(), "password logins")
	},
	"an unexplained rejection does not wait for the repair of the directory": func(a advised) bool {
		return a.Reason != account.ReasonLoginRefused || !strings.Contains(a.RepairCommand, "/directories/") || a.Integration.Rotation.MayHaveChangedPassword()
	},
	"the release of a rejected rotation waits after an unlock, if no retry follows it": func(a advised) bool {
		waitsForPerson := a.Reason == account.ReasonUnverified && strings.Contains(a.Message, "does not log in by itself")
		return !waitsForPerson || !a.has("new password refused") || strings.Contains(a.Message, "After an unlock")
	},
	"no status confirms a reset of the count for a whole pod": func(a advised) bool {
		return !strings.Contains(a.all(), "server_url=pod.example count_reset")
	},
	"a reset of the count works for a user who is not locked": func(a advised) bool {
		return !strings.Contains(a.Message, " or sign in once") || phrases{"lock and unlock"}.in(a.Message)
	},
	"no advice removes a password except by retire/": func(a advised) bool { return !strings.Contains(a.all(), "password=null") },
	"after a rejected release, the advice names another repair than a release": func(a advised) bool {
		stuck := a.has("refused after a release") && a.sendsPassword() && !a.ChecksBarred()
		return !stuck || storesAnother.in(a.all()) || (a.Standby != nil && strings.Contains(a.Message, "request a rotation"))
	},
	"without a signer, nothing else names the end of password logins": func(a advised) bool {
		return a.Token != nil || (!a.PasswordLoginsEndAt.IsZero() && !a.has("others log in")) || !strings.Contains(a.all(), "password logins")
	},
	"a password that is needed but no longer tried can be released": func(a advised) bool {
		givenUp := a.Reason == account.ReasonPasswordLoginsEnded && a.pastDeadline() && a.Ledger.EngineBudgetSpent(a.Policy.Limits)
		return !givenUp || a.unused() || a.Ledger.AtLastAttempt(judged) || strings.Contains(a.Message, "release")
	},

	"only an unused password is retired at once, after 35 days and while tokens work": func(a advised) bool {
		afterMove := a.PasswordLoginsEnded() && strings.Contains(a.Message, "applications read tokens from")
		return !a.retires() || a.mayRetire() || afterMove
	},
	"an offered retirement has force, and a warning of copies, exactly while tokens are read without a proved move": func(a advised) bool {
		unproved := a.TokensInUse(judged) && !a.MoveProved(judged)
		wrong := slices.ContainsFunc(mounttest.CommandsIn(a.all()+" `"+a.RepairCommand+"`"), func(c mounttest.Command) bool {
			return c.Path == "retire/gl" && ((c.Fields["force"] != nil) != unproved || (unproved && !strings.Contains(a.all(), "cannot see")))
		})
		return !wrong && (!unproved || !a.retires() || strings.Contains(a.Message, "cannot see"))
	},
	"such a password is retired, with a warning of copies": func(a advised) bool {
		ofPassword := slices.Contains(passwordReasons, a.Reason)
		return !ofPassword || !a.mayRetire() || (a.retires() && strings.Contains(a.Message, "copy"))
	},
}

// A phrases value lists the ways in which advice says one thing, in lower case.
type phrases []string

// before returns the text before the first of the phrases, and reports whether there is one.
func (p phrases) before(text string) (before string, found bool) {
	before = strings.ToLower(text)
	for _, phrase := range p {
		if at := strings.Index(before, phrase); at >= 0 {
			before = before[:at]
			found = true
		}
	}
	return before, found
}

func (p phrases) in(text string) bool {
	_, found := p.before(text)
	return found
}

var (
	changesInFusion = phrases{"unlock the ", "unlock or ", "unlock api_", "activate the ", "activate or ", "new password in fusion", "a password in fusion"}
	stops           = phrases{"stop all applications", "stop applications", "stop the client"}
	stopsOwn        = phrases{"stop all applications", "stop applications"}
	stopsAll        = phrases{"stop all"}
	starts          = phrases{"the engine has logged in", "start them again"}
	unlocks         = phrases{"unlock the ", "unlock or ", "unlock api_"}
	warnsOfLock     = phrases{"may lock the account", "locks the account"}
	ownPassword     = phrases{"the password", "new password", "stored password", "valid password", "right password", "password="}
	storesFirst     = phrases{"store any changed password before", "store the new one first"}
	storesAnother   = phrases{"valid password", "another password is valid"}
	rotationFailed  = phrases{"rotation failed", "rotation has failed"}
	offersRotation  = phrases{"/rotate/", "request a rotation", "rotate it", "rotate the password"}

	// passwordReasons lists the reasons that removing the password ends.
	passwordReasons = []account.Reason{
		account.ReasonExpiring, account.ReasonPastMaxAge, account.ReasonPasswordTrouble, account.ReasonPasswordLoginsEnded,
	}
)

func (a advised) guided() bool  { return strings.Contains(a.RepairCommand, " change-password ") }
func (a advised) rotates() bool { return strings.Contains(a.RepairCommand, "/rotate/") }
func (a advised) retires() bool { return strings.Contains(a.RepairCommand, "/retire/") }

func (a advised) scheduled() bool {
	return a.Policy.RotationScheduleKey() != "" && !a.Integration.NoAutoRotate
}

// sendsPassword reports whether the action logs in with the stored password of the current account.
func (a advised) sendsPassword() bool {
	return strings.Contains(a.RepairCommand, "reconcile/gl action=release") && !a.Integration.NoPassword
}

func (a advised) unused() bool { return strings.HasPrefix(a.kind, "moved") }

func (a advised) mayRetire() bool {
	a.Integration.Disabled = false // retire/ ignores it
	token := wording.ExplainToken(a.Snapshot, judged)
	tokensWork := a.TokenAccessedModule() && token.Severity != account.SeverityCritical && lockout.AllowToken(a.Ledger, judged).Denial == lockout.Allowed
	single := a.Standby == nil && !a.scheduled() && !a.Integration.Rotation.MayHaveChangedPassword()
	proved := a.Usage.TokenReads.First.Before(judged)
	broken := a.Refusal().StoredPasswordRefused || a.OnlyPasswordGetsErrors(judged)
	return a.unused() && single && tokensWork && !a.Usage.RecordedSince.IsZero() && (proved || broken)
}

func (a advised) pastDeadline() bool { return a.PasswordLoginsEndAt.Equal(deadlinePassed) }

func (a advised) mayHaveEnded() bool { return a.Token == nil && a.rejectedUnexplained() }

// rejectedUnexplained reports whether Oracle has rejected the password near or after the deadline, and nothing points to another cause.
func (a advised) rejectedUnexplained() bool {
	rejected := a.has("refused", "refused twice", "refused four times", "release refused", "refused after a release", "new password refused")
	explained := a.has("locked", "inactive", "must change", "expired early", "replaced", "just unlocked", "others log in")
	if a.Standby != nil && a.has("new password refused") { // a rotation changes the standby
		explained = explained || a.has("standby locked", "standby inactive")
	}
	near := a.pastDeadline() || (!a.PasswordLoginsEndAt.IsZero() && !a.has("past its expiry", "past its maximum age"))
	return near && rejected && !explained
}

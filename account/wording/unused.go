package wording

import (
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// This file builds the advice for a password that no application reads, because they all read tokens. A repair of such a password stops
// only the applications that still send it. Where that is safe, the advice is to retire the password instead.

// brokenUnusedPassword returns the diagnosis for a password that does not work, and that applications no longer read.
func (t messageInput) brokenUnusedPassword() diagnosis {
	return inputFor(t.Snapshot, account.PasswordVerdict(t.Snapshot, t.now), t.now).diagnoseReason()
}

// aboutBrokenUnusedPassword reports whether the verdict is about such a password, as a warning or, until the move to tokens is proved, as
// a critical problem.
func (t messageInput) aboutBrokenUnusedPassword() bool {
	critical := t.verdict.Severity == account.SeverityCritical && t.passwordUnused && !t.Integration.Disabled
	return t.verdict.Reason == account.ReasonPasswordTrouble || (critical && t.OnlyUnusedPasswordFails(t.now))
}

// prefersRetirement reports whether removing the password is the repair.
func (t messageInput) prefersRetirement() bool {
	endsWithPassword := []account.Reason{account.ReasonExpiring, account.ReasonPastMaxAge, account.ReasonPasswordLoginsEnded}
	return (slices.Contains(endsWithPassword, t.verdict.Reason) || t.aboutBrokenUnusedPassword()) && t.AdvisesRetirement(t.now)
}

// withRetirementAlternative returns d with the removal of a broken, unused password as another repair. The advice for the end of password
// logins has its own offer.
func (t messageInput) withRetirementAlternative(d diagnosis) diagnosis {
	if !t.aboutBrokenUnusedPassword() || t.verdict.Reason == account.ReasonPasswordLoginsEnded {
		return d
	}
	return d.warn(t.offerRetirementText("If no application needs the password any more"))
}

func (t messageInput) retirementNeedsForce() bool {
	return t.TokensInUse(t.now) && !t.MoveProved(t.now)
}

// retirementRiskText returns the sentence that accompanies a retirement with force=true, or "" if the command has no force.
func (t messageInput) retirementRiskText() string {
	if !t.retirementNeedsForce() {
		return ""
	}
	return "Vault cannot see an application that has its own copy."
}

// offerRetirementText returns the sentences that offer to retire the password under a condition.
func (t messageInput) offerRetirementText(condition string) string {
	return Paragraph(offerCommandText(condition, t.retireCommand()), t.retirementRiskText())
}

// RetirementAdvice returns the sentences with which an error or a warning offers to retire the named integration's password. They have no
// final full stop.
func RetirementAdvice(name string, usage account.Usage, now time.Time) string {
	t := messageInput{Mount: shell.AnyMount, Usage: usage, now: now}
	t.Integration.Name = name
	return strings.TrimSuffix(t.offerRetirementText("When all applications read tokens"), ".")
}

// withRetirementRepair returns d with the removal of the password in place of every other repair.
func (t messageInput) withRetirementRepair(d diagnosis) diagnosis {
	return d.withoutAsides().do("No application reads this password from Vault any more. Run the command to retire the unused password, unless a rarely run "+
		"job or an application with its own copy still needs it.", t.retireCommand()).withFollowUpStep(t.retirementRiskText())
}

// repairInsteadOfRetireNote returns a note that offers the given repair to people who want to keep the password instead of retiring it. It returns
// "" if that repair has no command, or also retires the password.
func (t messageInput) repairInsteadOfRetireNote(repair diagnosis) string {
	if repair.action.kind == noAction || repair.action.kind == retireAction {
		return ""
	}
	return "If an application still needs the password, " + lowerFirst(repair.alternativeRepairText("For that fix"))
}

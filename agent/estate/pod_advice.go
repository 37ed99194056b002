package estate

import (
	"slices"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// PodAdvice returns the advice for a pod that rejects members, which are integrations that are reported as one. It also reports whether
// that advice replaces the members' own, which would have people change passwords that may be right. That requires several members, or a
// first member that shares its cause with other integrations. Two members are enough, although a Cause needs more, because they may be the
// last of a larger group and only be waiting for their release.
func (c CausesByIntegration) PodAdvice(reason account.Reason, members []Symptom) (wording.Advice, bool) {
	first := members[0]
	cause := c.Of(first.Mount, first.IntegrationName)
	if cause == nil && len(members) == 1 {
		return wording.Advice{}, false
	}

	if reason == account.ReasonLoginUnanswered {
		return unansweredLoginAdvice(first), cause != nil
	}

	has := func(kind account.LoginKind) bool {
		return slices.ContainsFunc(members, func(s Symptom) bool { return s.TokenKind == kind })
	}
	if reason == account.ReasonTokenRefused && has(account.LoginByClientSecret) && !has(account.LoginBySigner) {
		return podRefusesClientsAdvice(first, c.AnyRefusedAfterRelease(members)), true
	}

	advice, isRefusal := refusalAdvice(reason, first, c.AnyRefusedAfterRelease(members))
	if isRefusal && slices.ContainsFunc(members, func(s Symptom) bool { return s.PasswordLoginsMaybeEnded }) {
		advice.Message = refusalsNearDeadlineMessage(advice.RepairCommand == podReleaseCommand(first))
	}
	advice.Message += oracleMessageText(members)
	return advice, isRefusal
}

// AnyRefusedAfterRelease reports whether Oracle has rejected a login after a release, either of a member or of an integration that shares
// the first member's cause.
func (c CausesByIntegration) AnyRefusedAfterRelease(members []Symptom) bool {
	refused := func(s Symptom) bool { return s.RefusedAfterRelease }
	return slices.ContainsFunc(members, refused) || slices.ContainsFunc(c.Of(members[0].Mount, members[0].IntegrationName), refused)
}

// oracleMessageText returns a sentence to append to the advice, with a leading space. It quotes the first OracleMessage among the members,
// and adds a warning if another member's differs. The result is "" if no member has a message.
func oracleMessageText(members []Symptom) (text string) {
	var quoted Symptom
	for _, s := range members {
		switch {
		case s.OracleMessage == "":
		case text == "":
			quoted = s
			text = " For " + s.IntegrationName + ", " + wording.Quote(s.OracleMessage)
		case !wording.SameExplanation(s.OracleMessage, quoted.OracleMessage, s.Username, quoted.Username):
			return text + " Oracle gives other explanations for other users, so read the status of each user first."
		}
	}
	return text
}

// seeStatusAdvice is the last sentence of advice whose command shows the status of only the first of several integrations.
const seeStatusAdvice = " Run the status command for each integration, to see its next step."

// recoverAdvice names the repair of a refreshed pod, in a message that has another command.
const recoverAdvice = " If the pod was refreshed, use the agent's command recover with --pod and --before now instead, " +
	"and try it with --dry-run first."

// stopApplicationsAdvice is the first step when a pod rejects several users, because applications that keep failing to log in lock their
// users.
const stopApplicationsAdvice = " Stop all applications whose logins fail."

// podReleaseCommand returns the command that tests each user of a pod once. It leaves out paused integrations.
func podReleaseCommand(s Symptom) string {
	return shell.Mount(s.Mount).Write("release", "server_url="+shell.Pod(s.ServerURL))
}

// refusalsNearDeadlineMessage returns the message for a pod that rejects several users near or after password_end_date. If releases is true, the
// message goes with the command that releases the pod's users, and otherwise with the command that shows the first integration's status.
func refusalsNearDeadlineMessage(releases bool) string {
	const opening = "Applications probably cannot log in. Oracle rejects several users of this pod."
	if releases {
		return opening + stopApplicationsAdvice + " Do not change any password until you know the cause. If it was an outage, run the " +
			"command, which tests each login once." + recoverAdvice + " If Oracle has ended password logins, switch " +
			"to tokens from a signer (a private key in Vault) or a client secret."
	}
	return opening + " " + wording.DeadlineAdvice + " Otherwise, look in Fusion for locks and changed passwords." + seeStatusAdvice
}

// unansweredLoginAdvice returns the advice for a pod on which several users wait after logins that got no answer.
func unansweredLoginAdvice(first Symptom) wording.Advice {
	return wording.Advice{
		Message: "Applications probably cannot reach Oracle. Logins of several users of this pod got no response, so the engine has stopped " +
			"logging in. Do not change any password yet. When the pod accepts logins again, run the command, which tests each user's login once." +
			recoverAdvice,
		RepairCommand: podReleaseCommand(first),
	}
}

// podRefusesClientsAdvice returns the advice for a pod that rejects the tokens of several client secrets. Its command is a release even if
// an earlier release has failed, because clients can be released after any number of refusals.
func podRefusesClientsAdvice(first Symptom, released bool) wording.Advice {
	cause := "This pod rejects the tokens of several clients. The likely cause is an outage, or an environment refresh that removed the clients' users."
	if released {
		cause = "This pod still rejects several clients' tokens after another try. For each client, check that Fusion has an active user whose name is " +
			"the client ID."
	}
	return wording.Advice{
		Message: "Applications cannot log in. " + cause + " When the pod accepts tokens again, run the command, which tests each client once. If " +
			"Oracle no longer accepts tokens from client secrets, switch to a signer (a private key in Vault).",
		RepairCommand: podReleaseCommand(first),
	}
}

// refusalAdvice returns the advice for a pod that rejects several users, and reports whether the reason is such a refusal.
func refusalAdvice(reason account.Reason, first Symptom, released bool) (wording.Advice, bool) {
	show := AgentCommandLine("status", first.Mount, first.IntegrationName)
	release := podReleaseCommand(first)

	switch reason { //nolint:exhaustive // the others concern one user, or the signer
	case account.ReasonLoginRefused, account.ReasonWrongPassword:
		if released {
			return wording.Advice{
				Message: "Applications probably cannot log in. Oracle still rejects several users of this pod after another try. Look in Fusion for " +
					"locks, and for expired or changed passwords. If the whole pod was failing, wait until it works, and then retry the logins " +
					"with the same release command as before." + recoverAdvice + seeStatusAdvice,
				RepairCommand: show,
			}, true
		}
		return wording.Advice{
			Message: "Applications probably cannot log in. Oracle rejects several users of this pod. The likely cause is an outage, a block on Vault's " +
				"IP address, or an environment refresh." + stopApplicationsAdvice +
				" Do not change any password yet. When the pod accepts logins again, run the command, which tests each user's login once. If logins " +
				"still fail, follow the runbook." + recoverAdvice,
			RepairCommand: release,
		}, true
	case account.ReasonTokenRefused:
		if released {
			return wording.Advice{
				Message: "Applications that read tokens cannot log in. This pod still rejects several users' tokens after another try. Check the " +
					"signer's scope, and look in Fusion for locks. If the whole pod was failing, wait until it works, and then retry the logins " +
					"with the same release command as before." + seeStatusAdvice,
				RepairCommand: show,
			}, true
		}
		return wording.Advice{
			Message: "Applications that read tokens cannot log in. This pod rejects the tokens of several users. The likely cause is an outage, a " +
				"block on Vault's IP address, or a wrong scope in the signer. When the pod accepts logins again, run the command, which tests each " +
				"user's login once.",
			RepairCommand: release,
		}, true
	case account.ReasonSetElsewhere:
		return wording.Advice{
			Message: "Applications cannot log in. Somebody has set other passwords for several users of this pod." + stopApplicationsAdvice +
				" If the pod was refreshed from another environment, run the recover command to see which passwords it would replace, and repeat " +
				"that command without --dry-run. If there was no refresh, run the agent's status command for each integration, to see its next step.",
			RepairCommand: AgentCommandLine("recover", first.Mount, "--pod", PodHostPort(first.ServerURL), "--before", "now", "--dry-run"),
		}, true
	case account.ReasonUnlockedWaiting:
		return wording.Advice{
			Message: "Applications may be unable to log in. Several users of this pod were unlocked, or their holds were released, but Oracle can " +
				"reject their logins for a while longer." + stopApplicationsAdvice + seeStatusAdvice,
			RepairCommand: show,
		}, true
	case account.ReasonPasswordLoginsEnded:
		return wording.Advice{
			Message: "Applications that send passwords cannot log in. Oracle rejects the passwords of several users of this pod, but accepts " +
				"their tokens. Oracle may have ended password logins. Let applications read tokens from Vault instead of passwords." + seeStatusAdvice,
			RepairCommand: show,
		}, true
	}
	return wording.Advice{}, false
}

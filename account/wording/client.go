package wording

import (
	"fmt"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// This file builds the advice for an integration with a client secret. Such an integration has neither a password nor a signer, so the
// repairs for those do not apply.

// DomainAdvice is the next step after a client's identity domain gave no usable answer.
const DomainAdvice = "check token_url, ca_cert and the network between Vault and the domain"

// diagnoseClientSecretReason returns the diagnosis for the reasons that are specific to an integration with a client secret.
func (t messageInput) diagnoseClientSecretReason() diagnosis {
	switch t.verdict.Reason {
	case account.ReasonTokenDenied:
		return t.clientTokenNotIssued()
	case account.ReasonTokenRefused:
		return t.clientTokenRefused()
	case account.ReasonDomainUnreachable:
		return t.domainUnreachable()
	case account.ReasonClientSecretOld:
		return because(secretDueText("the client secret", t.ClientSecretExpiry())).
			do("Regenerate the secret in the identity domain. Choose a quiet time, because every copy of the old secret stops working at once. "+
				"Then store the new secret in Vault with the command, and in each connector.",
				t.target().storeSecretAction())
	default:
		return diagnosis{}
	}
}

// secretDueText returns the sentence that says when the named secret reaches the policy's limit.
func secretDueText(secret string, expiry account.ExpiryTimes) string {
	return sentence(secret + " is due for replacement on " + clock.Stamp(expiry.Expiry) + " (set by client_secret_max_age in the policy)")
}

// domainUnreachable returns the diagnosis for a client whose identity domain gives no answer. The status shows this problem even while
// checks are paused.
func (t messageInput) domainUnreachable() diagnosis {
	retry := "The engine keeps trying."
	if t.now.Before(t.Integration.PausedUntil) {
		retry = "Checks are paused, so run the command after the outage to check again."
	}
	return because(sentence(domainUnreachableText(t.Snapshot, t.record))).doAndCheck(retry+" If the domain is up, "+DomainAdvice+".", t.checkCommand())
}

// domainUnreachableText returns the clause that says that the check in r got no answer from the client's identity domain.
func domainUnreachableText(s account.Snapshot, r account.Record) string {
	return fmt.Sprintf("the engine could not get a token from the identity domain %s (%s)", oracle.Host(s.Integration.Client.DomainURL), r.FailureDetail)
}

// clientTokenNotIssued returns the diagnosis for a client to which the identity domain issues no token. It quotes the domain's response,
// because nothing else tells the possible causes apart.
func (t messageInput) clientTokenNotIssued() diagnosis {
	return because(fmt.Sprintf("The identity domain issues no token for the client %s (%s).", t.Integration.Username, t.record.FailureDetail)).
		do("If somebody has regenerated the client secret, store the new secret in Vault with the command, and in each connector. "+
			"Otherwise, check in the identity domain that the application is active and has the right scope.", t.target().storeSecretAction()).
		warn(offerCommandText("To test the stored secret after a fix", t.checkCommand()), "The engine tries again at each check, and at least every hour.")
}

// clientTokenRefused returns the diagnosis for a client whose token the pod has refused. Its action is a plain release, which tests a
// client's token however many were refused before.
func (t messageInput) clientTokenRefused() diagnosis {
	step := "Check that Fusion has an active user whose name is the client ID, and then run the command to test a token. If the user exists and the " +
		"pod is up, Oracle may no longer accept tokens from client secrets. In that case, switch to a signer (a private key in Vault)."
	next := "The engine tries again after an hour, then at longer intervals."
	switch lockout.AllowToken(t.Ledger, t.now).Denial {
	case lockout.DenyRefusedInARow:
		next = tokensHeldClause + "."
	case lockout.DenyLastAttempt:
		step = "Stop the client whose logins fail, then lock and unlock the user. " + step
		next = tokensHeldClause + "."
	default:
	}

	return because("The pod rejects the tokens of the client "+t.Integration.Username+".").
		do(step, t.target().release()).
		note(next).
		warn(offerCommandText("To switch to a signer", t.target().patch("signer=SIGNER", "client_secret=null")))
}

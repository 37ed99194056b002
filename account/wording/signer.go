package wording

import (
	"fmt"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/shell"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// signerInput holds the facts from which the advice for a signer is built.
type signerInput struct {
	account.Signer
	mount shell.Mount
	name  string
	now   time.Time
}

// SignerAdvice returns the advice in the status of the named signer.
func SignerAdvice(mount shell.Mount, name string, s account.Signer, now time.Time) Advice {
	return signerInput{Signer: s, mount: mount, name: name, now: now}.diagnose().advice()
}

func (s signerInput) checkCommand() action {
	return unclassifiedAction(s.mount.Write("signers/" + s.name + "/check"))
}

// certificateCommand returns the command that shows the certificate, and the steps to import it.
func (s signerInput) certificateCommand() action {
	return unclassifiedAction(s.mount.Read("signers/" + s.name + "/certificate"))
}

// importStep is the step for the action that reads a signer's certificate.
const importStep = "Run the command, which shows the next certificate and the steps to import it."

func (s signerInput) diagnose() diagnosis {
	if s.Disabled {
		s.Disabled = false
		other := s.diagnose()
		return s.disabled().note("Apart from that: " + other.causes[0])
	}

	if _, trusted := s.Key(account.KeyCurrent); !trusted {
		return s.untrusted()
	}

	d := s.diagnoseState()
	next := s.diagnoseNextKey()
	switch {
	case s.State() != account.SignerOK:
		d = d.withEffect(s.effect()).note(next.causes...).note(next.step)
	case len(next.causes) > 0 && s.now.Before(s.CertificateEnds()):
		d = next.withEffect("Applications get tokens until " + clock.Stamp(s.CertificateEnds()) + ", when the signer's certificate expires.")
	case len(next.causes) > 0:
		d = next.withEffect(tokensEndEffect)
	}

	return d.note(s.retiredKeyNotes()...)
}

// effect returns the sentence with which the message of a signer with a trusted key begins, or "" if none of its requests has failed.
func (s signerInput) effect() string {
	if state := s.State(); state == account.SignerRefused || state == account.SignerUnreachable {
		return tokensEndEffect
	}
	return ""
}

func (s signerInput) disabled() diagnosis {
	enable := action{kind: enableSignerAction, command: s.mount.Patch("signers/"+s.name, "disabled=false")}
	return because(fmt.Sprintf("The signer %s is disabled.", s.name)).withEffect(tokensEndEffect).
		do("When applications may have tokens again, a Vault administrator can run the command to enable the signer.", enable)
}

// untrusted returns the diagnosis for a signer that has no trusted key.
func (s signerInput) untrusted() diagnosis {
	next, _ := s.Key(account.KeyNext)
	switch {
	case !s.Configured():
		return because("The identity domain must trust the signer's certificate.").
			do("Run the command, which shows the certificate and the steps to import it. Then write client_id and scope.", s.certificateCommand())
	case s.Directory != "" && next.ImportOrRemovalError != "":
		return s.diagnoseNextKey().withLeadingCause("The identity domain does not trust the signer's certificate yet.")
	case s.Health.KeyTrialLacksUser && s.State() != account.SignerOK:
		return s.untestable()
	case s.Health.State == account.SignerUnreachable:
		return s.unreachable()
	case next.TrialFailedAt.IsZero():
		return because("The identity domain has not been queried yet.").do("Run the command to test the signer.", s.checkCommand())
	}

	return s.refusal("The identity domain rejected the signer on " + clock.Stamp(next.TrialFailedAt))
}

// diagnoseState returns the diagnosis for the state of a signer that has a trusted key.
func (s signerInput) diagnoseState() diagnosis {
	switch state := s.State(); {
	case state == account.SignerOK:
		return because(fmt.Sprintf("The signer works. Its certificate expires on %s, and the engine creates the next certificate %s earlier.",
			clock.Stamp(s.CertificateEnds()), formatDuration(s.RenewBefore)))
	case s.Health.KeyTrialLacksUser:
		return s.untestable()
	case state == account.SignerRefused:
		return s.refusal("The identity domain issues no tokens")
	case state == account.SignerUnreachable:
		return s.unreachable()
	}

	return because("The signer was changed, and the identity domain has not been queried since.").do("Run the command to test the signer.", s.checkCommand())
}

func (s signerInput) untestable() diagnosis {
	return because("The key cannot be tested, because " + NoTrialUserAdvice(s.name) + ".")
}

func (s signerInput) unreachable() diagnosis {
	cause := "is unavailable"
	step := "Check the signer's url and ca_cert, and the network between Vault and the domain."
	if s.Health.Throttled {
		cause = "throttles all token requests"
		step = "Find the other clients that use up the domain's rate limit."
	}
	return because(fmt.Sprintf("The identity domain %s (%s).", cause, s.Health.Detail)).
		doAndCheck(step, s.checkCommand())
}

// NoTrialUserAdvice returns the advice for a signer whose key cannot be tested, because there is no user to request a token for.
func NoTrialUserAdvice(name string) string {
	return fmt.Sprintf("the signer needs a user to request a token for. Write an integration with signer=%s, which verifies the key, or write the "+
		"whole list allowed_usernames again, with a user's full name added",
		name)
}

// TokenRequestFailureWarning describes a failed token request. The phase tells the reader which key signed the request.
func TokenRequestFailureWarning(r account.KeyTokenRequestResult, phase account.KeyPhase) string {
	if r.Refusal == oracle.NotRefused {
		return "the identity domain could not be queried: " + account.AnswerText(r.Answer)
	}
	return fmt.Sprintf("the identity domain issued no token for the user %s with the %s key (%s)", r.Username, phase, account.AnswerText(r.Answer))
}

// CertificateUpdateFailureText formats the domain's answer to a failed import or removal of a certificate, with advice on how to fix the cause.
func CertificateUpdateFailureText(directory string, answer oracle.Answer) string {
	advice := "look at the state of the directory " + directory
	switch {
	case answer.Outcome.MayLackPrivilege():
		advice = "allow its client to manage certificates, with the app role Security Administrator"
	case answer.Outcome == oracle.Refused:
		advice = "the domain rejects its client's login, so store the current client_secret in the directory " + directory
	case answer.Outcome == oracle.Unavailable || answer.Outcome == oracle.Throttled || answer.Outcome == oracle.Timeout:
		advice = "wait for the next hourly attempt"
	case answer.Delivery == oracle.Answered:
		advice = "correct what the domain's response names"
	}

	return fmt.Sprintf("(%s): %s", account.AnswerText(answer), advice)
}

// refusal returns the diagnosis for the domain's refusal, with the settings to check in Oracle's console. Its cause starts with opening.
func (s signerInput) refusal(opening string) diagnosis {
	key, found := s.Key(account.KeyNext) // pick the same key as signers/NAME/certificate
	if !found {
		key, _ = s.Key(account.KeyCurrent)
	}

	user := strings.TrimSpace("the user " + s.Health.TestedUsername) // TestedUsername is empty if no token was requested for a user
	cause := "and gives no reason"
	step := ""
	switch s.Health.Refusal {
	case oracle.ClientRefused:
		cause = "because it rejects the application"
		step = "Check that client_id is right, that the application is active, and that the certificate " + key.Alias +
			" is imported under its alias both in the application and in the trusted partner certificates."
	case oracle.AssertionRefused:
		cause = "because it does not trust the assertion"
		step = "Check that the certificate " + key.Alias + " is among the trusted partner certificates under its alias, that " + user +
			" exists in this domain and is active, and that audience and Vault's clock are right."
	case oracle.ScopeRefused:
		cause = "because it does not know the scope"
		step = "Copy the scope again from Oracle Applications Cloud (Fusion) in this domain."
	case oracle.OtherRefusal:
		step = "Check that the certificate " + key.Alias + " is imported under its alias both in the application and in the trusted partner " +
			"certificates, that the application and " + user +
			" are active, and that client_id, scope and Vault's clock are right."
	case oracle.NotRefused:
	}

	if s.Health.Detail != "" {
		cause += " (" + s.Health.Detail + ")"
	}

	d := because(opening+", "+cause+".").doAndCheck(step, s.checkCommand())
	// The step for a wrong scope is the only one that does not mention the certificate, so it needs no command to show it.
	if s.Health.Refusal == oracle.ScopeRefused {
		return d
	}
	return d.warn(offerCommandText("To see the certificate", s.certificateCommand()))
}

// diagnoseNextKey returns the diagnosis for the signer's next key, or an empty one if none is due yet.
func (s signerInput) diagnoseNextKey() diagnosis {
	next, waits := s.Key(account.KeyNext)
	is := func(rest string) diagnosis { return because("The next certificate, " + next.Alias + ", " + rest + ".") }
	switch {
	case !waits && s.now.Before(s.CertificateWarnFrom()):
		return diagnosis{}
	case !waits:
		return because("The next key is overdue, because no sweep has created it.").
			do("Run the command to create the key now.", unclassifiedAction(s.mount.Write("signers/"+s.name+"/rotate")))
	case s.Directory != "" && s.CertificateLimitReached() && !next.CertificateImported:
		return is(fmt.Sprintf("is imported once an old one is removed, because a signer keeps at most %d in the domain", account.MaxCertificates))
	case s.Directory != "" && next.ImportOrRemovalError != "":
		return is("could not be imported by the directory "+s.Directory+" "+next.ImportOrRemovalError).
			do("Run the command, which shows the certificate and the steps to import it by hand.", s.certificateCommand())
	case s.Directory != "" && next.CertificateImported:
		return is("was imported by the directory " + s.Directory).note(s.trialNote(next))
	case s.Directory != "":
		return is("is being imported by the directory " + s.Directory)
	}

	return because("The identity domain does not trust the signer's next certificate yet.").
		do("Run the command, which shows the next certificate ("+next.Alias+") and how to import it into the domain.", s.certificateCommand()).
		note(s.trialNote(next))
}

// trialNote returns a sentence that explains why the signer's new key is not in use yet, or "".
func (s signerInput) trialNote(next account.SigningKey) string {
	switch {
	case s.Health.KeyTrialLacksUser:
		return "To test the new key, " + NoTrialUserAdvice(s.name) + "."
	case next.TrialError != "":
		return fmt.Sprintf("The last test with that certificate got no token (%s).", next.TrialError)
	}
	return ""
}

// retiredKeyNotes returns notes that ask the operator to remove the certificates of retired keys.
func (s signerInput) retiredKeyNotes() []string {
	var notes []string
	for _, k := range s.Keys {
		switch {
		case k.Phase != account.KeyRetired:
		case s.Directory != "" && k.ImportOrRemovalError != "":
			notes = append(notes, fmt.Sprintf("The old certificate %s could not be removed by the directory %s %s, "+
				"or remove the certificate in Oracle's console, both from the application and from the trusted partner certificates.", k.Alias,
				s.Directory, k.ImportOrRemovalError))
		case s.Directory == "":
			notes = append(notes, fmt.Sprintf("After %s, nothing needs the certificate %s. Remove the certificate in Oracle's console, both from the "+
				"application and from the trusted partner certificates.",
				clock.Stamp(k.LastTokenExpiry), k.Alias))
		}
	}

	return notes
}

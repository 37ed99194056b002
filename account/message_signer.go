package account

import (
	"fmt"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// SignerMessage returns the status message of the named signer, including the next step.
func SignerMessage(name string, s Signer, now time.Time) string {
	next, waits := s.Key(KeyNext)
	_, trusted := s.Key(KeyCurrent)
	switch {
	case s.Disabled:
		s.Disabled = false
		return signerDisabledMessage(name) + " Apart from that: " + SignerMessage(name, s, now)
	case !trusted && !s.Configured():
		return fmt.Sprintf("The identity domain must trust its certificate: follow the steps in signers/%s/certificate, then write client_id and scope.", name)
	case !trusted && s.Directory != "" && next.DirectoryError != "":
		return "The identity domain does not trust it yet." + nextText(name, s, next, waits, now)
	case s.Health.NeedsUser && s.State() != SignerOK:
		return "It cannot be tested, because " + NoTrialUser(name) + "."
	case !trusted && s.Health.State == SignerUnreachable:
		return unreachableText(s.Health)
	case !trusted && next.Tried.IsZero():
		return fmt.Sprintf("The identity domain has not been queried yet: write signers/%s/check.", name)
	case !trusted:
		return fmt.Sprintf("The identity domain refused it on %s: %s. The engine tries again every hour. "+
			"To try now, write signers/%s/check.",
			clock.Stamp(next.Tried), refusalText(name, s), name)
	}
	return stateText(name, s) + nextText(name, s, next, waits, now) + retiredText(s)
}

func signerDisabledMessage(name string) string {
	return fmt.Sprintf("The signer %s is disabled, so applications get no tokens. "+
		"To undo that, an administrator has to patch signers/%[1]s disabled=false.",
		name)
}

func stateText(name string, s Signer) string {
	switch s.State() {
	case SignerRefused:
		return fmt.Sprintf("The identity domain has issued no tokens since %s: %s.", clock.Stamp(s.Health.Since), refusalText(name, s))
	case SignerUnreachable:
		return unreachableText(s.Health)
	case SignerUnproven:
		return fmt.Sprintf("It was changed, and the identity domain has not been queried since: write signers/%s/check.", name)
	case SignerOK:
	}
	return fmt.Sprintf("The signer works. The certificate expires on %s, and the engine creates the next one %s before.",
		clock.Stamp(s.CertificateEnds()), formatDuration(s.RenewBefore))
}

func unreachableText(h SignerHealth) string {
	text := "The identity domain has not answered since %s (%s): check url, ca_cert and the network between Vault and it."
	if h.Throttled {
		text = "The identity domain has throttled all token requests since %s (%s): find the other clients that use up its rate limit."
	}
	return fmt.Sprintf(text, clock.Stamp(h.Since), h.Detail) + " Issued tokens stay valid until they expire."
}

// NoTrialUser returns the advice for a signer whose key cannot be tested, because there is no user to request a token for.
func NoTrialUser(name string) string {
	return fmt.Sprintf("the signer needs a user to request a token for: write an integration with signer=%s, "+
		"which verifies the key, or add a full name to allowed_usernames",
		name)
}

// Warning describes a failed token request. The phase tells the reader which key signed the request.
func (r KeyResult) Warning(phase KeyPhase) string {
	if r.Refusal == oracle.NotRefused {
		return "the identity domain could not be queried: " + AnswerText(r.Answer)
	}
	return fmt.Sprintf("the identity domain issued no token for the user %s with the %s key (%s)", r.User, phase, AnswerText(r.Answer))
}

// DirectoryFailure formats the domain's answer to a failed import or removal of a certificate, with advice on how to fix the cause.
func DirectoryFailure(directory string, answer oracle.Answer) string {
	advice := "read directories/" + directory + " for the next step"
	switch {
	case answer.Outcome.MayLackPrivilege():
		advice = "allow its client to manage certificates, with the app role Identity Domain Administrator"
	case answer.Outcome == oracle.Refused:
		advice = "the domain refuses its client's login, so write the current client_secret to directories/" + directory
	case answer.Outcome == oracle.Unavailable || answer.Outcome == oracle.Throttled || answer.Outcome == oracle.Timeout:
		advice = "wait for the next hourly attempt"
	case answer.Delivery == oracle.Answered:
		advice = "correct what the domain's answer names"
	}
	return fmt.Sprintf("(%s): %s", AnswerText(answer), advice)
}

// refusalText describes the domain's refusal and the settings to check in Oracle's console.
func refusalText(name string, s Signer) string {
	said := ""
	if s.Health.Detail != "" {
		said = " (" + s.Health.Detail + ")"
	}
	key, found := s.Key(KeyNext) // pick the same key as signers/NAME/certificate
	if !found {
		key, _ = s.Key(KeyCurrent)
	}
	certificate := fmt.Sprintf("the certificate %s (signers/%s/certificate shows it)", key.Alias, name)
	switch s.Health.Refusal {
	case oracle.ClientRefused:
		return "it refuses the application" + said +
			"; check that client_id is right, that the application is active, and that " + certificate +
			" is imported under its alias both in the application and in the trusted partner certificates"
	case oracle.AssertionRefused:
		return "it does not trust the assertion" + said + "; check that " + certificate +
			" is among the trusted partner certificates under its alias, that " + trialUserText(s) +
			" exists in this domain and is active, and that audience and Vault's clock are right"
	case oracle.ScopeRefused:
		return "it does not know the scope" + said + "; copy it again from Oracle Applications Cloud (Fusion) in this domain"
	case oracle.OtherRefusal:
		return "it gives no reason" + said + "; check that " + certificate +
			" is imported under its alias in both places, that the application and " + trialUserText(s) +
			" are active, and that client_id, scope and Vault's clock are right"
	case oracle.NotRefused:
	}
	return "it gave no reason" + said
}

func trialUserText(s Signer) string {
	if s.Health.Named == "" {
		return "the user"
	}
	return "the user " + s.Health.Named
}

func nextText(name string, s Signer, next SigningKey, waits bool, now time.Time) string {
	switch {
	case !waits:
		return ""
	case s.Directory != "" && s.domainFull() && !next.Imported:
		return fmt.Sprintf(" The next certificate, %s, is imported once an old one is removed, "+
			"because a signer keeps at most %d in the domain.",
			next.Alias, maxCertificates)
	case s.Directory != "" && next.DirectoryError != "":
		return fmt.Sprintf(" The next certificate, %s, could not be imported by the directory %s %s, "+
			"or import it by hand as signers/%s/certificate describes.",
			next.Alias, s.Directory, next.DirectoryError, name)
	case next.Imported && s.Directory != "":
		return fmt.Sprintf(" The next certificate, %s, was imported by the directory %s.", next.Alias, s.Directory) + trialText(name, s, next)
	case s.Directory != "":
		return fmt.Sprintf(" The next certificate, %s, is being imported by the directory %s.", next.Alias, s.Directory)
	}
	left := max(0, DaysUntil(s.CertificateEnds(), now))
	return fmt.Sprintf(" Import the next certificate, %s, within %d days, as signers/%s/certificate describes.",
		next.Alias, left, name) + trialText(name, s, next)
}

// trialText returns a sentence that explains why the signer's new key is not in use yet, or "".
func trialText(name string, s Signer, next SigningKey) string {
	switch {
	case s.Health.NeedsUser:
		return " To test it, " + NoTrialUser(name) + "."
	case next.TrialError != "":
		return fmt.Sprintf(" Its last trial got no token (%s).", next.TrialError)
	}
	return ""
}

// retiredText asks the operator to remove the certificates of retired keys.
func retiredText(s Signer) string {
	text := ""
	for _, k := range s.Keys {
		switch {
		case k.Phase != KeyRetired:
		case s.Directory != "" && k.DirectoryError != "":
			text += fmt.Sprintf(" The old certificate %s could not be removed by the directory %s %s, "+
				"or remove it in Oracle's console, in both places.",
				k.Alias, s.Directory, k.DirectoryError)
		case s.Directory == "":
			text += fmt.Sprintf(" After %s, nothing needs the certificate %s: remove it in Oracle's console, in both places.", clock.Stamp(k.Over), k.Alias)
		}
	}
	return text
}

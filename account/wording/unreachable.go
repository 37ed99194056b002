package wording

import (
	"fmt"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/shell"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// noAnswer returns the diagnosis for a pod that gives no usable answer.
func (t messageInput) noAnswer() diagnosis {
	cause, next := podUnreachableClauses(t.verdict.Reason, t.Integration.ServerURL, t.record.FailureDetail)
	d := because(cause+".").do(sentence(next), t.checkCommand())
	mayHaveNewCA := t.verdict.Reason == account.ReasonTLSFailure && unknownAuthority(t.record.FailureDetail)
	// Writing ca_cert directly needs the password, so offer a move, which does not.
	if name := t.Integration.Name; mayHaveNewCA && !t.Integration.NoPassword {
		permit := t.Mount.Write("moves/"+name, "server_url="+shell.Pod(t.Integration.ServerURL), "new_ca_cert=@FILE")
		d = d.do("Check server_url; if the pod has a new CA, make a move with new_ca_cert.", d.action).
			note(offerCommandText("To permit that move as an administrator", unclassifiedAction(permit)),
				offerCommandText("To carry it out", unclassifiedAction(t.Mount.Write("move/"+name))))
	}
	return d
}

// hostNotAllowed returns the diagnosis for an integration that allowed_hosts has cut off.
func (t messageInput) hostNotAllowed() diagnosis {
	if t.TokenLoginKind() == account.LoginByClientSecret {
		return because("The mount's allowed_hosts no longer allows the host of server_url or token_url, so the engine sends nothing to it.").
			do("Write the whole list again in the mount's config, with that host.", action{})
	}
	return because("The mount's allowed_hosts no longer allows this host, so the engine sends nothing to it.").
		do("Write the whole list again in the mount's config, with this host, or correct server_url.", action{})
}

// loginUnanswered returns the diagnosis for an engine that has stopped logging in, although Oracle has not refused the password.
func (t messageInput) loginUnanswered() diagnosis {
	if t.Ledger.ReaderFailures > 0 {
		d := because("An application reported failed logins, so the password may be wrong, and the engine could not test it.")
		// After a rotation no person may know the password, so do not ask for it.
		if t.ApplicationsFollowRotations() && !t.changePasswordCommandHelps() {
			return t.withStepsWhileAppsStopped(d, "wait until the pod is up, and release the hold", t.target().release())
		}
		return t.withEnterPasswordRepair(d, "wait until the pod is up, and ")
	}

	const cause = "Oracle did not respond to the last logins and may have counted them as failed, so the engine "
	next := "tries once more when the pod responds."
	if engine := t.AllowLogin(lockout.ByEngine, t.now); engine.Denial == lockout.DenyUnansweredTooOften && !engine.NeedsOperator() {
		next = "tries once more after " + clock.Stamp(engine.Until) + "."
	} else if engine.Denial != lockout.Allowed {
		next = "waits for a person."
	}
	return because(cause+next).do("When the pod is up, release the hold, which logs in once.", t.target().release())
}

// podUnreachableClauses returns two clauses: why a pod gave no usable answer, and what to do about it.
func podUnreachableClauses(reason account.Reason, serverURL, detail string) (cause, next string) {
	cause, next = unreachableText(reason, detail)
	if detail != "" {
		cause += " (" + detail + ")"
	}
	return oracle.Host(serverURL) + " " + cause, next
}

// podUnreachableSentence returns one sentence, for an error or a warning, that says why a pod gave no usable answer and what to do about
// it.
func podUnreachableSentence(reason account.Reason, serverURL, detail string) string {
	cause, next := podUnreachableClauses(reason, serverURL, detail)
	return cause + ": " + next + "."
}

// inconclusiveCheckText returns the opening of a message if the last check got no usable answer but the status still shows the earlier
// state. That happens until failure_threshold checks have failed. Otherwise it returns "".
func inconclusiveCheckText(s account.Snapshot, r account.Record, v account.Verdict) string {
	if v.State == account.StateUnreachable || v.State == account.StatePaused || v.Severity == account.SeverityCritical {
		return ""
	}
	// Use the token's record if r shows no failed check, or if the message for ReasonPasswordTrouble already describes the password's
	// failure.
	if r.InconclusiveCheckCount == 0 || r.FailureReason == "" || v.Reason == account.ReasonPasswordTrouble {
		r = s.TokenRecord()
	}

	if r.InconclusiveCheckCount == 0 || r.FailureReason == "" || v.Reason == account.ReasonTokenTrouble {
		return ""
	}

	cause, _ := unreachableText(r.FailureReason, r.FailureDetail)
	cause = oracle.Host(s.Integration.ServerURL) + " " + cause
	if r.FailedAtDomain {
		cause = "the identity domain could not be queried for a token"
	}
	if r.FailureDetail != "" {
		cause += " (" + r.FailureDetail + ")"
	}
	return "The last check had no result, so the state is from before: " + cause + "."
}

// checkFailureText explains why the check in r got no usable answer.
func checkFailureText(s account.Snapshot, r account.Record) string {
	if s.UnreachableDomainURL() != "" {
		return domainUnreachableText(s, r) + ": " + DomainAdvice + "."
	}
	if r.FailedAtDomain {
		return fmt.Sprintf("the identity domain could not be queried for a token (%s): look at the signer %s.", r.FailureDetail, s.Token.SignerName)
	}
	return podUnreachableSentence(r.FailureReason, s.Integration.ServerURL, r.FailureDetail)
}

// InconclusiveCheckText explains why a check that was requested at the given time left a password or the token unverified. It returns "" if
// Oracle accepted or refused each of them since then. If the check was requested for one side, only that account's password counts.
func InconclusiveCheckText(s account.Snapshot, side account.Side, since time.Time) string {
	if s.Integration.Watched {
		return inconclusiveWatchText(s, since)
	}

	type part struct {
		name   string
		record account.Record
	}

	// Collect the credentials that the check should have verified.
	var parts []part
	if side != account.SideStandby && !s.Integration.NoPassword && !s.PasswordLoginsEnded() {
		parts = append(parts, part{"the password", s.EffectiveRecord()})
	}
	if side != account.SideCurrent && s.Standby != nil && !s.PasswordLoginsEnded() {
		parts = append(parts, part{"the standby password", s.Standby.EffectiveRecord()})
	}
	if s.Token != nil && (side == "" || s.Integration.NoPassword) {
		parts = append(parts, part{"the token", s.TokenRecord()})
	}

	for _, p := range parts {
		switch r := p.record; {
		case r.LastCheck.Before(since) && r.TokenRetryAt.After(since): // the token's request was postponed
			return fmt.Sprintf("the check had no result for %s: %s", p.name, postponedTokenText(s))
		case r.LastCheck.Before(since):
			return fmt.Sprintf("the check had no result for %s, which could not be sent now: to see why, run `%s`",
				p.name, shell.AnyMount.Read("status/"+s.Integration.Name))
		case r.InconclusiveCheckCount > 0:
			return fmt.Sprintf("the check had no result for %s: %s", p.name, checkFailureText(s, r))
		}
	}

	return ""
}

// shortTokenTime explains that a requested check limits the time for the token, because it has to test the password as well.
const shortTokenTime = "a requested check gives the token only 15 seconds, because it tests the password too"

// postponedTokenText says why a requested check did not test the token, and left that to the engine's retry. It lists the possible causes,
// because the record does not say which one applied.
func postponedTokenText(s account.Snapshot) string {
	if s.AccessKind() == account.AccessBoth {
		return "the pod is slow, or the identity domain throttles requests; " + shortTokenTime + ", so wait for the engine's retry, which gives it 36"
	}
	return "the identity domain throttles requests or does not respond, and the engine tries again by itself"
}

// TokenCheckTimeoutWarning returns a warning if a check that was requested at the given time had too little time to test every module with the
// token. Otherwise it returns "".
func TokenCheckTimeoutWarning(s account.Snapshot, since time.Time) string {
	if r := s.TokenRecord(); r.LastLoginResult != account.LoginAccepted || r.LastCheck.Before(since) || !r.TokenRetryAt.After(r.LastCheck) {
		return ""
	}
	return shortTokenTime + ", and that was not enough for every module: the engine tests it again in a minute, and gives it 36"
}

// firewallAdvice is the next step after a 403 from Oracle's firewall. blockedAdvice is the next step after a 403 that may have come from
// either Fusion or a firewall.
const (
	firewallAdvice = "have Vault's outgoing address allowed in the access control list of the Fusion environment"
	blockedAdvice  = "grant the user the privilege, or set probes to a resource that it may read; " +
		"if it has the privilege, let Vault's outgoing address pass location-based access and any firewall"
)

// unknownAuthority reports whether the text of a TLS error says that no trusted CA has signed the certificate. The second phrase is that of
// macOS.
func unknownAuthority(detail string) bool {
	return strings.Contains(detail, "unknown authority") || strings.Contains(detail, "certificate is not trusted")
}

// unreachableText returns a clause that says what is wrong with a pod that gave no usable answer, and a clause with the next step.
// Both are empty for any other reason.
func unreachableText(reason account.Reason, detail string) (cause, next string) {
	if strings.HasPrefix(detail, account.PublicProbePrefix) {
		return "could not verify the login", "set probes to that collection"
	}

	switch reason {
	case account.ReasonNoOracleAPI:
		cause = "has none of the requested resources"
		next = "check that server_url is the pod's URL, or set probes to a resource that it has"
	case account.ReasonNoConnection:
		cause = "cannot be reached"
		next = "check whether the pod is down, and then server_url, the network and the egress proxy"
	case account.ReasonTLSFailure:
		cause = "has a TLS error"
		next = "check that server_url has the host and port of the pod's HTTPS service, and that its certificate is valid for that host"
		if unknownAuthority(detail) {
			next = "if the pod has a private CA, add ca_cert=@FILE; otherwise check server_url"
		}
	case account.ReasonTimeout:
		cause = "did not respond in time"
		next = "check whether the pod is in maintenance; if only this resource is slow, " +
			"set probes to a cheaper one, or raise timeout (all modules together get at most 36 seconds)"
	case account.ReasonThrottled:
		cause = "returns 429 (too many requests)"
		next = "lengthen check_period, or lower max_concurrent_checks_per_host"
	case account.ReasonUnavailable:
		cause = "is unavailable"
		next = "check whether the pod is in maintenance"
	case account.ReasonHostNotAllowed:
		cause = "is not in the mount's allowed_hosts"
		next = "write the whole list allowed_hosts in config with the host"
	case account.ReasonBlockedByFirewall:
		cause = "is behind a firewall that blocks Vault"
		next = firewallAdvice
	case account.ReasonRequestForbidden:
		cause = "returns 403 without Fusion's own error"
		next = blockedAdvice
	case account.ReasonUnexpectedContent:
		return unexpectedText(detail)
	default: // the pod answered
	}

	return cause, next
}

// unexpectedText returns a clause with the cause and a clause with the next step, for a response that Oracle's REST API would not send.
func unexpectedText(detail string) (cause, next string) {
	const unexpected = "sent an unexpected response"
	switch {
	case strings.HasPrefix(detail, "HTTP 400"):
		return "rejected the request", "correct probes, because some resources need a finder or a query; without probes, check server_url"
	case strings.HasPrefix(detail, "HTTP 403"):
		return unexpected, blockedAdvice
	case strings.HasSuffix(detail, account.LacksItemsSuffix) && !strings.HasPrefix(detail, "HTTP 200: "):
		// The response is not a collection, and has no text to quote, as a maintenance page or an error message would.
		return unexpected, "check that server_url is the pod's URL, or set probes to a collection"
	}
	return unexpected, "check whether the pod is in maintenance, and then server_url"
}

// OutageMessage returns the message for a pod that is unreachable for the given reason. Unlike a status, it says nothing about any user.
func OutageMessage(reason account.Reason, serverURL string) string {
	cause, next := unreachableText(reason, "")
	if reason == account.ReasonDomainUnreachable {
		cause, next = "could not be queried for a token", DomainAdvice
	}
	if cause == "" { // the reason only says that the engine has stopped logging in, so describe the pod as unavailable
		cause, next = unreachableText(account.ReasonUnavailable, "")
	}
	return Paragraph("Applications may be unable to reach Oracle.", oracle.Host(serverURL)+" "+cause+".", sentence(next))
}

// PodUnreachableMessage returns the message for a check that could not verify the login.
func PodUnreachableMessage(f oracle.SurveyResult, serverURL string) string {
	return podUnreachableSentence(account.UnreachableReasonOf(f.Cause.Outcome), serverURL, account.SurveyFailureText(f))
}

// DirectoryUnreachableMessage returns the message for a directory whose login could not be verified.
func DirectoryUnreachableMessage(answer oracle.Answer, url string) string {
	cause, _ := unreachableText(account.UnreachableReasonOf(answer.Outcome), account.AnswerText(answer))
	if text := account.AnswerText(answer); text != "" {
		cause += " (" + text + ")"
	}
	if answer.Outcome == oracle.Firewall {
		return fmt.Sprintf("%s %s: %s.", oracle.Host(url), cause, firewallAdvice)
	}
	return fmt.Sprintf("%s %s: check url, ca_cert and the network between Vault and it.", oracle.Host(url), cause)
}

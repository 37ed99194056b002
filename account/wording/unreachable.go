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
	d := because(cause+".").doAndCheck(sentence(next), t.checkCommand())
	mayHaveNewCA := t.verdict.Reason == account.ReasonTLSFailure && unknownAuthority(t.record.FailureDetail)
	// Writing ca_cert directly needs the password, so offer a move, which does not.
	if name := t.Integration.Name; mayHaveNewCA && !t.Integration.NoPassword {
		permit := t.Mount.Write("moves/"+name, "server_url="+shell.Pod(t.Integration.ServerURL), "new_ca_cert=@FILE")
		d = d.doAndCheck("Check server_url. If the pod has a new CA, an administrator must permit a move of the integration with new_ca_cert.", d.action).
			warn(offerCommandText("To permit the move as an administrator", unclassifiedAction(permit)),
				offerCommandText("To carry out the move", unclassifiedAction(t.Mount.Write("move/"+name))))
	}
	return d
}

// hostNotAllowed returns the diagnosis for an integration that allowed_hosts has cut off.
func (t messageInput) hostNotAllowed() diagnosis {
	if t.TokenLoginKind() == account.LoginByClientSecret {
		return because("The mount's allowed_hosts no longer allows the host of server_url or token_url, so the engine sends no requests there.").
			do("Write the whole list again in the mount's config, with that host.", action{})
	}
	return because("The mount's allowed_hosts no longer allows this host, so the engine sends no requests there.").
		do("Write the whole list again in the mount's config, with this host, or correct server_url.", action{})
}

// loginUnanswered returns the diagnosis for an engine that has stopped logging in, although Oracle has not refused the password.
func (t messageInput) loginUnanswered() diagnosis {
	if t.Ledger.ReaderFailures > 0 {
		d := because("An application reported failed logins, so the password may be wrong, and the engine could not test it.")
		// After a rotation no person may know the password, so do not ask for it.
		if t.ApplicationsFollowRotations() && !t.changePasswordCommandHelps() {
			return t.withStepsWhileAppsStopped(d, "wait until the pod is up, and "+releaseClause, t.target().release())
		}
		return t.withEnterPasswordRepair(d, "wait until the pod is up, and ")
	}

	const cause = "Oracle did not respond to the last logins, and may have counted them as failed. To avoid a lock, the engine "
	next := "tries once more when the pod responds."
	if engine := t.AllowLogin(lockout.ByEngine, t.now); engine.Denial == lockout.DenyUnansweredTooOften && !engine.NeedsOperator() {
		next = "does not try again until " + clock.Stamp(engine.Until) + "."
	} else if engine.Denial != lockout.Allowed {
		next = "has stopped logging in."
	}
	return because(cause+next).do("When the pod is up, run the command to release the hold, so that the engine logs in at once.", t.target().release())
}

// podUnreachableClauses returns two clauses: why a pod gave no usable answer, and what to do about it.
func podUnreachableClauses(reason account.Reason, serverURL, detail string) (cause, next string) {
	cause, next = unreachableText(reason, detail)
	return oracle.Host(serverURL) + " " + withResponse(cause, detail), next
}

// withResponse returns a cause from unreachableText, followed by what the detail of the response adds to it.
func withResponse(cause, detail string) string {
	if cause == timeoutCause {
		detail = strings.TrimPrefix(strings.TrimPrefix(detail, oracle.TimeoutDetail), ", ")
	}
	if detail == "" {
		return cause
	}
	return cause + " (" + detail + ")"
}

const timeoutCause = "did not respond in time"

// podUnreachableSentence returns one sentence, for an error or a warning, that says why a pod gave no usable answer and what to do about
// it.
func podUnreachableSentence(reason account.Reason, serverURL, detail string) string {
	cause, next := podUnreachableClauses(reason, serverURL, detail)
	return cause + ". " + sentence(next)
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
	cause = oracle.Host(s.Integration.ServerURL) + " " + withResponse(cause, r.FailureDetail)
	if r.FailedAtDomain {
		cause = withResponse("the engine could not get a token from the identity domain", r.FailureDetail)
	}
	return "The last check had no result, because " + cause + ". The state comes from an earlier check."
}

// checkFailureText explains why the check in r got no usable answer.
func checkFailureText(s account.Snapshot, r account.Record) string {
	if s.UnreachableDomainURL() != "" {
		return domainUnreachableText(s, r) + ". " + sentence(DomainAdvice)
	}
	if r.FailedAtDomain {
		return fmt.Sprintf("the engine could not get a token from the identity domain (%s). Look at the signer %s.", r.FailureDetail, s.Token.SignerName)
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
			return fmt.Sprintf("the check had no result for %s, which could not be sent now. To see why, run `%s`",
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
		return "the pod is slow, or the identity domain throttles requests. " + sentence(shortTokenTime) + " Wait for the engine's retry, which gives " +
			"the token 36 seconds"
	}
	return "the identity domain throttles requests or does not respond, and the engine tries again by itself"
}

// TokenCheckTimeoutWarning returns a warning if a check that was requested at the given time had too little time to test every module with the
// token. Otherwise it returns "".
func TokenCheckTimeoutWarning(s account.Snapshot, since time.Time) string {
	if r := s.TokenRecord(); r.LastLoginResult != account.LoginAccepted || r.LastCheck.Before(since) || !r.TokenRetryAt.After(r.LastCheck) {
		return ""
	}
	return shortTokenTime + ". That time was not enough for every module, so the engine tests the token again in a minute, with 36 seconds"
}

// firewallAdvice is the next step after a 403 from Oracle's firewall. blockedAdvice is the next step after a 403 that may have come from
// either Fusion or a firewall.
const (
	firewallAdvice = "have Vault's outgoing address allowed in the access control list of the Fusion environment"
	blockedAdvice  = "grant the user the privilege, or set probes to a resource that the user may read. If the user already has the privilege, allow " +
		"Vault's outgoing address in location-based access and in any firewall"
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
		next = "check whether the pod is down. If the pod is up, check server_url, the network and the egress proxy"
	case account.ReasonTLSFailure:
		cause = "has a TLS error"
		next = "check that server_url has the host and port of the pod's HTTPS service, and that its certificate is valid for that host"
		if unknownAuthority(detail) {
			next = "if the pod has a private CA, add ca_cert=@FILE. Otherwise, check server_url"
		}
	case account.ReasonTimeout:
		cause = timeoutCause
		next = "check whether the pod is in maintenance. If only one resource is slow, set the integration's probes field to a faster resource, or raise " +
			"timeout (all modules together get at most 36 seconds)"
	case account.ReasonThrottled:
		cause = "returns 429 (too many requests)"
		next = "lengthen check_period, or lower max_concurrent_checks_per_host"
	case account.ReasonUnavailable:
		cause = "is unavailable"
		next = "check whether the pod is in maintenance"
	case account.ReasonHostNotAllowed:
		cause = "is not in the mount's allowed_hosts"
		next = "write the whole list allowed_hosts in config again, with the host added"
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
		return "rejected the request", "correct probes, because some resources need a finder or a query. If probes is not set, check server_url"
	case strings.HasPrefix(detail, "HTTP 403"):
		return unexpected, blockedAdvice
	case strings.HasSuffix(detail, account.LacksItemsSuffix) && !strings.HasPrefix(detail, "HTTP 200: "):
		// The response is not a collection, and has no text to quote, as a maintenance page or an error message would.
		return unexpected, "check that server_url is the pod's URL, or set probes to a collection"
	}
	return unexpected, "check whether the pod is in maintenance. If not, check the integration's server_url"
}

// OutageMessage returns the message for a pod that is unreachable for the given reason. Unlike a status, it says nothing about any user.
func OutageMessage(reason account.Reason, serverURL string) string {
	cause, next := unreachableText(reason, "")
	if reason == account.ReasonDomainUnreachable {
		cause, next = "issues no tokens, because it is unavailable", DomainAdvice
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
	cause = withResponse(cause, account.AnswerText(answer))
	if answer.Outcome == oracle.Firewall {
		return fmt.Sprintf("%s %s. %s", oracle.Host(url), cause, sentence(firewallAdvice))
	}
	return fmt.Sprintf("%s %s. Check url, ca_cert and the network between Vault and that host.", oracle.Host(url), cause)
}

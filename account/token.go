package account

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// AccessKind is the kind of credential that applications use.
type AccessKind string

// The kinds of access.
const (
	AccessPassword AccessKind = "password"
	AccessToken    AccessKind = "token"
	AccessBoth     AccessKind = "both"
	AccessNone     AccessKind = "none" // a watched user, of which Vault holds no login
)

// AccessKinds lists every kind.
func AccessKinds() []AccessKind {
	return []AccessKind{AccessPassword, AccessToken, AccessBoth, AccessNone}
}

// TokenAccess holds the results of an integration's token checks, and its signer. With a client secret, only Record is set.
type TokenAccess struct {
	SignerName         string
	Signer             Signer
	SignerAllowlistErr error  // why the signer's settings no longer allow this user, or nil
	Record             Record // the results of token checks

	StandbySignerAllowlistErr error // why the signer's settings no longer allow the standby's user, or nil
}

// AccessKind returns the kind of credential that the integration offers.
func (s Snapshot) AccessKind() AccessKind {
	switch {
	case s.Integration.Watched:
		return AccessNone
	case s.Integration.NoPassword:
		return AccessToken
	case s.Token != nil:
		return AccessBoth
	}
	return AccessPassword
}

// TokenSubject returns the subject that identifies the integration's present signer or client secret, user and pod. The result of a token
// check applies only while its subject equals this one.
func (s Snapshot) TokenSubject() lockout.Subject {
	var source string
	switch s.TokenLoginKind() {
	case LoginByPassword:
		return lockout.Subject{}
	case LoginBySigner:
		source = s.Token.Signer.ID
	case LoginByClientSecret:
		source = s.Integration.Client.ConfigRevision
	}
	return lockout.Subject{IntegrationID: s.Integration.ID, TokenSourceAndUser: source + " " + string(s.Integration.Account())}
}

// TokenRecord returns the results of token checks, or an empty record if their subject has changed since.
func (s Snapshot) TokenRecord() Record {
	if s.Token == nil || s.Token.Record.Subject != s.TokenSubject() {
		return Record{Subject: s.TokenSubject()}
	}

	r := s.Token.Record
	if s.signerRecovered() {
		return r.withoutDomainFailure()
	}
	return r
}

// withoutDomainFailure returns the record after the identity domain has issued a token again.
func (r Record) withoutDomainFailure() Record {
	r.InconclusiveCheckCount = 0
	r.FailureReason = ""
	r.FailureDetail = ""
	r.FailedAtDomain = false
	return r
}

// signerRecovered reports whether the last check failed to get a token and the signer has started working since.
func (s Snapshot) signerRecovered() bool {
	r := s.Token.Record
	health := s.Token.Signer.Health
	gotNoToken := r.FailedAtDomain || r.FailureReason == ReasonTokenDenied
	return gotNoToken && health.State == SignerOK && health.Since.After(r.LastCheck)
}

// TokenSharesOutage reports whether the pod has answered neither the last check of the token nor that of the password.
func (s Snapshot) TokenSharesOutage() bool {
	r := s.TokenRecord()
	return r.InconclusiveCheckCount > 0 && !r.FailedAtDomain && s.EffectiveRecord().InconclusiveCheckCount > 0
}

// tokenOnlyRecord returns the record of an integration without a password. The results come from the token checks. The subject, the
// schedule and the reported state are copied from own, the integration's own record.
func (s Snapshot) tokenOnlyRecord(own Record) Record {
	r := s.TokenRecord()
	r.Subject = own.Subject
	r.NextCheckSlot = own.NextCheckSlot
	r.SlotComputedAt = own.SlotComputedAt
	r.CheckScheduleKey = own.CheckScheduleKey
	r.ReportedState = own.ReportedState
	return r
}

// RecordAfterTokenCheck returns the record after a token check, without updating the verdict. Pass a refusal if the domain issued no token.
func RecordAfterTokenCheck(s Snapshot, f oracle.SurveyResult, refusal oracle.TokenRefusal, leastPrivilege bool, now time.Time) Record {
	r := s.TokenRecord()
	r.LastCheck = now
	r.FailedAtDomain = false
	r.TokenRetryAt = time.Time{}

	switch {
	case refusal != oracle.NotRefused: // There was no token to send to the pod.
		r.LastLoginResult = LoginNever
		r.Modules = nil
		r.InconclusiveCheckCount = 0
		r.FailureReason = ReasonTokenDenied
		r.FailureDetail = AnswerText(f.Cause)

	case f.Login == oracle.LoginAccepted:
		r = r.withAccepted(s.Integration, f, leastPrivilege, now)

	case f.Login == oracle.LoginRefused:
		r = r.withLoginResult(LoginRefused)
		r.PodTokenRefusalText = f.Cause.Detail
		r.Modules = nil

	default:
		r = r.withoutDomainTokenDenial(s.Ledger).afterInconclusiveCheck(s.Integration, f)
	}
	return r
}

// withoutDomainTokenDenial returns the record without the cause ReasonTokenDenied. If the ledger shows that the pod refused a token before the
// identity domain's denial, the record shows that refusal again.
func (r Record) withoutDomainTokenDenial(l lockout.Ledger) Record {
	if r.FailureReason != ReasonTokenDenied {
		return r
	}

	r.FailureReason = ""
	r.FailureDetail = ""
	if l.RefusedTokens() > 0 {
		r.LastLoginResult = LoginRefused
	}
	return r
}

// RecordAfterTokenHeld returns the record after the identity domain issued a token that the lockout guard did not allow to be sent to the
// pod. It clears ReasonTokenDenied, since the domain issues tokens for the user again.
func RecordAfterTokenHeld(s Snapshot, now time.Time) Record {
	r := s.TokenRecord().withoutDomainTokenDenial(s.Ledger)
	r.TokenRetryAt = time.Time{}
	if s.UnreachableDomainURL() != "" {
		r = r.withoutDomainFailure()
	}

	// If refused tokens have stopped the checks of an integration without a password, no check can correct the record until an operator
	// acts. So the record must show that refusal.
	stopped := s.Integration.NoPassword && lockout.AllowToken(s.Ledger, now).Denial == lockout.DenyRefusedInARow
	if stopped && s.Ledger.RefusedTokens() > 0 && r.LastLoginResult != LoginRefused {
		r = r.withLoginResult(LoginRefused)
		r.Modules = nil
	}
	return r
}

// RecordAfterTokenDenied returns the record after the identity domain refused to issue a token that a reader asked for. The
// record makes a token check due at once.
func RecordAfterTokenDenied(s Snapshot, refusal oracle.TokenRefusal, answer oracle.Answer, now time.Time) Record {
	r := RecordAfterTokenCheck(s, oracle.SurveyResult{Cause: answer}, refusal, false, now)
	r.FailedAtDomain = true
	r.TokenRetryAt = now
	return r
}

// RecordAfterTokenIssuedAgain returns the record after the identity domain issued a token to a reader again, with a check due at once.
func RecordAfterTokenIssuedAgain(s Snapshot, now time.Time) Record {
	r := RecordAfterTokenHeld(s, now)
	r.TokenRetryAt = now
	return r
}

// TokenAccessedModule reports whether the last token check could access a module, which shows that tokens can replace the password.
// With modules=none, an accepted token is enough.
func (s Snapshot) TokenAccessedModule() bool {
	r := s.TokenRecord()
	if s.Integration.LoginOnly() {
		return r.LastLoginResult == LoginAccepted
	}
	return len(accessibleModules(r.Modules)) > 0
}

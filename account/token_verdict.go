package account

import (
	"slices"
	"time"
)

// TokenVerdict returns the verdict for token access, which uses the same states as password access.
func TokenVerdict(s Snapshot, now time.Time) Verdict {
	s.Ledger = s.Ledger.at(s.Policy, now)
	v := judgeToken(s, now).classified()
	v.byToken = true
	v.Advice = inputFor(s, v, now).ofReason().after(failedCheckText(s, s.TokenRecord(), v)).advice()
	return v
}

// judgeToken is like TokenVerdict, but leaves out the state, severity and advice.
func judgeToken(s Snapshot, now time.Time) Verdict {
	if s.Token == nil {
		return Verdict{Reason: ReasonNeverChecked, Confidence: NoConfidence}
	}
	r, signer := s.TokenRecord(), s.Token.Signer
	ends := signer.CertificateEnds()
	verdict := Verdict{Confidence: Confirmed, Expiry: ends, byToken: true}
	observed, _ := observedProblem(s, r, now)
	switch {
	case s.Integration.Disabled:
		verdict.Reason = ReasonDisabled
	case signer.Disabled:
		verdict.Reason = ReasonSignerDisabled
	case s.Token.NotServed != nil:
		verdict.Reason = ReasonNotSigned
	case observed.Reason == ReasonLocked || observed.Reason == ReasonInactive:
		verdict.Reason = observed.Reason
	case !ends.IsZero() && !now.Before(ends):
		verdict.Reason = ReasonCertificateExpired
	case signer.State() == SignerRefused || ends.IsZero(),
		signer.State() == SignerUnreachable && r.AtDomain:
		verdict.Reason = ReasonSigner
	case r.Login == LoginRefused:
		verdict.Reason = ReasonTokenRefused
	case r.Cause == ReasonTokenDenied:
		verdict.Reason = ReasonTokenDenied
	case !s.HostAllowed:
		verdict.Reason = ReasonHostNotAllowed
	case r.unreachable(s.Policy):
		verdict.Reason = r.Cause
	default:
		verdict = tokenWorks(s, r, now, verdict)
	}
	return verdict
}

// tokenWorks sets the verdict's reason from the modules' results and the certificate's expiry. The caller has already ruled out failures of
// the signer and the pod.
func tokenWorks(s Snapshot, r Record, now time.Time, verdict Verdict) Verdict {
	if limited, found := moduleWithheld(s, r, now); found {
		verdict.Reason = limited.Reason
		return verdict
	}
	if from := s.Token.Signer.WarnFrom(); r.Login == LoginAccepted && !from.IsZero() && !now.Before(from) {
		verdict.Reason = ReasonCertificateExpiring
		return verdict
	}
	if well, found := loggedIn(s, r, now); found {
		verdict.Reason = well.Reason
		return verdict
	}
	verdict.Reason, verdict.Confidence = ReasonNeverChecked, NoConfidence
	return verdict
}

// withToken combines the password verdict v with the token verdict. A problem with a kind of credential that applications use sets the
// integration's state. A problem with an unused kind is reported as a mere warning.
func withToken(s Snapshot, v Verdict, now time.Time) Verdict {
	if s.Token == nil {
		return v
	}
	token, used := judgeToken(s, now).classified(), inUse(s.Usage.Token, now)
	switch {
	case v.Severity == SeverityCritical:
		aboutPassword := slices.Contains([]State{StateRejected, StateExpired, StateExpiring, StateMustChange}, v.State)
		if aboutPassword && used && !inUse(s.Usage.Password, now) && token.Severity != SeverityCritical && s.TokenRecord().Login == LoginAccepted {
			return Verdict{Reason: ReasonPasswordTrouble, Confidence: v.Confidence}
		}
	case used && (token.Severity == SeverityCritical || token.Severity == SeverityWarning && v.Severity == SeverityOK):
		return token
	case v.Severity == SeverityOK && token.Severity == SeverityCritical:
		v.Reason = ReasonTokenTrouble
	}
	return v
}

// tokenChangesAt returns the times at which the token verdict changes without a check.
func (s Snapshot) tokenChangesAt() []time.Time {
	if s.Token == nil {
		return nil
	}
	return []time.Time{s.Token.Signer.WarnFrom(), s.Token.Signer.CertificateEnds()}
}

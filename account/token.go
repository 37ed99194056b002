package account

import (
	"fmt"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// Access is how applications get in. The list is closed.
type Access string

// The kinds of access.
const (
	AccessPassword Access = "password"
	AccessToken    Access = "token"
	AccessBoth     Access = "both"
)

// Accesses lists every kind.
func Accesses() []Access { return []Access{AccessPassword, AccessToken, AccessBoth} }

// TokenAccess is an integration's way in by signed tokens.
type TokenAccess struct {
	Name      string // of the signer
	Signer    Signer
	NotServed error  // why the signer does not name this user any more; nil: it does
	Record    Record // of checks with a token

	StandbyNotServed error // NotServed for the standby account of a pair
}

// Access is how applications get in with this integration.
func (s Snapshot) Access() Access {
	switch {
	case s.Integration.NoPassword:
		return AccessToken
	case s.Token != nil:
		return AccessBoth
	}
	return AccessPassword
}

// TokenSubject names what a check with a token verifies: another signer, user or pod is another access.
func (s Snapshot) TokenSubject() Subject {
	if s.Token == nil {
		return Subject{}
	}
	return Subject{IntegrationID: s.Integration.ID, Token: s.Token.Signer.ID + " " + string(s.Integration.Account())}
}

// TokenRecord is what is known of access by tokens, as far as it speaks of what is stored.
func (s Snapshot) TokenRecord() Record {
	if s.Token == nil || s.Token.Record.Of != s.TokenSubject() {
		return Record{Of: s.TokenSubject()}
	}
	r := s.Token.Record
	if s.signerRecovered() {
		r.Failures, r.Cause, r.CauseDetail, r.AtDomain = 0, "", "", false
	}
	return r
}

// signerRecovered reports whether the last check got no token from a signer that has been repaired since.
func (s Snapshot) signerRecovered() bool {
	r, health := s.Token.Record, s.Token.Signer.Health
	return (r.AtDomain || r.Cause == ReasonTokenDenied) && health.State == SignerOK && health.Since.After(r.LastCheck)
}

// tokenRecordOver is the record of an integration without a password: what its token showed, and the schedule and events of
// the integration.
func (s Snapshot) tokenRecordOver(own Record) Record {
	r := s.TokenRecord()
	r.Of, r.Slot, r.SlotBase, r.SlotKey, r.Reported = own.Of, own.Slot, own.SlotBase, own.SlotKey, own.Reported
	return r
}

// TokenVerdict says how access by tokens is, by the same states as access by a password.
func TokenVerdict(s Snapshot, now time.Time) Verdict {
	v := judgeToken(s, now).shown()
	v.Message = v.Reason.row().words(telling{s, s.TokenRecord(), v, now, true})
	return v
}

// judgeToken is TokenVerdict without the sentence for people.
func judgeToken(s Snapshot, now time.Time) Verdict {
	if s.Token == nil {
		return Verdict{Reason: ReasonNeverChecked, Confidence: NoConfidence}
	}
	r, signer := s.TokenRecord(), s.Token.Signer
	ends := signer.CertificateEnds()
	verdict := Verdict{Confidence: Confirmed, Expiry: ends, byToken: true}
	switch {
	case s.Integration.Disabled:
		verdict.Reason = ReasonDisabled
	case signer.Disabled:
		verdict.Reason = ReasonSignerDisabled
	case s.Token.NotServed != nil:
		verdict.Reason = ReasonNotSigned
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
	case r.Failures > 0 && (r.Cause == ReasonNoOracleAPI || r.Failures >= s.Policy.FailureThreshold):
		verdict.Reason = r.Cause
	default:
		verdict = tokenWorks(s, r, now, verdict)
	}
	return verdict
}

// tokenWorks is the verdict where nothing stands in the way of tokens.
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

// withToken combines the verdict of the password with that of tokens. Trouble with the kind of access that applications use
// decides the state. Trouble with the other kind is a warning.
func withToken(s Snapshot, v Verdict, now time.Time) Verdict {
	if s.Token == nil {
		return v
	}
	token, used := judgeToken(s, now).shown(), inUse(s.Usage.Token, now)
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

// PasswordLoginsEnded reports whether Oracle refuses the password of a user whose token works, and nothing shows another
// cause. Evidence takes precedence over password_end_date.
func (s Snapshot) PasswordLoginsEnded() bool {
	if s.Token == nil || s.Integration.NoPassword {
		return false
	}
	at, refused := s.Ledger.refusalOf(s.Integration.Subject())
	token := s.TokenRecord()
	worked := token.Login == LoginAccepted && !token.LastSuccess.Before(at.Add(-keyRetry)) ||
		token.LastSuccess.After(at) // what was seen stays so, whatever becomes of the token
	past := !s.PasswordsEnd.IsZero() && !token.LastSuccess.Before(s.PasswordsEnd)
	if !refused || !worked || s.Ledger.explained(past || s.Ledger.budgetSpent(s.Policy) || s.Ledger.inARowSpent(time.Time{})) || s.setElsewhere() || s.othersLoggedIn() {
		return false
	}
	return past || !s.own().UserRefused && !s.expired(at)
}

// othersLoggedIn reports whether another user has logged in to the pod by password since this password was first refused.
func (s Snapshot) othersLoggedIn() bool {
	return slices.ContainsFunc(s.Ledger.Charges, func(c Charge) bool {
		return c.State == ChargeRefused && c.For == s.Integration.Subject() && s.PodLogin.After(c.Time)
	})
}

// explained says whether a directory shows why the password is refused, or that this is over and the next login is on its way.
func (l Ledger) explained(noRetry bool) bool {
	view, fresh := l.Evidence()
	return fresh && troubled(view) || !noRetry && !l.Lifted.IsZero()
}

// triedAgainAt is from when on the password is tried again after logins by it seem to have ended: a lock looks the same as long as it
// lasts, and is over by then.
func (s Snapshot) triedAgainAt() time.Time {
	at, _ := s.Ledger.refusalOf(s.Integration.Subject())
	return at.Add(longestLock + clock.MaxStep + s.Policy.UnlockDelay)
}

// PasswordRests says whether no password is tried because the user's tokens, which worked when password logins seemed to end, are
// refused, too: as long as they are, a lock may go on.
func (s Snapshot) PasswordRests() bool { return s.PasswordLoginsEnded() && s.userRefused() }

// userRefused says whether neither the domain nor the pod lets the user in by a token.
func (s Snapshot) userRefused() bool {
	r := s.TokenRecord()
	return s.Token != nil && (r.Login == LoginRefused || r.Cause == ReasonTokenDenied)
}

// Hold is the guard as status shows it: it speaks of logins by password, and holds nothing where none is sent any more.
func (s Snapshot) Hold(now time.Time) Hold {
	if s.Integration.NoPassword {
		return Hold{Refused: s.Ledger.refusedTokens()}
	}
	hold := HoldOf(s.Ledger, s.Policy, now)
	if s.PasswordLoginsEnded() {
		hold.Held, hold.Until = false, time.Time{}
	}
	return hold
}

// tokenRetryWords says when and how a refused token is tested again.
func tokenRetryWords(s Snapshot, now time.Time) string {
	const held = " The engine stopped testing tokens, because refused ones may count towards a lock"
	name := s.Integration.Name
	switch denial := AllowToken(s.Ledger, now).Denial; {
	case denial == DenyInARow:
		return fmt.Sprintf("%s, and the last %d failed. When the cause is fixed, write reconcile/%s action=release count_reset=true.", held, maxInARow, name)
	case denial == DenyLastAttempt:
		return fmt.Sprintf("%s: %s.", held, Denied(Decision{Denial: denial}))
	case s.TokenYields():
		return fmt.Sprintf(" The engine tries again after the next login by password. To try now, write reconcile/%s action=release.", name)
	}
	return fmt.Sprintf(" The engine tries again after an hour, then at longer intervals. To try now, write check/%s.", name)
}

// TokenYields reports whether the engine tests no token until the password has logged in. While the pod refuses both, more
// tokens would use up the logins with which the password recovers.
func (s Snapshot) TokenYields() bool {
	tokensOutlivedPassword := slices.ContainsFunc(s.Ledger.Charges, func(c Charge) bool { return c.TokenSince })
	return s.Access() == AccessBoth && s.Ledger.refusedTokens() > 0 && !tokensOutlivedPassword
}

// NeedsRelease reports whether a person's release would test something that the engine does not test now.
func (s Snapshot) NeedsRelease(now time.Time) bool {
	return s.Hold(now).Held || s.Barred() || s.TokenRecord().Login == LoginRefused
}

// tokenChangesAt are the instants at which time alone changes how access by tokens is.
func (s Snapshot) tokenChangesAt() []time.Time {
	if s.Token == nil {
		return nil
	}
	return []time.Time{s.Token.Signer.WarnFrom(), s.Token.Signer.CertificateEnds()}
}

// TokenDueAt is when access by tokens is checked next: with the schedule, and an hour after a refusal. A refused token is never
// tried in a loop: what the pod refuses is tried again after longer and longer pauses, for it may count towards a lock.
func (s Snapshot) TokenDueAt(now time.Time) time.Time {
	if s.Token == nil {
		return time.Time{}
	}
	due := s.NextSlot(now)
	switch r := s.TokenRecord(); {
	case s.Token.Record.Of != s.TokenSubject():
		if s.Standby != nil && s.Token.Record.Of.IntegrationID == s.Integration.ID { // the pair has swapped
			due = now
		}
	case !r.RetryAt.IsZero():
		due = clock.Earlier(due, r.RetryAt)
	case s.signerRecovered():
		due = clock.Earlier(due, s.Token.Signer.Health.Since)
	case s.TokenYields():
	case r.Login == LoginRefused:
		decision := AllowToken(s.Ledger, now)
		if decision.Denial == Allowed || decision.Denial == DenyInFlight {
			due = clock.Later(s.freshTokenAt(r), decision.Until)
		} else if s.Integration.Directory != "" { // which may permit it
			due = clock.Later(due, s.freshTokenAt(r))
		} // else no token is sent, and the schedule only sees whether that is still so
	case r.Cause == ReasonTokenDenied || r.Failures > 0:
		due = clock.Earlier(due, r.LastCheck.Add(keyRetry))
	}
	return clock.Later(due, s.Integration.PausedUntil)
}

// freshTokenAt is when another token is sent to a pod that refused the last one: 1, 5 and 25 hours later, and sooner where the domain
// has begun to give tokens again since, as after the signer was corrected.
func (s Snapshot) freshTokenAt(r Record) time.Time {
	const longer, longest = 5, 3
	pause := keyRetry
	for range min(s.Ledger.refusedTokens(), longest) - 1 {
		pause *= longer
	}
	at := r.LastCheck.Add(pause)
	if health := s.Token.Signer.Health; health.State == SignerOK && health.Since.After(r.LastCheck) {
		at = clock.Earlier(at, clock.Later(health.Since, r.LastCheck.Add(keyRetry)))
	}
	return at
}

// AllowToken decides whether a request with a fresh access token may be sent to the pod. Whether Oracle counts refused ones
// towards a lock is not known: until a real environment has shown it, they are charged like logins. No hold of the password
// binds them, for they tell whether the password is to blame; nor does what was refused before the pod accepted a token.
func AllowToken(l Ledger, now time.Time) Decision {
	if end := l.InFlightUntil(now); now.Before(end) {
		return Decision{Denial: DenyInFlight, Until: end}
	}
	if l.shown() == DenyLastAttempt {
		return Decision{Denial: DenyLastAttempt}
	}
	if l.refusedSinceToken() >= maxInARow && !l.sparesToken() {
		return Decision{Denial: DenyInARow}
	}
	return Decision{By: ByEngine}
}

// TokenNeedsLook says whether only what a directory shows now can permit another token.
func (l Ledger) TokenNeedsLook() bool {
	return l.shown() == DenyLastAttempt || l.refusedSinceToken() >= maxInARow
}

// refusedSinceToken counts the logins and tokens in a row that were refused or lost since the pod accepted a token, or since the end
// of the last lock.
func (l Ledger) refusedSinceToken() int {
	n, unlocked := 0, l.lockEnds()
	for _, c := range l.Charges {
		if !c.TokenSince && !c.Time.Before(unlocked) {
			n++
		}
	}
	return n
}

// sparesToken says whether a refused token cannot lock the account, by the count of a directory that is known to see its logins.
func (l Ledger) sparesToken() bool {
	left, known := l.attemptsLeft()
	return known && l.Counts && left > sparedAttempts
}

// TokenSettled applies what a check with a token came to. An accepted token says nothing about Oracle's count of refused
// passwords: it takes back what tokens were charged, and lets the next ones through.
func (l Ledger) TokenSettled(charge Charge, login oracle.LoginResult, now time.Time) Ledger {
	l = l.Refunded(charge.ID)
	switch login {
	case oracle.LoginRefused:
		charge.State, charge.Time, charge.Deadline = ChargeRefused, now, clock.Earlier(charge.Deadline, now)
		l.Charges = append(l.Charges, charge)
		if l.refusedTokens() > maxInARow { // a directory permitted it; what is known of more than a row says no more
			first := slices.IndexFunc(l.Charges, func(c Charge) bool { return c.Token })
			l.Charges = slices.Delete(l.Charges, first, first+1)
		}
	case oracle.LoginAccepted:
		l = l.withoutTokens()
		for i := range l.Charges {
			l.Charges[i].TokenSince = true
		}
	case oracle.LoginUnanswered, oracle.LoginUnproved:
	}
	return l
}

func (l Ledger) refusedTokens() int {
	n := 0
	for _, c := range l.Charges {
		if c.Token && c.State == ChargeRefused {
			n++
		}
	}
	return n
}

func (l Ledger) withoutTokens() Ledger {
	for _, c := range l.Charges {
		if c.Token {
			l = l.Refunded(c.ID)
		}
	}
	return l
}

// TokenChecked is the record after a check with a token, not yet judged. refusal is the domain's, where it gave none.
func TokenChecked(s Snapshot, f oracle.Findings, refusal oracle.Refusal, leastPrivilege bool, now time.Time) Record {
	r := s.TokenRecord()
	r.LastCheck, r.AtDomain, r.RetryAt = now, false, time.Time{}
	selected, excess := split(s.Integration, f.Modules)
	switch {
	case refusal != oracle.NotRefused:
		r.Login, r.Modules, r.Failures, r.Cause, r.CauseDetail = LoginNever, nil, 0, ReasonTokenDenied, AnswerWords(f.Cause)
	case f.Login == oracle.LoginAccepted:
		r.Login, r.LastSuccess, r.Modules = LoginAccepted, now, selected
		r.Failures, r.Cause, r.CauseDetail = 0, "", ""
		r.Excess, r.ExcessAsked = answering(excess), leastPrivilege
	case f.Login == oracle.LoginRefused:
		r.Login, r.Modules, r.Failures, r.Cause, r.CauseDetail = LoginRefused, nil, 0, "", ""
	default:
		r.Failures++
		r.Cause, r.CauseDetail = causeOf(f, selected), AnswerWords(f.Cause)
	}
	return r
}

// TokenHeld is the record after the domain gave a token and the guard kept it from the pod: that the domain gives none is over.
func TokenHeld(s Snapshot) Record {
	r := s.TokenRecord()
	if r.RetryAt = (time.Time{}); r.Cause == ReasonTokenDenied {
		r.Cause, r.CauseDetail = "", ""
		if s.Ledger.refusedTokens() > 0 {
			r.Login = LoginRefused
		}
	}
	return r
}

// OpenedModule says whether a token of the user has opened a module, so that the password is not needed any more.
func (s Snapshot) OpenedModule() bool {
	return len(answering(s.TokenRecord().Modules)) > 0
}

package account

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// SignerState is how a signer is. The list is closed.
type SignerState string

// The states of a signer.
const (
	SignerUnproven    SignerState = "unproven"    // the domain has taken no key of it yet, or was not asked since a change
	SignerOK          SignerState = "ok"          // the domain gives tokens
	SignerRefused     SignerState = "refused"     // it refused the key or the application
	SignerUnreachable SignerState = "unreachable" // it could not be asked
)

// SignerStates lists every state.
func SignerStates() []SignerState {
	return []SignerState{SignerUnproven, SignerOK, SignerRefused, SignerUnreachable}
}

// SignerHealth is what is remembered of the domain's answers.
type SignerHealth struct {
	State       SignerState    `json:"state,omitempty"`
	Since       time.Time      `json:"since,omitzero"`
	LastSuccess time.Time      `json:"last_success,omitzero"`
	Refusal     oracle.Refusal `json:"refusal,omitempty"`
	Detail      string         `json:"detail,omitempty"`
	Named       string         `json:"named,omitempty"` // whom the last trial asked a token for
	// Throttled is set if the domain is unreachable because it keeps answering 429.
	Throttled bool `json:"throttled,omitempty"`
	// NextTrial postpones a trial that could not be finished. NeedsUser is set if that was for lack of a user to name.
	NextTrial time.Time `json:"next_trial,omitzero"`
	NeedsUser bool      `json:"needs_user,omitempty"`
}

// KeyPhase is where a signing key stands. The list is closed.
type KeyPhase string

// The phases.
const (
	KeyNext    KeyPhase = "next"    // the domain does not trust it yet
	KeyCurrent KeyPhase = "current" // tokens are got with it
	KeyRetired KeyPhase = "retired" // another one took its place; tokens that it got may still live
)

// SigningKey is what is known of a key beside the key itself.
type SigningKey struct {
	Alias    string    `json:"alias"` // of its certificate, in Oracle, too
	Phase    KeyPhase  `json:"phase"`
	SHA256   string    `json:"sha256"` // of the certificate
	NotAfter time.Time `json:"not_after"`
	// Tried is when the domain last refused it. Imported: the engine has put its certificate into the domain itself, and
	// ImportTried is when it last tried to.
	Tried       time.Time `json:"tried,omitzero"`
	Imported    bool      `json:"imported,omitempty"`
	ImportTried time.Time `json:"import_tried,omitzero"`
	// Over is from when on no token lives that a retired key got. Destroyed: it is no more, and its certificate is to leave the
	// domain.
	Over      time.Time `json:"over,omitzero"`
	Destroyed bool      `json:"destroyed,omitempty"`
	// TrialError is why its last trial failed, and DirectoryError why the last import or removal of its certificate did.
	TrialError     string `json:"trial_error,omitempty"`
	DirectoryError string `json:"directory_error,omitempty"`
	// Unplanned is when it was created, if that was to replace a key that the domain had stopped trusting.
	Unplanned time.Time `json:"unplanned,omitzero"`
}

const (
	// keyRetry is after how long a key that is not trusted yet is tried again, and a refused token by a fresh one.
	keyRetry = time.Hour
	// longestToken is how long a token may live, whatever a signer asks for.
	longestToken = time.Hour
	// confirmDelay is how long after a loss of trust the current key is tried once more, before it is replaced.
	confirmDelay = 5 * time.Second
	// maxCertificates bounds a signer's certificates in the domain, which has room for 20 of all its systems together.
	maxCertificates = 3
)

// Key gives the key in a phase.
func (s Signer) Key(phase KeyPhase) (SigningKey, bool) {
	at := slices.IndexFunc(s.Keys, func(k SigningKey) bool { return k.Phase == phase })
	if at < 0 {
		return SigningKey{}, false
	}
	return s.Keys[at], true
}

// SignerStep is what the engine does next for a signer. The list is closed.
type SignerStep string

// The steps.
const (
	SignerRests SignerStep = ""
	MakeKey     SignerStep = "make_key"    // the certificate ends soon, or there is none
	ImportKey   SignerStep = "import_key"  // into the domain, by the directory's client
	TryKey      SignerStep = "try_key"     // does the domain trust the next one by now?
	DestroyKey  SignerStep = "destroy_key" // no token of a retired one lives any more
)

// SignerSteps lists every step.
func SignerSteps() []SignerStep { return []SignerStep{MakeKey, ImportKey, TryKey, DestroyKey} }

// Next is what the engine does next for the signer, and when; nothing, and a zero time, when it waits for a person.
func (s Signer) Next(now time.Time) (SignerStep, time.Time) {
	step, at := SignerRests, time.Time{}
	first := func(what SignerStep, when time.Time) {
		if what == TryKey && s.Health.NextTrial.Before(now.Add(keyRetry+clock.MaxStep)) {
			when = clock.Later(when, s.Health.NextTrial)
		}
		if when = clock.Later(when, time.Unix(0, 0)); step == SignerRests || when.Before(at) {
			step, at = what, when
		}
	}
	next, waits := s.Key(KeyNext)
	current, trusted := s.Key(KeyCurrent)
	switch {
	case !waits && !trusted:
		first(MakeKey, time.Time{})
	case !waits:
		first(MakeKey, current.NotAfter.Add(-s.RenewBefore))
		if s.Directory != "" && s.LostTrust() { // as after an old snapshot was restored
			first(s.regainTrust(current))
		}
	case s.Stale(next, now): // nobody imported it in all its life
		first(MakeKey, time.Time{})
	case s.Directory != "" && s.Configured() && !s.domainFull() && (!next.Imported || !next.Tried.IsZero()): // somebody may have taken it out again
		first(ImportKey, afterTry(next.ImportTried, now))
	}
	if trusted && s.Health.State == "" && s.Configured() { // it was changed
		first(TryKey, time.Time{})
	}
	switch {
	case !s.Configured():
	case waits:
		first(TryKey, afterTry(next.Tried, now))
	case trusted && (s.Health.State == SignerRefused || s.Health.State == SignerUnreachable): // no integration may ask for it
		first(TryKey, afterTry(clock.Later(current.Tried, s.Health.Since), now))
	}
	for _, k := range s.Keys {
		if k.Phase == KeyRetired {
			first(DestroyKey, s.retiredDue(k))
		}
	}
	return step, at
}

// LostTrust reports whether the domain refuses the client with an OAuth error. No other refusal is evidence against the key.
func (s Signer) LostTrust() bool {
	return s.Health.State == SignerRefused && s.Health.Refusal == oracle.ClientRefused
}

// regainTrust returns the step after a loss of trust: another trial of the current key, and then a new key, at most once a day.
func (s Signer) regainTrust(current SigningKey) (SignerStep, time.Time) {
	if !current.Tried.After(s.Health.Since) {
		return TryKey, s.Health.Since.Add(confirmDelay)
	}
	return MakeKey, current.Unplanned.Add(Day)
}

// domainFull reports whether the import of the next certificate must wait for the removal of an old one.
func (s Signer) domainFull() bool { return len(s.Keys) > maxCertificates }

// DestroyAt returns when a retired key is destroyed: after its last token, or at once (zero) if it is the oldest key and the
// import of the next certificate needs its place.
func (s Signer) DestroyAt(k SigningKey) time.Time {
	if oldest, _ := s.Key(KeyRetired); s.Directory != "" && s.domainFull() && oldest.Alias == k.Alias {
		return time.Time{}
	}
	return k.Over
}

// retiredDue is when a retired key is destroyed, and then when its certificate is taken out of the domain, or forgotten.
func (s Signer) retiredDue(k SigningKey) time.Time {
	switch {
	case !k.Destroyed:
		return s.DestroyAt(k)
	case s.Directory != "":
		return k.ImportTried.Add(keyRetry)
	}
	return k.Forgotten()
}

// retiredShown is for how long a person is asked to remove the certificate of a key that is no more.
const retiredShown = 30 * Day

// Forgotten is when nothing is known any more of a retired key.
func (k SigningKey) Forgotten() time.Time { return clock.Earlier(k.NotAfter, k.Over.Add(retiredShown)) }

// MayForget reports whether a destroyed key may be dropped although its certificate may still be in the domain. One that the
// directory imported counts towards maxCertificates until it is removed.
func (s Signer) MayForget(k SigningKey, now time.Time) bool {
	return (!k.Imported || s.Directory == "") && !k.Forgotten().After(now)
}

// Stale says whether a key that waits to be trusted ends too soon to be of use.
func (s Signer) Stale(next SigningKey, now time.Time) bool {
	return !now.Before(next.NotAfter.Add(-s.RenewBefore))
}

// afterTry is when something is tried again. What a clock wrote that was ahead holds nothing up.
func afterTry(tried, now time.Time) time.Time {
	if tried.IsZero() || tried.After(now.Add(clock.MaxStep)) {
		return time.Time{}
	}
	return tried.Add(keyRetry)
}

// Promoted is the signer when the domain has taken the next key: it is the current one, and the one before is kept until
// its last token has ended.
func (s Signer) Promoted(alias string, now time.Time) Signer {
	s.Keys = slices.Clone(s.Keys)
	for i, k := range s.Keys {
		switch {
		case k.Alias == alias:
			s.Keys[i].Phase, s.Keys[i].Tried = KeyCurrent, time.Time{}
			s.Keys[i].TrialError, s.Keys[i].DirectoryError = "", ""
		case k.Phase == KeyCurrent:
			s.Keys[i].Phase, s.Keys[i].Over = KeyRetired, now.Add(longestToken)
		}
	}
	return s
}

// Discarded is the signer without a key that was never trusted and may be known to others: nothing is got with it, and its certificate
// is to leave the domain, where somebody may have imported it.
func (s Signer) Discarded(alias string, now time.Time) Signer {
	s.Keys = slices.Clone(s.Keys)
	for i, k := range s.Keys {
		if k.Alias == alias && k.Phase == KeyNext {
			s.Keys[i].Phase, s.Keys[i].Over, s.Keys[i].Destroyed, s.Keys[i].ImportTried = KeyRetired, now, true, time.Time{}
		}
	}
	return s
}

// healthEveryHour keeps the date of the last success from costing a write with each token.
const healthEveryHour = time.Hour

// After returns the health after an answer that concerns the signer and not just one user, and reports whether the change is worth
// storing.
func (h SignerHealth) After(refusal oracle.Refusal, answer oracle.Answer, now time.Time) (next SignerHealth, worth bool) {
	next = h
	next.Throttled, next.NeedsUser, next.NextTrial = answer.Outcome == oracle.Throttled, false, time.Time{}
	next.State, next.Refusal, next.Detail = SignerOK, refusal, ""
	switch {
	case answer.Outcome == oracle.Rows:
		next.LastSuccess = now
	case refusal != oracle.NotRefused:
		next.State, next.Detail = SignerRefused, AnswerWords(answer)
	default:
		next.State, next.Detail = SignerUnreachable, AnswerWords(answer)
	}
	if next.State != h.State || h.Since.After(now) {
		next.Since = now
	}
	worth = next.State != h.State || next.Refusal != h.Refusal || next.LastSuccess.Sub(h.LastSuccess) >= healthEveryHour || now.Before(h.LastSuccess)
	return next, worth || h.NeedsUser || next.Throttled != h.Throttled
}

// State is how the signer is.
func (s Signer) State() SignerState {
	if _, trusted := s.Key(KeyCurrent); !trusted || s.Health.State == "" {
		return SignerUnproven
	}
	return s.Health.State
}

// CertificateEnds is when the certificate ends with which tokens are got; zero: there is none yet.
func (s Signer) CertificateEnds() time.Time {
	current, _ := s.Key(KeyCurrent)
	return current.NotAfter
}

// certificateGrace is how long after the next key was made its import is not called late: with a directory it takes a minute.
const certificateGrace = Day

// WarnFrom is from when on somebody should know that the certificate ends, because no next one is trusted yet.
func (s Signer) WarnFrom() time.Time {
	ends := s.CertificateEnds()
	if ends.IsZero() {
		return ends
	}
	return ends.Add(-s.RenewBefore).Add(min(certificateGrace, s.RenewBefore/2))
}

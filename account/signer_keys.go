package account

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// SignerState is the state of a signer's access to its identity domain.
type SignerState string

// The states of a signer.
const (
	SignerUnproven    SignerState = "unproven"    // the identity domain has accepted no key of the signer yet, or has not been asked since a change
	SignerOK          SignerState = "ok"          // the identity domain issues tokens
	SignerRefused     SignerState = "refused"     // the identity domain refused the key or the application
	SignerUnreachable SignerState = "unreachable" // the identity domain gave no usable response
)

// SignerStates lists every state.
func SignerStates() []SignerState {
	return []SignerState{SignerUnproven, SignerOK, SignerRefused, SignerUnreachable}
}

// SignerHealth summarizes the domain's recent responses.
type SignerHealth struct {
	State          SignerState         `json:"state,omitempty"`
	Since          time.Time           `json:"since,omitzero"`
	LastSuccess    time.Time           `json:"last_success,omitzero"`
	Refusal        oracle.TokenRefusal `json:"refusal,omitempty"`
	Detail         string              `json:"detail,omitempty"`
	TestedUsername string              `json:"named,omitempty"` // the user for whom a token was requested in the last key test
	// Throttled is set if State is SignerUnreachable because the identity domain keeps answering 429.
	Throttled bool `json:"throttled,omitempty"`
	// KeyTrialRetryAt is when to retry a key test that could not finish. KeyTrialLacksUser is set if there was no user to request a token for.
	KeyTrialRetryAt   time.Time `json:"next_trial,omitzero"`
	KeyTrialLacksUser bool      `json:"needs_user,omitempty"`
}

// KeyPhase is the stage of a signing key's life cycle.
type KeyPhase string

// The phases.
const (
	KeyNext    KeyPhase = "next"    // the domain does not trust it yet
	KeyCurrent KeyPhase = "current" // it signs token requests
	KeyRetired KeyPhase = "retired" // it was replaced, but its tokens may still be valid
)

// SigningKey holds the metadata of a private key.
type SigningKey struct {
	Alias    string    `json:"alias"` // the certificate's name, here and in Oracle
	Phase    KeyPhase  `json:"phase"`
	SHA256   string    `json:"sha256"` // the certificate's fingerprint
	NotAfter time.Time `json:"not_after"`
	// TrialFailedAt is when a test request signed with this key last failed. CertificateImported is set once the engine has imported the
	// certificate. ImportOrRemovalTriedAt is the time of the last attempt to import or remove the certificate.
	TrialFailedAt          time.Time `json:"tried,omitzero"`
	CertificateImported    bool      `json:"imported,omitempty"`
	ImportOrRemovalTriedAt time.Time `json:"import_tried,omitzero"`
	// LastTokenExpiry is when a retired key's last token expires. Destroyed is set once the private key is deleted and only the certificate
	// remains to be removed.
	LastTokenExpiry time.Time `json:"over,omitzero"`
	Destroyed       bool      `json:"destroyed,omitempty"`
	// TrialError is why the last test of the key failed. ImportOrRemovalError is why importing or removing its certificate last failed.
	TrialError           string `json:"trial_error,omitempty"`
	ImportOrRemovalError string `json:"directory_error,omitempty"`
	// CreatedEarlyAt is when this key was created ahead of schedule, because the domain had stopped trusting the previous key. It is zero
	// for all other keys.
	CreatedEarlyAt time.Time `json:"unplanned,omitzero"`
}

const (
	// keyRetryDelay is the delay before retrying an untrusted key or a refused token.
	keyRetryDelay = time.Hour
	// longestToken is the maximum lifetime of a token, regardless of token_ttl.
	longestToken = time.Hour
	// confirmDelay is the wait before retesting a current key that the domain has refused. If the test fails, the key is replaced.
	confirmDelay = 5 * time.Second
	// MaxCertificates limits one signer's certificates in the identity domain, whose limit of 20 is shared with other systems.
	MaxCertificates = 3
)

// Key returns the oldest key in a phase.
func (s Signer) Key(phase KeyPhase) (SigningKey, bool) {
	at := slices.IndexFunc(s.Keys, func(k SigningKey) bool { return k.Phase == phase })
	if at < 0 {
		return SigningKey{}, false
	}
	return s.Keys[at], true
}

// SignerStep is what the engine does next for a signer.
type SignerStep string

// The steps.
const (
	SignerIdle SignerStep = ""
	MakeKey    SignerStep = "make_key"    // the certificate expires soon, or there is none
	ImportKey  SignerStep = "import_key"  // import the next certificate through the directory
	TryKey     SignerStep = "try_key"     // test whether the domain trusts a key
	DestroyKey SignerStep = "destroy_key" // delete a retired key and remove its certificate
)

// SignerSteps lists every step.
func SignerSteps() []SignerStep { return []SignerStep{MakeKey, ImportKey, TryKey, DestroyKey} }

// A plannedSignerStep is a step with the time at which it is due. A zero time means at once.
type plannedSignerStep struct {
	step SignerStep
	at   time.Time
}

// NextStep returns the signer's next step and its time. Both are zero if an operator must act first.
func (s Signer) NextStep(now time.Time) (SignerStep, time.Time) {
	steps := slices.Concat(s.renewalSteps(now), s.trialSteps(now), s.cleanupSteps())
	if len(steps) == 0 {
		return SignerIdle, time.Time{}
	}

	// A key test that could not finish delays all key tests until KeyTrialRetryAt, unless that time is so far ahead that a
	// wrong clock must have written it.
	delaysTrials := s.Health.KeyTrialRetryAt.Before(now.Add(keyRetryDelay + clock.MaxStep))
	for i, p := range steps {
		if p.step == TryKey && delaysTrials {
			p.at = clock.Later(p.at, s.Health.KeyTrialRetryAt)
		}
		steps[i].at = clock.Later(p.at, time.Unix(0, 0)) // a zero time means at once here, but never to the caller
	}

	first := slices.MinFunc(steps, func(a, b plannedSignerStep) int { return a.at.Compare(b.at) })
	return first.step, first.at
}

// renewalSteps returns the steps that replace the current key, or create the first.
func (s Signer) renewalSteps(now time.Time) []plannedSignerStep {
	next, hasNext := s.Key(KeyNext)
	current, hasCurrent := s.Key(KeyCurrent)

	switch {
	case !hasNext && !hasCurrent:
		return []plannedSignerStep{{step: MakeKey}}

	case !hasNext:
		steps := []plannedSignerStep{{MakeKey, current.NotAfter.Add(-s.RenewBefore)}}
		if s.Directory != "" && s.LostTrust() { // trust is lost, for example, when Vault is restored from an old snapshot
			steps = append(steps, s.stepAfterKeyRefusal(current))
		}
		return steps

	case s.KeyExpiresTooSoon(next, now): // The next key's certificate was not imported in time.
		return []plannedSignerStep{{step: MakeKey}}

	case s.canImportCertificate() && (!next.CertificateImported || !next.TrialFailedAt.IsZero()):
		// Import again after a failed key test, in case the certificate was removed from the domain.
		return []plannedSignerStep{{ImportKey, keyRetryAt(next.ImportOrRemovalTriedAt, now)}}
	}
	return nil
}

// trialSteps returns the planned steps that test whether the identity domain trusts the signer's keys.
func (s Signer) trialSteps(now time.Time) []plannedSignerStep {
	if !s.Configured() {
		return nil
	}

	var steps []plannedSignerStep
	current, hasCurrent := s.Key(KeyCurrent)
	if hasCurrent && s.Health.State == "" { // a change of settings has cleared Health, so test the key again
		steps = append(steps, plannedSignerStep{step: TryKey})
	}
	if at := s.UnreachableFailures().confirmationRetryAt(); !at.IsZero() {
		steps = append(steps, plannedSignerStep{TryKey, at})
	}

	next, hasNext := s.Key(KeyNext)
	failing := s.Health.State == SignerRefused || s.Health.State == SignerUnreachable
	switch {
	case hasNext:
		steps = append(steps, plannedSignerStep{TryKey, keyRetryAt(next.TrialFailedAt, now)})
	case hasCurrent && failing: // Keep testing, since there may be no integration whose checks would notice a recovery.
		steps = append(steps, plannedSignerStep{TryKey, keyRetryAt(clock.Later(current.TrialFailedAt, s.Health.Since), now)})
	}
	return steps
}

// cleanupSteps returns a step for each retired key.
func (s Signer) cleanupSteps() []plannedSignerStep {
	var steps []plannedSignerStep
	for _, k := range s.Keys {
		if k.Phase == KeyRetired {
			steps = append(steps, plannedSignerStep{DestroyKey, s.nextKeyCleanupAt(k)})
		}
	}
	return steps
}

// LostTrust reports whether the identity domain seems to have stopped trusting the signer's key. The domain has no specific error for that
// case: it refuses the signer's OAuth client.
func (s Signer) LostTrust() bool {
	return s.Health.State == SignerRefused && s.Health.Refusal == oracle.ClientRefused
}

// stepAfterKeyRefusal returns the next step after the domain refuses the current key: retest the key, then replace it (at most once a day).
func (s Signer) stepAfterKeyRefusal(current SigningKey) plannedSignerStep {
	if !current.TrialFailedAt.After(s.Health.Since) {
		return plannedSignerStep{TryKey, s.Health.Since.Add(confirmDelay)}
	}
	return plannedSignerStep{MakeKey, current.CreatedEarlyAt.Add(Day)}
}

// CertificateLimitReached reports whether the import of the next certificate must wait for the removal of an old one.
func (s Signer) CertificateLimitReached() bool { return len(s.Keys) > MaxCertificates }

// DestroyAt returns when to destroy a retired key, which is normally when its last token expires. For the oldest retired key it
// returns zero, meaning at once, if the domain has no room for the next certificate.
func (s Signer) DestroyAt(k SigningKey) time.Time {
	if oldest, _ := s.Key(KeyRetired); s.Directory != "" && s.CertificateLimitReached() && oldest.Alias == k.Alias {
		return time.Time{}
	}
	return k.LastTokenExpiry
}

// nextKeyCleanupAt returns when the next cleanup step for a replaced key is due. First the private key is destroyed. Then the directory removes
// the certificate or, without a directory, the key's metadata is dropped.
func (s Signer) nextKeyCleanupAt(k SigningKey) time.Time {
	switch {
	case !k.Destroyed:
		return s.DestroyAt(k)
	case s.Directory != "":
		return k.ImportOrRemovalTriedAt.Add(keyRetryDelay)
	}
	return k.KeepMetadataUntil()
}

// removalReminderPeriod is how long the status asks operators to remove a destroyed key's certificate.
const removalReminderPeriod = 30 * Day

// KeepMetadataUntil returns when a retired key's metadata may be dropped.
func (k SigningKey) KeepMetadataUntil() time.Time {
	return clock.Earlier(k.NotAfter, k.LastTokenExpiry.Add(removalReminderPeriod))
}

// MayDropKeyMetadata reports whether a destroyed key's metadata may be dropped, although its certificate may still be in the identity
// domain. If the directory imported the certificate, the metadata stays until the certificate is removed, to count towards MaxCertificates.
func (s Signer) MayDropKeyMetadata(k SigningKey, now time.Time) bool {
	return (!k.CertificateImported || s.Directory == "") && !k.KeepMetadataUntil().After(now)
}

// KeyExpiresTooSoon reports whether the next key expires too soon to be useful.
func (s Signer) KeyExpiresTooSoon(next SigningKey, now time.Time) bool {
	return !now.Before(next.NotAfter.Add(-s.RenewBefore))
}

// keyRetryAt returns when to retry. It returns zero, meaning at once, if the time of the last attempt is zero or in the future.
func keyRetryAt(tried, now time.Time) time.Time {
	if tried.IsZero() || tried.After(now.Add(clock.MaxStep)) {
		return time.Time{}
	}
	return tried.Add(keyRetryDelay)
}

// canImportCertificate reports whether the engine can add a certificate to the identity domain by itself.
func (s Signer) canImportCertificate() bool {
	return s.Directory != "" && s.Configured() && !s.CertificateLimitReached()
}

// AfterKeyPromotion returns the signer with the given key as the current one. The old key is retired and kept until its last token expires.
func (s Signer) AfterKeyPromotion(alias string, now time.Time) Signer {
	s.Keys = slices.Clone(s.Keys)
	for i, k := range s.Keys {
		switch {
		case k.Alias == alias:
			s.Keys[i].Phase = KeyCurrent
			s.Keys[i].TrialFailedAt = time.Time{}
			s.Keys[i].TrialError = ""
			s.Keys[i].ImportOrRemovalError = ""
		case k.Phase == KeyCurrent:
			s.Keys[i].Phase = KeyRetired
			s.Keys[i].LastTokenExpiry = now.Add(longestToken)
		}
	}

	return s
}

// AfterKeyDiscard marks a new key (KeyNext) as retired and destroyed, because it may have leaked. The key's certificate is marked for removal,
// because it may already have been imported into the identity domain.
func (s Signer) AfterKeyDiscard(alias string, now time.Time) Signer {
	s.Keys = slices.Clone(s.Keys)
	for i, k := range s.Keys {
		if k.Alias == alias && k.Phase == KeyNext {
			s.Keys[i].Phase = KeyRetired
			s.Keys[i].LastTokenExpiry = now
			s.Keys[i].Destroyed = true
			s.Keys[i].ImportOrRemovalTriedAt = time.Time{}
		}
	}
	return s
}

// signerHealthInterval is how often the time of the last success is stored, to avoid a write per token.
const signerHealthInterval = time.Hour

// AfterTokenAnswer returns the health after the domain's answer, and reports whether the change is worth storing. The answer must concern
// the signer as a whole, not just one user.
func (h SignerHealth) AfterTokenAnswer(refusal oracle.TokenRefusal, answer oracle.Answer, now time.Time) (next SignerHealth, worthStoring bool) {
	next = h
	next.Throttled = answer.Outcome == oracle.Throttled
	next.KeyTrialLacksUser = false
	next.KeyTrialRetryAt = time.Time{}
	next.Refusal = refusal

	switch {
	case answer.Outcome == oracle.OK:
		next.State = SignerOK
		next.Detail = ""
		next.LastSuccess = now
	case refusal != oracle.NotRefused:
		next.State = SignerRefused
		next.Detail = AnswerText(answer)
	default:
		next.State = SignerUnreachable
		next.Detail = AnswerText(answer)
	}

	if next.State != h.State || h.Since.After(now) { // a future time comes from a clock that was ahead
		next.Since = now
	}

	// A later LastSuccess alone is stored only once in each signerHealthInterval.
	changed := next.State != h.State || next.Refusal != h.Refusal || next.Throttled != h.Throttled || h.KeyTrialLacksUser
	outdated := next.LastSuccess.Sub(h.LastSuccess) >= signerHealthInterval || now.Before(h.LastSuccess)
	return next, changed || outdated
}

// State returns the signer's state.
func (s Signer) State() SignerState {
	if _, trusted := s.Key(KeyCurrent); !trusted || s.Health.State == "" {
		return SignerUnproven
	}
	return s.Health.State
}

// CertificateEnds returns when the current certificate expires, or zero if there is none.
func (s Signer) CertificateEnds() time.Time {
	current, _ := s.Key(KeyCurrent)
	return current.NotAfter
}

// certificateGrace is the time allowed to import the next certificate before the status warns. A directory needs about a minute.
const certificateGrace = Day

// CertificateWarnFrom returns when the status starts to warn that the current certificate expires.
func (s Signer) CertificateWarnFrom() time.Time {
	ends := s.CertificateEnds()
	if ends.IsZero() {
		return ends
	}
	return ends.Add(-s.RenewBefore).Add(min(certificateGrace, s.RenewBefore/2))
}

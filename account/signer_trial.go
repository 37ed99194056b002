package account

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/oracle"
)

// KeyTokenRequestResult is the domain's answer to a token request that was signed with one key.
type KeyTokenRequestResult struct {
	Username            string
	Refusal             oracle.TokenRefusal
	Answer              oracle.Answer
	RefusalCausedByUser bool // the refusal is due to the user, so it does not indicate a problem with the key
}

// AfterRequests returns the signer updated with the results of token requests, and reports whether the change is worth storing. The results
// are indexed by key alias. If a request signed with the new key (KeyNext) succeeded, that key becomes current. If the request failed, the
// signer's health is affected only if there is no current key.
func (s Signer) AfterRequests(results map[string]KeyTokenRequestResult, now time.Time) (Signer, bool) {
	next, waits := s.Key(KeyNext)
	promoted := waits && results[next.Alias].Answer.Outcome == oracle.OK
	if promoted {
		s = s.AfterKeyPromotion(next.Alias, now)
	}

	key, trusted := s.Key(KeyCurrent)
	if !trusted {
		key = next
	}

	result, asked := results[key.Alias]
	if !asked {
		return s, false
	}

	// A refusal caused by the user says nothing about the key, but shows that the identity domain is reachable again.
	if result.RefusalCausedByUser && s.Health.State == SignerUnreachable {
		s.Health = SignerHealth{State: SignerOK, Since: now, LastSuccess: s.Health.LastSuccess}
		return s, true
	}
	if result.RefusalCausedByUser {
		return s, false
	}

	health, changed := s.Health.AfterTokenAnswer(result.Refusal, result.Answer, now)
	s.Health = health
	s.Health.TestedUsername = result.Username
	return s, changed || promoted
}

// AfterTrial returns the signer updated with the results of a test of its keys, which are indexed by key alias. Besides the changes of
// AfterRequests, it records when and why each key failed, to schedule the next test.
func (s Signer) AfterTrial(results map[string]KeyTokenRequestResult, now time.Time) Signer {
	s, _ = s.AfterRequests(results, now)
	s.Keys = slices.Clone(s.Keys)
	for i, k := range s.Keys {
		if result, asked := results[k.Alias]; asked && result.Answer.Outcome != oracle.OK {
			s.Keys[i].TrialFailedAt = now
			s.Keys[i].TrialError = AnswerText(result.Answer)
		}
	}
	return s
}

// WithTrialPostponed returns the signer with the test of its keys postponed by keyRetryDelay, because there is no user to request a token for.
func (s Signer) WithTrialPostponed(now time.Time) Signer {
	s.Health.KeyTrialLacksUser = true
	s.Health.KeyTrialRetryAt = now.Add(keyRetryDelay)
	return s
}

// WorkedRecently reports whether the signer got a token recently. If so, a refusal is more likely caused by the user than by the key.
func (h SignerHealth) WorkedRecently(now time.Time) bool {
	return h.State == SignerOK && now.Sub(h.LastSuccess) < 2*signerHealthInterval
}

package oracle

import (
	"maps"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/secret"
)

const (
	// policyReuseTime is how long a lookup with ReuseRecentPolicy may use an earlier read of a password policy.
	policyReuseTime = time.Minute
	// maxPolicies limits the password policies that are cached for one OAuth client. Most users of a domain share one policy.
	maxPolicies = 64
)

// A policyRead is an identity domain's answer to a request for one password policy. It is cached with the token that requested it, so another
// domain, client or secret never sees it.
type policyRead struct {
	rules  PasswordAndLockRules // zero if the domain denied the request
	sentAt time.Time            // from clock.Monotonic
}

func (r policyRead) isRecent(now time.Time) bool { return !isOver(r.sentAt.Add(policyReuseTime), now) }

// isLastingPolicyOutcome reports whether another request for the policy would get the same outcome: the policy itself, or a denial. A client
// without the app role gets a 401 or a 403. Other failures may pass, so they must not hide the policy from other users' lookups.
func isLastingPolicyOutcome(o Outcome) bool {
	return o == OK || o == Refused || o == NotFound || o.MayLackPrivilege()
}

// findPolicy returns the rules of the policy with this ID, if token has requested them within policyReuseTime.
func (t *directoryTokenCache) findPolicy(directory Directory, token secret.Value, id string, now time.Time) (PasswordAndLockRules, bool) {
	t.mu.Lock()
	defer t.mu.Unlock()

	slot := t.slot(directory)
	read, found := slot.policies[id]
	if !found || !slot.token.Equal(token) || !read.isRecent(now) {
		return PasswordAndLockRules{}, false
	}
	return read.rules, true
}

// keepPolicy caches a read of the policy with this ID, unless its token has been replaced or a later read is cached.
func (t *directoryTokenCache) keepPolicy(directory Directory, token secret.Value, id string, read policyRead) {
	t.mu.Lock()
	defer t.mu.Unlock()

	slot := t.slot(directory)
	earlier, found := slot.policies[id]
	if !slot.token.Equal(token) || earlier.sentAt.After(read.sentAt) {
		return
	}

	maps.DeleteFunc(slot.policies, func(_ string, other policyRead) bool { return !other.isRecent(read.sentAt) })
	if found || len(slot.policies) < maxPolicies {
		slot.policies[id] = read
	}
}

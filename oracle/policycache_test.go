package oracle

import (
	"fmt"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock/clocktest"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// A policyCacheFixture is a cache that holds the token of one directory.
type policyCacheFixture struct {
	cache     directoryTokenCache
	directory Directory
	token     secret.Value
}

func newPolicyCacheFixture() *policyCacheFixture {
	f := &policyCacheFixture{directory: Directory{Kind: IdentityDomain, Login: Login{Username: "client"}}}
	f.logIn("first")
	return f
}

func (f *policyCacheFixture) logIn(token string) {
	f.token = secret.New(token)
	f.cache.keep(f.directory, issuedToken{token: f.token, life: time.Hour})
}

func (f *policyCacheFixture) keep(id string, lockAfter int, sentAt time.Time) {
	f.cache.keepPolicy(f.directory, f.token, id, policyRead{rules: PasswordAndLockRules{LockAfter: &lockAfter}, sentAt: sentAt})
}

// lockAfter returns the limit of a cached policy, or 0 if none is cached.
func (f *policyCacheFixture) lockAfter(id string, now time.Time) int {
	rules, found := f.cache.findPolicy(f.directory, f.token, id, now)
	if !found {
		return 0
	}
	return *rules.LockAfter
}

func TestCachedPolicyEndsByWhicheverClockIsFirst(t *testing.T) {
	t.Parallel()
	f := newPolicyCacheFixture()
	sentAt := time.Now()
	f.keep("standard", 5, sentAt)

	for _, test := range []struct {
		age, step time.Duration
		want      int
	}{
		{age: time.Minute - 1, want: 5},
		{age: time.Minute},
		{age: time.Minute, step: -time.Hour},
		{age: time.Second, step: time.Hour},
	} {
		now := clocktest.Stepped(t, sentAt.Add(test.age), test.step)
		if got := f.lockAfter("standard", now); got != test.want {
			t.Errorf("after %v and a step of %v: got the limit %d, want %d", test.age, test.step, got, test.want)
		}
	}
}

func TestSlowPolicyReadDoesNotReplaceLaterOne(t *testing.T) {
	t.Parallel()
	f := newPolicyCacheFixture()
	now := time.Now()

	f.keep("standard", 3, now)
	f.keep("standard", 5, now.Add(-time.Second))

	if got := f.lockAfter("standard", now); got != 3 {
		t.Errorf("got the limit %d, want 3 from the later read", got)
	}
}

func TestCachedPolicyEndsWithItsToken(t *testing.T) {
	t.Parallel()
	f := newPolicyCacheFixture()
	now := time.Now()
	first := f.token
	f.keep("before", 5, now)

	f.logIn("second")
	f.cache.keepPolicy(f.directory, first, "late", policyRead{rules: PasswordAndLockRules{LockAfter: new(5)}, sentAt: now})
	f.keep("after", 3, now)

	for _, id := range []string{"before", "late"} {
		if got := f.lockAfter(id, now); got != 0 {
			t.Errorf("the second token got the policy %q of the first, want none", id)
		}
	}
	if _, found := f.cache.findPolicy(f.directory, first, "after", now); found {
		t.Error("the first token got a policy of the second, want none")
	}
}

func TestCachedPoliciesAreBounded(t *testing.T) {
	t.Parallel()
	f := newPolicyCacheFixture()
	now := time.Now()

	for n := range 2 * maxPolicies {
		f.keep(fmt.Sprint(n), 5, now)
	}
	if got := len(f.cache.slot(f.directory).policies); got != maxPolicies {
		t.Errorf("got %d cached policies, want %d", got, maxPolicies)
	}

	f.keep("0", 3, now)
	if got := f.lockAfter("0", now); got != 3 {
		t.Errorf("a full cache has the limit %d after another read, want 3", got)
	}

	later := now.Add(policyReuseTime)
	f.keep("new", 5, later)
	if got := f.lockAfter("new", later); got != 5 {
		t.Errorf("got the limit %d once the other policies are outdated, want 5", got)
	}
}

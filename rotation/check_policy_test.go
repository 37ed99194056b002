package rotation_test

import (
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// domainRequests returns the number of requests for one of the identity domain's resources.
func (f *fixture) domainRequests(resource string) int {
	return f.CountRequests(func(r oraclesim.Request) bool { return strings.HasPrefix(r.Path, "/admin/v1/"+resource) })
}

func TestScheduledCheckReusesPolicyForAMinute(t *testing.T) {
	t.Parallel()
	tokensOnly := func(f *fixture) {
		f.AddSigner(nil)
		f.Patch("integrations/gl", fields{"signer": "fin"})
		f.Patch("integrations/gl", fields{"password": nil, "replace_user": true})
	}

	type test struct {
		arrange step
		age     time.Duration // of the last read of the policy
		reads   int
	}
	each(t, map[string]test{
		"recent":              {age: time.Minute - time.Second},
		"old":                 {age: time.Minute, reads: 1},
		"tokens only, recent": {arrange: tokensOnly, age: time.Minute - time.Second},
		"tokens only, old":    {arrange: tokensOnly, age: time.Minute, reads: 1},
	}, func(t *testing.T, tt test) {
		runCheck(t, domain, func(t *testing.T, f *fixture) {
			if tt.arrange != nil {
				tt.arrange(f)
			}
			f.Put("config", fields{"lookup_period": 0})
			f.Advance(20 * time.Minute) // the check of gl becomes due

			// The write of another integration reads the policy.
			f.Put("integrations/ap", f.Fields(fields{"username": mounttest.StandbyUser, "password": mounttest.StandbyPassword, "directory": "idm"}))
			f.Advance(tt.age)
			f.pod.ResetLogs()
			f.Put("sweep", fields{"wait": 10})

			if got := f.domainRequests("Users"); got != 1 {
				t.Errorf("got %d lookups of the user, want 1", got)
			}
			if got := f.domainRequests("PasswordPolicies"); got != tt.reads {
				t.Errorf("got %d reads of the policy, want %d", got, tt.reads)
			}
			if seen := f.ledger(mounttest.User).Observation; seen.Status.Rules.LockAfter == nil || seen.RulesFromEarlierLookup {
				t.Errorf("got the observation %+v, want it to have the current policy", seen)
			}
		})
	})
}

func TestRequestsReadPolicyWithEachLookup(t *testing.T) {
	t.Parallel()
	each(t, map[string]step{
		"check":        func(f *fixture) { f.Check() },
		"forced check": func(f *fixture) { f.forceCheck() },
		"write":        func(f *fixture) { f.Patch("integrations/gl", fields{"modules": "AP,AR"}) },
		"rotation":     func(f *fixture) { f.Rotate() },
	}, func(t *testing.T, act step) {
		runCheck(t, domain, func(t *testing.T, f *fixture) {
			f.Put("integrations/ap", f.Fields(fields{"username": mounttest.StandbyUser, "password": mounttest.StandbyPassword, "directory": "idm"}))
			f.pod.ResetLogs()

			act(f)

			lookups, reads := f.domainRequests("Users"), f.domainRequests("PasswordPolicies")
			if lookups == 0 || reads != lookups {
				t.Errorf("got %d lookups and %d reads of the policy, want at least one lookup, and a read for each", lookups, reads)
			}
		})
	})
}

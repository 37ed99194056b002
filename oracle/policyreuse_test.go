package oracle_test

import (
	"fmt"
	"net/http"
	"path"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// startPolicyDomain serves a domain with the given handler for policies. The policy of a user is named by the user's first letter.
func startPolicyDomain(t *testing.T, policy http.HandlerFunc) pod {
	t.Helper()
	users := func(w http.ResponseWriter, r *http.Request) {
		name := strings.Split(r.URL.Query().Get("filter"), `"`)[1]
		user := domainUser("", "", `"applicablePasswordPolicy":{"value":"`+name[:1]+`"}`)
		okJSON(counted(strings.Replace(user, someone, name, 1)))(w, r)
	}
	return domain{token: okJSON(tokenAnswer), users: users, policy: policy}.start(t)
}

// locksAfter serves every policy with the limit of failed logins that the function returns for its ID.
func locksAfter(limit func(id string) int) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		id := path.Base(r.URL.Path)
		okJSON(fmt.Sprintf(`{"id":%q,"maxIncorrectAttempts":%d}`, id, limit(id)))(w, r)
	}
}

func reusingPolicy(p pod) oracle.Directory {
	directory := domainAt(p)
	directory.PolicyLookup = oracle.ReuseRecentPolicy
	directory.Endpoint.MaxRequestRetries = 0
	return directory
}

// lockLimit looks a user up, and returns the limit of failed logins in its policy, or 0 if that was not read.
func lockLimit(t *testing.T, c *oracle.Client, directory oracle.Directory, username string) int {
	t.Helper()
	look := c.LookUp(within(t, patience), directory, username)
	if look.Status.Found != oracle.Yes {
		t.Errorf("got %+v, want the user %s", look, username)
	}
	if look.Status.Rules.LockAfter == nil {
		return 0
	}
	return *look.Status.Rules.LockAfter
}

func countPolicyReads(p pod) (reads int) {
	for _, r := range p.requests() {
		if strings.HasPrefix(r.URL.Path, policyPlace) {
			reads++
		}
	}
	return reads
}

func TestConcurrentLookupsReuseTheirOwnPolicy(t *testing.T) {
	t.Parallel()
	limits := map[string]int{"a": 3, "b": 7}
	p := startPolicyDomain(t, locksAfter(func(id string) int { return limits[id] }))
	c := newClient(t)
	lockLimit(t, c, reusingPolicy(p), "a0")
	lockLimit(t, c, reusingPolicy(p), "b0")

	var running sync.WaitGroup
	for _, name := range []string{"a1", "b1", "a2", "b2"} {
		running.Go(func() {
			if got, want := lockLimit(t, c, reusingPolicy(p), name), limits[name[:1]]; got != want {
				t.Errorf("%s has the limit %d, want %d", name, got, want)
			}
		})
	}
	running.Wait()

	if got := countPolicyReads(p); got != 2 {
		t.Errorf("got %d reads of policies, want one for each of the two", got)
	}
}

// Every domain has a policy with the same ID, and these domains issue equal tokens too.
func TestChangedDirectoryReadsPolicyAgain(t *testing.T) {
	t.Parallel()
	var reads atomic.Int32
	policy := locksAfter(func(string) int { return int(reads.Add(1)) })
	p := startPolicyDomain(t, policy)
	other := startPolicyDomain(t, policy)

	for name, change := range map[string]func(*oracle.Client, *oracle.Directory){
		"another domain": func(_ *oracle.Client, d *oracle.Directory) { d.Endpoint = other.endpoint },
		"another client": func(_ *oracle.Client, d *oracle.Directory) { d.Login.Username = "other" },
		"another secret": func(_ *oracle.Client, d *oracle.Directory) { d.Login.Password = secret.New("changed") },
		"verified again": func(c *oracle.Client, d *oracle.Directory) { c.ForgetToken(*d) },
	} {
		c := newClient(t)
		directory := reusingPolicy(p)
		before := lockLimit(t, c, directory, "a0")

		change(c, &directory)
		if got := lockLimit(t, c, directory, "a0"); got != before+1 {
			t.Errorf("%s: got the limit %d, want %d from a new read", name, got, before+1)
		}
	}
}

func TestOrdinaryLookupRefreshesCachedPolicy(t *testing.T) {
	t.Parallel()
	var reads atomic.Int32
	p := startPolicyDomain(t, locksAfter(func(string) int { return int(reads.Add(1)) }))
	c := newClient(t)
	lockLimit(t, c, reusingPolicy(p), "a0")

	if got := lockLimit(t, c, domainAt(p), "a0"); got != 2 {
		t.Errorf("an ordinary lookup got the limit %d, want 2 from a new read", got)
	}
	if got := lockLimit(t, c, reusingPolicy(p), "a1"); got != 2 {
		t.Errorf("the next lookup got the limit %d, want 2 from the ordinary one", got)
	}
}

func TestOnlyDenialOfPolicyIsReused(t *testing.T) {
	t.Parallel()
	const denial = `{"schemas":["urn:ietf:params:scim:api:messages:2.0:Error"],"detail":"You are not authorized.","status":"403"}`
	for name, test := range map[string]struct {
		answer http.HandlerFunc
		reused bool
	}{
		"401":         {body(401, "application/json", `{}`), true},
		"403":         {body(403, "application/json", denial), true},
		"a plain 403": {body(403, "text/plain", "Forbidden"), true},
		"404":         {body(404, "application/json", `{}`), true},
		"429":         {body(429, "application/json", `{}`), false},
		"503":         {body(503, "application/json", `{}`), false},
		"a web page":  {body(200, "text/html", "<html>"), false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := startPolicyDomain(t, test.answer)
			c := newClient(t)
			lockLimit(t, c, reusingPolicy(p), "a0")
			before := countPolicyReads(p)

			if got := lockLimit(t, c, reusingPolicy(p), "a1"); got != 0 {
				t.Errorf("got the limit %d, want none", got)
			}
			if reused := countPolicyReads(p) == before; reused != test.reused {
				t.Errorf("the answer was reused: %v, want %v", reused, test.reused)
			}
		})
	}
}

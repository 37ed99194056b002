package oracle_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// search logs in to a domain that answers with users, and searches it.
func search(t *testing.T, users http.HandlerFunc, names ...string) (oracle.UserSearchResult, pod) {
	t.Helper()
	p := domain{token: okJSON(tokenAnswer), users: users}.start(t)
	client := newClient(t)
	client.LookUp(within(t, patience), domainAt(p), someone)
	found, hasToken := client.SearchByCachedToken(within(t, patience), domainAt(p), names)
	if !hasToken {
		t.Fatal("no token after a login")
	}
	return found, p
}

// foundIDs returns the ID of each user, "none" for one that does not exist, and "" for one of whom nothing is known.
func foundIDs(found oracle.UserSearchResult) []string {
	var ids []string
	for _, status := range found.Users {
		if status.Found == oracle.No {
			status.ID = "none"
		}
		ids = append(ids, status.ID)
	}
	return ids
}

func TestSearchAcceptsOnlyRequestedUsers(t *testing.T) {
	t.Parallel()
	const a, b, stranger = `{"userName":"a","id":"1"}`, `{"userName":"B","id":"2"}`, `{"userName":"C","id":"3"}`
	for name, test := range map[string]struct {
		names    []string
		response string
		want     []string // nil if the answer is not accepted
	}{
		"another order and case": {[]string{"A", "b"}, counted(b, a), []string{"1", "2"}},
		"one is left out":        {[]string{"A", "B"}, counted(b), []string{"", "2"}},
		"all are left out":       {[]string{"A", "B"}, counted(), []string{"", ""}},
		"one name is left out":   {[]string{"A"}, counted(), []string{"none"}},
		"a name is asked twice":  {[]string{"A", "B", "a"}, counted(a), []string{"1", "", "1"}},
		"a stranger":             {[]string{"A", "B"}, counted(a, stranger), nil},
		"a user without a name":  {[]string{"A", "B"}, counted(a, `{"id":"2"}`), nil},
		"a user twice":           {[]string{"A", "B"}, counted(a, a), nil},
		"too many":               {[]string{"A", "B"}, counted(a, b, stranger), nil},
		"a further page":         {[]string{"A", "B"}, `{"totalResults":2,"Resources":[` + a + `]}`, nil},
		"no count":               {[]string{"A", "B"}, `{"Resources":[` + a + `,` + b + `]}`, nil},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			found, _ := search(t, okJSON(test.response), test.names...)
			want := test.want
			if want == nil {
				want = make([]string, len(test.names))
			}

			if got := foundIDs(found); found.Answered() != (test.want != nil) || !slices.Equal(got, want) {
				t.Errorf("got %q with %+v, want %q", got, found.Answer, test.want)
			}
		})
	}
}

func TestSearchIsOneGetWithRoomForOneMoreUser(t *testing.T) {
	t.Parallel()
	_, p := search(t, okJSON(counted()), "A", "b c+d&e")
	lookUp, got := p.requests()[1], p.requests()[2]
	query := got.URL.Query()
	if got.Method != http.MethodGet || query.Get("filter") != `userName eq "A" or userName eq "b c+d&e"` || query.Get("count") != "3" {
		t.Errorf("got %s %v", got.Method, query)
	}
	if query.Get("attributes") != lookUp.URL.Query().Get("attributes") {
		t.Errorf("a search asks for other attributes than a lookup: %s", query.Get("attributes"))
	}
}

func TestSearchSendsNoNameThatCouldChangeTheFilter(t *testing.T) {
	t.Parallel()
	for _, name := range []string{`x" or userName pr or userName eq "y`, `x\`, "x\ny", ""} {
		found, p := search(t, okJSON(counted()), "A", name)
		if found.Answer.Delivery != oracle.NotSent || len(p.requests()) != 2 {
			t.Errorf("%q: %+v after %d requests", name, found.Answer, len(p.requests()))
		}
	}
}

func TestSearchKeepsURLUnderFourKilobytes(t *testing.T) {
	t.Parallel()
	for pattern, want := range map[string]int{
		"svc.oracle.integration.%d@example.com": 25,
		strings.Repeat("x", 74) + "%02d":        25,
		strings.Repeat("x", 75) + "%02d":        24,
		strings.Repeat("é", 100) + "%d":         3,
	} {
		var names []string
		for next := fmt.Sprintf(pattern, 0); oracle.FitsSearch(append(names, next)); next = fmt.Sprintf(pattern, len(names)) {
			names = append(names, next)
		}

		_, p := search(t, okJSON(counted()), names...)
		const longHost = "https://idcs-0123456789abcdef0123456789abcdef.identity.oraclecloud.com:443"
		if size := len(longHost + p.requests()[2].RequestURI); len(names) != want || size >= 4000 {
			t.Errorf("%d names in %d bytes, want %d names", len(names), size, want)
		}
	}
}

func TestSearchOnSimulator(t *testing.T) {
	t.Parallel()
	p, _, domain := startDirectories(t, oraclesim.Switches{})
	names := []string{"a or b", "O'Neil (x) & co+%20", "Müller", user, "NOBODY"}
	for _, name := range names[:3] {
		must(t, p.sim.Pod().AddUser(oraclesim.User{Name: name, Password: "Other-Horse-9"}))
	}
	must(t, p.sim.Pod().Lock(names[1]))

	client := newClient(t)
	if _, hasToken := client.SearchByCachedToken(within(t, patience), domain, names); hasToken || simRequests(p) != "" {
		t.Fatalf("a search without a token sent %q", simRequests(p))
	}
	client.LookUp(within(t, patience), domain, user)
	found, _ := client.SearchByCachedToken(within(t, patience), domain, names)
	for i, want := range []oracle.Tristate{oracle.No, oracle.Yes, oracle.No, oracle.No, oracle.NotKnown} {
		if got := found.Users[i].Locked; got != want {
			t.Errorf("%s is locked: %q, want %q", names[i], got, want)
		}
	}

	p.sim.Pod().Domain.RevokeTokens()
	p.sim.Pod().ResetLogs()
	for range 2 {
		if _, hasToken := client.SearchByCachedToken(within(t, patience), domain, names); hasToken || simRequests(p) != "Users" {
			t.Errorf("with a revoked token: %v after %q, want one request in all", hasToken, simRequests(p))
		}
	}
}

//go:build e2e

package agent_test

import (
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

// ask sends a GET with a Basic login to the proxy, and returns the HTTP status.
func (p *proxyProcess) ask(t *testing.T, path, username, password string) int {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, p.url+path, nil)
	e2etest.MustDo(t, err)
	request.SetBasicAuth(username, password)
	response, err := http.DefaultClient.Do(request)
	e2etest.MustDo(t, err)
	e2etest.MustDo(t, response.Body.Close())
	return response.StatusCode
}

// A connector that was configured once from connector/ keeps working after Oracle ends password logins. Only Vault's
// configuration changes.
func TestConnectorSurvivesEndOfPasswordLogins(t *testing.T) {
	t.Parallel()
	b := newBehindProxy(t)
	// The sweep would add its own requests to those that are counted below.
	b.Write("config", e2etest.Fields{"disable_automated_sweep": true}).Want(http.StatusNoContent)

	p := b.proxy("--login", "connector")
	b.Patch("integrations/gl", e2etest.Fields{"proxy_url": p.url}).Want(http.StatusOK)
	shown := b.Read("connector/gl").Want(http.StatusOK)
	server := shown.Text("oracle-financials-server-url")
	username := shown.Text("oracle-financials-username")
	password := shown.Text("oracle-financials-password")
	if server != p.url || b.pod.Pod().HasPassword(username, password) {
		t.Fatalf("connector/ shows %s and a password that opens Oracle", server)
	}
	connector := externalProgram{"a connector", []string{"python3", "pages.py"}, needsRequests, "30 items"}
	b.phases(func(t *testing.T) {
		before := len(b.pod.Pod().Requests())
		for _, wrong := range []string{"", b.old, password + "x"} {
			if status := p.ask(t, "/fscmRestApi/resources", username, wrong); status != http.StatusUnauthorized {
				t.Errorf("a wrong password is answered with %d", status)
			}
		}
		if reached := len(b.pod.Pod().Requests()) - before; reached != 0 {
			t.Errorf("%d requests with a wrong password reached Oracle", reached)
		}

		connector.run(t, server, username, password, "connector")
		b.wantOnce(t, "connector", 5)
	})
}

// The proxy passes a redirect to another host on to the program, and the other host gets no credentials.
func TestRedirectTargetGetsNoCredentials(t *testing.T) {
	t.Parallel()
	b := newBehindProxy(t)
	p := b.proxy()
	b.endPasswordLogins()
	if status := p.ask(t, "/fscmRestApi/resources", e2etest.User, b.old); status != http.StatusOK { // make the proxy cache a token that could leak
		t.Errorf("with a token the proxy answers %d", status)
	}

	var mu sync.Mutex
	var arrived []string
	elsewhere := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		arrived = append(arrived, r.URL.Path+" "+r.Header.Get("Authorization"))
	}))
	t.Cleanup(elsewhere.Close)

	e2etest.Inject(t, b.pod, oraclesim.Fault{Kind: oraclesim.FaultRedirect, Path: "/away", Location: elsewhere.URL + "/there"})
	follows := externalProgram{"curl", []string{"curl", "--silent", "--fail", "--location", "--user", e2etest.User + ":" + b.old}, "command -v curl", ""}
	follows.run(t, p.url+"/away")
	mu.Lock()
	defer mu.Unlock()

	if len(arrived) != 1 || arrived[0] != "/there " {
		t.Errorf("at the other host arrived %q", arrived)
	}
}

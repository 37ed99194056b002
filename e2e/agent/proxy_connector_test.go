//go:build e2e

package agent_test

import (
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"

	"vault-plugin-secrets-oracle-financials/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
)

// ask sends a GET to the proxy with a user name and a password, and gives the answer's status.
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

// A connector that was configured once, by what connector/ shows, goes on when passwords end: Vault alone moves it.
func TestAConnectorIsMovedByVault(t *testing.T) {
	t.Parallel()
	b := newBehindProxy(t)
	p := b.proxy("--login", "connector")
	b.Patch("integrations/gl", e2etest.Fields{"proxy_url": p.url}).Want(http.StatusOK)
	shown := b.Read("connector/gl").Want(http.StatusOK)
	server, username, password := shown.Text("oracle-financials-server-url"), shown.Text("oracle-financials-username"), shown.Text("oracle-financials-password")
	if server != p.url || b.pod.Pod().HasPassword(username, password) {
		t.Fatalf("connector/ shows %s and a password that opens Oracle", server)
	}
	connector := stranger{"a connector", []string{"python3", "pages.py"}, needsRequests, "30 items"}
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

// A redirect to another host is the program's to follow, and what opens Oracle does not go there.
func TestNoAccessFollowsARedirect(t *testing.T) {
	t.Parallel()
	b := newBehindProxy(t)
	p := b.proxy()
	b.passwordsEnd()
	if status := p.ask(t, "/fscmRestApi/resources", e2etest.User, b.old); status != http.StatusOK { // so that the proxy has a token to lose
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
	follows := stranger{"curl", []string{"curl", "--silent", "--fail", "--location", "--user", e2etest.User + ":" + b.old}, "command -v curl", ""}
	follows.run(t, p.url+"/away")
	mu.Lock()
	defer mu.Unlock()
	if len(arrived) != 1 || arrived[0] != "/there " {
		t.Errorf("at the other host arrived %q", arrived)
	}
}

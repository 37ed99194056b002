package mounttest

import (
	"crypto/tls"
	"crypto/x509"
	"net/http"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// Users returns the integration user, its standby, and the pod's administrator.
func Users() []oraclesim.User {
	return []oraclesim.User{
		{Name: User, Password: Password},
		{Name: StandbyUser, Password: StandbyPassword},
		{Name: AdminUser, Password: AdminSecret, IdentityAdmin: true},
	}
}

// NewPod starts a pod on the in-memory network, with an identity domain that has the client ClientID.
func NewPod(t *testing.T, switches oraclesim.Switches, users ...oraclesim.User) *oraclesim.Server {
	t.Helper()
	return startPod(t, oraclesim.Config{InMemory: true, Switches: switches, Users: users})
}

// NewTLSPod is like NewPod, but the pod listens on sockets. It is for tests of certificates, which the in-memory network does not check,
// and for those with a second pod. It does not work in fake time.
func NewTLSPod(t *testing.T, users ...oraclesim.User) *oraclesim.Server {
	t.Helper()
	return startPod(t, oraclesim.Config{Users: users})
}

// Alias returns another URL of the same pod or domain.
func Alias(url string) string { return strings.Replace(url, "localhost", "127.0.0.1", 1) }

func startPod(t *testing.T, config oraclesim.Config) *oraclesim.Server {
	t.Helper()
	config.Domain = true
	config.Clients = []oraclesim.Client{{ID: ClientID, Secret: ClientKey}}
	sim, err := oraclesim.Start(config)
	Must(t, err)
	t.Cleanup(sim.Close)
	return sim
}

// HTTPClient returns a client with which another program reaches sim.
func HTTPClient(sim *oraclesim.Server) *http.Client {
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(sim.CACertPEM())
	return &http.Client{Transport: &http.Transport{
		DialTLSContext: sim.Dialer(), TLSClientConfig: &tls.Config{RootCAs: roots}, DisableKeepAlives: true,
	}}
}

// PodRequest sends a request to the pod as another client would, and returns its HTTP status.
func (m *Mount) PodRequest(method, path, name, secret, body string) int {
	m.T.Helper()
	req, err := http.NewRequestWithContext(m.T.Context(), method, m.Sim.URL()+path, strings.NewReader(body))
	Must(m.T, err)
	req.SetBasicAuth(name, secret)
	req.Header.Set("Content-Type", "application/json")
	answer, err := HTTPClient(m.Sim).Do(req)
	Must(m.T, err)
	Must(m.T, answer.Body.Close())
	return answer.StatusCode
}

// SetPasswordAsAdmin sets a user's password over SCIM, as the pod's administrator.
func (m *Mount) SetPasswordAsAdmin(name, secret string) {
	m.T.Helper()
	state, err := m.Sim.Pod().State(name)
	Must(m.T, err)
	body := `{"schemas":["urn:scim:schemas:core:2.0:User"],"password":"` + secret + `"}`
	if status := m.PodRequest(http.MethodPatch, "/hcmRestApi/scim/Users/"+state.ID, AdminUser, AdminSecret, body); status != http.StatusOK {
		m.T.Fatalf("setting a password over SCIM answers %d", status)
	}
}

// FailLogins makes n logins with a wrong password, as another client would.
func (m *Mount) FailLogins(name string, n int) {
	m.T.Helper()
	for range n {
		if status := m.PodRequest("GET", "/fscmRestApi/resources/11.13.18.05/ledgersLOV", name, "Foreign-Horse-1", ""); status != 401 {
			m.T.Fatalf("somebody else's login answers %d", status)
		}
	}
}

// CountRequests counts the matching requests that reached the pod or the identity domain.
func (m *Mount) CountRequests(matches func(oraclesim.Request) bool) int {
	n := 0
	for _, request := range m.Sim.Pod().Requests() {
		if matches(request) {
			n++
		}
	}
	return n
}

// Logins returns the number of User's logins since the pod's logs were last reset.
func (m *Mount) Logins() int { return len(m.Sim.Pod().Logins(User)) }

// ChangePassword sets User's password in Oracle, without telling the engine.
func (m *Mount) ChangePassword(password string) {
	m.T.Helper()
	Must(m.T, m.Sim.Pod().SetPassword(User, password))
}

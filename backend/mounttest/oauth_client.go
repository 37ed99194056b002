package mounttest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// The credentials of an integration with a client secret. The signer of SignerFields may serve its user.
const (
	OAuthID     = "API_CLIENT"
	OAuthSecret = "idcscs-first-0a1b"
)

// AddOAuthClient adds an application with a secret to the identity domain, and a user of the same name to the pod.
func (m *Mount) AddOAuthClient(id, secret string) {
	m.T.Helper()
	Must(m.T, m.Sim.Pod().Domain.AddApplication(oraclesim.Application{ID: id, Secret: secret}))
	Must(m.T, m.Sim.Pod().AddUser(oraclesim.User{Name: id, Password: "Unknown-Horse-4"}))
}

// OAuthFields returns the fields of an integration with a client secret, overridden by more.
func (m *Mount) OAuthFields(more map[string]any) map[string]any {
	return Merge(map[string]any{
		"server_url":    m.Sim.URL(),
		"ca_cert":       string(m.Sim.CACertPEM()),
		"modules":       "GL",
		"client_id":     OAuthID,
		"client_secret": OAuthSecret,
		"token_url":     m.Sim.DomainURL(),
		"scope":         m.Sim.Pod().Domain.FusionScope(),
	}, more)
}

// OracleAccepts calls the pod as an application would with the data of creds/ or token/, and reports whether that worked.
func (m *Mount) OracleAccepts(data map[string]any) bool {
	m.T.Helper()
	const ledgers = "/fscmRestApi/resources/11.13.18.05/ledgersLOV"
	text := func(field string) string { return fmt.Sprint(data[field]) }
	if data["password"] != nil {
		return m.PodRequest(http.MethodGet, ledgers, text("username"), text("password"), "") == http.StatusOK
	}

	token := text("token")
	if data["client_secret"] != nil {
		token = m.requestToken(text("token_url"), text("client_id"), text("client_secret"), text("scope"))
	}
	if token == "" {
		return false
	}

	req, err := http.NewRequestWithContext(m.T.Context(), http.MethodGet, m.Sim.URL()+ledgers, nil)
	Must(m.T, err)
	req.Header.Set("Authorization", "Bearer "+token)
	answer, err := HTTPClient(m.Sim).Do(req)
	Must(m.T, err)
	Must(m.T, answer.Body.Close())
	return answer.StatusCode == http.StatusOK
}

// requestToken returns a client's token, or "" if the domain issues none.
func (m *Mount) requestToken(tokenURL, id, secret, scope string) string {
	m.T.Helper()
	form := url.Values{"grant_type": {"client_credentials"}, "scope": {scope}}
	req, err := http.NewRequestWithContext(m.T.Context(), http.MethodPost, tokenURL, strings.NewReader(form.Encode()))
	Must(m.T, err)
	req.SetBasicAuth(id, secret)
	req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	answer, err := HTTPClient(m.Sim).Do(req)
	Must(m.T, err)
	defer answer.Body.Close()

	var issued struct {
		Token string `json:"access_token"`
	}
	Must(m.T, json.NewDecoder(answer.Body).Decode(&issued))
	return issued.Token
}

//go:build sim

package installation_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"
)

// A clientLogin holds what a connector needs to request its own tokens, as creds/ returns it.
type clientLogin struct {
	ID       string `json:"client_id"`
	Secret   string `json:"client_secret"`
	TokenURL string `json:"token_url"`
	Scope    string `json:"scope"`
}

// addConnector adds an application that requests a token for each call. That of gl reads creds/, and that of ap keeps a copy.
func (w *world) addConnector(name string) {
	app := &application{name: name, path: "secret"}
	if name == "ap" {
		app.clientCopy = new(w.clients[name].noted)
	}

	app.call = func() error {
		login, err := w.loginOf(app)
		if err != nil {
			return err
		}
		token, err := w.requestToken(login)
		if err != nil {
			return err
		}
		return getLedgers(w.http, w.podURL, "Bearer "+token)
	}
	w.apps = append(w.apps, app)
}

// loginOf returns what a connector would send to the identity domain.
func (w *world) loginOf(app *application) (login clientLogin, err error) {
	if app.clientCopy != nil {
		return *app.clientCopy, nil
	}
	answer, err := w.vault.Request(w.t.Context(), read, "creds/"+app.name, nil)
	if err == nil {
		w.decode(answer, &login)
	}
	return login, err
}

func (w *world) requestToken(login clientLogin) (string, error) {
	form := url.Values{"grant_type": {"client_credentials"}, "scope": {login.Scope}}
	request, err := http.NewRequest(http.MethodPost, login.TokenURL, strings.NewReader(form.Encode()))
	w.must(err)
	request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	request.SetBasicAuth(login.ID, login.Secret)

	response, err := w.http.Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()

	var answer struct {
		Token string `json:"access_token"`
	}
	if json.NewDecoder(response.Body).Decode(&answer) != nil || answer.Token == "" {
		return "", fmt.Errorf("no token from the domain, status %d", response.StatusCode)
	}
	return answer.Token, nil
}

// hasValidSecret reports whether the application is a connector that would send its client's current secret. It sends nothing.
func (w *world) hasValidSecret(app *application) bool {
	if app.path != "secret" {
		return false
	}
	login, err := w.loginOf(app)
	return err == nil && login.Secret == w.clients[app.name].valid
}

// proxyLogin returns the Authorization header for the login that connector/ shows.
func (w *world) proxyLogin(name string) string {
	answer, err := w.vault.Request(w.t.Context(), read, "connector/"+name, nil)
	w.must(err)
	return basic(answer.Data["oracle-financials-username"].(string), answer.Data["oracle-financials-password"].(string))
}

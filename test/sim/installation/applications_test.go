//go:build sim

package installation_test

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/hashicorp/go-hclog"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/proxy"
	"vault-plugin-secrets-oracle-financials/client"
	"vault-plugin-secrets-oracle-financials/internal/memnet"
)

const ledgers = "/fscmRestApi/resources/latest/ledgersLOV?limit=1"

// An application reads ledgers from the pod. The simulation judges the engine by whether that works.
type application struct {
	name, path string // path is creds for a password, token, or secret for a client secret
	call       func() error
	copy       credential   // what an application sends if it does not read Vault
	clientCopy *clientLogin // the same for a connector with a client secret
	entered    time.Time    // when a person last entered a password in copy
	stopped    func() bool  // reports whether a person keeps it stopped; nil while it runs
}

func (w *world) addApplication(name, path string) {
	app := &application{name: name, path: path}
	app.call = func() error { return w.callDirectly(app) }

	switch {
	case w.application == "copy":
		app.copy = credential{Username: usersOf(name)[0], Password: firstPassword}
	case w.application == "client":
		c, err := client.New(client.Options{Vault: w.vault.API.Logical(), Path: mountPath + "/" + path + "/" + name, Base: w.http.Transport})
		w.must(err)
		app.call = func() error { return getLedgers(c.HTTP(), w.podURL, "") }

	case w.application == "proxy" && (path == "token" || !w.hasSigner()): // a proxy prefers tokens
		settings, login := config.Proxy{Mount: mountPath, Integration: name}, ""
		if w.access == "moving" { // the connector's login is entered once
			settings.Login, login = config.LoginConnector, w.proxyLogin(name)
		}

		transport := proxy.NewTransport(nil)
		transport.DialTLSContext = w.dial
		p, err := proxy.New(proxy.Options{
			Config:    settings,
			Vault:     w.vault.API.Logical(),
			Transport: transport,
			Log:       hclog.NewNullLogger(),
		})
		w.must(err)
		server, program := memnet.Serve(p), *w.http
		w.t.Cleanup(server.Close)
		program.Transport = &http.Transport{DialContext: server.Dial, DisableKeepAlives: true}
		app.call = func() error { return getLedgers(&program, "http://localhost", login) }
	}

	w.apps = append(w.apps, app)
}

// callDirectly plays an ordinary application. It sends its own copy of the password, or whatever Vault gives it, and does not learn
// from a refusal.
func (w *world) callDirectly(app *application) error {
	c := app.copy
	if w.application != "copy" {
		secret, err := w.vault.Request(w.t.Context(), read, app.path+"/"+app.name, nil)
		if err != nil {
			return err
		}
		if token, ok := secret.Data["token"].(string); ok {
			return getLedgers(w.http, w.podURL, "Bearer "+token)
		}
		w.decode(secret, &c)
	}
	return w.logIn(c)
}

// logIn reads ledgers as a program without any lockout guard. The product is not blamed for a lock to which such a program has added a
// failed login before anybody acted on its advice; see actOnAdvice.
func (w *world) logIn(c credential) error {
	w.wantNoLocks()
	err := getLedgers(w.http, w.podURL, basic(c.Username, c.Password))
	state, _ := w.pod.State(c.Username)
	w.unguardedFailure[c.Username] = err != nil && state.FailedInARow > 0
	w.wantNoLocks()
	return err
}

func basic(user, password string) string {
	return "Basic " + base64.StdEncoding.EncodeToString([]byte(user+":"+password))
}

func getLedgers(c *http.Client, server, authorization string) error {
	request, _ := http.NewRequest(http.MethodGet, server+ledgers, nil)
	request.Header.Set("Authorization", authorization)
	response, err := c.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()

	var page struct{ Items []json.RawMessage }
	body, _ := io.ReadAll(io.LimitReader(response.Body, 64<<10))
	if response.StatusCode != http.StatusOK || json.Unmarshal(body, &page) != nil || len(page.Items) == 0 {
		return fmt.Errorf("status %d %.150s", response.StatusCode, body)
	}
	return nil
}

// failure returns the errors of an integration's applications.
func (w *world) failure(name string) (all error) {
	for _, app := range w.apps {
		if app.name != name {
			continue
		}
		if app.stopped != nil && app.stopped() {
			all = errors.Join(all, fmt.Errorf("%s/%s is stopped", app.path, name))
			continue
		}

		app.stopped = nil
		if err := app.call(); err != nil {
			all = errors.Join(all, fmt.Errorf("%s/%s: %.250s", app.path, name, strings.Join(strings.Fields(err.Error()), " ")))
		}
	}

	if all == nil {
		for _, user := range usersOf(name) {
			delete(w.advised, user)
		}
	}
	return all
}

//go:build sim

package installation_test

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/proxy"
	"vault-plugin-secrets-oracle-financials/client"
	"vault-plugin-secrets-oracle-financials/internal/memnet"
)

const ledgers = "/fscmRestApi/resources/latest/ledgersLOV?limit=1"

// An application reads ledgers from the pod. The simulation judges the engine by whether that works.
type application struct {
	name, path string // path is creds or token
	call       func() error
}

func (w *world) ReadWithContext(ctx context.Context, path string) (*api.Secret, error) {
	return w.ReadWithDataWithContext(ctx, path, nil)
}

func (w *world) ReadWithDataWithContext(ctx context.Context, path string, arguments map[string][]string) (*api.Secret, error) {
	data := fields{}
	for name, values := range arguments {
		data[name] = values[0]
	}
	return w.request(ctx, read, strings.TrimPrefix(path, "m/"), data)
}

func (w *world) addApplication(name, path string) {
	app := &application{name, path, func() error { return w.callDirectly(path + "/" + name) }}
	switch {
	case w.application == "client":
		c, err := client.New(client.Options{Vault: w, Path: path + "/" + name, Base: w.http.Transport})
		w.must(err)
		app.call = func() error { return getLedgers(c.HTTP(), w.podURL, "") }
	case w.application == "proxy" && (path == "token" || w.access == "password"): // a proxy prefers tokens
		transport := proxy.NewTransport(nil)
		transport.DialTLSContext = w.dial
		p, err := proxy.New(proxy.Options{Config: config.Proxy{Mount: "m", Name: name}, Vault: w, Transport: transport, Log: hclog.NewNullLogger()})
		w.must(err)
		server, program := memnet.Serve(p), *w.http
		w.t.Cleanup(server.Close)
		program.Transport = &http.Transport{DialContext: server.Dial, DisableKeepAlives: true}
		app.call = func() error { return getLedgers(&program, "http://localhost", "") }
	}
	w.apps = append(w.apps, app)
}

// callDirectly reads Vault before each request. It skips a login that the pod would count as failed, so that only the product can
// cause a lock.
func (w *world) callDirectly(path string) error {
	secret, err := w.ReadWithContext(w.t.Context(), path)
	if err != nil {
		return err
	}
	if token, ok := secret.Data["token"].(string); ok {
		return getLedgers(w.http, w.podURL, "Bearer "+token)
	}
	user, password := secret.Data["username"].(string), secret.Data["password"].(string)
	s, _ := w.pod.State(user)
	if !w.pod.HasPassword(user, password) || s.Expired || s.Disabled || s.Locked || s.MustChange || !s.APILockedUntil.IsZero() ||
		!s.PasswordTakenFrom.IsZero() || w.pod.Switches().PasswordLoginsEnded {
		return errors.New("the pod refuses the password")
	}
	return getLedgers(w.http, w.podURL, basic(user, password))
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
		if err := app.call(); err != nil {
			all = errors.Join(all, fmt.Errorf("%s/%s: %.250s", app.path, name, strings.Join(strings.Fields(err.Error()), " ")))
		}
	}
	return all
}

package receiver_test

import (
	"context"
	"encoding/base64"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"path"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

const canary = "canary"

// echo returns a handler that answers with status and repeats the whole request.
func echo(status int) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		w.WriteHeader(status)
		fmt.Fprintf(w, "%s %v %s", r.URL, r.Header, body)
	}
}

// canarySettings returns settings in which every secret contains the canary.
func canarySettings(t *testing.T, kind config.ReceiverType, address string) config.Receiver {
	t.Helper()
	cfg := settings(t, kind, address)
	if kind != config.ReceiverPagerDuty {
		cfg.URL, cfg.URLFile = "", file(t, address)
	}
	if kind == config.ReceiverWebhook {
		cfg.SecretFile = file(t, "canary-of-a-secret-that-signs\nwhsec_Y2FuYXJ5Y2FuYXJ5Y2FuYXJ5Y2FuYXJ5\n")
	}

	if kind == config.ReceiverPagerDuty {
		cfg.RoutingKeyFile = file(t, "canary-key-0123456789abcdef01234")
	}
	return cfg
}

// Each type of receiver fails in every way.
func TestErrorsContainNoSecret(t *testing.T) {
	t.Parallel()
	const hidden = "/services/canary-in-path/x%2Fcanary?sig=canary%20of%20query&user=canary"
	drop := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }))
	t.Cleanup(drop.Close)
	elsewhere := httptest.NewServer(http.RedirectHandler("https://example.com/canary", http.StatusTemporaryRedirect))
	t.Cleanup(elsewhere.Close)
	secure := httptest.NewUnstartedServer(echo(200))
	secure.Config.ErrorLog = log.New(io.Discard, "", 0) // it would log each failed handshake
	secure.StartTLS()
	t.Cleanup(secure.Close)

	notHTTP := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		connection, _, _ := http.NewResponseController(w).Hijack()
		fmt.Fprint(connection, "HTTP/1.1 canary says no HTTP\r\n\r\n")
		connection.Close()
	}))
	t.Cleanup(notHTTP.Close)

	var echoes [3]*httptest.Server
	for i, status := range []int{400, 404, 503} {
		echoes[i] = httptest.NewServer(echo(status))
		t.Cleanup(echoes[i].Close)
	}

	addresses := map[string]string{
		"dropped": drop.URL, "redirected": elsewhere.URL, "not trusted": secure.URL,
		"http where https is said": strings.Replace(drop.URL, "http:", "https:", 1),
		"no HTTP":                  notHTTP.URL, "echoed with 400": echoes[0].URL, "echoed with 404": echoes[1].URL, "echoed with 503": echoes[2].URL,
		"nobody listens": "http://127.0.0.1:1", "no such host": "https://name.invalid", "with a password": "http://user:canary@127.0.0.1:1",
		"no address": "canary", "a scheme nobody speaks": "canary://127.0.0.1",
		"a broken one": "http://127.0.0.1:canary", "two lines": "https://127.0.0.1/\ncanary",
		"control characters": "https://127.0.0.1/\x01canary",
	}

	for _, kind := range httpTypes() {
		for name, address := range addresses {
			if kind == config.ReceiverPagerDuty && strings.Contains(address, canary) {
				continue // its address is no secret
			}

			t.Run(fmt.Sprintf("%s, %s", kind, name), func(t *testing.T) {
				t.Parallel()
				cfg := canarySettings(t, kind, address+hidden)
				if kind == config.ReceiverPagerDuty {
					cfg.URL = address
				}

				to := newReceiver(t, cfg, nil)
				err := to.Send(t.Context(), locked())
				if err == nil {
					t.Fatal("nothing failed")
				}

				text := fmt.Sprintf("%v %+v %#v %v %+v", err, err, err, to, to)
				if strings.Contains(strings.ToLower(text), canary) {
					t.Error(text)
				}
				if !strings.Contains(err.Error(), "notify the receiver ops: ") {
					t.Errorf("which receiver? %v", err)
				}
			})
		}
	}
}

// The response repeats only one part of the secret URL.
func TestErrorsContainNoPartOfURL(t *testing.T) {
	t.Parallel()
	for name, part := range map[string]func(*http.Request) string{
		"the path":               func(r *http.Request) string { return r.URL.Path },
		"it as it was sent":      func(r *http.Request) string { return path.Base(r.URL.EscapedPath()) },
		"its last part":          func(r *http.Request) string { return path.Base(r.URL.Path) },
		"a value":                func(r *http.Request) string { return r.URL.Query().Get("sig") },
		"a value as it was sent": func(r *http.Request) string { return r.URL.RawQuery },
		"a password": func(r *http.Request) string {
			_, password, _ := r.BasicAuth()
			return password
		},
		"in capitals": func(r *http.Request) string { return strings.ToUpper(r.URL.Path) },
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			w.WriteHeader(http.StatusNotFound)
			fmt.Fprintf(w, "nothing is at %s", part(r))
		}))
		t.Cleanup(server.Close)

		cfg := settings(t, config.ReceiverSlack, strings.Replace(server.URL, "://", "://user:word-canary@", 1)+"/services/T0/a%20canary?sig=b%20canary")
		err := newReceiver(t, cfg, nil).Send(t.Context(), locked())
		if err == nil || strings.Contains(strings.ToLower(err.Error()), canary) || !strings.Contains(err.Error(), "404") {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestErrorsContainNoLoginOfURL(t *testing.T) {
	t.Parallel()
	for _, login := range []string{"user:word-canary", "user:w%2Frd-canary", "token-canary", "token-canary:"} {
		for _, form := range []string{"header", "plain"} {
			var repeated string
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				user, password, _ := r.BasicAuth()
				repeated = user + ":" + password
				if form == "header" {
					repeated = strings.TrimRight(r.Header.Get("Authorization"), "=")
				}
				http.Error(w, "invalid credentials: "+repeated, http.StatusUnauthorized)
			}))

			cfg := canarySettings(t, config.ReceiverAlertmanager, strings.Replace(server.URL, "://", "://"+login+"@", 1))
			err := newReceiver(t, cfg, nil).Send(t.Context(), locked())
			server.Close()
			if err == nil || strings.Contains(err.Error(), repeated) || !strings.Contains(err.Error(), "401") {
				t.Errorf("%s, %s: %v", login, form, err)
			}
		}
	}
}

func TestErrorsContainNoLoginOfNetworkProxy(t *testing.T) {
	t.Parallel()
	login := base64.RawStdEncoding.EncodeToString([]byte("user:canary"))
	to := withHandler(t, config.ReceiverAlertmanager, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "Proxy-Authorization: Basic "+login+"=", http.StatusBadRequest)
	}))

	if err := to.Send(t.Context(), locked()); err == nil || strings.Contains(err.Error(), login) || !strings.Contains(err.Error(), "400") {
		t.Error(err)
	}
}

func TestTimeoutAndCancellationAreReported(t *testing.T) {
	t.Parallel()
	release := make(chan struct{})
	slow := http.HandlerFunc(func(http.ResponseWriter, *http.Request) { <-release })

	to := withHandler(t, config.ReceiverSlack, slow)
	t.Cleanup(func() { close(release) })
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if err := to.Send(ctx, locked()); err == nil || !strings.Contains(err.Error(), "did not respond in time") {
		t.Errorf("%v", err)
	}

	ctx, cancel = context.WithCancel(t.Context())
	cancel()
	if err := to.Send(ctx, locked()); err == nil || !strings.Contains(err.Error(), "cancelled") {
		t.Errorf("%v", err)
	}
	if got := receiver.NewClient().Timeout; got != receiver.Timeout {
		t.Errorf("a message may take %s", got)
	}
}

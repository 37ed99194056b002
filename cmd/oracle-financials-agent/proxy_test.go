package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/test/testenv"
)

// busyVault is a transport to a Vault with one integration, which has a password and a login for its proxy.
type busyVault struct {
	loginAt  time.Time     // a quota refuses logins before this time
	interval time.Duration // a quota allows one request to the mount in this time
	lag      time.Duration // how long a new token is unknown, as at a standby node

	mu                  sync.Mutex
	issuedAt, allowedAt time.Time
}

func (v *busyVault) RoundTrip(r *http.Request) (*http.Response, error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	status, body := v.answer(r.URL.Path, time.Now())

	w := httptest.NewRecorder()
	w.WriteHeader(status)
	_, _ = w.WriteString(body)
	response := w.Result()
	response.Request = r
	return response, nil
}

func (v *busyVault) answer(path string, now time.Time) (status int, body string) {
	isLogin := strings.HasSuffix(path, "/login")
	switch {
	case isLogin && now.Before(v.loginAt), !isLogin && now.Before(v.allowedAt):
		return http.StatusTooManyRequests, `{"errors":["rate limit quota exceeded"]}`
	case isLogin:
		v.issuedAt = now
		return http.StatusOK, `{"auth":{"client_token":"hvs.new"}}`
	case now.Sub(v.issuedAt) < v.lag:
		return http.StatusForbidden, `{"errors":["permission denied"]}`
	}

	v.allowedAt = now.Add(v.interval)
	switch path {
	case "/v1/oracle-financials/creds/gl":
		return http.StatusOK, `{"data":{"username":"GL","password":"Horse-1","server_url":"https://pod.example.com",
			"rest_api_url":"https://pod.example.com/fscmRestApi/resources/latest","credential_version":1,"ttl":60,"timeout":30,
			"retry_attempts":0,"modules":["GL"],"last_vault_rotation":"2000-01-01T00:00:00Z"}}`
	case "/v1/oracle-financials/connector/gl":
		return http.StatusOK, `{"data":{"oracle-financials-username":"gl","oracle-financials-password":"Horse-2"}}`
	}
	return http.StatusNotFound, `{"errors":[]}`
}

// writerFunc is an io.Writer that calls itself with each text.
type writerFunc func(text string)

func (f writerFunc) Write(p []byte) (int, error) {
	f(string(p))
	return len(p), nil
}

// startProxy runs the command until it serves or fails, and reports which. Call it inside synctest.Test.
func startProxy(t *testing.T, vault *busyVault, flags ...string) (serves bool, log string) {
	t.Helper()
	secretID, config := filepath.Join(t.TempDir(), "secret-id"), filepath.Join(t.TempDir(), "agent.yaml")
	for path, text := range map[string]string{
		secretID: "secret-id",
		config:   fmt.Sprintf("vault:\n  auth: {method: approle, role_id: proxy, secret_id_file: %q}\n", secretID),
	} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	// Time stands still while a real socket waits for connections, so the proxy is stopped as soon as it has started.
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	stderr := writerFunc(func(text string) {
		log += text
		if strings.Contains(text, "the proxy is listening") {
			serves = true
			stop()
		}
	})

	socket := "unix:" + filepath.Join(testenv.SocketDir(t), "proxy")
	args := []string{"proxy", "gl", "--login", "connector", "--listen", socket, "--config", config, "--address", "http://vault.test"}
	code := run(ctx, append(args, flags...), process{
		environ: func(string) string { return "" },
		in:      os.Stdin,
		out:     io.Discard,
		err:     stderr,
		wrap:    func(http.RoundTripper) http.RoundTripper { return vault },
	})
	time.Sleep(time.Hour) // lets reads that are still waiting end
	return serves && code == 0, log
}

func TestProxyWaitsForVaultAtItsStart(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		login, mount, interval, lag time.Duration
		timeout                     string
		serves                      bool
	}{
		"a quota on the login":            {login: 40 * time.Second, serves: true},
		"a quota on the mount":            {mount: 40 * time.Second, serves: true},
		"a quota of a single request":     {interval: 2 * time.Second, serves: true},
		"a standby node":                  {lag: time.Second, serves: true},
		"a long quota on the login":       {login: 3 * time.Minute},
		"a long quota on the mount":       {mount: 3 * time.Minute},
		"a long quota and a long timeout": {login: 2 * time.Minute, mount: 4 * time.Minute, timeout: "5m", serves: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			now := time.Now()
			vault := &busyVault{loginAt: now.Add(test.login), allowedAt: now.Add(test.mount), interval: test.interval, lag: test.lag}
			var flags []string
			if test.timeout != "" {
				flags = []string{"--timeout", test.timeout}
			}

			serves, log := startProxy(t, vault, flags...)

			if serves != test.serves || (!serves && !strings.Contains(log, "--timeout")) {
				t.Errorf("%s: serves = %t, want %t, and advice on the quota after a failure:\n%s", name, serves, test.serves, log)
			}
		})
	}
}

package client_test

import (
	"context"
	"errors"
	"io"
	"maps"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/client"
)

const (
	server    = "https://pod.example.com"
	credsPath = "oracle-financials/creds/gl"
	canary    = "Canary-9Zq!"
)

// passwordVault is a fake Vault that serves creds/ and counts the reads. It takes no query parameters.
type passwordVault struct {
	mu          sync.Mutex
	data        map[string]any
	err         error
	delay       time.Duration
	reads       int
	inFlight    int
	maxInFlight int
}

// credential returns a response of creds/. Each version has its own password.
func credential(version int) map[string]any {
	return map[string]any{
		"server_url": server, "rest_api_url": server + "/fscmRestApi/resources/latest/", "username": "API", "password": password(version),
		"timeout": 30, "retry_attempts": 3, "modules": []any{"GL"}, "credential_version": version,
		"last_vault_rotation": time.Date(2026, 1, 1, version, 0, 0, 0, time.UTC).Format(time.RFC3339), "ttl": 300,
	}
}

func password(version int) string { return canary + strings.Repeat("x", version) }

func newPasswordVault(version int) *passwordVault { return &passwordVault{data: credential(version)} }

// serve replaces the credential with the given version, and overrides the fields in other.
func (v *passwordVault) serve(version int, other map[string]any) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.data, v.err = credential(version), nil
	maps.Copy(v.data, other)
}

func (v *passwordVault) fail(err error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.err = err
}

func (v *passwordVault) count() int {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.reads
}

func (v *passwordVault) ReadWithContext(ctx context.Context, path string) (*api.Secret, error) {
	v.mu.Lock()
	v.reads++
	v.inFlight++
	v.maxInFlight = max(v.maxInFlight, v.inFlight)
	data, err, delay := maps.Clone(v.data), v.err, v.delay
	v.mu.Unlock()
	defer func() {
		v.mu.Lock()
		defer v.mu.Unlock()
		v.inFlight--
	}()

	if path != credsPath {
		return nil, errors.New("the path is " + path)
	}

	select {
	case <-time.After(delay):
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}

	if err != nil || data == nil {
		return nil, err
	}
	return &api.Secret{Data: data}, nil
}

// passwordPod is a fake Oracle that accepts one password and records the logins.
type passwordPod struct {
	mu           sync.Mutex
	live         string // the accepted password; empty to refuse all
	delay        time.Duration
	status       int // the status for an accepted login; 0 means 200
	seen         []string
	refused      map[string]int
	inFlight     int
	maxInFlight  int
	bodies       []string
	closedBodies int
}

func newPasswordPod(version int) *passwordPod {
	return &passwordPod{live: password(version), refused: map[string]int{}}
}

func (o *passwordPod) set(live string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.live = live
}

func (o *passwordPod) RoundTrip(r *http.Request) (*http.Response, error) {
	_, given, _ := r.BasicAuth()
	var sent []byte
	if r.Body != nil {
		sent, _ = io.ReadAll(r.Body)
		_ = r.Body.Close()
	}
	o.mu.Lock()
	o.inFlight++
	o.maxInFlight = max(o.maxInFlight, o.inFlight)
	o.seen, o.bodies = append(o.seen, given), append(o.bodies, string(sent))
	status := max(o.status, http.StatusOK)
	if given != o.live {
		status = http.StatusUnauthorized
		o.refused[given]++
	}
	o.mu.Unlock()
	defer func() {
		o.mu.Lock()
		defer o.mu.Unlock()
		o.inFlight--
	}()

	select {
	case <-time.After(o.delay):
	case <-r.Context().Done():
		return nil, r.Context().Err()
	}

	return &http.Response{
		StatusCode: status, Header: http.Header{"Location": {server + "/login"}}, Request: r,
		Body: &trackedBody{Reader: strings.NewReader(`{"items": []}`), of: o},
	}, nil
}

// trackedBody is a response body that counts its calls of Close.
type trackedBody struct {
	io.Reader
	of *passwordPod
}

func (a *trackedBody) Close() error {
	a.of.mu.Lock()
	defer a.of.mu.Unlock()
	a.of.closedBodies++
	return nil
}

// logins returns the versions of the passwords that were sent, in order.
func (o *passwordPod) logins() []int {
	o.mu.Lock()
	defer o.mu.Unlock()
	var versions []int
	for _, given := range o.seen {
		versions = append(versions, len(given)-len(canary))
	}
	return versions
}

func newClient(t *testing.T, v client.Vault, o http.RoundTripper, change func(*client.Options)) *client.Client {
	t.Helper()
	options := client.Options{Vault: v, Path: credsPath, Base: o}
	if change != nil {
		change(&options)
	}
	c, err := client.New(options)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// get sends a GET and returns the status, or 0 and an error.
func get(t *testing.T, c *client.Client, address string) (int, error) {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, address, nil)
	if err != nil {
		t.Fatal(err)
	}
	response, err := c.HTTP().Do(request)
	if err != nil {
		return 0, err
	}
	_ = response.Body.Close()
	return response.StatusCode, nil
}

func wantStatus(t *testing.T, c *client.Client, want int) {
	t.Helper()
	if got, err := get(t, c, server+"/x"); got != want {
		t.Errorf("status %d (%v), want %d", got, err, want)
	}
}

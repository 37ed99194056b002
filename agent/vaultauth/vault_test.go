package vaultauth_test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/vaultauth"
)

// lease is a token of the fake.
type lease struct {
	created, end time.Time
	renewable    bool
	noLookup     bool // its policies deny lookup-self
}

// fakeVault is an http.RoundTripper that serves the paths a session uses. It needs no network, so it works in fake time.
type fakeVault struct {
	mu         sync.Mutex
	down       bool // connections are refused
	hangs      bool // requests are never answered
	sealed     bool
	unaudited  bool   // no audit device works, so every request gets a 500
	loginError string // if set, logins fail with this message
	denies     bool   // the engine's paths answer 403
	noLookup   bool   // new tokens may not call lookup-self
	batch      bool   // new tokens cannot be renewed
	echo       bool   // errors repeat the whole request
	ttl, max   time.Duration
	lag        time.Duration // how long a new token is unknown, as at a standby node

	secretID  string
	lockout   lockout
	wrappings map[string]string // secret IDs by wrapping token; each can be unwrapped once
	tokens    map[string]*lease
	issued    int
	seen      []request
}

// lockout models Vault's user lockout with its default settings.
type lockout struct {
	inARow, most, all int
	last              time.Time
}

func (l *lockout) locked(now time.Time) bool {
	return l.inARow >= 5 && now.Sub(l.last) < 15*time.Minute
}

func (l *lockout) refuse(now time.Time) {
	if now.Sub(l.last) > 15*time.Minute {
		l.inARow = 0
	}
	l.inARow, l.last = l.inARow+1, now
	l.most, l.all = max(l.most, l.inARow), l.all+1
}

// request is a request that the fake received.
type request struct {
	at     time.Time
	path   string
	header http.Header
	body   map[string]any
	raw    string
}

func newFakeVault() *fakeVault {
	return &fakeVault{ttl: time.Hour, max: 4 * time.Hour, secretID: "secret-id-1", wrappings: map[string]string{}, tokens: map[string]*lease{}}
}

// set changes the fake under its lock.
func (v *fakeVault) set(change func(*fakeVault)) {
	v.mu.Lock()
	defer v.mu.Unlock()
	change(v)
}

// addToken adds a token that was issued outside the session.
func (v *fakeVault) addToken(token string, ttl time.Duration, renewable bool) {
	v.set(func(v *fakeVault) {
		now := time.Now()
		v.tokens[token] = &lease{created: now, end: now.Add(ttl), renewable: renewable}
	})
}

// count returns the number of requests whose path ends with suffix.
func (v *fakeVault) count(suffix string) int {
	v.mu.Lock()
	defer v.mu.Unlock()
	n := 0
	for _, request := range v.seen {
		if strings.HasSuffix(request.path, suffix) {
			n++
		}
	}
	return n
}

// last returns the last request whose path ends with suffix.
func (v *fakeVault) last(t *testing.T, suffix string) request {
	t.Helper()
	v.mu.Lock()
	defer v.mu.Unlock()
	for n := len(v.seen) - 1; n >= 0; n-- {
		if strings.HasSuffix(v.seen[n].path, suffix) {
			return v.seen[n]
		}
	}
	t.Fatalf("nothing was asked at %s", suffix)
	return request{}
}

// RoundTrip implements http.RoundTripper.
func (v *fakeVault) RoundTrip(r *http.Request) (*http.Response, error) {
	req := request{at: time.Now(), path: r.URL.Path, header: r.Header.Clone()}
	if r.Body != nil {
		raw, err := io.ReadAll(r.Body)
		if err != nil {
			return nil, err
		}
		req.raw = string(raw)
		_ = json.Unmarshal(raw, &req.body)
	}

	v.mu.Lock()
	defer v.mu.Unlock()
	v.seen = append(v.seen, req)

	switch {
	case v.down:
		return nil, &net.OpError{Op: "dial", Net: "tcp", Err: errors.New("connection refused")}

	case v.hangs:
		v.mu.Unlock()
		<-r.Context().Done()
		v.mu.Lock()
		return nil, r.Context().Err()

	case v.sealed:
		return v.answer(r, req, 503, "Vault is sealed"), nil
	case v.unaudited:
		return v.answer(r, req, 500, "internal error"), nil
	}

	return v.route(r, req), nil
}

func (v *fakeVault) route(r *http.Request, req request) *http.Response {
	token := r.Header.Get("X-Vault-Token")
	held := v.tokens[token]
	if held != nil && (!req.at.Before(held.end) || req.at.Sub(held.created) < v.lag) {
		held = nil
	}

	path := strings.TrimPrefix(r.URL.Path, "/v1/")
	switch {
	case path == "sys/wrapping/unwrap":
		wrapping, _ := req.body["token"].(string)
		wrapping = cmp.Or(wrapping, token)
		secretID, found := v.wrappings[wrapping]
		if !found {
			return v.answer(r, req, 400, "wrapping token is not valid or does not exist")
		}
		delete(v.wrappings, wrapping)
		return v.answer(r, req, 200, map[string]any{"data": map[string]any{"secret_id": secretID}})

	case strings.HasSuffix(path, "/login"):
		return v.login(r, req)
	case held == nil:
		return v.answer(r, req, 403, "2 errors occurred:\n\t* permission denied\n\t* invalid token\n\n")
	case path == "auth/token/lookup-self" && !held.noLookup:
		return v.answer(r, req, 200, map[string]any{"data": map[string]any{
			"id": token, "ttl": seconds(held.end.Sub(req.at)), "renewable": held.renewable,
		}})

	case path == "auth/token/renew-self" && held.renewable:
		held.end = req.at.Add(min(v.ttl, held.created.Add(v.max).Sub(req.at)))
		return v.answer(r, req, 200, map[string]any{"auth": map[string]any{
			"client_token": token, "renewable": true, "lease_duration": seconds(held.end.Sub(req.at)),
		}})

	case path == "auth/token/revoke-self":
		delete(v.tokens, token)
		return v.answer(r, req, 204, map[string]any{})
	case strings.HasPrefix(path, "auth/"), v.denies:
		return v.answer(r, req, 403, "1 error occurred:\n\t* permission denied\n\n")
	}

	return v.answer(r, req, 200, map[string]any{"data": map[string]any{"revision": "A-1"}})
}

func (v *fakeVault) login(r *http.Request, req request) *http.Response {
	if sent, approle := req.body["secret_id"]; approle {
		switch {
		case v.lockout.locked(req.at):
			return v.answer(r, req, 403, "permission denied")
		case sent != v.secretID:
			v.lockout.refuse(req.at)
			return v.answer(r, req, 400, "invalid role or secret ID")
		case v.loginError == "":
			v.lockout.inARow = 0
		}
	}

	if v.loginError != "" {
		return v.answer(r, req, 400, v.loginError)
	}
	v.issued++
	token := fmt.Sprintf("hvs.canary-%d", v.issued)
	v.tokens[token] = &lease{created: req.at, end: req.at.Add(v.ttl), renewable: !v.batch, noLookup: v.noLookup}
	return v.answer(r, req, 200, map[string]any{"auth": map[string]any{
		"client_token": token, "renewable": !v.batch, "lease_duration": seconds(v.ttl),
	}})
}

// answer returns a response with a JSON body. A string is sent as Vault's error message.
func (v *fakeVault) answer(r *http.Request, req request, status int, body any) *http.Response {
	if words, failed := body.(string); failed {
		if v.echo {
			words += " of " + req.raw + fmt.Sprint(req.header)
		}
		body = map[string]any{"errors": []string{words}}
	}

	raw, err := json.Marshal(body)
	if err != nil {
		panic(err)
	}
	return &http.Response{
		StatusCode: status, Status: http.StatusText(status), Proto: "HTTP/1.1", ProtoMajor: 1, ProtoMinor: 1,
		Header: http.Header{"Content-Type": {"application/json"}}, Body: io.NopCloser(bytes.NewReader(raw)), Request: r,
	}
}

func seconds(d time.Duration) int { return int(d / time.Second) }

// logBuffer collects a log.
type logBuffer struct {
	mu   sync.Mutex
	text strings.Builder
}

// Write implements io.Writer.
func (j *logBuffer) Write(line []byte) (int, error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.text.Write(line)
}

func (j *logBuffer) String() string {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.text.String()
}

// count returns how often words occurs in the log.
func (j *logBuffer) count(words string) int { return strings.Count(j.String(), words) }

func (j *logBuffer) logger() hclog.Logger {
	return hclog.New(&hclog.LoggerOptions{Level: hclog.Trace, Output: j, DisableTime: true})
}

// newSession returns a session that talks to the fake, and its log.
func newSession(t *testing.T, v *fakeVault, auth config.Auth) (*vaultauth.Session, *logBuffer) {
	t.Helper()
	log := &logBuffer{}
	session, err := vaultauth.NewWithFake(config.Vault{Address: "http://vault.test", Auth: auth}, log.logger(), v)
	if err != nil {
		t.Fatal(err)
	}
	return session, log
}

// readReport reads a path of the engine and reports a 403 to the session, as the daemon does.
func readReport(t *testing.T, session *vaultauth.Session) error {
	t.Helper()
	client, err := session.Client()
	if err != nil {
		return err
	}
	_, err = client.Logical().ReadWithContext(t.Context(), "oracle-financials/report")
	if err != nil && strings.Contains(err.Error(), "Code: 403") {
		session.ReportForbidden()
	}
	return err
}

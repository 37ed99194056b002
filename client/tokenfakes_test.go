package client_test

import (
	"context"
	"fmt"
	"io"
	"maps"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/client"
)

const (
	tokenPath = "oracle-financials/token/gl"
	tokenLife = 15 * time.Minute
)

// tokenVault is a fake Vault that serves token/. It caches one token, and issues the next when less than min_ttl is left.
type tokenVault struct {
	mu          sync.Mutex
	number      int // number of the cached token
	ends        []time.Time
	down        bool // the identity domain is down, so the cached token is served until it expires
	err         error
	nothing     bool // the path does not exist
	delay       time.Duration
	other       map[string]any // overrides fields of the response
	reads       int
	inFlight    int
	maxInFlight int
	fresh       int // reads with the largest min_ttl, which forces a new token
}

func (s *tokenVault) set(change func(*tokenVault)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	change(s)
}

func (s *tokenVault) count() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.reads
}

// ReadWithContext implements client.Vault.
func (s *tokenVault) ReadWithContext(ctx context.Context, path string) (*api.Secret, error) {
	return s.ReadWithDataWithContext(ctx, path, nil)
}

// ReadWithDataWithContext is the optional method of Vault's client that sends query parameters.
func (s *tokenVault) ReadWithDataWithContext(ctx context.Context, path string, arguments map[string][]string) (*api.Secret, error) {
	s.mu.Lock()
	s.reads++
	s.inFlight++
	s.maxInFlight = max(s.maxInFlight, s.inFlight)

	delay := s.delay
	s.mu.Unlock()
	defer s.set(func(s *tokenVault) { s.inFlight-- })
	select {
	case <-time.After(delay):
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	if path != tokenPath {
		return nil, fmt.Errorf("the path is %s", path)
	}
	if s.err != nil || s.nothing {
		return nil, s.err
	}
	return s.serve(arguments["min_ttl"])
}

func (s *tokenVault) serve(asked []string) (*api.Secret, error) {
	minTTL := 60
	if len(asked) == 1 {
		var err error
		if minTTL, err = strconv.Atoi(asked[0]); err != nil || minTTL > 3600 {
			return nil, fmt.Errorf("min_ttl is %q", asked)
		}
	}

	if minTTL == 3600 {
		s.fresh++
	}
	if !s.down && (s.number == 0 || time.Until(s.ends[s.number-1]) < time.Duration(minTTL)*time.Second) {
		s.number++
		s.ends = append(s.ends, time.Now().Add(tokenLife))
	}

	left := time.Until(s.ends[s.number-1])
	if left <= 0 {
		return nil, fmt.Errorf("the identity domain is away")
	}

	data := map[string]any{
		"token": token(s.number), "token_type": "Bearer", "expires_time": s.ends[s.number-1].UTC().Format(time.RFC3339),
		"ttl": max(1, int((left * 2 / 3).Seconds())), "rotation_period": int(tokenLife.Seconds()), "username": "API",
		"server_url": server, "rest_api_url": server + "/fscmRestApi/resources/latest/", "timeout": 30, "retry_attempts": 3,
		"modules": []any{"GL"},
	}

	maps.Copy(data, s.other)
	return &api.Secret{Data: data}, nil
}

func token(number int) string { return canary + strconv.Itoa(number) }

// tokenPod is a fake Oracle that refuses expired tokens, and those that the test selects.
type tokenPod struct {
	of          *tokenVault
	mu          sync.Mutex
	refuses     func(token int, path string) bool // optional
	delay       time.Duration
	seen        []int // numbers of the tokens
	expired     int   // requests with an expired token
	other       int   // requests with anything but a token
	inFlight    int
	maxInFlight int
}

func (g *tokenPod) set(change func(*tokenPod)) {
	g.mu.Lock()
	defer g.mu.Unlock()
	change(g)
}

func (g *tokenPod) sent() []int {
	g.mu.Lock()
	defer g.mu.Unlock()
	return append([]int{}, g.seen...)
}

// RoundTrip implements http.RoundTripper.
func (g *tokenPod) RoundTrip(r *http.Request) (*http.Response, error) {
	status := g.authenticate(r)
	defer g.set(func(g *tokenPod) { g.inFlight-- })
	select {
	case <-time.After(g.delay):
	case <-r.Context().Done():
		return nil, r.Context().Err()
	}
	return &http.Response{StatusCode: status, Header: http.Header{}, Request: r, Body: io.NopCloser(strings.NewReader(`{"items": []}`))}, nil
}

func (g *tokenPod) authenticate(r *http.Request) int {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.inFlight++
	g.maxInFlight = max(g.maxInFlight, g.inFlight)
	number, err := strconv.Atoi(strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer "+canary))
	if err != nil {
		g.other++
		return http.StatusUnauthorized
	}
	g.seen = append(g.seen, number)
	g.of.mu.Lock()
	defer g.of.mu.Unlock()
	if !time.Now().Before(g.of.ends[number-1]) {
		g.expired++
		return http.StatusUnauthorized
	}

	if g.refuses != nil && g.refuses(number, r.URL.Path) {
		return http.StatusUnauthorized
	}
	return http.StatusOK
}

func newTokenClient(t *testing.T, change func(*client.Options)) (*client.Client, *tokenVault, *tokenPod) {
	t.Helper()
	s := &tokenVault{}
	g := &tokenPod{of: s}
	c := newClient(t, s, g, func(options *client.Options) {
		options.Path = tokenPath
		if change != nil {
			change(options)
		}
	})
	return c, s, g
}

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
	"vault-plugin-secrets-oracle-financials/internal/clock/clocktest"
)

const (
	tokenPlace = "oracle-financials/token/gl"
	tokenLife  = 15 * time.Minute
)

// signer is Vault with access by tokens: it keeps one, and gets the next when that lives shorter than asked.
type signer struct {
	mu       sync.Mutex
	number   int // of the token that is kept
	ends     []time.Time
	down     bool // the identity domain: the kept one is served while it lives
	err      error
	nothing  bool // there is nothing at the path
	delay    time.Duration
	other    map[string]any // fields of the answer
	reads    int
	together int
	most     int
	fresh    int // readings that asked for the longest life
}

func (s *signer) set(change func(*signer)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	change(s)
}

func (s *signer) count() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.reads
}

// ReadWithContext implements client.Vault.
func (s *signer) ReadWithContext(ctx context.Context, path string) (*api.Secret, error) {
	return s.ReadWithDataWithContext(ctx, path, nil)
}

// ReadWithDataWithContext is what Vault's own client has besides.
func (s *signer) ReadWithDataWithContext(ctx context.Context, path string, arguments map[string][]string) (*api.Secret, error) {
	s.mu.Lock()
	s.reads++
	s.together++
	s.most = max(s.most, s.together)
	delay := s.delay
	s.mu.Unlock()
	defer s.set(func(s *signer) { s.together-- })
	select {
	case <-clocktest.After(delay):
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if path != tokenPlace {
		return nil, fmt.Errorf("the path is %s", path)
	}
	if s.err != nil || s.nothing {
		return nil, s.err
	}
	return s.serve(arguments["min_ttl"])
}

func (s *signer) serve(asked []string) (*api.Secret, error) {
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

// gate is Oracle, which looks at tokens: at their end, and at whatever else a test makes of it.
type gate struct {
	of       *signer
	mu       sync.Mutex
	refuses  func(token int, path string) bool // nil: none
	delay    time.Duration
	seen     []int // numbers of the tokens
	ended    int   // how many came too late
	other    int   // requests with anything but a token
	together int
	most     int
}

func (g *gate) set(change func(*gate)) {
	g.mu.Lock()
	defer g.mu.Unlock()
	change(g)
}

func (g *gate) sent() []int {
	g.mu.Lock()
	defer g.mu.Unlock()
	return append([]int{}, g.seen...)
}

// RoundTrip implements http.RoundTripper.
func (g *gate) RoundTrip(r *http.Request) (*http.Response, error) {
	status := g.judge(r)
	defer g.set(func(g *gate) { g.together-- })
	select {
	case <-clocktest.After(g.delay):
	case <-r.Context().Done():
		return nil, r.Context().Err()
	}
	return &http.Response{StatusCode: status, Header: http.Header{}, Request: r, Body: io.NopCloser(strings.NewReader(`{"items": []}`))}, nil
}

func (g *gate) judge(r *http.Request) int {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.together++
	g.most = max(g.most, g.together)
	number, err := strconv.Atoi(strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer "+canary))
	if err != nil {
		g.other++
		return http.StatusUnauthorized
	}
	g.seen = append(g.seen, number)
	g.of.mu.Lock()
	defer g.of.mu.Unlock()
	if !time.Now().Before(g.of.ends[number-1]) {
		g.ended++
		return http.StatusUnauthorized
	}
	if g.refuses != nil && g.refuses(number, r.URL.Path) {
		return http.StatusUnauthorized
	}
	return http.StatusOK
}

func newTokenClient(t *testing.T, change func(*client.Options)) (*client.Client, *signer, *gate) {
	t.Helper()
	s := &signer{}
	g := &gate{of: s}
	c := newClient(t, s, g, func(options *client.Options) {
		options.Path = tokenPlace
		if change != nil {
			change(options)
		}
	})
	return c, s, g
}

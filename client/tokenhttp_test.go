package client_test

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/client"
)

// servers are a fake Vault and a fake Oracle on loopback, which the client reaches through Vault's own client and over TLS.
type servers struct {
	vault, oracle *httptest.Server
	client        *client.Client
	tokens        tokenVault

	mu      sync.Mutex
	minTTLs []string // the min_ttl of each read
	got     []string // the Authorization header and body of each request to Oracle
	// The faults run before each request. If one returns false, the request gets the usual response.
	vaultFault, oracleFault func(http.ResponseWriter) bool
}

func startServers(t *testing.T) *servers {
	t.Helper()
	s := &servers{}
	s.vault = httptest.NewServer(http.HandlerFunc(s.serveVault))
	t.Cleanup(s.vault.Close)
	s.oracle = httptest.NewTLSServer(http.HandlerFunc(s.serveOracle))
	t.Cleanup(s.oracle.Close)
	s.tokens.other = map[string]any{"server_url": s.oracle.URL}
	vault, err := api.NewClient(&api.Config{Address: s.vault.URL})
	if err != nil {
		t.Fatal(err)
	}
	s.client = newClient(t, vault.Logical(), s.oracle.Client().Transport, func(options *client.Options) {
		options.Path, options.RotationWait = tokenPath, -1
	})

	return s
}

func (s *servers) serveVault(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.minTTLs = append(s.minTTLs, r.URL.Query().Get("min_ttl"))
	if s.vaultFault != nil && s.vaultFault(w) {
		return
	}
	secret, err := s.tokens.ReadWithDataWithContext(r.Context(), strings.TrimPrefix(r.URL.Path, "/v1/"), r.URL.Query())
	if err != nil {
		http.Error(w, err.Error(), http.StatusNotFound)
		return
	}
	_ = json.NewEncoder(w).Encode(secret)
}

func (s *servers) serveOracle(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.got = append(s.got, r.Header.Get("Authorization")+" "+string(body))
	if s.oracleFault != nil && s.oracleFault(w) {
		return
	}
	_, _ = io.WriteString(w, "{}")
}

func respondWith(status int, body string) func(http.ResponseWriter) bool {
	return func(w http.ResponseWriter) bool {
		w.WriteHeader(status)
		_, _ = io.WriteString(w, body)
		return true
	}
}

func abort(http.ResponseWriter) bool { panic(http.ErrAbortHandler) }

func TestTokensOverHTTP(t *testing.T) {
	t.Parallel()
	first, second := "Bearer "+token(1)+" hello", "Bearer "+token(2)+" hello"
	for name, tc := range map[string]struct {
		vault, oracle func(http.ResponseWriter) bool
		status        int // 0: an error
		got           []string
		minTTLs       []string
	}{
		"all is well":                      {nil, nil, 200, []string{first}, []string{""}},
		"Vault refuses its own token":      {respondWith(403, `{"errors": ["permission denied"]}`), nil, 0, nil, []string{""}},
		"no access by tokens":              {respondWith(400, `{"errors": ["no signer"]}`), nil, 0, nil, []string{""}},
		"no integration":                   {respondWith(404, `{"errors": []}`), nil, 0, nil, []string{""}},
		"Vault is sealed":                  {respondWith(503, `{"errors": ["sealed"]}`), nil, 0, nil, []string{""}},
		"a page in the place of Vault":     {respondWith(200, "<html>"+canary), nil, 0, nil, []string{""}},
		"half an answer of Vault":          {respondWith(200, `{"data": {"token": "`+canary), nil, 0, nil, []string{""}},
		"Vault's connection is cut":        {abort, nil, 0, nil, []string{""}},
		"Oracle refuses one token":         {nil, firstThen(respondWith(401, ""), nil), 200, []string{first, second}, []string{"", "3600"}},
		"Oracle refuses every token":       {nil, respondWith(401, ""), 401, []string{first, second}, []string{"", "3600"}},
		"Oracle answers 403":               {nil, respondWith(403, ""), 403, []string{first}, []string{""}},
		"Oracle is down":                   {nil, respondWith(503, ""), 503, []string{first}, []string{""}},
		"Oracle's connection is cut":       {nil, abort, 0, []string{first}, []string{""}},
		"Oracle is cut after one refusal":  {nil, firstThen(respondWith(401, ""), abort), 0, []string{first, second}, []string{"", "3600"}},
		"Vault is away after one refusal":  {firstThen(nil, respondWith(503, "")), respondWith(401, ""), 401, []string{first}, []string{"", "3600"}},
		"Vault has none after one refusal": {firstThen(nil, respondWith(400, "")), respondWith(401, ""), 401, []string{first}, []string{"", "3600"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := startServers(t)
			s.vaultFault, s.oracleFault = tc.vault, tc.oracle

			status, err := post(t, s.client, s.oracle.URL+"/x", "hello")
			if status != tc.status || err != nil && strings.Contains(err.Error(), canary) {
				t.Errorf("status %d (%v), want %d", status, err, tc.status)
			}

			s.mu.Lock()
			defer s.mu.Unlock()
			if !slices.Equal(s.got, tc.got) || !slices.Equal(s.minTTLs, tc.minTTLs) {
				t.Errorf("Oracle got %q and Vault min_ttl %q, want %q and %q", s.got, s.minTTLs, tc.got, tc.minTTLs)
			}
		})
	}
}

// firstThen applies one fault to the first request and another to all later ones. Either may be nil.
func firstThen(first, after func(http.ResponseWriter) bool) func(http.ResponseWriter) bool {
	n := 0
	return func(w http.ResponseWriter) bool {
		n++
		fault := after
		if n == 1 {
			fault = first
		}
		return fault != nil && fault(w)
	}
}

func post(t *testing.T, c *client.Client, address, body string) (int, error) {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, address, strings.NewReader(body))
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

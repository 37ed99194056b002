package client_test

import (
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/client"
)

// A reply is a fixed response.
type reply struct {
	status      int
	media, body string
}

// A guardedPod answers 401 on paths that begin with /refused, and sends its reply on all others, the test's included.
type guardedPod struct {
	reply   reply
	refused atomic.Int32
	accept  atomic.Value // the Accept header of the last test
}

func (p *guardedPod) RoundTrip(r *http.Request) (*http.Response, error) {
	sent := p.reply
	if strings.HasPrefix(r.URL.Path, "/refused") {
		p.refused.Add(1)
		sent = reply{status: http.StatusUnauthorized}
	}
	if strings.HasSuffix(r.URL.Path, "ledgersLOV") {
		p.accept.Store(r.Header.Get("Accept"))
	}
	return &http.Response{
		StatusCode: sent.status, Header: http.Header{"Content-Type": {sent.media}}, Request: r, Body: io.NopCloser(strings.NewReader(sent.body)),
	}, nil
}

// Ten refusals alternate with another response. Only a response that proves a login may reset the count of failed logins.
func TestOnlyFusionsAnswerClearsFailedLogins(t *testing.T) {
	t.Parallel()
	const plainJSON, adfError = "application/json", "application/vnd.oracle.adf.error+json"
	for name, tc := range map[string]struct {
		reply  reply
		proves bool
	}{
		"collection":       {reply{200, plainJSON, `{"items": []}`}, true},
		"ADF media type":   {reply{403, adfError, `{"title": "Forbidden"}`}, true},
		"ADF details":      {reply{403, plainJSON, `{"o:errorDetails": []}`}, true},
		"ADF status":       {reply{403, plainJSON, `{"title": "Forbidden", "status": "403"}`}, true},
		"SCIM errors":      {reply{403, plainJSON, `{"Errors": [{"code": "403"}]}`}, true},
		"SCIM schema":      {reply{403, plainJSON, `{"schemas": ["urn:ietf:params:scim:api:messages:2.0:Error"]}`}, true},
		"firewall as text": {reply{403, "text/plain", "W4S-402: Blocked by WAF4SaaS"}, false},
		"firewall as HTML": {reply{403, "text/html", "<html>W4S-101</html>"}, false},
		"firewall as JSON": {reply{403, adfError, `{"title": "W4S-101", "status": "403"}`}, false},
		"gateway":          {reply{403, "application/problem+json", `{"title": "Forbidden", "status": 403}`}, false},
		"empty 403":        {reply{403, adfError, ""}, false},
		"oversized 403":    {reply{403, adfError, `{"title": "` + strings.Repeat("x", 2<<20) + `"}`}, false},
		"maintenance page": {reply{200, "text/html; charset=utf-8", "<html>Planned outage</html>"}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				pod := &guardedPod{reply: tc.reply}
				c := newClient(t, newPasswordVault(1), pod, nil)
				for round := range 10 {
					_, _ = get(t, c, server+"/refused"+strings.Repeat("x", round))
					_, _ = get(t, c, server+"/other")
					time.Sleep(2 * time.Hour)
				}

				want := int32(2)
				if tc.proves {
					want = 10
				}

				if got := pod.refused.Load(); got != want {
					t.Errorf("%d logins failed, want %d", got, want)
				}
				if accept, _ := pod.accept.Load().(string); !strings.Contains(accept, adfError) {
					t.Errorf("the test accepts %q, want ADF's error type", accept)
				}
			})
		})
	}
}

func TestFirewallBlocksAreNoFailedLogins(t *testing.T) {
	t.Parallel()
	const block = "W4S-402: Blocked by WAF4SaaS"
	c := newClient(t, newPasswordVault(1), &guardedPod{reply: reply{403, "text/plain", block}}, nil)
	for range 10 {
		request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, server+"/x", nil)
		if err != nil {
			t.Fatal(err)
		}
		response, err := c.RoundTrip(request)
		if err != nil {
			t.Fatal(err)
		}
		body, _ := io.ReadAll(response.Body)
		_ = response.Body.Close()

		if response.StatusCode != http.StatusForbidden || string(body) != block {
			t.Fatalf("got %d %q, want the firewall's answer", response.StatusCode, body)
		}
	}
}

// Vault serves a ttl of one second while a rotation is due.
func TestShortestTTLLimitsReads(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		v, o := newPasswordVault(1), newPasswordPod(1)
		v.serve(1, map[string]any{"ttl": 1})
		c := newClient(t, v, o, func(options *client.Options) { options.MaxInFlight = 1 })
		for range 1000 {
			wantStatus(t, c, 200)
			time.Sleep(10 * time.Millisecond)
		}
		if reads := v.count(); reads < 10 || reads > 15 {
			t.Errorf("Vault was read %d times in 10 seconds, want 10 to 15", reads)
		}

		v.mu.Lock()
		v.delay = 3 * time.Second // the answer is stale when it arrives
		v.mu.Unlock()
		time.Sleep(time.Second)

		began := time.Now()
		wantStatus(t, c, 200)
		if took := time.Since(began); took > 7*time.Second {
			t.Errorf("a request with a slow Vault took %s, want at most two reads", took)
		}
	})
}

//go:build e2e

package agent_test

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

const (
	// callsAtLeast is the minimum number of requests during a renewal, and callers is the number of concurrent programs.
	callsAtLeast = 200
	callers      = 4
	// passwordsInFlight is the limit of package client for concurrent requests with a password. A rotation can make that many fail.
	passwordsInFlight = 3
)

// calls sends concurrent GETs and short POSTs through the proxy until meanwhile has returned. All of them must succeed.
func (p *proxyProcess) calls(t *testing.T, mark string, meanwhile func()) (sent int) {
	t.Helper()
	var count atomic.Int64
	var happened atomic.Bool
	var running sync.WaitGroup
	for range callers {
		running.Go(func() {
			for t.Context().Err() == nil && (count.Load() < callsAtLeast || !happened.Load()) {
				i := int(count.Add(1))
				if wrong := p.call(t, i, mark); wrong != "" {
					t.Errorf("request %d of %s: %s", i, mark, wrong)
				}
				e2etest.Pause(t, 5*time.Millisecond)
			}
		})
	}

	func() {
		defer running.Wait()
		defer happened.Store(true)
		meanwhile()
	}()
	return int(count.Load())
}

// call sends one request. It returns a description of a wrong response, or "".
func (p *proxyProcess) call(t *testing.T, i int, mark string) string {
	method, path, body := http.MethodGet, "/fscmRestApi/resources/latest/ledgersLOV?limit=1&n=", ""
	if i%2 == 1 {
		method = http.MethodPost
		path = "/fscmService/ErpIntegrationService?n="
		body = "<e:Envelope><e:Body>" + strings.Repeat("x", i) + "</e:Body></e:Envelope>"
	}

	request, err := http.NewRequestWithContext(t.Context(), method, fmt.Sprintf("%s%s%s-%d", p.url, path, mark, i), strings.NewReader(body))
	if err != nil {
		return err.Error()
	}
	request.Header.Set("Content-Type", "text/xml")
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err.Error()
	}
	defer response.Body.Close()
	said, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != http.StatusOK || i%2 == 1 && !strings.Contains(string(said), fmt.Sprintf(">%d</received>", len(body))) {
		return fmt.Sprintf("%d %v %s", response.StatusCode, err, said)
	}

	return ""
}

// No request fails while the password is rotated, while tokens replace it, or while the signer's key is renewed.
func TestNoProxiedRequestFailsDuringRenewals(t *testing.T) {
	t.Parallel()
	b := newBehindProxy(t)
	p := b.proxy()
	for _, renewal := range []struct {
		name string
		do   func()
	}{
		{"rotations", func() {
			for n := range 4 {
				b.Write("rotate/gl", nil).Want(http.StatusOK).Has(e2etest.Fields{"credential_version": n + 2})
				e2etest.Pause(t, time.Second) // a request that spans two rotations is refused, but real rotations are never that close
			}
		}},
		{"the-end-of-passwords", b.endPasswordLogins},
		{"another-key", func() {
			before := b.Read("signers/fin/certificate").Text("alias")
			b.Write("signers/fin/rotate", nil).Want(http.StatusOK)
			b.importCertificate()
			if alias := b.Read("signers/fin/certificate").Text("alias"); alias == before {
				t.Errorf("the signer still has the key of %s", alias)
			}
		}},
	} {
		b.pod.Pod().ResetLogs()
		sent := p.calls(t, renewal.name, renewal.do)
		b.wantOnce(t, renewal.name, sent)

		state, err := b.pod.Pod().State(e2etest.User)
		e2etest.MustDo(t, err)
		if state.Locks > 0 || state.RefusedInARowMax > passwordsInFlight {
			t.Errorf("%s: the user was locked %d times, and refused %d times in a row", renewal.name, state.Locks, state.RefusedInARowMax)
		}
		t.Logf("%s: %d requests, %d refused in a row at most", renewal.name, sent, state.RefusedInARowMax)
	}
}

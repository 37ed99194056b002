package receiver_test

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/agent/receiver/receiverfake"
)

// serve starts a server for handler and returns its URL. It stores the path of each request in path.
func serve(t *testing.T, handler http.Handler, path *string) string {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		*path = r.URL.Path
		handler.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	return server.URL
}

// A redirect would pass the message and its signature to another server. This holds for any http.Client.
func TestNoRedirectIsFollowed(t *testing.T) {
	t.Parallel()
	followed := false
	target := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { followed = true }))
	t.Cleanup(target.Close)
	for _, status := range []int{301, 302, 303, 307, 308} {
		server := httptest.NewServer(http.RedirectHandler(target.URL, status))
		t.Cleanup(server.Close)
		for _, client := range []*http.Client{nil, {}} {
			err := newReceiver(t, settings(t, config.ReceiverWebhook, server.URL), client).Send(t.Context(), locked())
			var refused *receiver.RefusedError
			if !errors.As(err, &refused) || !refused.Permanent || followed {
				t.Errorf("%d: %v", status, err)
			}
		}
	}
}

// Replacing a secret must not require a restart of the agent.
func TestSecretsAreReadForEachMessage(t *testing.T) {
	t.Parallel()
	const next = "whsec_bmV4dC1zZWNyZXQtbmV4dC1zZWNyZXQtbmV4dA=="
	fake := &receiverfake.Fake{Type: "webhook", Secrets: []string{next}}
	server := httptest.NewServer(fake)
	t.Cleanup(server.Close)
	cfg := settings(t, config.ReceiverWebhook, server.URL)

	to := newReceiver(t, cfg, nil)
	var refused *receiver.RefusedError
	if err := to.Send(t.Context(), locked()); !errors.As(err, &refused) || !refused.Permanent || !strings.Contains(err.Error(), "401") {
		t.Errorf("a wrong secret: %v", err)
	}

	for _, text := range []string{signingSecret + "\n" + next, next} {
		if err := os.WriteFile(cfg.SecretFile, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := to.Send(t.Context(), locked()); err != nil {
			t.Errorf("after the secret was replaced: %v", err)
		}
	}

	if err := os.Remove(cfg.SecretFile); err != nil {
		t.Fatal(err)
	}
	if err := to.Send(t.Context(), locked()); err == nil || !strings.Contains(err.Error(), "create the file") {
		t.Errorf("without its file: %v", err)
	}
}

func TestInvalidSecretFileIsExplained(t *testing.T) {
	t.Parallel()
	cfg := settings(t, config.ReceiverPagerDuty, "http://127.0.0.1:1")
	for says, path := range map[string]string{
		"is empty": file(t, " \n"), "create the file": t.TempDir() + "/none", "check that it is a file": t.TempDir(),
		"too large": file(t, strings.Repeat("x", 1<<20)), "not an integration key": file(t, "two words"),
	} {
		cfg.RoutingKeyFile = path
		err := newReceiver(t, cfg, nil).Send(t.Context(), locked())
		var refused *receiver.RefusedError
		if err == nil || !strings.Contains(err.Error(), says) || errors.As(err, &refused) {
			t.Errorf("%q: %v", says, err)
		}
	}
}

func TestInvalidURLFileIsExplained(t *testing.T) {
	t.Parallel()
	cfg := settings(t, config.ReceiverTeams, "")
	for _, text := range []string{
		"example.com", "ftp://example.com", "https://", "https:///path",
		"https://example.com/a b", "https://example.com\nhttps://example.org", "http://[::1", "%%",
	} {
		cfg.URLFile = file(t, text)
		if err := newReceiver(t, cfg, nil).Send(t.Context(), locked()); err == nil || !strings.Contains(err.Error(), cfg.URLFile+" is not a URL") {
			t.Errorf("%q: %v", text, err)
		}
	}
}

// endless is a transport whose response body is far too long. It counts the bytes that were read.
type endless struct{ read int }

func (e *endless) RoundTrip(r *http.Request) (*http.Response, error) {
	return &http.Response{StatusCode: http.StatusBadRequest, Body: io.NopCloser(e), Header: http.Header{}, Request: r}, nil
}

func (e *endless) Read(into []byte) (int, error) {
	e.read += len(into)
	if e.read > 1<<20 {
		return 0, io.EOF
	}
	return copy(into, strings.Repeat("no ", len(into))), nil
}

func TestEndlessResponseIsCutOff(t *testing.T) {
	t.Parallel()
	server := &endless{}
	err := newReceiver(t, settings(t, config.ReceiverSlack, "https://slack.example.com"), &http.Client{Transport: server}).Send(t.Context(), locked())

	if want := "no no"; err == nil || !strings.Contains(err.Error(), want) {
		t.Fatalf("error = %v, want %q in it", err, want)
	}
	if got := len(err.Error()); got > 1000 {
		t.Errorf("the error has %d bytes, want at most 1000", got)
	}
	if server.read > 64<<10 {
		t.Errorf("read %d bytes, want at most 64 KiB", server.read)
	}
}

// An HTML page comes from a proxy, not from the receiver.
func TestHTMLResponseIsOmittedFromError(t *testing.T) {
	t.Parallel()
	to := withHandler(t, config.ReceiverTeams, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/html; charset=utf-8")
		w.WriteHeader(http.StatusBadGateway)
		_, _ = w.Write([]byte("<h1>Sorry</h1>"))
	}))
	if err := to.Send(t.Context(), locked()); err == nil || strings.Contains(err.Error(), "Sorry") {
		t.Errorf("%v", err)
	}
}

// Other tests rely on these faults.
func TestFakeInjectsEachFault(t *testing.T) {
	t.Parallel()
	to, fake := withFake(t, config.ReceiverPagerDuty)
	tests := []struct {
		fault receiverfake.Fault
		fails bool
		taken int
		wait  time.Duration
	}{
		{receiverfake.Drop(), true, 0, 0},
		{receiverfake.Lose(), true, 1, 0},
		{receiverfake.Duplicate(), false, 2, 0},
		{receiverfake.Delay(time.Millisecond), false, 1, 0},
		{receiverfake.Status(500), true, 0, 0},
		{receiverfake.Throttle("7"), true, 0, 7 * time.Second},
	}

	for i, test := range tests {
		before := len(fake.Delivered())
		fake.Fail(test.fault)

		err := to.Send(t.Context(), locked())
		if (err != nil) != test.fails || len(fake.Delivered())-before != test.taken {
			t.Errorf("fault %d: %v, %d taken", i, err, len(fake.Delivered())-before)
		}

		var wait time.Duration
		if refused, ok := errors.AsType[*receiver.RefusedError](err); ok {
			wait = refused.RetryAfter
			if refused.Permanent {
				t.Errorf("fault %d: got the permanent refusal %v, want a temporary one", i, refused)
			}
		}
		if wait != test.wait {
			t.Errorf("fault %d: RetryAfter = %s, want %s", i, wait, test.wait)
		}
	}
}

func TestWebPageIsNoDelivery(t *testing.T) {
	t.Parallel()
	const page = "<!DOCTYPE html><html><title>Web filter</title>This site is blocked.</html>"
	for _, row := range []struct {
		status            int
		contentType, body string
		want, webhook     outcome
	}{
		{200, "text/html", "ok", delivered, delivered},
		{202, "application/json", `{"message":"<html>"}`, delivered, delivered},
		{200, "text/html", page, retried, delivered},
		{200, "text/plain", "\ufeff\r\n<meta http-equiv=refresh content=0>", retried, delivered},
		{200, "text/html", "Blocked. </BODY>", retried, delivered},
		{403, "text/html", page, retried, refused},
		{302, "text/html", page, retried, refused},
		{407, "text/html", page, refused, refused},
		{403, "text/html", "invalid_token", refused, refused},
	} {
		for _, kind := range httpTypes() {
			err := withHandler(t, kind, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				w.Header().Set("Content-Type", row.contentType)
				w.Header().Set("Location", "https://filter.example")
				w.WriteHeader(row.status)
				_, _ = io.WriteString(w, row.body)
			})).Send(t.Context(), locked())

			want := row.want
			if kind == config.ReceiverWebhook {
				want = row.webhook
			}

			if got := outcomeOf(err); got != want || (want == retried && !strings.Contains(err.Error(), "HTTPS_PROXY")) {
				t.Errorf("%s, %d %q: %s (%v), want %s", kind, row.status, row.body, got, err, want)
			}
		}
	}
}

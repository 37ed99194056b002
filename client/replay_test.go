package client_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
)

func TestIdempotencyKeyDoesNotRepeatARequest(t *testing.T) {
	t.Parallel()
	for _, body := range []string{"", "{}"} {
		var posts atomic.Int32
		pod := httptest.NewTLSServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			if r.Header.Get("Idempotency-Key") == "42" && posts.Add(1) == 1 {
				panic(http.ErrAbortHandler)
			}
		}))
		defer pod.Close()

		v := newPasswordVault(1)
		v.serve(1, map[string]any{"server_url": pod.URL})
		c := newClient(t, v, pod.Client().Transport, nil)
		if status, err := get(t, c, pod.URL); status != 200 {
			t.Fatal(err)
		}

		request, _ := http.NewRequest(http.MethodPost, pod.URL, strings.NewReader(body))
		request.Header.Set("Idempotency-Key", "42")
		if _, err := c.RoundTrip(request); err == nil || posts.Load() != 1 { //nolint:bodyclose // there is none
			t.Errorf("body %q: sent %d times, error %v", body, posts.Load(), err)
		}
	}
}

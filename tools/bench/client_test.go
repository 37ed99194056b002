package main

import (
	"net/http"
	"net/http/httptest"
	"path"
	"sync/atomic"
	"testing"
)

func TestCompareTimesEveryReadAfterWarmup(t *testing.T) {
	t.Parallel()
	requests := map[string]*atomic.Int64{"/a": {}, "/b": {}}
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { requests[path.Dir(r.URL.Path)].Add(1) }))
	defer server.Close()

	r := &reader{client: server.Client(), address: server.URL}
	results, err := r.compare(t.Context(), 4, 2, "/a/", "/b/")
	if err != nil {
		t.Fatal(err)
	}
	for i, name := range []string{"/a", "/b"} {
		got, want := results[i], int(requests[name].Load())-2*readNames
		if len(got.perSecond) != 2 || len(got.latencies) != want {
			t.Errorf("%s: %d rounds and %d latencies, want 2 and %d", name, len(got.perSecond), len(got.latencies), want)
		}
	}
}

func TestCompareFailsOnErrorStatus(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.NotFoundHandler())
	defer server.Close()
	r := &reader{client: server.Client(), address: server.URL}
	if _, err := r.compare(t.Context(), 2, 1, "/a/"); err == nil {
		t.Error("a 404 was measured as a read")
	}
}

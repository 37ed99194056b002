package browser_test

import (
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"

	"vault-plugin-secrets-oracle-financials/agent/page"
	"vault-plugin-secrets-oracle-financials/agent/page/pagetest"
	"vault-plugin-secrets-oracle-financials/agent/web"
)

// serve starts a server for the agent's pages, and returns its URL.
func serve(t testing.TB, s pagetest.Agent) string {
	t.Helper()
	root, show := startServer(t)
	show(s)
	return root
}

// startServer starts a server, and returns its URL and a function that sets the agent whose pages it serves.
func startServer(t testing.TB) (root string, show func(pagetest.Agent)) {
	var current atomic.Value
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { current.Load().(http.Handler).ServeHTTP(w, r) }))
	t.Cleanup(server.Close)
	return server.URL, func(s pagetest.Agent) {
		log := hclog.NewNullLogger()
		current.Store(web.New(s, page.NewAt(s, s, log, pagetest.Now), prometheus.NewRegistry(), log))
	}
}

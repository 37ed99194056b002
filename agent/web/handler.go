package web

import (
	"net/http"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// maxConcurrentScrapes limits memory use, because each scrape of /metrics holds all its series in memory. The memory limit in the Helm
// chart allows for this many.
const maxConcurrentScrapes = 4

// Agent is the part of the daemon that the server uses.
type Agent interface {
	Snapshot() estate.Snapshot
	Healthy() bool
	Ready() bool
	Reload() error
}

// New returns the agent's HTTP handler. Requests for /, /integrations/ and /assets/ go to the page handler.
func New(agent Agent, page http.Handler, gatherer prometheus.Gatherer, log hclog.Logger) http.Handler {
	mux := http.NewServeMux()
	for _, path := range []string{"/{$}", "/integrations/", "/assets/"} {
		mux.Handle("GET "+path, page)
	}

	mux.Handle("GET /metrics", promhttp.HandlerFor(gatherer, promhttp.HandlerOpts{
		ErrorLog: log.StandardLogger(&hclog.StandardLoggerOptions{ForceLevel: hclog.Error}),
		// One bad series must not hide all the others.
		ErrorHandling:       promhttp.ContinueOnError,
		MaxRequestsInFlight: maxConcurrentScrapes,
	}))

	for _, path := range []string{"/-/healthy", "/healthz"} {
		mux.HandleFunc("GET "+path, func(w http.ResponseWriter, _ *http.Request) { serveHealth(w, agent) })
	}

	for _, path := range []string{"/-/ready", "/readyz"} {
		mux.HandleFunc("GET "+path, func(w http.ResponseWriter, _ *http.Request) { serveReadiness(w, agent) })
	}

	mux.HandleFunc("GET /api/v1/report", func(w http.ResponseWriter, _ *http.Request) { serveReport(w, agent.Snapshot(), log) })
	mux.HandleFunc("POST /-/reload", func(w http.ResponseWriter, r *http.Request) { serveReload(w, r, agent) })
	return withSecurityHeaders(mux)
}

func withSecurityHeaders(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		header := w.Header()
		header.Set("Content-Security-Policy", "default-src 'none'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'")
		header.Set("X-Content-Type-Options", "nosniff")
		header.Set("X-Frame-Options", "DENY")
		header.Set("Referrer-Policy", "no-referrer")
		header.Set("Cross-Origin-Resource-Policy", "same-origin")
		header.Set("Cross-Origin-Opener-Policy", "same-origin")
		header.Set("Cache-Control", "no-store")
		next.ServeHTTP(w, r)
	})
}

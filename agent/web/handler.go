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

const metricsPath = "/metrics"

// healthPaths and readinessPaths return the paths of the probes, as Prometheus and Kubernetes name them.
func healthPaths() []string    { return []string{"/-/healthy", "/healthz"} }
func readinessPaths() []string { return []string{"/-/ready", "/readyz"} }

// Agent is the part of the daemon that the server uses.
type Agent interface {
	Snapshot() estate.Snapshot
	Healthy() bool
	Ready() bool
	Reload() error
}

// New returns the agent's HTTP handler. Requests for /, /integrations/ and /assets/ go to the page handler. Serve decides who
// may reach it.
func New(agent Agent, page http.Handler, gatherer prometheus.Gatherer, log hclog.Logger) http.Handler {
	mux := http.NewServeMux()
	for _, path := range []string{"/{$}", "/integrations/", "/assets/"} {
		mux.Handle("GET "+path, page)
	}

	mux.Handle("GET "+metricsPath, promhttp.HandlerFor(gatherer, promhttp.HandlerOpts{
		ErrorLog: log.StandardLogger(&hclog.StandardLoggerOptions{ForceLevel: hclog.Error}),
		// One bad series must not hide all the others.
		ErrorHandling:       promhttp.ContinueOnError,
		MaxRequestsInFlight: maxConcurrentScrapes,
	}))

	for _, path := range healthPaths() {
		mux.HandleFunc("GET "+path, func(w http.ResponseWriter, _ *http.Request) { serveHealth(w, agent) })
	}

	for _, path := range readinessPaths() {
		mux.HandleFunc("GET "+path, func(w http.ResponseWriter, _ *http.Request) { serveReadiness(w, agent) })
	}

	mux.HandleFunc("GET /api/v1/report", func(w http.ResponseWriter, _ *http.Request) { serveReport(w, agent.Snapshot(), log) })
	mux.HandleFunc("POST /-/reload", func(w http.ResponseWriter, r *http.Request) { serveReload(w, r, agent) })

	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		setSecurityHeaders(w.Header())
		mux.ServeHTTP(w, r)
	})
}

func setSecurityHeaders(header http.Header) {
	header.Set("Content-Security-Policy", "default-src 'none'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'")
	header.Set("X-Content-Type-Options", "nosniff")
	header.Set("X-Frame-Options", "DENY")
	header.Set("Referrer-Policy", "no-referrer")
	header.Set("Cross-Origin-Resource-Policy", "same-origin")
	header.Set("Cross-Origin-Opener-Policy", "same-origin")
	header.Set("Cache-Control", "no-store")
}

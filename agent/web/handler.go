package web

import (
	"net/http"
	"net/url"
	"path"
	"strings"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// maxConcurrentScrapes limits memory use, because each stalled scrape of /metrics can hold its own copy of all series. The memory limit in
// the Helm chart allows for this many.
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
	for _, pattern := range []string{"/{$}", "/integrations/", "/assets/{file}"} {
		mux.Handle("GET "+pattern, page)
	}

	mux.Handle("GET "+metricsPath, promhttp.HandlerForTransactional(&sharedGatherer{source: gatherer}, promhttp.HandlerOpts{
		ErrorLog: log.StandardLogger(&hclog.StandardLoggerOptions{ForceLevel: hclog.Error}),
		// One bad series must not hide all the others.
		ErrorHandling:       promhttp.ContinueOnError,
		MaxRequestsInFlight: maxConcurrentScrapes,
	}))

	for _, probe := range healthPaths() {
		mux.HandleFunc("GET "+probe, func(w http.ResponseWriter, _ *http.Request) { serveHealth(w, agent) })
	}

	for _, probe := range readinessPaths() {
		mux.HandleFunc("GET "+probe, func(w http.ResponseWriter, _ *http.Request) { serveReadiness(w, agent) })
	}

	mux.HandleFunc("GET /api/v1/report", func(w http.ResponseWriter, _ *http.Request) { serveReport(w, agent.Snapshot(), log) })
	mux.HandleFunc("POST /-/reload", func(w http.ResponseWriter, r *http.Request) { serveReload(w, r, agent) })

	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		setSecurityHeaders(w.Header())
		if target, found := redirectTarget(r.URL); found {
			w.Header().Set("Location", target) // http.Redirect would make it absolute
			w.WriteHeader(http.StatusTemporaryRedirect)
			return
		}
		mux.ServeHTTP(w, r)
	})
}

// redirectTarget returns the address of the page that u means, and reports whether that differs from u. The address is relative, because
// the absolute redirects of http.ServeMux would lead out of a reverse proxy's path prefix.
func redirectTarget(u *url.URL) (target string, found bool) {
	asked := u.EscapedPath()
	meant := path.Clean("/" + asked)
	if meant == "/integrations" { // the index lists them
		meant = "/"
	}
	if meant == asked {
		return "", false
	}

	depth := max(0, strings.Count(asked, "/")-1)
	target = "." + strings.Repeat("/..", depth) + meant
	if u.RawQuery != "" {
		target += "?" + u.RawQuery
	}
	return target, true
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

package page

import (
	"context"
	"html/template"
	"net/http"
	"time"

	"github.com/hashicorp/go-hclog"

	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// Source provides the state of all mounts.
type Source interface {
	// Snapshot returns the current state. It is called for every page that is served.
	Snapshot() estate.Snapshot
}

// History fetches an integration's events from the engine.
type History interface {
	// History returns the events in any order. An error is shown on the page.
	History(ctx context.Context, mount, name string) ([]estate.Event, error)
}

// historyTimeout limits the wait for the engine, after which the page is served without the history.
const historyTimeout = 5 * time.Second

type pages struct {
	source    Source
	history   History
	log       hclog.Logger
	now       func() time.Time
	templates *template.Template
	assets    assets

	// indexSemaphore admits one request at a time to indexOf. That limits memory use, because indexOf makes several copies of each status
	// with a problem.
	indexSemaphore chan struct{}
}

// New returns the handler for /, /integrations/ and /assets/.
func New(source Source, history History, log hclog.Logger) http.Handler {
	return NewAt(source, history, log, clock.Monotonic)
}

// NewAt is like New, but calls now to get the current time. Tests and screenshots use a fixed time.
func NewAt(source Source, history History, log hclog.Logger, now func() time.Time) http.Handler {
	p := &pages{
		source:         source,
		history:        history,
		log:            log,
		now:            now,
		templates:      parseTemplates(),
		assets:         loadAssets(),
		indexSemaphore: make(chan struct{}, 1),
	}

	mux := http.NewServeMux()
	mux.HandleFunc("/{$}", p.index)
	mux.HandleFunc("/integrations/{path...}", p.integration)
	mux.HandleFunc("/assets/{file}", p.asset)
	mux.HandleFunc("/", p.notFound)
	return readOnly(compressed(mux))
}

// readOnly sets the security headers and rejects all methods except GET and HEAD.
func readOnly(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		setSecurityHeaders(w.Header())
		if r.Method != http.MethodGet && r.Method != http.MethodHead {
			w.Header().Set("Allow", "GET, HEAD")
			http.Error(w, "this page is read-only: use GET", http.StatusMethodNotAllowed)
			return
		}
		next.ServeHTTP(w, r)
	})
}

func (p *pages) index(w http.ResponseWriter, r *http.Request) {
	if view, built := p.buildIndex(r); built {
		p.render(w, r, http.StatusOK, "index", view)
	}
}

// buildIndex waits until no other request is building the index page, and returns the page's view. It reports false if the request is
// cancelled during the wait.
func (p *pages) buildIndex(r *http.Request) (indexView, bool) {
	select {
	case p.indexSemaphore <- struct{}{}:
		defer func() { <-p.indexSemaphore }()
	case <-r.Context().Done():
		return indexView{}, false
	}

	q := readQuery(r.URL.Query())
	return indexOf(p.source.Snapshot(), q, p.now(), p.frame(r, q)), true
}

func (p *pages) integration(w http.ResponseWriter, r *http.Request) {
	snapshot := p.source.Snapshot()
	path := r.PathValue("path")
	f := p.frame(r, readQuery(r.URL.Query()))

	if found, known := findIntegrationRow(snapshot, path); known {
		name := snapshot.DisplayName(found.mount.Path, found.Name)
		view := integrationOf(found, name, p.readHistory(r.Context(), found), p.now(), f)
		view.Receivers = receiverLabelsOf(snapshot.Notifications, *found.Status)
		p.render(w, r, http.StatusOK, "integration", view)
		return
	}

	// Only a mount that can be read shows that an integration does not exist.
	if mount, found := unreadableMountOf(snapshot, path, p.now()); found {
		f.Title = vaultUnreadableTitle
		p.render(w, r, http.StatusServiceUnavailable, "unreadable", errorView{Frame: f, Mount: mount})
		return
	}
	p.notFound(w, r)
}

// readHistory returns the events of an integration. It returns none while the mount cannot be read, because the page would wait for them
// in vain, or draw the last state up to the present.
func (p *pages) readHistory(ctx context.Context, r statusWithMount) historyResult {
	if !r.mount.Up {
		return historyResult{}
	}

	ctx, cancel := context.WithTimeout(ctx, historyTimeout)
	defer cancel()

	events, err := p.history.History(ctx, r.mount.Path, r.Name)
	if err != nil {
		p.log.Debug("failed to read integration history for the status page", "mount", r.mount.Path, "integration", r.Name, "error", err)
	}
	return historyResult{events: events, fault: err}
}

// errorView is the data for a page that has no integration to show.
type errorView struct {
	Frame frame
	Mount mountLine // set if a mount cannot be read
}

func (p *pages) notFound(w http.ResponseWriter, r *http.Request) {
	f := p.frame(r, readQuery(r.URL.Query()))
	f.Title = "Not found"
	p.render(w, r, http.StatusNotFound, "lost", errorView{Frame: f})
}

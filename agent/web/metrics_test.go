package web_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"

	"vault-plugin-secrets-oracle-financials/agent/web"
)

// countingHandler returns the agent's HTTP handler, with one metric that counts how often it was gathered.
func countingHandler() http.Handler {
	var count atomic.Int64
	registry := prometheus.NewRegistry()
	options := prometheus.GaugeOpts{Name: "gatherings", Help: "h"}
	registry.MustRegister(prometheus.NewGaugeFunc(options, func() float64 { return float64(count.Add(1)) }))
	return web.New(&fakeAgent{}, http.HandlerFunc(fakePage), registry, hclog.NewNullLogger())
}

// A stalledWriter stands in for a client that reads nothing until resume is closed.
type stalledWriter struct {
	http.ResponseWriter
	resume chan struct{}
}

func (w stalledWriter) Write(data []byte) (int, error) {
	<-w.resume
	return w.ResponseWriter.Write(data)
}

// startStalledScrape starts a scrape that cannot send its response until finish is called. It must run in a synctest bubble.
func startStalledScrape(h http.Handler) (finish func() *httptest.ResponseRecorder) {
	answer := httptest.NewRecorder()
	resume := make(chan struct{})
	go h.ServeHTTP(stalledWriter{answer, resume}, httptest.NewRequest(http.MethodGet, "/metrics", nil))
	synctest.Wait()

	return func() *httptest.ResponseRecorder {
		close(resume)
		synctest.Wait()
		return answer
	}
}

func wantGathering(t *testing.T, scrape string, answer *httptest.ResponseRecorder, number string) {
	t.Helper()
	if !strings.HasSuffix(answer.Body.String(), "\ngatherings "+number+"\n") {
		t.Errorf("%s got %q, want gathering %s", scrape, answer.Body, number)
	}
}

func TestOverlappingScrapesShareOneGathering(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		h := countingHandler()
		finishFirst := startStalledScrape(h)
		finishSecond := startStalledScrape(h)

		wantGathering(t, "the first scrape", finishFirst(), "1")
		wantGathering(t, "a scrape during the second", send(h, http.MethodGet, "/metrics"), "1")
		wantGathering(t, "the second scrape", finishSecond(), "1")
		wantGathering(t, "a scrape after all others", send(h, http.MethodGet, "/metrics"), "2")
	})
}

func TestStalledScrapeDoesNotFreezeTheMetrics(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		h := countingHandler()
		finishStalled := startStalledScrape(h)

		synctest.Sleep(10 * time.Second)
		finishLater := startStalledScrape(h)

		wantGathering(t, "the stalled scrape", finishStalled(), "1")
		wantGathering(t, "a scrape during the later one", send(h, http.MethodGet, "/metrics"), "2")
		wantGathering(t, "the later scrape", finishLater(), "2")
	})
}

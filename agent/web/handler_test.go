package web_test

import (
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
	"go.uber.org/goleak"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/web"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// fakeAgent is a web.Agent with fixed results.
type fakeAgent struct {
	snapshot       estate.Snapshot
	healthy, ready bool
	reloadErr      error
	reloads        int
}

func (a *fakeAgent) Snapshot() estate.Snapshot { return a.snapshot }
func (a *fakeAgent) Healthy() bool             { return a.healthy }
func (a *fakeAgent) Ready() bool               { return a.ready }
func (a *fakeAgent) Reload() error {
	a.reloads++
	return a.reloadErr
}

// handler returns the agent's HTTP handler, with one metric.
func handler(a *fakeAgent) http.Handler {
	registry := prometheus.NewRegistry()
	registry.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "answer", Help: "h"}, func() float64 { return 42 }))
	return web.New(a, http.HandlerFunc(fakePage), registry, hclog.NewNullLogger())
}

// fakePage stands in for the status page.
func fakePage(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte("the page")) }

func send(h http.Handler, method, path string, headers ...string) *httptest.ResponseRecorder {
	request := httptest.NewRequest(method, "http://agent.example.com:9720"+path, nil)
	for i := 0; i < len(headers); i += 2 {
		request.Header.Set(headers[i], headers[i+1])
	}
	answer := httptest.NewRecorder()
	h.ServeHTTP(answer, request)
	return answer
}

func TestRoutes(t *testing.T) {
	t.Parallel()
	healthy := &fakeAgent{healthy: true, ready: true}
	unhealthy := &fakeAgent{snapshot: estate.Snapshot{Mounts: []estate.Mount{
		{Path: "m", ReadFault: "Vault is sealed: unseal it."},
		{Path: "n", Revision: "r", ReadFault: "it hangs"},
		{Path: "team/o", ReadFault: "the mount has not been read yet"},
	}}}

	starting := &fakeAgent{snapshot: estate.Snapshot{Mounts: []estate.Mount{{Path: "m", Revision: "r"}}}}
	for name, row := range map[string]struct {
		agent        *fakeAgent
		method, path string
		status       int
		wantText     string
	}{
		"the page":                     {healthy, "GET", "/", 200, "the page"},
		"the page of an integration":   {healthy, "GET", "/integrations/m/gl", 200, "the page"},
		"an asset":                     {healthy, "GET", "/assets/page.css", 200, "the page"},
		"HEAD of the page":             {healthy, "HEAD", "/", 200, ""},
		"metrics":                      {healthy, "GET", "/metrics", 200, "answer 42"},
		"healthy":                      {healthy, "GET", "/-/healthy", 200, "is running"},
		"healthy, Kubernetes path":     {healthy, "GET", "/healthz", 200, "is running"},
		"ready":                        {healthy, "GET", "/-/ready", 200, "Every mount has been read"},
		"ready, Kubernetes path":       {healthy, "GET", "/readyz", 200, "Every mount has been read"},
		"not healthy":                  {unhealthy, "GET", "/-/healthy", 503, "restart the agent"},
		"not healthy, Kubernetes path": {unhealthy, "GET", "/healthz", 503, "restart the agent"},
		"not ready": {
			unhealthy, "GET", "/-/ready", 503,
			"not been read since the start. m: Vault is sealed: unseal it.; team/o: the mount has not been read yet",
		},
		"not ready, Kubernetes path":    {unhealthy, "GET", "/readyz", 503, "m: Vault is sealed"},
		"not ready, without a fault":    {starting, "GET", "/-/ready", 503, "Not ready yet"},
		"metrics of an unhealthy agent": {unhealthy, "GET", "/metrics", 200, "answer 42"},
		"the report":                    {healthy, "GET", "/api/v1/report", 200, `"schema":"oracle-financials.report/v1"`},
		"an unknown path":               {healthy, "GET", "/debug/pprof", 404, ""},
		"a path below the page":         {healthy, "GET", "/index.html", 404, ""},
		"reload with GET":               {healthy, "GET", "/-/reload", 405, ""},
		"reload with PUT":               {healthy, "PUT", "/-/reload", 405, ""},
		"POST to metrics":               {healthy, "POST", "/metrics", 405, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			answer := send(handler(row.agent), row.method, row.path)
			if got := answer.Body.String(); answer.Code != row.status || !strings.Contains(got, row.wantText) {
				t.Errorf("got %d: %s", answer.Code, got)
			}

			for header, want := range map[string]string{
				"Content-Security-Policy": "default-src 'none'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
				"X-Content-Type-Options":  "nosniff", "X-Frame-Options": "DENY", "Referrer-Policy": "no-referrer", "Cache-Control": "no-store",
				"Cross-Origin-Resource-Policy": "same-origin", "Cross-Origin-Opener-Policy": "same-origin",
			} {
				if got := answer.Header().Get(header); got != want {
					t.Errorf("%s is %q", header, got)
				}
			}

			if row.status == 405 && answer.Header().Get("Allow") == "" {
				t.Error("the Allow header is missing")
			}
		})
	}
}

func TestReloadIsRefusedToBrowsers(t *testing.T) {
	t.Parallel()
	reloadErr := errors.New("the configuration was not reloaded, and the one before stays in force: mounts: is empty")

	for name, row := range map[string]struct {
		reloadErr error
		headers   []string
		status    int
		wantText  string
		reloads   int
	}{
		"curl":                           {nil, nil, 200, "reloaded", 1},
		"a bad configuration":            {reloadErr, nil, 500, "mounts: is empty", 1},
		"a page of this agent":           {nil, []string{"Sec-Fetch-Site", "same-origin", "Origin", "https://agent.example.com:9720"}, 403, "Browsers", 0},
		"typed by a person":              {nil, []string{"Sec-Fetch-Site", "none"}, 403, "Browsers", 0},
		"a page of another site":         {nil, []string{"Sec-Fetch-Site", "cross-site", "Origin", "https://evil.example"}, 403, "Browsers", 0},
		"a page of a sibling host":       {nil, []string{"Sec-Fetch-Site", "same-site", "Origin", "https://www.example.com"}, 403, "Browsers", 0},
		"an old browser on another site": {nil, []string{"Origin", "https://evil.example"}, 403, "Browsers", 0},
		"an old browser on another port": {nil, []string{"Origin", "http://agent.example.com:80"}, 403, "Browsers", 0},
		"an old browser on this agent":   {nil, []string{"Origin", "http://agent.example.com:9720"}, 403, "Browsers", 0},
		"a null origin":                  {nil, []string{"Origin", "null"}, 403, "Browsers", 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := &fakeAgent{reloadErr: row.reloadErr}
			answer := send(handler(a), "POST", "/-/reload", row.headers...)

			if got := answer.Body.String(); answer.Code != row.status || !strings.Contains(got, row.wantText) || a.reloads != row.reloads {
				t.Errorf("got %d after %d reloads: %s", answer.Code, a.reloads, got)
			} else if row.status != 200 && strings.Contains(got, "was reloaded") {
				t.Errorf("it also says that all went well: %s", got)
			}
		})
	}
}

func TestReportKeepsEngineFields(t *testing.T) {
	t.Parallel()
	started := time.Date(2026, 11, 23, 7, 59, 30, 0, time.UTC)
	lag := estate.Sweep{LagSeconds: 3, DueCount: 1, Started: &started}

	expiry := started.Add(6*24*time.Hour + time.Hour)
	ends := time.Date(2027, 3, 31, 0, 0, 0, 0, time.UTC)
	snapshot := estate.Snapshot{Taken: time.Date(2026, 11, 23, 9, 0, 0, 5, time.FixedZone("CET", 3600)), Mounts: []estate.Mount{
		{
			Path: "team/m", Revision: "r-1", Version: "v1", Up: true, SweepStartFault: "denied", Sweep: lag,
			ReportGeneratedAt: time.Date(2026, 11, 23, 7, 59, 59, 0, time.UTC), Counts: map[account.State]int{"ok": 1},
			Statuses: []estate.Status{
				{Name: "a", Raw: []byte(`{"name": "a", "state": "ok", "of_a_newer_engine": {"x": [1.50]}, "mount": "another's"}`)},
				{Name: "b\"<", Raw: []byte(`{}`)},
				{Name: "c", Expiry: &expiry, Raw: []byte(`{"days_until_expiry": 9}`)}, // Raw is three days old
			},
			Directories:              []estate.Directory{{Name: "idm", State: account.DirectoryHeld, Raw: []byte(`{"type": "fusion", "severity": "warning"}`)}},
			Signers:                  []estate.Signer{{Name: "fin", State: account.SignerOK, Raw: []byte(`{"state": "ok", "severity": "ok"}`)}},
			IntegrationCountByAccess: map[account.AccessKind]int{account.AccessBoth: 3}, PasswordLoginDeadline: &ends,
		},
		{Path: "n", ReadFault: "sealed"},
	}}

	answer := send(handler(&fakeAgent{snapshot: snapshot}), "GET", "/api/v1/report")
	if got := answer.Header().Get("Content-Type"); got != "application/json" {
		t.Errorf("content type %q", got)
	}

	want := `{"schema":"oracle-financials.report/v1","generated_time":"2026-11-23T08:00:00Z","mounts":[` +
		`{"mount":"team/m","up":true,"sweep_fault":"denied","revision":"r-1","version":"v1","generated_time":"2026-11-23T07:59:59Z",` +
		`"sweep":{"last_started_time":"2026-11-23T07:59:30Z","lag_seconds":3,"due":1},"counts":{"ok":1},` +
		`"directories":[{"mount":"team/m","name":"idm","severity":"warning","type":"fusion"}],` +
		`"signers":[{"mount":"team/m","name":"fin","severity":"ok","state":"ok"}],"access":{"both":3},"password_end_time":"2027-03-31T00:00:00Z"},` +
		`{"mount":"n","up":false,"fault":"sealed","directories":[],"signers":[]}],` +
		`"integrations":[{"mount":"team/m","name":"a","of_a_newer_engine":{"x":[1.50]},"state":"ok"},` +
		`{"mount":"team/m","name":"b\"\u003c"},{"days_until_expiry":6,"mount":"team/m","name":"c"}],"notifications":{"receivers":[]}}`

	got := answer.Body.String()
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if !json.Valid([]byte(got)) {
		t.Error("it is not JSON")
	}
}

func TestReportEndsAHoldThatHasRunOut(t *testing.T) {
	t.Parallel()
	end := time.Date(2026, 11, 23, 8, 0, 0, 0, time.UTC)
	held := estate.Status{Name: "gl", Held: true, HeldUntil: &end, Raw: []byte(`{"held": true}`)}

	for taken, want := range map[time.Time]string{end.Add(-time.Second): `"held":true`, end: `"held":false`} {
		snapshot := estate.Snapshot{Taken: taken, Mounts: []estate.Mount{{Path: "m", Up: true, Statuses: []estate.Status{held}}}}

		got := send(handler(&fakeAgent{snapshot: snapshot}), "GET", "/api/v1/report").Body.String()

		if !strings.Contains(got, want) {
			t.Errorf("at %s, got the report %s, want %s in it", taken, got, want)
		}
	}
}

func TestEmptyReportHasEmptyLists(t *testing.T) {
	t.Parallel()
	got := send(handler(&fakeAgent{}), "GET", "/api/v1/report").Body.String()
	if !strings.Contains(got, `"mounts":[],"integrations":[]`) {
		t.Errorf("got %s", got)
	}
}

func TestReportShowsFailingNotifications(t *testing.T) {
	t.Parallel()
	since := time.Date(2026, 11, 23, 9, 0, 0, 5, time.FixedZone("CET", 3600))
	snapshot := estate.Snapshot{Notifications: &estate.NotifierStatus{
		Receivers: []estate.Receiver{{Name: "mail", Waiting: 2, FailingSince: since, Fault: "refused"}, {Name: "pager"}}, SentLogFault: "disk full",
	}}
	want := `"notifications":{"receivers":[{"name":"mail","waiting":2,"failing_since":"2026-11-23T08:00:00Z","fault":"refused"},` +
		`{"name":"pager","waiting":0}],"state_fault":"disk full"}}`
	if got := send(handler(&fakeAgent{snapshot: snapshot}), "GET", "/api/v1/report").Body.String(); !strings.HasSuffix(got, want) {
		t.Errorf("got %s, want it to end with %s", got, want)
	}
}

func TestUnencodableReportReturns500(t *testing.T) {
	t.Parallel()
	for name, mount := range map[string]estate.Mount{
		"a directory": {Directories: []estate.Directory{{Name: "a", Raw: []byte(`[]`)}}},
		"a signer":    {Signers: []estate.Signer{{Name: "a", Raw: []byte(`[]`)}}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			answer := send(handler(&fakeAgent{snapshot: estate.Snapshot{Mounts: []estate.Mount{mount}}}), "GET", "/api/v1/report")
			if got := answer.Body.String(); answer.Code != 500 || !strings.Contains(got, "see the agent's log") {
				t.Errorf("got %d: %s", answer.Code, got)
			}
		})
	}
}

func TestUnencodableIntegrationBreaksTheResponse(t *testing.T) {
	t.Parallel()
	statuses := append(slices.Repeat([]estate.Status{{Name: "a", Raw: []byte(`{}`)}}, 1000), estate.Status{Name: "b", Raw: []byte(`{`)})
	server := httptest.NewServer(handler(&fakeAgent{snapshot: estate.Snapshot{Mounts: []estate.Mount{{Statuses: statuses}}}}))
	defer server.Close()

	answer, err := server.Client().Get(server.URL + "/api/v1/report")
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()

	if _, err := io.ReadAll(answer.Body); err == nil {
		t.Error("an incomplete report looks like a success")
	}
}

// leavingClient is a response whose client disconnects after it has received limit bytes.
type leavingClient struct {
	http.ResponseWriter
	limit, offered int
}

func (c *leavingClient) Write(p []byte) (int, error) {
	c.offered += len(p)
	if c.offered > c.limit {
		return 0, io.ErrClosedPipe
	}
	return len(p), nil
}

func TestReportIsNotBuiltAheadOfItsReader(t *testing.T) {
	t.Parallel()
	statuses := slices.Repeat([]estate.Status{{Name: "a", Raw: []byte(`{}`)}}, 10_000)
	agent := &fakeAgent{snapshot: estate.Snapshot{Mounts: []estate.Mount{{Statuses: statuses}}}}

	client := &leavingClient{ResponseWriter: httptest.NewRecorder(), limit: 1000}
	handler(agent).ServeHTTP(client, httptest.NewRequest(http.MethodGet, "/api/v1/report", nil))
	if client.offered <= client.limit || client.offered > 2*client.limit {
		t.Errorf("%d bytes were built for a client that left after %d", client.offered, client.limit)
	}
}

// partialGatherer returns one metric together with an error.
type partialGatherer struct{}

func (partialGatherer) Gather() ([]*dto.MetricFamily, error) {
	name, value := "known", 1.0
	return []*dto.MetricFamily{{
		Name: &name, Type: dto.MetricType_GAUGE.Enum(), Metric: []*dto.Metric{{Gauge: &dto.Gauge{Value: &value}}},
	}}, errors.New("one of them is broken")
}

func TestBrokenSeriesDoesNotHideOthers(t *testing.T) {
	t.Parallel()
	answer := send(web.New(&fakeAgent{}, http.HandlerFunc(fakePage), partialGatherer{}, hclog.NewNullLogger()), "GET", "/metrics")
	if got := answer.Body.String(); answer.Code != 200 || !strings.Contains(got, "known 1") {
		t.Errorf("got %d: %s", answer.Code, got)
	}
}

func TestRedirectsStayUnderPathPrefix(t *testing.T) {
	t.Parallel()
	const prefix = "/ops/oracle"
	proxy := httptest.NewServer(http.StripPrefix(prefix, handler(&fakeAgent{})))
	t.Cleanup(proxy.Close)

	for asked, want := range map[string]string{
		"/integrations":                    "/",
		"/integrations/?refresh=on":        "/?refresh=on",
		"/integrations/m/gl/":              "/integrations/m/gl",
		"/integrations/a%20b/m/gl%2F1/?q=": "/integrations/a%20b/m/gl%2F1?q=",
		"/integrations/m//gl":              "/integrations/m/gl",
		"//integrations/m/gl":              "/integrations/m/gl",
		"//localhost/":                     "/localhost",
		"/assets":                          "/assets",
		"/assets/":                         "/assets",
	} {
		response, err := proxy.Client().Get(proxy.URL + prefix + asked)
		if err != nil {
			t.Fatal(err)
		}
		_ = response.Body.Close()

		if got := response.Request.URL.String(); got != proxy.URL+prefix+want {
			t.Errorf("%s leads to %s, want %s", prefix+asked, got, prefix+want)
		}
	}
}

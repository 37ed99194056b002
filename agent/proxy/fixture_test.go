package proxy_test

import (
	"bufio"
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"encoding/base64"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/proxy"
	"vault-plugin-secrets-oracle-financials/internal/memnet"
)

const (
	podURL    = "https://localhost:8443" // no HTTPS_PROXY applies to localhost
	proxyURL  = "http://localhost:9721"
	rest      = "/fscmRestApi/resources/latest/"
	erp       = "/fscmService/ErpIntegrationService"
	publisher = "/xmlpserver/services/v2/ReportService"
)

// A fixture is a proxy between a fake Vault and a fake pod.
type fixture struct {
	t          *testing.T
	proxy      *proxy.Proxy
	front, pod *memnet.Server

	mu sync.Mutex
	settings
	received []received
	cutOff   []string // the bodies that ended early
	results  []proxy.Result
	reads    map[string]int
	reports  []url.Values // the reads of creds/ that ask for a check
	tests    int          // logins by which the proxy tested the credential
	inARow   int          // failed logins
	most     int          // the highest inARow
	log      bytes.Buffer
}

type settings struct {
	server       string
	served, live int // versions of the password
	state        string
	tokens       bool
	checks       bool // Vault checks a reported password
	connector    string
	standby      string // the other user of a pair
	vaultErr     error
	vaultHangs   bool
	readsFirst   bool // the pod reads a body before it refuses the login
	noHeaderAuth bool
	handle       http.HandlerFunc
	gateway      func(http.ResponseWriter, *http.Request) (answered bool) // sees each request before the pod
	handleTest   http.HandlerFunc                                         // replaces the answers of serveTest
}

type received struct {
	Method, Target, Body string
	Header, Trailer      http.Header
}

func password(version int) string { return fmt.Sprintf("Live<§>%d", version) }

// run calls test with a new fixture, in fake time.
func run(t *testing.T, c config.Proxy, test func(*testing.T, *fixture)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		f := &fixture{t: t, reads: map[string]int{}, settings: settings{server: podURL, served: 1, live: 1, connector: "For-the-proxy"}}
		f.pod = memnet.Serve(f)
		transport := proxy.NewTransport(nil)
		transport.DialTLSContext = f.pod.Dial
		c.Mount, c.Integration = "m", "gl"
		var err error
		f.proxy, err = proxy.New(proxy.Options{
			Config: c, Vault: f, Transport: transport, RestrictHostHeader: true, Log: hclog.New(&hclog.LoggerOptions{Output: &f.log, Mutex: &f.mu}),
			OnResult: func(r proxy.Result) { f.set(func() { f.results = append(f.results, r) }) },
		})
		if err != nil {
			t.Fatal(err)
		}

		f.front = memnet.Serve(f.proxy)
		defer func() {
			f.front.Close()
			f.pod.Close()
			time.Sleep(24 * time.Hour)

			for _, password := range []string{"Live", "Stale", "For-the-proxy"} {
				if f.logged(password) {
					t.Errorf("the log contains %q, want no password:\n%s", password, &f.log)
				}
			}
			if got := f.proxy.Waiting(); got != 0 {
				t.Errorf("%d requests still wait, want 0", got)
			}
		}()
		test(t, f)
	})
}

func (f *fixture) set(change func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	change()
}

func (f *fixture) logged(text string) (found bool) {
	f.set(func() { found = strings.Contains(f.log.String(), text) })
	return found
}

// take returns the requests that the pod accepted and read completely since the last call.
func (f *fixture) take() (all []received) {
	f.set(func() { all, f.received = f.received, nil })
	return all
}

// login counts a login as Oracle does. The lock is held.
func (f *fixture) login(accepted bool) bool {
	f.inARow++
	if accepted {
		f.inARow = 0
	}
	f.most = max(f.most, f.inARow)
	return accepted
}

func (f *fixture) ReadWithContext(ctx context.Context, path string) (*api.Secret, error) {
	return f.ReadWithDataWithContext(ctx, path, nil)
}

func (f *fixture) ReadWithDataWithContext(ctx context.Context, path string, arguments map[string][]string) (*api.Secret, error) {
	f.mu.Lock()
	if f.vaultHangs {
		f.mu.Unlock()
		<-ctx.Done()
		return nil, ctx.Err()
	}
	defer f.mu.Unlock()

	f.reads[path]++
	data := map[string]any{
		"server_url": f.server, "rest_api_url": f.server + rest,
		"username": "API_GL", "timeout": 30, "retry_attempts": 3, "modules": []any{},
	}

	switch {
	case f.vaultErr != nil:
		return nil, f.vaultErr
	case path == "m/connector/gl":
		data = map[string]any{"oracle-financials-username": "API_GL", "oracle-financials-password": f.connector}
	case path == "m/token/gl" && !f.tokens:
		return nil, &api.ResponseError{StatusCode: 400, Errors: []string{"this integration has no access tokens"}}

	case path == "m/token/gl":
		maps.Copy(data, map[string]any{
			"token": "Live-token", "token_type": "Bearer",
			"expires_time": "2030-01-01T00:00:00Z", "ttl": 600, "rotation_period": 900,
		})

	default:
		data["standby_username"] = f.standby
		state := cmp.Or(f.state, "usable")
		query := url.Values(arguments)
		reported := cmp.Or(query.Get("refused_version"), query.Get("doubted_version")) == strconv.Itoa(f.served)
		if reported {
			f.reports = append(f.reports, query)
		}
		switch query.Get("test_result") {
		case "accepted":
			reported = false
		case "refused":
			f.state = "refused"
		case "":
			reported = reported && query.Has("refused_version")
		}
		if f.checks && f.state == "" && reported {
			state = "verified"
			if !f.login(f.served == f.live) {
				state, f.state = "refused", "refused"
			}
		}
		maps.Copy(data, map[string]any{
			"password": password(f.served), "credential_version": f.served, "ttl": 300,
			"last_vault_rotation": "2026-01-01T00:00:00Z", "password_state": state,
		})
		data["failed_logins"], data["reported_logins"] = 0, 0
	}

	return &api.Secret{Data: data}, nil
}

// ServeHTTP is the pod. Paths with "closed" refuse every login.
func (f *fixture) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var gateway func(http.ResponseWriter, *http.Request) bool
	f.set(func() { gateway = f.gateway })
	if gateway != nil && gateway(w, r) {
		return
	}
	_, sent, _ := r.BasicAuth()
	f.mu.Lock()
	s := f.settings

	if r.URL.RawQuery == "limit=1&onlyData=true" {
		f.mu.Unlock()
		f.serveTest(w, r)
		return
	}

	accepted := s.noHeaderAuth || f.login((sent == password(s.live) || r.Header.Get("Authorization") == "Bearer Live-token") &&
		!strings.Contains(r.URL.Path, "closed"))
	f.mu.Unlock()
	if !accepted {
		if s.readsFirst {
			_, _ = io.Copy(io.Discard, r.Body)
		}
		time.Sleep(100 * time.Millisecond)
		w.WriteHeader(http.StatusUnauthorized)
		return
	}

	body, err := io.ReadAll(r.Body)
	if err != nil {
		f.set(func() { f.cutOff = append(f.cutOff, string(body)) })
		panic(http.ErrAbortHandler)
	}
	f.set(func() {
		f.received = append(f.received, received{r.Method, r.RequestURI, string(body), r.Header.Clone(), r.Trailer})
	})

	if s.handle != nil {
		s.handle(w, r)
	}
}

// serveTest answers the requests with which the proxy finds out whether the pod is up and takes the credential.
func (f *fixture) serveTest(w http.ResponseWriter, r *http.Request) {
	_, sent, _ := r.BasicAuth()
	authorization, accepted := r.Header.Get("Authorization"), false
	var intercept http.HandlerFunc
	f.set(func() {
		intercept = f.handleTest
		if authorization != "" {
			f.tests++
			accepted = f.login(sent == password(f.live) || authorization == "Bearer Live-token")
		}
	})

	switch {
	case intercept != nil:
		intercept(w, r)
	case accepted:
		_, _ = io.WriteString(w, `{"items": []}`)
	default:
		w.WriteHeader(http.StatusUnauthorized)
	}
}

type answer struct {
	Status, Interim int // Status is 0 if the connection broke
	Header, Trailer http.Header
	Body            string
	CutOff          bool
}

// exchange writes a request as it is, and reads the answer.
func exchange(conn net.Conn, request string) (a answer) {
	defer conn.Close()
	go io.WriteString(conn, request) //nolint:errcheck // the server may answer early

	method, _, _ := strings.Cut(request, " ")
	for reader := bufio.NewReader(conn); ; a.Interim++ {
		response, err := http.ReadResponse(reader, &http.Request{Method: method})
		if err != nil {
			return a
		}
		body, err := io.ReadAll(response.Body)
		response.Body.Close()
		if response.StatusCode >= 200 {
			return answer{response.StatusCode, a.Interim, response.Header, response.Trailer, string(body), err != nil}
		}
	}
}

func send(to *memnet.Server, request string) answer {
	conn, err := to.Dial(context.Background(), "", "")
	if err != nil {
		return answer{}
	}
	return exchange(conn, request)
}

func head(method, target string, headers ...string) string {
	return strings.Join(append([]string{method + " " + target + " HTTP/1.1", "Host: localhost:9721"}, headers...), "\r\n") + "\r\n\r\n"
}

func get(target string, headers ...string) string { return head("GET", target, headers...) }

func post(target, body string, headers ...string) string {
	return head("POST", target, append(headers, fmt.Sprint("Content-Length: ", len(body)))...) + body
}

func basic(username, password string) string {
	return "Authorization: Basic " + base64.StdEncoding.EncodeToString([]byte(username+":"+password))
}

// want sends a request through the proxy and checks the status.
func (f *fixture) want(status int, request string) answer {
	f.t.Helper()
	a := send(f.front, request)
	if a.Status != status {
		f.t.Errorf("%.150q: got %d %.400s, want %d", request, a.Status, a.Body, status)
	}
	return a
}

// within is want with a limit in fake time.
func (f *fixture) within(limit time.Duration, status int, request string) answer {
	f.t.Helper()
	began := time.Now()
	a := f.want(status, request)
	if time.Since(began) > limit {
		f.t.Errorf("%.80q took %s, want at most %s", request, time.Since(began), limit)
	}
	return a
}

func parallel(n int, do func(i int)) (wait func()) {
	var all sync.WaitGroup
	for i := range n {
		all.Go(func() { do(i) })
	}
	return all.Wait
}

func envelope(header, body string) string {
	return `<s:Envelope xmlns:s="http://schemas.xmlsoap.org/soap/envelope/"><s:Header>` + header + `</s:Header><s:Body>` + body + `</s:Body></s:Envelope>`
}

func security(password string) string {
	return `<o:Security xmlns:o="o"><o:UsernameToken><o:Username>API_GL</o:Username><o:Password>` + password + `</o:Password></o:UsernameToken></o:Security>`
}

func report(data, username, password string) string {
	return envelope("", `<runReport><data>`+data+`</data><userID>`+username+`</userID><password>`+password+`</password></runReport>`)
}

func gzipped(text string) string {
	var b strings.Builder
	w, _ := gzip.NewWriterLevel(&b, gzip.BestSpeed)
	fmt.Fprint(w, text)
	w.Close()
	return b.String()
}

// noise returns n characters that hardly compress.
func noise(n int) string {
	raw := make([]byte, n)
	_, _ = rand.NewChaCha8([32]byte{}).Read(raw)
	return base64.StdEncoding.EncodeToString(raw)[:n]
}

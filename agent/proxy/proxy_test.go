package proxy_test

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httptrace"
	"net/textproto"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/agent/proxy"
	"vault-plugin-secrets-oracle-financials/client"
)

// vault serves one credential of a pod.
type vault struct {
	server   string
	password *atomic.Value
	broken   error
}

func (v *vault) ReadWithContext(context.Context, string) (*api.Secret, error) {
	if v.broken != nil {
		return nil, v.broken
	}
	return &api.Secret{Data: map[string]any{
		"server_url": v.server, "rest_api_url": v.server + "/fscmRestApi/resources/latest/", "username": "API_GL", "password": v.password.Load(),
		"timeout": json.Number("30"), "retry_attempts": json.Number("3"), "modules": []any{"GL"}, "credential_version": json.Number(map[any]string{"live": "1", "next": "2"}[v.password.Load()]),
		"last_vault_rotation": map[any]string{"live": "2026-01-01T00:00:00Z", "next": "2026-02-01T00:00:00Z"}[v.password.Load()],
	}}, nil
}

// started is a pod with its proxy, and what the pod was asked.
type started struct {
	pod, proxy *httptest.Server
	vault      *vault
	password   atomic.Value // that Vault serves and the pod takes
	asked      atomic.Int64
	reads      atomic.Bool // the pod reads a request before it refuses it
}

func start(t *testing.T, pod http.HandlerFunc, change func(*proxy.Options)) *started {
	t.Helper()
	s := &started{}
	s.password.Store("live")
	s.pod = httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s.asked.Add(1)
		if name, password, _ := r.BasicAuth(); name != "API_GL" || password != s.password.Load() {
			if s.reads.Load() {
				_, _ = io.Copy(io.Discard, r.Body)
			}
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		pod(w, r)
	}))
	t.Cleanup(s.pod.Close)
	s.vault = &vault{server: s.pod.URL, password: &s.password}
	base := s.pod.Client().Transport.(*http.Transport)
	base.ExpectContinueTimeout = time.Minute
	access, err := client.New(client.Options{Vault: s.vault, Path: "oracle-financials/creds/gl", Base: base, RotationWait: time.Second})
	if err != nil {
		t.Fatal(err)
	}
	options := proxy.Options{Name: "gl", Access: access, Log: hclog.NewNullLogger()}
	if change != nil {
		change(&options)
	}
	s.proxy = httptest.NewServer(proxy.New(options))
	t.Cleanup(s.proxy.Close)
	return s
}

func (s *started) ask(t *testing.T, method, path string, body io.Reader, headers ...string) (int, http.Header, string) {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), method, s.proxy.URL+path, body)
	if err != nil {
		t.Fatal(err)
	}
	for i := 0; i < len(headers); i += 2 {
		request.Header.Set(headers[i], headers[i+1])
	}
	response, err := http.DefaultTransport.RoundTrip(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	return response.StatusCode, response.Header, string(text)
}

// A program that knows an old password goes on, and follows links through pages.
func TestAProgramGoesOn(t *testing.T) {
	t.Parallel()
	var s *started
	s = start(t, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/vnd.oracle.adf.resourcecollection+json")
		fmt.Fprintf(w, `{"items":[%q],"links":[{"href":"%s/next?page=2"}]}`, r.URL.RequestURI(), s.pod.URL)
	}, nil)
	status, _, body := s.ask(t, "GET", "/fscmRestApi/resources/latest/ledgersLOV?q=a%20b;c=d&limit=1", nil, "Authorization", "Basic b2xkOm9sZA==", "Accept-Encoding", "br")
	want := fmt.Sprintf(`{"items":["/fscmRestApi/resources/latest/ledgersLOV?q=a%%20b;c=d&limit=1"],"links":[{"href":"%s/next?page=2"}]}`, s.proxy.URL)
	if status != 200 || body != want {
		t.Errorf("%d %s\nwant %s", status, body, want)
	}
}

// The proxy speaks with the program by itself: Java's client asks each time for HTTP/2, and Node's takes a second 100 Continue for
// a mistake.
func TestWhatIsBetweenTheProgramAndTheProxy(t *testing.T) {
	t.Parallel()
	s := start(t, func(w http.ResponseWriter, r *http.Request) {
		if body, err := io.ReadAll(r.Body); err != nil || len(body) == 0 || r.Header.Get("Upgrade") != "" {
			w.WriteHeader(http.StatusInternalServerError)
		}
	}, nil)
	for _, length := range []int{10, 1 << 20} {
		var interim atomic.Int64
		ctx := httptrace.WithClientTrace(t.Context(), &httptrace.ClientTrace{Got1xxResponse: func(int, textproto.MIMEHeader) error {
			interim.Add(1)
			return nil
		}})
		request, err := http.NewRequestWithContext(ctx, "POST", s.proxy.URL, strings.NewReader(strings.Repeat("x", length)))
		if err != nil {
			t.Fatal(err)
		}
		for name, value := range map[string]string{"Expect": "100-continue", "Connection": "Upgrade, HTTP2-Settings", "Upgrade": "h2c", "HTTP2-Settings": "AAEAAEAA"} {
			request.Header.Set(name, value)
		}
		response, err := (&http.Transport{ExpectContinueTimeout: time.Minute}).RoundTrip(request)
		if err != nil {
			t.Fatal(err)
		}
		_ = response.Body.Close()
		if response.StatusCode != 200 || interim.Load() != 1 {
			t.Errorf("%d bytes: %d after %d interim answers", length, response.StatusCode, interim.Load())
		}
	}
}

// A redirect is for the program: the proxy follows none, and another server gets no access.
func TestRedirectsAreForTheProgram(t *testing.T) {
	t.Parallel()
	var s *started
	s = start(t, func(w http.ResponseWriter, r *http.Request) {
		to := s.pod.URL + "/there"
		if r.URL.Path == "/out" {
			to = "https://elsewhere.example/"
		}
		http.Redirect(w, r, to, http.StatusFound)
	}, nil)
	for path, want := range map[string]string{"/in": s.proxy.URL + "/there", "/out": "https://elsewhere.example/"} {
		if status, header, _ := s.ask(t, "GET", path, nil); status != http.StatusFound || header.Get("Location") != want {
			t.Errorf("%s: %d to %s, want %s", path, status, header.Get("Location"), want)
		}
	}
}

// The program's own password never reaches Oracle, and a long message streams through.
func TestASOAPMessage(t *testing.T) {
	t.Parallel()
	journal := strings.Repeat("0123456789abcdef", 1<<18) // 4 MiB
	s := start(t, func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil || r.ContentLength >= 0 && int64(len(body)) != r.ContentLength || strings.Contains(string(body), "mine") || !strings.HasSuffix(string(body), journal+"</e:Body></e:Envelope>") {
			w.WriteHeader(http.StatusInternalServerError)
		}
	}, nil)
	message := `<e:Envelope><e:Header><w:Security><w:UsernameToken><w:Username>old</w:Username><w:Password>mine</w:Password></w:UsernameToken></w:Security></e:Header><e:Body>` + journal + `</e:Body></e:Envelope>`
	for _, media := range []string{"text/xml; charset=utf-8", "Text/XML;charset=UTF-8; charset=utf-8", `application/soap+xml;action="a`} {
		if status, _, _ := s.ask(t, "POST", "/fscmService/ErpIntegrationService", strings.NewReader(message), "Content-Type", media); status != 200 {
			t.Errorf("%s: the pod answered %d", media, status)
		}
	}
	var packed bytes.Buffer
	packer := gzip.NewWriter(&packed)
	if _, err := io.WriteString(packer, message); err != nil || packer.Close() != nil {
		t.Fatal(err)
	}
	for encoding, want := range map[string]int{"gzip": 200, "br": 502} {
		before := s.asked.Load()
		status, _, said := s.ask(t, "POST", "/x", bytes.NewReader(packed.Bytes()), "Content-Type", "text/xml", "Content-Encoding", encoding)
		if status != want || (s.asked.Load() > before) != (want == 200) {
			t.Errorf("packed as %s: %d %s", encoding, status, said)
		}
	}
}

// Whoever is let in by connector/ has to send what that shows, and nobody's password reaches Oracle.
func TestTheConnectorsLogin(t *testing.T) {
	t.Parallel()
	s := start(t, func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusNoContent) }, func(o *proxy.Options) {
		o.Login = func(context.Context, bool) (proxy.Login, error) {
			return proxy.Login{Username: "API_GL", Password: client.NewPassword("for-the-proxy")}, nil
		}
	})
	for sent, want := range map[string]int{"API_GL:for-the-proxy": 204, "api_gl:for-the-proxy": 204, "API_GL:live": 401, "API_GL:": 401, "x:for-the-proxy": 401} {
		before := s.asked.Load()
		request := httptest.NewRequest("GET", "/", nil)
		name, password, _ := strings.Cut(sent, ":")
		request.SetBasicAuth(name, password)
		status, _, _ := s.ask(t, "GET", "/x", nil, "Authorization", request.Header.Get("Authorization"))
		if status != want || (s.asked.Load() > before) != (want == 204) {
			t.Errorf("%s: %d", sent, status)
		}
	}
}

// What is wrong is said in one sentence to the program, and nothing reaches Oracle.
func TestWhatIsWrongIsSaid(t *testing.T) {
	t.Parallel()
	s := start(t, func(http.ResponseWriter, *http.Request) {}, nil)
	s.vault.broken = errors.New("Vault is sealed")
	if status, _, body := s.ask(t, "GET", "/x", nil); status != http.StatusBadGateway || !strings.Contains(body, "Vault is sealed") || strings.Count(body, "\n") != 1 || s.asked.Load() != 0 {
		t.Errorf("%d %q, %d requests", status, body, s.asked.Load())
	}
}

// A password that was renewed just then costs the program nothing: Oracle did nothing with what it refused, and a short request
// is sent again, once. So is a long one, unless the server had begun to read it.
func TestARenewalIsNotSeen(t *testing.T) {
	t.Parallel()
	for name, row := range map[string]struct {
		length, want int
		reads        bool
		says         string
	}{
		"a short one":             {100, 200, true, ""},
		"as long as is kept":      {256 << 10, 200, true, ""},
		"a long one":              {256<<10 + 1, 200, false, ""},
		"a long one that is read": {256<<10 + 2, 502, true, "did not process the request: send the request again later"},
		"a journal":               {8 << 20, 200, false, ""},
		"a journal that is read":  {8 << 20, 502, true, "did not process the request: send the request again later"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var results []proxy.Result
			s := start(t, func(w http.ResponseWriter, r *http.Request) {
				if body, err := io.ReadAll(r.Body); err != nil || len(body) != row.length && r.Method == "POST" {
					w.WriteHeader(http.StatusInternalServerError)
				}
			}, func(o *proxy.Options) { o.Counted = func(r proxy.Result) { results = append(results, r) } })
			if status, _, _ := s.ask(t, "GET", "/x", nil); status != 200 {
				t.Fatal(status)
			}
			s.password.Store("next")
			s.reads.Store(row.reads)
			before := s.asked.Load()
			status, header, body := s.ask(t, "POST", "/x", strings.NewReader(strings.Repeat("x", row.length)))
			if status != row.want || !strings.Contains(body, row.says) || header.Get("WWW-Authenticate") != "" {
				t.Errorf("%d %s", status, body)
			}
			want := map[int]proxy.Result{200: proxy.Answered, 502: proxy.Refused}[row.want]
			if sent := s.asked.Load() - before; sent > 2 || row.want == 502 && sent != 1 || len(results) != 2 || results[1] != want {
				t.Errorf("%d requests, %v", sent, results)
			}
			if status, _, _ := s.ask(t, "GET", "/x", nil); status != 200 {
				t.Errorf("the next request got %d", status)
			}
		})
	}
}

// What a program has to send is a secret, too.
func TestALoginIsNotPrinted(t *testing.T) {
	t.Parallel()
	login := proxy.Login{Username: "API_GL", Password: client.NewPassword("canary")}
	for _, verb := range []string{"%v", "%+v", "%#v", "%s", "%x"} {
		if text := fmt.Sprintf(verb, login); strings.Contains(text, "canary") || strings.Contains(text, fmt.Sprintf("%x", "canary")) {
			t.Errorf("%s shows %s", verb, text)
		}
	}
}

// An access that Oracle refuses is no fault of the program's own password: it is told why, and not asked for another.
func TestARefusedAccessIsNotTheProgramsFault(t *testing.T) {
	t.Parallel()
	var results []proxy.Result
	s := start(t, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("WWW-Authenticate", `Basic realm="owsm"`)
		w.WriteHeader(http.StatusUnauthorized)
	}, func(o *proxy.Options) { o.Counted = func(r proxy.Result) { results = append(results, r) } })
	for range 2 { // the second is not sent
		status, header, body := s.ask(t, "GET", "/x", nil, "Authorization", "Basic b2xkOm9sZA==")
		if status != http.StatusBadGateway || header.Get("WWW-Authenticate") != "" || !strings.Contains(body, "status in Vault") {
			t.Errorf("%d %v %s", status, header, body)
		}
	}
	if !slices.Equal(results, []proxy.Result{proxy.Refused, proxy.Refused}) || s.asked.Load() != 1 {
		t.Errorf("%v after %d requests", results, s.asked.Load())
	}
}

package engine_test

import (
	"bytes"
	"context"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/vaultauth"
)

// token is the Vault token of the test client.
const token = "hvs.canary"

// fakeSession is a Vault login that always returns the same client or error.
type fakeSession struct {
	client   *api.Client
	failure  error
	rejected int
}

func (s *fakeSession) Client() (*api.Client, error) { return s.client, s.failure }
func (s *fakeSession) ReportForbidden()             { s.rejected++ }

// request is a request that the fake Vault received.
type request struct {
	method, path, query, token string
	body                       map[string]any
}

// serve starts a fake Vault with TLS. It returns an engine.Client that uses it, the client's session, and the requests received.
func serve(t *testing.T, answer http.HandlerFunc) (*engine.Client, *fakeSession, *[]request) {
	t.Helper()
	requests := &[]request{}
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		received := request{method: r.Method, path: r.URL.Path, query: r.URL.RawQuery, token: r.Header.Get("X-Vault-Token")}
		if raw, err := io.ReadAll(r.Body); err == nil && len(raw) > 0 {
			if err := json.Unmarshal(raw, &received.body); err != nil {
				t.Errorf("the body is no JSON: %s", raw)
			}
		}
		*requests = append(*requests, received)
		answer(w, r)
	}))
	t.Cleanup(server.Close)

	vault := &fakeSession{client: client(t, server)}
	return engine.New(vault), vault, requests
}

// client returns a logged-in client for server. It comes from package vaultauth, so that it has the product's limits.
func client(t *testing.T, server *httptest.Server) *api.Client {
	t.Helper()
	dir := t.TempDir()
	authority, sink := filepath.Join(dir, "ca.pem"), filepath.Join(dir, "token")
	for path, content := range map[string][]byte{
		authority: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}), sink: []byte(token),
	} {
		if err := os.WriteFile(path, content, 0o600); err != nil {
			t.Fatal(err)
		}
	}

	handler := server.Config.Handler
	server.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, `{"data":{"ttl":3600}}`) })
	defer func() { server.Config.Handler = handler }()
	auth := config.Auth{Method: config.MethodTokenFile, TokenFile: sink}
	session, err := vaultauth.New(config.Vault{Address: server.URL, CACert: authority, Auth: auth}, hclog.NewNullLogger())
	if err != nil {
		t.Fatal(err)
	}
	if err := session.Login(t.Context()); err != nil {
		t.Fatal(err)
	}

	client, err := session.Client()
	if err != nil {
		t.Fatal(err)
	}
	return client
}

// respond returns a handler that sends a fixed status and body.
func respond(status int, body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		fmt.Fprint(w, body)
	}
}

const statusAnswer = `{"data":{"api_level":99,"state":"ok","severity":"ok","event_seq":9007199254740993,"days_until_expiry":31},"warnings":["held: no login"]}`

func TestRequestsAndResponses(t *testing.T) {
	report := respond(200, `{"data":{"api_level":99,"revision":"A-1","full":true,`+
		`"integrations":[{"name":"gl-prod","state":"ok","event_seq":9007199254740993}],"counts":{"ok":1}}}`)
	progress := respond(200, `{"data":{"due":7,"remaining":2,"results":[{"name":"gl-prod","action":"check"}]}}`)
	cases := map[string]struct {
		answer http.HandlerFunc
		ask    func(*engine.Client) error
		want   request
	}{
		"first page of a report": {report, func(e *engine.Client) error {
			got, err := e.ReadStatusReport(t.Context(), "oracle-financials", "", "")
			if err == nil && (got.Revision != "A-1" || !got.Full || got.Statuses[0].LastEventSeq != 9007199254740993 ||
				got.Statuses[0].Mount != "oracle-financials") {
				err = fmt.Errorf("got %+v", got)
			}
			return err
		}, request{method: "GET", path: "/v1/oracle-financials/report", query: "limit=500"}},
		"later page of changes": {report, func(e *engine.Client) error {
			_, err := e.ReadStatusReport(t.Context(), "team-a/oracle-financials", "A-1", "gl-prod")
			return err
		}, request{method: "GET", path: "/v1/team-a/oracle-financials/report", query: "after=gl-prod&since=A-1"}},
		"a sweep": {progress, func(e *engine.Client) error {
			got, err := e.Sweep(t.Context(), "oracle-financials", engine.SweepRequest{})
			if err == nil && (got.Due != 7 || got.Remaining != 2 || got.Mount != "oracle-financials" || got.Results[0].Action != "check") {
				err = fmt.Errorf("got %+v", got)
			}
			return err
		}, request{method: "PUT", path: "/v1/oracle-financials/sweep", body: map[string]any{"wait": 0.0, "dry_run": false}}},
		"dry run with a wait": {progress, func(e *engine.Client) error {
			_, err := e.Sweep(t.Context(), "m", engine.SweepRequest{Wait: 10 * time.Second, DryRun: true})
			return err
		}, request{method: "PUT", path: "/v1/m/sweep", body: map[string]any{"wait": 10.0, "dry_run": true}}},
		"a status": {respond(200, statusAnswer), func(e *engine.Client) error {
			got, err := e.Status(t.Context(), "m", "gl-prod")
			if err == nil && (got.Name != "gl-prod" || got.Mount != "m" || got.LastEventSeq != 9007199254740993 || *got.ExpiryDays != 31) {
				err = fmt.Errorf("got %+v", got)
			}
			return err
		}, request{method: "GET", path: "/v1/m/status/gl-prod"}},
		"a check": {respond(200, statusAnswer), func(e *engine.Client) error {
			got, warnings, err := e.Check(t.Context(), "m", "gl.prod-1_x")
			if err == nil && (got.Name != "gl.prod-1_x" || got.LastEventSeq != 9007199254740993 || !slices.Equal(warnings, []string{"held: no login"})) {
				err = fmt.Errorf("got %+v and %v", got, warnings)
			}
			return err
		}, request{method: "PUT", path: "/v1/m/check/gl.prod-1_x", body: map[string]any{}}},
		"a rotation": {respond(200, statusAnswer), func(e *engine.Client) error {
			got, warnings, err := e.Rotate(t.Context(), "m", "gl-prod")
			if err == nil && (got.State != "ok" || len(warnings) != 1) {
				err = fmt.Errorf("got %+v and %v", got, warnings)
			}
			return err
		}, request{method: "PUT", path: "/v1/m/rotate/gl-prod", body: map[string]any{"force": true}}},
	}

	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			e, vault, requests := serve(t, c.answer)
			if err := c.ask(e); err != nil {
				t.Fatal(err)
			}
			c.want.token = token

			if diff := cmp.Diff([]request{c.want}, *requests, cmp.AllowUnexported(request{})); diff != "" {
				t.Errorf("requests (-want +got):\n%s", diff)
			}
			if vault.rejected != 0 {
				t.Error("the session was told of a 403")
			}
		})
	}
}

func TestAPILevelDecidesWhetherEngineIsRefused(t *testing.T) {
	for level, refused := range map[int]bool{account.APILevel - 1: true, account.APILevel: false, account.APILevel + 1: false} {
		e, _, _ := serve(t, respond(200, fmt.Sprintf(`{"data":{"api_level":%d,"revision":"A-1","state":"ok"}}`, level)))

		_, reportErr := e.ReadStatusReport(t.Context(), "m", "", "")
		_, statusErr := e.Status(t.Context(), "m", "gl")
		_, _, checkErr := e.Check(t.Context(), "m", "gl")

		for _, err := range []error{reportErr, statusErr, checkErr} {
			if (err != nil) != refused || engine.IsKind(err, engine.TooOld) != refused {
				t.Errorf("api_level %d: got the error %v, want a refusal: %t", level, err, refused)
			}
		}
	}
}

func TestInvalidNameIsNotSent(t *testing.T) {
	e, _, requests := serve(t, respond(200, statusAnswer))
	for _, name := range []string{"", ".", "..", "../creds/gl-prod", "a/b", "a%2fb", "-x", "a b", "x?list=true", "x\n"} {
		_, statusErr := e.Status(t.Context(), "m", name)
		_, _, checkErr := e.Check(t.Context(), "m", name)
		_, _, rotateErr := e.Rotate(t.Context(), "m", name)
		for _, err := range []error{statusErr, checkErr, rotateErr} {
			var fault *engine.Fault
			if !errors.As(err, &fault) || fault.Kind != engine.Refused || !strings.Contains(fault.Text, "vault list m/status") {
				t.Errorf("%q: %v", name, err)
			}
		}
	}

	if len(*requests) != 0 {
		t.Errorf("requests %v", *requests)
	}
}

func TestUnansweredRequestTimesOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		silent := roundTripper(func(r *http.Request) (*http.Response, error) {
			<-r.Context().Done()
			return nil, r.Context().Err()
		})

		client, err := api.NewClient(&api.Config{Address: "http://vault.test", HttpClient: &http.Client{Transport: silent}, Timeout: time.Hour})
		if err != nil {
			t.Fatal(err)
		}
		e := engine.New(&fakeSession{client: client})
		for _, ask := range []func(context.Context) error{
			func(ctx context.Context) error {
				_, err := e.ReadStatusReport(ctx, "m", "", "")
				return err
			},
			func(ctx context.Context) error {
				_, _, err := e.Rotate(ctx, "m", "x")
				return err
			},
		} {
			began := time.Now()
			var fault *engine.Fault
			err := ask(t.Context())
			if !errors.As(err, &fault) || fault.Kind != engine.Unreachable || !strings.Contains(fault.Text, "did not respond in time") {
				t.Errorf("got %v", err)
			}
			if took := time.Since(began); took < 50*time.Second || took > time.Minute {
				t.Errorf("it took %v", took)
			}

			ctx, cancel := context.WithCancel(t.Context())
			cancel()
			if err := ask(ctx); !errors.As(err, &fault) || fault.Kind != engine.Unreachable || !errors.Is(err, context.Canceled) {
				t.Errorf("after cancellation: %v", err)
			}
		}
	})
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func TestLargeResponseIsReadCompletely(t *testing.T) {
	// The body of a write's response can be read only until the request's context ends. A large body exposes that.
	results := strings.Repeat(`{"name":"gl-prod","action":"skip","reason":"not due"},`, 50_000)
	e, _, _ := serve(t, respond(200, `{"data":{"due":0,"results":[`+strings.TrimSuffix(results, ",")+`]}}`))
	progress, err := e.Sweep(t.Context(), "m", engine.SweepRequest{DryRun: true})
	if err != nil || len(progress.Results) != 50_000 {
		t.Errorf("%d results, %v", len(progress.Results), err)
	}
}

func TestEndlessResponseIsCutOff(t *testing.T) {
	for _, status := range []int{200, 500} {
		e, _, _ := serve(t, func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(status)
			for chunk := bytes.Repeat([]byte(" "), 1<<20); ; {
				if _, err := w.Write(chunk); err != nil {
					return
				}
			}
		})

		var fault *engine.Fault
		_, err := e.ReadStatusReport(t.Context(), "m", "", "")
		if !errors.As(err, &fault) || fault.Kind != engine.Broken || !strings.Contains(fault.Text, "larger than 32 MiB") {
			t.Errorf("%d: %v", status, err)
		}
	}
}

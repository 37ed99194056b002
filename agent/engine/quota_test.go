package engine_test

import (
	"net/http"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

func TestOnlyQuotaRefusalsAreRetried(t *testing.T) {
	const quota = `{"errors":["request path \"m/x\": rate limit quota exceeded"]}`
	read := func(e *engine.Client) error { return e.Read(t.Context(), "m", "x", nil, &struct{}{}) }

	list := func(e *engine.Client) error {
		_, err := e.ListSecrets(t.Context(), "m/x")
		return err
	}
	patch := func(e *engine.Client) error {
		_, err := e.Patch(t.Context(), "m", "x", engine.Fields{"a": "b"}, nil)
		return err
	}
	for name, test := range map[string]struct {
		send             func(*engine.Client) error
		status           int
		body, retryAfter string
		repeated         bool
	}{
		"read":                   {read, 429, quota, "", true},
		"list":                   {list, 429, quota, "", true},
		"patch":                  {patch, 429, quota, "1", true},
		"read at a gateway":      {read, 429, "busy", "1", true},
		"patch at a gateway":     {patch, 429, "busy", "1", false},
		"standby":                {read, 429, `{"standby":true}`, "", false},
		"unavailable":            {patch, 503, `{"errors":[]}`, "1", false},
		"wait beyond the limit":  {read, 429, quota, "3600", false},
		"text with other status": {patch, 400, quota, "", false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var first time.Time
			e, _, requests := serve(t, func(w http.ResponseWriter, r *http.Request) {
				if first.IsZero() {
					first = time.Now()
					w.Header().Set("Retry-After", test.retryAfter)
					respond(test.status, test.body)(w, r)
					return
				}

				if test.retryAfter != "" && time.Since(first) < time.Second {
					t.Error("the request came before Retry-After")
				}
				respond(200, `{"data":{}}`)(w, r)
			})

			err := test.send(e.SetQuotaWait(time.Minute, nil))

			if !test.repeated {
				if got := engine.FaultOf(err).HTTPStatus; got != test.status {
					t.Errorf("status = %d (%v), want %d", got, err, test.status)
				}
				if len(*requests) != 1 {
					t.Errorf("requests = %v, want 1", *requests)
				}
				return
			}

			if err != nil {
				t.Fatal(err)
			}
			if len(*requests) != 2 {
				t.Fatalf("requests = %v, want 2", *requests)
			}
			if got, want := (*requests)[1].body["a"], (*requests)[0].body["a"]; got != want {
				t.Errorf("field of the repeated request = %v, want %v", got, want)
			}
		})
	}
}

func TestFaultHasEngineErrorCode(t *testing.T) {
	for body, want := range map[string]usererror.Details{
		`{"errors":["busy"],"data":{"code":"unreachable","throttled":true}}`: {Code: usererror.Unreachable, Throttled: true},
		`{"errors":["HTTP 429 is its name"],"data":{"code":"invalid"}}`:      {Code: usererror.Invalid},
		`{"errors":["Vault itself has no code for HTTP 429"]}`:               {},
	} {
		e, _, _ := serve(t, respond(400, body))
		_, err := e.Write(t.Context(), "m", "x", nil, nil)
		if got := engine.FaultOf(err); got.HTTPStatus != 400 || got.Code != want.Code || got.Throttled != want.Throttled {
			t.Errorf("%s: got %+v, want %+v", body, got, want)
		}
	}
}

package engine_test

import (
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/vaultauth"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

func TestFaultKindAndAdvice(t *testing.T) {
	noRoute := `{"errors":["no handler for route \"oracle-financials/report\". route entry not found."]}`
	noPlugin := `{"errors":["no handler for route \"oracle-financials/report\". route entry found, but backend is nil."]}`
	list := func(e *engine.Client) error {
		_, err := e.List(t.Context(), "oracle-financials", "policies")
		return err
	}
	report := func(e *engine.Client) error {
		_, err := e.ReadStatusReport(t.Context(), "oracle-financials", "", "")
		return err
	}

	sweep := func(e *engine.Client) error {
		_, err := e.Sweep(t.Context(), "oracle-financials", engine.SweepRequest{})
		return err
	}
	status := func(e *engine.Client) error {
		_, err := e.Status(t.Context(), "oracle-financials", "gl-prod")
		return err
	}

	check := func(e *engine.Client) error {
		_, _, err := e.Check(t.Context(), "oracle-financials", "gl-prod")
		return err
	}
	rotate := func(e *engine.Client) error {
		_, _, err := e.Rotate(t.Context(), "oracle-financials", "gl-prod")
		return err
	}

	cases := map[string]struct {
		answer   http.HandlerFunc
		ask      func(*engine.Client) error
		kind     engine.FaultKind
		wantText string
	}{
		"Vault is sealed": {
			respond(503, `{"errors":["Vault is sealed"]}`), report, engine.Sealed,
			"Vault is sealed: unseal it, and run the command again if it has ended",
		},
		"standby without an active node": {
			respond(500, `{"errors":["local node not active but active cluster node not found"]}`), sweep, engine.StandbyNode,
			"check the cluster",
		},
		"denied report": {
			respond(403, `{"errors":["1 error occurred:\n\t* permission denied\n\n"]}`), report, engine.Denied,
			"Vault denied the agent's token the capability read on oracle-financials/report: " +
				"give the token the policy deploy/policies/agent.hcl, or operator.hcl for a person, with the path of this mount; " +
				"if the engine was moved, correct mounts",
		},
		"expired token": {
			respond(403, `{"errors":["2 errors occurred:\n\t* permission denied\n\t* invalid token\n\n"]}`), report,
			engine.Denied, "the agent's Vault token is no longer valid",
		},
		"denied check": {
			respond(403, `{"errors":["permission denied"]}`), check, engine.Denied,
			"update on oracle-financials/check/gl-prod: give the token the policy deploy/policies/agent.hcl",
		},
		"denied rotation": {
			respond(403, `{"errors":["permission denied"]}`), rotate, engine.Denied,
			"deploy/policies/operator.hcl, which allows rotate/",
		},
		"a mount that was moved": {
			respond(404, noRoute), report, engine.NotFound,
			"no engine is mounted at oracle-financials: if it was moved, correct mounts (vault secrets list shows where it is)",
		},
		"a write to a moved mount":    {respond(404, noRoute), check, engine.NotFound, "no engine is mounted at oracle-financials"},
		"a plugin that did not start": {respond(404, noPlugin), report, engine.Unreachable, "the plugin's file"},
		"a write without a plugin":    {respond(404, noPlugin), check, engine.Unreachable, "checksum"},
		"plugin not executable":       {respond(403, `{"errors":["fork/exec /p: permission denied"]}`), status, engine.Unreachable, "is executable"},
		"write to a stopped plugin":   {respond(500, `{"errors":["internal error"]}`), check, engine.Broken, "the plugin's file and its checksum"},
		"a gateway's 403":             {respond(403, `{"message":"canary"}`), report, engine.Unreachable, "is not Vault"},
		"a gateway's 404 for a list":  {respond(404, `{"message":"canary"}`), list, engine.Unreachable, "is not Vault"},
		"another engine's mount": {
			respond(404, `{"errors":[]}`), report, engine.NotFound,
			"oracle-financials responded, but not like this engine: " +
				"check the mount, and check that the engine's version supports report",
		},
		"another engine's warning": {
			respond(404, `{"data":null,"warnings":["Invalid path for a versioned K/V secrets engine."]}`), report,
			engine.NotFound, "check the mount",
		},
		"read-only path": {
			respond(405, `{"errors":["1 error occurred:\n\t* unsupported operation\n\n"]}`), sweep, engine.NotFound,
			"the engine's version supports sweep",
		},
		"unknown integration": {
			respond(404, `{"errors":["no integration is named \"gl-prod\": list integrations/ shows the names"]}`), status, engine.NotFound,
			`no integration is named "gl-prod": list integrations/ shows the names (mount oracle-financials)`,
		},
		"status from another engine": {respond(404, `{"errors":[]}`), status, engine.NotFound, "the engine's version supports status"},
		"400 with a message": {
			respond(400, `{"errors":["the rotation is unresolved: use reconcile/gl-prod"]}`), rotate, engine.Refused,
			"the rotation is unresolved: use reconcile/gl-prod",
		},
		"400 without a message": {
			respond(400, `{"errors":[]}`), rotate, engine.Broken,
			"returned 400 for oracle-financials/rotate/gl-prod (without a message): check Vault's log",
		},
		"audit failure": {
			respond(500, `{"errors":["internal error"]}`), sweep, engine.Broken,
			"write to syslog, which rejects large entries): check Vault's log",
		},
		"storage error": {
			respond(500, `{"errors":["1 error occurred:\n\t* storage is gone\n\n"]}`), report, engine.Broken,
			"returned 500 for oracle-financials/report (storage is gone): check Vault's log",
		},
		"the engine ran out of time": {
			respond(503, `{"errors":["the engine could not finish in time: read it"]}`), check, engine.Unreachable,
			"the engine could not finish in time",
		},
		"a quota": {
			respond(429, `{"errors":["request path \"x\": rate limit quota exceeded"]}`), report, engine.Unreachable,
			"increase the quota or the agent's interval",
		},
		"proxy's error page": {respond(502, "<html>canary</html>"), report, engine.Unreachable, "returned 502: check that Vault is running"},
		"proxy's login page": {
			respond(200, "<html>canary</html>"), report, engine.Broken,
			"the server that responded is not Vault: check vault.address (or VAULT_ADDR)",
		},
		"proxy's login page for a write": {respond(200, "<html>canary</html>"), sweep, engine.Broken, "the server that responded is not Vault"},
		"empty body":                     {respond(200, ""), report, engine.Broken, "the server that responded is not Vault"},
		"empty body for a write": {
			respond(204, ""), check, engine.Broken,
			"read what oracle-financials/check/gl-prod returned: it has no data; check the mount",
		},
		"report with other fields": {
			respond(200, `{"data":{"keys":["a"]}}`), report, engine.Broken, "the report of oracle-financials: it has no revision",
		},
		"status with other fields": {
			respond(200, `{"data":{"keys":["a"]}}`), status, engine.Broken,
			"the status of oracle-financials/gl-prod: it has no state",
		},
		"status with a wrong type": {
			respond(200, `{"data":{"state":{}}}`), check, engine.Broken,
			"check that the agent and the engine have the same version",
		},
		"sweep with a wrong type": {
			respond(200, `{"data":{"due":"many"}}`), sweep, engine.Broken,
			"check that the agent and the engine have the same version",
		},
		"no data":                           {respond(200, `{"data":null}`), report, engine.Broken, "it has no revision"},
		"a response that repeats the token": {respond(400, `{"errors":["who sent `+token+`?"]}`), check, engine.Refused, "who sent [redacted]?"},
	}

	reached := map[engine.FaultKind]bool{}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			e, vault, requests := serve(t, c.answer)
			err := c.ask(e)
			var fault *engine.Fault
			if !errors.As(err, &fault) || fault.Kind != c.kind || !strings.Contains(fault.Text, c.wantText) {
				t.Fatalf("got %v (%+v), want %s and %q", err, fault, c.kind, c.wantText)
			}
			if strings.ContainsAny(fault.Text, "\n\t") || strings.Contains(fault.Text, "canary") || strings.Contains(fault.Text, "errors occurred") {
				t.Errorf("the text is not one clean sentence: %q", fault.Text)
			}
			if len(*requests) != 1 {
				t.Errorf("got %d requests", len(*requests))
			}

			if told := vault.rejected == 1; told != (c.kind == engine.Denied) || vault.rejected > 1 {
				t.Errorf("the session was told of a 403 %d times", vault.rejected)
			}
			reached[fault.Kind] = true
		})
	}

	for _, kind := range []engine.FaultKind{
		engine.Unreachable, engine.Sealed, engine.StandbyNode, engine.Denied, engine.NotFound, engine.Refused, engine.Broken,
	} {
		if !reached[kind] {
			t.Errorf("no case is of the kind %s", kind)
		}
	}
}

func TestLoginFailureBecomesFault(t *testing.T) {
	cases := map[string]struct {
		failure  error
		kind     engine.FaultKind
		wantText string
	}{
		"Vault is unreachable": {&vaultauth.Failure{Reason: vaultauth.Unreachable, Text: "away"}, engine.Unreachable, "away"},
		"Vault is sealed":      {&vaultauth.Failure{Reason: vaultauth.Sealed, Text: "sealed"}, engine.Sealed, "sealed"},
		"a standby":            {&vaultauth.Failure{Reason: vaultauth.Standby, Text: "standby"}, engine.StandbyNode, "standby"},
		"refused login":        {&vaultauth.Failure{Reason: vaultauth.Refused, Text: "refused"}, engine.Denied, "refused"},
		"no file":              {&vaultauth.Failure{Reason: vaultauth.Unready, Text: "unready"}, engine.Denied, "unready"},
		"other error":          {errors.New("else"), engine.Denied, "the agent is not logged in to Vault: else"},
	}

	seen := map[vaultauth.Reason]bool{}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			vault := &fakeSession{failure: c.failure}
			e := engine.New(vault)

			_, reportErr := e.ReadStatusReport(t.Context(), "m", "", "")
			_, _, checkErr := e.Check(t.Context(), "m", "x")
			for _, err := range []error{reportErr, checkErr} {
				var fault *engine.Fault
				if !errors.As(err, &fault) {
					t.Fatalf("error = %v, want a Fault", err)
				}
				if fault.Kind != c.kind {
					t.Errorf("kind = %s, want %s", fault.Kind, c.kind)
				}
				if fault.Text != c.wantText {
					t.Errorf("text = %q, want %q", fault.Text, c.wantText)
				}
				if !errors.Is(err, c.failure) {
					t.Errorf("error = %v, want it to wrap %v", err, c.failure)
				}
			}

			if vault.rejected != 0 {
				t.Error("a 403 was reported to the session, but Vault sent none")
			}

			if failure := (*vaultauth.Failure)(nil); errors.As(c.failure, &failure) {
				seen[failure.Reason] = true
			}
		})
	}

	for _, reason := range []vaultauth.Reason{vaultauth.Unreachable, vaultauth.Sealed, vaultauth.Standby, vaultauth.Refused, vaultauth.Unready} {
		if !seen[reason] {
			t.Errorf("no case has the reason %s", reason)
		}
	}
}

func TestRepeatedRequestShowsNoSecret(t *testing.T) {
	t.Parallel()
	login := base64.StdEncoding.EncodeToString([]byte("user:canary"))
	for _, status := range []int{400, 404, 500, 503} {
		e, _, requests := serve(t, respond(status, `{"errors":["Basic realm, Proxy-Authorization: Basic `+login+` {\"password\":\"canary\\u00267\"}"]}`))

		_, err := e.Write(t.Context(), "oracle-financials", "integrations/gl", engine.Fields{"password": secret.New("canary&7")}, nil)
		if err == nil || len(*requests) != 1 || strings.Contains(err.Error(), "canary") || strings.Contains(err.Error(), login[:12]) {
			t.Errorf("status %d: got %v, want an error without a secret", status, err)
		}
		if status != 404 && !strings.Contains(fmt.Sprint(err), "Basic realm") {
			t.Errorf("status %d: got %v, want the rest of the message", status, err)
		}
	}
}

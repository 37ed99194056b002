package releases_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

var record = flag.Bool("record", false, "replace the answers in testdata with those of this checkout")

// recording has the requests of the last release, and its answers. test/README.md says how to change it.
const recording = "testdata/06c56471.jsonl"

// clientSecret is the secret of the applications that request their own tokens.
const clientSecret = "idcscs-first-0a1b"

// exchange is one line of the recording.
type exchange struct {
	Operation logical.Operation `json:"operation"`
	Path      string            `json:"path"`
	Data      json.RawMessage   `json:"data,omitempty"`
	Status    int               `json:"status"`
	Fields    []string          `json:"fields,omitempty"` // name:type, nested ones too
}

func TestReleasedAnswersStillHold(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile(recording)
	must(t, err)

	send := start(t)
	var recorded bytes.Buffer
	for i, line := range slices.Collect(bytes.Lines(text)) {
		var want exchange
		must(t, json.Unmarshal(line, &want))
		if want.Path == "history/gl" { // the recorded writes change nothing, and only a change makes an event
			send(exchange{Operation: logical.PatchOperation, Path: "integrations/gl", Data: json.RawMessage(`{"timeout":29}`)})
		}
		got := send(want)
		must(t, json.NewEncoder(&recorded).Encode(got))
		if *record {
			continue
		}

		if got.Status != want.Status {
			t.Errorf("line %d, %s %s %s: status = %d, want %d", i+1, want.Operation, want.Path, want.Data, got.Status, want.Status)
		}
		missing := slices.DeleteFunc(want.Fields, func(field string) bool { return slices.Contains(got.Fields, field) })
		if len(missing) > 0 {
			t.Errorf("line %d, %s %s %s: fields = %v, want also %v", i+1, want.Operation, want.Path, want.Data, got.Fields, missing)
		}
	}

	if *record {
		must(t, os.WriteFile(recording, recorded.Bytes(), 0o600))
	}
}

// start starts a mount and a simulator, and returns a function that fills in the answer to a request.
func start(t *testing.T) func(exchange) exchange {
	t.Helper()
	const password = "Correct-Horse-9"
	names := []string{"ADMIN", "ADMIN_2", "ADMIN_3", "ADMIN_4", "API_GL", "API_A", "API_B", "API_C", "API_D", "API_E", "API_F", "API_TOKEN"}
	for i := range 46 {
		names = append(names, fmt.Sprint("API_", i+1))
	}
	var users []oraclesim.User
	for _, name := range append(names, clientIDs()...) {
		users = append(users, oraclesim.User{Name: name, Password: password, IdentityAdmin: strings.HasPrefix(name, "ADMIN")})
	}

	sim, err := oraclesim.Start(oraclesim.Config{
		Domain: true, Users: users,
		Clients: []oraclesim.Client{{ID: "one", Secret: password}, {ID: "two", Secret: password}},
	})
	must(t, err)
	t.Cleanup(sim.Close)
	config := logical.TestBackendConfig()
	config.StorageView, config.Logger = &logical.InmemStorage{}, hclog.NewNullLogger()
	b, err := backend.New(backend.Options{Version: backend.Version{Name: "test", Version: "v1.2.3"}})(t.Context(), config)
	must(t, err)
	t.Cleanup(func() { b.Cleanup(context.Background()) })

	scope, trust := application(t, sim)
	gatewayURL, gatewayCA := gateway(t)
	values := strings.NewReplacer("$POD", sim.URL(), "$ALIAS", strings.Replace(sim.URL(), "localhost", "127.0.0.1", 1), "$DOMAIN", sim.DomainURL(),
		"$CA", strings.ReplaceAll(string(sim.CACertPEM()), "\n", `\n`), "$PASSWORD", password, "$SCOPE", scope,
		"$BARE_POD", sim.HostPort(), "$BARE_ALIAS", strings.Replace(sim.URL(), "https://localhost", "127.0.0.1", 1),
		"$OTHER_DOMAIN", strings.Replace(sim.DomainURL(), "localhost", "127.0.0.1", 1), "$CLIENT_SECRET", clientSecret,
		"$GATEWAY_URL", gatewayURL, "$GATEWAY_CA", strings.ReplaceAll(string(gatewayCA), "\n", `\n`))
	return func(e exchange) exchange {
		if e.Path == "check/locked" { // no request can make Oracle lock a user, or end its password
			must(t, errors.Join(sim.Pod().Lock("API_44"), sim.Pod().Lock("API_45"), sim.Pod().Expire("API_46")))
		}

		req := &logical.Request{Operation: e.Operation, Path: e.Path, Storage: config.StorageView, MountPoint: "oracle-financials/"}
		if e.Data != nil {
			must(t, json.Unmarshal([]byte(values.Replace(string(e.Data))), &req.Data))
		}
		answer, err := b.HandleRequest(t.Context(), req)
		e.Status, e.Fields = statusOf(req, answer, err), nil
		if e.Status != http.StatusOK {
			return e
		}

		text, err := json.Marshal(answer.Data)
		must(t, err)
		var data map[string]any
		must(t, json.Unmarshal(text, &data))
		e.Fields = slices.Compact(slices.Sorted(slices.Values(fieldsOf("", data))))
		if strings.HasSuffix(e.Path, "/certificate") {
			trust(fmt.Sprint(data["alias"]), fmt.Append(nil, data["certificate"]))
		}
		return e
	}
}

// statusOf returns the HTTP status that Vault gives an answer.
func statusOf(req *logical.Request, answer *logical.Response, err error) int {
	if coded, is := errors.AsType[logical.HTTPCodedError](err); is {
		return coded.Code()
	}
	switch status, _ := logical.RespondErrorCommon(req, answer, err); {
	case status != 0:
		return status
	case answer == nil:
		return http.StatusNoContent
	}
	return http.StatusOK
}

func fieldsOf(name string, value any) (fields []string) {
	switch value := value.(type) {
	case map[string]any:
		for key, inner := range value {
			fields = append(fields, fieldsOf(name+"."+key, inner)...)
		}
		return append(fields, name+":object")

	case []any:
		for _, inner := range value {
			fields = append(fields, fieldsOf(name+"[]", inner)...)
		}
		return append(fields, name+":array")
	}

	return []string{fmt.Sprintf("%s:%T", name, value)}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

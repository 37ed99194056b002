//go:build e2e

package engine_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// contract lists every path of the engine with its OpenAPI methods. A list counts as a get.
var contract = map[string][]string{
	"config":                       {"delete", "get", "post"},
	"policies/":                    {"get"},
	"policies/{name}":              {"delete", "get", "patch", "post"},
	"integrations/":                {"get"},
	"integrations/{name}":          {"delete", "get", "patch", "post"},
	"creds/":                       {"get"},
	"creds/{name}":                 {"get"},
	"connector/{name}":             {"get"},
	"check/{name}":                 {"post"},
	"directories/":                 {"get"},
	"directories/{name}":           {"delete", "get", "patch", "post"},
	"directories/{name}/rotate":    {"post"},
	"directories/{name}/reconcile": {"post"},
	"rotate/{name}":                {"post"},
	"reconcile/{name}":             {"post"},
	"history/{name}":               {"get"},
	"status/":                      {"get"},
	"status/{name}":                {"get"},
	"release":                      {"post"},
	"audit":                        {"get"},
	"retire/{name}":                {"post"},
	"retire/{name}/invalidate":     {"post"},
	"moves/":                       {"get"},
	"moves/{name}":                 {"delete", "get", "post"},
	"move/{name}":                  {"post"},
	"sweep":                        {"post"},
	"report":                       {"get"},
	"info":                         {"get"},
	"signers/":                     {"get"},
	"signers/{name}":               {"delete", "get", "patch", "post"},
	"signers/{name}/certificate":   {"get"},
	"signers/{name}/check":         {"post"},
	"signers/{name}/rotate":        {"post"},
	"token/":                       {"get"},
	"token/{name}":                 {"get"},
}

// requestFields and responseFields list fields with their OpenAPI types, in which a duration is a string. The fields of other
// paths, such as config and check, are left to the tests of those paths.
var (
	requestFields = map[string]map[string]string{
		"integrations/{name}": {
			"server_url": "string", "username": "string", "password": "string", "timeout": "string", "retry_attempts": "integer",
			"modules": "array", "probes": "object", "policy": "string", "directory": "string", "self_managed": "boolean",
			"accept_broad_privilege": "boolean", "standby_username": "string", "standby_password": "string", "password_set_time": "string",
			"ca_cert": "string", "paused_until": "string", "pause_reason": "string", "verify_connection": "boolean", "cas": "integer",
			"replace_user": "boolean",
		},
		"policies/{name}": {
			"check_period": "string", "check_schedule": "string", "password_max_age": "string", "expiry_warning": "string",
			"failure_threshold": "integer", "login_failure_budget": "integer", "operator_login_budget": "integer",
			"operator_login_window": "string", "hold_period": "string", "unlock_delay": "string", "rotation_period": "string",
			"rotation_schedule": "string", "rotation_window": "string", "rotate_before_expiry": "string",
			"disable_automated_rotation": "boolean", "password_policy": "string", "password_length": "integer", "durations": "string",
		},
		"directories/{name}": {
			"type": "string", "url": "string", "username": "string", "password": "string",
			"client_id": "string", "client_secret": "string",
		},
		"directories/{name}/rotate":    {},
		"directories/{name}/reconcile": {"action": "string", "password": "string"},
		"rotate/{name}":                {"cas": "integer"},
		"reconcile/{name}":             {"action": "string", "password": "string", "account": "string"},
	}
	responseFields = map[string]map[string]string{
		"get creds/{name}":                  {"credential_version": "integer", "last_vault_rotation": "string", "rotation_period": "integer", "ttl": "integer"},
		"get status/{name}":                 statusFields,
		"post rotate/{name}":                statusFields,
		"post reconcile/{name}":             statusFields,
		"get integrations/{name}":           {"self_managed": "boolean", "standby_username": "string"},
		"get directories/{name}":            directoryFields,
		"post directories/{name}/rotate":    directoryFields,
		"post directories/{name}/reconcile": directoryFields,
		"post sweep":                        {"rotated": "integer", "results": "array"},
	}
	statusFields = map[string]string{
		"state": "string", "rotation_phase": "string", "last_rotation_error": "string", "last_rotation_time": "string",
		"next_rotation_time": "string", "standby": "object",
	}
	directoryFields = map[string]string{"state": "string", "held_since": "string", "rotation_phase": "string"}
)

// patchesInOpenAPI names what Vault before 1.20 omits from a plugin's document. PATCH requests work there.
const patchesInOpenAPI = "PATCH operations of a plugin in its OpenAPI document"

// openAPIPath is one path of Vault's OpenAPI document.
type openAPIPath map[string]any

// schemas are the objects of Vault's OpenAPI document, by name.
type schemas map[string]struct {
	Properties map[string]struct {
		Type string `json:"type"`
	} `json:"properties"`
}

// fields returns the field types of an operation's request or response. It finds the schema by name, because the document loses
// its references to schemas between the plugin and Vault.
func (s schemas) fields(operation map[string]any, kind string) map[string]string {
	name := ""
	for word := range strings.SplitSeq(fmt.Sprint(operation["operationId"]), "-") {
		name += strings.ToUpper(word[:1]) + word[1:]
	}
	types := map[string]string{}
	for field, property := range s[name+kind].Properties {
		types[field] = property.Type
	}
	return types
}

// openAPI returns the paths of this mount in Vault's OpenAPI document, relative to the mount, and the document's schemas.
func openAPI(t *testing.T, m e2etest.Mount) (map[string]openAPIPath, schemas) {
	t.Helper()
	// Vault queries all its mounts, and answers 500 if one is being unmounted. These tests therefore start their own Vault.
	// Vault also answers 500 if auditing a response takes more than 10 seconds, as this large document can on a busy machine.
	e2etest.MustDo(t, m.Client.Sys().DisableAuditWithContext(t.Context(), "file"))
	response, err := m.Client.Logical().ReadRawWithContext(t.Context(), "sys/internal/specs/openapi")
	e2etest.MustDo(t, err)
	defer response.Body.Close()

	var document struct {
		Paths      map[string]openAPIPath `json:"paths"`
		Components struct {
			Schemas schemas `json:"schemas"`
		} `json:"components"`
	}

	if err := response.DecodeJSON(&document); err != nil {
		t.Fatal(err)
	}

	ours := map[string]openAPIPath{}
	for whole, item := range document.Paths {
		if below, found := strings.CutPrefix(whole, "/"+m.Path+"/"); found {
			ours[below] = item
		}
	}
	return ours, document.Components.Schemas
}

func TestOpenAPIDescribesEveryPathAndResponse(t *testing.T) {
	t.Parallel()
	needsMinor(t, 20, patchesInOpenAPI)
	found, objects := openAPI(t, e2etest.NewMount(t, e2etest.OwnVault(t, vaultdev.StartDev), ""))
	if got, want := slices.Sorted(maps.Keys(found)), slices.Sorted(maps.Keys(contract)); !slices.Equal(got, want) {
		t.Fatalf("OpenAPI has the paths\n%q, want\n%q", got, want)
	}

	ids := map[string]string{}
	for below, item := range found {
		var methods []string
		for method, described := range item {
			operation, isOperation := described.(map[string]any)
			if !isOperation {
				continue
			}
			methods = append(methods, method)

			what := method + " " + below
			id := fmt.Sprint(operation["operationId"])
			if other, taken := ids[id]; taken || !strings.HasPrefix(id, "oracle-financials-") {
				t.Errorf("%s has the operation id %q (%s)", what, id, other)
			}

			ids[id] = what
			if operation["summary"] == nil {
				t.Errorf("%s has no summary", what)
			}
			if !describesAnswer(operation) {
				t.Errorf("%s does not describe its answer: %v", what, operation["responses"])
			}
			wantFields(t, objects, what, operation)
		}

		slices.Sort(methods)
		if !slices.Equal(methods, contract[below]) {
			t.Errorf("%s has the methods %q, want %q", below, methods, contract[below])
		}
	}
}

// wantFields reports each field of an operation's request or response that is missing or has the wrong type.
func wantFields(t *testing.T, objects schemas, what string, operation map[string]any) {
	t.Helper()
	compare := func(where string, got, want map[string]string) {
		for name, kind := range want {
			if got[name] != kind {
				t.Errorf("%s %s has the field %s as %q, want %q", what, where, name, got[name], kind)
			}
		}
	}

	if below, isPost := strings.CutPrefix(what, "post "); isPost {
		compare("takes", objects.fields(operation, "Request"), requestFields[below])
	}
	got := objects.fields(operation, "Response")
	compare("answers", got, responseFields[what])

	for name := range got {
		if strings.HasSuffix(name, "password") && what != "get creds/{name}" && what != "get connector/{name}" {
			t.Errorf("%s answers a %s", what, name)
		}
	}
}

// describesAnswer reports whether an operation has a 204 response, or a 200 response with fields.
func describesAnswer(operation map[string]any) bool {
	responses, _ := operation["responses"].(map[string]any)
	if _, none := responses["204"]; none {
		return true
	}
	ok, _ := responses["200"].(map[string]any)
	return ok["content"] != nil
}

func TestPathHelpShowsAnExampleOnEveryPath(t *testing.T) {
	t.Parallel()
	m := e2etest.NewMount(t, e2etest.SharedVault(t), "")
	for below := range contract {
		asked := m.Path + "/" + strings.ReplaceAll(below, "{name}", "gl-prod")
		help, err := m.Client.HelpWithContext(t.Context(), asked)
		if err != nil {
			t.Errorf("help of %s: %v", below, err)
			continue
		}
		noun, _, _ := strings.Cut(below, "/")
		if _, verb, found := strings.Cut(below, "{name}/"); found {
			noun += "/[^/ ]+/" + verb
		}

		example := regexp.MustCompile(`(?m)^ *vault (read|write|list|patch) .*\b` + m.Path + "/" + noun + `\b`)
		if !example.MatchString(help.Help) {
			t.Errorf("the help of %s has no example of it:\n%s", below, help.Help)
		}
	}

	help, err := m.Client.HelpWithContext(t.Context(), m.Path)
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(help.Help, "vault write "+m.Path+"/integrations/") {
		t.Errorf("the help of the mount has no example:\n%s", help.Help)
	}
}

// checkedInOpenAPI returns the paths of docs/openapi.json.
func checkedInOpenAPI(t *testing.T) map[string]openAPIPath {
	t.Helper()
	var document struct {
		Paths map[string]openAPIPath `json:"paths"`
	}
	e2etest.MustDo(t, json.Unmarshal(e2etest.ReadAll(t, "../../../docs/openapi.json"), &document))
	return document.Paths
}

// docs/openapi.json must have the operation IDs that Vault serves, so that both produce the same generated client.
func TestCheckedInOpenAPIMatchesVault(t *testing.T) {
	t.Parallel()
	needsMinor(t, 20, patchesInOpenAPI)
	checkedIn := checkedInOpenAPI(t)

	served, _ := openAPI(t, e2etest.NewMount(t, e2etest.OwnVault(t, vaultdev.StartDev), ""))
	for below, item := range served {
		if got, want := operationIDs(checkedIn["/"+below]), operationIDs(item); !maps.Equal(got, want) {
			t.Errorf("docs/openapi.json has of %s the operations %v, and Vault %v", below, got, want)
		}
	}
	if len(served) != len(checkedIn) {
		t.Errorf("docs/openapi.json has %d paths, and Vault %d", len(checkedIn), len(served))
	}
}

// operationIDs returns the IDs of a path's operations, by method.
func operationIDs(item openAPIPath) map[string]string {
	ids := map[string]string{}
	for method, described := range item {
		if operation, isOperation := described.(map[string]any); isOperation {
			ids[method] = fmt.Sprint(operation["operationId"])
		}
	}
	return ids
}

// A generated client sends the content type that the document names, and Vault answers a PATCH of the wrong type with 415.
func TestVaultAcceptsEachPatchOfCheckedInOpenAPI(t *testing.T) {
	t.Parallel()
	password := e2etest.NewPassword()
	pod, signer := e2etest.StartSigningPod(t, password)
	m := e2etest.NewMount(t, e2etest.SharedVault(t), "")
	entries := map[string]struct{ stored, change e2etest.Fields }{
		"/policies/{name}":     {e2etest.Fields{"password_length": 20}, e2etest.Fields{"password_length": 24}},
		"/integrations/{name}": {e2etest.Integration(pod, e2etest.User, password), e2etest.Fields{"owner": "Treasury"}},
		"/directories/{name}":  {e2etest.DomainDirectory(pod, password), e2etest.Fields{"timeout": 20}},
		"/signers/{name}":      {signer, e2etest.Fields{"disabled": true}},
	}

	for documented, item := range checkedInOpenAPI(t) {
		operation, hasPatch := item["patch"].(map[string]any)
		entry, hasCase := entries[documented]
		if hasPatch != hasCase {
			t.Fatalf("%s: the document has a PATCH: %t, and this test has one: %t, want both or neither", documented, hasPatch, hasCase)
		}
		if !hasPatch {
			continue
		}

		path := strings.Replace(documented[1:], "{name}", "x", 1)
		m.Write(path, entry.stored)
		for contentType := range operation["requestBody"].(map[string]any)["content"].(map[string]any) {
			if got := patchAs(m, contentType, path, entry.change); got.Status >= http.StatusMultipleChoices {
				t.Errorf("PATCH %s as %s: got %d %q, want a success", path, contentType, got.Status, got.Errors)
			}
		}
		m.Read(path).Want(http.StatusOK).Has(entry.change)
	}
}

// patchAs is like Mount.Patch, but sends the given content type.
func patchAs(m e2etest.Mount, contentType, path string, data e2etest.Fields) e2etest.Answer {
	m.Client = m.Client.WithRequestCallbacks(func(request *api.Request) { request.Headers.Set("Content-Type", contentType) })
	return m.Patch(path, data)
}

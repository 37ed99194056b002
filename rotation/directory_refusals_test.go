package rotation_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// directoryRefusals lists invalid changes to the fields of a valid directory. Each must change nothing, send no request, and explain
// the mistake without repeating a value. A row without a kind applies to both kinds.
var directoryRefusals = map[string]struct {
	kind  string
	data  map[string]any
	code  usererror.Code
	field string // the field that the error must name
}{
	"an unknown type":              {"", map[string]any{"type": mounttest.Canary}, usererror.Invalid, "type"},
	"an empty type":                {"", map[string]any{"type": ""}, usererror.Invalid, "type"},
	"a type as a list":             {"", map[string]any{"type": []any{mounttest.Canary}}, usererror.Invalid, "type"},
	"http":                         {"", map[string]any{"url": "http://pod.oraclecloud.com"}, usererror.Invalid, "url"},
	"a path in the url":            {"", map[string]any{"url": "https://pod.oraclecloud.com/" + mounttest.Canary}, usererror.Invalid, "url"},
	"a query in the url":           {"", map[string]any{"url": "https://pod.oraclecloud.com?" + mounttest.Canary}, usererror.Invalid, "url"},
	"a login in the url":           {"", map[string]any{"url": "https://u:" + mounttest.Canary + "@pod.oraclecloud.com"}, usererror.Invalid, "url"},
	"an empty url":                 {"", map[string]any{"url": ""}, usererror.Invalid, "url"},
	"a url as an object":           {"", map[string]any{"url": map[string]any{mounttest.Canary: mounttest.Canary}}, usererror.Invalid, "url"},
	"a host that is not allowed":   {"", map[string]any{"url": "https://canary.example"}, usererror.HostNotAllowed, "url"},
	"no users":                     {"", map[string]any{"allowed_usernames": ""}, usererror.Invalid, "allowed_usernames"},
	"an empty list of users":       {"", map[string]any{"allowed_usernames": []any{}}, usererror.Invalid, "allowed_usernames"},
	"an empty user":                {"", map[string]any{"allowed_usernames": []any{""}}, usererror.Invalid, "allowed_usernames"},
	"a user with a space around":   {"", map[string]any{"allowed_usernames": []any{" " + mounttest.Canary}}, usererror.Invalid, "allowed_usernames"},
	"a user with a line break":     {"", map[string]any{"allowed_usernames": []any{mounttest.Canary + "\n"}}, usererror.Invalid, "allowed_usernames"},
	"a user too long":              {"", map[string]any{"allowed_usernames": []any{strings.Repeat("a", 257)}}, usererror.Invalid, "allowed_usernames"},
	"a user with a quote":          {"", map[string]any{"allowed_usernames": []any{`O"` + mounttest.Canary}}, usererror.Invalid, "allowed_usernames"},
	"a user with a backslash":      {"", map[string]any{"allowed_usernames": []any{`O\` + mounttest.Canary}}, usererror.Invalid, "allowed_usernames"},
	"too many users":               {"", map[string]any{"allowed_usernames": strings.Repeat("A*,", 101)}, usererror.Invalid, "allowed_usernames"},
	"users as numbers":             {"", map[string]any{"allowed_usernames": []any{7799551133}}, usererror.Invalid, "allowed_usernames"},
	"a malformed certificate":      {"", map[string]any{"ca_cert": mounttest.Canary}, usererror.Invalid, "ca_cert"},
	"a certificate too long":       {"", map[string]any{"ca_cert": strings.Repeat(mounttest.Canary, 6000)}, usererror.Invalid, "ca_cert"},
	"a zero timeout":               {"", map[string]any{"timeout": 0}, usererror.Invalid, "timeout"},
	"a timeout of half a second":   {"", map[string]any{"timeout": "500ms"}, usererror.Invalid, "timeout"},
	"a timeout too long":           {"", map[string]any{"timeout": "61s"}, usererror.Invalid, "timeout"},
	"a timeout in words":           {"", map[string]any{"timeout": mounttest.Canary}, usererror.Invalid, "timeout"},
	"verify_connection in words":   {"", map[string]any{"verify_connection": mounttest.Canary}, usererror.Invalid, "verify_connection"},
	"an unknown field":             {"", map[string]any{mounttest.Canary: "x"}, usererror.UnknownField, ""},
	"a mistyped field":             {"", map[string]any{"clientsecret": mounttest.Canary}, usererror.UnknownField, "client_secret,"},
	"the connector's name":         {"", map[string]any{"oracle-financials-password": mounttest.Canary}, usererror.UnknownField, ""},
	"a state as a list":            {"", map[string]any{"state": []any{mounttest.Canary}}, usererror.Invalid, "state"},
	"a client for a pod":           {"fusion", map[string]any{"client_id": mounttest.Canary}, usererror.Invalid, "username"},
	"a client's secret for a pod":  {"fusion", map[string]any{"client_secret": mounttest.Canary}, usererror.Invalid, "username"},
	"an empty user name":           {"fusion", map[string]any{"username": ""}, usererror.Invalid, "username"},
	"an empty password":            {"fusion", map[string]any{"password": ""}, usererror.Invalid, "password"},
	"a user name with a colon":     {"fusion", map[string]any{"username": "a:" + mounttest.Canary}, usererror.Invalid, "username"},
	"a user name with a quote":     {"fusion", map[string]any{"username": `O"` + mounttest.Canary}, usererror.Invalid, "username"},
	"a password with a line break": {"fusion", map[string]any{"password": mounttest.Canary + "\nx"}, usererror.Invalid, "password"},
	"a password too long":          {"fusion", map[string]any{"password": strings.Repeat("x", 501)}, usererror.Invalid, "password"},
	"a password as a number":       {"fusion", map[string]any{"password": json.Number("7799551133")}, usererror.Invalid, "password"},
	"a password as an object":      {"fusion", map[string]any{"password": map[string]any{mounttest.Canary: mounttest.Canary}}, usererror.Invalid, "password"},
	"server hosts for a pod":       {"fusion", map[string]any{"allowed_server_hosts": "canary.example"}, usererror.Invalid, "allowed_server_hosts"},
	"a user for a domain":          {"identity_domain", map[string]any{"username": mounttest.Canary}, usererror.Invalid, "client_id"},
	"a password for a domain":      {"identity_domain", map[string]any{"password": mounttest.Canary}, usererror.Invalid, "client_id"},
	"an empty client":              {"identity_domain", map[string]any{"client_id": ""}, usererror.Invalid, "client_id"},
	"a client with a line break":   {"identity_domain", map[string]any{"client_id": mounttest.Canary + "\n"}, usererror.Invalid, "client_id"},
	"a secret with a line break":   {"identity_domain", map[string]any{"client_secret": mounttest.Canary + "\nx"}, usererror.Invalid, "client_secret"},
	"a secret as a list":           {"identity_domain", map[string]any{"client_secret": []any{mounttest.Canary}}, usererror.Invalid, "client_secret"},
	"no hosts":                     {"identity_domain", map[string]any{"allowed_server_hosts": ""}, usererror.Invalid, "allowed_server_hosts"},
	"a url for a host": {
		"identity_domain",
		map[string]any{"allowed_server_hosts": "https://" + mounttest.Canary},
		usererror.Invalid, "allowed_server_hosts",
	},
	"too many hosts": {
		"identity_domain",
		map[string]any{"allowed_server_hosts": strings.Repeat("a.example,", 101)},
		usererror.Invalid, "allowed_server_hosts",
	},
}

func TestDirectoryRefusals(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	for kind := range m.DirectoryKinds() {
		m.Put("directories/"+kind, m.DirectoryKinds()[kind])
	}

	m.Sim.Pod().ResetLogs()
	before := m.Stored()

	for name, tt := range directoryRefusals {
		for kind := range m.DirectoryKinds() {
			if tt.kind != "" && tt.kind != kind {
				continue
			}

			t.Run(fmt.Sprintf("%s, %s", name, kind), func(t *testing.T) {
				for _, path := range []string{"directories/new", "directories/" + kind} {
					text := m.RefusedAs(tt.code, logical.UpdateOperation, path, mounttest.Merge(m.DirectoryKinds()[kind], tt.data), tt.field)
					for _, value := range []string{
						mounttest.Canary, strings.ToLower(mounttest.Canary),
						"7799551133", mounttest.AdminSecret, mounttest.ClientKey,
					} {
						if strings.Contains(text, value) {
							t.Errorf("%s: it repeats a value: %q", path, text)
						}
					}
				}
			})
		}
	}

	if after := m.Stored(); !cmp.Equal(before, after) {
		t.Errorf("a refused write changed storage:\n%s", cmp.Diff(before, after))
	}
	if requests := m.Sim.Pod().Requests(); len(requests) != 0 {
		t.Errorf("refused writes asked Oracle: %v", requests)
	}
}

func TestNewDirectoryRequiresFields(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	needs := map[string][]string{
		"fusion":          {"type", "url", "username", "password", "allowed_usernames"},
		"identity_domain": {"type", "url", "client_id", "client_secret", "allowed_usernames", "allowed_server_hosts"},
	}

	for kind, list := range needs {
		for _, field := range list {
			fields := m.DirectoryKinds()[kind]
			delete(fields, field)
			m.RefusedAs(usererror.Invalid, logical.UpdateOperation, "directories/d", fields, field)
			m.RefusedAs(usererror.Invalid, logical.UpdateOperation, "directories/d", mounttest.Merge(m.DirectoryKinds()[kind], map[string]any{field: nil}))
		}
	}
}

// Otherwise a patch could use null to keep a secret and still change where it is sent.
func TestNullIsRefusedForRequiredDirectoryFields(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	for kind, list := range map[string][]string{
		"fusion":          {"type", "url", "username", "password", "allowed_usernames"},
		"identity_domain": {"type", "url", "client_id", "client_secret", "allowed_usernames", "allowed_server_hosts"},
	} {
		m.Put("directories/"+kind, m.DirectoryKinds()[kind])
		m.Sim.Pod().ResetLogs()

		before := m.Stored()
		for _, field := range list {
			for _, more := range []map[string]any{nil, {"timeout": 5}, {"verify_connection": false}} {
				m.RefusedAs(usererror.Invalid, logical.PatchOperation, "directories/"+kind, mounttest.Merge(map[string]any{field: nil}, more), field)
			}
		}
		if after := m.Stored(); !cmp.Equal(before, after) || len(m.Sim.Pod().Requests()) != 0 {
			t.Errorf("%s: after %d requests storage changed:\n%s", kind, len(m.Sim.Pod().Requests()), cmp.Diff(before, after))
		}
	}
}

func TestDirectoryTypeCannotChange(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	m.Put("directories/d", m.FusionFields(nil))
	for _, fields := range []map[string]any{m.DomainFields(nil), {"type": "identity_domain"}} {
		m.RefusedAs(usererror.Invalid, logical.UpdateOperation, "directories/d", fields, "type")
	}
}

func TestChangingDirectoryDestinationRequiresSecret(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	for kind, ways := range map[string]map[string]any{
		"fusion":          {"url": mounttest.Alias(m.Sim.URL()), "username": "OTHER", "ca_cert": nil},
		"identity_domain": {"url": mounttest.Alias(m.Sim.DomainURL()), "client_id": "other", "ca_cert": nil},
	} {
		m.Put("directories/"+kind, m.DirectoryKinds()[kind])
		m.Sim.Pod().ResetLogs()

		secret := map[string]string{"fusion": "password", "identity_domain": "client_secret"}[kind]
		for field, value := range ways {
			for _, more := range []map[string]any{nil, {"verify_connection": false}} {
				m.RefusedAs(usererror.SecretRequired, logical.PatchOperation, "directories/"+kind, mounttest.Merge(map[string]any{field: value}, more), secret)
			}
			m.RefusedAs(usererror.Invalid, logical.PatchOperation, "directories/"+kind, map[string]any{field: value, secret: nil}, secret)
		}

		if requests := m.Sim.Pod().Requests(); len(requests) != 0 {
			t.Errorf("%s: the stored secret left: %v", kind, requests)
		}
	}
}

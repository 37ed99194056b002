package tokens_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// Each row of signerRefusals changes one field of a valid signer. The write must store nothing and send no request, and its error
// must name the field without repeating the value.
var signerRefusals = map[string]struct {
	field string
	value any
	code  usererror.Code
}{
	"no url":                       {"url", "", usererror.Invalid},
	"http":                         {"url", "http://idcs.example", usererror.Invalid},
	"a path in the url":            {"url", "https://idcs.example/" + mounttest.Canary, usererror.Invalid},
	"a host that is not allowed":   {"url", "https://canary.example", usererror.HostNotAllowed},
	"no users":                     {"allowed_usernames", "", usererror.Invalid},
	"wildcard only":                {"allowed_usernames", "*", usererror.Invalid},
	"wildcard among names":         {"allowed_usernames", "API_GL,**", usererror.Invalid},
	"a user with a space around":   {"allowed_usernames", []any{" " + mounttest.Canary}, usererror.Invalid},
	"no hosts":                     {"allowed_server_hosts", "", usererror.Invalid},
	"a url for a host":             {"allowed_server_hosts", "https://" + mounttest.Canary, usererror.Invalid},
	"a token too short":            {"token_ttl", "119s", usererror.Invalid},
	"a token too long":             {"token_ttl", "3601s", usererror.Invalid},
	"token_ttl is no duration":     {"token_ttl", mounttest.Canary, usererror.Invalid},
	"a certificate too short":      {"certificate_ttl", "47h", usererror.Invalid},
	"a certificate too long":       {"certificate_ttl", "3651d", usererror.Invalid},
	"renewed too late":             {"renew_before", "23h", usererror.Invalid},
	"renewed too early":            {"renew_before", "183d", usererror.Invalid},
	"timeout of zero":              {"timeout", 0, usererror.Invalid},
	"timeout too long":             {"timeout", "61s", usererror.Invalid},
	"a client id with a quotation": {"client_id", `a"` + mounttest.Canary, usererror.Invalid},
	"a client id too long":         {"client_id", strings.Repeat("a", 1025), usererror.Invalid},
	"a scope beyond ASCII":         {"scope", "ü" + mounttest.Canary, usererror.Invalid},
	"an audience with a space":     {"audience", "https://a " + mounttest.Canary, usererror.Invalid},
	"invalid CA certificate":       {"ca_cert", mounttest.Canary, usererror.Invalid},
	"unknown directory":            {"directory", "none", usererror.MissingReference},
	"a directory of the pod":       {"directory", "fusion", usererror.Invalid},
	"a private key":                {"private_key", mounttest.Canary, usererror.UnknownField},
	"an unknown field":             {mounttest.Canary, "x", usererror.UnknownField},
}

func TestSignerRefusals(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTokenMount(t, oraclesim.Switches{})
	m.Put("directories/fusion", m.FusionFields(nil))
	m.Sim.Pod().ResetLogs()
	before := m.Stored()

	for name, row := range signerRefusals {
		for path, data := range map[string]map[string]any{"signers/new": m.SignerFields(nil), "signers/fin": {}} {
			data[row.field] = row.value
			said := m.RefusedAs(row.code, logical.UpdateOperation, path, data)
			if row.code != usererror.UnknownField && !strings.Contains(said, row.field) || strings.Contains(said, mounttest.Canary) {
				t.Errorf("%s, at %s: it says %q", name, path, said)
			}
		}
	}

	for _, required := range []string{"url", "allowed_usernames", "allowed_server_hosts"} {
		fields := m.SignerFields(nil)
		delete(fields, required)
		m.RefusedAs(usererror.Invalid, logical.UpdateOperation, "signers/new", fields, required)
		m.RefusedAs(usererror.Invalid, logical.PatchOperation, "signers/fin", map[string]any{required: nil}, required)
	}

	m.Refused(404, logical.PatchOperation, "signers/none", map[string]any{"token_ttl": "5m"})
	if after := m.Stored(); !cmp.Equal(before, after) {
		t.Errorf("storage has changed:\n%s", cmp.Diff(before, after))
	}
	if n := len(m.Sim.Pod().Requests()); n != 0 {
		t.Errorf("%d requests were made", n)
	}
}

// TestSignerFields covers the defaults, writing back what was read, and resetting fields with null.
func TestSignerFields(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTokenMount(t, oraclesim.Switches{})
	usual := map[string]any{
		"audience": "https://identity.oraclecloud.com/", "token_ttl": 900, "certificate_ttl": 365 * 86400,
		"renew_before": 30 * 86400, "timeout": 30,
	}
	read := m.Read("signers/fin")
	mounttest.AssertFields(t, "usual", read, usual)

	written := mounttest.AsJSON(t, read)
	mounttest.AssertFields(t, "sent back", m.Put("signers/fin", written).Data, map[string]any{"state": "ok"})
	if again := m.Read("signers/fin"); !cmp.Equal(read, again) {
		t.Errorf("sending back what was read changed it:\n%s", cmp.Diff(read, again))
	}

	scope := read["scope"].(string)
	m.Patch("signers/fin", map[string]any{
		"token_ttl": "5m", "certificate_ttl": "90d", "renew_before": "10d", "timeout": 5, "scope": scope[:9] + " \n\t" + scope[9:] + "\n",
	})
	mounttest.AssertFields(t, "changed", m.Read("signers/fin"),
		map[string]any{"token_ttl": 300, "certificate_ttl": 90 * 86400, "renew_before": 10 * 86400, "timeout": 5, "scope": scope})

	m.Patch("signers/fin", map[string]any{"token_ttl": nil, "certificate_ttl": nil, "renew_before": nil, "timeout": nil, "audience": nil})
	mounttest.AssertFields(t, "restored", m.Read("signers/fin"), usual)
	m.AssertSameAfterRestart("signers")
	if list := m.Listed("signers/"); list != "[fin]" {
		t.Errorf("listed are %s", fmt.Sprint(list))
	}
}

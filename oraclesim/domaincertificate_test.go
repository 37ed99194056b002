package oraclesim_test

import (
	"encoding/base64"
	"encoding/json"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

const (
	partners = "/admin/v1/OAuthPartnerCertificates"
	clients  = "/admin/v1/OAuthClientCertificates"
	apps     = "/admin/v1/Apps"
	patchOp  = `"schemas":["urn:ietf:params:scim:api:messages:2.0:PatchOp"]`
)

// newCertificate returns the request body that creates a certificate at path.
func newCertificate(t *testing.T, path, name string, der []byte) string {
	t.Helper()
	kind := strings.TrimSuffix(strings.TrimPrefix(path, "/admin/v1/"), "s")
	body, err := json.Marshal(object{
		"schemas":          []string{"urn:ietf:params:scim:schemas:oracle:idcs:" + kind},
		"certificateAlias": name, "x509Base64Certificate": base64.StdEncoding.EncodeToString(der),
	})
	must(t, err)
	return string(body)
}

func filtered(path, filter string) string { return path + "?filter=" + url.QueryEscape(filter) }

// found returns the only resource that matches filter.
func found(t *testing.T, sim *oraclesim.Server, path, filter string) object {
	t.Helper()
	got := inDomain(t, sim, "GET", filtered(path, filter), "")
	wantStatus(t, got, http.StatusOK)
	list := decodeJSON(t, got.body)["Resources"].([]any)
	if len(list) != 1 {
		t.Fatalf("%s finds %d at %s", filter, len(list), path)
	}
	return list[0].(object)
}

// The test installs a certificate and replaces it through the administration API alone, as an administrator would in the console.
func TestCertificateRenewalThroughAPI(t *testing.T) {
	t.Parallel()
	sim := startSCIM(t, oraclesim.Switches{})
	must(t, sim.Pod().Domain.AddApplication(oraclesim.Application{ID: app, Secret: appSecret}))
	appPath := apps + "/" + found(t, sim, apps, `name eq "signer-app"`)["id"].(string)
	patch := func(operation string) {
		t.Helper()
		wantStatus(t, inDomain(t, sim, "PATCH", appPath, `{`+patchOp+`,"Operations":[`+operation+`]}`), http.StatusOK)
	}
	works := func(name string, a assertion) bool {
		t.Helper()
		return requestToken(t, sim, app, appSecret, userGrant(a.under(object{"kid": name}).sign(t))).status == http.StatusOK
	}
	first := assertionFor(sim, user)
	next := first.with(object{"jti": "next"})
	next.key = otherKey()

	der := certificateOf(t, signingKey(), 0)
	wantStatus(t, inDomain(t, sim, "POST", partners, newCertificate(t, partners, "one", der)), http.StatusCreated)
	wantStatus(t, inDomain(t, sim, "POST", clients, newCertificate(t, clients, "one", der)), http.StatusCreated)
	if works("one", first) {
		t.Error("the application serves a certificate that it does not name")
	}
	patch(`{"op":"add","path":"certificates","value":[{"certAlias":"one"}]}`)
	if !works("one", first) {
		t.Error("the first certificate is not taken")
	}
	der = certificateOf(t, otherKey(), 0)
	wantStatus(t, inDomain(t, sim, "POST", partners, newCertificate(t, partners, "two", der)), http.StatusCreated)
	wantStatus(t, inDomain(t, sim, "POST", clients, newCertificate(t, clients, "two", der)), http.StatusCreated)
	patch(`{"op":"add","path":"certificates","value":[{"certAlias":"two"},{"certAlias":"ONE"}]}`)
	if !works("one", first.with(object{"jti": "again"})) || !works("two", next) {
		t.Error("two certificates beside each other are not taken")
	}
	old := found(t, sim, clients, `certificateAlias eq "one"`)["id"].(string)
	wantStatus(t, inDomain(t, sim, "DELETE", clients+"/"+old, ""), http.StatusConflict)
	patch(`{"op":"remove","path":"certificates[certAlias eq \"one\"]"}`)
	wantStatus(t, inDomain(t, sim, "DELETE", clients+"/"+old, ""), http.StatusNoContent)
	wantStatus(t, inDomain(t, sim, "DELETE", partners+"/"+found(t, sim, partners, `certificateAlias eq "ONE"`)["id"].(string), ""), http.StatusNoContent)
	if works("one", first.with(object{"jti": "late"})) || !works("two", next.with(object{"jti": "later"})) {
		t.Error("the second certificate alone must be taken")
	}
	if known := sim.Pod().Domain.Certificates(); len(known) != 1 || !known[0].Partner || !cmp.Equal(known[0].Applications, []string{app}) {
		t.Errorf("certificates = %+v", known)
	}
}

func TestDomainShowsCertificatesAndApplications(t *testing.T) {
	t.Parallel()
	sim := startTokens(t, oraclesim.Switches{})
	der := certificateOf(t, signingKey(), 0)
	for path, kind := range map[string]string{partners: "OAuthPartnerCertificate", clients: "OAuthClientCertificate"} {
		shown := found(t, sim, path, `certificateAlias eq "signer-1"`)
		id := shown["id"].(string)
		want := object{
			"id": id, "schemas": []any{"urn:ietf:params:scim:schemas:oracle:idcs:" + kind},
			"meta":             object{"resourceType": kind, "location": sim.DomainURL() + path + "/" + id},
			"certificateAlias": alias, "x509Base64Certificate": base64.StdEncoding.EncodeToString(der),
			"certStartDate": "2024-01-02T12:00:00.000Z", "certEndDate": "2027-01-01T12:00:00.000Z",
			"sha1Thumbprint": thumbprint(der), "sha256Thumbprint": sim.Pod().Domain.Certificates()[0].SHA256,
		}
		if diff := cmp.Diff(want, shown); diff != "" {
			t.Errorf("%s (-want +got):\n%s", kind, diff)
		}

		if diff := cmp.Diff(want, decodeJSON(t, inDomain(t, sim, "GET", path+"/"+id, "").body)); diff != "" {
			t.Errorf("%s by its id (-want +got):\n%s", kind, diff)
		}
	}

	shown := found(t, sim, apps, `name eq "signer-app"`)
	want := object{
		"id": shown["id"], "schemas": []any{"urn:ietf:params:scim:schemas:oracle:idcs:App"},
		"meta": object{"resourceType": "App", "location": sim.DomainURL() + apps + "/" + shown["id"].(string)},
		"name": app, "displayName": app, "active": true,
		"certificates": []any{object{"certAlias": alias, "sha1Thumbprint": thumbprint(der)}},
	}
	if diff := cmp.Diff(want, shown); diff != "" {
		t.Errorf("application (-want +got):\n%s", diff)
	}
	for _, path := range []string{filtered(apps, `name eq "x"`), filtered(clients, `certificateAlias eq "x"`)} {
		if got := decodeJSON(t, inDomain(t, sim, "GET", path, "").body); got["totalResults"] != 0.0 {
			t.Errorf("%s finds %v", path, got)
		}
	}
}

func TestCertificateAPIRefusesBadInput(t *testing.T) {
	t.Parallel()
	sim := startTokens(t, oraclesim.Switches{})
	id := found(t, sim, apps, `name eq "signer-app"`)["id"].(string)
	der := certificateOf(t, otherKey(), 0)

	patch := func(operation string) string { return `{` + patchOp + `,"Operations":[` + operation + `]}` }
	const only = `Invalid request: the simulator adds to certificates, and removes certificates[certAlias eq "value"], only.`
	tests := map[string]struct {
		line, body string
		status     int
		detail     string
	}{
		"taken": {
			"POST " + partners, newCertificate(t, partners, "SIGNER-1", der), 409,
			`Invalid request: certificate "SIGNER-1": the alias is taken.`,
		},
		"taken at the other": {"POST " + clients, newCertificate(t, clients, alias, der), 409, `Invalid request: certificate "signer-1": the alias is taken.`},
		"PEM": {
			"POST " + clients, newCertificate(t, clients, "x", asPEM(der)), 400,
			`Invalid request: certificate "x" is not one X.509 certificate, as PEM or DER.`,
		},
		"ended": {
			"POST " + clients, newCertificate(t, clients, "x", certificateOf(t, otherKey(), 365*day)), 400,
			`Invalid request: certificate "x" ended on 2026-01-01.`,
		},
		"no alias": {
			"POST " + clients, newCertificate(t, clients, "", der), 400,
			"Missing required attribute(s): certificateAlias,x509Base64Certificate.",
		},
		"the other's schema":  {"POST " + clients, newCertificate(t, partners, "x", der), 400, "Missing required attribute(s): schemas."},
		"no such certificate": {"DELETE " + partners + "/1", "", 404, "Resource with id 1 does not exist."},
		"all certificates":    {"DELETE " + partners, "", 405, "The simulator does not serve DELETE here."},
		"odd filter":          {"GET " + filtered(partners, `name eq "x"`), "", 400, "Invalid filter: the attribute name cannot be filtered by."},
		"no such application": {"PATCH " + apps + "/1", patch(""), 404, "Resource with id 1 does not exist."},
		"all applications":    {"PATCH " + apps, patch(""), 405, "The simulator does not serve PATCH here."},
		"no PatchOp":          {"PATCH " + apps + "/" + id, "{}", 400, "Missing required attribute(s): schemas."},
		"unknown alias": {
			"PATCH " + apps + "/" + id,
			patch(`{"op":"remove","path":"certificates[certAlias eq \"signer-1\"]"},{"op":"add","path":"certificates",` +
				`"value":[{"certAlias":"x"}]}`),
			400, "Invalid request: no client certificate has the alias.",
		},
		"another attribute": {"PATCH " + apps + "/" + id, patch(`{"op":"add","path":"active"}`), 400, only},
		"another operation": {"PATCH " + apps + "/" + id, patch(`{"op":"replace","path":"certificates","value":[]}`), 400, only},
		"removing all":      {"PATCH " + apps + "/" + id, patch(`{"op":"remove","path":"certificates"}`), 400, only},
		"removing by its id": {
			"PATCH " + apps + "/" + id, patch(`{"op":"remove","path":"certificates[id eq \"1\"]"}`), 400,
			`Invalid request: the path is not of the form certificates[certAlias eq "value"].`,
		},
		"a value of odd form": {
			"PATCH " + apps + "/" + id, patch(`{"op":"add","path":"certificates","value":"signer-1"}`), 400,
			"Invalid request: the body is no object of the right form.",
		},
		"deleting application": {"DELETE " + apps + "/" + id, "", 405, "The simulator does not serve DELETE here."},
	}

	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			method, path, _ := strings.Cut(test.line, " ")
			got := inDomain(t, sim, method, path, test.body)
			if detail := decodeJSON(t, got.body)["detail"]; got.status != test.status || detail != test.detail {
				t.Errorf("%d %q, want %d %q", got.status, detail, test.status, test.detail)
			}
		})
	}

	if diff := cmp.Diff([]string{alias}, sim.Pod().Domain.Applications()[0].Certificates); diff != "" {
		t.Errorf("a refused change had an effect (-want +got):\n%s", diff)
	}
}

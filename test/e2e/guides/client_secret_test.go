//go:build e2e

package guides_test

import (
	"net/http"
	"os"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// trustSigner creates the signer that the page asks for, and plays the administrator who imports its certificate.
const trustSigner = `
SIGNER=fin
vault write oracle-financials/signers/fin url="$DOMAIN" allowed_server_hosts="$POD" allowed_usernames="$ID" ca_cert=@"$CA" \
    client_id="$CLIENT_ID" scope="$SCOPE"
vault read -field=certificate oracle-financials/signers/fin/certificate > fin.pem
ALIAS=$(vault read -field=alias oracle-financials/signers/fin/certificate)
oracle-financials-sim certificate import "$ALIAS" --certificate-file fin.pem
oracle-financials-sim application assign "$CLIENT_ID" "$ALIAS" --certificate-file fin.pem
`

// connector requests a token with the fields of creds/, and calls the pod with it.
const connector = `
field() { vault read -field="$1" "oracle-financials/creds/$NAME"; }
TOKEN=$(curl -sSf --cacert "$CA" -u "$(field client_id):$(field client_secret)" -d grant_type=client_credentials \
    --data-urlencode scope="$(field scope)" "$(field token_url)" | sed -E 's/.*"access_token": *"([^"]*)".*/\1/')
curl -sSf --cacert "$CA" -H "Authorization: Bearer $TOKEN" "$(field rest_api_url)ledgersLOV"
`

// TestClientSecretOnMakeDev enters the commands of the page as they stand.
func TestClientSecretOnMakeDev(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	startDev(t, dir)
	term := newTerminal(t, dir, append(ownVault(), "HOME="+dir, "PATH="+os.Getenv("PATH")))
	term.enter(block{text: "source bin/dev.env"})

	blocks := readBlocks(t, "docs/client-secret.md")
	var output string
	for _, b := range blocks {
		switch {
		case b.kind == "text":
			wantShown(t, b, output)
		case strings.Contains(b.text, "password=null"): // "with the values of another application"
			term.enter(block{text: strings.Replace(blocks[0].text, "ID=", "ID=7", 1) + b.text + "NAME=gl-prod" + connector})
		case strings.Contains(b.text, "client_secret=null"):
			term.enter(block{text: trustSigner + b.text})
		default:
			output = term.enter(b)
		}
	}

	term.enter(block{text: "NAME=ap-prod" + connector})
	term.enter(block{text: "vault read oracle-financials/token/gl-prod; oracle-financials-agent check ap-prod"})
}

// With its shipped Vault policy, a proxy works with a password and with a client secret. Neither it nor the job for copies can read that secret.
func TestShippedPoliciesWithholdClientSecret(t *testing.T) {
	t.Parallel()
	r := newReader(t, vaultdev.StartDev)
	r.setUp()
	callThroughProxy := section(t, r.steps("docs/proxy.md"), "Start it")
	r.wantIn(r.follow(callThroughProxy), `"items"`)

	pod := r.oracle.Pod()
	e2etest.MustDo(t, pod.Domain.AddApplication(oraclesim.Application{ID: "4f5a6b", Secret: r.password}))
	e2etest.MustDo(t, pod.AddUser(oraclesim.User{Name: "4f5a6b", Password: r.password}))
	r.as("operator").Patch("integrations/gl-prod", e2etest.Fields{
		"password":      nil,
		"directory":     nil,
		"replace_user":  true,
		"client_id":     "4f5a6b",
		"client_secret": r.password,
		"token_url":     r.oracle.DomainURL(),
		"scope":         pod.Domain.FusionScope(),
	}).Want(http.StatusOK)
	r.wantIn(r.follow(callThroughProxy), `"items"`)

	r.wantIn(r.as("application").Read("creds/gl-prod").Text("client_secret"), r.password)
	for _, role := range []string{"proxy", "copies"} {
		for _, watch := range [][]string{nil, {""}, {"true"}, {"false"}, {"true", "false"}, {"true", "true"}} {
			if got := r.as(role).ReadWith("creds/gl-prod", map[string][]string{"watch": watch}); got.Data["client_secret"] != nil {
				t.Errorf("with watch=%v, the token of %s reads the client secret", watch, role)
			}
		}
	}
}

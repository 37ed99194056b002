//go:build e2e

package guides_test

import (
	"os"
	"strings"
	"testing"
)

// trustSigner creates the signer that the page asks for, and plays the administrator who imports its certificate.
const trustSigner = `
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
		case strings.Contains(b.text, "signer=fin"):
			term.enter(block{text: trustSigner + b.text})
		default:
			output = term.enter(b)
		}
	}

	term.enter(block{text: "NAME=ap-prod" + connector})
	term.enter(block{text: "vault read oracle-financials/token/gl-prod; oracle-financials-agent check ap-prod"})
}

package agent_test

import (
	"net"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/e2e/e2etest"
)

// The commands of docs/proxy-https.md serve a program that insists on HTTPS, port 443 and the pod's name. curl's --connect-to
// stands in for the hosts file, and for the port where the test may not use 443.
func TestRecipeForThePodsOwnName(t *testing.T) {
	t.Parallel()
	const name = "abcd.fa.us2.oraclecloud.com"
	_, recipe, _ := strings.Cut(string(e2etest.ReadAll(t, "../../docs/proxy-https.md")), "```sh\n")
	recipe, _, _ = strings.Cut(recipe, "```")
	dir := t.TempDir()
	stranger{"the recipe", []string{"sh", "-ec", `cd "$0"; ` + recipe}, "command -v openssl", ""}.run(t, dir)

	listen := "127.0.0.1:0"
	if free, err := net.Listen("tcp", "127.0.0.43:443"); err == nil {
		listen = free.Addr().String()
		free.Close()
	}
	b := newBehindProxy(t)
	b.Patch("integrations/gl", e2etest.Fields{"proxy_url": "https://fusion-proxy.example.com"}).Want(http.StatusOK)
	login := e2etest.User + ":" + b.Read("connector/gl").Text("oracle-financials-password")
	p := b.proxy("--listen", listen, "--login", "connector", "--web-config-file", filepath.Join(dir, "web.yaml"))
	stranger{"curl", []string{
		"curl", "--silent", "--fail", "--cacert", filepath.Join(dir, "proxy.crt"), "--user", login,
		"--connect-to", name + ":443:" + strings.TrimPrefix(p.url, "http://"),
	}, "command -v curl", `"https://` + name + "/fscmRestApi/"}.run(t, "https://"+name+"/fscmRestApi/resources/latest/ledgersLOV?limit=1")
	t.Log("listened on", p.url)
}

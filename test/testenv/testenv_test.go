package testenv_test

import (
	"net"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/net/http/httpproxy"

	"vault-plugin-secrets-oracle-financials/test/testenv"
)

func TestClearKeepsOnlyWhatTestsNeed(t *testing.T) {
	kept := map[string]bool{
		"VAULT_NAMESPACE": false, "BAO_ADDR": false, "ORACLE_FINANCIALS_AGENT_CONFIG": false, "NOTIFY_SOCKET": false,
		"MOUNT": false, "MOUNTAIN": true, "VAULT_BIN": true, "SEED": true,
	}
	for name := range kept {
		t.Setenv(name, "own")
	}
	t.Setenv("HTTPS_PROXY", "http://proxy.internal:3128")
	t.Setenv("TMPDIR", "/home/Zoë's files")
	t.Setenv("NO_PROXY", "")
	t.Setenv("no_proxy", "modules.internal")

	testenv.Clear()

	for name, want := range kept {
		if _, got := os.LookupEnv(name); got != want {
			t.Errorf("%s is set: %t, want %t", name, got, want)
		}
	}
	if got := os.TempDir(); got != "/tmp" {
		t.Errorf("the temporary folder is %q, want /tmp", got)
	}
	proxyFor := httpproxy.FromEnvironment().ProxyFunc()
	for host, want := range map[string]bool{"name.invalid": false, "hooks.example.com": false, "modules.internal": false, "go.dev": true} {
		if proxy, err := proxyFor(&url.URL{Scheme: "https", Host: host}); err != nil || (proxy != nil) != want {
			t.Errorf("the proxy for %s is %v, %v; want one: %t", host, proxy, err, want)
		}
	}
}

func TestSocketsOpenWithAnyTemporaryFolder(t *testing.T) {
	long := filepath.Join(t.TempDir(), strings.Repeat("x", 110))
	if err := os.Mkdir(long, 0o700); err != nil {
		t.Fatal(err)
	}
	t.Setenv("TMPDIR", long)

	listener, err := new(net.ListenConfig).Listen(t.Context(), "unix", filepath.Join(testenv.SocketDir(t), "proxy.sock"))
	if err != nil {
		t.Fatal(err)
	}
	listener.Close()
}

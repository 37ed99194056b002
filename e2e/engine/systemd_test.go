//go:build e2e

package engine_test

import (
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
	"vault-plugin-secrets-oracle-financials/internal/ports"
	"vault-plugin-secrets-oracle-financials/internal/vaultdev"
)

// servicesPage describes how to install the services.
const servicesPage = "../../deploy/README.md"

// serviceChecks runs between the page's installation and its removal. Its slow request lasts longer than the agent's other
// servers would wait at shutdown.
const serviceChecks = `
ask() { curl --silent --show-error --max-time 60 --output /tmp/answer --write-out '%{http_code}' "$@"; }
proxy=oracle-financials-proxy@gl-prod.service
test "$(ask 'http://PROXY/fscmRestApi/resources/latest/ledgersLOV?limit=1')" = 200
(sleep 7; echo end) | ask --header Expect: --upload-file - http://PROXY/slow >/tmp/slow &
sleep 1
systemctl restart $proxy
wait $!
test "$(cat /tmp/slow)" = 404
test "$(ask 'http://PROXY/fscmRestApi/resources/latest/ledgersLOV?limit=1')" = 200
cp /etc/oracle-financials-agent/proxy-gl-prod.yaml /tmp/right
sed -i s/listen:/lisen:/ /etc/oracle-financials-agent/proxy-gl-prod.yaml
! systemctl restart $proxy
journalctl --sync
journalctl --unit $proxy | grep 'did you mean listen?'
cp /tmp/right /etc/oracle-financials-agent/proxy-gl-prod.yaml
systemctl restart $proxy
systemctl is-active oracle-financials-agent.service oracle-financials-sweep.timer $proxy
`

const removalChecks = `
test -z "$(systemctl list-units --no-legend 'oracle-financials*')"
test -z "$(find /etc /run/systemd/system /usr/local /var/lib -name '*oracle-financials*' ! -name 'stamp-*')"
touch /work/well
`

// A real systemd runs the services as the page installs them, with their sandbox settings. The page's removal leaves nothing behind.
func TestServicesUnderSystemd(t *testing.T) {
	t.Parallel()
	if _, err := os.Stat("/lib/systemd/systemd"); err != nil || os.Geteuid() != 0 {
		t.Skip("only root can start a systemd, and where there is one: the services are not tried")
	}
	server := e2etest.OwnVault(t, vaultdev.StartDev)
	e2etest.MustDo(t, vaultdev.Mount(t.Context(), server.Client(), "oracle-financials", e2etest.PluginName, e2etest.FirstVersion))
	m := e2etest.Mount{T: t, Client: server.Client(), Path: "oracle-financials"}
	m.Write("config", e2etest.Fields{"allowed_hosts": "localhost"}).Want(http.StatusNoContent)
	password := e2etest.NewPassword()
	pod := e2etest.StartPod(t, oraclesim.User{Name: e2etest.User, Password: password})
	m.Write("integrations/gl-prod", e2etest.Integration(pod, e2etest.User, password)).Want(http.StatusOK)

	work := t.TempDir()
	// Build the agent as it is released, even under -race.
	shell{t, "", os.Environ()}.run("CGO_ENABLED=0 GOFLAGS='-trimpath -buildvcs=false' go build -o " + work + "/bin/ ../../cmd/oracle-financials-agent && " +
		"cp -L " + programs(t, "vault") + "/vault " + work + "/bin/")
	e2etest.MustDo(t, os.CopyFS(filepath.Join(work, "deploy"), os.DirFS("../../deploy")))
	e2etest.MustDo(t, os.WriteFile(filepath.Join(work, "pod.pem"), pod.CACertPEM(), 0o600))
	e2etest.MustDo(t, os.WriteFile(filepath.Join(work, "check.sh"), []byte(servicesScript(t, server)), 0o600))

	start, err := filepath.Abs("testdata/systemd/start.sh")
	e2etest.MustDo(t, err)
	cmd := exec.CommandContext(t.Context(), "unshare", "--mount", "--propagation", "private", "sh", start, work)
	output, err := cmd.CombinedOutput()
	said, unsaid := os.ReadFile(filepath.Join(work, "said"))
	if unsaid != nil {
		t.Skipf("systemd cannot be started in namespaces of its own here, so the services are not tried: %v %s", err, output)
	}
	if _, err := os.Stat(filepath.Join(work, "well")); err != nil {
		t.Errorf("the services do not do what the page says:\n%s", said)
	}
}

// servicesScript returns the page's commands with this test's addresses.
func servicesScript(t *testing.T, server *vaultdev.Server) string {
	t.Helper()
	blocks := append(shellBlocks(t, servicesPage, "Let the agent log in to Vault"), shellBlocks(t, servicesPage, "systemd")...)
	var typed []string
	for _, with := range []string{
		"vault policy write oracle-financials-agent", "vault auth enable approle", "enable --now oracle-financials-agent.service",
		"enable --now oracle-financials-sweep.timer", "start oracle-financials-sweep.service", "enable --now oracle-financials-proxy@", "systemctl disable",
	} {
		at := slices.IndexFunc(blocks, func(block string) bool { return strings.Contains(block, with) })
		if at < 0 {
			t.Fatalf("%s shows no commands with %q", servicesPage, with)
		}
		typed = append(typed, blocks[at])
	}
	last := len(typed) - 1
	addresses := make([]string, 2)
	for i := range addresses {
		port, err := ports.Reserve()
		e2etest.MustDo(t, err)
		t.Cleanup(port.Close)
		addresses[i] = port.Address()
	}
	script := strings.Join([]string{
		"trap 'test -e /work/well || journalctl --lines 40' EXIT",
		"cd /work; export HOME=/root PATH=/work/bin:$PATH VAULT_ADDR=" + server.Address() + " VAULT_TOKEN=" + server.RootToken(),
		"install -D -m 0644 pod.pem /etc/oracle-financials-agent/pod.pem", strings.Join(typed[:last], "\n"), serviceChecks, typed[last], removalChecks,
	}, "\n")
	script = regexp.MustCompile(`(?m)^make build$`).ReplaceAllString(script, "")
	return strings.NewReplacer(
		"https://vault.example.com:8200", server.Address(),
		"mounts: [oracle-financials]", "mounts: [oracle-financials]\nlisten: "+addresses[0], "127.0.0.1:9720", addresses[0],
		"listen: 127.0.0.1:9721", "listen: "+addresses[1]+"\n    server_ca_cert: /etc/oracle-financials-agent/pod.pem", "PROXY", addresses[1],
	).Replace(script)
}

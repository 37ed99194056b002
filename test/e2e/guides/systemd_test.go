//go:build e2e

package guides_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"vault-plugin-secrets-oracle-financials/internal/ports"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// installation runs the agent by hand until it has announced the locked ap-prod, and then installs it and the agent of a second mount. The
// script refuses while that agent runs, and fails until the service trusts the test's mail server.
const installation = `
export SSL_CERT_FILE=/work/smtp-ca.pem
refused() { if "$@"; then exit 1; fi; }
oracle-financials-agent run --config agent.yaml &
timeout 60 sh -c 'until curl --silent --fail MONITOR/mailed; do sleep 1; done'
refused INSTALL
test ! -e /etc/oracle-financials-agent
sleep 2; kill $!; wait $!
refused INSTALL
cp ca.pem smtp-ca.pem agent.d/
echo SSL_CERT_FILE=./agent.d/smtp-ca.pem > agent.d/environment
cp smtp-ca.pem agent-erp-test.d/
echo SSL_CERT_FILE=./agent-erp-test.d/smtp-ca.pem > agent-erp-test.d/environment
INSTALL
first=` + invocation + `
deploy/systemd/install.sh agent-erp-test.yaml
test "$first" = ` + invocation + `
test -z "$(find /etc/oracle-financials-* -type f -perm /077 ! -name '*.yaml' ! -name '*.pem')"
`

// invocation expands to an ID that changes with each start of the agent's service.
const invocation = `"$(systemctl show --value --property InvocationID oracle-financials-agent)"`

// daemonChecks runs after the service is installed. It waits for the heartbeat, and for the service's own mail about the end of ap-prod's
// problem, of which only the state of the agent by hand can tell it.
const daemonChecks = `
oracle-financials-agent validate --config /etc/oracle-financials-agent/agent.yaml
timeout 60 sh -c 'until journalctl _SYSTEMD_INVOCATION_ID=` + invocation + ` | grep "the heartbeat was accepted"; do sleep 1; done'
systemctl stop oracle-financials-agent
vault delete oracle-financials/integrations/ap-prod
systemctl start oracle-financials-agent
timeout 90 sh -c 'until curl --silent --fail MONITOR/deleted; do sleep 1; done'
`

// serviceChecks runs between the installation and the removal. Its slow request lasts longer than the agent's other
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
journalctl --unit $proxy | grep 'lisen: is an unknown key'
cp /tmp/right /etc/oracle-financials-agent/proxy-gl-prod.yaml
systemctl restart $proxy
systemctl is-active oracle-financials-agent.service oracle-financials-sweep.timer oracle-financials-copies@gl-prod.timer $proxy
journalctl --unit oracle-financials-copies@gl-prod.service | grep -F 'The copy of gl-prod has the login of API_USER.'
echo DAYS=0 >> /etc/oracle-financials-agent/copies-gl-prod-environment
systemctl start oracle-financials-copies@gl-prod.service
`

const secondAgentChecks = `
test -z "$(find /etc /run/systemd/system /var/lib -name '*erp-test*')"
oracle-financials-agent status --config /etc/oracle-financials-agent/agent.yaml || test $? -lt 3
systemctl is-active oracle-financials-agent.service
`

const removalChecks = `
test -z "$(systemctl list-units --no-legend 'oracle-financials*')"
test -z "$(find /etc /run/systemd/system /usr/local /var/lib -name '*oracle-financials*' ! -name 'stamp-*')"
touch /work/well
`

// A real systemd runs the services as deploy/README.md installs them, with their sandbox settings. The mail server
// requires STARTTLS and a login. The removal leaves nothing behind.
func TestServicesUnderSystemd(t *testing.T) {
	t.Parallel()
	needSystemd(t)
	r := newReader(t, vaultdev.StartDev)
	smtpServer, smtpCA, inbox := startMailServer(t, r.password)
	r.exports += "export SSL_CERT_FILE=" + smtpCA + "\n"
	const smtpLogin = "--smtp-user vault@example.com --smtp-password-file password.txt"
	r.runSetup(smtpServer, smtpLogin)
	r.runSetup(smtpServer, smtpLogin+" --mount erp-test --user INT_AR")
	r.finishSetUp()
	r.storeWithFusion()
	r.follow(section(t, r.steps("docs/rotation.md"), "Pairs"))
	e2etest.MustDo(t, r.oracle.Pod().Lock("INT_AP"))
	r.as("operator").Write("check/ap-prod", e2etest.Fields{"force": true}).Has(e2etest.Fields{"state": "rejected"})

	var heartbeats atomic.Int64
	var copied atomic.Pointer[map[string]string]
	monitor := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		switch {
		case request.URL.Path == "/heartbeat":
			heartbeats.Add(1)
		case request.URL.Path == "/connections/fusion":
			var login map[string]string
			_ = json.NewDecoder(request.Body).Decode(&login) // an empty login fails the test below
			copied.Store(&login)
		case request.URL.Path == "/deleted" && !strings.Contains(strings.Join(inbox(), ""), "Subject: [deleted] ap-prod"),
			!strings.Contains(strings.Join(inbox(), ""), "Subject: [critical] ap-prod"):
			w.WriteHeader(http.StatusNotFound)
		}
	}))
	defer monitor.Close()

	runUnderSystemd(t, r.unpackForSystemd(smtpCA), r.servicesScript(monitor.URL))

	for subject, want := range map[string]int{"[test]": 4, "[critical] ap-prod": 1} { // setup and the script each test both agents
		if got := strings.Count(strings.Join(inbox(), ""), "Subject: "+subject); got != want {
			t.Errorf("got %d mails %s, want %d", got, subject, want)
		}
	}
	if heartbeats.Load() == 0 {
		t.Error("the monitor got no heartbeat")
	}
	if login := copied.Load(); login == nil || !r.oracle.Pod().HasPassword("API_USER_B", (*login)["password"]) {
		t.Error("the job for copies has not delivered the password of the second account")
	}
}

func needSystemd(t *testing.T) {
	t.Helper()
	if _, err := os.Stat("/lib/systemd/systemd"); err != nil || os.Geteuid() != 0 {
		t.Skip("only root can start a systemd, and where there is one: the services are not tried")
	}
}

// unpackForSystemd returns a folder like that of a package, with the results of setup, the pod's CA and the mail server's.
func (r *reader) unpackForSystemd(smtpCA string) (work string) {
	work = r.t.TempDir()
	r.run(anonymous, "mkdir "+work+"/bin && cp -L bin/vault "+work+"/bin/ && cp -rL deploy agent* ca.pem "+smtpCA+" "+work)

	// Build the agent as it is released, even under -race.
	_, err := vaultdev.Program{Name: vaultdev.AgentProgram}.Build(r.t.Context(), work+"/bin")
	e2etest.MustDo(r.t, err)
	return work
}

// oneSystemd lets one test at a time run a systemd, because they share the machine's kernel, and would give their services the same user IDs.
var oneSystemd sync.Mutex

// runUnderSystemd runs a script as root on a new system, which sees the directory work as /work. The script must create /work/well.
func runUnderSystemd(t *testing.T, work, script string) {
	t.Helper()
	oneSystemd.Lock()
	defer oneSystemd.Unlock()

	e2etest.MustDo(t, os.WriteFile(filepath.Join(work, "check.sh"), []byte(script), 0o600))
	cmd := exec.CommandContext(t.Context(), "unshare", "--mount", "--propagation", "private", "sh", "testdata/systemd/start.sh", work)
	output, err := cmd.CombinedOutput()
	said, unsaid := os.ReadFile(filepath.Join(work, "said"))
	if unsaid != nil {
		t.Skipf("systemd cannot be started in namespaces of its own here, so the services are not tried: %v %s", err, output)
	}

	t.Logf("as root:\n%s", said)
	if _, err := os.Stat(filepath.Join(work, "well")); err != nil {
		t.Fatal("the services do not do what the pages say")
	}
}

// servicesScript returns the steps of deploy/README.md for systemd, with this test's addresses and its answers to the prompts.
func (r *reader) servicesScript(monitor string) string {
	steps := r.steps(deployPage)
	install := section(r.t, steps, "Install the service")
	if n := countCommands(joinCommands(install)); n > 6 {
		r.t.Errorf("the service takes %d commands, want at most 6", n)
	}

	var script strings.Builder
	script.WriteString("trap 'test -e /work/well || journalctl --lines 40' EXIT\n" +
		"cd /work; cp bin/vault /usr/local/bin\n" +
		"sed -i s,https://service.example.com,MONITOR, deploy/copies/update-example.sh\n" +
		"sed -i 's/^listen: .*/listen: 127.0.0.1:9720/' agent.yaml; sed -i 's/^listen: .*/listen: none/' agent-erp-test.yaml\n" +
		"export HOME=/root PATH=$PATH:/work/bin MOUNT=" + r.mount + " VAULT_ADDR=" + r.vault.Address() + " VAULT_TOKEN=" + r.token(installer))
	script.WriteString(strings.ReplaceAll(installation, "INSTALL", strings.TrimSpace(joinCommands(install))))
	script.WriteString("{\n" + joinCommands(section(r.t, steps, "Set up the heartbeat")) + "} <<< '" + monitor + "/heartbeat'\n")
	script.WriteString(daemonChecks)
	script.WriteString(joinCommands(section(r.t, steps, "More systemd units")) + serviceChecks)

	// The upgrade and the removal of the second agent come before that of everything.
	last := section(r.t, steps, "Upgrade and uninstall")
	script.WriteString(joinCommands(last[:len(last)-1]) + secondAgentChecks + last[len(last)-1].commands + removalChecks)

	addresses := make([]string, 2)
	for i := range addresses {
		port, err := ports.Reserve()
		e2etest.MustDo(r.t, err)
		r.t.Cleanup(port.Close)
		addresses[i] = port.Address()
	}
	return strings.NewReplacer(
		"https://vault.example.com:8200", r.vault.Address(), "MONITOR", monitor, "127.0.0.1:9720", addresses[0],
		"listen: 127.0.0.1:9721", "listen: "+addresses[1]+"\n    server_ca_cert: /etc/oracle-financials-agent/ca.pem", "PROXY", addresses[1],
	).Replace(script.String())
}

func joinCommands(steps []step) string {
	var all strings.Builder
	for _, s := range steps {
		all.WriteString(s.commands)
	}
	return all.String()
}

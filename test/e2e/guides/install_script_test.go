//go:build e2e

package guides_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync"
	"testing"

	"vault-plugin-secrets-oracle-financials/internal/ports"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

func TestServiceIsChangedByItsScript(t *testing.T) {
	t.Parallel()
	runInstallScenario(t, "change.sh")
}

func TestReleasedServiceLosesNothing(t *testing.T) {
	t.Parallel()
	runInstallScenario(t, "released.sh")
}

// runInstallScenario runs setup with a relay that has a private CA and needs no login, and then a script of testdata/systemd as root.
func runInstallScenario(t *testing.T, name string) {
	t.Helper()
	needSystemd(t)
	r := newReader(t, vaultdev.StartDev)
	relay, smtpCA, inbox := startMailServer(t, "")
	r.exports += "export SSL_CERT_FILE=" + smtpCA + "\n"
	r.runSetup(relay, "")

	monitor := httptest.NewServer(&outside{inbox: inbox, lock: func() error { return r.oracle.Pod().Lock("API_USER") }, counts: map[string]int{}})
	defer monitor.Close()
	listen, err := ports.Reserve()
	e2etest.MustDo(t, err)
	defer listen.Close()
	r.run(anonymous, "sed -i 's/^listen: .*/listen: "+listen.Address()+"\\ninterval: 1s/' agent.yaml")

	work := r.unpackForSystemd(smtpCA)
	e2etest.MustDo(t, os.CopyFS(work+"/3edc23f3", os.DirFS("testdata/systemd/3edc23f3")))

	variables := fmt.Sprintf("export HOME=/root PATH=$PATH:/work/bin MOUNT=%s VAULT_ADDR=%s VAULT_TOKEN=%s MONITOR=%s LISTEN=%s\n",
		r.mount, r.vault.Address(), r.token(installer), monitor.URL, listen.Address())
	script := string(e2etest.ReadAll(t, "testdata/systemd/helpers.sh")) + string(e2etest.ReadAll(t, "testdata/systemd/"+name))
	heartbeat := joinCommands(section(t, r.steps(deployPage), "Set up the heartbeat"))
	runUnderSystemd(t, work, variables+strings.Replace(script, "\nHEARTBEAT\n", "\n"+heartbeat, 1))
}

// outside is the world of a scenario: a heartbeat's monitor and a webhook. It also tells the script what has arrived, and locks the user.
type outside struct {
	inbox func() []string
	lock  func() error

	mu     sync.Mutex
	counts map[string]int
}

func (o *outside) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	body, _ := io.ReadAll(request.Body) // an incomplete message is not counted
	switch path := strings.TrimPrefix(request.URL.Path, "/"); {
	case path == "heartbeat":
		o.add(path)
	case path == "slow":
		o.add(path)
		<-request.Context().Done()
	case path == "webhook" && strings.Contains(string(body), `.test"`):
		o.add("webhook-test")
	case path == "webhook" && strings.Contains(string(body), `"rejected"`):
		o.add("webhook-lock")
	case path == "webhook", path == "lock" && o.lock() == nil:
	case strings.HasPrefix(path, "count/"):
		fmt.Fprint(w, o.count(strings.TrimPrefix(path, "count/")))
	default:
		http.NotFound(w, request)
	}
}

func (o *outside) add(kind string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.counts[kind]++
}

func (o *outside) count(kind string) int {
	if subject, isMail := map[string]string{"mail-test": "[test]", "mail-lock": "[critical] gl-prod"}[kind]; isMail {
		return strings.Count(strings.Join(o.inbox(), ""), "Subject: "+subject)
	}

	o.mu.Lock()
	defer o.mu.Unlock()
	return o.counts[kind]
}

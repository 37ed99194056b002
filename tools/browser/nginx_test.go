package browser_test

import (
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"

	"vault-plugin-secrets-oracle-financials/agent/page"
	"vault-plugin-secrets-oracle-financials/agent/page/pagetest"
	"vault-plugin-secrets-oracle-financials/agent/web"
	"vault-plugin-secrets-oracle-financials/internal/ports"
)

// nginxFrame surrounds the locations from the manual. The temporary paths replace defaults that only root can write to.
const nginxFrame = `daemon off; master_process off; pid nginx.pid; error_log stderr;
events {}
http {
    access_log off;
    client_body_temp_path temp; proxy_temp_path temp; fastcgi_temp_path temp; scgi_temp_path temp; uwsgi_temp_path temp;
    server {
        listen %s;
        %s
    }
}`

// reserveAddress returns an address on which a server can listen, stop and listen again.
func reserveAddress(t testing.TB) string {
	t.Helper()
	port, err := ports.Reserve()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(port.Close)
	return port.Address()
}

// startAgentAt serves the pages of a healthy agent at address, until stop is called or the test ends.
func startAgentAt(t testing.TB, address string) (stop func()) {
	t.Helper()
	listener, err := net.Listen("tcp", address)
	if err != nil {
		t.Fatal(err)
	}

	agent, log := pagetest.Healthy(t), hclog.NewNullLogger()
	server := &http.Server{Handler: web.New(agent, page.NewAt(agent, agent, log, pagetest.Now), prometheus.NewRegistry(), log)}
	go func() { _ = server.Serve(listener) }()

	stop = func() { _ = server.Close() }
	t.Cleanup(stop)
	return stop
}

// startNginx runs the manual's configuration for nginx in front of the agent's address, and returns the URL of nginx. Its error page
// reloads after one second.
func startNginx(t testing.TB, agentAddress string) string {
	t.Helper()
	binary, err := tool("nginx")
	if err != nil {
		t.Fatal(err)
	}
	manual, err := os.ReadFile("../../docs/status-page.md")
	if err != nil {
		t.Fatal(err)
	}

	_, locations, _ := strings.Cut(string(manual), "```nginx\n")
	locations, _, _ = strings.Cut(locations, "```")
	locations = strings.NewReplacer("127.0.0.1:9720", agentAddress, `Refresh "15`, `Refresh "1`).Replace(locations)

	address, dir := reserveAddress(t), t.TempDir()
	config := filepath.Join(dir, "nginx.conf")
	save(t, config, fmt.Appendf(nil, nginxFrame, address, locations))

	// An unpacked package has its libraries beside it.
	nginx := exec.CommandContext(t.Context(), binary, "-p", dir, "-c", config)
	if root, unpacked := strings.CutSuffix(binary, "usr/sbin/nginx"); unpacked {
		libraries, _ := filepath.Glob(root + "usr/lib/*-linux-gnu") // the pattern is well-formed
		nginx.Env = []string{"LD_LIBRARY_PATH=" + strings.Join(append(libraries, root+"usr/lib"), ":")}
	}
	nginx.Stderr = t.Output()
	if err := nginx.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = nginx.Wait() })

	for end := time.Now().Add(awaitTimeout); time.Now().Before(end); time.Sleep(20 * time.Millisecond) {
		if connection, err := net.Dial("tcp", address); err == nil {
			_ = connection.Close()
			return "http://" + address
		}
	}
	t.Fatalf("nginx does not listen on %s", address)
	return ""
}

// This test runs in real time, because Chromium's virtual clock stays stopped on the error page.
func TestWallDisplayRecoversBehindManualsNginx(t *testing.T) {
	t.Parallel()
	const view = "/oracle/?refresh=on&sort=name"
	shows := func(text string) string {
		return "document.readyState === 'complete' && document.body.innerText.includes('" + text + "')"
	}
	address := reserveAddress(t)
	stop := startAgentAt(t, address)
	b := open(t, startNginx(t, address), view, desktop)
	b.checkClean(t)

	// Stop the agent, and bring the page's next refresh forward.
	stop()
	evaluate[string](t, b, "(meta => meta.content = meta.content.replace('60', '0'))(document.querySelector('meta[http-equiv=refresh]'))")
	b.await(t, shows("The agent does not respond."))

	// The error page must reload also if its address has a fragment, to which a refresh without a URL would only scroll.
	b.do(t, chromedp.Navigate("about:blank"), chromedp.Navigate(b.root+view+"#integrations"))
	b.await(t, shows("The agent does not respond."))

	startAgentAt(t, address)
	b.await(t, shows("Refreshes every minute"))
	if got := evaluate[string](t, b, "location.pathname + location.search"); got != view {
		t.Errorf("the display came back at %s, want %s", got, view)
	}
}

//go:build e2e

package agent_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

const ledgersPath = "/fscmRestApi/resources/11.13.18.05/ledgersLOV"

// bulkFixture is a pod with the integration "gl", and an operator who runs the agent's commands with the shipped policy.
type bulkFixture struct {
	*behindProxy
	operator *agentProcess
}

func newBulkFixture(t *testing.T, way e2etest.RotationMode) bulkFixture {
	t.Helper()
	b := &behindProxy{Mount: e2etest.NewMount(t, e2etest.SharedVault(t), ""), pod: e2etest.StartRotatingPod(t, oraclesim.Switches{})}
	b.Write("config", e2etest.Fields{"disable_automated_sweep": true}) // so that only commands send requests to the pod
	b.AddRotating(b.pod, "gl", way)
	operator := agentFor(b.Mount)
	tokenFile := operator.writeFile("token", b.Token(e2etest.OperatorPolicy, false))
	operator.configure(b.Client.Address(), fmt.Sprintf("{method: token_file, token_file: %s}", tokenFile))
	return bulkFixture{b, operator}
}

// run runs a command line, and checks its exit code and its results, given as NAME=RESULT. It returns the output.
func (f bulkFixture) run(line string, code int, want string) string {
	f.T.Helper()
	output := f.operator.wantExit(code, strings.Fields(line+" --output json")...)
	var report struct {
		Results []struct{ Name, Result string }
	}
	err := json.NewDecoder(strings.NewReader(output)).Decode(&report)
	var got []string
	for _, r := range report.Results {
		got = append(got, r.Name+"="+r.Result)
	}
	if err != nil || strings.Join(got, " ") != want {
		f.T.Fatalf("%s: results %s, want %s:\n%s", line, got, want, output)
	}

	return output
}

// runIdle is like run, and also checks that the command neither contacts Oracle nor changes "gl".
func (f bulkFixture) runIdle(line string, code int, want string) {
	f.T.Helper()
	state := func() string {
		return fmt.Sprint(len(f.pod.Pod().Requests()), f.Read("integrations/gl").Data, f.Read("history/gl").Data)
	}
	before := state()
	f.run(line, code, want)
	if after := state(); after != before {
		f.T.Errorf("%s had an effect:\nbefore %s\nafter  %s", line, before, after)
	}
}

type basicLogin struct{ username, password string }

func (f bulkFixture) served(name string) basicLogin {
	f.T.Helper()
	creds := f.Read("creds/" + name).Want(http.StatusOK)
	return basicLogin{creds.Text("username"), creds.Text("password")}
}

// wantAtPod checks the status that an application gets from the pod with each login.
func (f bulkFixture) wantAtPod(status int, logins ...basicLogin) {
	f.T.Helper()
	for _, login := range logins {
		request, err := http.NewRequestWithContext(f.T.Context(), http.MethodGet, f.pod.URL()+ledgersPath, nil)
		e2etest.MustDo(f.T, err)
		request.SetBasicAuth(login.username, login.password)
		response, err := e2etest.PodClient(f.T, f.pod).Do(request)
		e2etest.MustDo(f.T, err)
		response.Body.Close()

		if response.StatusCode != status {
			f.T.Errorf("the pod answers %s with %d, want %d", login.username, response.StatusCode, status)
		}
	}
}

// addPlain adds an integration without a directory.
func (f bulkFixture) addPlain(name string) {
	f.T.Helper()
	user := oraclesim.User{Name: "API_" + strings.ToUpper(name), Password: e2etest.NewPassword()}
	e2etest.MustDo(f.T, f.pod.Pod().AddUser(user))
	f.Write("integrations/"+name, e2etest.Integration(f.pod, user.Name, user.Password)).Want(http.StatusOK)
}

func beforeNow() string { return " --yes --before " + time.Now().UTC().Format(time.RFC3339) }

func TestBulkRotateRepeatedKeepsThePasswordOfAPair(t *testing.T) {
	t.Parallel()
	f := newBulkFixture(t, e2etest.AsPair)
	f.addPlain("plain")
	inUse := f.served("gl")
	f.runIdle("rotate gl --dry-run", 0, "gl=planned")
	f.run("rotate --yes --pod "+f.pod.URL(), 1, "gl=done plain=skipped")
	f.runIdle("rotate --yes --pod "+f.pod.URL(), 1, "gl=unchanged plain=skipped")
	f.wantAtPod(http.StatusOK, inUse, f.served("gl"))

	f.run("rotate gl --yes --before now", 0, "gl=done")
	f.wantAtPod(http.StatusUnauthorized, inUse)
	f.operator.wantExit(0, "check", "--pod", f.pod.URL())
	f.operator.wantExit(0, "status", "g*", "--state", "ok")
}

func TestBulkRotateOutlastsARateLimit(t *testing.T) {
	t.Parallel()
	f := newBulkFixture(t, e2etest.ThroughDomain)
	e2etest.Inject(t, f.pod, oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: http.StatusTooManyRequests, Domain: true, Method: http.MethodPut, Count: 1})
	f.run("rotate --all --yes", 0, "gl=done")
	f.wantAtPod(http.StatusOK, f.served("gl"))
}

func TestBulkReplaceContinuesAfterAKill(t *testing.T) {
	t.Parallel()
	f := newBulkFixture(t, e2etest.AsPair)
	leaked, line := f.served("gl"), "replace gl"+beforeNow()
	e2etest.Inject(t, f.pod, oraclesim.Fault{Kind: oraclesim.FaultSlow, Delay: 2 * time.Second, Method: http.MethodPatch, Count: 1})
	first := exec.CommandContext(t.Context(), e2etest.AgentProgram(t), append(strings.Fields(line), "--config", filepath.Join(f.operator.dir, "agent.yaml"))...)
	first.Env = []string{"HOME=" + f.operator.dir}
	running := e2etest.StartDaemon(t, first)
	e2etest.AwaitRequest(t, f.pod, "the first password change", e2etest.SetsPassword)
	_ = running.Stop(os.Kill) // it reports the signal

	f.operator.wantExit(0, strings.Fields(line)...)
	f.Read("status/gl").Has(e2etest.Fields{"credential_version": 3})
	f.wantAtPod(http.StatusUnauthorized, leaked)
	f.wantAtPod(http.StatusOK, f.served("gl"))
}

func TestBulkReplaceReportsPasswordsThatStillWork(t *testing.T) {
	t.Parallel()
	f := newBulkFixture(t, e2etest.AsPair)
	f.addPlain("plain")
	e2etest.MustDo(t, f.pod.Pod().Disable("API_GL_B"))

	line := "replace --all" + beforeNow()
	if output := f.run(line, 2, "gl=unfinished plain=skipped"); !strings.Contains(output, "deactivate API_GL and API_GL_B") {
		t.Error("the output does not name the users to deactivate")
	}

	e2etest.MustDo(t, f.pod.Pod().Enable("API_GL_B"))
	f.Patch("integrations/plain", e2etest.Fields{"password": e2etest.ChangeInOracle(t, f.pod, "API_PLAIN")}).Want(http.StatusOK)
	f.run(line, 0, "gl=done plain=unchanged")
	f.Read("status/gl").Has(e2etest.Fields{"credential_version": 3})
}

func TestBulkReleaseLiftsTheHoldsOfAPod(t *testing.T) {
	t.Parallel()
	f := newBulkFixture(t, e2etest.AsPair)
	f.addPlain("plain")
	f.addPlain("wrong")
	e2etest.ChangeInOracle(t, f.pod, "API_WRONG")
	e2etest.Inject(t, f.pod, oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: http.StatusUnauthorized})
	f.operator.wantExit(2, "check", "--all")

	f.pod.Pod().ClearFaults()
	time.Sleep(time.Second) // the command proves a release by a later last_success_time, which counts in seconds
	f.runIdle("release plain --dry-run", 0, "plain=planned")
	f.run("release plain", 0, "plain=done")
	f.Read("status/gl").Has(e2etest.Fields{"held": true})

	f.run("release gl", 1, "directories/gl=skipped gl=done")
	f.run("release --pod "+f.pod.URL(), 1, "directories/gl=done gl=unchanged plain=unchanged wrong=failed")
	f.operator.wantExit(0, "status", "gl", "plain")
	if n := e2etest.Refusals(f.pod, "API_WRONG"); n != 1 {
		t.Errorf("the release sent the wrong password %d times, want once", n)
	}
}

func TestBulkRecoverAfterARefresh(t *testing.T) {
	t.Parallel()
	f := newBulkFixture(t, e2etest.AsPair)
	f.addSigner()
	for _, name := range []string{"gone", "held", "roleless"} {
		f.AddRotating(f.pod, name, e2etest.ThroughDomain)
	}
	f.run("set gl roleless pause_reason=refresh paused_until="+time.Now().Add(time.Hour).Format(time.RFC3339), 0, "gl=done roleless=done")
	pod := f.pod.Pod()
	var copied []basicLogin
	for _, user := range []string{"API_GL", "API_GL_B", "API_HELD", "API_ROLELESS", "ADMIN_GL"} {
		login := basicLogin{user, e2etest.NewPassword()}
		copied = append(copied, login)
		e2etest.MustDo(t, pod.RemoveUser(user))
		e2etest.MustDo(t, pod.AddUser(oraclesim.User{Name: user, Password: login.password, IdentityAdmin: user == "ADMIN_GL"}))
	}
	e2etest.MustDo(t, pod.RemoveUser("API_GONE"))
	e2etest.MustDo(t, pod.SetPrivilege("API_ROLELESS", oraclesim.GeneralLedger, oraclesim.AccessDenied))
	f.Write("check/held", nil).Has(e2etest.Fields{"held": true})

	line := "recover --pod " + f.pod.URL() + beforeNow()
	f.runIdle(line+" --dry-run", 0, "signers/fin=planned gl=planned gone=planned held=planned roleless=planned")
	output := f.run(line, 1, "signers/fin=unchanged gl=skipped gone=failed held=done roleless=failed")
	for _, advice := range []string{"directories/gl/reconcile action=adopt", "no longer has the user API_GONE"} {
		if !strings.Contains(output, advice) {
			t.Errorf("the output lacks %q", advice)
		}
	}
	adopt := e2etest.Fields{"action": "adopt", "password": e2etest.ChangeInOracle(t, f.pod, "ADMIN_GL")}
	f.WithPolicy(e2etest.AdminPolicy).Write("directories/gl/reconcile", adopt).Want(http.StatusOK)
	e2etest.MustDo(t, pod.AddUser(oraclesim.User{Name: "API_GONE", Password: e2etest.NewPassword()}))
	e2etest.MustDo(t, pod.SetPrivilege("API_ROLELESS", oraclesim.GeneralLedger, oraclesim.AccessGranted))
	f.run(line, 0, "signers/fin=unchanged gl=done gone=done held=unchanged roleless=unchanged")
	f.run("set gl roleless paused_until=null", 0, "gl=done roleless=done")
	f.operator.wantExit(0, "status")
	if n := e2etest.Refusals(f.pod, "API_GL") + e2etest.Refusals(f.pod, "API_GL_B"); n > 0 {
		t.Errorf("the recovery caused %d refused logins", n)
	}
	f.wantAtPod(http.StatusUnauthorized, copied...)
	f.wantAtPod(http.StatusOK, f.served("gl"), f.served("gone"), f.served("held"), f.served("roleless"))
}

func TestBulkDisableReplaceAndEnableBehindAProxy(t *testing.T) {
	t.Parallel()
	f := newBulkFixture(t, e2etest.AsPair)
	proxy := f.proxy("--login", "connector")
	f.run("set gl owner=treasury proxy_url="+proxy.url, 0, "gl=done")
	connector := func() basicLogin {
		shown := f.Read("connector/gl").Want(http.StatusOK)
		return basicLogin{shown.Text("oracle-financials-username"), shown.Text("oracle-financials-password")}
	}
	ask := func(login basicLogin) int { return proxy.ask(t, ledgersPath, login.username, login.password) }
	first := f.served("gl")
	f.Write("rotate/gl", nil).Want(http.StatusOK)
	second, leaked := f.served("gl"), connector()
	f.wantAtPod(http.StatusOK, first, second)
	e2etest.Await(t, "the proxy to work", func() bool { return ask(leaked) == http.StatusOK })

	f.runIdle("set gl policy=missing --dry-run", 2, "gl=failed")
	f.runIdle("set --owner treasury disabled=true --dry-run", 0, "gl=planned")
	f.run("set --owner treasury disabled=true", 0, "gl=done")
	f.runIdle("set --directory gl disabled=true modules=GL", 0, "gl=unchanged")
	f.Read("creds/gl").Want(http.StatusForbidden)
	e2etest.AwaitWithin(t, withdrawalLimit, "the proxy to stop", func() bool { return ask(leaked) != http.StatusOK })

	line := "replace gl" + beforeNow()
	f.runIdle(line+" --dry-run", 0, "gl=planned")
	f.run(line, 0, "gl=done")
	f.runIdle(line, 0, "gl=unchanged")
	f.wantAtPod(http.StatusUnauthorized, first, second)
	f.run("set --state disabled disabled=false", 0, "gl=done")
	fresh := connector()
	e2etest.Await(t, "the proxy to work again", func() bool { return ask(fresh) == http.StatusOK })
	if status := ask(leaked); status != http.StatusUnauthorized {
		t.Errorf("the proxy answers the leaked login with %d", status)
	}
}

func TestBulkRetireSparesPasswordsInUse(t *testing.T) {
	t.Parallel()
	f := newBulkFixture(t, e2etest.ThroughDomain)
	f.addSigner()
	f.addPlain("plain")
	pair := f.AddRotating(f.pod, "pair", e2etest.AsPair)
	f.run("set pair signer=fin", 0, "pair=done")
	inUse := f.served("gl")
	f.runIdle("retire pair --invalidate --yes", 2, "pair=skipped") // its application may have a copy
	f.Read("token/pair").Want(http.StatusOK)
	f.runIdle("retire pair --invalidate --yes", 2, "pair=skipped") // and that read may have been a person's
	f.runIdle("retire --all --dry-run", 2, "gl=skipped pair=skipped plain=skipped")
	f.runIdle("retire --signer fin --yes", 2, "gl=skipped pair=skipped")
	f.run("retire pair --yes --force", 0, "pair=done")
	f.wantAtPod(http.StatusOK, inUse)

	f.run("retire --signer fin --invalidate --yes --force", 0, "gl=done pair=done")
	f.wantAtPod(http.StatusUnauthorized, inUse,
		basicLogin{pair.Users[0], pair.Written["password"].(string)}, basicLogin{pair.Users[1], pair.Written["standby_password"].(string)})

	f.Read("token/gl").Want(http.StatusOK)
	f.runIdle("retire pair --invalidate --yes", 0, "pair=unchanged")
	copied := basicLogin{pair.Users[1], "Production-Horse-1"}
	e2etest.MustDo(t, f.pod.Pod().SetPassword(copied.username, copied.password))
	cutoff := beforeNow()
	f.run("recover --signer fin"+cutoff, 0, "signers/fin=unchanged gl=done pair=done")
	f.runIdle("replace pair"+cutoff, 0, "pair=unchanged")
	f.wantAtPod(http.StatusUnauthorized, copied)
}

func TestBulkMoveNeedsBothRoles(t *testing.T) {
	t.Parallel()
	f := newBulkFixture(t, e2etest.AsPair)
	address := strings.Replace(f.pod.URL(), "localhost", "127.0.0.1", 1) // another name of the same simulated pod
	age := f.Read("integrations/gl").Text("password_set_time")
	f.operator.wantExit(3, "move", "prod", "--yes")

	administrator := f.WithPolicy(e2etest.AdminPolicy)
	administrator.Write("config", e2etest.Fields{"allowed_hosts": "localhost,127.0.0.1"})
	if response := administrator.Write("moves/prod", e2etest.Fields{"server_url": f.pod.URL(), "new_server_url": address}); len(response.Errors) > 0 {
		t.Fatal(response.Errors)
	}

	administrator.Write("move/prod", nil).Want(http.StatusForbidden)
	f.runIdle("move prod --dry-run", 0, "directories/gl=planned gl=planned")
	administrator.Write("moves/prod", e2etest.Fields{"server_url": f.pod.URL(), "new_server_url": "https://localhost:1"})
	f.operator.wantExit(3, "move", "prod", "--yes")
	f.operator.wantExit(3, "move", "prod", "--yes", "--to", address)

	administrator.Write("moves/prod", e2etest.Fields{"server_url": f.pod.URL(), "new_server_url": address})
	f.run("move prod --yes --to "+address, 0, "directories/gl=done gl=done")
	f.runIdle("move prod --yes --to "+address, 0, "moves/prod=unchanged")
	f.Read("integrations/gl").Has(e2etest.Fields{"password_set_time": age})
	f.Read("creds/gl").Has(e2etest.Fields{"server_url": address})

	f.run("rotate --yes --pod "+address, 0, "gl=done")
	f.wantAtPod(http.StatusOK, f.served("gl"))
}

func TestDisabledSignerStopsAProxyThatCouldUseThePassword(t *testing.T) {
	t.Parallel()
	f := newBulkFixture(t, e2etest.ThroughDomain)
	f.addSigner()
	proxy := f.proxy()
	works := func() bool { return proxy.ask(t, ledgersPath, "", "") == http.StatusOK }
	e2etest.Await(t, "the proxy to work", works)
	f.WithPolicy(e2etest.AdminPolicy).Patch("signers/fin", e2etest.Fields{"disabled": true}).Want(http.StatusOK)
	e2etest.AwaitWithin(t, withdrawalLimit, "the proxy to stop", func() bool { return !works() })
	f.wantAtPod(http.StatusOK, f.served("gl"))
}

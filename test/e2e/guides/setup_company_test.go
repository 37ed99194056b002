//go:build e2e

package guides_test

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

const agentRole = "auth/approle/role/oracle-financials-agent"

// Vault's administrators have made the agent's role beforehand, under their own rules.
func TestSetupNamesTheEndOfALimitedLogin(t *testing.T) {
	t.Parallel()
	u := newSetupUser(t, vaultdev.StartDev)
	u.run(installer, "vault auth enable approle; vault write "+agentRole+" token_policies=oracle-financials-agent secret_id_num_uses=1")
	u.wantNoChange(func() { u.wantRefusal(installer, "", "works only once") })

	u.run(installer, "vault write "+agentRole+" secret_id_num_uses=3 secret_id_ttl=48h")
	end := regexp.MustCompile(`expires at (.*) UTC, and has (\d) of its logins left`)
	inTwoDays := func(stamp string) bool {
		at, err := time.Parse("2 Jan 2006, 15:04", stamp)
		return err == nil && time.Until(at).Round(time.Hour) == 48*time.Hour
	}
	first := end.FindStringSubmatch(u.run(installer, u.command))
	second := end.FindStringSubmatch(u.run(installer, u.command+"--user INT_AP"))
	if first == nil || second == nil || first[2] != "2" || second[2] != "1" || !inTwoDays(first[1]) || !inTwoDays(second[1]) {
		t.Fatalf("two runs have said %q and %q, want an end in two days, and 2 and 1 logins left", first, second)
	}

	// The last login belongs to the agent.
	u.wantNoChange(func() { u.wantRefusal(installer, "--user INT_AR", "only one more login") })
	u.wantIn(u.run(anonymous, "oracle-financials-agent status --config agent.yaml || test $? = 1"), "localhost-gl-2")

	// A new login does not reach a service by itself, and the person must not start a second agent.
	u.run(installer, "vault write "+agentRole+" secret_id_num_uses=0 secret_id_ttl=0; rm agent.d/secret-id")
	output := u.run(installer, u.command)
	u.wantIn(output, "install.sh agent.yaml")
	if strings.Contains(output, "Start watching") || end.MatchString(output) {
		t.Errorf("a run with an existing configuration and an unlimited login says:\n%s", output)
	}
}

func TestSetupNamesTheVariablesOfItsShell(t *testing.T) {
	t.Parallel()
	u := newSetupUser(t, vaultdev.StartDev)
	output := u.run(installer, "VAULT_SKIP_VERIFY=true HTTPS_PROXY=http://user:canary@127.0.0.1:1 "+u.command)

	u.wantIn(output, "VAULT_SKIP_VERIFY and HTTPS_PROXY")
	if strings.Contains(output, "canary") {
		t.Error("setup shows the value of a variable")
	}
}

func TestSetupRefusesUserOfAnotherMount(t *testing.T) {
	t.Parallel()
	u := newSetupUser(t, vaultdev.StartDev)
	u.run(installer, u.command)
	u.wantNoChange(func() {
		u.wantRefusal(installer, "--mount erp-test --user api_user", "oracle-financials/integrations/localhost-gl")
	})

	// Somebody stores the user there anyway.
	u.run(installer, u.command+"--mount erp-test --user INT_AP")
	u.run(installer, "vault write erp-test/integrations/twin server_url="+u.oracle.URL()+" ca_cert=@ca.pem username=API_USER password=@password.txt")
	u.wantRefusal(installer, "", "erp-test/integrations/twin")
}

func TestSetupFailsForRejectedUserAfterItsOtherSteps(t *testing.T) {
	t.Parallel()
	u := newSetupUser(t, vaultdev.StartDev)
	u.run(installer, u.command)
	e2etest.MustDo(t, u.oracle.Pod().Lock("API_USER"))
	u.run(installer, "vault write oracle-financials/check/localhost-gl force=true")

	u.wantRefusal(installer, "--config second.yaml --dry-run", "cannot log in")
	u.wantRefusal(installer, "--config second.yaml", "cannot log in")
	u.run(anonymous, "oracle-financials-agent validate --config second.yaml")
	if n := e2etest.Refusals(u.oracle, "API_USER"); n != 1 {
		t.Errorf("got %d failed logins, want only that of the check", n)
	}
}

// Vault's Community Edition has no namespaces, so a gateway stands in for one, whose tokens get 403 everywhere else.
func TestSetupWorksWithTokenOfNamespace(t *testing.T) {
	t.Parallel()
	for name, showsCatalog := range map[string]bool{"with the catalog": true, "without the catalog": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			u := newSetupUser(t, vaultdev.StartDev)
			target, err := url.Parse(u.vault.Address())
			e2etest.MustDo(t, err)
			gateway := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
				if request.Header.Get("X-Vault-Namespace") != "finance" || (!showsCatalog && strings.Contains(request.URL.Path, "/catalog")) {
					http.Error(w, `{"errors":["permission denied"]}`, http.StatusForbidden)
					return
				}
				request.Header.Del("X-Vault-Namespace")
				httputil.NewSingleHostReverseProxy(target).ServeHTTP(w, request)
			}))
			defer gateway.Close()
			flags := "--mount erp --namespace finance --address " + gateway.URL

			u.wantNoChange(func() { u.wantRefusal(installer, flags, "administrator of the root namespace") })

			u.install()
			u.run(installer, u.command+flags)
			u.wantIn(u.run(anonymous, "oracle-financials-agent status --config agent-erp.yaml || test $? = 1"), "localhost-gl")
		})
	}
}

func TestSetupWaitsForQuota(t *testing.T) {
	t.Parallel()
	u := newSetupUser(t, vaultdev.StartDev)
	setupPolicy(u)
	u.token("setup")
	u.run(installer, "vault write sys/quotas/rate-limit/all rate=2 interval=1s")

	u.wantIn(u.run("setup", u.command), "rate limit quota")
}

func TestSetupPrintsCommandThatContinues(t *testing.T) {
	t.Parallel()
	u := newSetupUser(t, vaultdev.StartDev)
	continued := func(command string) string {
		t.Helper()
		output, _ := u.shell(t.Context(), installer, command).CombinedOutput()
		_, next, found := strings.Cut(string(output), "correct the cause and run: ")
		if !found || strings.Contains(string(output), u.password) || strings.Contains(next, "retry-refused") {
			t.Fatalf("want a command without the password and --retry-refused:\n%s", output)
		}
		return strings.TrimSpace(next) + " "
	}

	// A password in the wrong place is not repeated.
	continued(u.command + "--password-file " + u.password)
	continued(u.command + "--password-file missing.txt --user " + u.password)
	continued(u.command + "--pod https://user:" + u.password + "@localhost")

	const answers = `--mount erp-test --config 'my agent.yaml' --name trial --modules GL,AP --password-set-time 2026-01-02 --retry-refused ` +
		`--to "Zoë's team <erp@example.com>" `
	next := continued(u.command + answers + "--ca-cert '' --smtp-tls starttls")
	next = continued(next + "--ca-cert ca.pem")
	u.wantIn(u.run(installer, next+"--smtp-tls none"), "written to my agent.yaml")

	u.wantIn(u.run(installer, "cat 'my agent.yaml'"), "Zoë's team")
	stored := u.run(installer, "vault read erp-test/integrations/trial")
	u.wantIn(stored, "[GL AP]")
	u.wantIn(stored, "2026-01-02")
}

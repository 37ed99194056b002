//go:build e2e

package fleet_test

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

// followImport runs an import, and then the last vault patch that its output advises, with the given user and password.
func (s *shell) followImport(pod *oraclesim.Server, args string, code int, username, password string) {
	s.T.Helper()
	out := s.run("operator", "oracle-financials-agent import --set ca_cert=@ca.pem --set server_url="+pod.URL()+" "+args, code)
	advice := regexp.MustCompile("vault patch [^`]*").FindAllString(out, -1)
	if len(advice) == 0 {
		s.T.Fatalf("the import advises no command:\n%s", out)
	}
	s.writeFile("FILE", password)
	s.run("operator", strings.Replace(advice[len(advice)-1], "USER", username, 1), 0)
}

func TestImportReplacesOnlyRefusedPassword(t *testing.T) {
	t.Parallel()
	s, first := newShell(t, "1"), e2etest.NewPassword()
	pod := e2etest.StartPod(t, oraclesim.User{Name: "GL", Password: first})
	sheet := func(password string) { s.writeFile("users.csv", "user,password\nGL,"+password) }
	sheet(first)
	s.imports(pod, "users.csv", 0, "gl done")

	second := e2etest.ChangeInOracle(t, pod, "GL")
	sheet(second)
	s.imports(pod, "users.csv", 0, "gl unchanged")
	s.followImport(pod, "users.csv", 0, "GL", second)
	s.Read("creds/gl").Has(e2etest.Fields{"password": second})

	third := e2etest.ChangeInOracle(t, pod, "GL")
	s.CheckWhenAllowed("gl").Has(e2etest.Fields{"state": "rejected"})
	for _, old := range []string{first, second} {
		sheet(old)
		s.imports(pod, "users.csv --dry-run", 2, "gl failed")
		s.imports(pod, "users.csv", 2, "gl failed")
	}
	sheet(third)
	s.imports(pod, "users.csv --dry-run", 0, "gl planned")
	s.Read("creds/gl").Has(e2etest.Fields{"password": second})
	s.imports(pod, "users.csv", 0, "gl done")
	s.Read("creds/gl").Has(e2etest.Fields{"password": third})
	if n := e2etest.Refusals(pod, "GL"); n != 1 {
		t.Errorf("Oracle refused %d logins, want only that of the check", n)
	}
}

func TestImportOfAChangedPair(t *testing.T) {
	t.Parallel()
	s, password := newShell(t, "1"), e2etest.NewPassword()
	pod, _ := e2etest.StartSigningPod(t, password)
	for _, name := range []string{"API_B", "API_C"} {
		e2etest.MustDo(t, pod.Pod().AddUser(oraclesim.User{Name: name, Password: password}))
	}
	s.Write("directories/d", e2etest.DomainDirectory(pod, password)).Want(http.StatusOK)
	const args = "--set directory=d users.csv"
	sheet := func(cells ...string) {
		s.writeFile("users.csv", "user,password,standby user,standby password\nAPI_GL,"+strings.Join(cells, ","))
	}
	sheet(password)
	s.imports(pod, args, 0, "api_gl done")
	for _, standby := range []string{"API_C", "API_B"} {
		sheet(password, standby, password)
		s.imports(pod, args, 2, "api_gl skipped")
		s.followImport(pod, args, 2, standby, password)
		s.imports(pod, args, 0, "api_gl unchanged")
	}

	// The rotation makes the source's first user the standby.
	s.Write("rotate/api_gl", e2etest.Fields{"force": true}).Want(http.StatusOK)
	changed := e2etest.ChangeInOracle(t, pod, "API_GL")
	s.Write("reconcile/api_gl", e2etest.Fields{"action": "release", "account": "standby"})
	s.imports(pod, args, 2, "api_gl failed")
	sheet(changed, "API_B", password)
	s.imports(pod, args, 0, "api_gl done")
	s.Read("status/api_gl").Has(e2etest.Fields{"reason": "logged_in"})
	s.Read("creds/api_gl").Has(e2etest.Fields{"username": "API_B"})

	s.Patch("integrations/api_gl", e2etest.Fields{"standby_username": nil}).Want(http.StatusOK)
	s.imports(pod, args, 0, "api_gl unchanged")
	s.Read("integrations/api_gl").Has(e2etest.Fields{"standby_username": nil})
}

func TestImportRetriesRefusedPasswordsOnRequest(t *testing.T) {
	t.Parallel()
	s, password := newShell(t, "1"), e2etest.NewPassword()
	pod := e2etest.StartPod(t, oraclesim.User{Name: "GL", Password: password}, oraclesim.User{Name: "AP", Password: password})
	s.Write("integrations/gl", e2etest.Integration(pod, "GL", password)).Want(http.StatusOK)
	s.writeFile("users.csv", fmt.Sprintf("user,password\nGL,%[1]s\nAP,%[1]s\n", password))
	e2etest.MustDo(t, pod.Pod().SetSwitches(oraclesim.Switches{PasswordLoginsEnded: true}))
	s.CheckWhenAllowed("gl")
	s.imports(pod, "users.csv", 2, "gl failed, ap failed")

	e2etest.MustDo(t, pod.Pod().SetSwitches(oraclesim.Switches{}))
	s.imports(pod, "users.csv --dry-run", 2, "gl failed, ap failed")
	s.imports(pod, "users.csv", 2, "gl failed, ap failed")
	s.imports(pod, "users.csv --retry-refused --dry-run", 0, "gl planned, ap planned")
	s.imports(pod, "users.csv --retry-refused", 0, "gl done, ap done")
	s.run("operator", "oracle-financials-agent status", 0)
}

func TestImportRefusesNamesThatDifferOnlyInCase(t *testing.T) {
	t.Parallel()
	s, password := newShell(t, "1"), e2etest.NewPassword()
	pod := e2etest.StartPod(t, oraclesim.User{Name: "GL", Password: password}, oraclesim.User{Name: "AP", Password: password})
	s.Write("integrations/gl-prod", e2etest.Integration(pod, "GL", password)).Want(http.StatusOK)
	s.writeFile("users.csv", fmt.Sprintf("name,user,password\nGL Prod,X,%[1]s\nap,AP,%[1]s\nAP,Y,%[1]s\n", password))
	s.imports(pod, "users.csv --dry-run", 1, "GL-Prod failed, ap planned, AP failed")
}

func TestDryRunNeedsTheRightsOfTheRealRun(t *testing.T) {
	t.Parallel()
	s, password := newShell(t, "1"), e2etest.NewPassword()
	pod := e2etest.StartPod(t, oraclesim.User{Name: "GL", Password: password}, oraclesim.User{Name: "AP", Password: password})
	s.Write("integrations/gl", e2etest.Integration(pod, "GL", password)).Want(http.StatusOK)

	s.allowImport(fmt.Sprintf(`
path "%[1]s/integrations/gl" {
  capabilities = ["read", "patch"]
  denied_parameters = { "proxy_url" = [] }
}
path "%[1]s/integrations/ap" { capabilities = ["create"] }`, s.Path))

	s.writeFile("users.csv", "user,password\nAP,"+password)
	for _, run := range []struct{ flag, result string }{{" --dry-run", "planned"}, {"", "done"}} {
		s.Read("integrations/gl").Has(e2etest.Fields{"owner": nil})
		for assignment, code := range map[string]int{"owner=treasury": 0, "proxy_url=http://127.0.0.1:9721": 2, "retry_attempts=99": 2} {
			s.run("operator", "oracle-financials-agent set gl "+assignment+run.flag, code)
		}
		s.imports(pod, "users.csv"+run.flag, 0, "ap "+run.result)
	}
}

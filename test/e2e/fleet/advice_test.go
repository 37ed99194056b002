//go:build e2e

package fleet_test

import (
	"net/http"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

func TestAdviceIsShownOnlyIfRelevant(t *testing.T) {
	t.Parallel()
	s, password := newShell(t, "1"), e2etest.NewPassword()
	pod, _ := e2etest.StartSigningPod(t, password)
	mentions := func(command string, code int, text string, want bool) {
		t.Helper()
		if out := s.run("operator", "oracle-financials-agent "+command, code); strings.Contains(out, text) != want {
			t.Errorf("%s: mentions %s: want %v\n%s", command, text, want, out)
		}
	}
	s.Write("directories/d", e2etest.DomainDirectory(pod, password)).Want(http.StatusOK)
	s.writeFile("users.csv", "user,password,directory\nAPI_GL,"+password+",d\n")
	s.imports(pod, "users.csv", 0, "api_gl done")
	mentions("set api_gl auto_rotate=true", 0, "rotation_period", true)
	s.Write("policies/p", e2etest.Fields{"rotation_period": "720h"})
	mentions("set api_gl auto_rotate=true policy=p", 0, "rotation_period", false)

	e2etest.Inject(t, pod, oraclesim.Fault{Kind: "maintenance_page"})
	s.writeFile("users.csv", "user,password,url,retry_attempts\nAPI_AP,"+password+","+pod.URL()+",0\n")
	mentions("import users.csv --set ca_cert=@ca.pem", 2, "verify_connection", false)
}

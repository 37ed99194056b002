//go:build e2e

package guides_test

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// domainFlags returns the flags that connect the reader's identity domain.
func (u *setupUser) domainFlags() string {
	return "--domain " + atHost(u.oracle.DomainURL(), "127.0.0.1") + " --client-id 0a1b2c --client-secret-file client-secret.txt "
}

// The shipped policy is enough for every change that --domain makes, and so are the capabilities that the first refusal names.
func TestSetupConnectsDomainWithoutRoot(t *testing.T) {
	t.Parallel()
	u := newSetupUser(t, vaultdev.StartDev)
	policy := setupPolicy(u)
	u.run("setup", u.command)
	u.run(installer, "vault patch oracle-financials/integrations/localhost-gl auto_rotate=true") // setup then reads its policy
	connect := "oracle-financials-agent setup --ca-cert ca.pem --pod " + u.oracle.URL() + " " + u.domainFlags()

	u.grant("# nothing")
	var refusal []byte
	u.wantNoChange(func() { refusal, _ = u.shell(t.Context(), "setup", connect).CombinedOutput() })
	u.grantWhatLacks(string(refusal))
	u.run("setup", connect)
	u.as(installer).Read("integrations/localhost-gl").Want(http.StatusOK).Has(e2etest.Fields{"directory": "localhost"})

	u.grant(policy)
	u.run(installer, "vault patch oracle-financials/integrations/localhost-gl directory=null")
	u.wantIn(u.run("setup", connect+"--user INT_AP --watch-only"), "now also allows INT_AP, given to localhost-gl")

	// An operator must not decide whose password the engine may reset.
	u.handOutPolicies()
	u.wantNoChange(func() {
		u.wantRefusal("operator", u.domainFlags()+"--user INT_AR", "lacks patch on oracle-financials/directories/*")
	})
}

// A first run without a user prepares the agent, and its printed command then imports a list of names.
func TestSetupOfDomainLeadsToImport(t *testing.T) {
	t.Parallel()
	u := newSetupUser(t, vaultdev.StartDev)
	u.write("wrong.txt", "Wrong-12345")
	u.write("names.csv", "username\nINT_AP\nINT_AR\n")
	u.command = strings.Replace(u.command, "--user API_USER --password-file password.txt ", u.domainFlags(), 1)

	u.wantNoChange(func() { u.wantRefusal(installer, "", "--domain-users is missing") })
	u.command += "--domain-users 'INT_*' "
	u.wantRefusal(installer, "--client-secret-file wrong.txt", "allowed_hosts is again *.oraclecloud.com")
	output := u.run(installer, u.command)
	u.wantIn(output, "Start watching")

	u.run(installer, regexp.MustCompile(`oracle-financials-agent import .*`).FindString(output))
	u.wantIn(u.run(anonymous, "oracle-financials-agent status --config agent.yaml || test $? = 1"), "int_ar")
	if n := e2etest.Logins(u.oracle, "INT_AP"); n > 0 {
		t.Errorf("got %d logins of a watched user, want none", n)
	}
}

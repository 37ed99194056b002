//go:build e2e

package guides_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// TestImportFromKV runs the fleet guide's import with the Vault policies that the setup page writes. test/e2e/fleet runs the rest of the guide.
func TestImportFromKV(t *testing.T) {
	t.Parallel()
	r := newReader(t, vaultdev.StartDev)
	r.setUp()
	payablesOnly := map[oraclesim.Module]oraclesim.Access{oraclesim.Payables: oraclesim.AccessGranted}
	e2etest.MustDo(t, r.oracle.Pod().AddUser(oraclesim.User{Name: "INT_0", Password: r.password, Access: payablesOnly}))
	r.run(installer, "vault kv put secret/oracle/dev/int_0 url="+r.oracle.URL()+" username=INT_0 password=@password.txt modules=AP ca_cert=@ca.pem")

	steps := slices.DeleteFunc(r.steps("docs/fleet.md"), func(s step) bool { return !strings.Contains(s.commands, " --kv ") })
	if len(steps) == 0 {
		t.Fatal("the guide has no import from KV")
	}
	if err := r.shell(t.Context(), "operator", steps[0].commands).Run(); err == nil {
		t.Error("the operator's Vault policy alone allows the import")
	}
	r.follow(steps)
	r.as("operator").Read("status/dev-int_0").Want(http.StatusOK).Has(e2etest.Fields{"state": "ok"})
}

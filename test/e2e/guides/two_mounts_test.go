//go:build e2e

package guides_test

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// TestGuidesLeaveProductionAlone pastes the guides for a test mount, and then without any mount. Production has the default mount, and
// entries with the names of the examples. The reader has the root token, so only the commands themselves keep the two apart.
func TestGuidesLeaveProductionAlone(t *testing.T) {
	t.Parallel()
	r := newReader(t, vaultdev.StartDev)
	r.install()
	r.storeFirstUser()
	withSetup, withVault := cut(t, r.steps(directoriesPage), "The same with")
	r.followAsInstaller(withVault)
	production, productionPod := r.as(installer), r.oracle.Pod()
	ownSettings := e2etest.Fields{"allowed_hosts": "localhost,127.0.0.1,prod.invalid", "lookup_period": "5m"} // no guide writes these values
	production.Write("config", ownSettings)
	before := stateOf(production)

	r.switchToTestMount()
	r.storeFirstUser()
	r.followAsInstaller(withSetup)
	r.as(installer).Read("integrations/gl-prod").Has(e2etest.Fields{"directory": "localhost"})
	r.followAsInstaller(withVault)
	r.followAsInstaller(r.steps("docs/rotation.md")[1:]) // the first rotation is refused

	signer, rest := cut(t, r.steps(tokensPage), "2.")
	rest, _ = cut(t, rest, "6.")
	r.followAsInstaller(signer)
	r.importCertificate(signerName)
	r.wantIn(r.followAsInstaller(rest), `"items"`)
	r.followAsInstaller(section(t, r.steps(tokensPage), "6. Retire the password")[2:])
	r.as(installer).Read("status/gl-prod").Has(e2etest.Fields{"access": "token", "severity": "ok"})

	r.uninstall()
	r.as(installer).Read("info").Want(http.StatusNotFound)
	r.wantIn(r.run(installer, "vault plugin list secret"), pluginName)

	r.wantFailuresWithoutMount()

	if diff := cmp.Diff(before, stateOf(production)); diff != "" {
		t.Errorf("production after the guides (-want +got):\n%s", diff)
	}
	if !productionPod.HasPassword("API_USER", r.password) {
		t.Error("production's password was changed in Oracle")
	}
}

// storeFirstUser stores gl-prod.
func (r *reader) storeFirstUser() {
	r.follow([]step{{role: installer, commands: `vault write "$MOUNT/config" allowed_hosts=` + podHost + ` password_end_date=
vault write "$MOUNT/integrations/gl-prod" server_url=https://` + podHost + ` username=API_USER password=@password.txt auto_rotate=false`}})
}

// switchToTestMount gives the reader a second pod and a second mount, and sets MOUNT to that.
func (r *reader) switchToTestMount() {
	r.mount, r.exports = "erp-test", ""
	r.oracle = r.startOracle()
	r.values = strings.NewReplacer(exampleValues(r.oracle, "localhost", "127.0.0.1")...)
	r.writeFile("ca.pem", string(r.oracle.CACertPEM()))

	registration := strings.TrimSpace(section(r.t, r.steps(installPage), "Register the plugin")[0].commands)
	r.run(installer, registration[strings.LastIndex(registration, "\n"):])
}

// followAsInstaller follows the steps with the root token, whatever role they name.
func (r *reader) followAsInstaller(steps []step) string {
	r.t.Helper()
	for i := range steps {
		steps[i].role = installer
	}
	return r.follow(steps)
}

// wantFailuresWithoutMount runs each command that takes its mount from MOUNT, in a shell in which that is empty.
func (r *reader) wantFailuresWithoutMount() {
	r.mount = ""
	usesMount := regexp.MustCompile(`(?m)^ *(vault|oracle-financials-agent) .*\$\{?MOUNT\b.*`)
	oracleHost := regexp.MustCompile(`[\w.-]+\.oraclecloud\.com`)

	for _, page := range []string{
		"directories", "rotation", "move-off-passwords", "install", "uninstall", "runbook/incidents", "runbook/logins", "runbook/repairs",
	} {
		commands := strings.ReplaceAll(joinCommands(r.steps("docs/"+page+".md")), "\\\n", "")
		for _, command := range usesMount.FindAllString(oracleHost.ReplaceAllString(commands, "localhost"), -1) {
			r.run(installer, "set +u; if ("+strings.TrimSuffix(command, "&&")+"); then exit 1; fi")
		}
	}
}

// stateOf returns what a guide could change in a mount, by path.
func stateOf(m e2etest.Mount) map[string]any {
	state := map[string]any{"password": m.Read("creds/gl-prod").Want(http.StatusOK).Text("password")}
	for _, path := range []string{"config", "integrations/gl-prod", "policies/default", "audit"} {
		state[path] = m.Read(path).Want(http.StatusOK).Data
	}
	for _, kind := range []string{"integrations", "directories", "signers", "policies"} {
		state[kind] = m.List(kind).Data["keys"]
	}
	return state
}

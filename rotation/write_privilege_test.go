package rotation_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestLostModuleKeepsNoValidPasswordFromBeingStored(t *testing.T) {
	t.Parallel()
	for field, user := range map[string]string{"password": mounttest.User, "standby_password": mounttest.StandbyUser} {
		m := mounttest.NewRotatingMount(t, mounttest.AsPair, oraclesim.Switches{})
		m.Patch("integrations/gl", fields{"modules": "GL,AP"})
		mounttest.Must(t, m.Sim.Pod().SetPrivilege(user, oraclesim.GeneralLedger, oraclesim.AccessDenied))
		m.SetPasswordAsAdmin(user, "Second-Horse-2")

		answer := m.Patch("integrations/gl", fields{field: "Second-Horse-2"})
		if answer.Data["severity"] != "warning" || !strings.Contains(fmt.Sprint(answer.Warnings), "403 for GL") {
			t.Errorf("%s: the answer is %v with %q", field, answer.Data, answer.Warnings)
		}
		if status := m.Check(); status["severity"] != "warning" || status["password_refused"] != nil {
			t.Errorf("%s: the status is %v", field, status)
		}
	}
}

func TestWriteFailsForAForbiddenModuleThatItAdds(t *testing.T) {
	t.Parallel()
	m := mounttest.NewRotatingMount(t, mounttest.ThroughFusion, oraclesim.Switches{})
	m.Patch("integrations/gl", fields{"modules": "AP"})
	for _, user := range []string{mounttest.User, mounttest.StandbyUser} {
		mounttest.Must(t, m.Sim.Pod().SetPrivilege(user, oraclesim.GeneralLedger, oraclesim.AccessDenied))
	}
	m.RefusedAs(usererror.NoPrivilege, logical.PatchOperation, "integrations/gl", fields{"modules": "AP,GL"})

	m.Patch("integrations/gl", fields{"modules": "AP,GL", "verify_connection": false})
	for _, change := range []fields{
		{"probes": "GL=11.13.18.05/ledgersLOV?limit=2"},
		{"username": mounttest.StandbyUser, "password": mounttest.StandbyPassword, "replace_user": true},
	} {
		m.RefusedAs(usererror.NoPrivilege, logical.PatchOperation, "integrations/gl", change)
	}
}

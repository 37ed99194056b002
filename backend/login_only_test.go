package backend_test

import (
	"maps"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// newMountWithoutLedgerAccess returns a mount with the directory "domain" and the signer fin. Its pod forbids General Ledger to the given users.
func newMountWithoutLedgerAccess(t *testing.T, users ...string) *mounttest.Mount {
	t.Helper()
	m := mounttest.NewDirectoryMount(t, oraclesim.Switches{}, "")
	m.AddSigner(map[string]any{"allowed_usernames": mounttest.User + "," + mounttest.StandbyUser})
	mounttest.Must(t, m.Sim.Pod().AddUser(oraclesim.User{Name: mounttest.StandbyUser, Password: mounttest.StandbyPassword}))
	for _, user := range users {
		mounttest.Must(t, m.Sim.Pod().SetPrivilege(user, oraclesim.GeneralLedger, oraclesim.AccessDenied))
	}
	return m
}

func asImport(more map[string]any) map[string]any {
	return mounttest.Merge(map[string]any{"cas": 0, "auto_rotate": false}, more)
}

func standbyFields() map[string]any {
	return map[string]any{"directory": "domain", "standby_username": mounttest.StandbyUser, "standby_password": mounttest.StandbyPassword}
}

func TestModulesNoneChecksOnlyLogin(t *testing.T) {
	t.Parallel()
	m := newMountWithoutLedgerAccess(t, mounttest.User)
	loginOnly := map[string]any{"state": "ok", "reason": "login_only", "modules": map[string]any{}}

	m.Write(map[string]any{"modules": "None", "directory": "domain"})
	mounttest.AssertFields(t, "the read", m.Read("integrations/gl"), map[string]any{"modules": []string{"none"}})
	m.Put("integrations/gl", m.Read("integrations/gl"))
	m.Restart()
	m.CheckAndAssert("after a restart", loginOnly)
	mounttest.AssertFields(t, "after a rotation", m.Put("rotate/gl", nil).Data, loginOnly)

	excess := m.Put("check/gl", map[string]any{"least_privilege": true}).Data
	mounttest.AssertFields(t, "least privilege", excess, map[string]any{"reason": "login_only", "excess_modules": []string{"AP", "AR", "FA", "CM", "PA"}})
	m.RefusedAs(usererror.Invalid, logical.PatchOperation, "integrations/gl", map[string]any{"modules": "none,AP"})
	m.RefusedAs(usererror.Invalid, logical.PatchOperation, "integrations/gl", map[string]any{"modules": ""})
	m.RefusedAs(usererror.NoPrivilege, logical.PatchOperation, "integrations/gl", map[string]any{"modules": "GL"})

	m.SetPasswordAsAdmin(mounttest.User, "Another-Horse-3")
	m.CheckAndAssert("with another password in Oracle", map[string]any{"state": "rejected"})
}

func TestModulesNoneNeedsProofOfLogin(t *testing.T) {
	t.Parallel()
	for _, status := range []int{403, 404} {
		m := newMountWithoutLedgerAccess(t)
		mounttest.Must(t, m.Sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: status}))

		for _, fields := range []map[string]any{{"modules": "none"}, asImport(nil)} {
			m.RefusedAs(usererror.Unreachable, logical.CreateOperation, "integrations/gl", m.Fields(fields))
		}
	}
}

func TestModulesNoneSwapsPairAndRetiresPassword(t *testing.T) {
	t.Parallel()
	m := newMountWithoutLedgerAccess(t, mounttest.User, mounttest.StandbyUser)
	m.Write(standbyFields(), map[string]any{"modules": "none", "signer": "fin"})

	mounttest.AssertFields(t, "after a rotation", m.Put("rotate/gl", nil).Data, map[string]any{"reason": "login_only", "username": mounttest.StandbyUser})

	m.Check()
	m.Put("retire/gl", map[string]any{"force": true})
	m.CheckAndAssert("with only tokens", map[string]any{"reason": "login_only", "access": "token"})
}

func TestOnlyImportDropsForbiddenDefaultModule(t *testing.T) {
	t.Parallel()
	both := []string{mounttest.User, mounttest.StandbyUser}
	for name, tt := range map[string]struct {
		forbidden []string
		fields    map[string]any
		modules   string // empty if the write fails
	}{
		"an import":                       {both, asImport(nil), "none"},
		"an import of a pair":             {both, asImport(standbyFields()), "none"},
		"an import with a signer":         {both, asImport(map[string]any{"signer": "fin"}), "none"},
		"an import with only tokens":      {both, asImport(map[string]any{"signer": "fin", "password": nil}), "none"},
		"an import of a ledger user":      {nil, asImport(nil), "GL"},
		"an import that names the module": {both, asImport(map[string]any{"modules": "GL"}), ""},
		"a standby with less access":      {both[1:], asImport(standbyFields()), ""},
		"another write":                   {both, nil, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := newMountWithoutLedgerAccess(t, tt.forbidden...)
			fields := m.Fields(tt.fields)
			maps.DeleteFunc(fields, func(_ string, value any) bool { return value == nil })
			if tt.modules == "" {
				m.RefusedAs(usererror.NoPrivilege, logical.CreateOperation, "integrations/gl", fields)
				return
			}

			mounttest.AssertFields(t, "the write", m.Put("integrations/gl", fields).Data, map[string]any{"severity": "ok"})
			mounttest.AssertFields(t, "the read", m.Read("integrations/gl"), map[string]any{"modules": []string{tt.modules}})

			// A stored module stays strict.
			mounttest.Must(t, m.Sim.Pod().SetPrivilege(mounttest.User, oraclesim.GeneralLedger, oraclesim.AccessDenied))
			reasons := map[string]string{"none": "login_only", "GL": "all_modules_forbidden"}
			m.CheckAndAssert("without the privilege", map[string]any{"reason": reasons[tt.modules]})
		})
	}
}

package rotation_test

import (
	"strings"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// An operator who reuses the name of another team's integration learns whose it is, before its password is lost.
func TestReplacingUserNeedsConfirmation(t *testing.T) {
	t.Parallel()
	const second = "API_AP"
	another := map[string]any{"username": second}
	for name, test := range map[string]struct {
		operation logical.Operation
		sent      map[string]any
		refused   bool
	}{
		"another user":                     {logical.UpdateOperation, another, true},
		"another user, by a patch":         {logical.PatchOperation, map[string]any{"username": second, "password": mounttest.Password}, true},
		"another user, unverified":         {logical.UpdateOperation, mounttest.Merge(map[string]any{"verify_connection": false}, another), true},
		"another user, not confirmed":      {logical.UpdateOperation, mounttest.Merge(map[string]any{"replace_user": false}, another), true},
		"another user, by its version":     {logical.UpdateOperation, mounttest.Merge(map[string]any{"cas": 1}, another), false},
		"another user, confirmed":          {logical.UpdateOperation, mounttest.Merge(map[string]any{"replace_user": true}, another), false},
		"the same user, all fields again":  {logical.UpdateOperation, nil, false},
		"the same user in another case":    {logical.UpdateOperation, map[string]any{"username": strings.ToLower(mounttest.User)}, false},
		"the same user, only some of them": {logical.PatchOperation, map[string]any{"username": mounttest.User, "timeout": 9}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := mounttest.NewMount(t, oraclesim.User{Name: mounttest.User, Password: mounttest.Password},
				oraclesim.User{Name: second, Password: mounttest.Password})
			m.Write()
			m.Sim.Pod().ResetLogs()
			sent := test.sent
			if test.operation == logical.UpdateOperation {
				sent = m.Fields(sent)
			}

			if !test.refused {
				m.Ok(test.operation, "integrations/gl", sent)
				return
			}

			m.RefusedAs(usererror.ReplacesUser, test.operation, "integrations/gl", sent, mounttest.User, "cas=1", "replace_user=true")
			if got := m.Read("creds/gl"); got["username"] != mounttest.User || len(m.Sim.Pod().Requests()) != 0 {
				t.Errorf("creds has %v after %d requests", got["username"], len(m.Sim.Pod().Requests()))
			}
		})
	}
}

// The same holds for a standby and for a directory's user, whose passwords may be known only to the engine.
func TestReplacingStandbyOrDirectoryUserNeedsConfirmation(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	for _, name := range []string{"API_B", "API_C"} {
		mounttest.Must(t, m.Sim.Pod().AddUser(oraclesim.User{Name: name, Password: mounttest.Password}))
	}

	mounttest.Must(t, m.Sim.Pod().AddUser(oraclesim.User{Name: "ADMIN_2", Password: mounttest.AdminSecret, IdentityAdmin: true}))
	m.Put("directories/fusion", m.FusionFields(nil))
	m.Write(map[string]any{"directory": "fusion", "standby_username": "API_B", "standby_password": mounttest.Password})
	m.Sim.Pod().ResetLogs()

	for path, step := range map[string]struct {
		sent map[string]any
		says string
	}{
		"integrations/gl":    {map[string]any{"standby_username": "API_C", "standby_password": mounttest.Password}, "API_B"},
		"directories/fusion": {m.FusionFields(map[string]any{"username": "ADMIN_2"}), mounttest.AdminUser},
	} {
		m.RefusedAs(usererror.ReplacesUser, logical.UpdateOperation, path, step.sent, step.says, "replace_user=true")
	}

	if n := len(m.Sim.Pod().Requests()); n != 0 {
		t.Errorf("%d requests were made", n)
	}

	m.Put("directories/fusion", m.FusionFields(map[string]any{"username": "ADMIN_2", "replace_user": true}))
	m.Patch("integrations/gl", map[string]any{"standby_username": "API_C", "standby_password": mounttest.Password, "replace_user": true})
	m.Patch("integrations/gl", map[string]any{"standby_username": nil, "standby_password": nil})
}

// After a pair is rotated, the username of the first write is the standby. Sending those fields again is refused with that reason.
func TestOriginalFieldsOfRotatedPairAreRefused(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	mounttest.Must(t, m.Sim.Pod().AddUser(oraclesim.User{Name: "API_B", Password: mounttest.Password}))
	m.Put("directories/fusion", m.FusionFields(nil))
	pair := map[string]any{"directory": "fusion", "standby_username": "API_B", "standby_password": mounttest.Password}
	m.Write(pair)
	m.Put("rotate/gl", nil)
	if got := m.Read("creds/gl")["username"]; got != "API_B" {
		t.Fatalf("after the rotation creds has %v", got)
	}

	m.Sim.Pod().ResetLogs()
	m.RefusedAs(usererror.ReplacesUser, logical.UpdateOperation, "integrations/gl", m.Fields(pair), "standby")
	if n := len(m.Sim.Pod().Requests()); n != 0 {
		t.Errorf("%d requests were made", n)
	}
}

package backend_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestWriteVerifiesThenStores(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	answer := m.Write()
	if answer.Data["state"] != "ok" || answer.Data["credential_version"] != 1 {
		t.Errorf("the write answered %v", answer.Data)
	}

	creds := m.Read("creds/gl")
	if creds["password"] != mounttest.Password || creds["username"] != mounttest.User || creds["server_url"] != m.Sim.URL() {
		t.Errorf("creds answered %v", creds)
	}
	if got := creds["rest_api_url"]; got != m.Sim.URL()+"/fscmRestApi/resources/latest/" {
		t.Errorf("rest_api_url is %v", got)
	}

	status := m.Read("status/gl")
	if status["state"] != "ok" || status["reason"] != "logged_in" || status["confidence"] != "confirmed" {
		t.Errorf("status answered %v", status)
	}
	if logins := m.Sim.Pod().Logins(mounttest.User); len(logins) != 1 || !logins[0].Accepted {
		t.Errorf("the write spent %v, want one accepted login", logins)
	}
}

func TestWrongPasswordIsRefusedAndNothingStored(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	text := m.RefusedAs(usererror.LoginRefused, logical.UpdateOperation, "integrations/gl", m.Fields(map[string]any{"password": "Wrong-Horse-9"}), "(1 ")
	if strings.Contains(text, "Wrong-Horse-9") {
		t.Errorf("the refusal says %q", text)
	}
	m.Refused(404, logical.ReadOperation, "integrations/gl", nil)
	m.Refused(404, logical.ReadOperation, "creds/gl", nil)
	if logins := m.Sim.Pod().Logins(mounttest.User); len(logins) != 1 {
		t.Errorf("the write spent %d logins, want 1", len(logins))
	}
}

func TestWriteRefusedByEachCause(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		arrange func(*mounttest.Mount)
		send    map[string]any
		code    usererror.Code
		names   []string
	}{
		"locked": {func(m *mounttest.Mount) { mounttest.Must(m.T, m.Sim.Pod().Lock(mounttest.User)) }, nil, usererror.LoginRefused, nil},
		"a module is forbidden": {
			func(m *mounttest.Mount) {
				mounttest.Must(m.T, m.Sim.Pod().SetPrivilege(mounttest.User, "AP", "denied"))
			},
			map[string]any{"modules": "GL,AP"},
			usererror.NoPrivilege,
			[]string{"AP"},
		},
		"every module is forbidden": {
			func(m *mounttest.Mount) {
				mounttest.Must(m.T, m.Sim.Pod().SetPrivilege(mounttest.User, "GL", "denied"))
			}, nil, usererror.NoPrivilege, []string{"403"},
		},
		"every module is missing": {
			func(m *mounttest.Mount) { mounttest.Must(m.T, m.Sim.Pod().RemoveModule("GL")) },
			nil, usererror.Unreachable,
			[]string{"404", "server_url"},
		},
		"the pod is down": {
			func(m *mounttest.Mount) { mounttest.Must(m.T, m.Sim.Pod().SetDown(true)) },
			nil, usererror.Unreachable,
			[]string{"verify_connection=false"},
		},
		"a sign-on page": {
			func(m *mounttest.Mount) { mounttest.Must(m.T, m.Sim.Pod().Inject(mounttest.SsoPage)) },
			nil, usererror.Unreachable,
			[]string{"Sign In"},
		},
		"an unknown authority": {func(*mounttest.Mount) {}, map[string]any{"ca_cert": ""}, usererror.Unreachable, []string{"TLS", "ca_cert"}},
		"a pod that never answers": {
			func(m *mounttest.Mount) {
				mounttest.Must(m.T, m.Sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultReset}))
			}, nil,
			usererror.LoginUnanswered,
			[]string{"operator_login_budget"},
		},
		"unavailable": {
			func(m *mounttest.Mount) { mounttest.Must(m.T, m.Sim.Pod().Inject(mounttest.Unavailable)) },
			nil, usererror.Unreachable,
			[]string{"503"},
		},
	}

	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := mounttest.NewTLSMount(t)
			tt.arrange(m)
			m.RefusedAs(tt.code, logical.UpdateOperation, "integrations/gl", m.Fields(tt.send), tt.names...)
			m.Refused(404, logical.ReadOperation, "status/gl", nil)
		})
	}
}

func TestWriteWarnings(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	mounttest.Must(t, m.Sim.Pod().SetPrivilege(mounttest.User, "AP", "no_data"))
	mounttest.Must(t, m.Sim.Pod().RemoveModule("FA"))

	answer := m.Write(map[string]any{"modules": "fixed assets, General Ledger,accounts payable"})
	warnings := strings.Join(answer.Warnings, "\n")
	for _, part := range []string{"no REST resource for FA", "AP returned no row", "The audit needs the day"} {
		if !strings.Contains(warnings, part) {
			t.Errorf("no warning of %q in %q", part, warnings)
		}
	}
	if status := m.Read("status/gl"); status["state"] != "limited" || status["reason"] != "module_not_found" {
		t.Errorf("status answered %v", status)
	}
}

func TestWriteWithoutLoginChangeDoesNotLogIn(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()
	before := m.Read("status/gl")
	m.Sim.Pod().ResetLogs()
	m.Patch("integrations/gl", map[string]any{"timeout": 5, "policy": "default"})
	m.Put("integrations/gl", map[string]any{"retry_attempts": 1, "password": mounttest.Password, "verify_connection": false})
	if requests := m.Sim.Pod().Requests(); len(requests) != 0 {
		t.Errorf("it asked Oracle: %v", requests)
	}

	after := m.Read("status/gl")
	if after["last_check_time"] != before["last_check_time"] || after["state"] != "ok" || after["credential_version"] != 1 {
		t.Errorf("before %v\nafter %v", before, after)
	}
	if got := m.Read("creds/gl"); got["timeout"] != int64(5) || got["retry_attempts"] != 1 {
		t.Errorf("creds answered %v", got)
	}
}

func TestPasswordUpdateIsVerifiedAndVersioned(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()
	mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.User, "Second-Horse-9"))
	m.RefusedAs(usererror.LoginRefused, logical.PatchOperation, "integrations/gl", map[string]any{"password": "Third-Horse-9"})
	if creds := m.Read("creds/gl"); creds["password"] != mounttest.Password || creds["credential_version"] != 1 {
		t.Errorf("after a refusal creds answered %v", creds)
	}

	answer := m.Patch("integrations/gl", map[string]any{"password": "Second-Horse-9", "cas": 1})
	if answer.Data["credential_version"] != 2 || answer.Data["state"] != "ok" {
		t.Errorf("the write answered %v", answer.Data)
	}
	if creds := m.Read("creds/gl"); creds["password"] != "Second-Horse-9" || creds["credential_version"] != 2 {
		t.Errorf("creds answered %v", creds)
	}
	m.RefusedAs(usererror.CASMismatch, logical.PatchOperation, "integrations/gl", map[string]any{"password": "x", "cas": 1}, "2")
	m.RefusedAs(usererror.CASMismatch, logical.UpdateOperation, "integrations/gl", m.Fields(map[string]any{"cas": 0}))
}

func TestChangingDestinationRequiresPassword(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()
	for field, value := range map[string]any{
		"server_url": mounttest.Alias(m.Sim.URL()), "username": "other", "ca_cert": nil,
	} {
		m.RefusedAs(usererror.SecretRequired, logical.PatchOperation, "integrations/gl", map[string]any{field: value}, "password")
	}
}

func TestUnverifiedWriteIsStoredUnchecked(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	answer := m.Write(map[string]any{"verify_connection": false, "password": "Wrong-Horse-9"})
	if answer.Data["state"] != "unchecked" || !strings.Contains(strings.Join(answer.Warnings, " "), "without a login") {
		t.Errorf("the write answered %v %v", answer.Data, answer.Warnings)
	}
	if requests := m.Sim.Pod().Requests(); len(requests) != 0 {
		t.Errorf("it asked Oracle: %v", requests)
	}
	if status := m.Put("check/gl", nil).Data; status["state"] != "rejected" || status["held"] != true {
		t.Errorf("the check answered %v", status)
	}
}

func TestReadResponseCanBeWrittenBack(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write(map[string]any{
		"modules": "GL,AP", "probes": map[string]any{"GL": "11.13.18.05/ledgersLOV?limit=1"}, "timeout": "10s",
		"password_set_time": "2026-01-31T06:00:00Z", "paused_until": "2999-01-01T00:00:00Z", "pause_reason": "month end",
	})
	m.Sim.Pod().ResetLogs()
	before := m.Read("integrations/gl")
	for _, operation := range []logical.Operation{logical.UpdateOperation, logical.PatchOperation} {
		m.Ok(operation, "integrations/gl", mounttest.AsJSON(t, before))
	}
	if after := m.Read("integrations/gl"); !cmp.Equal(before, after) {
		t.Errorf("written back it changed:\n%s", cmp.Diff(before, after))
	}

	if requests := m.Sim.Pod().Requests(); len(requests) != 0 {
		t.Errorf("it asked Oracle: %v", requests)
	}

	for _, path := range []string{"config", "policies/default"} {
		before := m.Read(path)
		m.Put(path, mounttest.AsJSON(t, before))
		if after := m.Read(path); !cmp.Equal(before, after) {
			t.Errorf("%s written back it changed:\n%s", path, cmp.Diff(before, after))
		}
	}
}

func TestPatchNullRestoresDefault(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write(map[string]any{"timeout": 5, "retry_attempts": 1, "paused_until": "2999-01-01T00:00:00Z", "pause_reason": "month end"})
	if status := m.Read("status/gl"); status["state"] != "paused" {
		t.Errorf("paused, status answered %v", status["state"])
	}

	m.Patch("integrations/gl", map[string]any{"timeout": nil, "retry_attempts": nil, "paused_until": nil})
	got := m.Read("integrations/gl")
	mounttest.AssertExactFields(t, got, map[string]any{
		"timeout":        int64(30),
		"retry_attempts": 3,
		"paused_until":   nil,
		"pause_reason":   nil,
	})

	for _, field := range []string{"server_url", "username", "password"} {
		m.Refused(400, logical.PatchOperation, "integrations/gl", map[string]any{field: nil})
	}
}

func TestConnectorFieldNames(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Put("integrations/gl", map[string]any{
		"oracle-financials-server-url": m.Sim.URL(), "oracle-financials-username": mounttest.User, "oracle-financials-password": mounttest.Password,
		"oracle-financials-timeout": "20", "oracle-financials-retry-attempts": "2", "ca_cert": string(m.Sim.CACertPEM()),
	})

	want := map[string]any{
		"oracle-financials-server-url": m.Sim.URL(), "oracle-financials-username": mounttest.User, "oracle-financials-password": mounttest.Password,
		"oracle-financials-timeout": int64(20), "oracle-financials-retry-attempts": 2,
	}
	if got := m.Read("connector/gl"); !cmp.Equal(got, want) {
		t.Errorf("connector answered\n%s", cmp.Diff(want, got))
	}
}

func TestOneIntegrationPerUserAndPod(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()
	m.Sim.Pod().ResetLogs()
	text := m.RefusedAs(usererror.UserTaken, logical.UpdateOperation, "integrations/other",
		m.Fields(map[string]any{"username": strings.ToLower(mounttest.User)}), `"gl"`)
	if len(m.Sim.Pod().Logins(mounttest.User)) != 0 {
		t.Errorf("after %d logins it says %q", len(m.Sim.Pod().Logins(mounttest.User)), text)
	}
	m.Delete("integrations/gl")
	m.Put("integrations/other", m.Fields())
}

// However a write ends, the integration reserves the user that is stored, and no other.
func TestOnlyStoredUserIsReserved(t *testing.T) {
	t.Parallel()
	const second = "API_AP"
	unverified := map[string]any{"verify_connection": false}
	to := func(name, password string) map[string]any {
		return map[string]any{"username": name, "password": password, "replace_user": true}
	}

	for name, test := range map[string]struct {
		write      func(*mounttest.Mount)
		held, free []string
	}{
		"a write of the same user": {func(m *mounttest.Mount) { m.Write(unverified) }, []string{mounttest.User}, []string{second}},
		"a write of another user":  {func(m *mounttest.Mount) { m.Write(to(second, mounttest.Password)) }, []string{second}, []string{mounttest.User}},
		"a refused write of another user": {func(m *mounttest.Mount) {
			m.RefusedAs(usererror.LoginRefused, logical.PatchOperation, "integrations/gl", to(second, "Wrong-Horse-9"))
		}, []string{mounttest.User}, []string{second}},
		"a refused write of a new integration": {func(m *mounttest.Mount) {
			m.RefusedAs(usererror.LoginRefused, logical.UpdateOperation, "integrations/ap", m.Fields(to(second, "Wrong-Horse-9")))
		}, []string{mounttest.User}, []string{second}},
		"a refused write of a user that another integration has": {func(m *mounttest.Mount) {
			m.RefusedAs(usererror.UserTaken, logical.UpdateOperation, "integrations/ap", m.Fields(unverified))
		}, []string{mounttest.User}, []string{second}},
		"a deletion": {func(m *mounttest.Mount) { m.Delete("integrations/gl") }, nil, []string{mounttest.User, second}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := mounttest.NewMount(t, oraclesim.User{Name: mounttest.User, Password: mounttest.Password},
				oraclesim.User{Name: second, Password: mounttest.Password})
			m.Write()
			test.write(m)
			for _, held := range test.held {
				m.RefusedAs(usererror.UserTaken, logical.UpdateOperation, "integrations/other", m.Fields(to(held, mounttest.Password), unverified))
			}

			for _, free := range test.free {
				m.Put("integrations/other-"+free, m.Fields(to(free, mounttest.Password), unverified))
			}
		})
	}
}

func TestDeleteAndCreateDoNotResetLockoutGuard(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write(map[string]any{"verify_connection": false, "password": "Wrong-Horse-9"})
	m.Put("check/gl", nil)
	m.Delete("integrations/gl")
	m.Restart()
	m.Write(map[string]any{"verify_connection": false, "password": "Wrong-Horse-8"})
	if status := m.Read("status/gl"); status["refused_logins"] != 1 {
		t.Errorf("created anew, status answered %v", status)
	}
}

// A check that the pod does not answer keeps the known state until there were failure_threshold of them, and warns about that.
func TestInconclusiveCheckWarns(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write(map[string]any{"retry_attempts": 0})
	if warnings := m.Put("check/gl", nil).Warnings; len(warnings) > 0 {
		t.Errorf("a good check warns %q", warnings)
	}
	mounttest.Must(t, m.Sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultMaintenancePage, Path: "/fscmRestApi"}))
	answer := m.Put("check/gl", nil)
	if answer.Data["state"] != "ok" || len(answer.Warnings) != 1 || !strings.Contains(answer.Warnings[0], "had no result") {
		t.Errorf("state %v, warnings %q", answer.Data["state"], answer.Warnings)
	}
}

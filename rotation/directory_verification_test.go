package rotation_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func lookUps(r oraclesim.Request) bool {
	return strings.HasSuffix(r.Path, "/Users") || strings.HasSuffix(r.Path, "/token")
}

func TestDirectoryIsVerifiedBeforeItIsStored(t *testing.T) {
	t.Parallel()
	pod := func(do func(*oraclesim.Pod) error) func(*mounttest.Mount) {
		return func(m *mounttest.Mount) { mounttest.Must(m.T, do(m.Sim.Pod())) }
	}
	tests := map[string]struct {
		kind    string
		arrange func(*mounttest.Mount)
		send    map[string]any
		code    usererror.Code
		names   []string
		held    bool // whether the guard holds a second login with the same secret
	}{
		"a wrong password": {
			"fusion",
			nil,
			map[string]any{"password": "Wrong-Horse-9"},
			usererror.LoginRefused,
			[]string{"username", "password"},
			true,
		},
		"a wrong secret": {
			"identity_domain",
			nil,
			map[string]any{"client_secret": "Wrong-Horse-9"},
			usererror.LoginRefused,
			[]string{"client_id", "client_secret"},
			true,
		},
		"a locked user": {
			"fusion",
			pod(func(p *oraclesim.Pod) error { return p.Lock(mounttest.AdminUser) }), nil, usererror.LoginRefused, nil, false,
		},
		"a user without the privilege": {"fusion", pod(func(p *oraclesim.Pod) error {
			return p.SetIdentityAdmin(mounttest.AdminUser, false)
		}), nil, usererror.NoPrivilege, []string{"ASE_REST_SERVICE_ACCESS_IDENTITY_INTEGRATION_PRIV"}, false},
		"a client without the right": {"identity_domain", pod(func(p *oraclesim.Pod) error {
			mounttest.Must(t, p.Domain.RemoveClient(mounttest.ClientID))
			return p.Domain.AddClient(oraclesim.Client{ID: mounttest.ClientID, Secret: mounttest.ClientKey, Rights: []oraclesim.Right{}})
		}), nil, usererror.NoPrivilege, []string{"User Administrator", "verify_connection=false"}, false},
		"a pod that is down": {
			"fusion", pod(func(p *oraclesim.Pod) error { return p.SetDown(true) }),
			nil, usererror.Unreachable,
			[]string{"verify_connection=false"},
			false,
		},
		"a domain that is down": {
			"identity_domain", pod(func(p *oraclesim.Pod) error { return p.SetDomainDown(true) }),
			nil, usererror.Unreachable,
			[]string{"verify_connection=false"},
			false,
		},
		"a sign-on page": {
			"fusion", pod(func(p *oraclesim.Pod) error { return p.Inject(mounttest.SsoPage) }),
			nil, usererror.Unreachable,
			[]string{"Sign In"},
			false,
		},
		"a page for a token": {"identity_domain", pod(func(p *oraclesim.Pod) error {
			return p.Inject(oraclesim.Fault{Kind: oraclesim.FaultSSOPage, Domain: true, Path: "/oauth2"})
		}), nil, usererror.Unreachable, nil, false},
		"a page for a user": {"identity_domain", pod(func(p *oraclesim.Pod) error {
			return p.Inject(oraclesim.Fault{Kind: oraclesim.FaultSSOPage, Domain: true, Path: "/admin"})
		}), nil, usererror.Unreachable, nil, false},
		"an unknown authority of the pod":    {"fusion", nil, map[string]any{"ca_cert": ""}, usererror.Unreachable, []string{"TLS", "ca_cert"}, false},
		"an unknown authority of the domain": {"identity_domain", nil, map[string]any{"ca_cert": ""}, usererror.Unreachable, []string{"TLS", "ca_cert"}, false},
		"a pod that breaks off": {
			"fusion",
			pod(func(p *oraclesim.Pod) error { return p.Inject(oraclesim.Fault{Kind: oraclesim.FaultReset}) }),
			nil, usererror.Unreachable, nil, true,
		},
		"unavailable": {
			"fusion", pod(func(p *oraclesim.Pod) error { return p.Inject(mounttest.Unavailable) }),
			nil, usererror.Unreachable,
			[]string{"503"},
			false,
		},
	}

	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := mounttest.NewTLSMount(t)
			m.Put("directories/old", m.DirectoryKinds()[tt.kind])
			m.Restart()
			before := m.StoredWithoutLedgers()
			if tt.arrange != nil {
				tt.arrange(m)
			}

			for _, path := range []string{"directories/old", "directories/new"} {
				code, names := tt.code, tt.names
				if path == "directories/new" && tt.held {
					code, names = usererror.LoginHeld, nil
				}
				text := m.RefusedAs(code, logical.UpdateOperation, path, mounttest.Merge(m.DirectoryKinds()[tt.kind], tt.send), names...)
				if strings.Contains(text, "Wrong-Horse-9") || strings.Contains(text, mounttest.AdminSecret) || strings.Contains(text, mounttest.ClientKey) {
					t.Errorf("%s: it repeats the secret: %q", path, text)
				}
			}

			m.Refused(404, logical.ReadOperation, "directories/new", nil)
			if after := m.StoredWithoutLedgers(); !cmp.Equal(before, after) {
				t.Errorf("storage changed:\n%s", cmp.Diff(before, after))
			}
		})
	}
}

func TestUnverifiedDirectoryIsStoredUnchecked(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	for kind, fields := range m.DirectoryKinds() {
		m.Sim.Pod().ResetLogs()
		answer := m.Put("directories/"+kind, mounttest.Merge(fields, map[string]any{"verify_connection": false}))
		if answer.Data["state"] != "unchecked" || !strings.Contains(strings.Join(answer.Warnings, " "), "stored without a login") {
			t.Errorf("%s: the write answered %v %v", kind, answer.Data, answer.Warnings)
		}
		if n := len(m.Sim.Pod().Requests()); n != 0 {
			t.Errorf("%s: it made %d requests", kind, n)
		}

		m.Write(map[string]any{"directory": kind})
		m.Put("check/gl", nil)
		if got := m.Read("directories/" + kind); got["state"] != "ok" {
			t.Errorf("%s: after a check it reads %v", kind, got)
		}

		// Writing the same secret again without verification keeps the known state.
		m.Sim.Pod().ResetLogs()
		m.Put("directories/"+kind, mounttest.Merge(fields, map[string]any{"verify_connection": false}))
		if got := m.Read("directories/" + kind); got["state"] != "ok" || len(m.Sim.Pod().Requests()) != 0 {
			t.Errorf("%s: after %d requests it reads %v", kind, len(m.Sim.Pod().Requests()), got)
		}
	}
}

func TestDirectoryThatAllowsAllUsersWarns(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	for pattern, warns := range map[string]bool{"*": true, "API_*,**": true, "API_*": false, "*A*": false} {
		answer := m.Put("directories/d", m.DomainFields(map[string]any{"allowed_usernames": pattern}))
		if got := strings.Contains(strings.Join(answer.Warnings, " "), "matches every user"); got != warns {
			t.Errorf("%s: it warns %v", pattern, answer.Warnings)
		}
	}
}

func TestDirectoryLoginsStayWithinOperatorBudget(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	m.Write()

	for kind, secret := range map[string]string{"fusion": "password", "identity_domain": "client_secret"} {
		path := "directories/" + kind
		m.Put(path, m.DirectoryKinds()[kind])
		m.Patch("integrations/gl", map[string]any{"directory": kind})
		for _, wrong := range []string{"Wrong-Horse-1", "Wrong-Horse-2"} {
			m.RefusedAs(usererror.LoginRefused, logical.PatchOperation, path, map[string]any{secret: wrong})
		}

		m.Sim.Pod().ResetLogs()
		for _, fields := range []map[string]any{{secret: "Wrong-Horse-3"}, m.DirectoryKinds()[kind]} {
			m.RefusedAs(usererror.LoginHeld, logical.UpdateOperation, path, fields, "operator_login_budget")
		}

		m.Patch("integrations/gl", map[string]any{"directory": nil})
		m.Delete(path)
		m.Restart()
		m.RefusedAs(usererror.LoginHeld, logical.UpdateOperation, path, m.DirectoryKinds()[kind], "operator_login_budget")
		if n := m.CountRequests(lookUps); n != 0 {
			t.Errorf("%s: beyond the budget %d requests were made", kind, n)
		}
	}
}

func TestCorrectSecretLiftsHold(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	for kind, secret := range map[string]string{"fusion": "password", "identity_domain": "client_secret"} {
		path := "directories/" + kind
		m.Put(path, m.DirectoryKinds()[kind])
		refuses := oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 401, Count: 1}
		if kind == "identity_domain" {
			refuses.Domain, refuses.Path = true, "/oauth2"
		}
		mounttest.Must(t, m.Sim.Pod().Inject(refuses))
		m.RefusedAs(usererror.LoginRefused, logical.PatchOperation, path, map[string]any{secret: m.DirectoryKinds()[kind][secret]})

		held := m.Read(path)
		if held["state"] != "held" || held["held_since"] == nil || !strings.Contains(held["action"].(string), path) {
			t.Errorf("%s: held it reads %v", kind, held)
		}

		// Sending the stored secret again spends a login, which succeeds.
		if answer := m.Patch(path, map[string]any{secret: m.DirectoryKinds()[kind][secret]}); answer.Data["state"] != "ok" {
			t.Errorf("%s: the write answered %v", kind, answer.Data)
		}
		if lifted := m.Read(path); lifted["state"] != "ok" || lifted["held_since"] != nil {
			t.Errorf("%s: lifted it reads %v", kind, lifted)
		}
	}
}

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

const madeUpPassword = "Made-Up-Horse-4"

// secondServer starts a server that accepts a made-up password for the integration user, and returns the fields that point at it. The
// directory's allowed_server_hosts admits it, as another port of the listed host.
func secondServer(t *testing.T) (*oraclesim.Server, map[string]any) {
	t.Helper()
	second := mounttest.NewTLSPod(t, oraclesim.User{Name: mounttest.User, Password: madeUpPassword})
	return second, map[string]any{
		"server_url": second.URL(), "ca_cert": string(second.CACertPEM()), "password": madeUpPassword, "directory": "domain",
		"replace_user": true,
	}
}

func TestDirectorySetsNoPasswordForSecondServer(t *testing.T) {
	t.Parallel()
	for name, arrange := range map[string]func(m *mounttest.Mount){
		"a write has logged in": func(m *mounttest.Mount) { m.Write(map[string]any{"directory": "domain"}) },
		"a check has logged in": func(m *mounttest.Mount) {
			m.Write(map[string]any{"directory": "domain", "verify_connection": false})
			m.Check()
		},
		"the directory was added later": func(m *mounttest.Mount) {
			m.Write()
			m.Patch("integrations/gl", map[string]any{"directory": "domain"})
		},
		"the integration was deleted, and the directory rewritten": func(m *mounttest.Mount) {
			m.Write(map[string]any{"directory": "domain"})
			m.Delete("integrations/gl")
			m.Put("directories/domain", m.DomainFields(map[string]any{"allowed_server_hosts": "local*"}))
			m.Restart()
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := mounttest.NewTLSMount(t).AddDirectories("")
			m.Put("policies/default", map[string]any{"rotation_period": "30d"})
			arrange(m)
			second, fields := secondServer(t)
			address := strings.TrimPrefix(second.URL(), "https://")
			written := m.Write(fields)
			status := m.Check()
			for _, warnings := range []string{fmt.Sprint(written.Warnings), fmt.Sprint(status["warnings"])} {
				if !strings.Contains(warnings, "If "+address+" ") {
					t.Errorf("no warning names the address: %s", warnings)
				}
			}
			if status["directory_view"] == nil || status["next_rotation_time"] != nil {
				t.Errorf("want look-ups and no scheduled rotation, got %v", status)
			}
			for _, dryRun := range []bool{true, false} {
				m.RefusedAs(usererror.RotationFailed, logical.UpdateOperation, "rotate/gl", map[string]any{"dry_run": dryRun}, address)
			}
			if changes := m.Sim.Pod().PasswordChanges(mounttest.User); len(changes) > 0 {
				t.Fatalf("the real password was changed: %v", changes)
			}

			m.Patch("directories/domain", map[string]any{"allowed_server_hosts": address})
			m.Put("rotate/gl", map[string]any{"dry_run": true})
		})
	}
}

// An invalidation logs in with the new password too, and is allowed for a user who has left the integration.
func TestDirectoryInvalidatesNothingForSecondServer(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTLSMount(t).AddDirectories("domain")
	second, fields := secondServer(t)
	for _, server := range []*oraclesim.Server{m.Sim, second} {
		mounttest.Must(t, server.Pod().AddUser(oraclesim.User{Name: mounttest.StandbyUser, Password: madeUpPassword}))
	}

	m.Write(fields, map[string]any{"standby_username": mounttest.StandbyUser, "standby_password": madeUpPassword})
	m.Patch("integrations/gl", map[string]any{"standby_username": nil, "standby_password": nil})
	answer := m.Put("retire/gl/invalidate", nil)
	if changes := m.Sim.Pod().PasswordChanges(mounttest.StandbyUser); len(changes) > 0 || answer.Data["complete"] != false {
		t.Errorf("the real password has the changes %v, and the answer is %v", changes, answer.Data)
	}
}

func TestTargetOfMoveBecomesOwnPod(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTLSMount(t).AddDirectories("domain")
	patched := m.Patch("directories/domain", map[string]any{"allowed_server_hosts": "localhost,127.0.0.*"})
	if !strings.Contains(fmt.Sprint(patched.Warnings), "allowed_server_hosts has a pattern") {
		t.Errorf("a pattern got the warnings %q", patched.Warnings)
	}
	to := mounttest.Alias(m.Sim.URL())
	m.Put("moves/pod", map[string]any{"server_url": m.Sim.URL(), "new_server_url": to})
	m.Put("move/pod", nil)
	mounttest.AssertFields(t, "moved", m.Read("integrations/gl"), map[string]any{"server_url": to})
	m.Rotate()
}

func TestNewAuthorityMakesNoOwnPod(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTLSMount(t).AddDirectories("domain")
	second, fields := secondServer(t)
	m.Write(fields)
	both := string(second.CACertPEM()) + string(m.Sim.CACertPEM())
	m.Put("moves/pod", map[string]any{"server_url": second.URL(), "new_ca_cert": both})
	m.Put("move/pod", nil)
	mounttest.AssertFields(t, "moved", m.Read("integrations/gl"), map[string]any{"ca_cert": strings.TrimSpace(both)})
	m.RefusedAs(usererror.RotationFailed, logical.UpdateOperation, "rotate/gl", nil)
}

func TestMoveFromAnotherPodMakesNoOwnPod(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTLSMount(t).AddDirectories("domain")
	m.Patch("directories/domain", map[string]any{"allowed_server_hosts": "localhost,127.0.0.*"})
	second, fields := secondServer(t)
	m.Write(fields)
	to := mounttest.Alias(second.URL())
	m.Put("moves/pod", map[string]any{"server_url": second.URL(), "new_server_url": to})
	m.Put("move/pod", nil)
	mounttest.AssertFields(t, "moved", m.Read("integrations/gl"), map[string]any{"server_url": to})
	m.RefusedAs(usererror.RotationFailed, logical.UpdateOperation, "rotate/gl", nil)
	wantOwnPods(m, strings.TrimPrefix(m.Sim.URL(), "https://"))
}

func wantOwnPods(m *mounttest.Mount, want ...string) {
	m.T.Helper()
	if got := m.Read("directories/domain")["own_pods"]; fmt.Sprint(got) != fmt.Sprint(want) {
		m.T.Errorf("own_pods is %v, want %v", got, want)
	}
}

func TestDirectoryOfAnotherDomainForgetsItsPods(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTLSMount(t).AddDirectories("domain")
	pod := strings.TrimPrefix(m.Sim.URL(), "https://")
	if written := m.Put("directories/domain", m.DomainFields(map[string]any{"timeout": "9s"})); len(written.Warnings) > 0 {
		t.Errorf("the same address got the warnings %q", written.Warnings)
	}
	wantOwnPods(m, pod)

	other := m.DomainFields(map[string]any{"url": mounttest.Alias(m.Sim.DomainURL()), "replace_user": true})
	warnings := fmt.Sprint(m.Put("directories/domain", other).Warnings)
	// Neither a login, a repeated write nor a restart makes the pod its own again.
	m.Check()
	m.Write(map[string]any{"modules": "AP"})
	m.Put("directories/domain", other)
	m.Restart()
	wantOwnPods(m)
	m.RefusedAs(usererror.RotationFailed, logical.UpdateOperation, "rotate/gl", nil, pod)

	commands := mounttest.CommandsIn(warnings)
	if len(commands) != 1 || !strings.Contains(warnings, " gl") {
		t.Fatalf("the write names no integration or no command: %s", warnings)
	}
	m.Patch("directories/domain", commands[0].Fields)
	m.Rotate()
}

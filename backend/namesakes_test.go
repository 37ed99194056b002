package backend_test

import (
	"strings"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// addTestPod adds the integration test at the simulated pod's other address, which stands for a second pod. Its directory has the first
// pod's identity domain.
func addTestPod(m *mounttest.Mount, more map[string]any) *logical.Response {
	testPod := mounttest.Alias(m.Sim.URL())
	m.Put("directories/test", m.DomainFields(map[string]any{"allowed_server_hosts": oracle.Host(testPod)}))
	return m.Put("integrations/test", m.Fields(mounttest.Merge(map[string]any{"server_url": testPod, "directory": "test"}, more)))
}

func TestOtherPodCannotEndAUsersPassword(t *testing.T) {
	t.Parallel()
	const otherUser, otherPassword = mounttest.StandbyUser, mounttest.StandbyPassword

	for name, addProduction := range map[string]mountStep{
		"watched": func(m *mounttest.Mount) { addWatchingDirectory(m).Put("integrations/gl", watchFields(m, nil)) },
		"stored":  func(m *mounttest.Mount) { m.AddDirectories("domain") },
		"in another letter case, and never verified": func(m *mounttest.Mount) {
			m.AddDirectories("").Write(map[string]any{"directory": "domain", "username": strings.ToLower(mounttest.User), "verify_connection": false})
		},
		"a standby": func(m *mounttest.Mount) {
			mounttest.Must(m.T, m.Sim.Pod().AddUser(oraclesim.User{Name: otherUser, Password: otherPassword}))
			m.AddDirectories("").Write(map[string]any{
				"directory": "domain", "username": otherUser, "password": otherPassword,
				"standby_username": mounttest.User, "standby_password": mounttest.Password,
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := mounttest.NewTLSMount(t)
			addProduction(m)

			written := addTestPod(m, nil)

			if warnings := strings.Join(written.Warnings, " "); !strings.Contains(warnings, "integration gl ") {
				t.Errorf("got the warnings %q, want one that names production's integration", warnings)
			}
			m.Restart()
			m.RefusedAs(usererror.RotationFailed, logical.UpdateOperation, "rotate/test", map[string]any{"force": true}, "integration gl ")

			m.AddSigner(map[string]any{"allowed_server_hosts": "127.0.0.1"})
			m.Patch("integrations/test", map[string]any{"signer": "fin", "password": nil, "replace_user": true})
			mounttest.AssertFields(t, "an invalidation", m.Put("retire/test/invalidate", nil).Data, map[string]any{"complete": false})

			if !m.Sim.Pod().HasPassword(mounttest.User, mounttest.Password) {
				t.Error("production's password has ended")
			}
		})
	}
}

func TestNamesakeIsNamedBeforeAMissingHost(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTLSMount(t).AddDirectories("domain")
	m.Patch("directories/domain", map[string]any{"allowed_server_hosts": "localhost,127.0.0.1"})

	m.Put("integrations/test", m.Fields(map[string]any{"server_url": mounttest.Alias(m.Sim.URL()), "directory": "domain"}))

	m.RefusedAs(usererror.RotationFailed, logical.UpdateOperation, "rotate/test", map[string]any{"force": true}, "integration gl ")
	m.RefusedAs(usererror.RotationFailed, logical.UpdateOperation, "rotate/gl", map[string]any{"force": true}, "integration test ")
}

func TestRotationsResumeOnceTheNamesakeIsGone(t *testing.T) {
	t.Parallel()
	for name, repair := range map[string]mountStep{
		"deleted":           func(m *mounttest.Mount) { m.Delete("integrations/test") },
		"without directory": func(m *mounttest.Mount) { m.Patch("integrations/test", map[string]any{"directory": nil}) },
		"another domain": func(m *mounttest.Mount) {
			m.Put("directories/own", m.DomainFields(map[string]any{"url": mounttest.Alias(m.Sim.DomainURL()), "allowed_server_hosts": "127.0.0.1"}))
			m.Patch("integrations/test", map[string]any{"directory": "own"})
		},
		"another user": func(m *mounttest.Mount) {
			mounttest.Must(m.T, m.Sim.Pod().AddUser(oraclesim.User{Name: "API_TEST", Password: mounttest.Password}))
			m.Patch("integrations/test", map[string]any{"username": "API_TEST", "password": mounttest.Password, "replace_user": true})
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := mounttest.NewTLSMount(t).AddDirectories("domain")
			addTestPod(m, nil)
			m.RefusedAs(usererror.RotationFailed, logical.UpdateOperation, "rotate/gl", map[string]any{"force": true}, "integration test ")

			repair(m)

			rotateNow(m)
			if creds := m.Read("creds/gl"); creds["password"] == mounttest.Password || !m.OracleAccepts(creds) {
				t.Error("after the repair, the rotation gave applications no new password that works")
			}
		})
	}
}

// Otherwise the status would offer a rotation that fails, now or after the next swap.
func TestNamesakeOfAStandbyShowsInThePairsStatus(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTLSMount(t)
	mounttest.Must(t, m.Sim.Pod().AddUser(oraclesim.User{Name: mounttest.StandbyUser, Password: mounttest.StandbyPassword}))
	m.AddDirectories("").Write(map[string]any{
		"directory": "domain", "standby_username": mounttest.StandbyUser, "standby_password": mounttest.StandbyPassword,
	})

	addTestPod(m, map[string]any{"username": mounttest.StandbyUser, "password": mounttest.StandbyPassword})

	if advice := mounttest.AdviceOf(m.Read("status/gl")); !strings.Contains(advice, "integration test ") {
		t.Errorf("got the advice %q, want it to name the other pod's integration", advice)
	}
}

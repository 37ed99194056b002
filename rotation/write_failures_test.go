//go:build sim

package rotation_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// The n-th storage write of a request fails, before or after it takes effect. A request that succeeds must have made its change, and
// one that fails before the write must not. Memory must always match storage.
func TestStorageFailureAtEachWrite(t *testing.T) {
	t.Parallel()
	second := "Second-Horse-9"
	tests := map[string]struct {
		arrange func(*mounttest.Mount)
		request func(*mounttest.Mount) (*logical.Response, error)
		done    func(*mounttest.Mount) bool
	}{
		"a directory is created": {
			func(*mounttest.Mount) {},
			func(m *mounttest.Mount) (*logical.Response, error) {
				return m.Do(logical.UpdateOperation, "directories/new", m.FusionFields(nil))
			},
			func(m *mounttest.Mount) bool { return strings.Contains(m.Listed("directories/"), "new") },
		},
		"a directory is changed": {
			func(m *mounttest.Mount) { mounttest.Must(m.T, m.Sim.Pod().SetPassword(mounttest.AdminUser, second)) },
			func(m *mounttest.Mount) (*logical.Response, error) {
				return m.Do(logical.PatchOperation, "directories/fusion", map[string]any{"password": second, "timeout": 7})
			},
			func(m *mounttest.Mount) bool { return m.Read("directories/fusion")["timeout"] == int64(7) },
		},
		"a directory is changed unverified": {
			func(*mounttest.Mount) {},
			func(m *mounttest.Mount) (*logical.Response, error) {
				return m.Do(logical.PatchOperation, "directories/fusion", map[string]any{"password": second, "timeout": 7, "verify_connection": false})
			},
			func(m *mounttest.Mount) bool { return m.Read("directories/fusion")["timeout"] == int64(7) },
		},
		"a directory is deleted": {
			func(m *mounttest.Mount) {
				m.Patch("integrations/gl", map[string]any{"directory": nil})
			},
			func(m *mounttest.Mount) (*logical.Response, error) {
				return m.Do(logical.DeleteOperation, "directories/domain", nil)
			},
			func(m *mounttest.Mount) bool { return !strings.Contains(m.Listed("directories/"), "domain") },
		},
		"an integration is given a directory": {
			func(*mounttest.Mount) {},
			func(m *mounttest.Mount) (*logical.Response, error) {
				return m.Do(logical.PatchOperation, "integrations/gl", map[string]any{"directory": "fusion"})
			},
			func(m *mounttest.Mount) bool { return m.Read("integrations/gl")["directory"] == "fusion" },
		},
		"an integration is given a password": {
			func(m *mounttest.Mount) { mounttest.Must(m.T, m.Sim.Pod().SetPassword(mounttest.User, second)) },
			func(m *mounttest.Mount) (*logical.Response, error) {
				return m.Do(logical.PatchOperation, "integrations/gl", map[string]any{"password": second})
			},
			func(m *mounttest.Mount) bool { return m.Read("creds/gl")["password"] == second },
		},
		"an integration is deleted": {
			func(*mounttest.Mount) {},
			func(m *mounttest.Mount) (*logical.Response, error) {
				return m.Do(logical.DeleteOperation, "integrations/gl", nil)
			},
			func(m *mounttest.Mount) bool { return !strings.Contains(m.Listed("integrations/"), "gl") },
		},
		"a check sees a lock": {
			func(m *mounttest.Mount) { mounttest.Must(m.T, m.Sim.Pod().Lock(mounttest.User)) },
			func(m *mounttest.Mount) (*logical.Response, error) {
				return m.Do(logical.UpdateOperation, "check/gl", nil)
			},
			func(m *mounttest.Mount) bool { return m.Read("status/gl")["state"] != "ok" },
		},
	}

	// These requests can take effect before a later write fails them.
	mayFailHalfway := map[string]bool{"a directory is deleted": true, "an integration is deleted": true, "a check sees a lock": true}

	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			points := 0
			for n := 1; ; n++ {
				reached := false
				for _, applied := range []bool{false, true} {
					m := mounttest.NewDirectoryMount(t, oraclesim.Switches{}, "domain")
					tt.arrange(m)
					failure := &mounttest.FailNth{N: n, Applied: applied}
					m.WrapStorage(failure.Hook)
					m.List("integrations/") // loads the cache
					answer, err := tt.request(m)
					if !failure.Reached() {
						continue
					}

					reached = true
					points++
					point := fmt.Sprintf("write %d, made %v", n, applied)
					refused := err != nil || answer.IsError()
					m.AssertSameAfterRestart(point)
					if !refused && !tt.done(m) {
						t.Errorf("%s: it said that it was done: %v", point, answer)
					}
					wantNoEffect := refused && !applied && !mayFailHalfway[name]
					if wantNoEffect && tt.done(m) {
						t.Errorf("%s: the request failed (%v) and took effect, want no effect", point, err)
					}

					for path, secret := range map[string]string{"integrations/gl": mounttest.Password, "directories/domain": mounttest.ClientKey} {
						if err != nil && strings.Contains(err.Error(), secret) {
							t.Errorf("%s: the error holds the secret of %s: %v", point, path, err)
						}
					}
				}

				if !reached {
					break
				}
			}

			if points == 0 {
				t.Error("no point of failure was met")
			}
		})
	}
}

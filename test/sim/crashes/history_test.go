//go:build sim

package crashes_test

import (
	"slices"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"

	"github.com/hashicorp/vault/sdk/logical"
)

func TestHistorySurvivesCrash(t *testing.T) {
	refuse := func(m *mounttest.Mount) {
		mounttest.Must(m.T, m.Sim.Pod().SetPassword(mounttest.User, "Second-Horse-9"))
	}
	tests := map[string]struct {
		arrange func(*mounttest.Mount)
		what    func(*mounttest.Mount) (*logical.Response, error)
	}{
		"a check that is refused": {refuse, func(m *mounttest.Mount) (*logical.Response, error) {
			return m.Do(logical.UpdateOperation, "check/gl", nil)
		}},
		"a check that sees a lock": {
			func(m *mounttest.Mount) {
				m.Patch("integrations/gl", map[string]any{"directory": "domain"})
				mounttest.Must(m.T, m.Sim.Pod().Lock(mounttest.User))
			},
			func(m *mounttest.Mount) (*logical.Response, error) {
				return m.Do(logical.UpdateOperation, "check/gl", nil)
			},
		},
		"a release": {
			func(m *mounttest.Mount) {
				refuse(m)
				m.Check()
				mounttest.Must(m.T, m.Sim.Pod().SetPassword(mounttest.User, mounttest.Password))
			},
			func(m *mounttest.Mount) (*logical.Response, error) {
				return m.Do(logical.UpdateOperation, "reconcile/gl", map[string]any{"action": "release"})
			},
		},
		"a new password": {refuse, func(m *mounttest.Mount) (*logical.Response, error) {
			return m.Do(logical.PatchOperation, "integrations/gl", map[string]any{"password": "Second-Horse-9"})
		}},
		"a password unverified": {refuse, func(m *mounttest.Mount) (*logical.Response, error) {
			return m.Do(logical.PatchOperation, "integrations/gl", map[string]any{"password": "Second-Horse-9", "verify_connection": false})
		}},
		"another timeout": {func(*mounttest.Mount) {}, func(m *mounttest.Mount) (*logical.Response, error) {
			return m.Do(logical.PatchOperation, "integrations/gl", map[string]any{"timeout": 7})
		}},
	}

	admitsLoss := func(warning string) bool { return strings.Contains(warning, "not the result of its check") }
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			var arranged int64 // the number of the last event before the request
			var acknowledged bool
			mounttest.ForEachCrashPoint(t, func(m *mounttest.Mount) {
				m.Write()
				tt.arrange(m)
				arranged = m.Read("status/gl")["event_seq"].(int64)
			}, func(m *mounttest.Mount) {
				answer, err := tt.what(m)
				acknowledged = err == nil && !answer.IsError() && !slices.ContainsFunc(answer.Warnings, admitsLoss)
			}, func(m *mounttest.Mount, point string) {
				before := m.Read("status/gl")
				if got := before["event_seq"].(int64); acknowledged && got <= arranged {
					m.T.Errorf("%s: event_seq after an acknowledged request = %d, want more than %d", point, got, arranged)
				}

				m.Check()
				m.Patch("integrations/gl", map[string]any{"timeout": 8})
				m.ConsistentEvents(point)
				if after := m.Read("status/gl"); after["event_seq"].(int64) <= before["event_seq"].(int64) {
					m.T.Errorf("%s: the count went from %v to %v", point, before["event_seq"], after["event_seq"])
				}
			})
		})
	}
}

func TestCreateSurvivesCrash(t *testing.T) {
	mounttest.ForEachCrashPoint(t, func(*mounttest.Mount) {}, func(m *mounttest.Mount) {
		req := &logical.Request{Operation: logical.CreateOperation, Path: "integrations/gl", Data: m.Fields(), Storage: m.Storage}
		_, _ = m.Backend.HandleRequest(m.T.Context(), req)
	}, func(m *mounttest.Mount, point string) {
		if _, err := m.Do(logical.ReadOperation, "integrations/gl", nil); err != nil {
			m.Write()
		}
		m.Check()
		m.Patch("integrations/gl", map[string]any{"timeout": 8})
		m.ConsistentEvents(point)
		mounttest.AssertFields(m.T, point, m.Read("status/gl"), map[string]any{"state": "ok", "refused_logins": 0})
	})
}

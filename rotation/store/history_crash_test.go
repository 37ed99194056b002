//go:build sim

package store_test

import (
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

func TestNoEventIsLostInCrash(t *testing.T) {
	for name, flusher := range flushers {
		t.Run(name, func(t *testing.T) {
			var before []map[string]any
			var done error
			mounttest.ForEachCrashPoint(t, func(m *mounttest.Mount) {
				m.Write()
				m.AddEvents(account.MaxRecentEvents - 1)
			}, func(m *mounttest.Mount) {
				done = flusher.do(m)
			}, func(m *mounttest.Mount, point string) {
				before = m.Events()
				m.AssertEventsKept(point, before, done == nil, flusher.events)
				m.Check()
				m.Patch("integrations/gl", map[string]any{"timeout": 8})
				events := m.ConsistentEvents(point)
				if !strings.HasPrefix(m.FormatEvents(events), m.FormatEvents(before)) {
					t.Errorf("%s: what was told as %v is told as %v", point, before, events)
				}
			})
		})
	}
}

//go:build sim

package fleet_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestAuditIsKeptByAge(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		start := time.Now()
		m.Put("config", fields{"disable_automated_sweep": true})
		m.Advance(time.Minute)
		m.Restart()
		m.Advance(300 * account.Day)
		m.AddEvents(150)
		m.Restart()
		mounttest.AssertFields(t, "after a restart", m.Read("audit"), fields{"complete_since": mounttest.FormatTime(start)})

		old := len(auditEvents(m, fields{"to": time.Now().Format(time.DateOnly)}))
		if recent := auditEvents(m, fields{"from": time.Now().Format(time.DateOnly)}); old == 0 || len(recent) != 150 {
			t.Errorf("%d old and %d recent events", old, len(recent))
		}

		m.Advance(103 * account.Day)
		for key := range m.Stored() {
			if strings.HasPrefix(key, "audit/"+start.UTC().Format(time.DateOnly)) {
				t.Errorf("%s was not deleted", key)
			}
		}

		m.Put("config", fields{"audit_retention": "800d"})
		if since := m.Read("audit")["complete_since"].(string); since <= mounttest.FormatTime(start) {
			t.Errorf("the record claims to be complete since %s", since)
		}
	})
}

func TestFormerPasswordsAreDeletedAfterRetention(t *testing.T) {
	t.Parallel()
	withAuditedMount(t, func(m *mounttest.Mount) {
		remembered := func() (n int) {
			for key, text := range m.Stored() {
				if strings.Contains(text, mounttest.Password) {
					t.Errorf("%s has the deleted password", key)
				}
				n += strings.Count(key, "former_password/")
			}
			return n
		}

		m.Delete("integrations/gl")
		if text := fmt.Sprint(auditEvents(m, nil)); strings.Contains(text, "fingerprint") {
			t.Errorf("the record shows a fingerprint: %s", text)
		}

		m.Advance(399 * day)
		before := remembered()
		m.Advance(4 * day)
		if after := remembered(); before != 1 || after != 0 {
			t.Errorf("%d passwords were remembered within the retention, and %d after it", before, after)
		}
	})
}

func TestRetireIsRefusedUntilTokensWereReadFor35Days(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.AddSigner(nil)
		m.Patch("integrations/gl", fields{"signer": "fin"})
		for _, want := range []int{400, 400, 200} { // after 0, 18 and 36 days
			m.Read("token/gl")
			if got, text := m.StatusOf(write, "retire/gl", fields{"dry_run": true}); got != want {
				t.Errorf("got the status %d (%s), want %d", got, text, want)
			}
			m.Advance(18 * day)
			m.Restart()
		}
	})
}

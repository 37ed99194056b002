//go:build sim

package rotation_test

import (
	"fmt"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestPolicyWithoutExpiryOnlyWarns(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{PolicyWithoutExpiry: true}, func(m *mounttest.Mount) {
		withDirectory(m, "identity_domain")
		m.Put("policies/default", fields{"check_period": "30d"})
		m.Advance(85 * day)
		mentions(t, fmt.Sprint(wantStatus(m, "after 85 days", fields{"reason": "password_expiring"})["message"]), "does not expire")
		m.Advance(115 * day)
		wantStatus(m, "after 200 days", fields{"severity": "warning", "reason": "password_past_max_age"})

		m.Put("policies/default", fields{"rotate_before_expiry": "21d"})
		m.Advance(time.Minute)
		wantStatus(m, "with a schedule", fields{"state": "ok", "credential_version": 2})
	})
}

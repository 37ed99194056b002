package backend_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// The status offers auto_rotate=true exactly if that write then schedules a rotation.
func TestRotationIsOfferedOnlyIfItWouldBeScheduled(t *testing.T) {
	t.Parallel()
	monthly := map[string]any{"rotation_period": "30d"}
	for name, tt := range map[string]struct {
		policy      map[string]any
		directory   bool
		excluded    bool // the directory no longer allows the user
		wantOffered bool
	}{
		"a schedule and a directory": {monthly, true, false, true},
		"only before the expiry":     {map[string]any{"rotate_before_expiry": "21d"}, true, false, true},
		"no schedule":                {nil, true, false, false},
		"no directory":               {monthly, false, false, false},
		"an excluded user":           {monthly, true, true, false},
		"a frozen schedule":          {map[string]any{"rotation_period": "30d", "disable_automated_rotation": true}, true, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
				m.Patch("integrations/gl", map[string]any{"auto_rotate": false})
				if tt.directory {
					addDomain(m)
				}
				if tt.excluded {
					m.Patch("directories/domain", map[string]any{"allowed_usernames": "OTHER", "force": true})
				}
				m.Put("policies/default", tt.policy)

				status := m.Read("status/gl")
				m.StatusOf(logical.PatchOperation, "integrations/gl", map[string]any{"auto_rotate": true})

				for what, got := range map[string]bool{
					"auto_rotate_available":        status["auto_rotate_available"] == true,
					"a warning has the command":    strings.Contains(fmt.Sprint(status["warnings"]), "auto_rotate=true"),
					"the command has scheduled it": m.Read("status/gl")["next_rotation_time"] != nil,
				} {
					if got != tt.wantOffered {
						m.T.Errorf("%s: got %t, want %t", what, got, tt.wantOffered)
					}
				}
			})
		})
	}
}

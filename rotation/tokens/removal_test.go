package tokens_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestRemovingSignerWithReadersWarns(t *testing.T) {
	t.Parallel()
	for idle, warns := range map[time.Duration]bool{time.Hour: true, 34 * day: true, 36 * day: false} {
		mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
			addSigner(m, nil)
			m.Read("token/gl")
			m.Advance(idle)

			for _, dryRun := range []bool{true, false} {
				answer := m.Patch("integrations/gl", map[string]any{"signer": nil, "dry_run": dryRun})
				if strings.Contains(fmt.Sprint(answer.Warnings), "signer=fin") != warns {
					t.Errorf("%v after the last read: %q", idle, answer.Warnings)
				}
			}
		})
	}
}

func TestRestoringRetiredPasswordWarns(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		addSigner(m, nil)
		m.Patch("integrations/gl", map[string]any{"password": nil, "replace_user": true})
		for _, warns := range []bool{true, false} {
			if warnings := m.Write().Warnings; strings.Contains(fmt.Sprint(warnings), "was retired") != warns {
				t.Errorf("got the warnings %q", warnings)
			}
		}
	})
}

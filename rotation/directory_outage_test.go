//go:build sim

package rotation_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestUnreachableDomainDoesNotStopChecks(t *testing.T) {
	withDomainPod(t, func(t *testing.T, m *mounttest.Mount) {
		mounttest.Must(t, m.Sim.Pod().SetDomainDown(true))
		time.Sleep(48 * time.Hour)
		mounttest.AssertFields(t, "its user", m.Read("status/gl"), map[string]any{"state": "ok"})
		mounttest.AssertFields(t, "the directory", m.Read("directories/d"), map[string]any{"state": "unreachable"})
		if n := m.Logins(); n < 45 {
			t.Errorf("in two days the user logged in %d times", n)
		}

		mounttest.Must(t, m.Sim.Pod().SetDomainDown(false))
		time.Sleep(2 * time.Hour)
		mounttest.AssertFields(t, "the directory", m.Read("directories/d"), map[string]any{"state": "ok"})
	})
}

func TestLastAnswerOfUnreachableDirectoryBlocksNoLogin(t *testing.T) {
	t.Parallel()
	each(t, map[string]func(*fixture){
		"locked":           (*fixture).lock,
		"one attempt left": func(f *fixture) { f.FailLogins(mounttest.User, 4) },
		"inactive":         (*fixture).disable,
		"no problem":       func(*fixture) {},
	}, func(t *testing.T, arrange func(*fixture)) {
		runCheck(t, domain, func(t *testing.T, f *fixture) {
			f.must(f.pod.SetSwitches(oraclesim.Switches{NoAPILockLag: true}))
			arrange(f)
			view := fmt.Sprint(f.Check()["directory_view"])
			f.must(f.pod.Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 503, Domain: true}))
			f.must(f.pod.Unlock(mounttest.User))
			f.must(f.pod.Enable(mounttest.User))
			f.enableSweep()
			for _, wait := range []time.Duration{3 * time.Hour, 24 * time.Hour} {
				f.Advance(wait)
				wantStatus(f.Mount, fmt.Sprint("after ", wait), fields{"state": "ok", "held": false, "directory_view": view})
			}

			if message := fmt.Sprint(f.Read("status/gl")["message"]); !strings.Contains(message, "unavailable at the last check") {
				t.Errorf("the message does not mention the directory: %s", message)
			}
		})
	})
}

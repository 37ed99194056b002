package store_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"
	"go.uber.org/goleak"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestSweepFollowsCheckSchedule(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := mounttest.NewRunningMount(t, oraclesim.Switches{}, &logical.InmemStorage{})
		m.Write()
		time.Sleep(24 * time.Hour)
		if n := m.Logins(); n < 97 || n > 107 {
			t.Errorf("in a day of checks every 15 minutes, each up to a tenth early, it logged in %d times", n)
		}

		m.Put("policies/default", map[string]any{"check_schedule": "30 2 * * *"})
		m.Sim.Pod().ResetLogs()
		time.Sleep(10 * 24 * time.Hour)

		for _, login := range m.Sim.Pod().Logins(mounttest.User) {
			at := login.Time
			if minute := at.UTC().Hour()*60 + at.UTC().Minute(); minute < 150 || minute >= 165 {
				t.Errorf("with a cron at 02:30 it logged in at %v", at.UTC())
			}
		}

		if n := m.Logins(); n != 10 {
			t.Errorf("in ten days it logged in %d times", n)
		}
	})
}

func TestMissedChecksRunOnceAfterRestart(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := mounttest.NewRunningMount(t, oraclesim.Switches{}, &logical.InmemStorage{})
		m.Write()
		m.Backend.Cleanup(t.Context())
		time.Sleep(50 * time.Hour)
		if m.Logins() != 1 {
			t.Fatalf("with the engine down it logged in %d times", m.Logins())
		}

		m.Restart()
		time.Sleep(time.Second)
		if m.Logins() != 2 {
			t.Errorf("a second after the start it had logged in %d times, want one to catch up", m.Logins()-1)
		}
	})
}

func TestTimeChangesStateAndReportWithoutSweep(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := mounttest.NewRunningMount(t, oraclesim.Switches{}, &logical.InmemStorage{})
		m.Put("config", map[string]any{"disable_automated_sweep": true})
		m.Write(map[string]any{"password_set_time": time.Now().Add(-75 * 24 * time.Hour).Format(time.RFC3339)})

		revision := m.Read("report")["revision"]
		if changed := m.ReadSince(revision); len(changed["integrations"].([]any)) != 0 || changed["full"] != false {
			t.Errorf("at once, changed: %v", changed["integrations"])
		}

		time.Sleep(25 * time.Hour)
		changed := m.ReadSince(revision)
		rows := changed["integrations"].([]any)
		if len(rows) != 1 || rows[0].(map[string]any)["state"] != "expiring" || changed["counts"].(map[string]any)["expiring"] != 1 {
			t.Errorf("a day later, changed: %v", changed)
		}
		if m.Logins() != 1 {
			t.Errorf("with the automated sweep off it logged in %d times", m.Logins())
		}
	})
}

func TestCleanupStopsEverythingWithinOneSecond(t *testing.T) {
	defer goleak.VerifyNone(t, goleak.IgnoreCurrent())
	synctest.Test(t, func(t *testing.T) {
		m := mounttest.NewRunningMount(t, oraclesim.Switches{}, &logical.InmemStorage{})
		m.Write()
		mounttest.Must(t, m.Sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultHang, AfterLogin: true}))
		time.Sleep(15 * time.Minute) // a check is under way and hangs

		began := time.Now()
		m.Backend.Cleanup(t.Context())
		synctest.Wait()
		if took := time.Since(began); took > time.Second {
			t.Errorf("it took %v", took)
		}
		m.Backend.Cleanup(t.Context()) // a second time does no harm

		time.Sleep(48 * time.Hour)
		if m.Logins() != 2 {
			t.Errorf("after its end the engine logged in %d times", m.Logins()-2)
		}
	})
}

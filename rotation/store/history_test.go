package store_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestHistoryRecordsEachChange(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDirectoryMount(t, oraclesim.Switches{}, "")
	pod := m.Sim.Pod()

	ada := logical.Request{DisplayName: "token-ada"}
	patch := func(fields map[string]any) { m.As(ada, logical.PatchOperation, "integrations/gl", fields) }
	steps := []struct {
		what string
		do   func()
		want map[string]any
	}{
		{
			"created", func() { m.As(ada, logical.CreateOperation, "integrations/gl", m.Fields()) },
			map[string]any{"kind": "write", "from_state": nil, "to_state": "ok", "actor": "token-ada", "credential_version": 1},
		},
		{
			"another timeout", func() { patch(map[string]any{"timeout": 7}) },
			map[string]any{"kind": "write", "from_state": "ok", "to_state": "ok", "actor": "token-ada"},
		},
		{"refused", func() {
			mounttest.Must(t, pod.Lock(mounttest.User))
			m.As(ada, logical.UpdateOperation, "check/gl", nil)
		}, map[string]any{"kind": "hold", "from_state": "ok", "to_state": "rejected", "reason": "login_refused", "actor": "token-ada"}},
		{
			"paused", func() { patch(map[string]any{"paused_until": "2999-01-01T00:00:00Z", "pause_reason": "month end"}) },
			map[string]any{"kind": "pause", "from_state": "rejected", "to_state": "rejected"},
		},
		{
			"a directory shows the lock", func() { patch(map[string]any{"directory": "domain"}) },
			map[string]any{"kind": "write", "from_state": "rejected", "to_state": "locked", "reason": "account_locked"},
		},
		{
			"unlocked", func() {
				mounttest.Must(t, pod.Unlock(mounttest.User))
				m.Check()
			},
			map[string]any{"kind": "check", "to_state": "rejected", "reason": "unlocked_waiting", "actor": "unknown"},
		},
		{"released", func() {
			pod.AdvanceClock(2 * time.Hour)
			m.As(ada, logical.UpdateOperation, "reconcile/gl", map[string]any{"action": "release"})
		}, map[string]any{"kind": "release", "from_state": "rejected", "to_state": "paused", "actor": "token-ada"}},
		{"the pause ended", func() { patch(map[string]any{"paused_until": nil}) }, map[string]any{"kind": "pause", "from_state": "paused", "to_state": "ok"}},
		{"another password", func() {
			mounttest.Must(t, pod.SetPassword(mounttest.User, "Second-Horse-9"))
			patch(map[string]any{"password": "Second-Horse-9"})
		}, map[string]any{"kind": "write", "from_state": "ok", "to_state": "ok", "credential_version": 2}},
		{
			"stored unverified", func() { patch(map[string]any{"password": "Third-Horse-9", "verify_connection": false}) },
			map[string]any{"kind": "write", "from_state": "ok", "to_state": "unchecked", "credential_version": 3},
		},
	}

	for i, step := range steps {
		step.do()
		events := m.ConsistentEvents(step.what)
		if len(events) != i+1 {
			t.Fatalf("%s: %d events, not %d: %v", step.what, len(events), i+1, events)
		}
		mounttest.AssertFields(t, step.what, events[i], step.want)
		m.Restart()
	}

	m.RefusedAs(usererror.Invalid, logical.PatchOperation, "integrations/gl", map[string]any{"timeout": 0})
	if n := len(m.ConsistentEvents("a refused write")); n != len(steps) {
		t.Errorf("a refused write is the event %d", n)
	}
}

func TestHistoryIsBoundedAndDeletedWithIntegration(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()
	m.AddEvents(105)

	events := m.ConsistentEvents("105 writes")
	if len(events) != 100 || events[0]["seq"] != int64(7) {
		t.Errorf("kept are %d, the first %v", len(events), events[0])
	}

	m.Delete("integrations/gl")
	m.Refused(404, logical.ReadOperation, "history/gl", nil)

	m.Write()
	if events := m.ConsistentEvents("created anew"); len(events) != 1 || events[0]["from_state"] != nil {
		t.Errorf("created anew the events are %v", events)
	}
	m.Refused(404, logical.ReadOperation, "history/no", nil)
}

func TestHistoryOfDeletedIntegrationIsIgnored(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()
	m.AddEvents(9)
	left := m.Stored()
	m.Delete("integrations/gl")
	m.Write(map[string]any{"verify_connection": false})
	leave := func(key string) {
		mounttest.Must(t, m.Storage.Put(t.Context(), &logical.StorageEntry{Key: key, Value: []byte(left[key])}))
		m.Restart()
	}
	leave("history/gl") // as if the delete had stopped before this entry
	if events := m.ConsistentEvents("created anew"); len(events) != 1 || events[0]["to_state"] != "unchecked" {
		t.Errorf("beside the history of a deleted one is told: %v", events)
	}

	leave("record/gl") // and before this one, and the create had crashed before it wrote its own record
	if events := m.Events(); len(events) != 0 {
		t.Errorf("the history of a deleted one is told: %v", events)
	}

	m.Corrupt("history/gl")
	if events := m.Events(); len(events) != 0 {
		t.Errorf("a corrupt history has %v", events)
	}

	m.Check()
	if events := m.ConsistentEvents("checked"); len(events) != 2 || events[0]["from_state"] != nil || events[1]["to_state"] != "ok" {
		t.Errorf("after a check the events are %v", events)
	}
}

// A change of state that no check caused is recorded before the event of the next check.
func TestHistoryRecordsChangesByPolicyAndConfig(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()
	m.SetPasswordAge(80)
	m.ConsistentEvents("expiring")
	m.Put("policies/default", map[string]any{"expiry_warning": "1d"})
	mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.User, "Second-Horse-9"))
	m.Check()
	m.ConsistentEvents("no longer, then refused")
	m.Patch("integrations/gl", map[string]any{"password": "Second-Horse-9"})
	m.Delete("config")
	m.Put("config", map[string]any{"allowed_hosts": "localhost"})
	m.Put("policies/default", map[string]any{"expiry_warning": "89d"})
	m.Patch("integrations/gl", map[string]any{"timeout": 9})
	m.ConsistentEvents("settings, a policy, then a write")
}

func TestSweepRecordsChangesCausedByTime(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := mounttest.NewRunningMount(t, oraclesim.Switches{}, &logical.InmemStorage{})
		began := time.Now()
		m.Put("integrations/gl", m.Fields(map[string]any{
			"password_set_time": began.Add(-70 * 24 * time.Hour).Format(time.RFC3339),
			"paused_until":      began.Add(48 * time.Hour).Format(time.RFC3339), "pause_reason": "month end",
		}))
		m.Put("policies/default", map[string]any{"check_period": "200d"})
		time.Sleep(30 * 24 * time.Hour)
		m.Put("policies/default", map[string]any{"password_max_age": 0})
		time.Sleep(time.Minute)

		want := []map[string]any{
			{"kind": "pause", "to_state": "paused", "time": mounttest.FormatTime(began)},
			{"kind": "pause", "from_state": "paused", "to_state": "ok", "time": mounttest.FormatTime(began.Add(48 * time.Hour)), "actor": "engine"},
			{
				"kind": "check", "from_state": "ok", "to_state": "expiring", "reason": "password_expiring",
				"time": mounttest.FormatTime(began.Add(6 * 24 * time.Hour)), "actor": "engine",
			},
			{
				"kind": "check", "to_state": "expiring", "reason": "password_past_expiry",
				"time": mounttest.FormatTime(began.Add(20 * 24 * time.Hour)), "actor": "engine",
			},
			{"kind": "check", "from_state": "expiring", "to_state": "ok", "time": mounttest.FormatTime(began.Add(30 * 24 * time.Hour)), "actor": "engine"},
		}

		events := m.ConsistentEvents("a month")
		if len(events) != len(want) {
			t.Fatalf("%d events: %v", len(events), events)
		}
		for i := range want {
			mounttest.AssertFields(t, fmt.Sprint("event ", i), events[i], want[i])
		}
	})
}

// An expiry while Vault was down is recorded with its real date.
func TestHistoryCatchesUpAfterDowntime(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := mounttest.NewRunningMount(t, oraclesim.Switches{}, &logical.InmemStorage{})
		began := time.Now()
		m.Write(map[string]any{"password_set_time": mounttest.FormatTime(began)})
		m.Backend.Cleanup(t.Context())
		time.Sleep(95 * 24 * time.Hour)
		m.ChangePassword("Second-Horse-9")
		m.Restart()
		time.Sleep(time.Second)

		events := m.ConsistentEvents("a season later")
		for i, want := range []map[string]any{
			{"to_state": "ok"},
			{"to_state": "expiring", "reason": "password_expiring", "time": mounttest.FormatTime(began.Add(76 * 24 * time.Hour))},
			{"to_state": "expiring", "reason": "password_past_expiry", "time": mounttest.FormatTime(began.Add(90 * 24 * time.Hour))},
			{"to_state": "expired", "kind": "hold", "reason": "login_refused_past_age", "actor": "engine"},
		} {
			mounttest.AssertFields(t, fmt.Sprint("event ", i), events[i], want)
		}
	})
}

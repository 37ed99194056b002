package store_test

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestChangesAreSentToEventBus(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDirectoryMount(t, oraclesim.Switches{NoAPILockLag: true}, "")
	b := m.RestartWithBus()
	pod := m.Sim.Pod()
	patch := func(fields map[string]any) { m.Patch("integrations/gl", fields) }

	// Each step lists the events that it sends: type, path, state and reason.
	steps := []struct {
		what string
		do   func()
		want string
	}{
		{"created", func() { m.Write() }, "integration-write integrations/gl ok logged_in, state-change status/gl ok logged_in"},
		{"checked", func() { m.Check() }, ""},
		{"read", func() {
			m.Read("creds/gl")
			m.Read("status/gl")
			m.Read("report")
		}, ""},
		{"a policy", func() { m.Put("policies/default", map[string]any{"unlock_delay": 0}) }, ""},
		{"a directory is written", func() { m.Patch("directories/domain", map[string]any{"timeout": 9}) }, ""},
		{"another timeout", func() { patch(map[string]any{"timeout": 7}) }, "integration-write integrations/gl ok logged_in"},
		{"refused writes", func() {
			m.RefusedAs(usererror.Invalid, logical.PatchOperation, "integrations/gl", map[string]any{"timeout": 0})
			m.RefusedAs(usererror.LoginRefused, logical.PatchOperation, "integrations/gl", map[string]any{"password": "Wrong-Horse-9"})
		}, ""},
		{"the hold that it began", func() { m.Put("check/gl", map[string]any{"force": true}) }, ""},
		{"a directory", func() { patch(map[string]any{"directory": "domain"}) }, "integration-write integrations/gl ok logged_in"},
		{"locked", func() {
			mounttest.Must(t, pod.Lock(mounttest.User))
			m.Check()
		}, "state-change status/gl locked account_locked"},
		{"still locked", func() { m.Check() }, ""},
		{"unlocked", func() {
			mounttest.Must(t, pod.Unlock(mounttest.User))
			m.Check()
		}, "state-change status/gl ok logged_in"},
		{
			"paused", func() { patch(map[string]any{"paused_until": "2999-01-01T00:00:00Z", "pause_reason": "month end"}) },
			"integration-write integrations/gl paused paused, state-change status/gl paused paused",
		},
		{"unverified", func() {
			patch(map[string]any{"paused_until": nil, "password": "Second-Horse-9", "verify_connection": false})
		}, "integration-write integrations/gl unchecked never_checked, state-change status/gl unchecked never_checked"},
		{"an unknown name is deleted", func() { m.Delete("integrations/no") }, ""},
		{"deleted", func() { m.Delete("integrations/gl") }, "integration-delete integrations/gl  "},
	}

	for _, step := range steps {
		step.do()
		var got []string
		for _, event := range b.Take() {
			got = append(got, fmt.Sprint(strings.TrimPrefix(event.Kind, "oracle-financials/"),
				" ", event.Data["path"], " ", event.Data["state"], " ", event.Data["reason"]))

			if want := "oracle-financials/"; !strings.HasPrefix(event.Kind, want) {
				t.Errorf("%s: kind = %q, want the prefix %q", step.what, event.Kind, want)
			}
			for field, want := range map[string]string{"data_path": "status/gl", "name": "gl", "modified": "true"} {
				if event.Data[field] != want {
					t.Errorf("%s: %s of %s = %#v, want %q", step.what, field, event.Kind, event.Data[field], want)
				}
			}
			for _, secret := range []string{mounttest.Password, "Second-Horse-9", "Wrong-Horse-9", mounttest.AdminSecret, mounttest.ClientKey} {
				if strings.Contains(event.Text, secret) {
					t.Errorf("%s: %s holds a secret: %s", step.what, event.Kind, event.Text)
				}
			}
		}

		if text := strings.Join(got, ", "); text != step.want {
			t.Errorf("%s: sent was %q, not %q", step.what, text, step.want)
		}
	}
}

func TestUnstoredChangeSendsNoEvent(t *testing.T) {
	t.Parallel()
	for prefix, want := range map[string]string{"integration/": "", "history/": "", "record/": "", "ledger/": ""} {
		t.Run(prefix, func(t *testing.T) {
			t.Parallel()
			m := mounttest.NewDirectoryMount(t, oraclesim.Switches{}, "domain")
			m.AddEvents(account.MaxRecentEvents - 1) // the next event also needs a write of the history
			disk := mounttest.NewStorage(m.Storage, nil)
			m.Storage = disk
			b := m.RestartWithBus()
			mounttest.Must(t, m.Sim.Pod().Lock(mounttest.User))
			disk.SetHook(mounttest.FailPuts(prefix))
			_, _ = m.Do(logical.UpdateOperation, "check/gl", nil)
			if prefix == "integration/" { // a check does not write it
				b.Take()
			}

			_, err := m.Do(logical.PatchOperation, "integrations/gl", map[string]any{"timeout": 7})
			for _, event := range b.Take() {
				if !strings.HasSuffix(event.Kind, "-write") || prefix == "integration/" {
					t.Errorf("%s, %v: %s was sent: %v (want %q)", prefix, err, event.Kind, event.Data, want)
				}
			}

			disk.SetHook(nil)
			m.Check()
			if prefix == "integration/" {
				return
			}

			changes := 0
			for _, event := range b.Take() {
				if strings.HasSuffix(event.Kind, "/state-change") && event.Data["state"] == "locked" {
					changes++
				}
			}

			if changes != 1 {
				t.Errorf("once it could be stored it was announced %d times", changes)
			}
		})
	}
}

func TestFailingEventBusDoesNotAffectWrite(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	b := m.RestartWithBus()
	b.Fail = mounttest.ErrStorage
	if answer := m.Write(); answer.Data["state"] != "ok" || strings.Contains(fmt.Sprint(answer.Warnings), "event") {
		t.Errorf("the write answered %v %v", answer.Data, answer.Warnings)
	}
	if n := len(b.Take()); n != 2 {
		t.Errorf("%d events were tried", n)
	}
}

func TestSweepSendsEventWhenPasswordStartsExpiring(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := mounttest.NewRunningMount(t, oraclesim.Switches{}, &logical.InmemStorage{})
		b := m.RestartWithBus()
		m.Write(map[string]any{"password_set_time": mounttest.FormatTime(time.Now().Add(-75 * 24 * time.Hour))})
		b.Take()
		time.Sleep(30 * 24 * time.Hour)
		var got []string
		for _, event := range b.Take() {
			got = append(got, fmt.Sprint(event.Kind, " ", event.Data["state"]))
		}

		if text := strings.Join(got, ", "); text != "oracle-financials/state-change expiring" {
			t.Errorf("in a month was sent %q", text)
		}
	})
}

package backend_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestReconcileRejectsInvalidAction(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()
	m.Sim.Pod().ResetLogs()

	for _, data := range []map[string]any{
		nil,
		{},
		{"action": ""},
		{"action": mounttest.Canary},
		{"action": "RELEASE"},
		{"action": "adopt", "account": mounttest.Canary},
		{"action": []any{mounttest.Canary}},
		{"action": nil},
	} {
		text := m.RefusedAs(usererror.Invalid, logical.UpdateOperation, "reconcile/gl", data)

		hints := []string{"release", "action", "account"}
		if !slices.ContainsFunc(hints, func(hint string) bool { return strings.Contains(text, hint) }) {
			t.Errorf("%v: error = %q, want one of %q in it", data, text, hints)
		}
		if strings.Contains(text, mounttest.Canary) {
			t.Errorf("%v: error = %q, want it without the value that was sent", data, text)
		}
	}

	m.Refused(404, logical.UpdateOperation, "reconcile/no", map[string]any{"action": "release"})
	if n := len(m.Sim.Pod().Requests()); n != 0 {
		t.Errorf("%d requests were made", n)
	}
}

func TestReleaseSpendsOneOperatorLogin(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()
	pod := m.Sim.Pod()
	mounttest.Must(t, pod.Lock(mounttest.User))
	m.Check()
	mounttest.Must(t, pod.Unlock(mounttest.User))
	pod.AdvanceClock(2 * time.Hour)
	pod.ResetLogs()
	mounttest.AssertFields(t, "a check is held back", m.Check(), map[string]any{"state": "rejected", "held": true})

	answer := m.As(logical.Request{DisplayName: "token-ada", EntityID: "e-1"}, logical.UpdateOperation, "reconcile/gl", map[string]any{"action": "release"})
	mounttest.AssertFields(t, "released", answer.Data, map[string]any{"state": "ok", "held": false, "refused_logins": 0})
	if n := len(pod.Logins(mounttest.User)); n != 1 || len(answer.Warnings) != 0 {
		t.Errorf("%d logins, warnings %v", n, answer.Warnings)
	}

	events := m.Events()
	last := events[len(events)-1]
	mounttest.AssertFields(t, "its event", last, map[string]any{
		"kind": "release", "from_state": "rejected", "to_state": "ok",
		"reason": "logged_in", "actor": "token-ada", "seq": m.Read("status/gl")["event_seq"], "credential_version": 1,
	})

	// A release that changes nothing is still an event, because somebody spent a login.
	m.As(logical.Request{EntityID: "e-1"}, logical.UpdateOperation, "reconcile/gl", map[string]any{"action": "release"})
	events = m.Events()
	mounttest.AssertFields(t, "the second", events[len(events)-1],
		map[string]any{"kind": "release", "from_state": "ok", "to_state": "ok", "actor": "e-1", "seq": m.Read("status/gl")["event_seq"]})
}

// A release states that the account was unlocked, and Oracle's API may lag behind that. So does adopting the stored password.
func TestStoredPasswordIsRetriedAfterUnlockDelay(t *testing.T) {
	t.Parallel()
	for _, action := range []string{"release", "adopt"} {
		m := mounttest.NewMount(t)
		m.Write()
		mounttest.Must(t, m.Sim.Pod().Disable(mounttest.User))
		data := map[string]any{"action": action}
		if action == "adopt" {
			data["password"] = mounttest.Password
		}

		if _, err := m.Do(logical.UpdateOperation, "reconcile/gl", data); err != nil {
			t.Fatal(err)
		}
		mounttest.AssertFields(t, action, m.Read("status/gl"), map[string]any{"state": "rejected", "reason": "unlocked_waiting", "held": true})
	}
}

// The action after an unexplained refusal asks for the valid password, which is the stored one if the account was only locked.
func TestStoredPasswordCanBeAdoptedAfterUnlock(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()
	mounttest.Must(t, m.Sim.Pod().Disable(mounttest.User))
	before := m.Check()
	action, _ := mounttest.ParseCommand(mounttest.VaultAction(before))
	action.Fields[action.Secret] = mounttest.Password
	mounttest.Must(t, m.Sim.Pod().Enable(mounttest.User))
	m.Ok(action.Operation, action.Path, action.Fields)

	mounttest.AssertFields(t, "adopted", m.Read("status/gl"), map[string]any{
		"state": "ok", "credential_version": 1, "password_expiry_time": before["password_expiry_time"],
	})
}

func TestOperatorLoginsStayWithinBudget(t *testing.T) {
	t.Parallel()
	for name, ask := range map[string]func(*mounttest.Mount) *logical.Response{
		"release": func(m *mounttest.Mount) *logical.Response {
			return m.Put("reconcile/gl", map[string]any{"action": "release"})
		},
		"force": func(m *mounttest.Mount) *logical.Response {
			return m.Put("check/gl", map[string]any{"force": true})
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := mounttest.NewDomainMount(t, oraclesim.Switches{})
			m.Write()
			mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.User, "Second-Horse-9"))
			m.Check()
			var last *logical.Response
			for range 5 {
				last = ask(m)
			}
			if text := strings.Join(last.Warnings, " "); !strings.Contains(text, "operator_login_budget") {
				t.Errorf("beyond the budget it warns %q", text)
			}
			if n := m.Sim.Pod().FailedInARow(mounttest.User); n != 3 {
				t.Errorf("%d failed logins in a row, want the engine's and two of operators", n)
			}

			before := fmt.Sprint(m.Events())
			ask(m)
			if after := fmt.Sprint(m.Events()); before != after {
				t.Errorf("what was denied is in history:\n%s\n%s", before, after)
			}

			m.SkipTime(61 * time.Minute)
			ask(m)
			if n := m.Sim.Pod().FailedInARow(mounttest.User); n != 4 {
				t.Errorf("an hour later %d failed logins in a row", n)
			}
		})
	}
}

func TestReleaseSendsNoLoginIfDirectoryShowsLock(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDirectoryMount(t, oraclesim.Switches{}, "domain")
	mounttest.Must(t, m.Sim.Pod().Lock(mounttest.User))
	m.Sim.Pod().ResetLogs()
	answer := m.Put("reconcile/gl", map[string]any{"action": "release"})
	mounttest.AssertFields(t, "locked", answer.Data, map[string]any{"state": "locked"})
	if text := strings.Join(answer.Warnings, " "); !strings.Contains(text, "no login was sent, because the directory shows that the account is locked") {
		t.Errorf("it warns %q", text)
	}
	m.AssertLogins(0)
}

// Only the account of a pair whose password was overwritten is offered its last working password.
func TestUsePreviousIsSuggestedOnlyForChangedAccount(t *testing.T) {
	t.Parallel()
	for field, written := range map[string]string{"password": mounttest.User, "standby_password": mounttest.StandbyUser} {
		m := mounttest.NewRotatingMount(t, mounttest.AsPair, oraclesim.Switches{})
		m.Patch("integrations/gl", map[string]any{field: "Other-Horse-5", "verify_connection": false})
		m.Put("check/gl", nil)
		status := m.Read("status/gl")

		standby := status["standby"].(map[string]any)
		told := map[string]string{mounttest.User: mounttest.AdviceOf(status), mounttest.StandbyUser: mounttest.AdviceOf(standby)}
		for name, message := range told {
			if says := strings.Contains(message, "action=use_previous"); says != (name == written) {
				t.Errorf("the %s was written, and %s is told %q", field, name, message)
			}
		}

		side := map[string]any{"action": "use_previous"}
		if written == mounttest.StandbyUser {
			side["account"] = "standby"
		}
		m.Put("reconcile/gl", side)

		status = m.Read("status/gl")
		standby = status["standby"].(map[string]any)
		if status["state"] != "ok" || standby["state"] != "ok" {
			t.Errorf("the %s was stated: %v, %v", field, status["message"], standby["message"])
		}
	}
}

// A process that was paused while another one wrote shows the result of its own next check.
func TestCheckSeesWritesOfAnotherProcess(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()
	pod, first := m.Sim.Pod(), m.Backend
	mounttest.Must(t, pod.SetPassword(mounttest.User, "Another-Horse-4"))
	mounttest.AssertFields(t, "refused", m.Check(), map[string]any{"state": "rejected"})
	m.Restart()
	m.Patch("integrations/gl", map[string]any{"password": "Another-Horse-4"})
	m.Backend = first
	mounttest.AssertFields(t, "checked by the first process", m.Check(), map[string]any{"state": "ok"})
	mounttest.AssertFields(t, "its status", m.Read("status/gl"), map[string]any{"state": "ok", "credential_version": 2})
}

func TestEmptyPasswordNamesTheRelease(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		addDomain(m)
		m.Patch("integrations/gl", map[string]any{"standby_username": mounttest.StandbyUser, "standby_password": mounttest.StandbyPassword})
		before := m.Logins()

		for side, want := range map[string]string{"current": "reconcile/gl action=release", "standby": "account=standby action=release"} {
			got := m.Refused(400, logical.UpdateOperation, "reconcile/gl", map[string]any{"action": "adopt", "account": side, "password": ""})
			if !strings.Contains(got, want) {
				m.T.Errorf("the error is %q, want %q in it", got, want)
			}
		}
		m.AssertLogins(before)
	})
}

func TestCountResetThatComesTooEarlySaysWhenItWorks(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		mounttest.Must(m.T, m.Sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 401}))
		m.Advance(72 * time.Hour)
		works := time.Now().Add(time.Hour)
		releaseGL(m)
		releaseGL(m)
		m.Sim.Pod().ClearFaults()
		reset := map[string]any{"action": "release", "count_reset": true}

		if got := strings.Join(m.Put("reconcile/gl", reset).Warnings, " "); !strings.Contains(got, mounttest.FormatTime(works)) {
			m.T.Errorf("the warnings are %q, want the time %s in them", got, works)
		}
		m.Advance(time.Hour)
		mounttest.AssertFields(m.T, "the release at that time", m.Put("reconcile/gl", reset).Data, map[string]any{"state": "ok"})
	})
}

// A reset of the count ends the hold. The engine must not use that to send a rejected password before the operator's login.
func TestCountResetLeavesNextLoginToOperator(t *testing.T) {
	t.Parallel()
	addStandby := func(m *mounttest.Mount) {
		m.Put("directories/idm", m.FusionFields(nil))
		m.Write(map[string]any{"directory": "idm", "standby_username": mounttest.StandbyUser, "standby_password": mounttest.StandbyPassword})
	}
	loseRotationReply := func(m *mounttest.Mount) {
		mounttest.Must(m.T, m.Sim.Pod().SetIdentityAdmin(mounttest.User, true))
		m.Write(map[string]any{"self_managed": true, "accept_broad_privilege": true})
		mounttest.Must(m.T, m.Sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultLostReply, Method: http.MethodPatch, Count: 1}))
		m.Put("rotate/gl", map[string]any{"force": true})
	}

	adopt := map[string]any{"action": "adopt", "password": passwordByHand}
	adoptStandby := map[string]any{"action": "adopt", "password": passwordByHand, "account": "standby"}
	for name, c := range map[string]struct {
		prepare    func(*mounttest.Mount)
		user, path string
		fields     map[string]any
		refusals   int // a release sends the old password itself
	}{
		"adopt":               {nil, mounttest.User, "reconcile/gl", adopt, 0},
		"release":             {nil, mounttest.User, "reconcile/gl", map[string]any{"action": "release"}, 1},
		"pod":                 {nil, mounttest.User, "release", nil, 1},
		"standby":             {addStandby, mounttest.StandbyUser, "reconcile/gl", adoptStandby, 0},
		"directory":           {addStandby, mounttest.AdminUser, "directories/idm/reconcile", adopt, 0},
		"unfinished rotation": {loseRotationReply, mounttest.User, "reconcile/gl", adopt, 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
				pod := m.Sim.Pod()
				storage := m.WrapStorage(nil)
				if c.prepare != nil {
					c.prepare(m)
				}
				mounttest.Must(t, pod.SetPassword(c.user, passwordByHand))
				m.Check()
				m.Advance(2 * time.Hour)
				pod.ResetLogs()

				fields := mounttest.Merge(map[string]any{"count_reset": true}, c.fields)
				if c.path == "release" {
					fields["server_url"] = m.Sim.URL()
				}
				putDuringCheck(m, storage, c.path, fields)

				logins := pod.Logins(c.user)
				refused := slices.DeleteFunc(slices.Clone(logins), func(l oraclesim.Login) bool { return l.Accepted })
				if len(logins) == 0 || len(refused) != c.refusals {
					t.Errorf("the logins are %v, want the operator's, and %d refused", logins, c.refusals)
				}

				m.Advance(25 * time.Hour)
				if len(pod.Logins(c.user)) == len(logins) {
					t.Error("the engine has sent no login for a day after the request")
				}
			})
		})
	}
}

// putDuringCheck makes a request, and lets a check of gl begin while that request first writes a count of failed logins.
func putDuringCheck(m *mounttest.Mount, storage *mounttest.Storage, path string, fields map[string]any) {
	m.T.Helper()
	var check sync.WaitGroup
	storage.SetHook(mounttest.On(mounttest.Put, "ledger/", func(op *mounttest.Op) error {
		storage.SetHook(nil)
		check.Go(func() { m.Check() })
		m.Advance(time.Second) // the check has ended, or waits for the account
		return op.Do()
	}))

	m.Put(path, fields)
	check.Wait()
}

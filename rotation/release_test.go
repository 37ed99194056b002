package rotation_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestReleaseOfOneAccountHasResult(t *testing.T) {
	t.Parallel()
	m := mounttest.NewRotatingMount(t, mounttest.AsPair, oraclesim.Switches{})
	for _, side := range []string{"current", "standby"} {
		release := map[string]any{"action": "release", "account": side}
		mounttest.Must(t, m.Sim.Pod().SetSwitches(oraclesim.Switches{}))
		mounttest.AssertFields(t, side, m.Put("reconcile/gl", release).Data, map[string]any{"no_result": nil})
		mounttest.Must(t, m.Sim.Pod().SetSwitches(oraclesim.Switches{Firewall: oraclesim.FirewallText}))
		mounttest.AssertFields(t, side+", blocked", m.Put("reconcile/gl", release).Data, map[string]any{"no_result": true})
	}
}

func TestReleaseOfPodSaysIfItSentNoLogin(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		release := func(want string, logins int) {
			t.Helper()
			before := m.Logins()
			warnings := strings.Join(m.Put("release", fields{"server_url": m.Sim.URL()}).Warnings, "\n")
			if sent := m.Logins() - before; sent != logins || !strings.HasPrefix(warnings, want) || strings.Contains(warnings, "\n") {
				t.Errorf("the release has sent %d logins and warns %q, want %d and only %q", sent, warnings, logins, want)
			}
		}
		release("no login was sent", 0)

		m.ChangePassword("Other-Horse-3")
		m.Put("check/gl", nil)
		nextWindow := mounttest.FormatTime(time.Now().Add(time.Hour))
		release("no login was accepted for gl", 1)
		release("no login was accepted for gl", 1)
		release("no login was sent for gl: operators have used up their failed logins (operator_login_budget), so try again after "+nextWindow, 0)
	})
}

func TestReleaseOfPodSendsNoEndedPassword(t *testing.T) {
	t.Parallel()
	for reason, end := range map[string]func(*oraclesim.Pod) error{
		"password_set_elsewhere": func(pod *oraclesim.Pod) error { return pod.SetPassword(mounttest.User, "Other-Horse-3") },
		"password_expired":       func(pod *oraclesim.Pod) error { return pod.Expire(mounttest.User) },
		"password_must_change":   func(pod *oraclesim.Pod) error { return pod.SetMustChange(mounttest.User, true) },
	} {
		t.Run(reason, func(t *testing.T) {
			t.Parallel()
			mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
				m.AddDirectories("domain")
				m.Put("integrations/ap", m.Fields(fields{"username": mounttest.StandbyUser, "password": mounttest.StandbyPassword}))
				m.Check()
				m.Advance(10 * time.Minute)
				mounttest.Must(t, end(m.Sim.Pod()))
				m.Check()
				mounttest.Must(t, m.Sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: http.StatusUnauthorized, Count: 1}))
				m.Put("check/ap", nil)
				m.Sim.Pod().ResetLogs()

				answer := m.Put("release", fields{"server_url": m.Sim.URL(), "count_reset": true})

				mounttest.AssertFields(t, "the release", answer.Data, fields{"released": []string{"ap"}, "held": []string{"gl"}})
				mentions(t, strings.Join(answer.Warnings, "\n"), "status/gl")
				m.AssertLogins(0)
				mounttest.AssertFields(t, "the status", m.Read("status/gl"), fields{"reason": reason})
			})
		})
	}
}

func TestReleaseSaysIfItSentNoToken(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.AddSigner(nil)
		m.Patch("integrations/gl", fields{"signer": "fin"})
		m.Patch("integrations/gl", fields{"password": nil, "replace_user": true})
		mounttest.Must(t, m.Sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: http.StatusUnauthorized}))
		mounttest.AssertFields(t, "a check", m.Put("check/gl", nil).Data, fields{"reason": "token_refused", "release_refused": nil})

		pod := fields{"server_url": m.Sim.URL()}
		for range 2 {
			m.Put("release", pod)
		}
		mounttest.AssertFields(t, "two releases", m.Read("status/gl"), fields{"release_refused": true})

		m.Sim.Pod().ClearFaults()
		for path, data := range map[string]fields{"release": pod, "reconcile/gl": {"action": "release"}} {
			warnings := strings.Join(m.Put(path, data).Warnings, " ")
			if !strings.HasPrefix(warnings, "no login was sent") || !strings.Contains(warnings, "count_reset=true") {
				t.Errorf("%s warns %q, want that no login was sent, and count_reset", path, warnings)
			}
		}

		m.Put("release", mounttest.Merge(pod, fields{"count_reset": true}))
		mounttest.AssertFields(t, "a reset", m.Read("status/gl"), fields{"state": "ok", "release_refused": nil})
	})
}

func TestReleaseOfPodSaysIfRotationSentNoLogin(t *testing.T) {
	t.Parallel()
	for _, state := range []string{sent, unverified, served, unresolved} {
		runRotation(t, state, fusion, func(f *fixture) {
			f.reach(state)
			for n := range 4 {
				before := len(f.pod.Logins(f.user))
				warnings := strings.Join(f.Put("release", fields{"server_url": f.Sim.URL()}).Warnings, " ")

				loggedIn := len(f.pod.Logins(f.user)) > before
				if strings.HasPrefix(warnings, "no login was sent") == loggedIn {
					f.T.Errorf("release %d has logged in: %t, and warns %q", n+1, loggedIn, warnings)
				}
				f.Advance(time.Second)
			}
		})
	}
}

func TestReleaseOfPodNamesLockedTokenUserAndRejectedDirectory(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.AddDirectories("domain")
		m.AddSigner(nil)
		m.Patch("integrations/gl", fields{"signer": "fin"})
		m.Patch("integrations/gl", fields{"password": nil, "replace_user": true})
		m.Put("integrations/other", m.Fields(fields{
			"username": mounttest.StandbyUser, "password": mounttest.StandbyPassword, "directory": "fusion",
		}))

		mounttest.Must(t, m.Sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: http.StatusUnauthorized}))
		m.Put("check/gl", nil)
		m.Put("check/other", nil)
		m.Sim.Pod().ClearFaults()
		mounttest.Must(t, m.Sim.Pod().Lock(mounttest.User))
		mounttest.Must(t, m.Sim.Pod().Lock(mounttest.AdminUser))

		warnings := m.Put("release", fields{"server_url": m.Sim.URL()}).Warnings

		if len(warnings) != 2 || !strings.Contains(warnings[0], "for directories/fusion,") || !strings.Contains(warnings[1], "for gl,") {
			t.Errorf("the release warns %q, want the directory and gl named", warnings)
		}
	})
}

func TestPodReleaseTestsUserWithSignerOnceAnotherLogsIn(t *testing.T) {
	t.Parallel()
	for _, relents := range []bool{true, false} {
		mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
			m.AddSigner(nil)
			m.Patch("integrations/gl", map[string]any{"signer": "fin"})
			m.Put("integrations/other", m.Fields(map[string]any{"username": mounttest.StandbyUser, "password": mounttest.StandbyPassword}))
			mounttest.Must(t, m.Sim.Pod().SetSwitches(oraclesim.Switches{PasswordLoginsEnded: true}))
			m.Advance(time.Minute)
			m.Put("check/other", nil)
			mounttest.AssertFields(t, "before", m.Check(), map[string]any{"reason": "password_logins_ended", "refused_logins": 1})
			mounttest.Must(t, m.Sim.Pod().SetSwitches(oraclesim.Switches{PasswordLoginsEnded: !relents}))
			m.Advance(time.Minute)

			answer := m.Put("release", map[string]any{"server_url": m.Sim.URL()}).Data

			if relents {
				mounttest.AssertFields(t, "the release", answer, map[string]any{"released": []string{"other", "gl"}})
				mounttest.AssertFields(t, "passwords work", m.Read("status/gl"), map[string]any{"state": "ok"})
			} else {
				mounttest.AssertFields(t, "the release", answer, map[string]any{"held": []string{"other"}, "released": []string{}})
				mounttest.AssertFields(t, "passwords fail", m.Read("status/gl"), map[string]any{"refused_logins": 1})
			}
		})
	}
}

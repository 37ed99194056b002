package backend_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

const mayHaveEnded = "password_logins_may_have_ended"

// endPasswordLogins lets the mount's deadline pass, and makes Oracle reject every password.
func endPasswordLogins(m *mounttest.Mount) {
	m.T.Helper()
	m.Put("config", map[string]any{"password_end_date": time.Now().Add(-account.Day).Format(time.DateOnly)})
	mounttest.Must(m.T, m.Sim.Pod().SetSwitches(oraclesim.Switches{PasswordLoginsEnded: true}))
	m.Advance(time.Minute)
}

// follow runs the last command in the advice.
func follow(m *mounttest.Mount, advice string) map[string]any {
	m.T.Helper()
	commands := mounttest.CommandsIn(advice)
	if len(commands) == 0 {
		m.T.Fatalf("got %q, want a command", advice)
	}
	last := commands[len(commands)-1]
	return m.Ok(last.Operation, last.Path, last.Fields).Data
}

func TestAnotherLoginWithdrawsTheDeadlineFromTheReport(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.Put("integrations/other", m.Fields(map[string]any{"username": mounttest.StandbyUser, "password": mounttest.StandbyPassword}))
		endPasswordLogins(m)
		mounttest.AssertFields(t, "rejected", m.Check(), map[string]any{"reason": "login_refused", mayHaveEnded: true})
		revision := m.Read("report")["revision"]

		mounttest.Must(t, m.Sim.Pod().SetSwitches(oraclesim.Switches{}))
		m.Advance(time.Minute)
		m.Put("check/other", nil)

		mounttest.AssertFields(t, "after another login", m.Read("status/gl"), map[string]any{"reason": "login_refused", mayHaveEnded: nil})
		if got := mounttest.ReportNames(m.ReadSince(revision)); got != "gl other" {
			t.Errorf("the report has the changes of %q, want gl and other", got)
		}
	})
}

func TestDeadlineReachesTheReportOfAHeldUser(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.Put("config", map[string]any{"password_end_date": time.Now().Add(36 * account.Day).Format(time.DateOnly)})
		mounttest.Must(t, m.Sim.Pod().SetSwitches(oraclesim.Switches{PasswordLoginsEnded: true}))
		m.Advance(4 * account.Day)
		mounttest.AssertFields(t, "before", m.Read("status/gl"), map[string]any{"next_check_time": nil, mayHaveEnded: nil})
		revision := m.Read("report")["revision"]

		m.Advance(2 * account.Day)

		mounttest.AssertFields(t, "after", m.Read("status/gl"), map[string]any{mayHaveEnded: true})
		if got := mounttest.ReportNames(m.ReadSince(revision)); got != "gl" {
			t.Errorf("the report has the changes of %q, want gl", got)
		}
	})
}

func TestDirectoryCanContradictTheDeadline(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		directory string
		harm      func(*oraclesim.Pod, string) error
	}{
		"a lock":                {"domain", (*oraclesim.Pod).Lock},
		"an expiry":             {"domain", (*oraclesim.Pod).Expire},
		"another password":      {"domain", func(p *oraclesim.Pod, user string) error { return p.SetPassword(user, "Other-Horse-3") }},
		"the directory's login": {"fusion", (*oraclesim.Pod).Expire},
	} {
		mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
			m.AddDirectories(tt.directory)
			m.Put("config", map[string]any{"password_end_date": "2026-11-01"})
			m.Advance(time.Hour)
			mounttest.Must(t, tt.harm(m.Sim.Pod(), mounttest.User))

			m.Check()
			m.Advance(time.Minute)

			mounttest.AssertFields(t, name, m.Check(), map[string]any{"severity": "critical", mayHaveEnded: nil})
		})
	}
}

func TestRotationAfterTheDeadlineLeadsToTokens(t *testing.T) {
	t.Parallel()
	for name, more := range map[string]map[string]any{
		"single": {"directory": "domain"},
		"pair":   {"directory": "domain", "standby_username": mounttest.StandbyUser, "standby_password": mounttest.StandbyPassword},
		"signer": {"directory": "domain", "signer": "fin"},
	} {
		mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
			m.AddDirectories("")
			m.AddSigner(nil)
			m.Patch("integrations/gl", more)
			endPasswordLogins(m)

			answer := m.Put("rotate/gl", nil)
			if warnings := strings.Join(answer.Warnings, " "); !strings.Contains(warnings, "ended password logins") {
				t.Errorf("%s: the rotation warns %q, want it to name the end of password logins", name, warnings)
			}

			for _, wait := range []time.Duration{0, 2 * time.Hour, 3 * account.Day} {
				m.Advance(wait)
				status := m.Read("status/gl")
				if message, _ := status["message"].(string); !strings.Contains(message, "ended password logins") {
					t.Errorf("%s, after %s: got %s with %q, want it to name the end of password logins", name, wait, status["reason"], message)
				}
				if advice := mounttest.AdviceOf(status); status["rotation_phase"] == "idle" && strings.Contains(advice, "/rotate/") {
					t.Errorf("%s, after %s: got %q, want no rotation", name, wait, advice)
				}
			}
		})
	}
}

func TestRejectedWriteNamesTheDeadline(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		endPasswordLogins(m)

		m.RefusedAs(usererror.LoginRefused, logical.PatchOperation, "integrations/gl", map[string]any{"password": "Other-Horse-3"}, "signer")
	})
}

func TestRejectedWriteWithASignerCanLeaveOutThePassword(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.AddSigner(nil)
		endPasswordLogins(m)
		entry := m.Fields(map[string]any{"username": mounttest.StandbyUser, "password": mounttest.StandbyPassword, "signer": "fin"})

		m.RefusedAs(usererror.LoginRefused, logical.UpdateOperation, "integrations/new", entry, "leave out the password")
		m.RefusedAs(usererror.LoginHeld, logical.UpdateOperation, "integrations/new", entry, "leave out the password")

		m.Patch("integrations/gl", map[string]any{"signer": "fin"})
		m.RefusedAs(usererror.LoginRefused, logical.PatchOperation, "integrations/gl", map[string]any{"modules": "GL,AP"}, "retire")

		delete(entry, "password")
		mounttest.AssertFields(t, "without it", m.Put("integrations/new", entry).Data, map[string]any{"state": "ok"})
	})
}

// answerPasswordsWith lets the pod have a fault only for the engine's logins by password.
func answerPasswordsWith(m *mounttest.Mount, fault oraclesim.Fault) {
	m.Client.SetHook(func(call *mounttest.Call) {
		if call.Is(mounttest.CallLogin) {
			mounttest.Must(m.T, m.Sim.Pod().Inject(fault))
			defer m.Sim.Pod().ClearFaults()
		}
		call.Do()
	})
}

func TestOtherStatusForAnUnusedPasswordIsAWarning(t *testing.T) {
	t.Parallel()
	for name, fault := range map[string]oraclesim.Fault{
		"400":         {Status: http.StatusBadRequest},
		"403":         {Status: http.StatusForbidden},
		"403 in JSON": {Status: http.StatusForbidden, Body: oraclesim.BodyADF},
		"403 in HTML": {Status: http.StatusForbidden, Body: oraclesim.BodyHTML},
		"410":         {Status: http.StatusGone},
	} {
		mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
			m.AddSigner(nil)
			m.Patch("integrations/gl", map[string]any{"signer": "fin"})
			m.Read("token/gl")
			fault.Kind = oraclesim.FaultStatus
			answerPasswordsWith(m, fault)

			for range 5 {
				m.Advance(account.Day)
				if status := m.Read("status/gl"); status["severity"] == "critical" {
					t.Errorf("%s: got a critical status while tokens work: %s", name, status["message"])
				}
			}
			status := m.Read("status/gl")
			mounttest.AssertFields(t, name, status, map[string]any{"reason": "password_trouble", "severity": "warning"})
			if message := status["message"].(string); !strings.HasPrefix(message, "Applications still work") || !strings.Contains(message, "retire") {
				t.Errorf("%s: got %q, want that applications work, and the retirement", name, message)
			}

			m.Read("creds/gl")
			mounttest.AssertFields(t, name+", after a read of the password", m.Read("status/gl"), map[string]any{"severity": "critical"})
		})
	}
}

func TestSignerCanBeAddedAfterFourFailedLogins(t *testing.T) {
	t.Parallel()
	for _, verify := range []bool{true, false} {
		mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
			m.AddSigner(nil)
			endPasswordLogins(m)
			m.Check()
			for range 2 {
				m.Put("reconcile/gl", map[string]any{"action": "release"})
				m.Advance(2 * time.Hour)
			}
			mounttest.AssertFields(t, "after two releases", m.Read("status/gl"), map[string]any{"refused_logins": 4})

			signer := map[string]any{"signer": "fin", "verify_connection": verify}
			if verify {
				_, advice := m.StatusOf(logical.PatchOperation, "integrations/gl", signer)
				follow(m, advice)
				m.Patch("integrations/gl", signer)
			} else {
				m.Patch("integrations/gl", signer)
				follow(m, "`"+m.Read("status/gl")["action"].(string)+"`")
			}

			m.Advance(61 * time.Minute) // the reset may have been an unlock, so the engine tries the password once more
			mounttest.AssertFields(t, "with the signer", m.Read("status/gl"), map[string]any{"reason": "password_logins_ended"})
		})
	}
}

func TestUserWithFourRejectedTokensCanBeCreated(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.AddSigner(nil)
		user := map[string]any{"server_url": m.Sim.URL(), "username": mounttest.StandbyUser, "signer": "fin"}
		mounttest.Must(t, m.Sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 401}))
		for range 4 {
			m.RefusedAs(usererror.TokenRefused, logical.UpdateOperation, "integrations/new", user)
		}
		m.Sim.Pod().ClearFaults()

		m.RefusedAs(usererror.Unreachable, logical.UpdateOperation, "integrations/new", user, "verify_connection=false", "count_reset=true")
		m.Put("integrations/new", mounttest.Merge(user, map[string]any{"verify_connection": false}))
		released := follow(m, "`"+m.Read("status/new")["action"].(string)+"`")

		mounttest.AssertFields(t, "after the action", released, map[string]any{"state": "ok"})
	})
}

func TestPasswordIsUnusedWhileOnlyTokensAreRead(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.AddSigner(nil)
		m.Patch("integrations/gl", map[string]any{"signer": "fin"})
		m.Patch("integrations/gl", map[string]any{"paused_until": mounttest.FormatTime(time.Now().Add(80 * account.Day)), "pause_reason": "no checks"})

		for _, step := range []struct {
			what   string
			do     func()
			unused any
		}{
			{"a token is read", func() { m.Read("token/gl") }, true},
			{"the password is read", func() { m.Read("creds/gl") }, nil},
			{"35 days pass, with a token read", func() {
				m.Advance(time.Hour)
				m.Read("token/gl")
				m.Advance(account.UsageWindow - time.Hour)
			}, true},
			{"tokens are not read any more", func() { m.Advance(2 * time.Hour) }, nil},
		} {
			revision := m.Read("report")["revision"]

			step.do()
			m.Advance(time.Second)

			changed, _ := m.ReadSince(revision)["integrations"].([]any)
			if len(changed) != 1 {
				t.Fatalf("%s: the report has %d changes, want one", step.what, len(changed))
			}
			mounttest.AssertFields(t, step.what, changed[0].(map[string]any), map[string]any{"password_unused": step.unused})
		}
	})
}

package tokens_test

import (
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

// A program that is configured from connector/ can be moved to the proxy by a change in Vault alone. It then gets no password
// that works at Oracle.
func TestConnectorPointsToProxy(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTokenMount(t, oraclesim.Switches{})
	const address, server, password = "http://127.0.0.1:9721", "oracle-financials-server-url", "oracle-financials-password"
	wrongURLs := []string{
		"127.0.0.1:9721", "ftp://a", "http://a/b", "http://user:x@a", "http://", "http://$(id);x:1", "http://a:99999",
		"http://" + strings.Repeat("a.", 200) + "a", m.Sim.URL(),
	}
	for _, wrong := range wrongURLs {
		m.RefusedAs(usererror.Invalid, logical.PatchOperation, "integrations/gl", map[string]any{"proxy_url": wrong}, "proxy_url")
	}
	m.Ok(logical.PatchOperation, "integrations/gl", map[string]any{"proxy_url": address + "/", "signer": "fin"})
	first := m.Read("connector/gl")
	mounttest.AssertFields(t, "the connector", first, map[string]any{server: address, "oracle-financials-username": mounttest.User})
	if first[password] == mounttest.Password || first[password] == "" {
		t.Errorf("it answers with %v", first[password])
	}
	m.Ok(logical.PatchOperation, "integrations/gl", map[string]any{"password": nil})
	if again := m.Read("connector/gl"); again[password] != first[password] || again[server] != address {
		t.Error("after the password was removed it answers otherwise")
	}
	m.Ok(logical.PatchOperation, "integrations/gl", map[string]any{"proxy_url": nil})
	m.RefusedAs(usererror.NoPassword, logical.ReadOperation, "connector/gl", nil, "token/gl")
}

func TestProxyLoginSurvivesRotationsUntilItIsReplaced(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		const username, password = "oracle-financials-username", "oracle-financials-password"
		m.Ok(logical.UpdateOperation, "directories/d", m.DomainFields(nil))
		m.RefusedAs(usererror.Invalid, logical.PatchOperation, "integrations/gl", map[string]any{"rotate_proxy_password": true})
		m.Ok(logical.PatchOperation, "integrations/gl", map[string]any{
			"directory": "d", "standby_username": mounttest.StandbyUser, "standby_password": mounttest.StandbyPassword, "proxy_url": "http://localhost:1",
		})
		first := m.Read("connector/gl")
		for range 3 {
			m.Ok(logical.UpdateOperation, "rotate/gl", nil)
			m.Restart()
			mounttest.AssertFields(m.T, "after a rotation", m.Read("connector/gl"), first)
			watched := m.Ok(logical.ReadOperation, "creds/gl", map[string]any{"watch": true}).Data
			other := map[any]string{mounttest.User: mounttest.StandbyUser, mounttest.StandbyUser: mounttest.User}[watched["username"]]
			mounttest.AssertFields(m.T, "creds", watched, map[string]any{"standby_username": other})
		}
		m.Ok(logical.PatchOperation, "integrations/gl", map[string]any{"rotate_proxy_password": true})
		if next := m.Read("connector/gl"); next[username] != first[username] || next[password] == first[password] {
			m.T.Error("want the same user with another password")
		}
	})
}

func TestWatchedPassword(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		want := func(refusedVersion int, state string) {
			m.T.Helper()
			read := m.Ok(logical.ReadOperation, "creds/gl", map[string]any{"watch": true, "refused_version": refusedVersion})
			mounttest.AssertFields(m.T, "creds", read.Data, map[string]any{"password_state": state})
		}
		m.Ok(logical.UpdateOperation, "directories/d", m.DomainFields(nil))
		m.Ok(logical.PatchOperation, "integrations/gl", map[string]any{"directory": "d"})
		if _, found := m.Read("creds/gl")["password_state"]; found {
			m.T.Error("a plain read has a field that changes between rotations")
		}
		want(0, "usable")
		go m.Ok(logical.UpdateOperation, "rotate/gl", nil)
		m.Advance(1900 * time.Millisecond)
		want(0, "rotating")
		if !m.Sim.Pod().HasPassword(mounttest.User, mounttest.Password) {
			m.T.Error("the password changed before the notice was over")
		}
		m.Advance(time.Minute)
		want(1, "usable")
		want(2, "verified")
		mounttest.Must(m.T, m.Sim.Pod().SetPassword(mounttest.User, "Other-67890"))
		for range 10 {
			m.Advance(time.Minute)
			want(2, "refused")
		}
		if state, _ := m.Sim.Pod().State(mounttest.User); state.RefusedInARowMax != 1 {
			m.T.Errorf("reports caused %d failed logins", state.RefusedInARowMax)
		}
		m.Restart()
		want(0, "refused")
	})
}

func TestSignerWriteWarns(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTokenMount(t, oraclesim.Switches{})
	m.Ok(logical.PatchOperation, "integrations/gl", map[string]any{"signer": "fin"})
	for _, c := range []struct {
		users, hosts string
		warnings     int
	}{{"API_*", "localhost", 0}, {"API_*,*@*", "localhost", 1}, {"API_*", "*", 1}, {"OTHER", "localhost", 2}} {
		got := m.Ok(logical.PatchOperation, "signers/fin", map[string]any{"allowed_usernames": c.users, "allowed_server_hosts": c.hosts}).Warnings
		if len(got) != c.warnings {
			t.Errorf("%+v: %q", c, got)
		}
	}
}

func TestReportedFailuresCountTowardsTheLock(t *testing.T) {
	t.Parallel()
	for reported, want := range map[int]int{2: 2, 3: 1} {
		mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
			m.Advance(time.Minute)
			mounttest.Must(m.T, m.Sim.Pod().SetPassword(mounttest.User, "Other-67890"))
			m.Ok(logical.ReadOperation, "creds/gl", map[string]any{"watch": true, "refused_version": 1, "refused_logins": reported})
			m.Advance(7 * 24 * time.Hour)
			if got := m.Sim.Pod().FailedInARow(mounttest.User); got != want {
				m.T.Errorf("after %d reported failures the engine added %d, want %d", reported, got, want)
			}
		})
	}
}

// A reader that has tested the password for the engine has used the fourth login, so the engine must not log in.
func TestReportedTestReplacesTheCheck(t *testing.T) {
	t.Parallel()
	for result, want := range map[string]map[string]any{
		"refused":    {"state": "rejected", "severity": "critical", "held": true},
		"unanswered": {"reason": "login_unanswered", "severity": "critical", "held": true},
	} {
		mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
			m.Advance(time.Minute)
			m.Restart()
			logins := func() int { return m.CountRequests(func(r oraclesim.Request) bool { return r.User == mounttest.User }) }
			before := logins()
			report := map[string]any{"watch": true, "doubted_version": 1, "refused_logins": 4, "test_result": result}
			mounttest.AssertFields(m.T, "creds", m.Ok(logical.ReadOperation, "creds/gl", report).Data, map[string]any{"failed_logins": 1})
			for range 5 {
				mounttest.AssertFields(m.T, "a repeated report", m.Ok(logical.ReadOperation, "creds/gl", report).Data, map[string]any{"failed_logins": 2})
			}
			m.Ok(logical.PatchOperation, "integrations/gl",
				map[string]any{"paused_until": mounttest.FormatTime(time.Now().Add(time.Hour)), "pause_reason": "close"})
			m.Advance(time.Minute)
			m.CheckAndAssert("during a pause", want)
			m.Advance(7 * 24 * time.Hour)
			message := m.CheckAndAssert("after the report", want)["message"].(string)
			if logins() != before || !strings.Contains(message, "would lock the account") {
				m.T.Errorf("%s: the engine logged in %d times, and says: %s", result, logins()-before, message)
			}
			m.Ok(logical.UpdateOperation, "reconcile/gl", map[string]any{"action": "release"})
			m.Advance(time.Minute)
			delete(report, "test_result")
			mounttest.AssertFields(m.T, "creds", m.Ok(logical.ReadOperation, "creds/gl", report).Data,
				map[string]any{"password_state": "verified", "failed_logins": 0})
			m.CheckAndAssert("after the release", map[string]any{"severity": "ok"})
		})
	}
}

func TestCheckSupersedesEarlierReport(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.Ok(logical.PatchOperation, "integrations/gl",
			map[string]any{"paused_until": mounttest.FormatTime(time.Now().Add(time.Hour)), "pause_reason": "close"})
		m.Advance(10 * time.Minute)
		m.Ok(logical.UpdateOperation, "check/gl", map[string]any{"force": true})
		m.Advance(time.Minute)
		report := map[string]any{"watch": true, "refused_version": 1, "refused_logins": 4, "refused_age": 120, "test_result": "refused"}
		mounttest.AssertFields(m.T, "a report from before the check", m.Ok(logical.ReadOperation, "creds/gl", report).Data,
			map[string]any{"password_state": "verified", "failed_logins": 0})
		report = map[string]any{"watch": true, "refused_version": 1, "refused_logins": 1, "refused_age": 30}
		mounttest.AssertFields(m.T, "a later report", m.Ok(logical.ReadOperation, "creds/gl", report).Data, map[string]any{"password_state": "usable"})
	})
}

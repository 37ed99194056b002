package tokens_test

import (
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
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

	m.Patch("integrations/gl", map[string]any{"proxy_url": address + "/", "signer": "fin"})
	first := m.Read("connector/gl")
	mounttest.AssertFields(t, "the connector", first, map[string]any{server: address, "oracle-financials-username": mounttest.User})
	if first[password] == mounttest.Password || first[password] == "" {
		t.Errorf("it answers with %v", first[password])
	}

	m.Patch("integrations/gl", map[string]any{"password": nil, "replace_user": true})
	if again := m.Read("connector/gl"); again[password] != first[password] || again[server] != address {
		t.Error("after the password was removed it answers otherwise")
	}

	m.Patch("integrations/gl", map[string]any{"proxy_url": nil})
	m.RefusedAs(usererror.NoPassword, logical.ReadOperation, "connector/gl", nil, "token/gl")
}

func TestProxyLoginSurvivesRotationsUntilItIsReplaced(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		const username, password = "oracle-financials-username", "oracle-financials-password"
		m.Put("directories/d", m.DomainFields(nil))
		m.RefusedAs(usererror.Invalid, logical.PatchOperation, "integrations/gl", map[string]any{"rotate_proxy_password": true})

		m.Patch("integrations/gl", map[string]any{
			"directory": "d", "standby_username": mounttest.StandbyUser, "standby_password": mounttest.StandbyPassword, "proxy_url": "http://localhost:1",
		})

		first := m.Read("connector/gl")
		for range 3 {
			m.Put("rotate/gl", map[string]any{"force": true})
			m.Restart()
			mounttest.AssertFields(m.T, "after a rotation", m.Read("connector/gl"), first)
			watched := m.ReadWith("creds/gl", map[string]any{"watch": true})
			other := map[any]string{mounttest.User: mounttest.StandbyUser, mounttest.StandbyUser: mounttest.User}[watched["username"]]
			mounttest.AssertFields(m.T, "creds", watched, map[string]any{"standby_username": other})
		}

		m.Patch("integrations/gl", map[string]any{"rotate_proxy_password": true})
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

		m.Put("directories/d", m.DomainFields(nil))
		m.Patch("integrations/gl", map[string]any{"directory": "d"})
		if _, found := m.Read("creds/gl")["password_state"]; found {
			m.T.Error("a plain read has a field that changes between rotations")
		}
		want(0, "usable")

		go m.Put("rotate/gl", nil)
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
	m.Patch("integrations/gl", map[string]any{"signer": "fin"})

	for _, c := range []struct {
		users, hosts string
		warnings     int
	}{{"API_*", "localhost", 0}, {"API_*,*@*", "localhost", 1}, {"API_*", "*", 1}, {"OTHER", "localhost", 2}} {
		got := m.Patch("signers/fin", map[string]any{"allowed_usernames": c.users, "allowed_server_hosts": c.hosts, "force": true}).Warnings
		if len(got) != c.warnings {
			t.Errorf("%+v: %q", c, got)
		}
	}
}

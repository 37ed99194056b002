package rotation_test

import (
	"maps"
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

// An operator who reuses the name of another team's integration learns whose it is, before its password is lost.
func TestReplacingUserNeedsConfirmation(t *testing.T) {
	t.Parallel()
	const second = "API_AP"
	another := map[string]any{"username": second}
	for name, test := range map[string]struct {
		operation logical.Operation
		sent      map[string]any
		refused   bool
	}{
		"another user":                     {logical.UpdateOperation, another, true},
		"another user, by a patch":         {logical.PatchOperation, map[string]any{"username": second, "password": mounttest.Password}, true},
		"another user, unverified":         {logical.UpdateOperation, mounttest.Merge(map[string]any{"verify_connection": false}, another), true},
		"another user, not confirmed":      {logical.UpdateOperation, mounttest.Merge(map[string]any{"replace_user": false}, another), true},
		"another user, by its version":     {logical.UpdateOperation, mounttest.Merge(map[string]any{"cas": 1}, another), true},
		"another user, confirmed":          {logical.UpdateOperation, mounttest.Merge(map[string]any{"replace_user": true}, another), false},
		"the same user, all fields again":  {logical.UpdateOperation, nil, false},
		"the same user in another case":    {logical.UpdateOperation, map[string]any{"username": strings.ToLower(mounttest.User)}, false},
		"the same user, only some of them": {logical.PatchOperation, map[string]any{"username": mounttest.User, "timeout": 9}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := mounttest.NewMount(t, oraclesim.User{Name: mounttest.User, Password: mounttest.Password},
				oraclesim.User{Name: second, Password: mounttest.Password})
			m.Write()
			m.Sim.Pod().ResetLogs()
			sent := test.sent
			if test.operation == logical.UpdateOperation {
				sent = m.Fields(sent)
			}

			if !test.refused {
				m.Ok(test.operation, "integrations/gl", sent)
				return
			}

			m.RefusedAs(usererror.ReplacesUser, test.operation, "integrations/gl", sent, mounttest.User, "replace_user=true")
			if got := m.Read("creds/gl"); got["username"] != mounttest.User || len(m.Sim.Pod().Requests()) != 0 {
				t.Errorf("creds has %v after %d requests", got["username"], len(m.Sim.Pod().Requests()))
			}
		})
	}
}

// The same holds for a standby and for a directory's user, whose passwords may be known only to the engine.
func TestReplacingStandbyOrDirectoryUserNeedsConfirmation(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	for _, name := range []string{"API_B", "API_C"} {
		mounttest.Must(t, m.Sim.Pod().AddUser(oraclesim.User{Name: name, Password: mounttest.Password}))
	}

	mounttest.Must(t, m.Sim.Pod().AddUser(oraclesim.User{Name: "ADMIN_2", Password: mounttest.AdminSecret, IdentityAdmin: true}))
	m.Put("directories/fusion", m.FusionFields(nil))
	m.Write(map[string]any{"directory": "fusion", "standby_username": "API_B", "standby_password": mounttest.Password})
	m.Sim.Pod().ResetLogs()

	for path, step := range map[string]struct {
		sent map[string]any
		says string
	}{
		"integrations/gl":    {map[string]any{"standby_username": "API_C", "standby_password": mounttest.Password, "cas": 1}, "API_B"},
		"directories/fusion": {m.FusionFields(map[string]any{"username": "ADMIN_2"}), mounttest.AdminUser},
	} {
		m.RefusedAs(usererror.ReplacesUser, logical.UpdateOperation, path, step.sent, step.says, "replace_user=true")
	}

	if n := len(m.Sim.Pod().Requests()); n != 0 {
		t.Errorf("%d requests were made", n)
	}

	m.Put("directories/fusion", m.FusionFields(map[string]any{"username": "ADMIN_2", "replace_user": true}))
	m.Patch("integrations/gl", map[string]any{"standby_username": "API_C", "standby_password": mounttest.Password, "replace_user": true})
	m.Patch("integrations/gl", map[string]any{"standby_username": nil, "standby_password": nil})
}

// After a pair is rotated, the username of the first write is the standby. Sending those fields again is refused with that reason.
func TestOriginalFieldsOfRotatedPairAreRefused(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	mounttest.Must(t, m.Sim.Pod().AddUser(oraclesim.User{Name: "API_B", Password: mounttest.Password}))
	m.Put("directories/fusion", m.FusionFields(nil))
	pair := map[string]any{"directory": "fusion", "standby_username": "API_B", "standby_password": mounttest.Password}
	m.Write(pair)
	m.Put("rotate/gl", nil)
	if got := m.Read("creds/gl")["username"]; got != "API_B" {
		t.Fatalf("after the rotation creds has %v", got)
	}

	m.Sim.Pod().ResetLogs()
	m.RefusedAs(usererror.ReplacesUser, logical.UpdateOperation, "integrations/gl", m.Fields(pair, fields{"cas": 2}), "standby", "replace_user=true")
	if n := len(m.Sim.Pod().Requests()); n != 0 {
		t.Errorf("%d requests were made", n)
	}
}

// wantConfirmationNeeded asserts that a patch of gl changes and sends nothing without replace_user, even with cas, and succeeds with it.
func wantConfirmationNeeded(m *mounttest.Mount, sent fields, names ...string) {
	m.T.Helper()
	stored := m.Stored()
	m.Sim.Pod().ResetLogs()

	for _, more := range []fields{nil, {"dry_run": true}, {"cas": m.Read("integrations/gl")["credential_version"]}} {
		m.RefusedAs(usererror.ReplacesUser, patch, "integrations/gl", mounttest.Merge(maps.Clone(sent), more), append(names, "replace_user=true")...)
	}
	if !maps.Equal(stored, m.Stored()) {
		m.T.Error("a refused write changed the storage")
	}
	if n := len(m.Sim.Pod().Requests()); n != 0 {
		m.T.Errorf("refused writes sent %d requests, want none", n)
	}

	m.Patch("integrations/gl", mounttest.Merge(maps.Clone(sent), fields{"replace_user": true}))
}

func TestAnotherPodUserOrClientNeedsConfirmation(t *testing.T) {
	t.Parallel()
	const other = "API_OTHER"
	for kind, login := range map[string]func(*mounttest.Mount, string) fields{
		"password": func(m *mounttest.Mount, user string) fields { return m.Fields(fields{"username": user}) },
		"signer": func(m *mounttest.Mount, user string) fields {
			return fields{"server_url": m.Sim.URL(), "username": user, "signer": "fin"}
		},
		"client secret": func(m *mounttest.Mount, user string) fields { return m.OAuthFields(fields{"client_id": user}) },
	} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			m := mounttest.NewDomainMount(t, oraclesim.Switches{})
			alias := mounttest.Alias(m.Sim.URL())
			m.Put("signers/fin", m.SignerFields(fields{"allowed_server_hosts": "localhost," + strings.TrimPrefix(alias, "https://")}))
			unverified := fields{"verify_connection": false}
			m.Put("integrations/gl", mounttest.Merge(login(m, mounttest.User), unverified))

			replacing := mounttest.Merge(login(m, other), unverified)
			wantConfirmationNeeded(m, replacing, mounttest.User)
			wantConfirmationNeeded(m, mounttest.Merge(replacing, fields{"server_url": alias}), other, "server_url")
		})
	}
}

func TestAnotherSpellingOfTheAddressNeedsNoConfirmation(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()

	host := strings.TrimPrefix(m.Sim.URL(), "https://")
	for _, url := range []string{strings.ToUpper(m.Sim.URL()), host, m.Sim.URL() + "/", m.Sim.URL() + "/fscmRestApi/resources/latest/ledgersLOV"} {
		m.Write(fields{"server_url": url})
	}
}

func TestRemovingANeededPasswordNeedsConfirmation(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		reads []string
		wait  bool // 35 days pass after the reads
	}{
		"nothing is read":           {},
		"only the password is read": {reads: []string{"creds/gl"}},
		"both are read":             {reads: []string{"creds/gl", "token/gl"}},
		"tokens were read long ago": {reads: []string{"token/gl"}, wait: true},
		"one token was read":        {reads: []string{"token/gl"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				m := mounttest.NewTokenMount(t, oraclesim.Switches{})
				m.Patch("integrations/gl", fields{"signer": "fin"})
				for _, path := range test.reads {
					m.Read(path)
				}
				if test.wait {
					time.Sleep(account.UsageWindow)
				}

				wantConfirmationNeeded(m, fields{"password": nil}, "retire/gl")

				m.RefusedAs(usererror.NoPassword, read, "creds/gl", nil)
			})
		})
	}
}

func TestDroppingAGeneratedPasswordNeedsConfirmation(t *testing.T) {
	t.Parallel()
	for name, sent := range map[string]func(*mounttest.Mount) fields{
		"the pair ends": func(*mounttest.Mount) fields { return fields{"standby_username": ""} },
		"another CA, without a login": func(m *mounttest.Mount) fields {
			ca := strings.Repeat(string(m.Sim.CACertPEM()), 2)
			return fields{"ca_cert": ca, "password": "Mistyped-1", "standby_password": "Mistyped-2", "verify_connection": false}
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				m := mounttest.NewRotatingMount(t, mounttest.AsPair, oraclesim.Switches{})
				m.Patch("integrations/gl", mounttest.Merge(sent(m), fields{"dry_run": true})) // people chose both passwords
				m.Put("rotate/gl", nil)
				m.Put("rotate/gl", nil)

				wantConfirmationNeeded(m, sent(m))
			})
		})
	}
}

func TestConfirmationBringsNoReplacedPasswordBack(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := mounttest.NewRotatingMount(t, mounttest.ThroughDomain, oraclesim.Switches{})
		m.Rotate()

		for _, verify := range []bool{true, false} {
			m.RefusedAsReplaced("integrations/gl", m.Fields(fields{"replace_user": true, "verify_connection": verify}))
		}
	})
}

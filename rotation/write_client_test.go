package rotation_test

import (
	"fmt"
	"maps"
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

const secondSecret = "idcscs-second-2c3d"

// withOAuthClient runs body in fake time, on a mount with the integration gl. Oracle has a client, which Vault does not know yet, and
// counts its refused tokens towards a lock. Only the test starts checks.
func withOAuthClient(t *testing.T, body func(*mounttest.Mount)) {
	t.Helper()
	mounttest.InFakeTime(t, oraclesim.Switches{BearerRefusalsCount: true}, func(m *mounttest.Mount) {
		m.Put("config", fields{"disable_automated_sweep": true})
		m.AddOAuthClient(mounttest.OAuthID, mounttest.OAuthSecret)
		body(m)
	})
}

// withClientSecret is like withOAuthClient, but the integration ap holds the client's secret.
func withClientSecret(t *testing.T, body func(*mounttest.Mount)) {
	t.Helper()
	withOAuthClient(t, func(m *mounttest.Mount) {
		m.Put("integrations/ap", m.OAuthFields(nil))
		body(m)
	})
}

func regenerate(m *mounttest.Mount, secret string) {
	mounttest.Must(m.T, m.Sim.Pod().Domain.SetApplicationSecret(mounttest.OAuthID, secret))
}

func endGrant(m *mounttest.Mount, ended bool) {
	switches := m.Sim.Pod().Switches()
	switches.ClientCredentialsEnded = ended
	mounttest.Must(m.T, m.Sim.Pod().SetSwitches(switches))
}

func assertOracleAccepts(m *mounttest.Mount, paths ...string) {
	m.T.Helper()
	for _, path := range paths {
		if !m.OracleAccepts(m.Read(path)) {
			m.T.Errorf("an application that reads %s cannot log in", path)
		}
	}
}

func TestClientSecretServesConnectorsAndPrograms(t *testing.T) {
	t.Parallel()
	withOAuthClient(t, func(m *mounttest.Mount) {
		m.Put("integrations/ap", m.OAuthFields(fields{"client_secret": " " + mounttest.OAuthSecret + "\r\n"}))
		m.Restart()

		assertOracleAccepts(m, "creds/ap", "token/ap")
		mounttest.AssertFields(t, "creds", m.Read("creds/ap"), fields{
			"client_secret": mounttest.OAuthSecret, "token_url": m.Sim.DomainURL() + "/oauth2/v1/token", "username": nil, "password": nil,
		})
		mounttest.AssertFields(t, "status", m.Read("status/ap"), fields{"state": "ok", "access": "token", "client_id": mounttest.OAuthID})
		if listed := m.Listed("creds/"); !strings.Contains(listed, "ap") {
			t.Errorf("creds/ lists %s, want ap", listed)
		}
		if logins := m.Sim.Pod().Logins(mounttest.OAuthID); len(logins) > 0 {
			t.Errorf("the pod got a password for the client: %v", logins)
		}
	})
}

func TestReadsOfClientSecretAreCounted(t *testing.T) {
	t.Parallel()
	withOAuthClient(t, func(m *mounttest.Mount) {
		m.Patch("integrations/gl", m.OAuthFields(fields{"password": nil, "replace_user": true}))
		for _, entity := range []string{"erp", "erp", "tax"} {
			m.As(logical.Request{EntityID: entity}, logical.ReadOperation, "creds/gl", nil)
		}
		lastRead := mounttest.FormatTime(time.Now())

		// These return no secret.
		m.Advance(time.Minute)
		m.Read("token/gl")
		m.Refused(http.StatusBadRequest, logical.ReadOperation, "creds/gl", fields{"watch": true})
		m.Refused(http.StatusBadRequest, logical.ReadOperation, "connector/gl", nil)

		mounttest.AssertFields(t, "usage", m.Read("status/gl")["usage"].(fields), fields{
			"reads_24h": 3, "readers_24h": 2, "last_read_time": lastRead, "password_readers": nil, "password_last_read_time": nil,
		})

		// A later password counts as unread.
		m.AddSigner(nil)
		m.Patch("integrations/gl", fields{
			"client_secret": nil, "username": mounttest.User, "password": mounttest.Password, "replace_user": true, "signer": "fin",
		})
		mounttest.AssertFields(t, "with a password", m.Read("status/gl"), fields{"password_unused": true})
	})
}

func TestRefusedClientSecretStoresNothing(t *testing.T) {
	t.Parallel()
	const id = mounttest.OAuthID
	for name, c := range map[string]struct {
		arrange func(*oraclesim.Pod) error
		sent    fields
		code    usererror.Code
		names   string
	}{
		"wrong secret":   {sent: fields{"client_secret": "wrong"}, code: usererror.TokenDenied, names: "refused the client"},
		"unknown client": {sent: fields{"client_id": "other"}, code: usererror.TokenDenied, names: "refused the client"},
		"wrong scope":    {sent: fields{"scope": "other"}, code: usererror.TokenDenied, names: "refused the scope"},
		"no scope":       {sent: fields{"scope": ""}, code: usererror.Invalid, names: "lacks scope"},
		"plain HTTP":     {sent: fields{"token_url": "http://localhost"}, code: usererror.Invalid, names: "token_url"},
		"another user":   {sent: fields{"username": "OTHER"}, code: usererror.Invalid, names: "omit username"},
		"and a password": {sent: fields{"password": mounttest.Password}, code: usererror.Invalid, names: "Omit password"},
		"future date":    {sent: fields{"client_secret_set_time": "2099-01-01"}, code: usererror.Invalid, names: "client_secret_set_time"},
		"inactive application": {
			arrange: func(p *oraclesim.Pod) error { return p.Domain.SetApplicationActive(id, false) },
			code:    usererror.TokenDenied, names: "refused the client",
		},
		"silent domain": {
			arrange: func(p *oraclesim.Pod) error { return p.SetDomainDown(true) },
			code:    usererror.Unreachable, names: "identity domain",
		},
		"missing user": {
			arrange: func(p *oraclesim.Pod) error { return p.RemoveUser(id) },
			code:    usererror.TokenRefused, names: "Create an active Fusion user",
		},
		"missing role": {
			arrange: func(p *oraclesim.Pod) error {
				return p.SetPrivilege(id, oraclesim.GeneralLedger, oraclesim.AccessDenied)
			},
			code: usererror.NoPrivilege, names: "GL",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			withOAuthClient(t, func(m *mounttest.Mount) {
				if c.arrange != nil {
					mounttest.Must(t, c.arrange(m.Sim.Pod()))
				}

				before := m.StoredWithoutLedgers()
				m.RefusedAs(c.code, write, "integrations/ap", m.OAuthFields(c.sent), c.names)
				if !maps.Equal(before, m.StoredWithoutLedgers()) {
					t.Error("the refused write changed the storage")
				}
			})
		})
	}
}

func TestStoredClientSecretGoesOnlyWhereItWasMeantFor(t *testing.T) {
	t.Parallel()
	withClientSecret(t, func(m *mounttest.Mount) {
		requests := m.CountRequests(func(oraclesim.Request) bool { return true })
		for field, value := range map[string]string{
			"server_url": mounttest.Alias(m.Sim.URL()),
			"token_url":  mounttest.Alias(m.Sim.DomainURL()),
			"client_id":  "other",
			"scope":      "other",
			"ca_cert":    "",
		} {
			m.RefusedAs(usererror.SecretRequired, logical.PatchOperation, "integrations/ap", fields{field: value, "replace_user": true})
		}
		m.RefusedAs(usererror.Invalid, write, "integrations/ap", m.OAuthFields(fields{"token_url": m.Sim.URL()}), "not the pod's")

		m.Put("config", fields{"allowed_hosts": "localhost"})
		elsewhere := m.OAuthFields(fields{"token_url": mounttest.Alias(m.Sim.DomainURL())})
		m.RefusedAs(usererror.HostNotAllowed, write, "integrations/ap", elsewhere, "token_url")

		m.Patch("integrations/ap", fields{"client_secret": secondSecret, "dry_run": true})
		if sent := m.CountRequests(func(oraclesim.Request) bool { return true }) - requests; sent > 0 {
			t.Errorf("Oracle got %d requests", sent)
		}
	})
}

func TestNoResultVouchesForAnotherClientSecret(t *testing.T) {
	t.Parallel()
	withClientSecret(t, func(m *mounttest.Mount) {
		m.Read("token/ap")
		m.RefusedAs(usererror.TokenDenied, logical.PatchOperation, "integrations/ap", fields{"client_secret": "wrong"})
		assertOracleAccepts(m, "creds/ap", "token/ap")

		m.Patch("integrations/ap", fields{"client_secret": "wrong", "verify_connection": false})
		mounttest.AssertFields(t, "stored", m.Read("status/ap"), fields{"state": "unchecked", "credential_version": 2})
		m.Refused(http.StatusBadGateway, logical.ReadOperation, "token/ap", nil)
		mounttest.AssertFields(t, "checked", m.Put("check/ap", nil).Data, fields{"state": "rejected", "reason": "token_denied"})
	})
}

// A playbook that runs again must not replace the valid secret with the one that it has stored before.
func TestEarlierClientSecretIsStoredOnlyIfItWorks(t *testing.T) {
	t.Parallel()
	withClientSecret(t, func(m *mounttest.Mount) {
		regenerate(m, secondSecret)
		m.Patch("integrations/ap", fields{"client_secret": secondSecret})

		playbook := m.OAuthFields(fields{"verify_connection": false})
		m.RefusedAs(usererror.TokenDenied, write, "integrations/ap", playbook, "earlier client secret")
		assertOracleAccepts(m, "creds/ap")

		regenerate(m, mounttest.OAuthSecret)
		m.Put("integrations/ap", playbook)
		assertOracleAccepts(m, "creds/ap")
	})
}

func TestEarlierClientSecretIsKnownAfterItsAuditEvent(t *testing.T) {
	t.Parallel()
	withClientSecret(t, func(m *mounttest.Mount) {
		regenerate(m, secondSecret)
		m.Patch("integrations/ap", fields{"client_secret": secondSecret})

		m.Stop() // idle days are slow
		time.Sleep(410 * account.Day)
		m.Restart()
		time.Sleep(2 * time.Hour) // the audit record is pruned

		m.RefusedAs(usererror.TokenDenied, write, "integrations/ap", m.OAuthFields(fields{"verify_connection": false}))
		assertOracleAccepts(m, "creds/ap")
	})
}

func TestRepeatedWriteVerifiesOnlyDeniedClientSecret(t *testing.T) {
	t.Parallel()
	withClientSecret(t, func(m *mounttest.Mount) {
		domain := m.Sim.Pod().Domain
		mounttest.Must(t, domain.SetApplicationActive(mounttest.OAuthID, false))
		m.Put("integrations/ap", m.OAuthFields(nil))

		m.Advance(time.Hour)
		mounttest.AssertFields(t, "inactive", m.Put("check/ap", nil).Data, fields{"reason": "token_denied"})
		m.RefusedAs(usererror.TokenDenied, write, "integrations/ap", m.OAuthFields(nil))

		mounttest.Must(t, domain.SetApplicationActive(mounttest.OAuthID, true))
		m.Put("integrations/ap", m.OAuthFields(nil))
		mounttest.AssertFields(t, "active", m.Read("status/ap"), fields{"state": "ok", "credential_version": 1})
	})
}

func TestWritesBeforeClientHasUserHoldNothing(t *testing.T) {
	t.Parallel()
	withOAuthClient(t, func(m *mounttest.Mount) {
		mounttest.Must(t, m.Sim.Pod().RemoveUser(mounttest.OAuthID))
		for range 6 {
			m.RefusedAs(usererror.TokenRefused, write, "integrations/ap", m.OAuthFields(nil))
		}

		m.Put("integrations/ap", m.OAuthFields(fields{"verify_connection": false}))
		mounttest.Must(t, m.Sim.Pod().AddUser(oraclesim.User{Name: mounttest.OAuthID, Password: mounttest.Password}))
		m.Advance(account.Day)
		m.Sweep()
		mounttest.AssertFields(t, "swept", m.Read("status/ap"), fields{"state": "ok"})
	})
}

func TestEngineStopsAfterFourRefusedTokensOfClient(t *testing.T) {
	t.Parallel()
	withClientSecret(t, func(m *mounttest.Mount) {
		endGrant(m, true)
		m.Put("config", fields{"disable_automated_sweep": false})
		m.Advance(5 * account.Day)
		if refused := m.Sim.Pod().FailedInARow(mounttest.OAuthID); refused != 4 {
			t.Errorf("the pod refused %d tokens, want 4", refused)
		}

		endGrant(m, false)
		released := m.Put("reconcile/ap", fields{"action": "release"}).Data
		mounttest.AssertFields(t, "released", released, fields{"state": "ok"})
	})
}

func TestStatusShowsRefusalsThatHaveStoppedChecks(t *testing.T) {
	t.Parallel()
	stories := map[string]func(*mounttest.Mount){
		"writes are refused before a check is": func(m *mounttest.Mount) {
			for range 4 {
				m.RefusedAs(usererror.TokenRefused, logical.PatchOperation, "integrations/ap", fields{"modules": "GL,AP"})
			}
		},
		"a secret is stored unverified": func(m *mounttest.Mount) {
			m.Advance(5 * account.Day)
			m.Patch("integrations/ap", fields{"client_secret": secondSecret, "verify_connection": false})
			regenerate(m, secondSecret)
		},
		"the release of an unverified secret gets no answer": func(m *mounttest.Mount) {
			m.Advance(5 * account.Day)
			regenerate(m, secondSecret)
			m.Patch("integrations/ap", fields{"client_secret": secondSecret, "verify_connection": false})
			mounttest.Must(m.T, m.Sim.Pod().SetDown(true))
			m.Put("reconcile/ap", fields{"action": "release"})
			mounttest.Must(m.T, m.Sim.Pod().SetDown(false))
		},
	}

	for name, play := range stories {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			withClientSecret(t, func(m *mounttest.Mount) {
				m.Put("config", fields{"disable_automated_sweep": false})
				endGrant(m, true)
				play(m)
				m.Advance(2 * account.Day)
				mounttest.AssertFields(t, "held", m.Read("status/ap"), fields{"state": "rejected", "reason": "token_refused"})

				endGrant(m, false)
				released := m.Put("reconcile/ap", fields{"action": "release"}).Data
				mounttest.AssertFields(t, "released", released, fields{"state": "ok"})
			})
		})
	}
}

func TestOutageAfterDenialHidesNoRefusedToken(t *testing.T) {
	t.Parallel()
	withClientSecret(t, func(m *mounttest.Mount) {
		check := func(reason string) {
			t.Helper()
			m.Advance(time.Minute)
			mounttest.AssertFields(t, "checked", m.Put("check/ap", nil).Data, fields{"reason": reason})
		}
		endGrant(m, true)
		check("token_refused")

		mounttest.Must(t, m.Sim.Pod().Domain.SetApplicationActive(mounttest.OAuthID, false))
		check("token_denied")

		mounttest.Must(t, m.Sim.Pod().Domain.SetApplicationActive(mounttest.OAuthID, true))
		mounttest.Must(t, m.Sim.Pod().SetDown(true))
		check("token_refused")
	})
}

func TestPauseDuringDomainOutageAsksForCheck(t *testing.T) {
	t.Parallel()
	withClientSecret(t, func(m *mounttest.Mount) {
		m.Put("config", fields{"disable_automated_sweep": false})
		mounttest.Must(t, m.Sim.Pod().SetDomainDown(true))
		m.Advance(2 * account.Day)
		m.Patch("integrations/ap", fields{"paused_until": mounttest.FormatTime(time.Now().Add(account.Day)), "pause_reason": "update"})

		status := m.Read("status/ap")
		mounttest.AssertFields(t, "paused", status, fields{"severity": "critical", "reason": "domain_unreachable"})
		if advice := mounttest.AdviceOf(status); !strings.Contains(advice, "paused") {
			t.Errorf("got %q, want that checks are paused", advice)
		}

		mounttest.Must(t, m.Sim.Pod().SetDomainDown(false))
		m.Advance(time.Minute)
		mounttest.AssertFields(t, "checked", m.Put("check/ap", nil).Data, fields{"state": "paused"})
	})
}

func TestLostRoleDoesNotKeepOutRegeneratedSecret(t *testing.T) {
	t.Parallel()
	withClientSecret(t, func(m *mounttest.Mount) {
		m.Patch("integrations/ap", fields{"modules": "GL,AP"})
		mounttest.Must(t, m.Sim.Pod().SetPrivilege(mounttest.OAuthID, oraclesim.Payables, oraclesim.AccessDenied))
		regenerate(m, secondSecret)

		m.Patch("integrations/ap", fields{"client_secret": secondSecret})
		assertOracleAccepts(m, "creds/ap")
		mounttest.AssertFields(t, "stored", m.Read("status/ap"), fields{"state": "limited"})
	})
}

func TestMovesBetweenPasswordSecretAndSigner(t *testing.T) {
	t.Parallel()
	withOAuthClient(t, func(m *mounttest.Mount) {
		m.AddSigner(nil)
		m.Patch("integrations/gl", fields{"proxy_url": "http://127.0.0.1:9721"})
		connector := m.Read("connector/gl")
		move := func(sent fields, paths ...string) string {
			t.Helper()
			warnings := m.Patch("integrations/gl", sent).Warnings
			assertOracleAccepts(m, paths...)
			for _, field := range []string{"oracle-financials-username", "oracle-financials-password"} {
				if m.Read("connector/gl")[field] != connector[field] {
					t.Errorf("the move %v changed the connector's %s", sent, field)
				}
			}
			return fmt.Sprint(warnings)
		}

		toSecret := m.OAuthFields(fields{"password": nil, "replace_user": true})
		m.RefusedAs(usererror.Invalid, logical.PatchOperation, "integrations/gl", m.OAuthFields(nil), "password=null replace_user=true")
		unverified := mounttest.Merge(maps.Clone(toSecret), fields{"verify_connection": false})
		m.RefusedAs(usererror.PasswordNeeded, logical.PatchOperation, "integrations/gl", unverified)
		move(toSecret, "creds/gl", "token/gl")

		m.RefusedAs(usererror.Invalid, logical.PatchOperation, "integrations/gl", fields{"signer": "fin"}, "client_secret=null")
		m.RefusedAs(usererror.PasswordNeeded, logical.PatchOperation, "integrations/gl", fields{"client_secret": nil})
		if warnings := move(fields{"signer": "fin", "client_secret": nil}, "token/gl"); !strings.Contains(warnings, "copies still work") {
			t.Errorf("got the warnings %s, want one about the secret's copies", warnings)
		}

		move(m.OAuthFields(fields{"signer": nil}), "creds/gl", "token/gl")
		move(fields{"client_secret": nil, "username": mounttest.User, "password": mounttest.Password, "replace_user": true}, "creds/gl")
	})
}

func TestPathsForPasswordsSayWhatClientSecretNeeds(t *testing.T) {
	t.Parallel()
	withClientSecret(t, func(m *mounttest.Mount) {
		m.RefusedAs(usererror.NoPassword, write, "rotate/ap", nil, "client_secret=@FILE")
		m.RefusedAs(usererror.NoPassword, write, "reconcile/ap", fields{"action": "adopt", "password": secondSecret}, "client_secret=@FILE")
		m.RefusedAs(usererror.NoPassword, logical.ReadOperation, "connector/ap", nil, "creds/ap")
		if warnings := fmt.Sprint(m.Put("retire/ap", nil).Warnings); !strings.Contains(warnings, "client_secret=null") {
			t.Errorf("retire/ warns %s, want the move to a signer", warnings)
		}
		assertOracleAccepts(m, "creds/ap")
	})
}

func TestClientSecretKeepsItsAge(t *testing.T) {
	t.Parallel()
	withOAuthClient(t, func(m *mounttest.Mount) {
		m.Put("policies/default", fields{"client_secret_max_age": "365d"})
		generated := mounttest.FormatTime(time.Now().Add(-360 * account.Day))
		old := fields{"state": "ok", "reason": "client_secret_old", "client_secret_set_time": generated}

		m.Put("integrations/ap", m.OAuthFields(fields{"client_secret_set_time": generated}))
		mounttest.AssertFields(t, "dated", m.Read("status/ap"), old)

		m.Delete("integrations/ap")
		m.Put("integrations/ap", m.OAuthFields(nil))
		mounttest.AssertFields(t, "stored again", m.Read("status/ap"), old)

		// A playbook has the new secret, but still the old date.
		m.Advance(time.Hour)
		regenerate(m, secondSecret)
		m.Put("integrations/ap", m.OAuthFields(fields{"client_secret": secondSecret, "client_secret_set_time": generated}))
		mounttest.AssertFields(t, "regenerated", m.Read("status/ap"), fields{"severity": "ok", "client_secret_set_time": mounttest.FormatTime(time.Now())})
	})
}

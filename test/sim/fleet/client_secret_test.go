package fleet_test

import (
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// withAuditedSecret is like withAuditedMount, but the only integration is ap, which has a new client secret.
func withAuditedSecret(t *testing.T, body func(m *mounttest.Mount)) {
	t.Helper()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.Put("config", fields{"disable_automated_sweep": true, "password_end_date": ""})
		m.Delete("integrations/gl")
		m.Advance(time.Minute)
		m.AddOAuthClient(mounttest.OAuthID, mounttest.OAuthSecret)
		m.Put("integrations/ap", m.OAuthFields(fields{"client_secret_set_time": ago(time.Second)}))
		body(m)
	})
}

// regenerate gives the client a new secret, and stores it.
func regenerate(m *mounttest.Mount, secret string, more fields) {
	m.T.Helper()
	mounttest.Must(m.T, m.Sim.Pod().Domain.SetApplicationSecret(mounttest.OAuthID, secret))
	m.Patch("integrations/ap", mounttest.Merge(fields{"client_secret": secret, "client_secret_set_time": ago(0)}, more))
}

func TestAuditOfClientSecret(t *testing.T) {
	t.Parallel()
	limited := fields{"client_secret_max_age": "15d"}
	for name, c := range map[string]struct {
		policy fields
		later  func(*mounttest.Mount) // after 10 of the 20 days
		want   string
	}{
		"no limit":            {fields{}, func(*mounttest.Mount) {}, "no_limit 20"},
		"a rotation schedule": {fields{"rotation_period": "5d"}, func(*mounttest.Mount) {}, "no_limit 20"},
		"too old":             {limited, func(*mounttest.Mount) {}, "password_too_old 20"},
		"limit lifted too late": {
			fields{"client_secret_max_age": "5d"},
			func(m *mounttest.Mount) { m.Put("policies/default", fields{"client_secret_max_age": 0}) },
			"password_too_old 20",
		},
		"regenerated": {limited, func(m *mounttest.Mount) { regenerate(m, "idcscs-second", nil) }, "within_policy 10"},
		"never worked": {
			limited,
			func(m *mounttest.Mount) { regenerate(m, "idcscs-second", fields{"verify_connection": false}) },
			"password_unverified 10",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			withAuditedSecret(t, func(m *mounttest.Mount) {
				m.Put("policies/default", c.policy)
				from := time.Now().Add(time.Minute)

				m.Advance(10 * day)
				c.later(m)
				m.Advance(10 * day)
				wantVerdicts(m, from, open, mounttest.OAuthID+" "+c.want)
			})
		})
	}
}

func TestOnlyNewWorkingSecretCompletesInvalidation(t *testing.T) {
	t.Parallel()
	withAuditedSecret(t, func(m *mounttest.Mount) {
		m.Advance(time.Hour)
		leak := fields{"before": ago(0)}
		want := func(result string) {
			t.Helper()
			wantResets(m, "retire/ap/invalidate", leak, map[string]string{mounttest.OAuthID: result})
		}
		m.Advance(time.Minute)
		want("skipped false")

		// Neither a new date nor a new entry makes the secret a new one.
		m.Delete("integrations/ap")
		m.Put("integrations/ap", m.OAuthFields(fields{"client_secret_set_time": ago(0)}))
		want("skipped false")

		regenerate(m, "idcscs-second", fields{"verify_connection": false})
		want("skipped false")
		m.Put("check/ap", nil)
		want("already_invalidated true")

		// The secret's copies still work after it has left Vault.
		m.Patch("integrations/ap", fields{"client_secret": nil, "username": mounttest.User, "password": mounttest.Password, "replace_user": true})
		want("skipped false")
		m.Patch("integrations/ap", fields{"forget_former_users": mounttest.OAuthID})
		wantResets(m, "retire/ap/invalidate", leak, map[string]string{})
	})
}

func TestSecretDatedBeforeLeakCompletesNoInvalidation(t *testing.T) {
	t.Parallel()
	at := func(day, hour, minute, second int) time.Time {
		return time.Date(2026, time.November, day, hour, minute, second, 0, time.UTC)
	}
	const leaked, isNew = "skipped false", "already_invalidated true"

	for name, tt := range map[string]struct {
		stated string
		leak   time.Time
		want   string
	}{
		"200 days earlier":                {"2026-05-01", at(20, 14, 0, 30), leaked},
		"ten hours earlier":               {"2026-11-20T04:00:00Z", at(20, 14, 0, 30), leaked},
		"in the minute before":            {"2026-11-20T13:59:59Z", at(20, 14, 0, 0), leaked},
		"in the same minute":              {"2026-11-20T14:00:00Z", at(20, 14, 0, 30), isNew},
		"on the same day":                 {"2026-11-20", at(20, 14, 0, 30), isNew},
		"on a day that lasts in the west": {"2026-11-19", at(20, 11, 59, 59), isNew},
		"on a day that has ended":         {"2026-11-19", at(20, 12, 0, 0), leaked},
		"at midnight in another zone":     {"2026-11-20T00:00:00+01:00", at(20, 9, 0, 0), leaked},
		"without a date":                  {"", at(20, 14, 0, 30), isNew},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
				m.AddOAuthClient(mounttest.OAuthID, mounttest.OAuthSecret)
				m.Put("integrations/ap", m.OAuthFields(fields{"client_secret_set_time": tt.stated}))
				leak := fields{"before": mounttest.FormatTime(tt.leak)}

				answer := wantResets(m, "retire/ap/invalidate", leak, map[string]string{mounttest.OAuthID: tt.want})
				if tt.want == isNew {
					return
				}

				// The last command corrects a wrong date, also after the audit has stopped accepting corrections.
				m.Advance(day)
				commands := mounttest.CommandsIn(answer["users"].([]fields)[0]["message"].(string))
				correction := commands[len(commands)-1]
				m.Ok(correction.Operation, correction.Path, fields{"client_secret_set_time": "2026-11-25"})
				wantResets(m, "retire/ap/invalidate", leak, map[string]string{mounttest.OAuthID: isNew})
			})
		})
	}
}

func TestSecretAtCorrectedTokenURLHasNotLeftAndIsNotNew(t *testing.T) {
	t.Parallel()
	withAuditedSecret(t, func(m *mounttest.Mount) {
		m.Advance(time.Hour)
		leak := fields{"before": ago(0)}
		m.Advance(time.Minute)

		m.Patch("integrations/ap", fields{"token_url": mounttest.Alias(m.Sim.DomainURL()), "client_secret": mounttest.OAuthSecret})
		mounttest.AssertFields(t, "corrected", m.Read("status/ap"), fields{"state": "ok", "former_usernames": nil, "credential_version": 1})
		wantResets(m, "retire/ap/invalidate", leak, map[string]string{mounttest.OAuthID: "skipped false"})

		regenerate(m, "idcscs-second", nil)
		wantResets(m, "retire/ap/invalidate", leak, map[string]string{mounttest.OAuthID: "already_invalidated true"})

		// Another secret at another address may be another domain's, so the earlier one has left.
		regenerate(m, "idcscs-third", fields{"token_url": m.Sim.DomainURL()})
		mounttest.AssertFields(t, "another domain", m.Read("status/ap"), fields{"former_usernames": []string{mounttest.OAuthID}})
	})
}

func TestClientSecretFollowsPermittedMove(t *testing.T) {
	t.Parallel()
	withAuditedSecret(t, func(m *mounttest.Mount) {
		to := mounttest.Alias(m.Sim.URL())
		m.Put("moves/pod", fields{"server_url": m.Sim.URL(), "new_server_url": to})
		wantMove(m, nil, "moved")

		creds := m.Read("creds/ap")
		mounttest.AssertFields(t, "moved", creds, fields{"server_url": to, "credential_version": 1})
		mounttest.AssertFields(t, "moved", m.Read("status/ap"), fields{"state": "ok", "former_usernames": nil})
		if !m.OracleAccepts(creds) {
			t.Error("the connector cannot log in")
		}
	})
}

func TestInvalidationAfterMoveToSecretNamesARepairThatWorks(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.AddOAuthClient(mounttest.OAuthID, mounttest.OAuthSecret)
		m.Patch("integrations/gl", m.OAuthFields(fields{"password": nil, "replace_user": true}))
		invalidate := fields{"invalidate": true}

		repair := mounttest.CommandsIn(m.RefusedAs(usererror.Invalid, logical.UpdateOperation, "retire/gl", invalidate))[0]
		for field := range repair.Fields {
			repair.Fields[field] = mounttest.User
		}
		m.Patch(repair.Path, repair.Fields)

		m.Put("retire/gl", invalidate)
	})
}

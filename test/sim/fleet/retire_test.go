package fleet_test

import (
	"fmt"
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

func newSignedPair(t *testing.T) *mounttest.Mount {
	t.Helper()
	m := mounttest.NewRotatingMount(t, mounttest.AsPair, oraclesim.Switches{})
	m.AddSigner(nil)
	m.Patch("integrations/gl", fields{"signer": "fin"})
	return m
}

func TestInvalidEntryCanStillBeDisabled(t *testing.T) {
	t.Parallel()
	m := newSignedPair(t)
	m.Patch("integrations/gl", fields{"paused_until": mounttest.FormatTime(time.Now().Add(time.Hour)), "pause_reason": "update"})
	m.SkipTime(2 * time.Hour)
	m.Put("config", fields{"allowed_hosts": "other.example.com", "force": true})
	m.Patch("signers/fin", fields{"disabled": true})
	m.RefusedAs(usererror.Disabled, read, "token/gl", nil)

	m.Read("creds/gl")
	m.Patch("integrations/gl", fields{"disabled": true})
	m.RefusedAs(usererror.HostNotAllowed, patch, "integrations/gl", fields{"timeout": 9})

	m.Restart()
	for _, path := range []string{"creds/gl", "connector/gl", "token/gl"} {
		m.RefusedAs(usererror.Disabled, read, path, nil)
	}
	mounttest.AssertFields(t, "status", m.Read("status/gl"), fields{"severity": "critical", "reason": "disabled_in_vault"})
}

func TestRetirePair(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := newSignedPair(t)
		retire := func(sent fields, result string, invalidated bool) {
			t.Helper()
			mounttest.AssertFields(t, fmt.Sprint(sent), m.Put("retire/gl", sent).Data, fields{"result": result, "invalidated": invalidated})
			for user, password := range map[string]string{mounttest.User: mounttest.Password, mounttest.StandbyUser: mounttest.StandbyPassword} {
				if m.Sim.Pod().HasPassword(user, password) == invalidated {
					t.Errorf("%v: the password of %s logs in: %t", sent, user, invalidated)
				}
			}
		}
		stored := m.Stored()
		m.RefusedAs(usererror.PasswordNeeded, write, "retire/gl", fields{"invalidate": true})
		m.Read("token/gl")
		retire(fields{"dry_run": true, "force": true}, "would_retire", false)
		retire(fields{"dry_run": true, "invalidate": true, "force": true}, "would_retire", false)
		m.Read("creds/gl")
		m.RefusedAs(usererror.PasswordNeeded, write, "retire/gl", fields{"invalidate": true})
		if !maps.Equal(stored, m.Stored()) {
			t.Error("storage changed")
		}
		m.Patch("signers/fin", fields{"disabled": true})
		m.RefusedAs(usererror.PasswordNeeded, write, "retire/gl", fields{"force": true})
		m.Patch("signers/fin", fields{"disabled": false})

		both := fields{"force": true, "invalidate": true}
		for _, method := range []string{"PUT", "PATCH"} {
			mounttest.Must(t, m.Sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 503, Method: method, Domain: method == "PUT"}))
		}
		m.RefusedAs(usererror.RotationFailed, write, "retire/gl", both)
		m.Sim.Pod().ClearFaults()
		m.Restart()
		retire(nil, "already_retired", false)
		retire(both, "retired", true)
		retire(fields{"invalidate": true}, "already_retired", true)
		mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.User, mounttest.Password)) // as after a refresh
		retire(both, "retired", true)
		m.RefusedAs(usererror.NoPassword, read, "creds/gl", nil)
		m.CheckAndAssert("retired", fields{"state": "ok", "access": "token", "password_invalidated": true})
	})
}

func TestReaderIsNamedByRoleAfterRestart(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.AddSigner(nil)
		m.Patch("integrations/gl", fields{"signer": "fin"})
		m.Config.System.(*logical.StaticSystemView).EntityVal = &logical.Entity{
			Aliases: []*logical.Alias{{Metadata: map[string]string{"role_name": "billing"}}},
		}
		m.As(logical.Request{DisplayName: "approle", EntityID: "e1"}, read, "creds/gl", nil)
		m.Advance(time.Second)
		m.Restart()

		answer := m.Patch("integrations/gl", fields{"password": nil, "replace_user": true})
		if !strings.Contains(fmt.Sprint(answer.Warnings), "approle-billing") {
			t.Errorf("the warnings do not name the reader: %q", answer.Warnings)
		}
	})
}

func TestInvalidationOfferedAfterForcedRetirementWaitsForItsDate(t *testing.T) {
	withSignedPair(t, func(m *mounttest.Mount) {
		m.Read("creds/gl")
		warnings := strings.Join(m.Put("retire/gl", fields{"force": true}).Warnings, "\n")
		offered := mounttest.CommandsIn(warnings)
		date := time.Now().Add(account.UsageWindow)
		if len(offered) != 1 || !strings.Contains(warnings, mounttest.FormatTime(date)) {
			t.Fatalf("got the warnings %q, want one command and the date %v", warnings, date)
		}
		command := offered[0]

		m.RefusedAs(usererror.PasswordNeeded, command.Operation, command.Path, command.Fields, "force=true")
		wantLogsIn(m, mounttest.User, mounttest.Password, true)

		m.Advance(day)
		m.Read("token/gl")
		m.Advance(time.Until(date))
		m.Ok(command.Operation, command.Path, command.Fields)
		wantLogsIn(m, mounttest.User, mounttest.Password, false)
		m.RefusedAs(usererror.NoPassword, read, "connector/gl", nil, "proxy_url")
	})
}

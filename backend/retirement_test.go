package backend_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// reportedSince returns the agent's view of gl, which must be the only change of the report since the revision.
func reportedSince(m *mounttest.Mount, revision any) estate.Status {
	m.T.Helper()
	changed, _ := m.ReadSince(revision)["integrations"].([]any)
	if len(changed) != 1 {
		m.T.Fatalf("got %d changes in the report, want one", len(changed))
	}

	raw, err := json.Marshal(changed[0])
	mounttest.Must(m.T, err)
	status, err := estate.ParseStatus("oracle-financials", "gl", raw)
	mounttest.Must(m.T, err)
	return status
}

// pauseChecks leaves time and writes as the only causes of a change in the report.
func pauseChecks(m *mounttest.Mount) {
	m.T.Helper()
	m.Patch("integrations/gl", map[string]any{"paused_until": mounttest.FormatTime(time.Now().Add(80 * account.Day)), "pause_reason": "no checks"})
}

// A monthly job may not have run yet.
func TestReminderRetiresNoPasswordBeforeTheMoveIsProved(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.AddSigner(nil)
		m.Patch("integrations/gl", map[string]any{"signer": "fin"})
		pauseChecks(m)
		m.Advance(2 * account.UsageWindow)

		for _, step := range []struct {
			do      func()
			want    account.RetirementReadiness
			next    estate.MigrationStep
			retires bool
		}{
			{func() { m.Read("token/gl") }, account.RetirementTooEarly, estate.StepWait, false},
			{func() { m.Advance(account.UsageWindow - time.Hour); m.Read("token/gl") }, account.RetirementTooEarly, estate.StepWait, false},
			{func() { m.Advance(time.Hour) }, account.RetirementAdvised, estate.StepRemove, true},
			{func() { m.Read("creds/gl") }, account.RetirementRead, estate.StepReaders, false},
			{func() { m.Advance(account.UsageWindow) }, account.RetirementTokensUnread, estate.StepMove, false},
		} {
			revision := m.Read("report")["revision"]

			step.do()
			m.Advance(time.Second)

			status := reportedSince(m, revision)
			action := status.ReminderFacts(time.Now()).Advice().RepairCommand
			if status.Retirement != step.want || strings.Contains(action, "/retire/") != step.retires {
				t.Errorf("got %s and a reminder with %q, want %s and a retirement: %t", status.Retirement, action, step.want, step.retires)
			}
			if got := status.NextMigrationStep(); got != step.next {
				t.Errorf("with %s, got the step %q, want %q", step.want, got, step.next)
			}
		}
	})
}

func TestReminderOffersARotationThatWorks(t *testing.T) {
	t.Parallel()
	withOwnCopy(t, func(m *mounttest.Mount) {
		m.Patch("integrations/gl", map[string]any{"standby_username": mounttest.StandbyUser, "standby_password": mounttest.StandbyPassword})
		denial := oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 401, Domain: true, Method: http.MethodPut, Count: 2}
		mounttest.Must(t, m.Sim.Pod().Inject(denial))
		revision := m.Read("report")["revision"]
		m.RefusedAs(usererror.RotationFailed, logical.UpdateOperation, "rotate/gl", map[string]any{"force": true})

		advice := reportedSince(m, revision).ReminderFacts(time.Now()).Advice()

		if !strings.Contains(advice.Message, "User Administrator") {
			t.Errorf("got the reminder %q, want the role that the directory lacked", advice.Message)
		}
		action, _ := mounttest.ParseCommand(advice.RepairCommand)
		mounttest.AssertFields(t, action.Line, m.Ok(action.Operation, action.Path, action.Fields).Data, map[string]any{"rotated": true})
	})
}

func TestNewCertificateReachesTheReport(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.AddSigner(nil)
		m.Patch("integrations/gl", map[string]any{"signer": "fin"})
		pauseChecks(m)
		m.Advance(account.Day)
		m.Put("signers/fin/rotate", nil)
		m.Advance(time.Second) // the sweep tests the next key at once, and must not find it trusted
		m.TrustSigner("fin")
		before := m.Read("status/gl")["token"].(map[string]any)["certificate_expiry_time"].(string)
		revision := m.Read("report")["revision"]

		m.Put("signers/fin/check", nil)

		if got := mounttest.FormatTime(*reportedSince(m, revision).Token.CertificateExpiry); got <= before {
			t.Errorf("got a certificate that ends at %s, want one after %s", got, before)
		}
	})
}

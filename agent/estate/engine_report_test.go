package estate_test

import (
	"encoding/json"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// An integration of the real engine moves from its password to tokens, and the agent parses the report after each step.
func TestEngineReportIsParsedAtEachMigrationStep(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTokenMount(t, oraclesim.Switches{})
	m.Put("config", map[string]any{"password_end_date": "2027-03-31"})
	report := func() (estate.Mount, estate.MigrationStep) {
		t.Helper()
		raw, err := json.Marshal(m.Read("report"))
		if err != nil {
			t.Fatal(err)
		}
		read, err := estate.ParseReportPage("m", raw)
		if err != nil {
			t.Fatal(err)
		}
		return estate.Mount{Path: "m"}.WithReport(read), read.Statuses[0].NextMigrationStep()
	}

	known, step := report()
	signer := known.Signers[0]
	if step != estate.StepSigner {
		t.Errorf("step with a password only = %s, want %s", step, estate.StepSigner)
	}
	if got := known.IntegrationCountByAccess[account.AccessPassword]; got != 1 {
		t.Errorf("got %d integrations with a password only, want 1", got)
	}
	if known.PasswordLoginDeadline == nil {
		t.Error("PasswordEnd = nil, want a date")
	}
	if len(known.EligibleSigners(&known.Statuses[0])) != 1 {
		t.Errorf("signer = %+v, want it to permit %s", signer, known.Statuses[0].Name)
	}

	ends := signer.CertificateExpiry()
	if signer.Reason != account.SignerReasonTokenIssued || signer.Severity != account.SeverityOK || ends == nil || !ends.After(time.Now()) {
		t.Errorf("the signer is %+v", signer)
	}

	m.Patch("integrations/gl", map[string]any{"signer": "fin"})
	_, step = report()
	if step != estate.StepMove {
		t.Errorf("with a token that nobody reads, the step is %s, want %s", step, estate.StepMove)
	}

	m.Read("token/gl")
	_, step = report()
	if step != estate.StepWait {
		t.Errorf("with a token, and nobody who reads the password: %s", step)
	}

	m.Read("creds/gl")
	known, step = report()
	if step != estate.StepReaders || len(known.Statuses[0].Usage.Readers) != 1 {
		t.Errorf("with a reader of the password: %s, %+v", step, known.Statuses[0].Usage)
	}

	m.Patch("integrations/gl", map[string]any{"password": nil, "replace_user": true})
	known, step = report()
	if step != estate.StepDone || known.IntegrationCountByAccess[account.AccessToken] != 1 || known.Statuses[0].Expiry != nil {
		t.Errorf("without a password: %s, %+v", step, known)
	}

	m.Patch("signers/fin", map[string]any{"disabled": true})
	known, step = report()
	if step != estate.StepToken || known.Statuses[0].FaultySigner() != "fin" || !known.Signers[0].Disabled {
		t.Errorf("with a disabled signer: %s, %+v", step, known)
	}

	m.Patch("integrations/gl", map[string]any{"disabled": true, "owner": "Treasury"})
	known, step = report()
	if step != estate.StepEnable || known.Statuses[0].Owner != "Treasury" || known.Statuses[0].Usage.ProcessTrackedSince == nil {
		t.Errorf("disabled: %s, %+v", step, known)
	}
}

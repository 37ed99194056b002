package estate_test

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// page is a report in the engine's format.
const page = `{
  "generated_time": "2026-11-23T08:00:00Z", "revision": "4FQZ7K2M-17", "full": true, "version": "v1.2.3",
  "counts": {"ok": 1, "locked": 1},
  "integrations": [
    {"name": "gl-prod", "state": "locked", "severity": "critical", "reason": "account_locked", "message": "Unlock it.",
     "confidence": "confirmed", "state_since": "2026-11-22T08:00:00Z", "event_seq": 9, "credential_version": 3,
     "username": "API_USER", "server_url": "https://pod.example.com", "policy": "default", "modules_selected": ["GL", "AP"],
     "password_expiry_time": "2027-01-01T00:00:00Z", "days_until_expiry": 38, "last_check_time": "2026-11-23T07:59:00Z",
     "held": true, "refused_logins": 1, "attempts_left": 4, "consecutive_failures": 2,
     "rotation_phase": "idle", "warnings": ["mind the gap"], "of_a_newer_engine": {"x": [1, 2]}, "access": "both",
     "token": {"signer": "fin", "state": "ok", "severity": "ok", "reason": "logged_in", "message": "Works.",
       "last_success_time": "2026-11-23T07:59:00Z", "certificate_expiry_time": "2027-11-01T00:00:00Z"},
     "usage": {"reads_24h": 7, "since": "2026-11-20T00:00:00Z", "password_last_read_time": "2026-11-23T07:00:00Z",
       "password_readers": [{"display_name": "approle-gl", "entity_id": "e-1", "time": "2026-11-23T07:00:00Z"}]},
     "modules": {"GL": {"result": "accessible", "http_status": 200, "probe": "ledgersLOV"},
       "AP": {"result": "forbidden", "http_status": 403, "probe": "invoices"}}},
    {"name": "ok-one", "state": "ok", "severity": "ok"}
  ],
  "directories": [{"name": "idm", "type": "fusion", "url": "https://pod.example.com", "state": "ok", "rotation_phase": "idle", "allowed_usernames": ["API_*"]}],
  "signers": [{"name": "fin", "url": "https://domain.example.com", "state": "ok", "state_since": "2026-11-20T08:00:00Z",
    "message": "Gets tokens.", "last_success_time": "2026-11-23T07:59:00Z", "renew_before": 2592000,
    "client_id": "0a1b2c", "allowed_usernames": ["API_*"], "allowed_server_hosts": ["pod.example.com"],
    "certificates": [{"alias": "fin-1", "sha256": "ab", "not_after": "2027-11-01T00:00:00Z", "phase": "current"}]}],
  "access": {"password": 1, "both": 1, "token": 0}, "password_end_time": "2027-03-31T00:00:00Z",
  "deleted": ["gone"],
  "sweep": {"last_started_time": "2026-11-23T07:59:30Z", "lag_seconds": 120, "due": 2}
}`

func at(text string) *time.Time {
	moment, err := time.Parse(time.RFC3339, text)
	if err != nil {
		panic(err)
	}
	return &moment
}

func TestReadReport(t *testing.T) {
	t.Parallel()
	got, err := estate.ParseReportPage("team/oracle-financials", []byte(page))
	if err != nil {
		t.Fatal(err)
	}
	raw := got.Statuses[0].Raw
	for _, text := range []string{`"of_a_newer_engine": {"x": [1, 2]}`, `"days_until_expiry": 38`} {
		if !strings.Contains(string(raw), text) {
			t.Errorf("Raw lacks %s: %s", text, raw)
		}
	}
	if !strings.Contains(string(got.Directories[0].Raw), `"allowed_usernames"`) {
		t.Errorf("the directory's Raw lacks a field that the agent does not know: %s", got.Directories[0].Raw)
	}

	want := estate.Status{
		Mount: "team/oracle-financials", Name: "gl-prod", State: account.StateLocked, Severity: account.SeverityCritical,
		Reason: account.ReasonLocked, Message: "Unlock it.", Confidence: account.Confirmed, StateSince: at("2026-11-22T08:00:00Z"),
		LastEventSeq: 9, CredentialVersion: 3, Username: "API_USER", ServerURL: "https://pod.example.com", Policy: "default",
		SelectedModules: []string{"GL", "AP"}, Expiry: at("2027-01-01T00:00:00Z"), ExpiryDays: new(38),
		LastCheck: at("2026-11-23T07:59:00Z"), Held: true, RefusedLogins: 1, AttemptsBeforeLockout: new(4), InconclusiveCheckCount: 2, RotationPhase: "idle",
		Warnings: []string{"mind the gap"}, Raw: raw, Access: account.AccessBoth,
		Token: &estate.TokenAccessStatus{
			Signer: "fin", State: account.StateOK, Severity: account.SeverityOK, Reason: account.ReasonLoggedIn, Message: "Works.",
			LastSuccess: at("2026-11-23T07:59:00Z"), CertificateExpiry: at("2027-11-01T00:00:00Z"),
		},
		Usage: estate.PasswordUsage{
			ProcessTrackedSince: at("2026-11-20T00:00:00Z"), LastRead: at("2026-11-23T07:00:00Z"),
			Readers: []estate.PasswordReader{{Name: "approle-gl", EntityID: "e-1", LastReadAt: *at("2026-11-23T07:00:00Z")}},
		},
		Modules: map[string]estate.ModuleFinding{
			"GL": {Result: "accessible", HTTPStatus: 200, ProbedResource: "ledgersLOV"},
			"AP": {Result: "forbidden", HTTPStatus: 403, ProbedResource: "invoices"},
		},
	}
	if diff := cmp.Diff(want, got.Statuses[0]); diff != "" {
		t.Errorf("a status with everything (-want +got):\n%s", diff)
	}

	want = estate.Status{
		Mount: "team/oracle-financials", Name: "ok-one", State: account.StateOK, Severity: account.SeverityOK,
		Raw: got.Statuses[1].Raw,
	}
	if diff := cmp.Diff(want, got.Statuses[1]); diff != "" {
		t.Errorf("absent fields must stay zero (-want +got):\n%s", diff)
	}

	directory := estate.Directory{
		Mount: "team/oracle-financials", Name: "idm", Type: "fusion", URL: "https://pod.example.com", State: "ok", RotationPhase: "idle",
		AllowedUsernames: []string{"API_*"}, Raw: got.Directories[0].Raw,
	}
	if diff := cmp.Diff([]estate.Directory{directory}, got.Directories); diff != "" {
		t.Errorf("directories (-want +got):\n%s", diff)
	}

	signer := estate.Signer{
		Mount: "team/oracle-financials", Name: "fin", URL: "https://domain.example.com", State: account.SignerOK,
		StateSince: at("2026-11-20T08:00:00Z"), Message: "Gets tokens.",
		LastSuccess: at("2026-11-23T07:59:00Z"), RenewBefore: 2592000, Raw: got.Signers[0].Raw,
		AllowedUsernames: []string{"API_*"}, AllowedServerHosts: []string{"pod.example.com"},
		Certificates: []estate.Certificate{{Alias: "fin-1", Phase: account.KeyCurrent, NotAfter: at("2027-11-01T00:00:00Z")}},
	}
	if diff := cmp.Diff([]estate.Signer{signer}, got.Signers); diff != "" {
		t.Errorf("signers (-want +got):\n%s", diff)
	}
	if mount := (estate.Mount{Signers: got.Signers}); len(mount.EligibleSigners(&got.Statuses[0])) != 1 || len(mount.EligibleSigners(&got.Statuses[1])) != 0 {
		t.Error("the signer permits API_USER on its pod, and nobody else")
	}

	got.Statuses, got.Directories, got.Signers = nil, nil, nil
	rest := estate.ReportPage{
		Generated: *at("2026-11-23T08:00:00Z"), Revision: "4FQZ7K2M-17", Full: true, EngineVersion: "v1.2.3", Deleted: []string{"gone"},
		Counts:                   map[account.State]int{account.StateOK: 1, account.StateLocked: 1},
		Sweep:                    estate.Sweep{Started: at("2026-11-23T07:59:30Z"), LagSeconds: 120, DueCount: 2},
		IntegrationCountByAccess: map[account.AccessKind]int{account.AccessPassword: 1, account.AccessBoth: 1, account.AccessToken: 0},
		PasswordLoginDeadline:    at("2027-03-31T00:00:00Z"),
	}
	if diff := cmp.Diff(rest, got); diff != "" {
		t.Errorf("the rest (-want +got):\n%s", diff)
	}
}

func TestReadReportRejectsInvalidData(t *testing.T) {
	t.Parallel()
	for name, row := range map[string]struct{ data, wantErr string }{
		"no JSON":                             {`<html>`, "read the report of m"},
		"the answer of another engine":        {`{"keys": ["a"]}`, "has no revision"},
		"null":                                {`null`, "has no revision"},
		"an integration that is no object":    {`{"revision": "r", "integrations": ["x"]}`, "read the status of m"},
		"an integration without a name":       {`{"revision": "r", "integrations": [{"state": "ok"}]}`, "has no name"},
		"an integration with an invalid time": {`{"revision": "r", "integrations": [{"name": "a", "last_check_time": "today"}]}`, "read the status of m"},
		"a directory that is no object":       {`{"revision": "r", "directories": [7]}`, "a directory"},
		"a signer that is no object":          {`{"revision": "r", "signers": [7]}`, "a signer"},
		"counts that are no numbers":          {`{"revision": "r", "counts": {"ok": "many"}}`, "read the report of m"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if got, err := estate.ParseReportPage("m", []byte(row.data)); err == nil || !strings.Contains(err.Error(), row.wantErr) {
				t.Errorf("got %+v and %v, want an error that says %q", got, err, row.wantErr)
			}
		})
	}
}

func TestReadStatusDefaultsToRequestedName(t *testing.T) {
	t.Parallel()
	for name, row := range map[string]struct{ data, want string }{
		"the answer has none": {`{"state": "ok"}`, "asked"},
		"the answer has one":  {`{"name": "said", "state": "ok"}`, "said"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got, err := estate.ParseStatus("m", "asked", []byte(row.data))
			if err != nil {
				t.Fatal(err)
			}

			if got.Name != row.want {
				t.Errorf("name = %q, want %q", got.Name, row.want)
			}
			if got.Mount != "m" {
				t.Errorf("mount = %q, want m", got.Mount)
			}
			if string(got.Raw) != row.data {
				t.Errorf("raw status = %s, want %s", got.Raw, row.data)
			}
		})
	}

	if _, err := estate.ParseStatus("m", "asked", []byte(`[]`)); err == nil || !strings.Contains(err.Error(), "m/asked") {
		t.Errorf("got %v, want an error that names mount and integration", err)
	}
}

func TestReadProgress(t *testing.T) {
	t.Parallel()
	var got estate.SweepProgress
	err := json.Unmarshal([]byte(`{"due": 5, "checked": 1, "rotated": 1, "skipped": 2, "failed": 1, "remaining": 3,
		"results": [{"name": "directory/idm", "action": "rotate", "due_since": "2026-11-23T08:00:00Z"},
			{"name": "a", "action": "skip", "state": "paused", "reason": "it is paused"}]}`), &got)

	want := estate.SweepProgress{
		Due: 5, Checked: 1, Rotated: 1, Skipped: 2, Failed: 1, Remaining: 3,
		Results: []estate.SweptEntry{
			{Name: "directory/idm", Action: "rotate", DueSince: at("2026-11-23T08:00:00Z")},
			{Name: "a", Action: "skip", State: account.StatePaused, Reason: "it is paused"},
		},
	}
	if diff := cmp.Diff(want, got); err != nil || diff != "" {
		t.Errorf("%v (-want +got):\n%s", err, diff)
	}
}

func TestModuleWithoutRowsIsAccessible(t *testing.T) {
	t.Parallel()
	for result, want := range map[string]bool{"accessible": true, "empty": true, "forbidden": false, "not_found": false, "error": false, "": false} {
		if got := (estate.ModuleFinding{Result: result}).Accessible(); got != want {
			t.Errorf("%q: got %t", result, got)
		}
	}
}

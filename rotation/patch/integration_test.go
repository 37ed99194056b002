package patch_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation/patch"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

var now = time.Date(2026, time.December, 1, 9, 0, 0, 0, time.UTC)

// A stored entry is a list of JSON fields, of which a later one replaces an earlier one.
const (
	single = `"id": "1", "server_url": "https://pod.example", "username": "API_GL", "password": "Old-1", "logged_in": true, "timeout": 30000000000,
		"credential_version": 4, "modules": ["GL"], "probes": {"GL": "x"}, "policy": "default",`
	pair       = single + `"directory": "idm", "standby": {"username": "API_GL_B", "password": "Old-2", "logged_in": true},`
	withSigner = `"signer": "fin",`
	failed     = `"rotation": {"step": 7, "error": "refused", "error_detail": "HTTP 400", "proven_by": "idm"},`
	sent       = `"rotation": {"step": 7, "turn": {"phase": "sent"}},`
	unresolved = `"rotation": {"step": 7, "turn": {"phase": "unresolved"}},`
)

func decode[T any](t *testing.T, fields string) (entry T) {
	t.Helper()
	if err := json.Unmarshal([]byte("{"+strings.TrimSuffix(fields, ",")+"}"), &entry); err != nil {
		t.Fatal(err)
	}
	return entry
}

func encode[T any](t *testing.T, entry T) string {
	t.Helper()
	text, err := json.Marshal(entry)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func password(text string) patch.Field[secret.Value] { return patch.Set(secret.New(text)) }

// apply applies p to a stored integration, and fails the test if that changes the stored one.
func apply(t *testing.T, stored string, p patch.Integration) (patch.IntegrationChange, error) {
	t.Helper()
	old := decode[store.IntegrationEntry](t, stored)
	before := encode(t, old)
	change, err := p.Apply(old, account.Snapshot{}, now, secret.NewStored("Random-1"))
	if after := encode(t, old); after != before {
		t.Errorf("Apply changed the stored entry from %s to %s", before, after)
	}
	return change, err
}

func TestWriteCountsVersionAndCarriesRotation(t *testing.T) {
	t.Parallel()
	type result struct {
		Version       int
		BecameCurrent bool
		Previous      string
		Phase         account.RotationPhase
		Revision      int64
		KeepsError    bool
		VerifiedBy    string
	}

	unchanged := result{Version: 4, Phase: account.PhaseIdle, Revision: 7, KeepsError: true, VerifiedBy: "idm"}
	pod := patch.Endpoint{URL: patch.Set("https://pod.example")}
	tests := map[string]struct {
		stored string
		patch  patch.Integration
		want   result
	}{
		"new integration": {
			patch: patch.Integration{Endpoint: pod, Username: patch.Set("API_GL"), Password: password("New-1")},
			want:  result{Version: 1, BecameCurrent: true, Phase: account.PhaseIdle, Revision: 1},
		},
		"description":   {single + failed, patch.Integration{Description: patch.Set("x")}, unchanged},
		"same password": {single + failed, patch.Integration{Password: password("Old-1")}, unchanged},
		"probe removed": {
			single + failed, patch.Integration{Probes: patch.Probes{ByModule: map[string]patch.Field[string]{"GL": patch.Null[string]()}}}, unchanged,
		},
		"new password": {
			single + failed,
			patch.Integration{Password: password("New-1")},
			result{Version: 5, BecameCurrent: true, Previous: "Old-1", Phase: account.PhaseIdle, Revision: 8, VerifiedBy: "idm"},
		},
		"new standby password": {
			pair + failed,
			patch.Integration{StandbyPassword: password("New-2")},
			result{Version: 4, Phase: account.PhaseIdle, Revision: 8, VerifiedBy: "idm"},
		},
		"other user with the same password": {
			single + failed,
			patch.Integration{Username: patch.Set("API_AP"), Password: password("Old-1")},
			result{Version: 4, BecameCurrent: true, Phase: account.PhaseIdle, Revision: 8},
		},
		"other pod, which must not get the old password": {
			single + failed,
			patch.Integration{Endpoint: patch.Endpoint{URL: patch.Set("https://other.example")}, Password: password("New-1")},
			result{Version: 5, BecameCurrent: true, Phase: account.PhaseIdle, Revision: 8},
		},
		"description during a rotation": {
			single + sent, patch.Integration{Description: patch.Set("x")}, result{Version: 4, Phase: account.PhaseSent, Revision: 7},
		},
		"password removed from a stuck rotation": {
			single + withSigner + unresolved,
			patch.Integration{Password: patch.Null[secret.Value]()},
			result{Version: 4, Phase: account.PhaseIdle, Revision: 8},
		},
	}

	for name, tt := range tests {
		change, err := apply(t, tt.stored, tt.patch)
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}

		e := change.Entry
		got := result{
			Version:       e.CredentialVersion,
			BecameCurrent: e.CredentialStoredAt.Equal(now),
			Previous:      e.PreviousPassword.Reveal(),
			Phase:         e.Rotation.Phase(),
			Revision:      e.Rotation.Revision,
			KeepsError:    e.Rotation.LastError != account.NoFailure,
			VerifiedBy:    e.Rotation.VerifiedPasswordSetterID,
		}
		if got != tt.want {
			t.Errorf("%s: got %+v, want %+v", name, got, tt.want)
		}
	}
}

func TestUnfinishedRotationRefusesWhatCouldLoseItsPassword(t *testing.T) {
	t.Parallel()
	for name, p := range map[string]patch.Integration{
		"new password":         {Password: password("New-1")},
		"new standby password": {StandbyPassword: password("New-2")},
		"other directory":      {Directory: patch.Set("other")},
		"end of the pair":      {StandbyUsername: patch.Null[string]()},
		"password removed":     {Password: patch.Null[secret.Value](), StandbyUsername: patch.Null[string]()},
	} {
		if _, err := apply(t, pair+withSigner+sent, p); usererror.CodeOf(err) != usererror.RotationOpen {
			t.Errorf("%s: got %v, want the code %s", name, err, usererror.RotationOpen)
		}
	}
}

func TestDryRunTreatsStoredPasswordAsNew(t *testing.T) {
	t.Parallel()
	for _, dryRun := range []bool{false, true} {
		p := patch.Integration{Options: patch.Options{DryRun: dryRun}, Password: password("Old-1"), StandbyPassword: password("Old-2")}
		change, err := apply(t, pair, p)
		if err != nil || change.HasNewPassword != dryRun || change.HasNewStandbyLogin != dryRun {
			t.Errorf("with DryRun %t: HasNewPassword is %t, HasNewStandbyLogin is %t, and the error is %v",
				dryRun, change.HasNewPassword, change.HasNewStandbyLogin, err)
		}
	}
}

func TestIfRefusedNamesIntegrationThatDoesNotExist(t *testing.T) {
	t.Parallel()
	_, err := apply(t, "", patch.Integration{Options: patch.Options{Name: "gl", ReplaceOnlyIfRefused: true}, Password: password("New-1")})
	if usererror.CodeOf(err) != usererror.Conflict || !strings.Contains(err.Error(), "status/gl") {
		t.Errorf("got %v, want a conflict that names status/gl", err)
	}
}

func TestPatchPrintsNoSecret(t *testing.T) {
	t.Parallel()
	const canary = "Canary-7Qx9"
	integration := patch.Integration{Password: password(canary), StandbyPassword: password(canary)}
	directory := patch.Directory{User: patch.DirectoryLoginFields{Secret: password(canary)}, Client: patch.DirectoryLoginFields{Secret: password(canary)}}
	text := fmt.Sprintf("%+v %#[1]v %+v %#[2]v", integration, directory) + encode(t, integration) + encode(t, directory)
	if strings.Contains(text, canary) {
		t.Errorf("a patch shows its secret: %s", text)
	}
}

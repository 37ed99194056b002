package patch_test

import (
	"testing"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation/patch"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

const fusion = `"id": "1", "type": "fusion", "url": "https://pod.example", "user": "ADMIN", "secret": "Old-1", "logged_in": true,
	"timeout": 30000000000, "allowed_usernames": ["API_*"],`

func TestDirectoryWriteSaysWhetherLoginNeedsCheck(t *testing.T) {
	t.Parallel()
	type result struct {
		NewLogin, NeedsCheck bool
		Previous             string
		KeepsError           bool
	}

	for name, tt := range map[string]struct {
		patch patch.Directory
		want  result
	}{
		"policy":      {patch.Directory{Policy: patch.Set("p")}, result{KeepsError: true}},
		"same secret": {patch.Directory{User: patch.DirectoryLoginFields{Secret: password("Old-1")}}, result{NeedsCheck: true, KeepsError: true}},
		"new secret": {
			patch.Directory{User: patch.DirectoryLoginFields{Secret: password("New-1")}}, result{NewLogin: true, NeedsCheck: true, Previous: "Old-1"},
		},
		"other pod, which must not get the old password": {
			patch.Directory{Endpoint: patch.Endpoint{URL: patch.Set("https://other.example")}, User: patch.DirectoryLoginFields{Secret: password("New-1")}},
			result{NewLogin: true, NeedsCheck: true},
		},
	} {
		change, err := tt.patch.Apply(decode[store.DirectoryEntry](t, fusion+failed), now)
		got := result{change.ChangesLogin, change.NeedsCheck, change.Entry.PreviousPassword.Reveal(), change.Entry.Rotation.LastError != account.NoFailure}
		if err != nil || got != tt.want {
			t.Errorf("%s: got %+v and %v, want %+v", name, got, err, tt.want)
		}

		// During a rotation of its own password, only a write without a login is allowed.
		_, err = tt.patch.Apply(decode[store.DirectoryEntry](t, fusion+sent), now)
		if refused := usererror.CodeOf(err) == usererror.RotationOpen; refused != tt.want.NeedsCheck {
			t.Errorf("%s during a rotation: got %v, want a refusal to be %t", name, err, tt.want.NeedsCheck)
		}
	}
}

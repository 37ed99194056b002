package backend_test

import (
	"maps"
	"strings"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestDeletionWithUnknownFieldDeletesNothing(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTokenMount(t, oraclesim.Switches{})
	m.Put("directories/idm", m.DomainFields(nil))
	m.Put("policies/p", nil)
	m.Write()

	for _, path := range []string{"integrations/gl", "signers/fin", "directories/idm", "policies/p", "moves/none", "config"} {
		before := m.Stored()
		for _, name := range []string{"dry_run", "dry-run", "cas"} {
			m.RefusedAs(usererror.UnknownField, logical.DeleteOperation, path, map[string]any{name: "true", "force": "true"})
		}
		if !maps.Equal(before, m.Stored()) {
			t.Errorf("a refused deletion of %s changed the storage", path)
		}
		m.Ok(logical.DeleteOperation, path, map[string]any{"dry_run": "false", "force": "true"})
	}
}

func TestEachGuessOfPasswordIsLogged(t *testing.T) {
	t.Parallel()
	const guess = "Guessed-Horse-7"
	m := mounttest.NewRotatingMount(t, mounttest.AsPair, oraclesim.Switches{})
	log := &logBuffer{}
	m.Log = log
	m.Restart()

	guesses := 0
	for _, field := range []string{"password", "standby_password"} {
		for range 4 { // the later ones do not reach Oracle
			m.Refused(400, logical.PatchOperation, "integrations/gl", map[string]any{field: guess})
			guesses++
		}
	}

	m.Refused(400, logical.PatchOperation, "integrations/gl", map[string]any{"timeout": 0})

	m.Ok(logical.CreateOperation, "integrations/new", m.Fields(map[string]any{"username": "API_OTHER", "password": guess, "dry_run": true}))
	text := log.String()
	refusals := strings.Count(text, "write with a password failed")
	if refusals != guesses || strings.Count(text, "dry run compares") != 1 || strings.Contains(text, guess) {
		t.Errorf("want %d refusals and one dry run, without the password, in:\n%s", guesses, text)
	}
}

func TestErrorsNameTheMistake(t *testing.T) {
	t.Parallel()
	m := mounttest.NewRotatingMount(t, mounttest.AsPair, oraclesim.Switches{})
	mounttest.Must(t, m.Sim.Pod().AddUser(oraclesim.User{Name: "FILES", Password: mounttest.Password, Access: map[oraclesim.Module]oraclesim.Access{}}))
	m.Rotate()

	for _, tt := range []struct {
		path   string
		fields map[string]any
		says   string
	}{
		{"integrations/gl", m.Fields(), "omit both user names"},
		{"integrations/gl", map[string]any{"ca_cert": "ca.pem"}, "ca_cert=@FILE"},
		{"integrations/gl", map[string]any{"probes": "GL=https://pod/fscmRestApi/resources/latest/ledgersLOV"}, "without https://"},
		{"integrations/files", m.Fields(map[string]any{"username": "FILES"}), "probes='GL=11.13.18.05/erpintegrations?limit=1'"},
		{"directories/pod", m.DomainFields(map[string]any{"url": m.Sim.URL()}), "url"},
	} {
		if text := m.Refused(400, logical.CreateOperation, tt.path, tt.fields); !strings.Contains(text, tt.says) {
			t.Errorf("%q does not say %q", text, tt.says)
		}
	}

	m.Ok(logical.CreateOperation, "integrations/files", m.Fields(map[string]any{"username": "FILES", "probes": "GL=11.13.18.05/erpintegrations?limit=1"}))

	mounttest.Must(t, m.Sim.Pod().Inject(oraclesim.Fault{Kind: "status", Status: 400, Body: oraclesim.BodyADF, Path: "/fscmRestApi", AfterLogin: true}))
	text := m.Refused(400, logical.PatchOperation, "integrations/files", map[string]any{"probes": "GL=latest/ledgerBalances?limit=1"})
	if !strings.Contains(text, "Correct probes") {
		t.Errorf("after a 400: %s", text)
	}
}

func TestFileHintNeedsAFileName(t *testing.T) {
	t.Parallel()
	for password, want := range map[string]bool{
		"password.txt":        true,
		"./pw":                true,
		"/run/secrets/oracle": true,
		`C:\Temp\pw`:          true,
		"wrong":               false,
		"SecurePassword123!":  false,
		"Spring.2027":         false,
		"Ab3/x9Qk+z":          false,
	} {
		text := writing("password", password)(mounttest.NewMount(t))

		if got := strings.Contains(text, "@"); got != want {
			t.Errorf("the hint for %q is %t, want %t, in: %s", password, got, want, text)
		}
	}
}

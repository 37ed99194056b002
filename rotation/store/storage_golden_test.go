package store_test

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// golden is a mount's storage as an earlier release wrote it, with {{pod}}, {{alias}}, {{domain}} and {{ca}} in place of the
// simulator's addresses and certificate. A new storage format adds a file, and keeps the others.
type golden struct {
	Written  time.Time                  `json:"written"`
	Entries  map[string]json.RawMessage `json:"entries"`
	Live     map[string]string          `json:"live"`     // the password that Oracle accepted then, by user
	Versions map[string]int             `json:"versions"` // credential_version, by integration
}

// Everything in storage format 1 keeps working: reads, checks, rotations, a rotation that was in progress, and a hold.
func TestStorageOfFormat1Opens(t *testing.T) {
	t.Parallel()
	m, written := openGolden(t, "testdata/storage-1.json")
	serves := func(what, name string) {
		t.Helper()
		creds := m.Read("creds/" + name)
		if user, served := creds["username"].(string), creds["password"].(string); !m.Sim.Pod().HasPassword(user, served) {
			t.Errorf("%s: creds/%s has a password of %s that is not the live one", what, name, user)
		}
	}
	for _, name := range []string{"gl", "pair", "self"} {
		serves("opened", name)
		if version := m.Read("creds/" + name)["credential_version"]; version != written.Versions[name] {
			t.Errorf("%s has the credential version %v, and was stored with %d", name, version, written.Versions[name])
		}
		mounttest.AssertFields(t, name+" is opened", m.Read("status/"+name), map[string]any{"state": "ok", "rotation_phase": "idle"})
		mounttest.AssertFields(t, name+" is checked", m.Put("check/"+name, nil).Data, map[string]any{"state": "ok"})
		mounttest.AssertFields(t, name+" is rotated", m.Put("rotate/"+name, nil).Data, map[string]any{
			"state": "ok", "rotation_phase": "idle", "credential_version": written.Versions[name] + 1,
		})
		serves("rotated", name)
	}
	mounttest.AssertFields(t, "a refused login", m.Read("status/held"), map[string]any{"state": "rejected", "held": true, "refused_logins": 1})

	mounttest.AssertFields(t, "a rotation under way", m.Read("status/open"), map[string]any{"rotation_phase": "sent"})
	mounttest.AssertFields(t, "it is settled", m.Put("check/open", nil).Data, map[string]any{"state": "ok", "rotation_phase": "idle"})
	serves("settled", "open")

	mounttest.AssertFields(t, "the integration", m.Read("integrations/gl"), map[string]any{"policy": "quarterly", "directory": "domain"})
	mounttest.AssertFields(t, "the configuration", m.Read("config"), map[string]any{"max_concurrent_checks": 7})
	for _, name := range []string{"pod", "domain"} {
		m.Read("directories/" + name)
	}
}

// shiftTimes moves all times in a stored text forward, as if it had been written later.
func shiftTimes(t *testing.T, text string, by time.Duration) string {
	t.Helper()
	return regexp.MustCompile(`20\d\d-\d\d-\d\dT[\d:.]+Z`).ReplaceAllStringFunc(text, func(stamp string) string {
		at, err := time.Parse(time.RFC3339, stamp)
		mounttest.Must(t, err)
		return at.Add(by).Format(time.RFC3339Nano)
	})
}

// openGolden starts an engine on a golden file, and a pod whose users have the passwords that were valid when it was written.
func openGolden(t *testing.T, file string) (*mounttest.Mount, golden) {
	t.Helper()
	text, err := os.ReadFile(file)
	mounttest.Must(t, err)
	var written golden
	mounttest.Must(t, json.Unmarshal(text, &written))
	// Requests that were in flight can no longer arrive after five minutes.
	age := time.Since(written.Written).Truncate(time.Second) - 5*time.Minute
	dates := map[string]time.Time{} // of the passwords in the identity domain, by user
	for key, entry := range written.Entries {
		if user, ledger, ok := mounttest.DecodeLedger(&logical.StorageEntry{Key: key, Value: entry}); ok && !ledger.AcceptedPasswordSetAt.IsZero() {
			dates[mounttest.UserOf(user)] = ledger.AcceptedPasswordSetAt.Add(age)
		}
	}
	var users []oraclesim.User
	for name, live := range written.Live {
		users = append(users, oraclesim.User{
			Name: name, Password: live, PasswordSet: dates[name], IdentityAdmin: name == mounttest.AdminUser || name == "API_SELF",
		})
	}
	sim := mounttest.NewTLSPod(t, users...)

	ca, err := json.Marshal(strings.TrimSpace(string(sim.CACertPEM())))
	mounttest.Must(t, err)
	here := strings.NewReplacer("{{ca}}", strings.Trim(string(ca), `"`), "{{alias}}", strings.Replace(sim.URL(), "https://localhost", "127.0.0.1", 1),
		"{{pod}}", strings.TrimPrefix(sim.URL(), "https://"), "{{domain}}", strings.TrimPrefix(sim.DomainURL(), "https://"))
	m := &mounttest.Mount{T: t, Sim: sim, Storage: &logical.InmemStorage{}}
	for key, entry := range written.Entries {
		value := []byte(here.Replace(shiftTimes(t, string(entry), age)))
		var stored struct{ Account string }
		switch {
		case strings.HasPrefix(key, "ledger/"): // its key is the hash of the account, which includes the pod's address
			mounttest.Must(t, json.Unmarshal(value, &stored))
			sum := sha256.Sum256([]byte(stored.Account))
			key = "ledger/" + hex.EncodeToString(sum[:])
		case key == "fingerprint_key":
			var plain string
			mounttest.Must(t, json.Unmarshal(value, &plain))
			value = []byte(plain)
		}

		mounttest.Must(t, m.Storage.Put(t.Context(), &logical.StorageEntry{Key: key, Value: value}))
	}
	m.Restart()
	return m, written
}

package store

import (
	"bytes"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// entriesWithSecrets has each kind of entry that holds secrets, as it is stored. SECRET and ZERO stand for a secret and a time.
var entriesWithSecrets = map[string]struct {
	kind EntryKind
	json string
}{
	"a pair": {KindIntegration, `
		{"storage_version":4,"id":"","server_url":"","username":"","password":SECRET,"previous":SECRET,
		"candidates":[{"password":SECRET,"deadline":ZERO}],"basis":0,"password_set_time":ZERO,"password_set_source":"",
		"standby":{"username":"","password":SECRET,"previous":SECRET,"candidates":[{"password":SECRET,"deadline":ZERO}],"basis":0,
		"password_set_time":ZERO,"password_set_source":""},"rotation":{"turn":{"phase":"sent","begun":ZERO,"by":"","actor":"",
		"password":SECRET}},"credential_version":0,"became_current":ZERO,"timeout":0,"retry_attempts":0,"modules":null,"policy":"",
		"connector_password":SECRET,"modified":ZERO,"writes":0}`},
	"a client secret": {KindIntegration, `
		{"storage_version":4,"id":"","server_url":"","username":"","password":"","basis":0,"password_set_time":ZERO,
		"password_set_source":"","credential_version":0,"became_current":ZERO,"timeout":0,"retry_attempts":0,"modules":null,
		"policy":"","client":{"revision":"","secret":SECRET,"url":"","scope":"","set_time":ZERO,"set_source":""},"modified":ZERO,
		"writes":0}`},
	"an integration without secrets": {KindIntegration, `
		{"storage_version":4,"id":"","server_url":"","username":"","password":"","basis":0,"password_set_time":ZERO,
		"password_set_source":"","rotation":{"turn":{"phase":"sent","begun":ZERO,"by":"","actor":""}},"credential_version":0,
		"became_current":ZERO,"timeout":0,"retry_attempts":0,"modules":null,"policy":"","modified":ZERO,"writes":0}`},
	"a directory": {KindDirectory, `
		{"storage_version":4,"id":"","basis":0,"type":"","url":"","user":"","secret":SECRET,"previous":SECRET,
		"candidates":[{"password":SECRET,"deadline":ZERO}],"rotation":{"turn":{"phase":"sent","begun":ZERO,"by":"","actor":"",
		"password":SECRET}},"allowed_usernames":null,"timeout":0,"modified":ZERO,"writes":0}`},
	"a directory without secrets": {KindDirectory, `
		{"storage_version":4,"id":"","basis":0,"type":"","url":"","user":"","secret":"","allowed_usernames":null,"timeout":0,
		"modified":ZERO,"writes":0}`},
	"a signer": {KindSigner, `
		{"storage_version":4,"signer":{"id":"","revision":0,"url":"","audience":"","allowed_usernames":null,
		"allowed_server_hosts":null,"token_ttl":0,"certificate_ttl":0,"renew_before":0},"keys":[{"alias":"","phase":"","sha256":"",
		"not_after":ZERO,"certificate":"","private":SECRET},{"alias":"","phase":"","sha256":"","not_after":ZERO,"certificate":""}],
		"timeout":0,"modified":ZERO,"writes":0}`},
}

func TestSecretsAreStoredButNeverPrinted(t *testing.T) {
	t.Parallel()
	expand := strings.NewReplacer("SECRET", `"Canary\u003c\u0026\"\\\n\u2028ü"`, "ZERO", `"0001-01-01T00:00:00Z"`, "\n\t\t", "")
	for name, tt := range entriesWithSecrets {
		want := expand.Replace(tt.json) + "\n"
		d := jsonStorage{unreadable: &unreadableKeys{}, storage: &logical.InmemStorage{}}
		entry := tt.kind.newEntry()
		if err := (&logical.StorageEntry{Value: []byte(want)}).DecodeJSON(entry); err != nil {
			t.Fatal(err)
		}
		if err := d.put(t.Context(), "key", entry); err != nil {
			t.Fatal(err)
		}

		if stored, _ := d.storage.Get(t.Context(), "key"); string(stored.Value) != want {
			t.Errorf("%s is stored as\n%swant\n%s", name, stored.Value, want)
		}
		assertNotPrinted(t, entry)
	}
}

func TestFingerprintKeyIsNeverPrinted(t *testing.T) {
	t.Parallel()
	storage := &logical.InmemStorage{}
	if err := storage.Put(t.Context(), &logical.StorageEntry{Key: fingerprintSaltPath, Value: []byte("Canary")}); err != nil {
		t.Fatal(err)
	}
	f := &fingerprinter{disk: jsonStorage{unreadable: &unreadableKeys{}, storage: storage}, keyLoadLock: make(chan struct{}, 1)}
	if _, err := f.fingerprint(t.Context(), "A@pod", secret.New("Some-Horse-1")); err != nil {
		t.Fatal(err)
	}
	f.disk = jsonStorage{}
	assertNotPrinted(t, f)
}

// assertNotPrinted formats and logs value, by itself and inside other values, and searches the output for the canary.
func assertNotPrinted[T any](t *testing.T, value T) {
	t.Helper()
	const canary = "Canary"
	var out bytes.Buffer
	for _, v := range []any{value, &value, []T{value}, struct{ Exported, unexported T }{value, value}} {
		for _, verb := range []string{"%v", "%+v", "%#v", "%s", "%q", "%x", "%d", "%t", "%p"} {
			fmt.Fprintf(&out, verb+"\n", v)
		}
		hclog.New(&hclog.LoggerOptions{Output: &out}).Error("x", "value", v)
		slog.New(slog.NewTextHandler(&out, nil)).Error("x", "value", v)
	}

	for line := range strings.Lines(out.String()) {
		if strings.Contains(line, canary) || strings.Contains(line, fmt.Sprintf("%x", canary)) {
			t.Fatalf("a secret was printed: %s", line)
		}
	}
}

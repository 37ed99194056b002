package main

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"
	"time"
)

func TestCompletionDoesNotWaitForVault(t *testing.T) {
	vault := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }))
	defer vault.Close()
	t.Setenv("VAULT_TOKEN", canary)
	var out bytes.Buffer
	began := time.Now()
	code := run(t.Context(), []string{"__complete", "status", "--address", vault.URL, "--timeout", "20s", ""},
		process{environ: func(string) string { return "" }, out: &out, err: t.Output()})
	if took := time.Since(began); code != 0 || out.String() != ":4\n" || took > 10*time.Second {
		t.Errorf("exit code %d and output %q after %s, want no names after about %s", code, &out, took, completionTime)
	}
}

func TestCompletionDoesNotLogIn(t *testing.T) {
	t.Parallel()
	vault := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { t.Errorf("Vault was asked for %s", r.URL) }))
	defer vault.Close()

	dir := t.TempDir()
	for name, text := range map[string]string{
		"agent.yaml": "vault: {auth: {method: approle, role_id: agent, secret_id_file: ./secret-id}}", "secret-id": "single-use",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	run(t.Context(), []string{"__complete", "status", "--address", vault.URL, "--config", filepath.Join(dir, "agent.yaml"), ""},
		process{environ: func(string) string { return "" }, out: t.Output(), err: t.Output()})
}

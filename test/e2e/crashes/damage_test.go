//go:build e2e

package crashes_test

import (
	"bytes"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// withChangedByte returns the file of an entry with another letter in the middle of its encrypted value.
func withChangedByte(file []byte) []byte {
	changed := bytes.Clone(file)
	if middle := len(file) / 2; changed[middle] == 'A' {
		changed[middle] = 'B'
	} else {
		changed[middle] = 'A'
	}
	return changed
}

func cutOff(file []byte) []byte { return file[:len(file)/2] }

// entryFiles returns the file of one entry of each kind, and of every ledger, by its key. It leaves out those of the integration ap.
func entryFiles(t *testing.T, root string) map[string]string {
	files := map[string]string{}
	var kinds []string
	e2etest.MustDo(t, filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || entry.Name() == "_ap" {
			return err
		}

		folder, _ := filepath.Rel(root, filepath.Dir(path))
		key := filepath.ToSlash(filepath.Join(folder, entry.Name()[1:]))
		if kind, _, _ := strings.Cut(key, "/"); kind == "ledger" || !slices.Contains(kinds, kind) {
			kinds = append(kinds, kind)
			files[key] = path
		}
		return nil
	}))
	return files
}

// TestDamagedFileStopsOnlyWhatNeedsIt damages each kind of entry in turn, in both of the ways that the engine tells apart by Vault's words.
func TestDamagedFileStopsOnlyWhatNeedsIt(t *testing.T) {
	t.Parallel()
	server := e2etest.OwnVault(t, vaultdev.StartFile)
	m := e2etest.NewMount(t, server, "")
	password := e2etest.NewPassword()
	pod, signer := e2etest.StartSigningPod(t, password)
	e2etest.MustDo(t, pod.Pod().AddUser(oraclesim.User{Name: "API_AP", Password: password}))

	signer = signer.With(e2etest.Fields{"directory": "domain", "client_id": e2etest.SigningApp, "scope": pod.Pod().Domain.FusionScope()})
	m.Write("policies/own", e2etest.Fields{"check_period": "24h"}).Want(http.StatusNoContent)
	m.Write("directories/domain", e2etest.DomainDirectory(pod, password)).Want(http.StatusOK)
	m.Write("signers/fin", signer).Want(http.StatusOK)
	m.Write("signers/fin/check", nil).Want(http.StatusOK)
	needs := e2etest.Fields{"policy": "own", "directory": "domain", "signer": "fin"}
	m.Write("integrations/gl", e2etest.Integration(pod, e2etest.User, password).With(needs)).Want(http.StatusOK)
	m.Write("integrations/ap", e2etest.Integration(pod, "API_AP", password)).Want(http.StatusOK)
	m.Read("audit").Want(http.StatusOK)

	mount, err := server.Client().Sys().GetMountWithContext(t.Context(), m.Path)
	e2etest.MustDo(t, err)
	root := filepath.Join(server.DataDir(), "logical", mount.UUID)
	e2etest.MustDo(t, server.Kill())
	intact := t.TempDir()
	e2etest.MustDo(t, os.CopyFS(intact, os.DirFS(root)))

	for key, path := range entryFiles(t, root) {
		for how, damage := range map[string]func([]byte) []byte{"changed": withChangedByte, "cut off": cutOff} {
			e2etest.MustDo(t, os.RemoveAll(root))
			e2etest.MustDo(t, os.CopyFS(root, os.DirFS(intact)))
			file, err := os.ReadFile(path)
			e2etest.MustDo(t, err)
			e2etest.MustDo(t, os.WriteFile(path, damage(file), 0o600))
			e2etest.MustDo(t, server.Restart(t.Context()))

			t.Logf("%s is %s", key, how)
			checkAfterDamage(t, m, key, how == "cut off")
			e2etest.MustDo(t, server.Kill())
		}
	}
}

// checkAfterDamage checks that each integration is served, and is either checked or reported.
func checkAfterDamage(t *testing.T, m e2etest.Mount, key string, mayPass bool) {
	t.Helper()
	var stopped []string
	for _, name := range []string{"ap", "gl"} {
		if key != "integration/"+name {
			m.Read("creds/" + name).Want(http.StatusOK)
		}

		// A check may be the first to read the entry, and then fails.
		m.Write("check/"+name, nil)
		if m.Read("status/"+name).Want(http.StatusOK).Text("reason") == "storage_unreadable" {
			stopped = append(stopped, name)
		} else {
			m.Write("check/"+name, nil).Want(http.StatusOK).Has(e2etest.Fields{"severity": "ok", "no_result": nil})
		}
	}
	m.Read("report").Want(http.StatusOK)

	var want int
	switch kind, _, _ := strings.Cut(key, "/"); {
	case kind == "config", kind == "fingerprint_key" && mayPass:
		want = 2
	case slices.Contains([]string{"integration", "policy", "directory", "signer", "ledger"}, kind):
		want = 1
	case mayPass && (kind == "record" || kind == "health"): // these are replaced after ten minutes
		want = 1
	}
	if len(stopped) != want {
		t.Errorf("with %s damaged, %q are stopped, want %d integrations", key, stopped, want)
	}

	if key != "audit_since" || !mayPass {
		m.Read("audit").Want(http.StatusOK)
	}
}

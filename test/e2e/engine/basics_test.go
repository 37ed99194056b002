//go:build e2e

package engine_test

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"maps"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

func TestPluginIsRegisteredByItsHash(t *testing.T) {
	t.Parallel()
	server := e2etest.SharedVault(t)
	binary, err := e2etest.PluginBinary(e2etest.FirstVersion)
	if err != nil {
		t.Fatal(err)
	}
	raw, err := os.ReadFile(binary)
	if err != nil {
		t.Fatal(err)
	}

	plugin := api.RegisterPluginInput{Name: "tampered", Type: api.PluginTypeSecrets, Version: e2etest.FirstVersion}
	got, err := server.Client().Sys().GetPluginWithContext(t.Context(), &api.GetPluginInput{
		Name: e2etest.PluginName, Type: api.PluginTypeSecrets, Version: e2etest.FirstVersion,
	})
	if err != nil {
		t.Fatal(err)
	}
	if want := fmt.Sprintf("%x", sha256.Sum256(raw)); got.SHA256 != want {
		t.Errorf("the catalog has the hash %s, want %s", got.SHA256, want)
	}

	plugin.Command, plugin.SHA256 = got.Command, strings.Repeat("0", sha256.Size*2)
	if _, err := server.Client().Sys().RegisterPluginWithContextDetailed(t.Context(), &plugin); err != nil {
		t.Fatal(err)
	}

	if err := vaultdev.Mount(t.Context(), server.Client(), "tampered", "tampered", e2etest.FirstVersion); err == nil {
		t.Error("a binary with another hash was mounted")
	}
}

func TestSmokeMountStoresVerifiedPassword(t *testing.T) {
	t.Parallel()
	password := e2etest.NewPassword()
	pod := e2etest.StartPod(t, oraclesim.User{Name: e2etest.User, Password: password})
	m := e2etest.NewMount(t, e2etest.SharedVault(t), "")

	m.Write("config", e2etest.Fields{"allowed_hosts": "*.oraclecloud.com"}).Want(http.StatusNoContent)
	m.Write("integrations/gl", e2etest.Integration(pod, e2etest.User, password)).Want(http.StatusBadRequest).HasMessage("allowed_hosts")
	if n := len(pod.Pod().Requests()); n > 0 {
		t.Fatalf("a host that is not allowed got %d requests", n)
	}
	m.Write("config", e2etest.Fields{"allowed_hosts": []string{"localhost"}, "max_concurrent_checks": 8}).Want(http.StatusNoContent)
	m.Read("config").Want(http.StatusOK).Has(e2etest.Fields{
		"allowed_hosts": []string{"localhost"}, "max_concurrent_checks": 8, "disable_automated_sweep": false,
	})

	written := m.Write("integrations/gl", e2etest.Integration(pod, e2etest.User, password).With(e2etest.Fields{
		"modules": "GL,Accounts Payable",
	})).Want(http.StatusOK)
	written.Has(e2etest.Fields{"credential_version": 1, "state": "ok"}).HasMessage("password_set_time")
	if n := e2etest.Logins(pod, e2etest.User); n != 2 {
		t.Errorf("writing two modules asked %d times, want once for each", n)
	}
	m.List("integrations").Want(http.StatusOK).Has(e2etest.Fields{"keys": []string{"gl"}})
	m.Read("integrations/gl").Want(http.StatusOK).Has(e2etest.Fields{
		"server_url": pod.URL(), "username": e2etest.User, "modules": []string{"GL", "AP"}, "policy": "default",
		"timeout": 30, "retry_attempts": 3, "password_set": true, "password": nil, "credential_version": 1,
	})
	m.Read("info").Want(http.StatusOK).Has(e2etest.Fields{"version": e2etest.FirstVersion, "name": "vault-plugin-secrets-oracle-financials"})
	m.Delete("integrations/gl").Want(http.StatusNoContent)
	m.Read("creds/gl").Want(http.StatusNotFound)
}

func TestCredsAndConnectorServeSameCredential(t *testing.T) {
	t.Parallel()
	m, pod, password := e2etest.NewVerifiedMount(t, e2etest.SharedVault(t))
	creds := m.Read("creds/gl").Want(http.StatusOK)
	creds.Has(e2etest.Fields{
		"server_url": pod.URL(), "rest_api_url": pod.URL() + "/fscmRestApi/resources/latest/", "username": e2etest.User,
		"password": password, "timeout": 30, "retry_attempts": 3, "modules": []string{"GL"}, "credential_version": 1,
		// No rotation is scheduled, so the ttl is a minute and the period is the password's maximum age.
		"ttl": 60, "rotation_period": 90 * 24 * 60 * 60,
	})
	if set, err := time.Parse(time.RFC3339, creds.Text("last_vault_rotation")); err != nil || time.Since(set).Abs() > e2etest.WaitLimit {
		t.Errorf("last_vault_rotation is %s (%v), want the time of the write", creds.Text("last_vault_rotation"), err)
	}
	if !bytes.Contains(creds.Raw, []byte(`"lease_id":"","renewable":false,"lease_duration":0`)) {
		t.Error("the credential has a lease")
	}

	connector := m.Read("connector/gl").Want(http.StatusOK)
	want := map[string]any{
		"oracle-financials-server-url": pod.URL(), "oracle-financials-username": e2etest.User,
		"oracle-financials-password": password, "oracle-financials-timeout": "30", "oracle-financials-retry-attempts": "3",
	}
	if got := slices.Sorted(maps.Keys(connector.Data)); !slices.Equal(got, slices.Sorted(maps.Keys(want))) {
		t.Errorf("connector/ has the fields %q", got)
	}
	connector.Has(want)
	m.List("creds").Want(http.StatusOK).Has(e2etest.Fields{"keys": []string{"gl"}})
}

func TestCheckStatusListAndReportAgree(t *testing.T) {
	t.Parallel()
	m, pod, _ := e2etest.NewVerifiedMount(t, e2etest.SharedVault(t))
	checked := m.Write("check/gl", nil).Want(http.StatusOK).Has(e2etest.Fields{"state": "ok", "severity": "ok", "held": false})
	if n := e2etest.Logins(pod, e2etest.User); n != 2 {
		t.Errorf("a write and a check spent %d logins, want 2", n)
	}
	status := m.Read("status/gl").Want(http.StatusOK)
	status.Has(e2etest.Fields{"state": "ok", "reason": checked.Text("reason"), "confidence": "confirmed", "last_check_time": checked.Text("last_check_time")})

	list := m.List("status").Want(http.StatusOK).Has(e2etest.Fields{"keys": []string{"gl"}})
	infos, _ := list.Data["key_info"].(map[string]any)
	info, _ := infos["gl"].(map[string]any)
	for _, name := range []string{"state", "severity", "password_expiry_time", "next_check_time"} {
		if fmt.Sprint(info[name]) != status.Text(name) || info[name] == nil {
			t.Errorf("key_info has %s %v, status has %s", name, info[name], status.Text(name))
		}
	}
	if info["username"] != e2etest.User || info["server_url"] != pod.URL() {
		t.Errorf("key_info is %v, want the user and the pod", info)
	}

	report := m.Read("report").Want(http.StatusOK).Has(e2etest.Fields{"counts": map[string]any{"ok": 1}, "full": true, "version": e2etest.FirstVersion})
	rows, _ := report.Data["integrations"].([]any)
	if len(rows) != 1 || rows[0].(map[string]any)["name"] != "gl" || rows[0].(map[string]any)["state"] != "ok" {
		t.Errorf("the report has %v", rows)
	}
	since := map[string][]string{"since": {report.Text("revision")}}
	m.ReadWith("report", since).Want(http.StatusOK).Has(e2etest.Fields{"full": false, "integrations": []any{}, "counts": map[string]any{"ok": 1}})
	m.Delete("integrations/gl").Want(http.StatusNoContent)
	m.ReadWith("report", since).Want(http.StatusOK).Has(e2etest.Fields{"deleted": []string{"gl"}, "counts": map[string]any{}})
}

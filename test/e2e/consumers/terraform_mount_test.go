//go:build e2e

package consumers_test

import (
	"encoding/json"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// One apply mounts the engine and stores a password, as the comments of mount.tf say. The password outlasts an upgrade and a destroy.
func TestTerraformManagesTheMount(t *testing.T) {
	t.Parallel()
	forTofuAndTerraform(t, manageMount)
}

func manageMount(t *testing.T, binary string) {
	const (
		plugin = "vault-plugin-secrets-oracle-financials"
		second = "v0.2.0"
	)
	server := e2etest.OwnVault(t, vaultdev.StartDev)
	m := e2etest.Mount{T: t, Client: server.Client(), Path: "oracle-financials"}
	password := e2etest.NewPassword()
	pod := e2etest.StartPod(t, oraclesim.User{Name: e2etest.User, Password: password})
	checksums := map[string]string{}
	for _, version := range []string{e2etest.FirstVersion, second} {
		program, err := e2etest.PluginBinary(version)
		e2etest.MustDo(t, err)
		if version == second { // OwnVault has installed the first
			e2etest.MustDo(t, os.Link(program, e2etest.PluginPath(server, program)))
		}
		checksums[version] = sum(string(e2etest.ReadAll(t, program)))
	}
	variables := func(running string, registered ...string) []string {
		listed := map[string]string{}
		for _, version := range registered {
			listed[version] = checksums[version]
		}
		text, err := json.Marshal(listed)
		e2etest.MustDo(t, err)
		return []string{"-input=false", "-var", "plugin_version=" + running, "-var", "plugin_checksums=" + string(text)}
	}
	apply := []string{"apply", "-auto-approve"}

	r := newTofu(m, server, binary, m.Client.Token(), "mount.tf")
	r.writeFile("config.tf", `variable "server_url" { default = "`+pod.URL()+`" }
variable "mount" { default = "oracle-financials" }
variable "name" { default = "gl" }
resource "vault_generic_endpoint" "config" {
  path                 = "oracle-financials/config"
  ignore_absent_fields = true
  disable_delete       = true
  data_json            = jsonencode({ allowed_hosts = ["localhost"] })
  depends_on           = [vault_mount.oracle_financials]
}`)
	r.example(server, "terraform/handover.tf",
		"  write_fields", "  mount_id = vault_mount.oracle_financials.id\n  depends_on = [vault_generic_endpoint.config]\n  write_fields")
	first := variables(e2etest.FirstVersion, e2etest.FirstVersion)
	r.want(0, slices.Concat(apply, first, []string{
		"-var", "hand_over=true", "-var", "username=" + e2etest.User, "-var", "password=" + password, "-var", "ca_cert=" + string(pod.CACertPEM()),
	})...)
	m.Read("creds/gl").Want(http.StatusOK).Has(e2etest.Fields{"password": password})
	r.wantPlan(0, first...)

	r.want(1, slices.Concat(apply, variables(e2etest.FirstVersion, second))...) // it would deregister the version of the mount
	r.want(0, slices.Concat(apply, variables(second, e2etest.FirstVersion, second))...)
	m.Read("info").Has(e2etest.Fields{"version": e2etest.FirstVersion})
	reload := func() {
		_, err := m.Client.Sys().ReloadPluginWithContext(t.Context(), &api.ReloadPluginInput{Plugin: plugin, Scope: "global"})
		e2etest.MustDo(t, err)
	}
	reload()
	m.Read("info").Has(e2etest.Fields{"version": second})
	last := variables(second, second)
	r.want(0, slices.Concat(apply, last)...)
	r.wantPlan(0, last...)

	if code, output := r.run(slices.Concat([]string{"destroy", "-auto-approve"}, last)...); code == 0 || !strings.Contains(output, "prevent_destroy") {
		t.Errorf("destroy exits with %d:\n%s", code, output)
	}
	reload() // like a restart, it needs the catalog
	m.Read("creds/gl").Want(http.StatusOK).Has(e2etest.Fields{"password": password})
}

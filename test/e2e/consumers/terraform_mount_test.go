//go:build e2e

package consumers_test

import (
	"encoding/json"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

const (
	pluginName    = "vault-plugin-secrets-oracle-financials"
	secondVersion = "v0.2.0"
)

// bareVault is a Vault that has the programs of two versions, and has registered neither.
type bareVault struct {
	t         *testing.T
	server    *vaultdev.Server
	binary    string // OpenTofu or Terraform
	checksums map[string]string
}

func newBareVault(t *testing.T, binary string) bareVault {
	t.Helper()
	v := bareVault{t: t, server: e2etest.OwnVault(t, vaultdev.StartDev), binary: binary, checksums: map[string]string{}}
	for _, version := range []string{e2etest.FirstVersion, secondVersion} {
		program, err := e2etest.PluginBinary(version)
		e2etest.MustDo(t, err)
		if version == secondVersion { // OwnVault has installed the first
			e2etest.MustDo(t, os.Link(program, e2etest.PluginPath(v.server, program)))
		}
		v.checksums[version] = sum(string(e2etest.ReadAll(t, program)))
	}

	first := &api.DeregisterPluginInput{Name: pluginName, Type: api.PluginTypeSecrets, Version: e2etest.FirstVersion}
	e2etest.MustDo(t, v.server.Client().Sys().DeregisterPluginWithContext(t.Context(), first))
	return v
}

// state returns a folder with its own state, for the mount at path.
func (v bareVault) state(path string, examples ...string) tofu {
	m := e2etest.Mount{T: v.t, Client: v.server.Client(), Path: path}
	return newTofu(m, v.server, v.binary, m.Client.Token(), examples...)
}

// copyMount puts mount.tf into the folder, with that folder's path.
func (v bareVault) copyMount(r tofu, replace ...string) {
	replace = append(replace, `= "oracle-financials"`, `= "`+r.Path+`"`, "=oracle-financials", "="+r.Path)
	r.example(v.server, "terraform/mount.tf", replace...)
}

// registering returns the flag that sets plugin_checksums.
func (v bareVault) registering(versions ...string) string {
	listed := map[string]string{}
	for _, version := range versions {
		listed[version] = v.checksums[version]
	}
	text, err := json.Marshal(listed)
	e2etest.MustDo(v.t, err)
	return "-var=plugin_checksums=" + string(text)
}

// running returns the flag that sets plugin_version.
func running(version string) string { return "-var=plugin_version=" + version }

// reload runs the command from the comments of the folder's mount.tf. Like a restart of Vault, it needs the catalog.
func (v bareVault) reload(r tofu) {
	v.t.Helper()
	command := regexp.MustCompile(`#     vault (.*reload.*)`).FindSubmatch(e2etest.ReadAll(v.t, filepath.Join(r.dir, "mount.tf")))
	vault, err := vaultdev.Binary(v.t.Context())
	e2etest.MustDo(v.t, err)

	cmd := exec.CommandContext(v.t.Context(), vault, strings.Fields(string(command[1]))...)
	cmd.Env = r.env
	if out, err := cmd.CombinedOutput(); err != nil {
		v.t.Fatalf("reload %s: %v\n%s", r.Path, err, out)
	}
}

// apply runs an apply, and checks its exit code.
func (r tofu) apply(code int, variables ...string) {
	r.T.Helper()
	r.want(code, append([]string{"apply", "-auto-approve", "-input=false"}, variables...)...)
}

// One apply mounts the engine and stores a password, as the comments of mount.tf say. The password outlasts an upgrade and a destroy.
func TestTerraformManagesTheMount(t *testing.T) {
	t.Parallel()
	forTofuAndTerraform(t, manageMount)
}

func manageMount(t *testing.T, binary string) {
	v := newBareVault(t, binary)
	password := e2etest.NewPassword()
	pod := e2etest.StartPod(t, oraclesim.User{Name: e2etest.User, Password: password})
	catalog, r := v.state("", "plugin.tf"), v.state("oracle-financials", "mount.tf")
	catalog.apply(0, v.registering(e2etest.FirstVersion))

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
	r.example(v.server, "terraform/handover.tf",
		"  write_fields", "  mount_id = vault_mount.oracle_financials.id\n  depends_on = [vault_generic_endpoint.config]\n  write_fields")
	r.apply(0, running(e2etest.FirstVersion),
		"-var=hand_over=true", "-var=username="+e2etest.User, "-var=password="+password, "-var=ca_cert="+string(pod.CACertPEM()))
	r.Read("creds/gl").Want(http.StatusOK).Has(e2etest.Fields{"password": password})
	r.wantPlan(0, running(e2etest.FirstVersion))

	r.apply(1, running(secondVersion))             // it is not registered yet
	catalog.apply(1, v.registering(secondVersion)) // it would deregister the version of the mount
	catalog.apply(0, v.registering(e2etest.FirstVersion, secondVersion))
	r.apply(1, running(secondVersion)) // the provider has recorded the version that Vault refused
	version := secondVersion
	e2etest.MustDo(t, r.Client.Sys().TuneMountAllowNilWithContext(t.Context(), r.Path, api.TuneMountConfigInput{PluginVersion: &version}))
	r.apply(0, running(secondVersion))
	r.Read("info").Has(e2etest.Fields{"version": e2etest.FirstVersion})
	v.reload(r)
	r.Read("info").Has(e2etest.Fields{"version": secondVersion})
	r.wantPlan(0, running(secondVersion))

	code, output := r.run("destroy", "-auto-approve", "-input=false", running(secondVersion))
	if code == 0 || !strings.Contains(output, "prevent_destroy") {
		t.Errorf("destroy exits with %d:\n%s", code, output)
	}
	v.reload(r)
	r.Read("creds/gl").Want(http.StatusOK).Has(e2etest.Fields{"password": password})
}

// Production and test begin with states that each hold the plugin. They take today's files, and then test is upgraded and given up.
func TestTerraformForTestLeavesProductionAlone(t *testing.T) {
	t.Parallel()
	forTofuAndTerraform(t, giveUpTest)
}

func giveUpTest(t *testing.T, binary string) {
	v := newBareVault(t, binary)
	first := v.registering(e2etest.FirstVersion)
	prod, test := v.state("erp-prod"), v.state("erp-test")
	earlier := string(e2etest.ReadAll(t, "testdata/terraform/mount.tf"))
	for _, r := range []tofu{prod, test} {
		r.writeFile("mount.tf", strings.Replace(earlier, `= "oracle-financials"`, `= "`+r.Path+`"`, 1))
		r.apply(0, running(e2etest.FirstVersion), first)
	}

	for _, r := range []tofu{test, prod} {
		v.copyMount(r)
		r.apply(0, running(e2etest.FirstVersion))
		r.wantPlan(0, running(e2etest.FirstVersion))
		v.reload(r)
	}

	catalog := v.state("", "plugin.tf")
	comments := strings.ReplaceAll(string(e2etest.ReadAll(t, filepath.Join(catalog.dir, "plugin.tf"))), "v0.1.0", e2etest.FirstVersion)
	imported := regexp.MustCompile(`'(vault_plugin\S+)' (secret/\S+)`).FindStringSubmatch(comments)
	catalog.want(0, "import", "-input=false", first, imported[1], imported[2])
	catalog.wantPlan(0, first)

	// Production's new version is applied, but waits for a reload at a quiet time.
	catalog.apply(0, v.registering(e2etest.FirstVersion, secondVersion))
	prod.apply(0, running(secondVersion))
	test.apply(0, running(secondVersion))
	v.reload(test)
	test.Read("info").Has(e2etest.Fields{"version": secondVersion})
	prod.Read("info").Has(e2etest.Fields{"version": e2etest.FirstVersion})

	v.copyMount(test, "prevent_destroy = true", "prevent_destroy = false")
	test.want(0, "destroy", "-auto-approve", "-input=false", running(secondVersion))
	v.reload(prod)
	prod.Read("info").Want(http.StatusOK).Has(e2etest.Fields{"version": secondVersion})
}

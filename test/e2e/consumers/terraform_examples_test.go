//go:build e2e

package consumers_test

import (
	"archive/zip"
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// tofu runs OpenTofu or Terraform in a directory with files from docs/examples/terraform.
type tofu struct {
	*vaultProgram
	binary string
	env    []string
}

// forTofuAndTerraform runs test with each of the two programs. It skips one that is missing, which make consumers gets.
func forTofuAndTerraform(t *testing.T, test func(t *testing.T, binary string)) {
	t.Helper()
	for name, variable := range map[string]string{"tofu": "TOFU_BIN", "terraform": "TERRAFORM_BIN"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if os.Getenv(variable) == "" || os.Getenv("TERRAFORM_PROVIDER_VAULT") == "" {
				t.Skipf("%s and TERRAFORM_PROVIDER_VAULT name no programs: make consumers runs this test", variable)
			}
			test(t, os.Getenv(variable))
		})
	}
}

// newTofu returns a tofu that runs binary with the given Vault token.
func newTofu(m e2etest.Mount, server *vaultdev.Server, binary, token string, examples ...string) tofu {
	m.T.Helper()
	provider := os.Getenv("TERRAFORM_PROVIDER_VAULT")
	run := tofu{vaultProgram: &vaultProgram{Mount: m, dir: m.T.TempDir()}, binary: binary}
	plugins := m.T.TempDir()
	e2etest.MustDo(m.T, os.Symlink(provider, filepath.Join(plugins, "terraform-provider-vault")))
	config := run.writeFile("tofurc", `provider_installation { dev_overrides { "hashicorp/vault" = "`+plugins+`" } }`)
	run.env = []string{
		"HOME=" + run.dir, "PATH=" + os.Getenv("PATH"), "TF_CLI_CONFIG_FILE=" + config, "TF_IN_AUTOMATION=1", "CHECKPOINT_DISABLE=1",
		"VAULT_ADDR=" + server.Address(), "VAULT_TOKEN=" + token,
	}

	for _, name := range append(examples, "provider.tf") {
		run.example(server, "terraform/"+name)
	}
	return run
}

// run runs a command and returns its exit code and output. The output must contain no password.
func (r tofu) run(args ...string) (code int, output string) {
	r.T.Helper()
	cmd := exec.CommandContext(r.T.Context(), r.binary, slices.Insert(args, 1, "-no-color")...)
	cmd.Dir, cmd.Env = r.dir, r.env
	out, err := cmd.CombinedOutput()
	if failed := (*exec.ExitError)(nil); err != nil && !errors.As(err, &failed) {
		r.T.Fatalf("run tofu: %v", err)
	}
	for _, found := range e2etest.Occurrences(out, e2etest.Marker) {
		r.T.Errorf("tofu %s prints a password: %s", args[0], found)
	}
	return cmd.ProcessState.ExitCode(), string(out)
}

// want runs a command and checks its exit code.
func (r tofu) want(code int, args ...string) {
	r.T.Helper()
	if got, output := r.run(args...); got != code {
		r.T.Errorf("tofu %s exits with %d, want %d:\n%s", args[0], got, code, output)
	}
}

// wantPlan runs a plan and checks its exit code: 0 without changes, and 2 with changes.
func (r tofu) wantPlan(code int, variables ...string) {
	r.T.Helper()
	r.want(code, append([]string{"plan", "-detailed-exitcode", "-input=false"}, variables...)...)
}

// Both programs run the examples unchanged. The password reaches Vault, but neither the state nor the plan. The other fields show no
// drift before or after rotations, and an apply undoes a manual change.
func TestTerraformRunsTheExamples(t *testing.T) {
	t.Parallel()
	forTofuAndTerraform(t, runExamples)
}

func runExamples(t *testing.T, binary string) {
	server := e2etest.SharedVault(t)
	m := e2etest.NewMount(t, server, "")
	pod := e2etest.StartRotatingPod(t, oraclesim.Switches{})
	password := e2etest.NewPassword()
	e2etest.MustDo(t, pod.Pod().AddUser(oraclesim.User{Name: "API_GL", Password: password}))
	m.AddFusion(pod, "gl")
	r := newTofu(m, server, binary, m.Token(e2etest.OperatorPolicy, false), "main.tf", "handover.tf")
	r.wantPlan(1, "-var", "server_url="+pod.URL()) // the mount and the name have no defaults
	where := []string{"-var", "mount=" + m.Path, "-var", "name=gl", "-var", "server_url=" + pod.URL()}
	handover := append([]string{
		"-parallelism=1",
		"-var", "hand_over=true", "-var", "username=API_GL", "-var", "password=" + password, "-var", "ca_cert=" + string(pod.CACertPEM()),
	}, where...)

	// A forgotten password is an error, both without a handover and in one.
	apply := append([]string{"apply", "-auto-approve", "-input=false"}, where...)
	r.want(1, apply...)
	r.want(1, append(apply, "-var", "hand_over=true", "-var", "username=API_GL", "-var", "ca_cert="+string(pod.CACertPEM()))...)
	m.Read("integrations/gl").Want(http.StatusNotFound)

	r.want(0, append([]string{"apply", "-auto-approve", "-input=false"}, handover...)...)
	m.Read("integrations/gl").Want(http.StatusOK).Has(e2etest.Fields{"policy": "gl", "modules": []string{"GL", "AP"}, "timeout": 45})
	m.Read("creds/gl").Want(http.StatusOK).Has(e2etest.Fields{"password": password, "credential_version": 1})
	if n := e2etest.Refusals(pod, "API_GL"); n != 0 {
		t.Errorf("%d logins were refused", n)
	}
	r.wantPlan(0, where...)
	r.want(0, append([]string{"plan", "-input=false", "-out=" + filepath.Join(r.dir, "kept")}, handover...)...)
	for what, raw := range map[string][]byte{
		"state": e2etest.ReadAll(t, filepath.Join(r.dir, "terraform.tfstate")),
		"plan":  unzipped(t, filepath.Join(r.dir, "kept")),
	} {
		if len(raw) == 0 {
			t.Errorf("the %s is empty", what)
		}
		for _, found := range e2etest.Occurrences(raw, e2etest.Marker) {
			t.Errorf("the %s holds a password: %s", what, found)
		}
	}

	// A plan for a test pod, whose user has the same name, must not take the integration over.
	testPod := e2etest.StartRotatingPod(t, oraclesim.Switches{})
	e2etest.MustDo(t, testPod.Pod().AddUser(oraclesim.User{Name: "API_GL", Password: password}))
	r.wantPlan(1, append(handover, "-var", "server_url="+testPod.URL(), "-var", "ca_cert="+string(testPod.CACertPEM()))...)
	m.Read("creds/gl").Want(http.StatusOK).Has(e2etest.Fields{"server_url": pod.URL(), "password": password})

	m.Patch("integrations/gl", e2etest.Fields{"directory": "gl"}).Want(http.StatusOK)
	for n := range 2 {
		m.Write("rotate/gl", nil).Want(http.StatusOK).Has(e2etest.Fields{"credential_version": n + 2, "rotation_phase": "idle"})
		r.wantPlan(0, where...)
	}
	m.Patch("integrations/gl", e2etest.Fields{"timeout": 20}).Want(http.StatusOK)
	r.wantPlan(2, where...)
	r.want(0, append([]string{"apply", "-auto-approve", "-input=false"}, where...)...)
	r.wantPlan(0, where...)
	served := m.Read("creds/gl").Want(http.StatusOK).Has(e2etest.Fields{"credential_version": 3, "timeout": 45})

	reader := newTofu(m, server, binary, m.Token(e2etest.ApplicationPolicy, false), "read.tf")
	reader.writeFile("uses.tf", `resource "terraform_data" "uses" {
  lifecycle {
    precondition {
      condition     = sha256(ephemeral.vault_generic_secret.oracle.data["password"]) == "`+sum(served.Text("password"))+`"
      error_message = "another password was read"
    }
  }
}`)
	reader.want(0, "apply", "-auto-approve", "-input=false", "-var", "read_mount="+m.Path, "-var", "read_name=gl")
	for _, found := range e2etest.Occurrences(e2etest.ReadAll(t, filepath.Join(reader.dir, "terraform.tfstate")), served.Text("password")) {
		t.Errorf("the state holds a password that was read: %s", found)
	}

	r.want(0, append([]string{"destroy", "-auto-approve", "-input=false"}, where...)...)
	m.Read("creds/gl").Want(http.StatusOK).Has(e2etest.Fields{"password": served.Text("password")})
}

// unzipped returns the contents of all files in a saved plan.
func unzipped(t *testing.T, path string) []byte {
	t.Helper()
	archive, err := zip.OpenReader(path)
	e2etest.MustDo(t, err)
	defer archive.Close()
	var all bytes.Buffer

	for _, file := range archive.File {
		content, err := file.Open()
		e2etest.MustDo(t, err)
		_, err = io.Copy(&all, content)
		e2etest.MustDo(t, err)
		e2etest.MustDo(t, content.Close())
	}
	return all.Bytes()
}

// sum returns the same value as OpenTofu's function sha256.
func sum(text string) string {
	hash := sha256.Sum256([]byte(text))
	return hex.EncodeToString(hash[:])
}

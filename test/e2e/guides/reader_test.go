//go:build e2e

package guides_test

import (
	"context"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/internal/ports"
	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// The example values of the pages.
const (
	podHost     = "abcd.fa.us2.oraclecloud.com"
	domainHost  = "idcs-0123.identity.oraclecloud.com"
	application = "2c3d4e"
)

const defaultMount = "oracle-financials"

// Besides the names of the shipped Vault policies, a role is one of these.
const (
	anonymous = ""          // has no Vault token
	installer = "installer" // has the root token
)

// A reader types the commands of the manual into a real Vault with a simulated Oracle behind it.
type reader struct {
	t        *testing.T
	vault    *vaultdev.Server
	oracle   *oraclesim.Server
	dir      string
	mount    string            // the value of MOUNT
	password string            // the first password of every user, and the secret of every client
	values   *strings.Replacer // replaces the example values by this test's
	exports  string            // the export commands so far
	tokens   map[string]string // Vault tokens by role
	proxy    string            // the address of the last proxy that was started
}

func newReader(t *testing.T, start e2etest.Start) *reader {
	t.Helper()
	r := &reader{t: t, dir: t.TempDir(), mount: defaultMount, password: e2etest.NewPassword()}
	var err error
	r.vault, err = start(t.Context(), vaultdev.Options{})
	e2etest.MustDo(t, err)
	t.Cleanup(func() {
		for _, fault := range e2etest.InspectFiles(r.vault, r.vault.LogPath()) {
			t.Error(fault)
		}
		e2etest.MustDo(t, r.vault.Close())
	})

	r.tokens = map[string]string{anonymous: "", installer: r.vault.RootToken()}
	r.oracle = r.startOracle()
	r.createFiles()

	// The pod and its identity domain have different host names, as Oracle's do.
	r.values = strings.NewReplacer(exampleValues(r.oracle, "localhost", "127.0.0.1")...)
	return r
}

// exampleValues returns pairs of an example value and its replacement, for a pod and an identity domain with the given host names.
func exampleValues(oracle *oraclesim.Server, pod, domain string) []string {
	return []string{
		"DNS:" + podHost, "DNS:" + podHost,
		"--pod " + podHost, "--pod " + atHost(oracle.URL(), pod),
		"https://" + podHost, atHost(oracle.URL(), pod), "https://$POD", atHost(oracle.URL(), pod), podHost, pod,
		"https://" + domainHost, atHost(oracle.DomainURL(), domain), domainHost, domain,
		"urn:opc:resource:faaas:fa:SYSTEMurn:opc:resource:consumer::all", oracle.Pod().Domain.FusionScope(),
		"directory=abcd", "directory=" + pod, // setup names a directory after its pod
		"export CA=", "export CA=ca.pem",
		"password_set_time=2026-12-01", "password_set_time=" + time.Now().UTC().Format(time.DateOnly),
	}
}

// atHost returns a URL of the simulator with another of its host names.
func atHost(url, host string) string { return strings.Replace(url, "localhost", host, 1) }

func (r *reader) startOracle() *oraclesim.Server {
	config := oraclesim.Config{
		Domain:       true,
		Applications: []oraclesim.Application{{ID: application}},
		Clients: []oraclesim.Client{
			{
				ID: "0a1b2c", Secret: r.password,
				Roles: []oraclesim.AppRole{oraclesim.AppRoleUserAdministrator, oraclesim.AppRoleSecurityAdministrator},
			},
			{ID: "1b2c3d", Secret: r.password, Rights: []oraclesim.Right{oraclesim.RightReadUsers, oraclesim.RightManageCertificates}},
		},
	}

	for name, admin := range map[string]bool{
		"API_USER": false, "API_USER_B": false, "INT_AP": false, "INT_AR": true, "VAULT_ADMIN": true,
	} {
		config.Users = append(config.Users, oraclesim.User{Name: name, Password: r.password, IdentityAdmin: admin})
	}

	oracle, err := oraclesim.Start(config)
	e2etest.MustDo(r.t, err)
	r.t.Cleanup(oracle.Close)
	return oracle
}

// createFiles fills the working directory with the results of make build, and with the files that the pages ask for.
func (r *reader) createFiles() {
	plugin, err := e2etest.PluginBinary(e2etest.FirstVersion)
	e2etest.MustDo(r.t, err)
	vault, err := vaultdev.Binary(r.t.Context())
	e2etest.MustDo(r.t, err)
	deploy, err := filepath.Abs(filepath.Join(root, "deploy"))
	e2etest.MustDo(r.t, err)
	e2etest.MustDo(r.t, os.Mkdir(filepath.Join(r.dir, "bin"), 0o700))

	for name, target := range map[string]string{
		"deploy": deploy, "bin/vault": vault, "bin/vault-plugin-secrets-oracle-financials": plugin,
		"bin/oracle-financials-agent": e2etest.AgentProgram(r.t),
	} {
		e2etest.MustDo(r.t, os.Symlink(target, filepath.Join(r.dir, name)))
	}

	for _, name := range []string{"password.txt", "standby.txt", "admin.txt", "client-secret.txt"} {
		e2etest.MustDo(r.t, os.WriteFile(filepath.Join(r.dir, name), []byte(r.password), 0o600))
	}
	e2etest.MustDo(r.t, os.WriteFile(filepath.Join(r.dir, "ca.pem"), r.oracle.CACertPEM(), 0o600))
}

// token returns a Vault token with the role's policy, which the setup page must have written. The role "A and B" has both policies.
func (r *reader) token(role string) string {
	if _, found := r.tokens[role]; !found {
		request := &api.TokenCreateRequest{}
		for name := range strings.SplitSeq(role, " and ") {
			request.Policies = append(request.Policies, "oracle-financials-"+name)
		}
		created, err := r.vault.Client().Auth().Token().CreateWithContext(r.t.Context(), request)
		e2etest.MustDo(r.t, err)
		r.tokens[role] = created.Auth.ClientToken
	}
	return r.tokens[role]
}

// as returns the mount as a role sees it.
func (r *reader) as(role string) e2etest.Mount {
	return e2etest.Mount{T: r.t, Client: r.vault.Client(), Path: r.mount}.WithToken(r.token(role))
}

// shell returns a bash that runs the commands in a role, and answers a prompt with the password.
func (r *reader) shell(ctx context.Context, role, commands string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "bash", "-euo", "pipefail", "-c", r.exports+commands)
	cmd.Dir = r.dir
	cmd.Stdin = strings.NewReader(r.password + "\n")
	cmd.WaitDelay = e2etest.WaitLimit
	cmd.Env = r.environment(role)
	return cmd
}

func (r *reader) environment(role string) []string {
	return []string{
		"HOME=" + r.dir, "PATH=" + filepath.Join(r.dir, "bin") + ":" + os.Getenv("PATH"),
		"VAULT_ADDR=" + r.vault.Address(), "VAULT_TOKEN=" + r.token(role), "MOUNT=" + r.mount,
	}
}

// run returns the output of the commands, all of which must succeed.
func (r *reader) run(role, commands string) string {
	r.t.Helper()
	ctx, cancel := context.WithTimeout(r.t.Context(), e2etest.WaitLimit)
	defer cancel()
	output, err := r.shell(ctx, role, commands).CombinedOutput()
	r.t.Logf("as %q:\n%s\n%s", role, commands, output)
	if err != nil {
		r.t.Fatalf("the last command failed: %v", err)
	}
	return string(output)
}

var (
	// newEntry matches a write that names an address, to which the setup page says to add a private authority.
	newEntry = regexp.MustCompile(`vault write (oracle-financials|"\$MOUNT)/(integrations|directories)/([^\n]|\\\n)*url=https://\S+`)
	// domainSetup matches a command that connects an identity domain, and would ask for the client's secret.
	domainSetup = regexp.MustCompile(`oracle-financials-agent setup ([^\n]|\\\n)*--domain \S+`)
	export      = regexp.MustCompile(`(?m)^export .*\n`)
)

// withValues returns the commands with this test's values in place of the example values.
func (r *reader) withValues(commands string) string {
	r.t.Helper()
	commands = r.values.Replace(commands)
	if strings.Contains(strings.ReplaceAll(commands, "DNS:"+podHost, ""), "oraclecloud.com") {
		r.t.Fatalf("the simulator does not replace a host in:\n%s", commands)
	}
	return commands
}

// follow runs the steps with this test's values, and returns their output.
func (r *reader) follow(steps []step) string {
	r.t.Helper()
	var output strings.Builder
	for _, s := range steps {
		commands := newEntry.ReplaceAllString(r.withValues(s.commands), "$0 ca_cert=@ca.pem")
		commands = domainSetup.ReplaceAllString(commands, "$0 --ca-cert ca.pem --client-secret-file client-secret.txt")
		if strings.HasPrefix(commands, "oracle-financials-agent proxy ") {
			r.startProxy(s.role, commands)
			continue
		}
		output.WriteString(r.run(s.role, strings.ReplaceAll(commands, "127.0.0.1:9721", r.proxy)))
		r.exports += strings.Join(export.FindAllString(commands, -1), "")
	}
	return output.String()
}

// wantRefusal runs a step that the page says is refused without a confirmation.
func (r *reader) wantRefusal(s step) {
	r.t.Helper()
	s.commands = "if " + strings.TrimSpace(s.commands) + "; then exit 1; fi"
	r.wantIn(r.follow([]step{s}), "force=true")
}

// startProxy runs a proxy command on a free port until the test ends.
func (r *reader) startProxy(role, command string) {
	port, err := ports.Reserve()
	e2etest.MustDo(r.t, err)
	r.proxy = port.Address()
	cmd := r.shell(r.t.Context(), role, "exec "+strings.TrimSpace(command)+" --server-ca-cert ca.pem --listen "+r.proxy)
	cmd.Stderr = r.t.Output()
	r.t.Cleanup(port.Close)
	e2etest.StartDaemon(r.t, cmd)

	e2etest.Await(r.t, "the proxy to listen", func() bool {
		conn, err := (&net.Dialer{}).DialContext(r.t.Context(), "tcp", r.proxy)
		return err == nil && conn.Close() == nil
	})
}

// importCertificate imports the file with a signer's certificate in both places, as the administrator of the identity domain does.
func (r *reader) importCertificate(signer string) {
	certificate := e2etest.ReadAll(r.t, filepath.Join(r.dir, signer+".pem"))
	e2etest.MustDo(r.t, r.oracle.Pod().Domain.ImportCertificate(r.alias(signer), certificate))
	e2etest.MustDo(r.t, r.oracle.Pod().Domain.AssignCertificate(application, r.alias(signer), certificate))
}

// alias returns the alias of a signer's newest certificate.
func (r *reader) alias(signer string) string {
	return r.as(installer).Read("signers/" + signer + "/certificate").Text("alias")
}

func (r *reader) wantIn(output, want string) {
	r.t.Helper()
	if !strings.Contains(output, want) {
		r.t.Errorf("want %q in:\n%s", want, output)
	}
}

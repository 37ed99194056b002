//go:build e2e

package guides_test

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// A setupUser is a reader who runs setup with flags. Later flags override those with which it succeeds.
type setupUser struct {
	*reader
	command string
	inbox   func() []string
}

func newSetupUser(t *testing.T, start e2etest.Start) *setupUser {
	t.Helper()
	r := newReader(t, start)
	relay, _, inbox := startMailServer(t, "")
	return &setupUser{
		reader: r,
		inbox:  inbox,
		command: "oracle-financials-agent setup --plugin bin/" + pluginName + " --pod " + r.oracle.URL() + " --ca-cert ca.pem --user API_USER " +
			"--password-file password.txt --smtp " + relay + " --smtp-tls none --from vault@example.com --to admins@example.com ",
	}
}

// wantRefusal checks that setup exits with 3, and names the cause.
func (u *setupUser) wantRefusal(role, flags, cause string) {
	u.t.Helper()
	cmd := u.shell(u.t.Context(), role, u.command+flags)
	output, _ := cmd.CombinedOutput()
	if code := cmd.ProcessState.ExitCode(); code != 3 || !strings.Contains(string(output), cause) || strings.Contains(string(output), u.password) {
		u.t.Errorf("setup %s exits with %d, want 3 and %q, without the password:\n%s", flags, code, cause, output)
	}
}

// wantNoChange checks that act changes nothing in Vault, in the plugin directory or in the reader's folder, and asks nobody.
func (u *setupUser) wantNoChange(act func()) {
	u.t.Helper()
	state := func() string {
		output, _ := u.shell(u.t.Context(), installer, `set +e
vault secrets list; vault auth list; vault policy list; vault plugin list -detailed secret | grep oracle
vault read oracle-financials/config; vault list oracle-financials/integrations; vault policy read oracle-financials-agent
vault read auth/approle/role/oracle-financials-agent; vault list auth/approle/role/oracle-financials-agent/secret-id
ls -A . agent.d `+u.vault.PluginDir()+` | grep -v cache; cat agent.yaml agent.d/*-id`).Output()
		return fmt.Sprintln(string(output), e2etest.Logins(u.oracle, "API_USER"), "logins", len(u.inbox()), "mails")
	}

	before := state()
	act()
	if diff := cmp.Diff(before, state()); diff != "" {
		u.t.Errorf("something has changed (-before +after):\n%s", diff)
	}
}

func (u *setupUser) write(name, text string) {
	e2etest.MustDo(u.t, os.WriteFile(filepath.Join(u.dir, name), []byte(text), 0o600))
}

func TestSetupChecksBeforeItChanges(t *testing.T) {
	t.Parallel()
	u := newSetupUser(t, vaultdev.StartDev)
	u.write("empty.txt", "\n")
	u.write("spaced.txt", u.password+" \n")
	u.write("latin.txt", "Z\xfcrich-12345")
	u.write("long.txt", strings.Repeat("Long-1", 84))
	u.write("bundle.pem", strings.Repeat(string(u.oracle.CACertPEM()), 300))
	u.write("key.pem", string(u.oracle.CACertPEM())+"-----BEGIN PRIVATE KEY-----\n")
	u.write("other.yaml", "vault: {address: 'https://other.invalid'}\n")
	u.write("test.yaml", "mounts: [erp-test]\n")

	u.wantNoChange(func() {
		for flags, cause := range map[string]string{
			"--pod ''":                        "--pod is missing",
			"--pod http://localhost":          "--pod must",
			"--pod https://localhost/sign-in": "--pod must",
			"--pod login-abcd.fa.ocs.oraclecloud.com --dry-run": "sign-in address",
			"--name " + strings.Repeat("n", 129):                "128",
			"--user " + strings.Repeat("U", 257):                "256",
			"--password-file long.txt":                          "500 bytes",
			"--ca-cert bundle.pem":                              "64 KiB",
			"--ca-cert key.pem":                                 "private key",
			"--mount " + strings.Repeat("m", 301):               "--mount must",
			"--user a:b":                                        "--user must",
			"--name ../creds":                                   "--name must",
			"--modules GL,HR":                                   "--modules",
			"--ca-cert password.txt":                            "--ca-cert must",
			"--password-file ''":                                "--password-file is missing",
			"--password-file " + u.password:                     "cannot be opened",
			"--password-file empty.txt":                         "is empty",
			"--password-file spaced.txt":                        "space",
			"--password-file latin.txt":                         "UTF-8",
			"--password-set-time 2999-01-01":                    "--password-set-time must",
			"--smtp relay":                                      "--smtp must",
			"--smtp-tls ssl":                                    "--smtp-tls",
			"--smtp-user vault":                                 "without TLS",
			"--smtp-password-file password.txt":                 "needs --smtp-user",
			"--to nobody":                                       "--to must",
			"--plugin ca.pem":                                   "does not run",
			"--plugin bin/vault":                                "is not the plugin",
			"--mount secret":                                    "another secrets engine",
			"--mount a --mount b":                               "one mount",
			"--config missing/agent.yaml":                       "cannot be created",
			"--config other.yaml":                               "is for the Vault at",
			"--config test.yaml":                                "watches erp-test",
		} {
			u.wantRefusal(installer, flags, cause)
		}
		u.wantIn(u.run(installer, u.command+"--dry-run"), "would mount")
	})

	u.install()
	u.wantNoChange(func() { u.wantIn(u.run(installer, u.command+"--dry-run"), "would verify") })
}

func TestSetupNeverRepeatsRejectedLogin(t *testing.T) {
	t.Parallel()
	u := newSetupUser(t, vaultdev.StartDev)
	e2etest.MustDo(t, u.oracle.Pod().Disable("API_USER"))
	u.wantRefusal(installer, "", "Oracle rejected the login")
	u.wantRefusal(installer, "", "retry_refused is --retry-refused")
	u.wantRefusal(installer, "--name other", "no login was sent")
	if n := e2etest.Logins(u.oracle, "API_USER"); n != 1 {
		t.Errorf("got %d logins, want 1", n)
	}

	e2etest.MustDo(t, u.oracle.Pod().Enable("API_USER"))
	u.run(installer, u.command+"--retry-refused")
	u.as(installer).Read("integrations/localhost-gl").Want(http.StatusOK).Has(e2etest.Fields{"auto_rotate": false})
}

// After each failure, the flag that the error names repairs it. A failed mail leaves no file that would outlast the correction.
func TestSetupContinuesWithCorrectedAnswer(t *testing.T) {
	t.Parallel()
	u := newSetupUser(t, vaultdev.StartDev)
	relay, _ := u.prepareAgent(u.password)
	u.write("wrong.txt", "Wrong-12345")
	payablesOnly := map[oraclesim.Module]oraclesim.Access{oraclesim.Payables: oraclesim.AccessGranted}
	e2etest.MustDo(t, u.oracle.Pod().AddUser(oraclesim.User{Name: "INT_0", Password: u.password, Access: payablesOnly}))
	u.command += "--user INT_0 --smtp " + relay + " --smtp-tls starttls --smtp-user vault@example.com --smtp-password-file wrong.txt "

	u.wantRefusal(installer, "--ca-cert ''", "ca_cert is --ca-cert")
	u.wantRefusal(installer, "--pod localhost:1", "server_url is --pod")
	u.wantRefusal(installer, "--modules GL", "modules is --modules")
	u.wantRefusal(installer, "--modules AP", "password_file is --smtp-password-file")
	u.wantRefusal(installer, "--smtp-tls implicit", "set tls to starttls")
	u.wantIn(u.run(installer, u.command+"--smtp-password-file password.txt"), "INT_0 is already stored")
	u.wantIn(u.run(anonymous, "oracle-financials-agent notify test --config agent.yaml"), "delivered")
}

// A host that is no pod does not stay in allowed_hosts, and a failure cuts off no host that is in use.
func TestSetupWithdrawsUnreachablePod(t *testing.T) {
	t.Parallel()
	u := newSetupUser(t, vaultdev.StartDev)
	u.write("wrong.txt", "Wrong-12345")
	wantHosts := func(want string) {
		t.Helper()
		if got := u.run(installer, "vault read -field=allowed_hosts oracle-financials/config"); got != want {
			t.Errorf("got the hosts %s, want %s", got, want)
		}
	}

	u.wantRefusal(installer, "--pod 127.0.0.1:1", "allowed_hosts is again")
	wantHosts("[*.oraclecloud.com]")
	u.run(installer, u.command)
	u.wantRefusal(installer, "--pod 127.0.0.1:1", "allowed_hosts is again")
	wantHosts("[localhost]")

	// Other runs for the same pod may have the right password.
	u.wantRefusal(installer, "--pod "+atHost(u.oracle.URL(), "127.0.0.1")+" --user INT_AP --password-file wrong.txt", "If 127.0.0.1 is not your pod")
	wantHosts("[localhost 127.0.0.1]")

	// These runs allow the host again, for which a user is stored already.
	const cutOff = "vault write oracle-financials/config allowed_hosts=127.0.0.1 force=true"
	u.run(installer, cutOff)
	u.wantRefusal(installer, "--pod localhost:1", "cannot be reached")
	wantHosts("[127.0.0.1 localhost]")
	u.run(installer, cutOff)
	u.wantIn(u.run(installer, u.command), "state ok")
}

func TestSetupOverwritesNothing(t *testing.T) {
	t.Parallel()
	u := newSetupUser(t, vaultdev.StartDev)
	u.install()
	u.run(installer, `
oracle-financials-agent policy --mount other | vault policy write oracle-financials-agent -
vault auth enable approle
vault write auth/approle/role/oracle-financials-agent token_policies=oracle-financials-agent token_period=2h`)

	// The policy is kept although it lacks the mount, so setup must not report success.
	u.wantRefusal(installer, "", "policy --mount oracle-financials")
	u.run(installer, "oracle-financials-agent policy --mount other --mount oracle-financials | vault policy write oracle-financials-agent -")
	u.run(installer, u.command+"&& echo 'log_level: warn' >> agent.yaml")
	u.wantIn(u.run(installer, "vault policy read oracle-financials-agent"), `"other/report"`)
	u.wantIn(u.run(installer, "vault read -field=token_period auth/approle/role/oracle-financials-agent"), "7200")

	u.write("new.txt", "Another-12345")
	u.wantNoChange(func() {
		u.wantIn(u.run(installer, u.command+"--user api_user --password-file new.txt --to other@example.com"), "was not changed")
		u.wantRefusal(installer, "--user INT_AP --name LOCALHOST-GL", "--name")
	})

	// The plugin was registered by hand, under another file name than setup would choose.
	const catalog = "vault plugin list -detailed secret | grep oracle; ls "
	before := u.run(installer, catalog+u.vault.PluginDir())
	u.run(installer, u.command+"--user INT_AP --mount erp-test")
	if after := u.run(installer, catalog+u.vault.PluginDir()); after != before {
		t.Errorf("the second mount has changed the plugin from\n%s\nto\n%s", before, after)
	}

	// A configuration without a receiver would tell nobody.
	u.write("quiet.yaml", "log_level: warn\n")
	u.wantRefusal(installer, "--config quiet.yaml", "has no receiver")
}

func TestSetupKeepsHostsInUse(t *testing.T) {
	t.Parallel()
	// The entries are never checked, and the proxy's port is closed, so no request leaves this machine.
	u := newSetupUser(t, func(ctx context.Context, opts vaultdev.Options) (*vaultdev.Server, error) {
		opts.Env = []string{"HTTPS_PROXY=http://127.0.0.1:1"}
		return vaultdev.StartDev(ctx, opts)
	})
	u.install()
	u.run(installer, `M=oracle-financials D=oraclecloud.com
vault write $M/config disable_automated_sweep=true
vault write $M/integrations/gl server_url=pod.$D username=A password=@password.txt verify_connection=false
vault write $M/integrations/ap server_url=pod.$D client_id=B client_secret=@password.txt token_url=https://token.$D scope=s verify_connection=false
vault write $M/directories/d type=identity_domain url=https://directory.$D client_id=C client_secret=@password.txt \
    allowed_usernames=A allowed_server_hosts=pod.$D verify_connection=false
vault write $M/signers/s url=https://signer.$D client_id=D scope=s allowed_usernames=A allowed_server_hosts=pod.$D
vault write $M/moves/m server_url=pod.$D new_server_url=moved.$D`)

	u.run(installer, u.command)
	got := strings.ReplaceAll(u.run(installer, "vault read -field=allowed_hosts oracle-financials/config"), ".oraclecloud.com", "")
	if want := "[directory moved pod signer token localhost]"; got != want {
		t.Errorf("got the hosts %s, want %s", got, want)
	}
}

func TestSetupKeepsLoginsThatExist(t *testing.T) {
	t.Parallel()
	u := newSetupUser(t, vaultdev.StartDev)
	u.run(installer, u.command)

	// A login that setup has not made may work only once, so it is not tried, and gets no role beside it.
	u.run(installer, "sed s/agent.d/own/ agent.yaml > own.yaml")
	u.wantNoChange(func() { u.wantIn(u.run(installer, u.command+"--config own.yaml"), "was not tried") })

	// Its own login is tried before the next user is stored.
	u.write("agent.d/secret-id", "revoked")
	u.wantNoChange(func() { u.wantRefusal(installer, "--user INT_AP", "delete role-id, secret-id") })

	// If only one of the two files is deleted, the other is kept, although it is wrong.
	u.write("agent.d/role-id", "another")
	u.run(installer, "rm agent.d/secret-id")
	u.wantRefusal(installer, "", "cannot work")
	u.wantIn(u.run(installer, "cat agent.d/role-id"), "another")

	u.run(installer, "rm agent.d/role-id agent.d/secret-id && "+u.command)
}

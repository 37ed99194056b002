//go:build e2e

package guides_test

import (
	"context"
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

const restorePage = "docs/runbook/restore.md"

// production creates a pair with an identity domain and a signer, an account with a fusion directory, and one without a directory.
const production = `
for role in administrator operator application; do vault policy write oracle-financials-$role deploy/policies/$role.hcl; done
vault write oracle-financials/config allowed_hosts=` + podHost + `,` + domainHost + `
vault write oracle-financials/policies/monthly rotation_period=30d
vault write oracle-financials/directories/idcs type=identity_domain url=https://` + domainHost + ` \
    client_id=0a1b2c client_secret=@client-secret.txt allowed_usernames='API_*' allowed_server_hosts=` + podHost + `
vault write oracle-financials/directories/pod type=fusion url=https://` + podHost + ` \
    username=VAULT_ADMIN password=@admin.txt allowed_usernames=INT_AP
vault write oracle-financials/integrations/gl-prod server_url=https://` + podHost + ` directory=idcs policy=monthly \
    username=API_USER password=@password.txt standby_username=API_USER_B standby_password=@standby.txt
vault write oracle-financials/integrations/ap-prod server_url=https://` + podHost + ` username=INT_AP password=@password.txt directory=pod
vault write oracle-financials/integrations/ar-prod server_url=https://` + podHost + ` username=INT_AR password=@password.txt
vault write oracle-financials/signers/fin url=https://` + domainHost + ` ca_cert=@ca.pem client_id=` + application + ` \
    scope=urn:opc:resource:faaas:fa:SYSTEMurn:opc:resource:consumer::all allowed_usernames='API_*' allowed_server_hosts=` + podHost + `
vault read -field=certificate oracle-financials/signers/fin/certificate > fin.pem
`

// unchangedUser creates an integration on the same pod that does not need the long way.
const unchangedUser = `
vault write oracle-financials/integrations/fa-prod server_url=https://` + podHost + ` directory=idcs \
    username=API_UNCHANGED password=@password.txt auto_rotate=false
`

// vaultAgent configures the Vault Agent of docs/examples.
const vaultAgent = `
vault auth enable approle
vault write auth/approle/role/gl token_policies=oracle-financials-application token_period=1h
vault read -field=role_id auth/approle/role/gl/role-id > role-id
vault write -f -field=secret_id auth/approle/role/gl/secret-id > secret-id
cp deploy/../docs/examples/vault-agent/gl-prod.ctmpl .
sed "s#/etc/vault-agent.d#$PWD#; s#/run/gl-prod#$PWD#; s#https://vault.example.com:8200#$VAULT_ADDR#" \
    deploy/../docs/examples/vault-agent/agent.hcl > agent.hcl
`

// systemctl starts and stops Vault Agent, and an application that copies its credential when it starts.
const systemctl = `#!/bin/bash -e
case "$*" in
"start vault-agent") env -u VAULT_TOKEN vault agent -config=agent.hcl >> agent.log 2>&1 & echo $! > agent.pid ;;
"stop vault-agent") kill -KILL "$(cat agent.pid)"; rm agent.pid ;;
"start gl-application") cp credential.json application.json ;;
"stop gl-application") rm application.json ;;
*) exit 1 ;;
esac
`

// TestRestore follows the runbook's long way after the signer's key and all passwords but one have changed since the snapshot.
func TestRestore(t *testing.T) {
	t.Parallel()
	r := newProduction(t)
	e2etest.MustDo(t, r.oracle.Pod().AddUser(oraclesim.User{Name: "API_UNCHANGED", Password: r.password}))
	r.follow([]step{{role: installer, commands: unchangedUser}})
	r.run(installer, vaultAgent+"vault operator raft snapshot save vault.snap")
	r.changeEverything()
	r.startApplication()

	_, steps := cut(t, readSteps(t, restorePage, anonymous), "1.")
	stop, steps := cut(t, steps, "3.")
	restore, steps := cut(t, steps, "4.")
	directories, steps := cut(t, steps, "5.")
	steps, _ = cut(t, steps, "Run a drill")

	r.follow(stop)
	r.resetInFusion("VAULT_ADMIN", "admin.txt")
	r.resetInFusion("INT_AR", "password.txt")
	r.resetInFusion("INT_AP", "discarded.txt")
	restored := time.Now().UTC().Format(time.RFC3339)
	r.follow(asInstaller(restore))
	r.awaitFirstPassword("ap-prod")
	// Checks become due while people work through the page.
	for _, name := range []string{"ap-prod", "ar-prod"} {
		r.as("operator").Write("check/"+name, nil).Has(e2etest.Fields{"severity": "critical"})
	}
	r.follow(directories[:2])
	// The domain answers once the engine has its current client secret. Nobody has requested a check of gl-prod.
	e2etest.Await(t, "gl-prod to show its replaced password", func() bool {
		status := r.as("operator").Read("status/gl-prod")
		return status.Text("severity") == "critical" && status.Text("reason") == "password_set_elsewhere"
	})
	r.as("operator").Write("check/gl-prod", nil).Has(e2etest.Fields{"severity": "critical"})
	r.follow(directories[2:])
	r.renewKeyByHand()
	for i := range steps {
		steps[i].commands = strings.NewReplacer("2026-11-03T14:00Z", restored, "/run/gl-prod", r.dir).Replace(steps[i].commands)
	}
	r.follow(steps)
	r.wantAccess()
	if !r.logsIn("API_UNCHANGED", r.password) {
		t.Error("the long way has replaced the password of a user that did not need it")
	}
	r.run("operator", `oracle-financials-agent export evidence && grep -q '"record_covers_period":false' evidence/export.json &&
		grep -q password_changed evidence/summary.csv && ! grep -q ,compliant, evidence/inventory.csv || { cat evidence/*.csv; false; }`)
}

// TestDrill starts a copy of production as the runbook says, and looks for its requests in the simulator's log.
func TestDrill(t *testing.T) {
	t.Parallel()
	original := newProduction(t)
	original.run(installer, "vault operator raft snapshot save vault.snap")
	e2etest.MustDo(t, original.vault.Seal(t.Context())) // From here on, every request is the copy's.
	pod := original.oracle.Pod()
	pod.ResetLogs()

	drill := newReader(t, vaultdev.StartRaft)
	e2etest.MustDo(t, os.Link(filepath.Join(original.dir, "vault.snap"), filepath.Join(drill.dir, "vault.snap")))
	_, steps := cut(t, asInstaller(readSteps(t, restorePage, anonymous)), "Run a drill")

	// The command restores nothing while the plugin directory has a file.
	stray := filepath.Join(drill.vault.PluginDir(), "stray")
	e2etest.MustDo(t, os.WriteFile(stray, nil, 0o600))
	drill.run(installer, "! {\n"+steps[0].commands+"}")
	e2etest.MustDo(t, os.Remove(stray))

	drill.follow(steps[:1])
	sys := drill.vault.Client().Sys()
	unseal := func() {
		e2etest.Await(t, "the copy to be sealed", func() bool {
			health, err := sys.HealthWithContext(t.Context())
			return err == nil && health.Sealed
		})

		e2etest.Await(t, "the copy to be active", func() bool {
			_, unsealErr := sys.UnsealWithContext(t.Context(), original.vault.UnsealKey())
			health, err := sys.HealthWithContext(t.Context())
			return unsealErr == nil && err == nil && !health.Sealed && !health.Standby
		})
	}
	unseal()
	drill.tokens = original.tokens
	drill.wantIn(drill.follow(steps[1:]), "oracle-financials/")
	for _, path := range []string{"sweep", "check/gl-prod", "rotate/gl-prod", "signers/fin/check"} {
		drill.run("operator", "! vault write -f oracle-financials/"+path)
	}
	if requests, plugins := pod.Requests(), e2etest.PluginPIDs(t, drill.vault); len(requests) > 0 || len(plugins) > 0 {
		t.Fatalf("the copy runs the plugins %v, and sent %v", plugins, requests)
	}

	// With the plugin's file, the same copy does reach Oracle.
	plugin, err := e2etest.PluginBinary(e2etest.FirstVersion)
	e2etest.MustDo(t, err)
	e2etest.MustDo(t, os.Link(plugin, e2etest.PluginPath(drill.vault, plugin)))
	drill.run(installer, "vault operator seal")
	unseal()
	drill.as("operator").Write("check/gl-prod", nil).Want(http.StatusOK)
	if len(pod.Requests()) == 0 {
		t.Error("the simulator's log does not show the requests of a copy")
	}
}

// renewKeyByHand follows the restore's link to the guide that imports the signer's next certificate.
func (r *reader) renewKeyByHand() {
	_, renewal := cut(r.t, readSteps(r.t, tokensPage, anonymous), "Renew")
	r.exports += "export SIGNER=fin\n"
	r.follow(renewal[:1])
	r.replaceCertificates()
	r.follow(renewal[1:2])
}

// awaitFirstPassword waits until the restored engine serves the password with which an integration was created.
func (r *reader) awaitFirstPassword(name string) {
	e2etest.Await(r.t, "the restored engine", func() bool {
		creds, err := r.vault.Client().Logical().ReadWithContext(r.t.Context(), "oracle-financials/creds/"+name)
		return err == nil && creds != nil && creds.Data["password"] == r.password
	})
}

// newRaftMount returns a reader whose Vault has raft storage and an empty mount.
func newRaftMount(t *testing.T) *reader {
	t.Helper()
	r := newReader(t, vaultdev.StartRaft)
	plugin, err := e2etest.PluginBinary(e2etest.FirstVersion)
	e2etest.MustDo(t, err)
	e2etest.MustDo(t, e2etest.Register(t.Context(), r.vault, plugin, e2etest.FirstVersion))
	e2etest.MustDo(t, vaultdev.Mount(t.Context(), r.vault.Client(), "oracle-financials", e2etest.PluginName, e2etest.FirstVersion))
	return r
}

// newProduction returns a reader whose Vault has raft storage and working integrations.
func newProduction(t *testing.T) *reader {
	t.Helper()
	r := newRaftMount(t)
	r.follow([]step{{role: installer, commands: production}})
	r.importCertificate("fin")
	r.as("operator").Patch("integrations/gl-prod", e2etest.Fields{"signer": "fin"}).Want(http.StatusOK)
	r.token("administrator") // Tokens that are created after the snapshot are lost with the restore.
	return r
}

// changeEverything replaces every password, the client secret and the signer's key. It leaves two users one failed login from a lock.
func (r *reader) changeEverything() {
	operator, admin := r.as("operator"), r.as("administrator")
	for _, name := range []string{"gl-prod", "gl-prod", "ap-prod"} {
		operator.Write("rotate/"+name, nil).Has(e2etest.Fields{"state": "ok"})
	}
	admin.Write("directories/pod/rotate", nil).Has(e2etest.Fields{"state": "ok"})

	secret := e2etest.NewPassword()
	r.writeFile("client-secret.txt", secret)
	e2etest.MustDo(r.t, r.oracle.Pod().Domain.SetClientSecret("0a1b2c", secret))
	admin.Patch("directories/idcs", e2etest.Fields{"client_secret": secret}).Want(http.StatusOK)
	operator.Write("signers/fin/rotate", nil).Want(http.StatusOK)
	r.writeFile("fin.pem", operator.Read("signers/fin/certificate").Text("certificate"))
	r.replaceCertificates()
	operator.Write("signers/fin/check", nil).Has(e2etest.Fields{"state": "ok"})

	e2etest.ChangeInOracle(r.t, r.oracle, "INT_AR")
	for range 4 {
		r.logsIn("INT_AR", r.password)
		r.logsIn("INT_AP", r.password)
	}
}

// replaceCertificates imports fin.pem, and removes all other certificates from the identity domain.
func (r *reader) replaceCertificates() {
	domain := r.oracle.Pod().Domain
	for _, certificate := range domain.Certificates() {
		e2etest.MustDo(r.t, domain.UnassignCertificate(application, certificate.Alias))
		e2etest.MustDo(r.t, domain.RemoveCertificate(certificate.Alias))
	}
	r.importCertificate("fin")
}

// startApplication starts Vault Agent, and the application when its file is there.
func (r *reader) startApplication() {
	r.writeFile("bin/systemctl", systemctl)
	r.run(anonymous, "chmod +x bin/systemctl; systemctl start vault-agent")
	r.t.Cleanup(func() {
		_ = r.shell(context.Background(), anonymous, "systemctl stop vault-agent").Run() // A failed test may have stopped it.
	})
	r.run(anonymous, "until [ -s credential.json ]; do sleep 0.1; done; systemctl start gl-application")
}

// resetInFusion sets a new password, signs in with it, and saves it in a file, as Fusion's administrator does.
func (r *reader) resetInFusion(user, file string) {
	password := e2etest.ChangeInOracle(r.t, r.oracle, user)
	if !r.logsIn(user, password) {
		r.t.Fatalf("%s cannot sign in with a new password", user)
	}
	r.writeFile(file, password)
}

// wantAccess checks that Oracle accepts what applications hold and read, and that it has locked nobody.
func (r *reader) wantAccess() {
	var held struct{ Username, Password string }
	e2etest.MustDo(r.t, json.Unmarshal(e2etest.ReadAll(r.t, filepath.Join(r.dir, "application.json")), &held))
	if !r.logsIn(held.Username, held.Password) {
		r.t.Error("Oracle refuses the password with which the application started")
	}

	root := r.as(installer)
	for _, name := range []string{"gl-prod", "ap-prod", "ar-prod"} {
		root.Write("check/"+name, nil).Has(e2etest.Fields{"severity": "ok"}) // A pair's check includes the standby account.
		if creds := root.Read("creds/" + name); !r.logsIn(creds.Text("username"), creds.Text("password")) {
			r.t.Errorf("Oracle refuses the password of %s", name)
		}
	}

	token := root.Read("token/gl-prod").Want(http.StatusOK).Text("token")
	if !r.accepts(func(request *http.Request) { request.Header.Set("Authorization", "Bearer "+token) }) {
		r.t.Error("Oracle refuses the token")
	}
	for _, user := range r.oracle.Pod().States() {
		if user.Locks > 0 || user.FailedInARow > 0 {
			r.t.Errorf("%s was locked %d times, and has %d failed logins left over", user.Name, user.Locks, user.FailedInARow)
		}
	}
}

func (r *reader) logsIn(user, password string) bool {
	return r.accepts(func(request *http.Request) { request.SetBasicAuth(user, password) })
}

// accepts reports whether the pod answers a request with the login that authorize adds.
func (r *reader) accepts(authorize func(*http.Request)) bool {
	request, err := http.NewRequestWithContext(r.t.Context(), http.MethodGet, r.oracle.URL()+"/fscmRestApi/resources/latest/ledgersLOV", nil)
	e2etest.MustDo(r.t, err)
	authorize(request)
	response, err := e2etest.PodClient(r.t, r.oracle).Do(request)
	e2etest.MustDo(r.t, err)
	e2etest.MustDo(r.t, response.Body.Close())
	return response.StatusCode == http.StatusOK
}

func (r *reader) writeFile(name, text string) {
	e2etest.MustDo(r.t, os.WriteFile(filepath.Join(r.dir, name), []byte(text), 0o600))
}

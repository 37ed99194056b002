//go:build e2e

package guides_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

// singleUsers creates two integrations with an identity domain, one with a fusion directory, and two without a directory.
const singleUsers = `
vault policy write oracle-financials-operator deploy/policies/operator.hcl
vault write oracle-financials/config allowed_hosts=` + podHost + `,` + domainHost + ` password_end_date=
vault write oracle-financials/directories/idcs type=identity_domain url=https://` + domainHost + ` \
    client_id=0a1b2c client_secret=@client-secret.txt allowed_usernames='API_*' allowed_server_hosts=` + podHost + `
vault write oracle-financials/directories/pod type=fusion url=https://` + podHost + ` \
    username=VAULT_ADMIN password=@admin.txt allowed_usernames=INT_AP
store() {
    vault write oracle-financials/integrations/$1 server_url=https://` + podHost + ` password=@password.txt "${@:2}"
}
store gl-prod username=INT_AP directory=pod
store fa-prod username=API_USER_B directory=idcs
store cm-prod username=INT_CM
store ap-prod username=API_USER directory=idcs auto_rotate=false
store ar-prod username=INT_AR
`

// markingSystemctl only records whether the application runs. The test sends that application's requests.
const markingSystemctl = `#!/bin/bash -e
case "$*" in
"start gl-application") touch running ;;
"stop gl-application") rm running ;;
*) exit 1 ;;
esac
`

// TestRestoreTheShortWay follows the runbook's short way. Since the snapshot, the engine has rotated gl-prod and fa-prod, and a person has
// changed the password of cm-prod. The application of gl-prod reads Vault, and those of ap-prod, ar-prod and cm-prod keep their own copies.
func TestRestoreTheShortWay(t *testing.T) {
	t.Parallel()
	r := newRaftMount(t)
	e2etest.MustDo(t, r.oracle.Pod().AddUser(oraclesim.User{Name: "INT_CM", Password: r.password}))
	r.follow([]step{{role: installer, commands: singleUsers}})
	r.writeFile("bin/systemctl", markingSystemctl)
	operator := r.as("operator") // Tokens that are created after the snapshot are lost with the restore.
	r.run(installer, "chmod +x bin/systemctl; systemctl start gl-application; vault operator raft snapshot save vault.snap")

	r.run("operator", "oracle-financials-agent rotate gl-prod fa-prod --yes")
	setByHand := e2etest.ChangeInOracle(t, r.oracle, "INT_CM")
	operator.Patch("integrations/cm-prod", e2etest.Fields{"password": setByHand}).Has(e2etest.Fields{"severity": "ok"})
	copies := map[string]string{"API_USER": r.password, "INT_AR": r.password, "INT_CM": setByHand}
	r.writeFile("current.txt", setByHand+"\n")

	for _, s := range asInstaller(section(t, readSteps(t, restorePage, anonymous), "The short way")) {
		switch {
		case strings.Contains(s.commands, "snapshot restore"):
			r.follow([]step{s})
			r.awaitFirstPassword("gl-prod")

		case strings.Contains(s.commands, "agent check"):
			r.followToCritical(s)
			for name, reason := range map[string]string{
				"ap-prod": "logged_in", "ar-prod": "logged_in",
				"gl-prod": "login_refused", "cm-prod": "login_refused", "fa-prod": "password_set_elsewhere",
			} {
				operator.Read("status/" + name).Has(e2etest.Fields{"reason": reason})
			}

		case strings.Contains(s.commands, "agent status"):
			r.followToCritical(s)
			r.run("operator", r.offeredCommand("gl-prod", "/rotate/"))
			r.run("operator", r.offeredCommand("fa-prod", "/rotate/"))
			r.run("operator", r.offeredCommand("cm-prod", "password=-")+" < current.txt")

		default:
			r.follow([]step{s})
		}
		r.useApplications(copies)
	}

	if !r.applicationRuns() {
		t.Error("the application of gl-prod is still stopped")
	}
	for _, name := range []string{"gl-prod", "fa-prod", "cm-prod", "ap-prod", "ar-prod"} {
		operator.Read("status/" + name).Has(e2etest.Fields{"reason": "logged_in"})
	}
	for _, user := range r.oracle.Pod().States() {
		if user.Locks > 0 || user.FailedInARow > 0 {
			t.Errorf("%s was locked %d times, and has %d failed logins left over", user.Name, user.Locks, user.FailedInARow)
		}
	}
}

// followToCritical runs a step whose command must report a critical integration.
func (r *reader) followToCritical(s step) {
	r.t.Helper()
	s.commands = "code=0; {\n" + s.commands + "} || code=$?; test $code = 2"
	r.follow([]step{s})
}

var inBackticks = regexp.MustCompile("`([^`]+)`")

// offeredCommand returns the first command in an integration's status that contains part.
func (r *reader) offeredCommand(name, part string) string {
	r.t.Helper()
	status := r.as("operator").Read("status/" + name)
	advice := fmt.Sprintf("`%s` %s %v", status.Text("action"), status.Text("message"), status.Data["warnings"])
	for _, found := range inBackticks.FindAllStringSubmatch(advice, -1) {
		if strings.Contains(found[1], part) {
			return found[1]
		}
	}

	r.t.Fatalf("the status of %s offers no command with %q: %s", name, part, advice)
	return ""
}

// useApplications logs in with each copy of a password, and with what Vault serves to the application of gl-prod if that one runs.
func (r *reader) useApplications(copies map[string]string) {
	r.t.Helper()
	for user, password := range copies {
		if !r.logsIn(user, password) {
			r.t.Fatalf("Oracle rejects the application's own copy of the password of %s", user)
		}
	}

	if r.applicationRuns() {
		if creds := r.as(installer).Read("creds/gl-prod"); !r.logsIn(creds.Text("username"), creds.Text("password")) {
			r.t.Fatal("Oracle rejects the password that the running application of gl-prod reads from Vault")
		}
	}
}

func (r *reader) applicationRuns() bool {
	_, err := os.Stat(filepath.Join(r.dir, "running"))
	return err == nil
}

//go:build e2e

package guides_test

import (
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

func TestMain(m *testing.M) { os.Exit(e2etest.Run(m)) }

const (
	deployPage      = "deploy/README.md"
	directoriesPage = "docs/directories.md"
	installPage     = "docs/install.md"
	setupPage       = "docs/setup.md"
	tokensPage      = "docs/move-off-passwords.md"
	uninstallPage   = "docs/uninstall.md"
)

const pluginName = "vault-plugin-secrets-oracle-financials"

// The guides name signers and directories after the pod's host.
const (
	signerName = "localhost"
	signerPath = "signers/" + signerName
	fusionName = "localhost-fusion"
)

// TestGuidesInOrder runs every command of the guides. Each page builds on the earlier ones. With -v it prints the session.
func TestGuidesInOrder(t *testing.T) {
	t.Parallel()
	r := newReader(t, vaultdev.StartDev)
	r.setUp()
	r.follow(r.steps("docs/oracle-administrator.md"))
	r.storeWithFusion()
	r.rotate()
	r.moveOffPasswords()
	r.useProxy()
	r.renewKey()
	r.follow(r.steps("docs/audit.md"))
	r.run("agent", "oracle-financials-agent status") // Exits with 0 only if everything is ok.
	for _, user := range r.oracle.Pod().States() {
		if n := e2etest.Refusals(r.oracle, user.Name); n > 0 {
			t.Errorf("the guides caused %d failed logins of %s", n, user.Name)
		}
	}

	r.endPasswordLogins()
	r.checkRunbookPermissions()
	r.checkRolesStayApart()
	r.uninstall()
}

// uninstall runs the commands of the uninstall page in one shell, because a later step needs the variables of an earlier one.
func (r *reader) uninstall() {
	r.run(installer, joinCommands(r.steps(uninstallPage)))
}

// install registers and mounts the plugin. The binaries are on the reader's PATH already. It clears password_end_date, so that no test
// depends on the calendar.
func (r *reader) install() {
	r.follow(section(r.t, readSteps(r.t, installPage, installer), "Register the plugin"))
	r.run(installer, "vault write oracle-financials/config password_end_date=")
}

// setUp runs setup for gl-prod with a mail server of its own, and then finishSetUp. It starts no agent.
func (r *reader) setUp() {
	relay, _, _ := startMailServer(r.t, "")
	r.runSetup(relay, "--smtp-tls none")
	r.finishSetUp()
}

// runSetup runs the setup page's first setup command with further flags, and with flags in place of the prompts.
func (r *reader) runSetup(relay, flags string) (output string) {
	command := section(r.t, readSteps(r.t, setupPage, installer), "Set up your first user")[1].commands // the first step unpacks
	command = strings.NewReplacer(podHost, r.oracle.URL(), "relay.example.com:25", relay).Replace(strings.TrimSpace(command))
	output = r.run(installer, command+" --password-file password.txt --password-set-time today --ca-cert ca.pem --plugin bin/"+pluginName+" "+flags)
	r.run(installer, "vault write oracle-financials/config password_end_date=")
	return output
}

// handOutPolicies writes the Vault policies of the setup page, and the other shipped ones under the names that token expects.
func (r *reader) handOutPolicies() {
	r.follow(section(r.t, readSteps(r.t, setupPage, installer), "Hand out Vault policies"))
	for _, policy := range []string{"application gl-prod", "application-token gl-prod", "proxy gl-prod", "import secret/oracle", "setup"} {
		role, _, _ := strings.Cut(policy, " ")
		r.run(installer, "oracle-financials-agent policy "+policy+" | vault policy write oracle-financials-"+role+" -")
	}
}

// finishSetUp writes the Vault policies, runs the setup page's commands that change settings, and connects both directories.
func (r *reader) finishSetUp() {
	r.handOutPolicies()
	for _, heading := range []string{"With a connector's guide", "Change the check interval and password lifetime", "Modules"} {
		r.follow(section(r.t, readSteps(r.t, setupPage, installer), heading))
	}
	r.follow(r.steps(directoriesPage))

	r.run("operator", "oracle-financials-agent check gl-prod")
	r.wantIn(r.follow(section(r.t, r.steps("docs/consumers.md"), "Read the password")), r.password)
}

// storeWithFusion stores ap-prod with the directory of the type fusion.
func (r *reader) storeWithFusion() {
	r.run("operator", "vault write oracle-financials/integrations/ap-prod server_url="+r.oracle.URL()+
		" ca_cert=@ca.pem username=INT_AP password=@password.txt modules=GL,AP directory="+fusionName)
}

// steps returns the steps of a guide. Those that name no role run without a Vault token.
func (r *reader) steps(page string) []step {
	steps := readSteps(r.t, page, anonymous)
	if len(steps) == 0 {
		r.t.Fatalf("%s has no commands", page)
	}
	return steps
}

// rotate follows the rotation page, and then rotates in each of the three ways that the guides have set up.
func (r *reader) rotate() {
	steps := r.steps("docs/rotation.md")
	r.wantRefusal(steps[0]) // gl-prod comes from setup
	r.follow(steps[1:])

	for _, name := range []string{"gl-prod", "ap-prod", "ar-prod"} {
		r.as("operator").Write("rotate/"+name, nil).Want(http.StatusOK).Has(e2etest.Fields{"state": "ok", "rotation_phase": "idle"})
	}
}

func (r *reader) moveOffPasswords() {
	password := r.as("application").Read("creds/gl-prod").Text("password")
	if !r.oracle.Pod().HasPassword("API_USER_B", password) {
		r.t.Error("the application does not read the password of the pair's second account")
	}

	// The page must also work for a reader who has not allowed the identity domain for a directory.
	r.run("administrator", "vault write oracle-financials/config allowed_hosts=localhost force=true")
	signer, rest := cut(r.t, r.steps(tokensPage), "2.")
	rest, _ = cut(r.t, rest, "6.")
	r.follow(signer)
	r.importCertificate(signerName)
	r.wantIn(r.follow(rest), `"items"`)

	r.retire()
	if !r.oracle.Pod().HasPassword("API_USER_B", password) {
		r.t.Error("the password was invalidated without a confirmation")
	}
	r.run("operator", "vault write oracle-financials/retire/gl-prod invalidate=true force=true")

	for name, access := range map[string]string{"gl-prod": "token", "ap-prod": "both", "ar-prod": "both"} {
		r.as("operator").Read("status/" + name).Has(e2etest.Fields{"access": access, "severity": "ok"})
	}
	if r.oracle.Pod().HasPassword("API_USER_B", password) {
		r.t.Error("the retired password still works")
	}
	r.makeMistakes()
}

// retire follows the last two steps of the move to tokens for a password that was read today. So it is removed only with a confirmation,
// and not invalidated.
func (r *reader) retire() {
	steps := r.steps(tokensPage)
	removal := section(r.t, steps, "6. Retire the password")

	r.follow(removal[:1])
	r.wantRefusal(removal[1])
	r.follow(removal[2:])
	r.wantRefusal(section(r.t, steps, "7. Invalidate the old password")[0])
}

// makeMistakes causes the mistakes in the runbook's table about a refused signer, and compares the signer's message with the table.
func (r *reader) makeMistakes() {
	page := string(e2etest.ReadAll(r.t, filepath.Join(root, "docs/runbook/tokens.md")))
	pod, admin := r.oracle.Pod(), r.as("administrator")
	must := func(err error) { e2etest.MustDo(r.t, err) }
	patch := func(field, value string) {
		admin.Patch(signerPath, e2etest.Fields{field: value}).Want(http.StatusOK)
	}
	want := func(message string, repair func()) {
		r.t.Helper()
		r.wantIn(admin.Write(signerPath+"/check", nil).Text("message"), message)
		r.wantIn(page, message+"` |")
		repair()
		admin.Write(signerPath+"/check", nil).Has(e2etest.Fields{"state": "ok"})
	}
	forAllUsers := func(change func(string) error) {
		for _, user := range pod.States() {
			must(change(user.Name))
		}
	}

	must(pod.Domain.UnassignCertificate(application, r.alias(signerName)))
	want("rejects the application", func() {
		must(pod.Domain.AssignCertificate(application, r.alias(signerName), e2etest.ReadAll(r.t, filepath.Join(r.dir, signerName+".pem"))))
	})
	must(pod.Domain.SetApplicationActive(application, false))
	want("rejects the application", func() { must(pod.Domain.SetApplicationActive(application, true)) })
	patch("client_id", "another")
	want("rejects the application", func() { patch("client_id", application) })
	pod.AdvanceClock(time.Hour)
	want("rejects the application", func() { pod.AdvanceClock(-time.Hour) })
	forAllUsers(pod.Disable)
	patch("client_id", "another") // A change makes the signer unproven, as a new one is.
	patch("client_id", application)
	want("does not trust the assertion", func() { forAllUsers(pod.Enable) })
	patch("scope", "urn:opc:resource:consumer::all")
	want("does not know the scope", func() { patch("scope", pod.Domain.FusionScope()) })
	must(pod.SetSwitches(oraclesim.Switches{DomainErrorForm: "bare"}))
	patch("client_id", "another")
	want("gives no reason", func() { patch("client_id", application) })
	must(pod.SetSwitches(oraclesim.Switches{}))
	patch("ca_cert", "")
	want("is unavailable", func() { patch("ca_cert", string(pod.CACertPEM())) })
}

func (r *reader) useProxy() {
	plain, https := cut(r.t, r.steps("docs/proxy.md"), "HTTPS")
	r.wantIn(r.follow(plain), `"items"`)
	r.follow(https)
	// The flag --connect-to stands in for the hosts file and for port 443.
	login := r.as("application").Read("connector/gl-prod")
	resources := "https://" + podHost + "/fscmRestApi/resources/"
	r.wantIn(r.run(anonymous, "curl -sSf --cacert proxy.crt --connect-to ::"+r.proxy+" "+resources+"latest/ledgersLOV --user '"+
		login.Text("oracle-financials-username")+":"+login.Text("oracle-financials-password")+"'"), `"`+resources)
}

func (r *reader) renewKey() {
	_, renewal := cut(r.t, r.steps(tokensPage), "Renew")
	byHand, automatically := renewal[:2], renewal[2:]
	operator := r.as("operator")
	renewed := func(old string) bool {
		return r.alias(signerName) != old && operator.Read(signerPath+"/certificate").Text("phase") == "current"
	}
	old := r.alias(signerName)
	r.follow(byHand[:1])
	r.importCertificate(signerName)
	r.wantIn(r.follow(byHand[1:]), old)
	if !renewed(old) {
		r.t.Fatal("the signer does not use the imported key")
	}

	old = r.alias(signerName)
	r.follow(automatically)
	operator.Write(signerPath+"/rotate", nil).Want(http.StatusOK)
	operator.Write("sweep", nil).Want(http.StatusOK)
	e2etest.Await(r.t, "the directory to import the next key", func() bool { return renewed(old) })
}

// endPasswordLogins checks the runbook's command for another deadline, and the table "If Oracle ends password logins".
func (r *reader) endPasswordLogins() {
	runbook := e2etest.ReadAll(r.t, filepath.Join(root, "docs/runbook/tokens.md"))
	r.run("administrator", string(regexp.MustCompile(`vault write "\$MOUNT/config" .+`).Find(runbook)))
	r.as("administrator").Read("config").Has(e2etest.Fields{"password_end_date": "2027-06-30"})

	e2etest.MustDo(r.t, r.oracle.Pod().SetSwitches(oraclesim.Switches{PasswordLoginsEnded: true}))
	r.as("operator").Write("check/gl-prod", nil).Has(e2etest.Fields{"reason": "logged_in"})
	r.as("operator").Write("check/ar-prod", nil).Has(e2etest.Fields{"reason": "password_logins_ended"})
}

// checkRunbookPermissions asks Vault whether each vault command of the alerts' pages is permitted to the role that the page names.
func (r *reader) checkRunbookPermissions() {
	command := regexp.MustCompile(`vault (\w+)(?: -\S+)* "\$MOUNT(/\S+)"`)
	checked := 0
	for _, page := range []string{"logins", "expiry", "rotation", "tokens", "monitoring"} {
		for _, s := range readSteps(r.t, "docs/runbook/"+page+".md", "operator") {
			for _, found := range command.FindAllStringSubmatch(s.commands, -1) {
				checked++
				needed, path := found[1], r.mount+found[2]
				switch needed {
				case "write":
					needed = "update"
				case "list":
					path += "/"
				}

				granted, err := r.vault.Client().Sys().CapabilitiesWithContext(r.t.Context(), r.token(s.role), path)
				if err != nil || !slices.Contains(granted, needed) {
					r.t.Errorf("%s: %s: the %s has only %v (%v)", page, found[0], s.role, granted, err)
				}
			}
		}
	}

	if checked < 15 {
		r.t.Errorf("found %d commands in the runbook, want at least 15", checked)
	}
}

// checkRolesStayApart checks the limits that the setup page gives for the Vault policies.
func (r *reader) checkRolesStayApart() {
	for _, role := range []string{"administrator", "operator", "auditor", "agent"} {
		for _, path := range []string{"creds/gl-prod", "connector/gl-prod", "token/gl-prod"} {
			r.as(role).Read(path).Want(http.StatusForbidden)
		}
	}
	r.as("operator").Write("moves/prod", nil).Want(http.StatusForbidden)
	r.as("administrator").Write("move/prod", nil).Want(http.StatusForbidden)
	r.as("auditor").Read("audit").Want(http.StatusOK)
	for _, path := range []string{"config", "integrations/gl-prod", "policies/default", "directories/pod", signerPath, "moves/prod", "rotate/ap-prod"} {
		r.as("auditor").Write(path, nil).Want(http.StatusForbidden)
	}
}

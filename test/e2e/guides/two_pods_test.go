//go:build e2e

package guides_test

import (
	"html"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/ports"
	"vault-plugin-secrets-oracle-financials/internal/shell"
	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

// TestGuidesForTwoPods finishes each guide for the test pod before it begins with production, and runs the commands that errors and the
// status page offer. No command may harm a program. With -v it prints the session.
func TestGuidesForTwoPods(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	c.install()
	handOutPolicies := section(t, readSteps(t, setupPage, installer), "Hand out Vault policies")
	c.handOutPolicies()
	c.adaptPolicies()

	c.forEachPod(c.storeUsers)
	c.run("administrator", "vault write oracle-financials/config password_end_date="+time.Now().AddDate(0, 0, 40).Format(time.DateOnly))
	c.wantIn(c.run("operator", "oracle-financials-agent status"), "reported deadline")

	c.forEachPod(c.connectDirectories)
	c.forEachPod(c.rotatePasswords)
	c.forEachPod(c.moveToTokens)
	c.forEachPod(c.addUser)
	c.forEachPod(c.storeClientSecret)
	c.forEachPod(c.renewSigningKey)
	c.forEachPod(c.retireAll)

	// An upgrade leads back to the set-up for new Vault policies.
	c.followSafely(handOutPolicies...)
	c.followSafely(section(t, readSteps(t, "docs/upgrade.md", installer), "Upgrade the rest")...)

	for name := range c.programs {
		c.as("operator").Read("status/" + name).Has(e2etest.Fields{"access": "token"})
	}
	for _, p := range c.pods {
		for _, user := range p.Pod().States() {
			if n := e2etest.Refusals(p.Server, user.Name); n > 0 {
				t.Errorf("the guides caused %d failed logins of %s on %s, want none", n, user.Name, p.name)
			}
		}
	}
}

// storeUsers stores gl with the vault commands of the setup page, and a user whose program keeps a copy of the password.
func (c *company) storeUsers() {
	c.followSafely(section(c.t, readSteps(c.t, setupPage, installer), "The same with `vault` commands")[0])
	c.startProgram("gl", c.readsPassword)

	c.store("copy", "INT_COPY", "auto_rotate=false")
	c.startProgram("copy", c.keepsCopy("INT_COPY"))
}

// store creates a user on the current pod, and an integration for it.
func (c *company) store(suffix, username, fields string) {
	e2etest.MustDo(c.t, c.oracle.Pod().AddUser(oraclesim.User{Name: username, Password: c.password}))
	c.followSafely(step{role: "operator", commands: "vault write oracle-financials/integrations/" + c.integration(suffix) +
		" server_url=https://" + podHost + " username=" + username + " password=@password.txt " + fields})
}

func (c *company) connectDirectories() {
	c.followSafely(c.steps(directoriesPage)...)
	c.followSafely(step{role: "operator", commands: c.patch("copy", "directory="+c.entryOfDomain("directories"))})
}

// patch returns the command that changes one of the current pod's integrations.
func (c *company) patch(suffix, fields string) string {
	return "vault patch oracle-financials/integrations/" + c.integration(suffix) + " " + fields
}

// rotatePasswords makes gl a pair, and stores the self-managed user ar.
func (c *company) rotatePasswords() {
	c.followSafely(c.steps("docs/rotation.md")...)
	c.startProgram("ar", c.keepsCopy("INT_AR"))
}

// moveToTokens gives every integration the pod's signer, and retires the password of gl. Both pods' copies stay in use.
func (c *company) moveToTokens() {
	c.runPageCommands()
	create, rest := cut(c.t, c.steps(tokensPage), "2.")
	assign, rest := cut(c.t, rest, "5.")
	readTokens, _ := cut(c.t, rest, "6.")

	c.followSafely(create...)
	c.importCertificate(c.entryOfDomain("signers"))
	c.followSafely(assign...)
	c.followSafely(step{role: "operator", commands: "vault write -f oracle-financials/rotate/gl-prod"})

	c.startProgram("gl", c.readsToken)
	c.startProgram("ar", c.readsToken)
	c.runPageCommands()
	c.followSafely(readTokens...)
	c.retire()
	c.wantNoHarm()

	// Only a directory can invalidate the password later.
	c.followSafely(step{role: "operator", commands: c.patch("ar", "self_managed=false directory="+c.entryOfDomain("directories"))})
}

// addUser stores a user whom neither the directory nor the signer allows, and moves it to tokens with the help of errors and the page.
func (c *company) addUser() {
	c.store("bi", "REPORTS", "auto_rotate=false")
	c.startProgram("bi", c.keepsCopy("REPORTS"))
	c.runPageCommands()

	withDirectory := c.patch("bi", "directory="+c.entryOfDomain("directories"))
	c.runOfferedCommand(withDirectory)
	c.followSafely(step{role: "operator", commands: withDirectory})

	c.runOfferedCommand(c.patch("bi", "signer="+c.entryOfDomain("signers")))
	c.runPageCommands()
	c.startProgram("bi", c.readsToken)
	c.wantNoHarm()
}

// runOfferedCommand runs an operator's command that fails, and then the administrator's command in its error.
func (c *company) runOfferedCommand(failing string) {
	c.t.Helper()
	output := c.run("operator", "! "+failing)
	offered := regexp.MustCompile("`(vault [^`]+)`").FindStringSubmatch(output)
	if offered == nil {
		c.t.Fatal("the error offers no command")
	}
	c.followSafely(step{role: "administrator", commands: offered[1]})
}

// addConnector creates a connector's application and user, and sets the variables of the guide to client secrets.
func (c *company) addConnector(id string) {
	e2etest.MustDo(c.t, c.oracle.Pod().Domain.AddApplication(oraclesim.Application{ID: id, Secret: c.password}))
	e2etest.MustDo(c.t, c.oracle.Pod().AddUser(oraclesim.User{Name: id, Password: c.password}))
	c.exportConnector(id)
}

func (c *company) exportConnector(id string) {
	c.writeFile("secret.txt", c.password)
	c.exports += "export ID=" + id + " DOMAIN=" + c.current.domainURL() + " POD_URL=" + c.current.url() + " CA=ca.pem" +
		" SCOPE=" + c.oracle.Pod().Domain.FusionScope() + "\n"
}

// storeClientSecret stores the secret of a connector as ap.
func (c *company) storeClientSecret() {
	c.addConnector("4f5a6b")
	c.followSafely(section(c.t, readSteps(c.t, "docs/client-secret.md", "operator"), "Store the secret")[0])
	c.startProgram("ap", c.readsToken)
	c.runPageCommands()
}

// renewSigningKey renews the key by hand, and then connects a directory for later renewals.
func (c *company) renewSigningKey() {
	signer := c.entryOfDomain("signers")
	steps := c.steps(tokensPage)
	_, renewal := cut(c.t, steps, "Renew")
	c.followSafely(steps[0])
	c.exports += "export SIGNER=" + signer + "\n"

	c.followSafely(renewal[0])
	c.importCertificate(signer)
	c.followSafely(renewal[1:]...)
}

// retireAll retires the remaining passwords of the pod, as the guide for many users does after the last program has moved.
func (c *company) retireAll() {
	c.startProgram("copy", c.readsToken)
	c.wantNoHarm()

	steps := section(c.t, c.steps("docs/fleet.md"), "4. Retire the passwords")
	removal, invalidation, _ := strings.Cut(steps[0].commands, "--yes\n")
	c.wantRefusal(step{role: "operator", commands: removal + "--yes"}) // no test can wait 35 days for the proof
	c.followSafely(step{role: "operator", commands: strings.ReplaceAll(removal, "--dry-run", "--dry-run --force") + "--yes --force"})
	c.wantRefusal(step{role: "operator", commands: invalidation})
	c.followSafely(steps[1:]...)
	c.runPageCommands()
}

var (
	nextStep    = regexp.MustCompile(`(?s)<section class="onward".*?</section>`)
	pageCommand = regexp.MustCompile(`<code[^>]*><bdi dir="ltr">([^<]+)</bdi></code>`)
)

// runPageCommands runs each command that the status page offers for moving the current pod's integrations off passwords.
func (c *company) runPageCommands() {
	c.t.Helper()
	c.exportConnector("7a8b9c")
	for _, command := range c.pageCommands() {
		role := "operator and application-token"
		if shell.Mount("oracle-financials").NeedsAdministrator(command) {
			role = "administrator"
		}
		c.followSafely(step{role: role, commands: command})
	}
}

// pageCommands starts an agent, and returns the commands in the next step of each of the current pod's integrations.
func (c *company) pageCommands() (commands []string) {
	c.t.Helper()
	port, err := ports.Reserve()
	e2etest.MustDo(c.t, err)
	defer port.Close()
	agent := e2etest.StartDaemon(c.t, c.shell(c.t.Context(), "agent", "exec oracle-financials-agent run --listen "+port.Address()))

	for _, name := range c.integrations() {
		var section string
		e2etest.Await(c.t, "the page of "+name, func() bool {
			section = nextStep.FindString(c.get("http://" + port.Address() + "/integrations/oracle-financials/" + name))
			return section != ""
		})

		// The last command may be the dry run of another way, which the first rules out.
		for _, found := range slices.Backward(pageCommand.FindAllStringSubmatch(section, -1)) {
			commands = append(commands, html.UnescapeString(found[1]))
		}
	}

	e2etest.MustDo(c.t, agent.Stop(syscall.SIGTERM))
	return commands
}

// get returns the body at a URL, or "" if the server does not respond yet.
func (c *company) get(url string) string {
	request, err := http.NewRequestWithContext(c.t.Context(), http.MethodGet, url, nil)
	e2etest.MustDo(c.t, err)
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return ""
	}
	defer response.Body.Close()

	body, err := io.ReadAll(response.Body)
	e2etest.MustDo(c.t, err)
	return string(body)
}

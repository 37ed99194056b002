//go:build e2e

package guides_test

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// A company is a reader with a test pod and a production pod in one mount. It works on one pod at a time, and verifies after each command
// that no application has lost its access.
type company struct {
	*reader
	pods     []*pod
	current  *pod
	programs map[string]*program // by integration
	policies map[string]string   // the text of each Vault policy that the company has adapted, by name
}

// A pod has its own identity domain, and a host name that no other pod has. Its integrations are called NAME-gl, NAME-ap and so on.
type pod struct {
	*oraclesim.Server
	name, host string
}

func (p *pod) url() string       { return atHost(p.URL(), p.host) }
func (p *pod) domainURL() string { return atHost(p.DomainURL(), p.host) }

// A program calls a pod as the user of one integration.
type program struct {
	pod           *pod
	authorization func(integration string) string // returns the header of its next request
}

func newCompany(t *testing.T) *company {
	t.Helper()
	r := newReader(t, vaultdev.StartDev)
	return &company{
		reader: r,
		pods: []*pod{
			{Server: r.oracle, name: "test", host: "localhost"},
			{Server: r.startOracle(), name: "prod", host: "127.0.0.1"},
		},
		programs: map[string]*program{},
		policies: map[string]string{},
	}
}

// forEachPod finishes a piece of work for one pod before it begins with the next.
func (c *company) forEachPod(work func()) {
	for _, p := range c.pods {
		c.current = p
		c.oracle = p.Server
		c.writeFile("ca.pem", string(p.CACertPEM()))
		names := []string{"gl-prod", p.name + "-gl", "ap-prod", p.name + "-ap", "ar-prod", p.name + "-ar", "prod-*", p.name + "-*"}
		c.values = strings.NewReplacer(append(names, exampleValues(p.Server, p.host, p.host)...)...)
		work()
	}
}

// integration returns the name of one of the current pod's integrations.
func (c *company) integration(suffix string) string { return c.current.name + "-" + suffix }

// entryOfDomain returns the name of the first signer or directory that belongs to the current pod's identity domain.
func (c *company) entryOfDomain(kind string) string {
	c.t.Helper()
	names, _ := c.as("operator").List(kind).Data["keys"].([]any)
	for _, name := range names {
		if c.as("operator").Read(fmt.Sprint(kind, "/", name)).Text("url") == c.current.domainURL() {
			return fmt.Sprint(name)
		}
	}
	c.t.Fatalf("none of the %s %v belongs to the pod %s", kind, names, c.current.name)
	return ""
}

var (
	// commandStart matches the beginning of a command that may write to Vault.
	commandStart = regexp.MustCompile(`(?m)^(vault (write|patch)|oracle-financials-agent) `)
	// hostList matches the example of a list in which the guides ask for all hosts.
	hostList = regexp.MustCompile(`\b(allowed_hosts|HOSTS)=[\w.,-]+`)
)

// followSafely runs the steps for the current pod one command at a time, verifies every program's access after each, and returns the
// output.
func (c *company) followSafely(steps ...step) string {
	c.t.Helper()
	var output strings.Builder
	for _, s := range steps {
		commands := hostList.ReplaceAllString(s.commands, "$1="+c.pods[0].host+","+c.pods[1].host)
		for command := range strings.SplitSeq(commandStart.ReplaceAllString(commands, "\x00$0"), "\x00") {
			if command != "" {
				output.WriteString(c.follow([]step{{role: s.role, commands: command}}))
				c.wantNoHarm()
			}
		}
	}
	return output.String()
}

// wantNoHarm ends the test if a program cannot log in, a password cannot be rotated, or an adapted Vault policy has changed.
func (c *company) wantNoHarm() {
	c.t.Helper()
	for name, want := range c.policies {
		if got := c.policy(name); got != want {
			c.t.Fatalf("the adapted Vault policy %s was overwritten with:\n%s", name, got)
		}
	}

	for name, p := range c.programs {
		if status := p.call(c.t, name); status != http.StatusOK {
			c.t.Fatalf("the program of %s gets the status %d from its pod, want 200", name, status)
		}

		status := c.as(installer).Read("status/" + name).Want(http.StatusOK)
		if status.Text("severity") != "ok" {
			c.t.Fatalf("%s has the severity %s, want ok: %s", name, status.Text("severity"), status.Text("message"))
		}
		if status.Data["directory"] != nil && status.Text("access") != "token" {
			c.as(installer).Write("rotate/"+name, e2etest.Fields{"dry_run": true, "force": true}).Want(http.StatusOK)
		}
	}
}

// call sends the program's request to its pod, and returns the status of the response.
func (p *program) call(t *testing.T, integration string) int {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, p.pod.url()+"/fscmRestApi/resources/latest/ledgersLOV?limit=1", nil)
	e2etest.MustDo(t, err)
	request.Header.Set("Authorization", p.authorization(integration))

	response, err := e2etest.PodClient(t, p.pod.Server).Do(request)
	e2etest.MustDo(t, err)
	defer response.Body.Close()
	return response.StatusCode
}

// startProgram starts or changes the program of one of the current pod's integrations.
func (c *company) startProgram(suffix string, authorization func(integration string) string) {
	c.programs[c.integration(suffix)] = &program{pod: c.current, authorization: authorization}
}

// readsPassword is the authorization of a program that reads creds/ for each request.
func (c *company) readsPassword(integration string) string {
	login := c.as(installer).Read("creds/" + integration).Want(http.StatusOK)
	return basic(login.Text("username"), login.Text("password"))
}

// readsToken is the authorization of a program that reads token/ for each request.
func (c *company) readsToken(integration string) string {
	return "Bearer " + c.as(installer).Read("token/"+integration).Want(http.StatusOK).Text("token")
}

// keepsCopy returns the authorization of a program that has the user's first password, and never asks Vault.
func (c *company) keepsCopy(username string) func(string) string {
	return func(string) string { return basic(username, c.password) }
}

func basic(username, password string) string {
	return "Basic " + base64.StdEncoding.EncodeToString([]byte(username+":"+password))
}

// adaptPolicies gives the agent's Vault policy a proxy and a second mount, and extends that of applications to every integration.
func (c *company) adaptPolicies() {
	c.writeFile("agent.yaml", "mounts: [oracle-financials, other]\nproxies: [{mount: oracle-financials, name: prod-gl}]\n")
	c.run(installer, `
oracle-financials-agent policy --config agent.yaml | vault policy write oracle-financials-agent -
sed 's|/gl-prod"|/+"|' deploy/policies/application-token.hcl | vault policy write oracle-financials-application-token -`)

	for _, name := range []string{"oracle-financials-agent", "oracle-financials-application-token"} {
		c.policies[name] = c.policy(name)
	}
}

func (c *company) policy(name string) string {
	text, err := c.vault.Client().Sys().GetPolicyWithContext(c.t.Context(), name)
	e2etest.MustDo(c.t, err)
	return text
}

// integrations returns the sorted names of the current pod's integrations.
func (c *company) integrations() (names []string) {
	for name, p := range c.programs {
		if p.pod == c.current {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

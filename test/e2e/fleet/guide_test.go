//go:build e2e

package fleet_test

import (
	"fmt"
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/export"
	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

type step struct{ role, command string }

// guideSteps returns the commands of the guide, and checks that none is a script.
func guideSteps(t *testing.T) (steps []step) {
	page, err := os.ReadFile("../../../docs/fleet.md")
	e2etest.MustDo(t, err)
	single, role := regexp.MustCompile("^(vault|oracle-financials-agent) [^;|&$`]+$"), ""
	for _, block := range regexp.MustCompile("(?s)```sh\n(.*?)\n```").FindAllStringSubmatch(string(page), -1) {
		for line := range strings.SplitSeq(strings.ReplaceAll(block[1], "\\\n", ""), "\n") {
			if name, ok := strings.CutPrefix(line, "# as "); ok {
				role = name
				continue
			}
			for _, command := range forEachPod(line) {
				steps = append(steps, step{role, command})
			}

			if !single.MatchString(line) {
				t.Fatalf("not a single command: %s", line)
			}
		}
	}

	return steps
}

// forEachPod returns a command for the pod prod once for each pod, as the guide asks. It returns an import or any other command alone.
func forEachPod(command string) []string {
	if !strings.Contains(command, "prod") || strings.Contains(command, " import ") {
		return []string{command}
	}

	var all []string
	for _, pod := range []string{"dev", "test", "prod"} {
		all = append(all, strings.NewReplacer("prod", pod, "PROD", strings.ToUpper(pod)).Replace(command))
	}
	return all
}

type user struct {
	oraclesim.User
	pod *oraclesim.Server
	due bool
}

// A company has the three pods and hundred users of the guide.
type company struct {
	*shell
	pods   map[string]*oraclesim.Server
	users  map[string]user // by integration
	values []string        // pairs of an example value and its replacement
}

func newCompany(t *testing.T) *company {
	c := &company{shell: newShell(t, "2"), pods: map[string]*oraclesim.Server{}, users: map[string]user{}}
	c.tokens["operator and import"] = c.tokens["operator"] // The shell's operator has both policies.
	c.values = []string{
		"oracle-financials/", c.Path + "/", "secret/", c.kv + "/", "allowed_usernames=", "ca_cert=@ca.pem allowed_usernames=",
		" import ", " import --set ca_cert=@ca.pem ",
	}

	sheet, authorities := "\uFEFFProduction users;;\r\n\r\nAccount;Password;Modules;Owner\r\n", ""
	for name, count := range map[string]int{"dev": 30, "test": 30, "prod": 40} {
		secret := e2etest.NewPassword()
		pod, err := oraclesim.Start(oraclesim.Config{Domain: true, Clients: []oraclesim.Client{{ID: "1b2c3d", Secret: secret}}})
		e2etest.MustDo(t, err)
		t.Cleanup(pod.Close)
		c.pods[name] = pod
		c.writeFile(name+"-secret.txt", secret)
		authorities += string(pod.CACertPEM())
		c.values = append(c.values, "https://idcs-"+name+".identity.oraclecloud.com", pod.DomainURL(),
			name+".fa.us2.oraclecloud.com", strings.TrimPrefix(pod.URL(), "https://"), strings.ToUpper(name)+"_SCOPE", pod.Pod().Domain.FusionScope())

		for i := range count {
			age := 10
			if i < 2 {
				age = 72 // due for rotation under the guide's policy
			}
			u := oraclesim.User{Name: fmt.Sprintf("INT_%d", i), Password: e2etest.NewPassword(), PasswordSet: time.Now().AddDate(0, 0, -age)}
			modules := "GL,AP"
			if i%2 == 1 { // The import refuses this user unless it reads the modules from the source.
				modules, u.Access = "AP", map[oraclesim.Module]oraclesim.Access{oraclesim.Payables: oraclesim.AccessGranted}
			}

			e2etest.MustDo(t, pod.Pod().AddUser(u))
			c.users[fmt.Sprintf("%s-int_%d", name, i)] = user{u, pod, age > 10}

			if name == "prod" {
				sheet += u.Name + ";" + u.Password + ";" + modules + ";Treasury\r\n"
			} else {
				login := e2etest.Fields{"url": pod.URL(), "username": u.Name, "password": u.Password, "modules": modules}
				c.put("2", fmt.Sprintf("oracle/%s/int_%d", name, i), login)
			}
		}
	}

	c.writeFile("prod.csv", sheet)
	c.writeFile("ca.pem", authorities)
	return c
}

// trustSigners does the work in Oracle's console.
func (c *company) trustSigners() {
	for name, pod := range c.pods {
		var file struct {
			Data struct{ Alias, Certificate string }
		}
		c.readJSON(name+".json", &file)
		domain := pod.Pod().Domain
		e2etest.MustDo(c.T, domain.AddApplication(oraclesim.Application{ID: "0a1b2c"}))
		e2etest.MustDo(c.T, domain.ImportCertificate(file.Data.Alias, []byte(file.Data.Certificate)))
		e2etest.MustDo(c.T, domain.AssignCertificate("0a1b2c", file.Data.Alias, []byte(file.Data.Certificate)))
	}
}

// opens reports whether the pod accepts a token, or without one the user's original password.
func (u user) opens(t *testing.T, token string) bool {
	request, err := http.NewRequest(http.MethodGet, u.pod.URL()+"/fscmRestApi/resources/latest/invoices?limit=1", nil)
	e2etest.MustDo(t, err)
	request.SetBasicAuth(u.Name, u.Password)
	if token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	response, err := e2etest.PodClient(t, u.pod).Do(request)
	e2etest.MustDo(t, err)
	defer response.Body.Close()
	return response.StatusCode == http.StatusOK
}

func TestGuide(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	sweep := func() { c.run("operator", "oracle-financials-agent sweep", 0) }
	var imports []string
	before := map[string]func(){
		"vault patch": c.trustSigners,
		"auto_rotate=true": func() {
			sweep()
			for name, u := range c.users {
				if !u.opens(t, "") {
					t.Errorf("%s was rotated before its readers had moved", name)
				}
			}
		},
		"agent retire": func() {
			deadline := time.Now().Add(e2etest.WaitLimit)
			for name, u := range c.users {
				for u.due && c.Read("status/" + name).Data["last_rotation_time"] == nil {
					sweep()
					if time.Now().After(deadline) {
						t.Fatalf("%s was due, but was not rotated", name)
					}
				}
			}
		},
		"agent export": func() {
			for _, command := range imports { // must change nothing
				c.run("operator", command, 0)
			}
		},
	}

	for _, s := range guideSteps(t) {
		for marker, do := range before {
			if strings.Contains(s.command, marker) {
				do()
				delete(before, marker)
			}
		}

		command := strings.NewReplacer(c.values...).Replace(s.command)
		start := time.Now()
		output := c.run(s.role, command, 0)
		t.Logf("%5.1fs %s\n%s", time.Since(start).Seconds(), s.command, output)
		if strings.Contains(command, " import ") {
			imports = append(imports, command)
		}
	}

	var evidence struct{ Inventory []export.User }
	c.readJSON("evidence/export.json", &evidence)
	if len(evidence.Inventory) != 100 || len(before) > 0 {
		t.Fatalf("%d users were exported; steps not reached: %v", len(evidence.Inventory), before)
	}

	for _, row := range evidence.Inventory {
		u := c.users[row.Name]
		if row.Reason != export.WithinPolicy {
			t.Fatalf("%s: Reason = %q, want %q", row.Name, row.Reason, export.WithinPolicy)
		}
		if row.Access != "token" {
			t.Fatalf("%s: Access = %q, want token", row.Name, row.Access)
		}
		if !row.AutoRotate {
			t.Fatalf("%s: AutoRotate = false, want true", row.Name)
		}
		if !row.Invalidated {
			t.Fatalf("%s: Invalidated = false, want true", row.Name)
		}
		if once := row.Rotations == 1; once != u.due {
			t.Fatalf("%s: rotated once = %t (%d rotations), want %t", row.Name, once, row.Rotations, u.due)
		}
		if row.OldestDays < 9 {
			t.Fatalf("%s: OldestDays = %d, want at least 9", row.Name, row.OldestDays)
		}

		if e2etest.Refusals(u.pod, u.Name) > 0 || !u.opens(t, c.Read("token/"+row.Name).Want(http.StatusOK).Text("token")) || u.opens(t, "") {
			t.Errorf("%s: want no refused login, a token that works, and a password that does not", row.Name)
		}
	}
}

//go:build e2e

package fleet_test

import (
	"fmt"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/export"
	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

type step struct{ role, command string }

// guideSteps returns the guide's imports, and its commands for one pod. It checks that none is a script.
func guideSteps(t *testing.T) (imports, forPod []step) {
	page, err := os.ReadFile("../../../docs/fleet.md")
	e2etest.MustDo(t, err)

	single := regexp.MustCompile("^(vault|oracle-financials-agent|export) [^;|&(`]+$")
	var role string
	for _, block := range regexp.MustCompile("(?s)```sh\n(.*?)\n```").FindAllStringSubmatch(string(page), -1) {
		for line := range strings.SplitSeq(strings.ReplaceAll(block[1], "\\\n", ""), "\n") {
			name, namesRole := strings.CutPrefix(line, "# as ")
			switch {
			case namesRole:
				role = name
			case !single.MatchString(line):
				t.Fatalf("not a single command: %s", line)
			case strings.Contains(line, " import "):
				imports = append(imports, step{role, line})
			default:
				forPod = append(forPod, step{role, line})
			}
		}
	}

	return imports, forPod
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
	moved  map[string]bool // by pod: its applications have given up their copies of the passwords, and read tokens
}

func newCompany(t *testing.T) *company {
	c := &company{shell: newShell(t, "2"), pods: map[string]*oraclesim.Server{}, users: map[string]user{}, moved: map[string]bool{}}
	c.tokens["operator and import"] = c.tokens["operator"] // The shell's operator has both policies.
	c.values = []string{
		"secret/", c.kv + "/", "allowed_usernames=", "ca_cert=@ca.pem allowed_usernames=", " --domain ", " --ca-cert ca.pem --domain ",
		" import ", " import --set ca_cert=@ca.pem ",
		`"0 2 10 * *"`, fmt.Sprintf(`"0 2 %d * *"`, time.Now().UTC().AddDate(0, 0, 25).Day()), // the next window is equally far on any date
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
				age = 72 // expires before the next window
			}
			u := oraclesim.User{Name: fmt.Sprintf("INT_%d", i), Password: e2etest.NewPassword(), PasswordSet: time.Now().AddDate(0, 0, -age)}
			modules := "GL,AP"
			if i%2 == 1 { // This user gets no module unless the import reads it from the source.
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

// trustSigner does the work in Oracle's console for one pod.
func (c *company) trustSigner(pod string) {
	var file struct {
		Data struct{ Alias, Certificate string }
	}
	c.readJSON(pod+".json", &file)

	domain := c.pods[pod].Pod().Domain
	e2etest.MustDo(c.T, domain.AddApplication(oraclesim.Application{ID: "0a1b2c"}))
	e2etest.MustDo(c.T, domain.ImportCertificate(file.Data.Alias, []byte(file.Data.Certificate)))
	e2etest.MustDo(c.T, domain.AssignCertificate("0a1b2c", file.Data.Alias, []byte(file.Data.Certificate)))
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

// follow runs a command of the guide, and then verifies that the applications of three users of each pod still log in.
func (c *company) follow(s step, exports string) {
	start := time.Now()
	output := c.run(s.role, strings.NewReplacer(c.values...).Replace(exports+s.command), 0)
	c.T.Logf("%5.1fs %s\n%s", time.Since(start).Seconds(), s.command, output)

	for pod := range c.pods {
		for i := range 3 {
			name := fmt.Sprintf("%s-int_%d", pod, i)
			var token string
			if c.moved[pod] {
				token = c.Read("token/" + name).Want(http.StatusOK).Text("token")
			}
			if !c.users[name].opens(c.T, token) {
				c.T.Fatalf("after %s, the application of %s cannot log in", s.command, name)
			}
		}
	}
}

// finishPod runs the guide's commands with the name of a pod in place of prod, and does the work that people do between them.
func (c *company) finishPod(pod string, steps []step) {
	before := map[string]func(){
		"vault patch":      func() { c.trustSigner(pod) },
		"auto_rotate=true": func() { c.moveApplications(pod) },
		"agent retire":     func() { c.rotateWarned(pod) },
	}

	var exports string
	for _, s := range steps {
		for marker, do := range before {
			if strings.Contains(s.command, marker) {
				do()
				delete(before, marker)
			}
		}

		s.command = strings.NewReplacer("prod", pod, "PROD", strings.ToUpper(pod)).Replace(s.command)
		if strings.Contains(s.command, "agent retire") { // no test can wait 35 days for the proof
			c.wantPasswordsKept(pod, s)
			s.command += " --force"
		}
		c.follow(s, exports)
		if strings.HasPrefix(s.command, "export ") {
			exports += s.command + "\n"
		}
	}

	if len(before) > 0 {
		c.T.Fatalf("steps not reached: %v", before)
	}
}

// wantPasswordsKept runs a command that must skip all of the pod's integrations, and leave their passwords valid.
func (c *company) wantPasswordsKept(pod string, s step) {
	c.run(s.role, s.command, 2)
	for name, u := range c.users {
		if u.pod == c.pods[pod] && !u.due && !u.opens(c.T, "") {
			c.T.Errorf("%s was invalidated before its move to tokens was proved", name)
		}
	}
}

// moveApplications lets the pod's applications read tokens, after checking that no password was rotated while they needed it.
func (c *company) moveApplications(pod string) {
	c.run("operator", "oracle-financials-agent sweep", 0)
	for name, u := range c.users {
		if u.pod != c.pods[pod] {
			continue
		}
		if !u.opens(c.T, "") {
			c.T.Errorf("%s was rotated before its readers had moved", name)
		}
		c.Read("token/" + name).Want(http.StatusOK)
	}
	c.moved[pod] = true
}

// rotateWarned rotates the pod's passwords whose status warns that they expire before the next window.
func (c *company) rotateWarned(pod string) {
	for name, u := range c.users {
		if u.pod == c.pods[pod] && strings.Contains(c.Read("status/"+name).Text("warnings"), "before the next rotation") {
			c.run("operator", "oracle-financials-agent rotate --yes "+name, 0)
		}
	}
}

// TestGuide finishes the guide for one pod before it begins with the next.
func TestGuide(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	imports, forPod := guideSteps(t)
	for _, s := range imports {
		c.follow(s, "")
	}
	for _, pod := range []string{"dev", "test", "prod"} {
		c.finishPod(pod, forPod)
	}

	// A second import must change nothing.
	for _, s := range imports {
		c.follow(s, "")
	}
	c.run("auditor", "oracle-financials-agent export evidence-2027-01-31", 0)

	var evidence struct{ Inventory []export.User }
	c.readJSON("evidence-2027-01-31/export.json", &evidence)
	evidence.Inventory = slices.DeleteFunc(evidence.Inventory, func(u export.User) bool { return strings.HasPrefix(u.Name, "directories/") })
	if len(evidence.Inventory) != 100 {
		t.Fatalf("%d users were exported, want 100", len(evidence.Inventory))
	}

	for _, row := range evidence.Inventory {
		u := c.users[row.Name]
		if row.ComplianceReason != export.WithinPolicy {
			t.Fatalf("%s: Reason = %q, want %q", row.Name, row.ComplianceReason, export.WithinPolicy)
		}
		if row.Access != "token" {
			t.Fatalf("%s: Access = %q, want token", row.Name, row.Access)
		}
		if !row.AutoRotate {
			t.Fatalf("%s: AutoRotate = false, want true", row.Name)
		}
		if !row.PasswordInvalidated {
			t.Fatalf("%s: Invalidated = false, want true", row.Name)
		}
		if once := row.Rotations == 1; once != u.due {
			t.Fatalf("%s: rotated once = %t (%d rotations), want %t", row.Name, once, row.Rotations, u.due)
		}
		if row.OldestPasswordDays < 9 {
			t.Fatalf("%s: OldestPasswordDays = %d, want at least 9", row.Name, row.OldestPasswordDays)
		}

		if e2etest.Refusals(u.pod, u.Name) > 0 || !u.opens(t, c.Read("token/"+row.Name).Want(http.StatusOK).Text("token")) || u.opens(t, "") {
			t.Errorf("%s: want no refused login, a token that works, and a password that does not", row.Name)
		}
	}
}

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"vault-plugin-secrets-oracle-financials/internal/ports"
)

// guidePage is followed by its own commands, in its own order.
const guidePage = "../../docs/move-off-passwords.md"

// person types commands as somebody who was told what dev prints first.
type person struct {
	t       *testing.T
	prelude string // what sets the names that the page uses
	console string // what dev prints in place of Oracle's console
	control string // the flag that names the simulator, when the usual ports are taken
}

// steering is a command of two words to the simulator.
var steering = regexp.MustCompile(`oracle-financials-sim \S+ \S+`)

// newPerson reads what dev printed.
func newPerson(t *testing.T, d *dev) person {
	t.Helper()
	p := person{t: t, control: regexp.MustCompile(` --control \S+|$`).FindString(d.text)}
	for line := range strings.Lines(d.text) {
		line = strings.TrimSpace(line)
		switch {
		case strings.HasPrefix(line, "export "), strings.HasPrefix(line, "cd "):
			p.prelude += line + "\n"
		case strings.Contains(line, " certificate import "), strings.Contains(line, " application assign "):
			p.console += line + "\n"
		}
	}
	if strings.Count(p.console, "\n") != 2 {
		t.Fatalf("dev prints %q in place of Oracle's console, want two commands", p.console)
	}
	return p
}

// types runs commands, all of which have to work, and gives what they say.
func (p person) types(commands string) string {
	p.t.Helper()
	commands = steering.ReplaceAllString(commands, "$0"+p.control)
	said, err := exec.CommandContext(p.t.Context(), "/bin/sh", "-euc", p.prelude+commands).CombinedOutput()
	if err != nil {
		p.t.Fatalf("%s\n%v\n%s", commands, err, said)
	}
	return string(said)
}

// blocks are the commands under a heading of the page.
func (p person) blocks(heading string) []string {
	p.t.Helper()
	page, err := os.ReadFile(guidePage)
	if err != nil {
		p.t.Fatal(err)
	}
	_, text, _ := strings.Cut("\n"+string(page), "\n"+heading+"\n")
	text, _, _ = strings.Cut(text, "\n## ")
	var blocks []string
	for _, found := range regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(text, -1) {
		blocks = append(blocks, found[1])
	}
	if len(blocks) == 0 {
		p.t.Fatalf("the page shows no commands under %q", heading)
	}
	return blocks
}

// follows types all commands under a heading, and wants a text in what the last of them say.
func (p person) follows(heading, want string) {
	p.t.Helper()
	said := ""
	for _, commands := range p.blocks(heading) {
		said = p.types(commands)
	}
	if !strings.Contains(said, want) {
		p.t.Errorf("%s ends with\n%swant %q", heading, said, want)
	}
}

// TestTheGuideOffPasswords types what the page shows, as it stands, into what dev starts.
func TestTheGuideOffPasswords(t *testing.T) {
	t.Parallel()
	d := start(t, os.Args[0])
	p := newPerson(t, d)
	p.setsTheSameNames()
	p.types(`oracle-financials-sim user add INT_AP --access AP=granted --password-file password.txt
		vault write oracle-financials/integrations/ap-prod server_url=https://"$POD":` + portOf(d) + ` username=INT_AP password=@password.txt ca_cert=@"$CA" modules=AP`)

	trusted := p.blocks("## 1. One signer for an environment")[0]
	p.types(trusted + p.console)
	p.types(p.blocks("## 2. Let Oracle trust it")[1])
	p.follows("## 3. One integration", "both")
	p.follows("## 4. All the others", `"both": 2`)
	p.readsTokens()
	p.types("vault read oracle-financials/creds/ap-prod")
	p.follows("## 6. Who still reads the password?", "state")
	if said := p.types("vault read -field=access oracle-financials/status/gl-prod"); said != "token" {
		t.Errorf("after the guide gl-prod has the access %q", said)
	}
	p.onTheDay()
	p.mistakes()
	p.renews()
	for _, commands := range p.blocks("## When something leaks") {
		p.types(commands)
	}
	if said := p.types("vault read oracle-financials/token/gl-prod 2>&1 || true"); !strings.Contains(said, "allowed_usernames does not match") {
		t.Errorf("after the emergency brake token/gl-prod says %s", said)
	}
	if err := d.Process.Signal(syscall.SIGINT); err != nil {
		t.Fatal(err)
	}
	d.end(t)
}

// setsTheSameNames: what the page has people put in is what dev prints, so that the rest works as it stands.
func (p person) setsTheSameNames() {
	p.t.Helper()
	names := regexp.MustCompile(`\b([A-Z_]+)=`)
	page := p.blocks("# Move off passwords before 31 March 2027")[0] + p.blocks("## 2. Let Oracle trust it")[0]
	for _, name := range names.FindAllStringSubmatch(page, -1) {
		if !strings.Contains(p.prelude, name[0]) {
			p.t.Errorf("the page sets %s, and dev does not", name[1])
		}
	}
}

// readsTokens lets an application read them, and another one go through a proxy, on a port that is free.
func (p person) readsTokens() {
	p.t.Helper()
	blocks := p.blocks("## 5. Applications read `token/`")
	p.types(blocks[0])
	free, err := ports.Reserve()
	if err != nil {
		p.t.Fatal(err)
	}
	defer free.Close()
	proxy := strings.ReplaceAll(blocks[2], "127.0.0.1:9721", free.Address())
	proxy = strings.Replace(proxy, "proxy gl-prod", "proxy gl-prod --listen "+free.Address(), 1)
	for _, commands := range []string{blocks[1], "trap 'kill $!' EXIT\n" + proxy} {
		if said := p.types(commands); !strings.Contains(said, `"items"`) {
			p.t.Errorf("%s says %s", commands, said)
		}
	}
}

// onTheDay ends password logins: an integration without one notices nothing, and one that has both says why it warns.
func (p person) onTheDay() {
	p.t.Helper()
	page, err := os.ReadFile(guidePage)
	if err != nil {
		p.t.Fatal(err)
	}
	p.types(regexp.MustCompile("vault write oracle-financials/config [^`]+").FindString(string(page)))
	said := p.types(`oracle-financials-sim switch set password_logins_ended=true >/dev/null
		vault write -f -field=reason oracle-financials/check/gl-prod; echo
		vault write -f -field=reason oracle-financials/check/ap-prod; echo
		oracle-financials-sim switch set password_logins_ended=false >/dev/null`)
	if want := "logged_in\npassword_logins_ended\n"; said != want {
		p.t.Errorf("on the day the checks say %q, want %q", said, want)
	}
}

// mistakes makes those that the simulator can play, and looks for what the page says of each.
func (p person) mistakes() {
	p.t.Helper()
	page, err := os.ReadFile(guidePage)
	if err != nil {
		p.t.Fatal(err)
	}
	const patch, sim = "vault patch oracle-financials/signers/fin ", "oracle-financials-sim "
	alias := "ALIAS=$(vault read -field=alias oracle-financials/signers/fin/certificate)\n"
	for _, m := range []struct{ name, wrong, right, says string }{
		{
			"one place only", alias + sim + "application unassign $CLIENT_ID $ALIAS",
			alias + sim + "application assign $CLIENT_ID $ALIAS --certificate-file fin.pem", "refuses the application",
		},
		{"not activated", sim + "application active $CLIENT_ID off", sim + "application active $CLIENT_ID on", "refuses the application"},
		{"another client", patch + "client_id=another", patch + "client_id=$CLIENT_ID", "refuses the application"},
		{"a clock", sim + "clock advance 1h", sim + "clock advance -- -1h", "refuses the application"},
		{ // which is the signer's fault only for as long as nobody else gets tokens: after a change that has yet to show
			"no such user", sim + "user disable API_USER; " + sim + "user disable INT_AP; " + patch + "client_id=another; " + patch + "client_id=$CLIENT_ID",
			sim + "user enable API_USER; " + sim + "user enable INT_AP", "does not trust the assertion",
		},
		{"a scope that was cut", patch + "scope=urn:opc:resource:consumer::all", patch + "scope=$SCOPE", "does not know the scope"},
		{
			"no reason", sim + "switch set domain_error_form=bare; " + patch + "client_id=another",
			sim + "switch set domain_error_form=; " + patch + "client_id=$CLIENT_ID", "gives no reason",
		},
		{"another authority", patch + "ca_cert=", patch + "ca_cert=@$CA", "has not answered"},
	} {
		said := p.types("{ " + m.wrong + "; } >/dev/null\nvault write -f -field=message oracle-financials/signers/fin/check")
		if !strings.Contains(said, m.says) {
			p.t.Errorf("%s: the signer says %q, want %q", m.name, said, m.says)
		}
		if !strings.Contains(string(page), m.says+"` |") {
			p.t.Errorf("%s: the page does not tell what %q means", m.name, m.says)
		}
		p.types("{ " + m.right + "; } >/dev/null\nvault write -f oracle-financials/signers/fin/check")
	}
}

// renews follows the page in both ways: by a person, and by a directory.
func (p person) renews() {
	p.t.Helper()
	blocks := p.blocks("## Renew the certificate")
	p.types(blocks[0] + p.console)
	if said := p.types(blocks[1]); !strings.Contains(said, "remove it in Oracle's console") {
		p.t.Errorf("after the renewal the signer says %s", said)
	}
	p.types(`oracle-financials-sim client add 1b2c3d --rights read_users,manage_certificates --secret-file client-secret.txt`)
	p.types(blocks[2])
	p.types(strings.Split(blocks[0], "\n")[0])
	// By itself the engine begins within a minute.
	said := p.types(`vault write -f oracle-financials/sweep >/dev/null
		for n in $(seq 120); do
			vault read -format=json oracle-financials/signers/fin > signer.json
			[ "$(grep -c retired signer.json)" = 2 ] && break
			sleep 1
		done
		cat signer.json`)
	if !strings.Contains(said, `"state": "ok"`) || strings.Count(said, `"retired"`) != 2 {
		p.t.Errorf("after the renewal by a directory the signer is %s", said)
	}
}

// portOf is that of the simulated pod.
func portOf(d *dev) string {
	return regexp.MustCompile(`Oracle +https://localhost:(\d+)`).FindStringSubmatch(d.text)[1]
}

// TestTheGuideIsNamed: who looks for the move finds it.
func TestTheGuideIsNamed(t *testing.T) {
	t.Parallel()
	for _, page := range []string{"README.md", "docs/oracle.md", "docs/upgrade.md"} {
		text, err := os.ReadFile(filepath.Join("../..", page))
		if err != nil {
			t.Fatal(err)
		}
		if !slices.ContainsFunc([]string{"(docs/move-off-passwords.md", "(move-off-passwords.md"}, func(link string) bool { return strings.Contains(string(text), link) }) {
			t.Errorf("%s has no link to the guide", page)
		}
	}
}

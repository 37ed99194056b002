package podtest

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

const (
	user     = "INT_GL"
	password = "Canary-7Zq!" // the leak tests search for it
	admin    = "ROTATOR"
	clientID = "podtest-app"
	nobody   = "NOT_NEEDED" // the user of the expired token

	application = "4f5a6b7c" // a client with Fusion's scope, and its user
)

// pod is a simulated pod with its directories, and the settings for it.
type pod struct {
	sim *oraclesim.Server
	env map[string]string
}

// start starts a pod that runs until the test ends. Its settings permit one refused login.
func start(t *testing.T, switches oraclesim.Switches) pod {
	t.Helper()
	sim, err := oraclesim.Start(oraclesim.Config{
		Switches: switches, Domain: true,
		Users: []oraclesim.User{
			{Name: user, Password: password},
			{Name: admin, Password: "admin-" + password, IdentityAdmin: true},
			{Name: nobody, Password: "nobody-" + password},
			{Name: application, Password: "unused-" + password},
		},
		Clients:      []oraclesim.Client{{ID: clientID, Secret: "client-" + password}},
		Applications: []oraclesim.Application{{ID: application, Secret: "application-" + password}},
	})
	must(t, err)
	t.Cleanup(sim.Close)

	good, ended := tokensOf(t, sim)
	return pod{sim: sim, env: map[string]string{
		"TOKEN": good, "ENDED_TOKEN_FILE": write(t, ended+"\n"),
		"SERVER_URL": sim.URL(), "CA_CERT": write(t, string(sim.CACertPEM())),
		"USERNAME": user, "PASSWORD": password, "SPEND_ONE_REFUSED_LOGIN": user,
		"DIRECTORY_USERNAME": admin, "DIRECTORY_PASSWORD_FILE": write(t, "admin-"+password+"\n"),
		"DIRECTORY_DOMAIN_URL": sim.DomainURL(), "DIRECTORY_CLIENT_ID": clientID, "DIRECTORY_CLIENT_SECRET": "client-" + password,
		"CLIENT_ID": application, "CLIENT_SECRET_FILE": write(t, "application-"+password+"\n"),
		"TOKEN_URL": sim.DomainURL(), "SCOPE": sim.Pod().Domain.FusionScope(),
	}}
}

// result is the error and the output of a run.
type result struct {
	err            error
	shown, written string
}

// program is the author that a report names.
const program = "the-program v1.2.3"

func (p pod) run(t *testing.T) result {
	t.Helper()
	path := filepath.Join(t.TempDir(), "pod.md")
	got := runFrom(t, sourceOf(p.env), path)
	written, err := os.ReadFile(path)
	must(t, err)
	got.written = string(written)
	return got
}

// runWith runs the checks without a report.
func runWith(t *testing.T, env map[string]string) result {
	t.Helper()
	return runFrom(t, sourceOf(env), "")
}

func runFrom(t *testing.T, from Source, path string) result {
	t.Helper()
	var out bytes.Buffer
	err := Run(t.Context(), from, path, program, &out)
	return result{err: err, shown: out.String()}
}

// sourceOf returns a source with the given settings, each of which has its name as its label.
func sourceOf(env map[string]string) Source {
	return Source{
		Value: func(name string) string { return env[name] },
		Label: func(name string) string { return name },
	}
}

// message returns the text of the run's error, or "" if it has none.
func (r result) message() string {
	if r.err == nil {
		return ""
	}
	return r.err.Error()
}

// ended reports whether the run ended early.
func (r result) ended() bool { return errors.Is(r.err, ErrEnded) }

// rejected reports whether the run failed because of a setting or a file.
func (r result) rejected() bool { return r.err != nil && !r.ended() && !errors.Is(r.err, ErrDiffers) }

// verdicts returns the verdict of each check in the written table.
func (r result) verdicts() map[string]string {
	found := map[string]string{}
	for line := range strings.Lines(r.written) {
		if cells := strings.Split(line, " | "); len(cells) == 7 && strings.HasPrefix(cells[1], "`") {
			found[strings.Trim(cells[1], "`")] = strings.TrimPrefix(cells[0], "| ")
		}
	}
	return found
}

// said returns what the pod answered to a check, as the written table has it.
func (r result) said(name string) string {
	for line := range strings.Lines(r.written) {
		if cells := strings.Split(line, " | "); len(cells) == 7 && cells[1] == "`"+name+"`" {
			return cells[4]
		}
	}
	return ""
}

// marked returns the checks that have the given verdict, in the order in which they run.
func (r result) marked(verdict string) []string {
	var names []string
	all := r.verdicts()
	for _, topic := range topics() {
		for _, c := range topic.checks {
			if all[c.name] == verdict {
				names = append(names, c.name)
			}
		}
	}
	return names
}

// refusedLogins counts the refused logins of the user and the administrator.
func (p pod) refusedLogins() int {
	refused := 0
	for _, name := range []string{user, admin} {
		for _, login := range p.sim.Pod().Logins(name) {
			if !login.Accepted {
				refused++
			}
		}
	}
	return refused
}

func write(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file")
	must(t, os.WriteFile(path, []byte(text), 0o600))
	return path
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

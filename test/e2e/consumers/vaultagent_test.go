//go:build e2e

package consumers_test

import (
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

const (
	// The tests replace the examples' interval, asInExamples, by renderInterval.
	renderInterval = `static_secret_render_interval = "2s"`
	asInExamples   = `static_secret_render_interval = "1m"`
	// renderLimit is the ttl of a credential without a schedule, which overrides renderInterval, plus the time that a busy
	// machine needs to write a file and start a program.
	renderLimit = 61*time.Second + 30*time.Second
)

// ttlRotations returns the number of rotations for a test that waits for a ttl of one minute for each. make consumers raises it.
func ttlRotations(t *testing.T) int {
	t.Helper()
	return e2etest.Rounds(t, "TTL_ROTATIONS", 1)
}

// held is the credential that a consumer has passed to an application.
type held struct {
	URL      string `json:"rest_api_url"`
	Username string `json:"username"`
	Password string `json:"password"`
}

// heldIn reads the file that docs/examples/vault-agent/gl-prod.ctmpl renders. It returns the zero value if there is no file yet.
func heldIn(t *testing.T, path string) (h held) {
	raw, err := os.ReadFile(path)
	if err != nil {
		return held{}
	}
	// Vault Agent replaces the file atomically, so it must always be complete.
	if err := json.Unmarshal(raw, &h); err != nil {
		t.Errorf("%s is no whole JSON: %v", filepath.Base(path), err)
	}
	return h
}

// worker logs in to Oracle again and again with its current credential, without asking Vault whether it is still valid.
type worker struct {
	t      *testing.T
	pod    *oraclesim.Server
	client *http.Client
	now    func() held

	mu      sync.Mutex
	logins  int
	refused []string // user names
}

// work starts a worker that runs until the test ends. The function now returns its current credential.
func work(t *testing.T, pod *oraclesim.Server, now func() held) *worker {
	t.Helper()
	w := &worker{t: t, pod: pod, client: e2etest.PodClient(t, pod), now: now}
	var running sync.WaitGroup
	done := make(chan struct{})
	running.Go(func() {
		for {
			select {
			case <-done:
				return
			case <-time.After(readEvery):
				if h := now(); h.Password != "" {
					w.login(h)
				}
			}
		}
	})
	t.Cleanup(func() {
		close(done)
		running.Wait()
	})

	return w
}

func (w *worker) login(h held) {
	request, err := http.NewRequest(http.MethodGet, h.URL+"ledgersLOV?limit=1", nil)
	if err != nil {
		w.t.Error(err)
		return
	}
	request.SetBasicAuth(h.Username, h.Password)
	response, err := w.client.Do(request)
	if err != nil {
		return
	}
	_ = response.Body.Close()
	w.mu.Lock()
	defer w.mu.Unlock()
	w.logins++
	if response.StatusCode != http.StatusOK {
		w.refused = append(w.refused, h.Username)
	}
}

// awaitCurrent waits until the worker has the credential that creds/ serves.
func (w *worker) awaitCurrent(m e2etest.Mount, limit time.Duration) {
	w.t.Helper()
	want := m.Read("creds/gl").Want(http.StatusOK)
	e2etest.AwaitWithin(w.t, limit, "the application to hold version "+want.Text("credential_version"), func() bool {
		h := w.now()
		return h.Username == want.Text("username") && h.Password == want.Text("password")
	})
}

// wantNoneRefused fails the test if Oracle has refused one of the worker's logins, or has seen none.
func (w *worker) wantNoneRefused() {
	w.t.Helper()
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.refused) > 0 || w.logins == 0 {
		w.t.Errorf("of %d logins of the application %d were refused, want none: %q", w.logins, len(w.refused), w.refused)
	}
	w.t.Logf("%d logins, none refused", w.logins)
}

// rotateUnderWorker rotates several times, and waits after each rotation until the worker has the new credential.
func rotateUnderWorker(m e2etest.Mount, w *worker, rotations int) {
	m.T.Helper()
	w.awaitCurrent(m, e2etest.WaitLimit)
	for n := range rotations {
		began := time.Now()
		m.Write("rotate/gl", nil).Want(http.StatusOK).Has(e2etest.Fields{"credential_version": n + 2, "rotation_phase": "idle"})
		w.awaitCurrent(m, renderLimit)
		m.T.Logf("rotation %d was with the application after %s", n+1, time.Since(began).Round(time.Millisecond))
	}
}

// A pair's credential stays valid until the second rotation after it was served. A file that is rendered in between never has an
// invalid password.
func TestVaultAgentAlwaysRendersValidPasswordOfPair(t *testing.T) {
	t.Parallel()
	server := e2etest.SharedVault(t)
	m, pod := e2etest.NewMount(t, server, ""), e2etest.StartRotatingPod(t, oraclesim.Switches{})
	m.AddRotating(pod, "gl", e2etest.AsPair)
	p := newVaultProgram(m)
	p.example(server, "vault-agent/gl-prod.ctmpl")
	p.start("agent", p.example(server, "vault-agent/agent.hcl", asInExamples, renderInterval))
	w := work(t, pod, func() held { return heldIn(t, filepath.Join(p.dir, "credential.json")) })
	rotateUnderWorker(m, w, ttlRotations(t))
	w.wantNoneRefused()
}

// Vault Agent starts a supervised program once for each credential. Here the program is a script that logs its environment.
func TestVaultAgentRestartsAProgramWithTheNewCredential(t *testing.T) {
	t.Parallel()
	server := e2etest.SharedVault(t)
	m, pod := e2etest.NewMount(t, server, ""), e2etest.StartRotatingPod(t, oraclesim.Switches{})
	m.AddRotating(pod, "gl", e2etest.AsPair)
	p := newVaultProgram(m)
	rotations := ttlRotations(t)
	notes := filepath.Join(p.dir, "notes")
	program := p.writeFile("application", "#!/bin/sh\n"+
		`echo "$ORACLE_FINANCIALS_SERVER_URL $ORACLE_FINANCIALS_USERNAME $ORACLE_FINANCIALS_PASSWORD" >>`+notes+"\nexec sleep 3600\n")
	e2etest.MustDo(t, os.Chmod(program, 0o700))
	p.start("agent", p.example(server, "vault-agent/supervisor.hcl", asInExamples, renderInterval, "/usr/local/bin/gl-application", program))

	starts := func() []string {
		raw, _ := os.ReadFile(notes) // missing before the first start
		return strings.FieldsFunc(string(raw), func(r rune) bool { return r == '\n' })
	}
	w := work(t, pod, func() held {
		all := starts()
		if len(all) == 0 {
			return held{}
		}
		handed := strings.Fields(all[len(all)-1])
		if len(handed) != 3 {
			return held{} // the line is still being written
		}
		return held{URL: handed[0] + "/fscmRestApi/resources/latest/", Username: handed[1], Password: handed[2]}
	})

	rotateUnderWorker(m, w, rotations)
	w.wantNoneRefused()
	if n := len(starts()); n != 1+rotations {
		t.Errorf("the program was started %d times, want once and once for each of %d rotations", n, rotations)
	}
}

// With a schedule, Vault Agent reads again after the credential's ttl. It ignores the configured interval of an hour, in which
// the engine would rotate dozens of times.
func TestVaultAgentFollowsTheScheduleByTTL(t *testing.T) {
	t.Parallel()
	server := e2etest.SharedVault(t)
	m, pod := e2etest.NewMount(t, server, ""), e2etest.StartRotatingPod(t, oraclesim.Switches{})
	m.AddRotating(pod, "gl", e2etest.AsPair)
	m.Write("policies/minutely", e2etest.Fields{"rotation_period": "1m"}).Want(http.StatusOK)
	m.Patch("integrations/gl", e2etest.Fields{"policy": "minutely"}).Want(http.StatusOK)
	p := newVaultProgram(m)
	p.example(server, "vault-agent/gl-prod.ctmpl")
	p.start("agent", p.example(server, "vault-agent/agent.hcl", asInExamples, `static_secret_render_interval = "1h"`))
	w := work(t, pod, func() held { return heldIn(t, filepath.Join(p.dir, "credential.json")) })
	e2etest.Await(t, "the first file", func() bool { return w.now().Password != "" })
	for first, n := w.now(), 0; n < ttlRotations(t); n++ {
		e2etest.AwaitWithin(t, 2*time.Minute+renderLimit, "the file after a scheduled rotation", func() bool { return w.now() != first })
		first = w.now()
	}
	w.wantNoneRefused()
}

// consul-template panics if ttl is a string. The test renders every field of creds/ and connector/, with and without a schedule.
// The password has characters that are special in JSON, templates and shells.
func TestVaultAgentRendersEveryField(t *testing.T) {
	t.Parallel()
	server := e2etest.SharedVault(t)
	m := e2etest.NewMount(t, server, "")
	odd := e2etest.NewPassword() + "'$%{{x}}\"\\<&>`#"
	pod := e2etest.StartRotatingPod(t, oraclesim.Switches{})
	e2etest.MustDo(t, pod.Pod().AddUser(oraclesim.User{Name: e2etest.User, Password: odd}))
	m.Write("integrations/gl", e2etest.Integration(pod, e2etest.User, odd)).Want(http.StatusOK).Has(e2etest.Fields{"state": "ok"})
	m.AddRotating(pod, "scheduled", e2etest.ThroughFusion)
	m.Write("policies/weekly", e2etest.Fields{"rotation_schedule": "0 3 * * 0"}).Want(http.StatusNoContent)
	m.Patch("integrations/scheduled", e2etest.Fields{"policy": "weekly"}).Want(http.StatusOK)

	p := newVaultProgram(m, "scheduled")
	var config strings.Builder
	for _, path := range []string{"creds/gl", "creds/scheduled", "connector/gl"} {
		name := strings.ReplaceAll(path, "/", "-")
		config.WriteString("template {\n  contents = \"{{ with secret \\\"" + m.Path + "/" + path + "\\\" }}{{ .Data | toJSON }}" +
			"{{ range $name, $value := .Data }}{{ $name | len }}{{ printf \\\"%v\\\" $value | len }}{{ end }}{{ end }}\"\n" +
			"  destination = \"" + filepath.Join(p.dir, name) + "\"\n}\n")
	}
	p.example(server, "vault-agent/gl-prod.ctmpl")
	p.start("agent", p.example(server, "vault-agent/agent.hcl", asInExamples, renderInterval), p.writeFile("every-field.hcl", config.String()))
	for _, path := range []string{"creds/gl", "creds/scheduled", "connector/gl"} {
		want, file := m.Read(path).Want(http.StatusOK), filepath.Join(p.dir, strings.ReplaceAll(path, "/", "-"))
		e2etest.Await(t, "the file of "+path, func() bool {
			_, err := os.Stat(file)
			return err == nil
		})
		var got map[string]any
		e2etest.MustDo(t, json.NewDecoder(strings.NewReader(string(e2etest.ReadAll(t, file)))).Decode(&got))

		for name := range want.Data {
			if _, found := got[name]; !found {
				t.Errorf("the template of %s does not show %s", path, name)
			}
		}
	}
	e2etest.Await(t, "the file of the example", func() bool { return heldIn(t, filepath.Join(p.dir, "credential.json")).Password == odd })
}

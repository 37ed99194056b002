//go:build e2e

package engine_test

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// canaryChars are the only characters of this test's password policy. A run of them reveals a generated password, even one that
// the test never sees because it was refused or never verified.
const canaryChars = "ZQXJzqxj73"

var canaryRun = regexp.MustCompile("[" + canaryChars + "]{16,}")

// TestGeneratedPasswordsNeverLeak rotates in every mode and with each kind of failure. It then searches the responses, the log
// and the audit file, as TestSentPasswordsNeverLeak does.
func TestGeneratedPasswordsNeverLeak(t *testing.T) {
	t.Parallel()
	server := e2etest.OwnVault(t, vaultdev.StartDev)
	m := e2etest.NewMount(t, server, "")
	m.Transcript = &e2etest.Transcript{}
	m.Write("config", e2etest.Fields{"allowed_hosts": "localhost,127.0.0.1"}).Want(http.StatusNoContent)
	useCanaryPolicy(m)
	pod := e2etest.StartRotatingPod(t, oraclesim.Switches{})
	s := &collector{Mount: m}
	s.killDuringRotation(server, pod, m.AddRotating(pod, "killed", e2etest.ThroughDomain))
	var rotations sync.WaitGroup
	for _, w := range e2etest.RotationModes() {
		r := m.AddRotating(pod, string(w), w)
		rotations.Go(func() { s.rotateWithFaults(pod, r) })
	}
	rotations.Wait()
	s.rotateWithEcho(pod)
	s.readAll()
	e2etest.Await(t, "the rotation that was killed to be settled", func() bool {
		return s.Read("status/killed").Text("rotation_phase") == "idle"
	})
	s.collect("killed")

	if len(s.seen) < 12 {
		t.Errorf("the test saw %d new passwords, too few to verify anything", len(s.seen))
	}
	where := map[string][]byte{
		"an answer": m.Transcript.Bytes(), "the log": e2etest.ReadAll(t, server.LogPath()),
		"the audit file": e2etest.ReadAll(t, e2etest.AuditPath(server)),
	}
	for name, text := range where {
		for _, found := range canaryRun.FindAll(text, -1) {
			t.Errorf("%s shows a new password: %s", name, found)
		}
		for password := range s.seen {
			for _, found := range e2etest.Occurrences(text, password) {
				t.Errorf("%s shows a password that was served: %s", name, found)
			}
		}
	}
	for what, contains := range map[string]bool{
		"answers tell of rotations":     bytes.Contains(where["an answer"], []byte(`"rotation_phase":"sent"`)),
		"an answer was an echo":         bytes.Contains(where["an answer"], []byte("repeats a credential")),
		"the log tells of rotations":    bytes.Contains(where["the log"], []byte("password rotated")),
		"the audit file has the reads":  bytes.Contains(where["the audit file"], []byte(m.Path+"/creds/pair")),
		"the log tells of a lost reply": bytes.Contains(where["the log"], []byte("rotation failed")),
	} {
		if !contains {
			t.Errorf("not true, so that nothing is verified: %s", what)
		}
	}
}

// useCanaryPolicy makes Vault generate every new password of the mount from canaryChars.
func useCanaryPolicy(m e2etest.Mount) {
	m.T.Helper()
	rules := "length = 30\n"
	for _, charset := range []string{canaryChars[:4], canaryChars[4:8], canaryChars[8:]} {
		rules += fmt.Sprintf("rule \"charset\" {\n charset = %q\n min-chars = 2\n}\n", charset)
	}
	_, err := m.Client.Logical().WriteWithContext(m.T.Context(), "sys/policies/password/"+m.Path, map[string]any{"policy": rules})
	e2etest.MustDo(m.T, err)
	m.Write("policies/default", e2etest.Fields{"password_policy": m.Path, "unlock_delay": 0}).Want(http.StatusNoContent)
}

// collector is a mount that records the passwords that the test reads from creds/.
type collector struct {
	e2etest.Mount
	mu   sync.Mutex
	seen map[string]bool
}

func (s *collector) collect(name string) string {
	s.T.Helper()
	password := s.Read("creds/" + name).Text("password")
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.seen == nil {
		s.seen = map[string]bool{}
	}
	s.seen[password] = true
	return password
}

// readAll reads every path that describes the integrations.
func (s *collector) readAll() {
	s.T.Helper()
	for _, path := range []string{"report", "config", "info"} {
		s.Read(path).Want(http.StatusOK)
	}

	for _, w := range e2etest.RotationModes() {
		for _, path := range []string{"status/", "history/", "integrations/"} {
			s.Read(path + string(w)).Want(http.StatusOK)
		}
		if w != e2etest.SelfManaged {
			s.Read("directories/" + string(w)).Want(http.StatusOK)
		}
		s.collect(string(w))
	}

	s.List("status").Want(http.StatusOK)
}

// rotateWithFaults rotates one integration while requests and responses get lost, and sends it conflicting requests meanwhile.
func (s *collector) rotateWithFaults(pod *oraclesim.Server, r e2etest.Rotating) {
	s.T.Helper()
	sets := oraclesim.Fault{Method: http.MethodPatch, Path: "/hcmRestApi/scim/", Count: 1}
	switch r.Mode {
	case e2etest.ThroughFusion, e2etest.AsPair:
		sets.User = "ADMIN_" + strings.ToUpper(r.Name)
	case e2etest.SelfManaged:
		sets.User = r.Users[0]
	case e2etest.ThroughDomain:
		sets = oraclesim.Fault{Domain: true, Method: http.MethodPut, Path: "/admin/v1/UserPasswordChanger", User: "client-" + r.Name, Count: 1}
	}

	first := s.collect(r.Name)
	s.Write("rotate/"+r.Name, nil).Want(http.StatusOK)
	second := s.collect(r.Name)
	if second == first || !canaryRun.MatchString(second) {
		s.T.Errorf("%s: the password was not made by this test's policy", r.Name)
	}

	for _, kind := range []oraclesim.FaultKind{oraclesim.FaultLostReply, oraclesim.FaultReset, oraclesim.FaultStatus} {
		fault := sets
		fault.Kind = kind
		if kind == oraclesim.FaultStatus {
			fault.Status, fault.Body = http.StatusServiceUnavailable, oraclesim.BodyPlain
		}
		e2etest.Inject(s.T, pod, fault)
		s.Write("rotate/"+r.Name, nil).Want(http.StatusOK)
		s.interfere(r, second)
		e2etest.Await(s.T, "the rotation to be settled", func() bool {
			status := s.Read("status/" + r.Name).Want(http.StatusOK)
			return status.Text("rotation_phase") == "idle" && status.Text("state") == "ok"
		})

		s.collect(r.Name)
		s.Write("rotate/"+r.Name, nil).Want(http.StatusOK)
		second = s.collect(r.Name)
	}

	s.Write("reconcile/"+r.Name, e2etest.Fields{"action": "adopt", "password": second}).Want(http.StatusOK)
	if r.Mode == e2etest.ThroughFusion {
		s.Write("directories/"+r.Name+"/rotate", nil).Want(http.StatusOK)
		s.Write("rotate/"+r.Name, nil).Want(http.StatusOK)
	}
}

// interfere sends the requests that an operator might send during a rotation.
func (s *collector) interfere(r e2etest.Rotating, password string) {
	s.T.Helper()
	for _, path := range []string{"status/", "history/", "integrations/", "connector/"} {
		s.Read(path + r.Name).Want(http.StatusOK)
	}
	s.Read("report").Want(http.StatusOK)
	s.Write("rotate/"+r.Name, nil).Want(http.StatusOK)
	s.Write("integrations/"+r.Name, e2etest.Fields{"password": password})
	for _, action := range []string{"use_pending", "use_previous"} {
		s.Write("reconcile/"+r.Name, e2etest.Fields{"action": action, "password": password}).Want(http.StatusBadRequest)
	}

	s.Write("sweep", e2etest.Fields{"dry_run": true}).Want(http.StatusOK)
	s.Write("reconcile/"+r.Name, e2etest.Fields{"action": "use_pending"}) // refused while the request may still be running
}

// rotateWithEcho rotates at a pod whose refusal repeats the new password.
func (s *collector) rotateWithEcho(pod *oraclesim.Server) {
	s.T.Helper()
	echo := startEcho(s.T, pod)
	admin, password := e2etest.NewPassword(), e2etest.NewPassword()
	e2etest.MustDo(s.T, pod.Pod().AddUser(oraclesim.User{Name: "ADMIN_ECHO", Password: admin, IdentityAdmin: true}))
	e2etest.MustDo(s.T, pod.Pod().AddUser(oraclesim.User{Name: "API_ECHO", Password: password}))
	ca := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: echo.Certificate().Raw}))
	at := e2etest.Fields{"url": echo.URL, "username": "ADMIN_ECHO", "ca_cert": ca}
	s.Write("directories/echo", e2etest.FusionDirectory(pod, admin).With(at)).Want(http.StatusOK)
	s.Write("integrations/echo", e2etest.Fields{
		"server_url": echo.URL, "ca_cert": ca, "username": "API_ECHO", "password": password, "directory": "echo",
	}).Want(http.StatusOK)
	s.Write("rotate/echo", nil).Want(http.StatusBadRequest).HasMessage("nothing was rotated")

	for _, path := range []string{"status/echo", "history/echo", "directories/echo", "report"} {
		s.Read(path).Want(http.StatusOK)
	}
}

// startEcho starts a proxy for the pod that refuses every new password, and repeats it in several encodings in its error.
func startEcho(t *testing.T, pod *oraclesim.Server) *httptest.Server {
	t.Helper()
	target, err := url.Parse(pod.URL())
	e2etest.MustDo(t, err)
	forward := httputil.NewSingleHostReverseProxy(target)
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(pod.CACertPEM())
	forward.Transport = &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12}, DisableKeepAlives: true}

	echo := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodPatch {
			forward.ServeHTTP(w, r)
			return
		}
		body, _ := io.ReadAll(r.Body)
		var sent struct{ Password string }
		_ = json.Unmarshal(body, &sent)
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(http.StatusBadRequest)
		said := fmt.Sprintf("The password %q cannot be used (%s); nor %s, sent by %s",
			sent.Password, body, url.QueryEscape(sent.Password), r.Header.Get("Authorization"))
		_ = json.NewEncoder(w).Encode(map[string]any{"Errors": []any{map[string]any{"description": said, "code": "400"}}})
	}))
	t.Cleanup(echo.Close)

	return echo
}

// killDuringRotation kills the plugin in the middle of a rotation.
func (s *collector) killDuringRotation(server *vaultdev.Server, pod *oraclesim.Server, r e2etest.Rotating) {
	s.T.Helper()
	e2etest.Inject(s.T, pod, oraclesim.Fault{
		Kind: oraclesim.FaultSlow, Delay: 20 * time.Second, Method: http.MethodPut,
		Domain: true, Path: "/admin/v1/UserPasswordChanger", Count: 1,
	})
	var inFlight sync.WaitGroup
	inFlight.Go(func() { s.Write("rotate/"+r.Name, nil) })
	e2etest.AwaitRequest(s.T, pod, "the new password to be sent", e2etest.SetsPassword)
	e2etest.KillPlugin(s.T, server)
	inFlight.Wait()
	e2etest.FirstAfterKill(s.T, func() e2etest.Answer { return s.Read("status/" + r.Name) }).Want(http.StatusOK).Has(e2etest.Fields{"rotation_phase": "sent"})
}

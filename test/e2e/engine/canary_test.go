//go:build e2e

package engine_test

import (
	"bufio"
	"bytes"
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// TestSentPasswordsNeverLeak sends passwords to the right fields and to every wrong one, and then searches the responses, the log
// and the audit file. Vault's log has the level trace and includes the plugin's log.
func TestSentPasswordsNeverLeak(t *testing.T) {
	t.Parallel()
	server := e2etest.OwnVault(t, vaultdev.StartDev)
	m, pod := canaryMount(t, server)
	m.Transcript = &e2etest.Transcript{}
	c := newCanaries()

	password := usePassword(t, server, m, pod)
	useClientSecret(m, pod)
	for _, s := range c.mistakes(pod, m) {
		got := s.send()
		if !s.wanted(got.Status) {
			t.Errorf("%s: status %d, want %d: %s", got.What, got.Status, s.want, got.Raw)
		}
	}
	m.Read("creds/gl").Want(http.StatusOK).Has(e2etest.Fields{"credential_version": 1})
	m.Read("creds/right").Want(http.StatusOK).Has(e2etest.Fields{"password": password})

	log := e2etest.ReadAll(t, server.LogPath())
	audit := e2etest.ReadAll(t, e2etest.AuditPath(server))
	answers := m.Transcript.Bytes()
	for name, searched := range map[string]struct {
		where []byte
		what  []string
	}{
		"an answer": {answers, append(c.numberForms(), e2etest.Marker, c.name, c.query)},
		"the log":   {log, append(c.numberForms(), e2etest.Marker, c.name, c.query)},
		// Vault hashes the values in a request's body, but writes field names and the query of a read to the audit file
		// unchanged. No plugin can prevent that.
		"the audit file": {audit, append(c.numberForms(), e2etest.Marker)},
	} {
		for _, what := range searched.what {
			for _, found := range e2etest.Occurrences(searched.where, what) {
				t.Errorf("%s shows what was sent: %s", name, found)
			}
		}
	}
	for what, contains := range map[string]bool{
		"the transcript has answers": bytes.Contains(answers, []byte("did you mean")) || bytes.Contains(answers, []byte("unknown field")),
		"the log is at level trace":  bytes.Contains(log, []byte("[TRACE]")),
		"the audit file hashes":      bytes.Contains(audit, []byte("hmac-sha256:")),
	} {
		if !contains {
			t.Errorf("not true, so that nothing is verified: %s", what)
		}
	}
	wantHashed(t, audit, m.Path)
}

// canaryMount returns a mount with the verified integration "gl", and its pod, which has an identity domain.
func canaryMount(t *testing.T, server *vaultdev.Server) (e2etest.Mount, *oraclesim.Server) {
	t.Helper()
	password := e2etest.NewPassword()
	pod, err := oraclesim.Start(oraclesim.Config{Domain: true, Users: []oraclesim.User{{Name: e2etest.User, Password: password}}})
	e2etest.MustDo(t, err)
	t.Cleanup(pod.Close)
	m := e2etest.NewMount(t, server, "")
	m.Write("integrations/gl", e2etest.Integration(pod, e2etest.User, password)).Want(http.StatusOK)
	return m, pod
}

// usePassword stores, reads and checks a password in the intended way, with failures of the pod and the plugin.
func usePassword(t *testing.T, server *vaultdev.Server, m e2etest.Mount, pod *oraclesim.Server) (password string) {
	t.Helper()
	password = e2etest.NewPassword()
	if err := pod.Pod().AddUser(oraclesim.User{Name: "API_RIGHT", Password: password}); err != nil {
		t.Fatal(err)
	}
	m.Write("integrations/right", e2etest.Integration(pod, "API_RIGHT", password)).Want(http.StatusOK)
	m.Read("creds/right").Want(http.StatusOK).Has(e2etest.Fields{"password": password})
	m.Read("connector/right").Want(http.StatusOK).Has(e2etest.Fields{"oracle-financials-password": password})

	for _, fault := range []oraclesim.Fault{
		{Kind: oraclesim.FaultReset, Count: 1},
		{Kind: oraclesim.FaultTruncated, Count: 1},
		{Kind: oraclesim.FaultRedirect, Location: "https://sso.example.com/", Count: 1},
		{Kind: oraclesim.FaultSSOPage, Count: 1},
	} {
		fault.User = "API_RIGHT"
		e2etest.Inject(t, pod, fault)
		e2etest.AwaitLostLogin(t, m, "right") // an unanswered login blocks the next one for a moment
	}

	// Kill the plugin during a login.
	e2etest.Inject(t, pod, oraclesim.Fault{Kind: oraclesim.FaultHang, User: "API_RIGHT", Count: 1})
	done := make(chan e2etest.Answer)
	sent := len(pod.Pod().Requests())
	go func() { done <- m.Write("check/right", nil) }()
	e2etest.Await(t, "the login", func() bool { return len(pod.Pod().Requests()) > sent })
	e2etest.KillPlugin(t, server)
	<-done
	e2etest.FirstAfterKill(t, func() e2etest.Answer { return m.Read("status/right") }).Want(http.StatusOK)
	useDirectories(m, pod)

	for _, path := range []string{
		"integrations/right", "directories/fusion", "directories/domain",
		"history/right", "status/right", "report", "info", "config",
	} {
		m.Read(path).Want(http.StatusOK)
	}

	m.List("status").Want(http.StatusOK)
	return password
}

// useDirectories stores an administrator's password and a client's secret in directories, and makes the engine use them.
func useDirectories(m e2etest.Mount, pod *oraclesim.Server) {
	m.T.Helper()
	admin, key := e2etest.NewPassword(), e2etest.NewPassword()
	e2etest.MustDo(m.T, pod.Pod().AddUser(oraclesim.User{Name: e2etest.AdminUser, Password: admin, IdentityAdmin: true}))
	e2etest.MustDo(m.T, pod.Pod().Domain.AddClient(oraclesim.Client{ID: e2etest.ClientID, Secret: key}))
	m.Write("directories/fusion", e2etest.FusionDirectory(pod, e2etest.NewPassword())).Want(http.StatusBadRequest)
	m.Write("directories/domain", e2etest.DomainDirectory(pod, e2etest.NewPassword())).Want(http.StatusBadRequest)
	m.Write("directories/fusion", e2etest.FusionDirectory(pod, admin).With(e2etest.Fields{"verify_connection": false})).Want(http.StatusOK)
	m.Write("directories/domain", e2etest.DomainDirectory(pod, key).With(e2etest.Fields{"verify_connection": false})).Want(http.StatusOK)
	for _, name := range []string{"fusion", "domain"} {
		m.Patch("integrations/right", e2etest.Fields{"directory": name}).Want(http.StatusOK)
		m.Write("check/right", nil).Want(http.StatusOK)
	}
}

// useClientSecret stores, reads, misplaces and replaces the client secret of an integration.
func useClientSecret(m e2etest.Mount, pod *oraclesim.Server) {
	m.T.Helper()
	const id = "4f5a6b"
	first, second, domain := e2etest.NewPassword(), e2etest.NewPassword(), pod.Pod().Domain
	e2etest.MustDo(m.T, domain.AddApplication(oraclesim.Application{ID: id, Secret: first}))
	e2etest.MustDo(m.T, pod.Pod().AddUser(oraclesim.User{Name: id, Password: e2etest.NewPassword()}))
	fields := func(more e2etest.Fields) e2etest.Fields {
		return e2etest.Fields{
			"server_url": pod.URL(), "ca_cert": string(pod.CACertPEM()),
			"client_id": id, "client_secret": first, "token_url": pod.DomainURL(), "scope": domain.FusionScope(),
		}.With(more)
	}

	for _, field := range []string{"client_id", "token_url", "scope", "client_secret_set_time", "username", "password"} {
		m.Write("integrations/client", fields(e2etest.Fields{field: first})).Want(http.StatusBadRequest)
	}
	m.Write("integrations/client", fields(e2etest.Fields{"client_id": first, "client_secret": id})).Want(http.StatusBadRequest)
	m.Write("integrations/client", fields(nil)).Want(http.StatusOK)
	m.Read("creds/client").Want(http.StatusOK).Has(e2etest.Fields{"client_secret": first})

	e2etest.MustDo(m.T, domain.SetApplicationSecret(id, second))
	m.Patch("integrations/client", e2etest.Fields{"client_secret": second}).Want(http.StatusOK)
	m.Patch("integrations/client", e2etest.Fields{"client_secret": first}).Want(http.StatusBadRequest)
	m.Write("check/client", nil).Want(http.StatusOK)
	for _, path := range []string{"integrations/client", "status/client", "history/client", "token/client", "report", "audit"} {
		m.Read(path).Want(http.StatusOK)
	}
}

// wantHashed checks that the audit file has the passwords of requests and responses, and only as hashes.
func wantHashed(t *testing.T, audit []byte, path string) {
	t.Helper()
	seen := map[string]bool{}
	lines := bufio.NewScanner(bytes.NewReader(audit))
	lines.Buffer(nil, len(audit)+1)

	for lines.Scan() {
		var entry struct {
			Type    string
			Request struct {
				Path, Operation string
				Data            map[string]any
			}
			Response struct{ Data map[string]any }
		}

		if err := json.Unmarshal(lines.Bytes(), &entry); err != nil {
			t.Fatalf("the audit file has a line that is not JSON: %v", err)
		}

		for data, name := range map[*map[string]any]string{
			&entry.Request.Data: "request", &entry.Response.Data: "response",
		} {
			for field, value := range *data {
				secret := strings.HasSuffix(field, "password") || field == "client_secret"
				if !secret || value == nil {
					continue
				}

				text, isText := value.(string)
				if hashed := strings.HasPrefix(text, "hmac-sha256:"); isText && !hashed {
					t.Errorf("the %s of %s has %s in clear", name, entry.Request.Path, field)
				} else if hashed {
					seen[strings.TrimPrefix(entry.Request.Path, path+"/")+" "+name] = true
				}
			}
		}
	}

	for _, what := range []string{
		"creds/right response", "connector/right response", "integrations/right request",
		"directories/fusion request", "directories/domain request", "integrations/client request", "creds/client response",
	} {
		if !seen[what] {
			t.Errorf("the audit file has no hashed password of %s: %v", what, seen)
		}
	}
}

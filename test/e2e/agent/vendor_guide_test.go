//go:build e2e

package agent_test

import (
	"encoding/pem"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/mailbox"
)

const (
	guideUser = "api_integration_user"
	guideLock = "User account is locked"
)

// A guideServer knows only what a connector vendor's guide says: four resources below latest/, Basic authentication, and JSON. It must
// share nothing with the simulator, which has the engine's assumptions.
type guideServer struct {
	password string
	locked   atomic.Bool
	rejected atomic.Int32
}

var guideResource = regexp.MustCompile(`^/fscmRestApi/resources/latest/(chartOfAccounts|ledgerBalances|suppliers|customers)\?limit=1$`)

func (s *guideServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "application/json")
	switch user, password, _ := r.BasicAuth(); {
	case user != guideUser || password != s.password:
		s.rejected.Add(1)
		w.WriteHeader(http.StatusUnauthorized)
	case s.locked.Load():
		s.rejected.Add(1)
		w.WriteHeader(http.StatusUnauthorized)
		fmt.Fprintf(w, `{"error":%q}`, guideLock)

	case !guideResource.MatchString(r.RequestURI):
		w.WriteHeader(http.StatusNotFound)
	default:
		fmt.Fprint(w, `{"items":[{"id":1}]}`)
	}
}

func TestMainJobOnAServerFromTheVendorsGuide(t *testing.T) {
	t.Parallel()
	guide := &guideServer{password: e2etest.NewPassword()}
	server := httptest.NewTLSServer(guide)
	t.Cleanup(server.Close)

	m := e2etest.NewMount(t, e2etest.SharedVault(t), "")
	m.Write("config", e2etest.Fields{"allowed_hosts": "127.0.0.1"}).Want(http.StatusNoContent)
	operator := m.WithPolicy("operator")
	operator.Write("policies/default", e2etest.Fields{"check_period": "1m"}).Want(http.StatusNoContent)

	// The write verifies all three modules, and a connector reads the fields back.
	login := e2etest.Fields{
		"oracle-financials-server-url":     server.URL,
		"oracle-financials-username":       guideUser,
		"oracle-financials-password":       guide.password,
		"oracle-financials-timeout":        20,
		"oracle-financials-retry-attempts": 2,
	}
	operator.Write("integrations/gl", login.With(e2etest.Fields{
		"modules": "General Ledger (GL), Accounts Payable (AP), Accounts Receivable (AR)",
		"ca_cert": string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})),
	})).Want(http.StatusOK).Has(e2etest.Fields{"state": "ok"})
	if modules := fmt.Sprint(operator.Read("status/gl").Data["modules"]); strings.Count(modules, "result:accessible") != 3 {
		t.Errorf("the modules are %s, want three accessible ones", modules)
	}
	m.WithPolicy("application").Read("connector/gl").Want(http.StatusOK).Has(login)

	a := agentFor(m)
	receivers := a.startReceivers()
	inbox := receivers.addMailbox()
	a.configure(m.Client.Address(), a.appRole(m))
	a.addReceivers(receivers)
	a.start()
	a.awaitState("gl", "ok")

	// Nobody requests the check that finds the lock.
	guide.locked.Store(true)
	outputs := map[string]string{"the mail": nextMail(t, inbox, "[critical] "+m.Path+"/gl: rejected").Body}
	outputs["the status"] = a.wantExit(2, "status", "gl")
	_, outputs["the page"] = a.get("/integrations/" + m.Path + "/gl")
	receivers.await("gl: rejected", false)
	for _, kind := range receiverTypes() {
		outputs[kind] = string(receivers.messages(kind, "gl: rejected", false)[0].Body)
	}

	for name, text := range outputs {
		if !strings.Contains(text, guideLock) {
			t.Errorf("%s is %s, want %q in it", name, text, guideLock)
		}
		if strings.Contains(text, "Without the agent") {
			t.Errorf("%s is %s, want no advice for people without the agent", name, text)
		}
	}
	if text := a.wantExit(2, "status", "gl", "--output", "json"); !strings.Contains(text, "Without the agent") {
		t.Errorf("the JSON is %s, want every warning in it", text)
	}

	guide.locked.Store(false)
	operator.Write("reconcile/gl", e2etest.Fields{"action": "release"}).Want(http.StatusOK).Has(e2etest.Fields{"state": "ok"})
	nextMail(t, inbox, "[resolved] "+m.Path+"/gl: rejected")

	if n := guide.rejected.Load(); n != 1 {
		t.Errorf("the server has rejected %d logins, want 1", n)
	}
	story := regexp.MustCompile(`(?s)write +ok .* rejected +login_refused +engine .*release +ok `)
	if history := a.wantExit(0, "history", "gl"); !story.MatchString(history) {
		t.Errorf("the history is\n%s\nwant a match for %s", history, story)
	}
}

// addMailbox adds a receiver for e-mail, and returns the mails that it gets.
func (l *receivers) addMailbox() <-chan mailbox.Message {
	listener, err := new(net.ListenConfig).Listen(l.t.Context(), "tcp", "127.0.0.1:0")
	e2etest.MustDo(l.t, err)

	inbox := make(chan mailbox.Message, 10)
	server := mailbox.Serve(listener, mailbox.Options{Receive: func(m mailbox.Message) { inbox <- m }})
	l.t.Cleanup(func() { server.Close() })

	l.yaml += fmt.Sprintf("  - {name: mail, type: email, smtp_server: %q, tls: none, from: vault@example.com, to: [team@example.com]}\n", listener.Addr())
	return inbox
}

// nextMail returns the next mail, whose subject must have the given beginning.
func nextMail(t *testing.T, inbox <-chan mailbox.Message, subject string) mailbox.Message {
	t.Helper()
	e2etest.Await(t, "the mail "+subject, func() bool { return len(inbox) > 0 })

	mail := <-inbox
	if got := mail.Get("Subject"); !strings.HasPrefix(got, subject) {
		t.Fatalf("the next mail is %q, want %q", got, subject)
	}
	return mail
}

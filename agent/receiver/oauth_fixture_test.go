package receiver_test

import (
	"crypto/rand"
	"crypto/tls"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/textproto"
	"strings"
	"sync"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/internal/memnet"
)

const (
	tenantPath    = "/contoso/oauth2/v2.0/token"
	clientID      = "00001111-aaaa-2222-bbbb-3333cccc4444"
	clientSecret  = "canary8Q~a+b/c=d&e.f" // a form must escape some of these characters
	expiredSecret = "canary-expired"
	mailScope     = "https://outlook.office365.com/.default"
	graphScope    = "https://graph.microsoft.com/.default"
	mailboxName   = "vault@example.com"
)

// tenant is the token endpoint and the mail server of Microsoft 365, written from Microsoft's documents. It uses neither the product's
// code nor its libraries. Use it in synctest.
type tenant struct {
	*mailServer

	// These fields change the servers. Set them before the first delivery.
	answer     http.HandlerFunc  // replaces the token endpoint
	replies    map[string]string // by verb; $LINE and $START repeat the AUTH command, and $TOKEN and $PIECE its token
	mechanisms string
	noTLS      bool // the mail server offers its logins without STARTTLS

	mu       sync.Mutex
	requests int // to the token endpoint
	tokens   map[string]grant
	logins   []string // the AUTH commands
	mails    int
}

// grant is what a token was issued for.
type grant struct {
	scope   string
	expires time.Time
}

func newTenant(t *testing.T) *tenant {
	t.Helper()
	m := &tenant{mailServer: newMailServer(t), mechanisms: "LOGIN XOAUTH2", tokens: map[string]grant{}}

	listener := memnet.Listen()
	web := &http.Server{Handler: m, ReadHeaderTimeout: time.Minute, ErrorLog: log.New(io.Discard, "", 0)}
	go func() { _ = web.Serve(tls.NewListener(listener, m.tls)) }()
	m.client = &http.Client{Transport: &http.Transport{
		DialContext:       listener.DialBuffered,
		TLSClientConfig:   &tls.Config{RootCAs: m.roots},
		DisableKeepAlives: true,
	}}

	go func() {
		for conn := range m.conns {
			go m.talk(conn)
		}
	}()
	t.Cleanup(func() {
		_ = web.Close()
		_ = m.Close()
	})
	return m
}

// receiver returns a receiver that logs in to the tenant with OAuth.
func (m *tenant) receiver(changes ...func(*config.Receiver)) receiver.Receiver {
	m.t.Helper()
	return m.mailServer.receiver(config.TLSStart, func(cfg *config.Receiver) {
		cfg.Username = mailboxName
		cfg.TokenURL = "https://localhost" + tenantPath
		cfg.ClientID = clientID
		cfg.ClientSecretFile = file(m.t, clientSecret+"\n")
		cfg.OAuthScope = mailScope
		for _, change := range changes {
			change(cfg)
		}
	})
}

// counts returns the numbers of token requests, logins and mails.
func (m *tenant) counts() [3]int {
	m.mu.Lock()
	defer m.mu.Unlock()
	return [3]int{m.requests, len(m.logins), m.mails}
}

// ServeHTTP is the token endpoint.
func (m *tenant) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	m.mu.Lock()
	m.requests++
	m.mu.Unlock()
	if m.answer != nil {
		m.answer(w, r)
		return
	}

	scope := r.PostFormValue("scope")
	switch {
	case r.URL.Path != tenantPath:
		entraError(w, 400, "invalid_request", "AADSTS90002: Tenant not found.")
	case r.Method != http.MethodPost, r.Header.Get("Content-Type") != "application/x-www-form-urlencoded",
		r.URL.RawQuery != "", r.Header.Get("Authorization") != "":
		m.t.Errorf("the request is not a plain form POST: %s %s %v", r.Method, r.URL, r.Header)
	case r.PostFormValue("grant_type") != "client_credentials":
		entraError(w, 400, "unsupported_grant_type", "AADSTS70003: The app requested an unsupported grant type.")
	case r.PostFormValue("client_id") != clientID:
		entraError(w, 400, "unauthorized_client", "AADSTS700016: The application was not found in the directory.")
	case r.PostFormValue("client_secret") == expiredSecret:
		entraError(w, 401, "invalid_client", "AADSTS7000222: The provided client secret keys are expired.")
	case r.PostFormValue("client_secret") != clientSecret:
		entraError(w, 401, "invalid_client", "AADSTS7000215: Invalid client secret provided.")
	case scope != mailScope && scope != graphScope:
		entraError(w, 400, "invalid_scope", "AADSTS70011: The provided value for the input parameter 'scope' is not valid.")
	default:
		w.Header().Set("Content-Type", "application/json; charset=utf-8")
		fmt.Fprintf(w, `{"token_type":"Bearer","expires_in":3599,"access_token":%q}`, m.issue(scope))
	}
}

func entraError(w http.ResponseWriter, status int, code, description string) {
	w.Header().Set("Content-Type", "application/json; charset=utf-8")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(map[string]string{"error": code, "error_description": description})
}

// issue returns a new token, which is as long as a real one.
func (m *tenant) issue(scope string) string {
	token := "eyJ0"
	for len(token) < 2000 {
		token += rand.Text()
	}

	m.mu.Lock()
	defer m.mu.Unlock()
	m.tokens[token] = grant{scope, time.Now().Add(time.Hour)}
	return token
}

// authenticate records an AUTH command. It returns its token, and whether that opens the mailbox.
func (m *tenant) authenticate(line string) (token string, valid bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.logins = append(m.logins, line)

	for token, g := range m.tokens {
		if line == "AUTH XOAUTH2 "+base64.StdEncoding.EncodeToString([]byte("user="+mailboxName+"\x01auth=Bearer "+token+"\x01\x01")) {
			return token, g.scope == mailScope && time.Now().Before(g.expires)
		}
	}
	return "", false
}

// talk is the mail server, for one connection.
func (m *tenant) talk(raw net.Conn) {
	defer raw.Close()
	conn := textproto.NewConn(raw)
	var encrypted, loggedIn bool
	var auth, token string

	for reply := "220 ready"; conn.PrintfLine("%s", reply) == nil; {
		if reply == "220 go ahead" {
			conn = textproto.NewConn(tls.Server(raw, m.tls))
			encrypted = true
		}
		line, err := conn.ReadLine()
		if err != nil {
			return
		}
		verb, _, _ := strings.Cut(line, " ")
		if len(line) > 510 { // as RFC 5321 allows
			reply = "500 5.5.2 Line too long"
			continue
		}
		if line == "AUTH XOAUTH2" {
			_ = conn.PrintfLine("334 ")
			response, _ := conn.ReadLine()
			line += " " + response
		}
		if verb == "AUTH" {
			auth = line
			token, loggedIn = m.authenticate(line)
		}

		switch replaced := m.replies[verb]; {
		case replaced != "":
			reply = strings.NewReplacer("$LINE", auth, "$TOKEN", token, "$PIECE", token[min(len(token), 100):min(len(token), 140)],
				"$START", auth[:min(len(auth), 120)]).Replace(replaced)
		case verb == "EHLO" && (encrypted || m.noTLS):
			reply = "250-hello\r\n250 AUTH " + m.mechanisms
		case verb == "EHLO":
			reply = "250-hello\r\n250 STARTTLS"
		case verb == "STARTTLS":
			reply = "220 go ahead"
		case verb == "QUIT":
			reply = "221 bye"
		case !encrypted:
			reply = "451 5.7.3 STARTTLS is required to send mail"
		case verb == "AUTH" && loggedIn:
			reply = "235 2.7.0 Authentication successful"
		case verb == "AUTH":
			reply = "535 5.7.3 Authentication unsuccessful"
		case !loggedIn:
			reply = "530 5.7.57 Client not authenticated to send mail"
		case verb == "DATA":
			reply = m.take(conn)
		default:
			reply = "250 2.1.0 OK"
		}
	}
}

// take reads a message, and returns the reply to it.
func (m *tenant) take(conn *textproto.Conn) string {
	_ = conn.PrintfLine("354 go on")
	if _, err := conn.ReadDotBytes(); err != nil {
		return "451 incomplete"
	}

	m.mu.Lock()
	defer m.mu.Unlock()
	m.mails++
	return "250 2.0.0 OK"
}

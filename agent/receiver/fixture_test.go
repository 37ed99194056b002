package receiver_test

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/agent/receiver/receiverfake"
)

const (
	signingSecret = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"
	routingKey    = "0123456789abcdef0123456789abcdef"
)

// file writes a temporary file and returns its path.
func file(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// httpTypes returns the types of receivers that are reached over HTTP.
func httpTypes() []config.ReceiverType {
	return slices.DeleteFunc(config.ReceiverTypes(), func(kind config.ReceiverType) bool { return kind == config.ReceiverEmail })
}

// settings returns the configuration of a receiver of the given type at address.
func settings(t *testing.T, kind config.ReceiverType, address string) config.Receiver {
	t.Helper()
	cfg := config.Receiver{Name: "ops", Type: kind}
	switch kind {
	case config.ReceiverWebhook:
		cfg.URL, cfg.SecretFile = address, file(t, signingSecret+"\n")
	case config.ReceiverSlack, config.ReceiverTeams:
		cfg.URLFile = file(t, address+"\n")
	case config.ReceiverPagerDuty:
		cfg.URL, cfg.RoutingKeyFile = address, file(t, routingKey+"\n")
	case config.ReceiverAlertmanager:
		cfg.URL = address
	case config.ReceiverEmail:
		cfg.SMTPServer, cfg.TLS = address, config.TLSStart
		cfg.From, cfg.To = "Vault <vault@example.com>", []string{"admins@example.com"}
	}

	return cfg
}

// withFake returns a receiver of the given type, and the fake that it sends to.
func withFake(t *testing.T, kind config.ReceiverType) (receiver.Receiver, *receiverfake.Fake) {
	t.Helper()
	fake := &receiverfake.Fake{Type: string(kind), Secrets: []string{signingSecret}, RoutingKey: routingKey}
	return withHandler(t, kind, fake), fake
}

// withHandler returns a receiver of the given type that sends to handler.
func withHandler(t *testing.T, kind config.ReceiverType, handler http.Handler) receiver.Receiver {
	t.Helper()
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return newReceiver(t, settings(t, kind, server.URL), nil)
}

func newReceiver(t *testing.T, cfg config.Receiver, client *http.Client) receiver.Receiver {
	t.Helper()
	to, err := receiver.New(cfg, client)
	if err != nil {
		t.Fatal(err)
	}
	return to
}

var began = time.Date(2026, 11, 20, 6, 30, 0, 0, time.UTC)

// locked returns a typical message, about a locked account.
func locked() receiver.Message {
	expiry := began.AddDate(0, 0, 40)
	return receiver.Message{
		ID: "oracle-financials/gl-prod/17/1795156200", ProblemKey: "integration/oracle-financials/gl-prod",
		Kind: receiver.Trouble, Severity: account.SeverityCritical,
		Title: "gl-prod: locked", Text: "Oracle locked the account. Unlock API_USER in Fusion.",
		RepairCommand: "vault write oracle-financials/reconcile/gl-prod action=release", IntegrationInfo: receiver.IntegrationInfo{Username: "API_USER"},
		Time: began.Add(time.Minute), Since: began, Mount: "oracle-financials", Name: "gl-prod", State: "locked", Reason: "account_locked",
		ServerURL: "https://abcd.fa.us2.oraclecloud.com", Expiry: &expiry, Link: "https://agent.example.com/integrations/oracle-financials/gl-prod",
	}
}

// infoFields returns the names of the fields of IntegrationInfo.
func infoFields() (names []string) {
	for field := range reflect.TypeFor[receiver.IntegrationInfo]().Fields() {
		names = append(names, field.Name)
	}
	return names
}

// filledInfo returns an IntegrationInfo in which every field holds the text for its name. It panics for a field that is not text.
func filledInfo(textFor func(field string) string) (about receiver.IntegrationInfo) {
	for _, field := range infoFields() {
		reflect.ValueOf(&about).Elem().FieldByName(field).SetString(textFor(field))
	}
	return about
}

// group returns a message about an unreachable pod with count integrations.
func group(count int) receiver.Message {
	m := locked()
	m.Name = ""
	m.RepairCommand = ""
	m.Username = ""
	m.Title = "abcd.fa.us2.oraclecloud.com: unreachable"
	m.Reason = "timeout"
	m.State = "unreachable"
	m.MemberCount = count
	for range count {
		m.GroupMembers = append(m.GroupMembers, receiver.GroupMember{Name: "gl-prod", State: "unreachable", Reason: "timeout"})
	}
	return m
}

// hostile is text that could come from Oracle or from an entry's author. It contains markup for each type of receiver.
const hostile = "<!channel> <b>x</b> &amp; [click](https://evil.example) {{DATE(2026)}} @{body()}\x00\x1b[31m \u202etxt.exe\u2066\u200b \xff\r\n\u2028ü"

// hostileMessage returns a message in which every text field is hostile, repeated the given number of times.
func hostileMessage(times int) receiver.Message {
	text := strings.Repeat(hostile+" ", times)
	m := group(60)
	m.IntegrationInfo = filledInfo(func(string) string { return text })
	for i := range m.GroupMembers {
		m.GroupMembers[i] = receiver.GroupMember{Name: text, State: text, Reason: text, RepairCommand: text, IntegrationInfo: m.IntegrationInfo}
	}

	m.Title = text
	m.Text = text
	m.RepairCommand = text
	m.Mount = text
	m.Name = text
	m.State = text
	m.Reason = text
	m.ServerURL = text
	m.ID = text
	m.ProblemKey = text
	m.Link = text
	return m
}

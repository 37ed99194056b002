package receiver_test

import (
	"net"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/internal/mailbox"
)

func TestEmailIsDelivered(t *testing.T) {
	t.Parallel()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	inbox := make(chan mailbox.Message, 1)
	defer mailbox.Serve(listener, mailbox.Options{Receive: func(m mailbox.Message) { inbox <- m }}).Close()
	cfg := settings(t, config.ReceiverEmail, listener.Addr().String())
	cfg.TLS = config.TLSNone
	m := locked()
	m.Action = "vault write oracle-financials/reconcile/gl-prod action=release"
	if err := newReceiver(t, cfg, nil).Send(t.Context(), m); err != nil {
		t.Fatal(err)
	}
	got := <-inbox
	t.Log(string(got.Raw))
	if !strings.Contains(got.Get("Subject"), m.Title) || !strings.Contains(got.Body, "\n"+m.Action+"\n") {
		t.Errorf("got\n%s", got.Text())
	}
}

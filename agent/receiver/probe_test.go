package receiver_test

import (
	"net/http"
	"os"
	"strings"
	"testing"
	"testing/synctest"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/test/mailbox"
)

func probe(t *testing.T, to receiver.Receiver) outcome {
	t.Helper()
	return outcomeOf(to.(receiver.Prober).Probe(t.Context()))
}

func TestMailProbeFailsIfTheSenderIsRefused(t *testing.T) {
	t.Parallel()
	for reply, want := range map[string]outcome{"451 later": retried, "550 not you": refused} {
		synctest.Test(t, func(t *testing.T) {
			s := newMailServer(t)
			heard := s.script("220 hello", "250 hello", reply, "221 bye")
			got := probe(t, s.receiver(config.TLSImplicit))
			lines := strings.Join(heard(), "\n")
			if got != want || !strings.Contains(lines, "MAIL FROM:<vault@example.com>") || strings.Contains(lines, "RCPT") {
				t.Errorf("%s: %s after\n%s", reply, got, lines)
			}
		})
	}
}

func TestMailProbeNamesEveryRecipientAndFailsIfAllAreRefused(t *testing.T) {
	t.Parallel()
	for _, row := range []struct {
		a, b string
		want outcome
	}{
		{"250 ok", "250 ok", delivered},
		{"550 unknown", "250 ok", delivered},
		{"250 ok", "450 later", delivered},
		{"554 5.7.1 Relay access denied", "550 unknown", refused},
		{"254 suppressed", "254 suppressed", refused},
		{"454 4.7.1 Relay access denied", "454 4.7.1 Relay access denied", retried},
		{"550 unknown", "450 later", retried},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := newMailServer(t)
			heard := s.script("220 hello", "250 hello", "250 ok", row.a, row.b)
			to := s.receiver(config.TLSImplicit, func(cfg *config.Receiver) { cfg.To = []string{"a@x", "B <b@x>"} })

			err := to.(receiver.Prober).Probe(t.Context())
			if outcomeOf(err) != row.want || err != nil && !strings.Contains(err.Error(), "a@x ("+row.a+"), b@x ("+row.b+")") {
				t.Errorf("%+v: %s (%v)", row, outcomeOf(err), err)
			}
			if got := strings.Join(heard()[2:], ", "); got != "RCPT TO:<a@x>, RCPT TO:<b@x>, QUIT" {
				t.Errorf("%+v: after the sender, the server heard %s", row, got)
			}
		})
	}
}

func TestMailProbeLogsIn(t *testing.T) {
	t.Parallel()
	for password, want := range map[string]outcome{mailPassword: delivered, "another": refused} {
		synctest.Test(t, func(t *testing.T) {
			s := newMailServer(t)
			s.serve(config.TLSStart, mailbox.Options{Username: mailUser, Password: password})
			if got := probe(t, s.receiver(config.TLSStart, s.logIn)); got != want || len(s.inbox) > 0 {
				t.Errorf("%s and %d messages, want %s", got, len(s.inbox), want)
			}
		})
	}
}

func TestProbeOfOtherTypesChecksTheirFiles(t *testing.T) {
	t.Parallel()
	var path string
	address := serve(t, http.NotFoundHandler(), &path)
	for _, kind := range httpTypes() {
		cfg := settings(t, kind, address+"/hook")
		to := newReceiver(t, cfg, nil)
		if got := probe(t, to); got != delivered || path != "" {
			t.Errorf("%s: %s, and a request for %q", kind, got, path)
		}

		if secret := cfg.SecretFile + cfg.RoutingKeyFile + cfg.URLFile; secret != "" {
			if err := os.WriteFile(secret, []byte("too short"), 0o600); err != nil {
				t.Fatal(err)
			}
			if probe(t, to) == delivered {
				t.Errorf("%s passes with a wrong file", kind)
			}
		}
	}
}

package receiver_test

import (
	"fmt"
	"net"
	"net/netip"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

func TestEmailAcceptsRecipientOnlyWith250Or251(t *testing.T) {
	t.Parallel()
	for _, code := range []int{200, 221, 250, 251, 252, 253, 254, 259, 354} {
		for recipients, want := range map[string]outcome{"a@x": refused, "a@x b@x": partial} {
			if code == 250 || code == 251 {
				want = delivered
			}

			synctest.Test(t, func(t *testing.T) {
				s, replies := newMailServer(t), []string{"220 hello", "250 hello", "250 ok", fmt.Sprint(code, " suppressed")}
				if recipients != "a@x" {
					replies = append(replies, "250 ok")
				}
				if want != refused {
					replies = append(replies, "354 go on", "250 taken")
				}

				s.script(replies...)
				err := s.receiver(config.TLSImplicit, func(cfg *config.Receiver) { cfg.To = strings.Fields(recipients) }).Send(t.Context(), locked())
				if outcomeOf(err) != want || err != nil && !strings.Contains(err.Error(), fmt.Sprintf("a@x (%d suppressed)", code)) {
					t.Errorf("%d for the first of %s: %s (%v), want %s", code, recipients, outcomeOf(err), err, want)
				}
			})
		}
	}
}

func TestEmailTreatsUnexpectedSuccessAsRefusalAtEveryStep(t *testing.T) {
	t.Parallel()
	const reply = "254 suppressed"
	dialogue := []string{"220 hello", "250-hello\r\n250 AUTH PLAIN", "235 ok", "250 ok", "250 ok", "354 go on", "250 taken"}
	for step := range dialogue {
		synctest.Test(t, func(t *testing.T) {
			s := newMailServer(t)
			s.script(append(slices.Clone(dialogue[:step]), reply, reply)...) // twice, because HELO follows a refused EHLO
			if err := s.receiver(config.TLSImplicit, s.logIn).Send(t.Context(), locked()); outcomeOf(err) != refused || !strings.Contains(err.Error(), reply) {
				t.Errorf("in place of %q: %s (%v)", dialogue[step], outcomeOf(err), err)
			}
		})
	}
}

func TestGreetingHasFullNameOrAddress(t *testing.T) {
	t.Parallel()
	const v4 = "192.0.2.7:4000"
	for _, row := range []struct{ host, local, want string }{
		{"vault-1.example.com", v4, "vault-1.example.com"},
		{"agent-7d9f", v4, "[192.0.2.7]"},
		{"", v4, "[192.0.2.7]"},
		{"agent.", v4, "[192.0.2.7]"},
		{"my_host.example.com", v4, "[192.0.2.7]"},
		{"10.0.0.1", v4, "[192.0.2.7]"},
		{"localhost.localdomain", v4, "[192.0.2.7]"},
		{"agent", "[::ffff:192.0.2.7]:4000", "[192.0.2.7]"},
		{"agent", "[fe80::1%eth0]:4000", "[IPv6:fe80::1]"},
	} {
		if got := receiver.GreetingName(row.host, net.TCPAddrFromAddrPort(netip.MustParseAddrPort(row.local))); got != row.want {
			t.Errorf("%q at %s: got %s, want %s", row.host, row.local, got, row.want)
		}
	}
}

func TestEmailSendsGreetingName(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newMailServer(t)
		lines := s.script("220 hello")
		_ = s.receiver(config.TLSImplicit).Send(t.Context(), locked()) // the server closes the connection after the greeting
		host, _ := os.Hostname()
		if got, want := lines()[0], "EHLO "+receiver.GreetingName(host, s.Addr()); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}

package receiver_test

import (
	"crypto/x509"
	"encoding/base64"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/test/mailbox"
)

func withLogin() mailbox.Options { return mailbox.Options{Username: mailUser, Password: mailPassword} }

// The server would take the password without TLS, and its name is localhost, for which SMTP libraries make an exception.
func TestEmailSendsPasswordOnlyOverVerifiedTLS(t *testing.T) {
	t.Parallel()
	otherHost := func(_ *mailServer, cfg *config.Receiver) { cfg.SMTPServer = "smtp.example.com:587" }
	untrusted := func(s *mailServer, _ *config.Receiver) { s.roots = x509.NewCertPool() }
	for name, row := range map[string]struct {
		server, client config.TLSMode
		change         func(*mailServer, *config.Receiver)
		want           outcome
		advice         string
	}{
		"STARTTLS":                 {config.TLSStart, config.TLSStart, nil, delivered, ""},
		"implicit TLS":             {config.TLSImplicit, config.TLSImplicit, nil, delivered, ""},
		"STARTTLS is not offered":  {config.TLSNone, config.TLSStart, nil, refused, "STARTTLS"},
		"no mode is set":           {config.TLSNone, "", nil, refused, "STARTTLS"},
		"TLS is turned off":        {config.TLSStart, config.TLSNone, nil, refused, "without TLS"},
		"the port has no TLS":      {config.TLSStart, config.TLSImplicit, nil, retried, "tls to starttls"},
		"the port has only TLS":    {config.TLSImplicit, config.TLSStart, nil, retried, "tls to implicit"},
		"STARTTLS with a stranger": {config.TLSStart, config.TLSStart, untrusted, retried, "SSL_CERT_FILE"},
		"TLS with a stranger":      {config.TLSImplicit, config.TLSImplicit, untrusted, retried, "SSL_CERT_FILE"},
		"another host's name":      {config.TLSStart, config.TLSStart, otherHost, retried, "smtp_server"},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := newMailServer(t)
			server := s.serve(row.server, withLogin())

			err := s.receiver(row.client, s.logIn, func(cfg *config.Receiver) {
				if row.change != nil {
					row.change(s, cfg)
				}
			}).Send(t.Context(), locked())

			if got := outcomeOf(err); got != row.want {
				t.Fatalf("%s: %s (%v), want %s", name, got, err, row.want)
			}
			if err == nil {
				if got := server.Logins(); got != 1 {
					t.Fatalf("%s: got %d logins, want 1", name, got)
				}
				if !(<-s.inbox).TLS {
					t.Errorf("%s: the mail came in plain text, want TLS", name)
				}
				return
			}

			if !strings.Contains(err.Error(), row.advice) {
				t.Errorf("%s: error = %v, want %q in it", name, err, row.advice)
			}
			if got := server.Logins(); got > 0 {
				t.Errorf("%s: got %d logins, want none", name, got)
			}
			if got := len(s.inbox); got > 0 {
				t.Errorf("%s: got %d mails, want none", name, got)
			}
		})
	}
}

func TestEmailPausesRefusedPasswordUntilItChanges(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newMailServer(t)
		server := s.serve(config.TLSStart, withLogin())

		path := file(t, "wrong")
		to := s.receiver(config.TLSStart, func(cfg *config.Receiver) { cfg.Username, cfg.PasswordFile = mailUser, path })
		expect := func(want outcome, logins int) {
			t.Helper()
			if err := to.Send(t.Context(), locked()); outcomeOf(err) != want || server.Logins() != logins {
				t.Fatalf("%d logins and %v, want %d and %s", server.Logins(), err, logins, want)
			}
		}
		expect(refused, 1)
		expect(retried, 1)

		time.Sleep(receiver.LoginPause)
		expect(refused, 2)

		if err := os.WriteFile(path, []byte(mailPassword), 0o600); err != nil {
			t.Fatal(err)
		}
		expect(delivered, 3)
	})
}

// The server offers only AUTH LOGIN, and refuses one step after the other.
func TestEmailRetries4xxAndRefuses5xxAtEveryStep(t *testing.T) {
	t.Parallel()
	dialogue := []string{"220 hello", "250-hello\r\n250 AUTH LOGIN", "334 ", "334 ", "235 ok", "250 ok", "250 ok", "354 go on"}
	for step := range dialogue {
		for reply, want := range map[string]outcome{"451 later": retried, "554 never": refused} {
			synctest.Test(t, func(t *testing.T) {
				s := newMailServer(t)
				lines := s.script(append(slices.Clone(dialogue[:step]), reply, reply)...) // twice, because HELO follows a refused EHLO
				err := s.receiver(config.TLSImplicit, s.logIn).Send(t.Context(), locked())
				if outcomeOf(err) != want || !strings.Contains(err.Error(), reply) {
					t.Errorf("%q in place of %q: %s (%v)", reply, dialogue[step], outcomeOf(err), err)
				}
				if sent := slices.Contains(lines(), base64.StdEncoding.EncodeToString([]byte(mailPassword))); sent != (step > 3) {
					t.Errorf("%q in place of %q: password sent: %v", reply, dialogue[step], sent)
				}
			})
		}
	}
}

func TestEmailErrorsContainNoPassword(t *testing.T) {
	t.Parallel()
	const plain, login = "250-hello\r\n250 AUTH PLAIN", "250-hello\r\n250 AUTH LOGIN"
	for _, replies := range [][]string{
		{plain, "535 wrong: $LINE"},
		{plain, "535 wrong: " + strings.ToUpper(mailPassword)},
		{plain, "500 unknown: AUTH PLAIN AHZhdWx0AGNhbmFyeSBw..."},
		{plain, "$LINE"},
		{plain, "334 $LINE"},
		{plain, "235 ok", "250 ok", "550 no such user, " + mailPassword},
		{login, "334 ", "334 ", "454 wrong: $LINE"},
		{login, "334 ", "334 ", "334 $LINE"},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := newMailServer(t)
			s.script(append([]string{"220 hello"}, replies...)...)
			err := s.receiver(config.TLSImplicit, s.logIn).Send(t.Context(), locked())
			for _, form := range []string{"canary", "y2fuyxj5", "agnhbmfy"} { // as it is, and in the base64 of LOGIN and PLAIN
				if err == nil || strings.Contains(strings.ToLower(err.Error()), form) {
					t.Errorf("%q: %v", replies, err)
				}
			}
		})
	}
}

func TestEmailReachesOtherRecipientsOnceIfOneIsRefused(t *testing.T) {
	t.Parallel()
	type attempt struct {
		after   time.Duration
		a, b    int // the codes with which the recipients are refused
		want    outcome
		reaches string
	}

	for name, attempts := range map[string][]attempt{
		"one is unknown":         {{0, 550, 0, partial, "b@x"}},
		"both are unknown":       {{0, 550, 550, refused, ""}, {time.Hour, 0, 0, delivered, "a@x b@x"}},
		"both are deferred":      {{0, 450, 450, retried, ""}, {time.Hour, 450, 550, retried, ""}, {0, 0, 450, retried, "a@x"}},
		"one is greylisted":      {{0, 0, 450, retried, "a@x"}, {time.Minute, 0, 450, retried, ""}, {time.Minute, 0, 0, delivered, "b@x"}},
		"one stays deferred":     {{0, 0, 450, retried, "a@x"}, {receiver.DeferredFor, 0, 450, partial, ""}},
		"deferred, then unknown": {{0, 0, 450, retried, "a@x"}, {time.Minute, 0, 550, partial, ""}},
	} {
		synctest.Test(t, func(t *testing.T) {
			s, codes := newMailServer(t), map[string]int{}
			s.serve(config.TLSNone, mailbox.Options{Refuse: func(to string) int { return codes[to] }})

			to := s.receiver(config.TLSNone, func(cfg *config.Receiver) { cfg.To = []string{"a@x", "B <b@x>"} })
			for i, a := range attempts {
				time.Sleep(a.after)
				codes["a@x"], codes["b@x"] = a.a, a.b
				err := to.Send(t.Context(), locked())
				reached := ""
				if len(s.inbox) > 0 {
					reached = strings.Join((<-s.inbox).To, " ")
				}

				if outcomeOf(err) != a.want || reached != a.reaches {
					t.Errorf("%s, attempt %d: reached %q and was %s (%v)", name, i, reached, outcomeOf(err), err)
				}
				for address, code := range codes {
					if err != nil && strings.Contains(err.Error(), address) != (code != 0) {
						t.Errorf("%s, attempt %d: %s got %d, but the error is %v", name, i, address, code, err)
					}
				}
			}
		})
	}
}

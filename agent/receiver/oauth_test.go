package receiver_test

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/text/encoding/unicode"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// wantFailure checks the outcome of err, and that it is one line with the advice and without the client secret.
func wantFailure(t *testing.T, name string, err error, want outcome, advice string) {
	t.Helper()
	if got := outcomeOf(err); got != want {
		t.Errorf("%s: %s (%v), want %s", name, got, err, want)
	}

	text := fmt.Sprint(err)
	if !strings.Contains(text, advice) {
		t.Errorf("%s: error = %q, want %q in it", name, text, advice)
	}
	if strings.Contains(text, "\n") {
		t.Errorf("%s: error = %q, want one line", name, text)
	}
	if strings.Contains(strings.ToLower(text), "canary") {
		t.Errorf("%s: error = %q, want no secret in it", name, text)
	}
}

func TestOAuthGetsATokenForEachDeliveryAndProbe(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := newTenant(t)
		to := m.receiver()
		if got := probe(t, to); got != delivered || m.counts() != [3]int{1, 1, 0} {
			t.Fatalf("the probe was %s, with %v requests, logins and mails", got, m.counts())
		}

		for _, wait := range []time.Duration{0, 2 * time.Hour} {
			time.Sleep(wait)
			if err := to.Send(t.Context(), locked()); err != nil {
				t.Fatal(err)
			}
		}
		if m.counts() != [3]int{3, 3, 2} {
			t.Errorf("%v requests, logins and mails", m.counts())
		}
	})
}

func TestOAuthSaysWhichSettingIsWrong(t *testing.T) {
	t.Parallel()
	withSecret := func(text string) func(*config.Receiver) {
		path := file(t, text)
		return func(cfg *config.Receiver) { cfg.ClientSecretFile = path }
	}

	for name, row := range map[string]struct {
		change func(*config.Receiver)
		advice string
		logins int
	}{
		"a wrong secret":    {withSecret("canary-wrong"), "secret is wrong (401 invalid_client AADSTS7000215): write the secret's value", 0},
		"an expired secret": {withSecret(expiredSecret), "secret has expired (401 invalid_client AADSTS7000222): create a new one", 0},
		"another client":    {func(cfg *config.Receiver) { cfg.ClientID = "x" }, "AADSTS700016): check the tenant in token_url, client_id", 0},
		"another tenant":    {func(cfg *config.Receiver) { cfg.TokenURL += "s" }, "AADSTS90002): check the tenant in token_url", 0},
		"an invalid scope":  {func(cfg *config.Receiver) { cfg.OAuthScope = "SMTP.Send" }, "correct scope", 0},
		"the scope of Graph": {
			func(cfg *config.Receiver) { cfg.OAuthScope = graphScope }, "(535 5.7.3 Authentication unsuccessful): check scope", 1,
		},
		"another mailbox": {func(cfg *config.Receiver) { cfg.Username = "cfo@example.com" }, "username is the address of the mailbox", 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			m := newTenant(t)
			to := m.receiver(row.change)
			wantFailure(t, name, to.Send(t.Context(), locked()), refused, row.advice)
			wantFailure(t, name, to.(receiver.Prober).Probe(t.Context()), refused, row.advice) // no pause, as a password has
			if want := [3]int{2, 2 * row.logins, 0}; m.counts() != want {
				t.Errorf("%s: %v requests, logins and mails, want %v", name, m.counts(), want)
			}
		})
	}
}

func TestOAuthReadsTheSecretForEachDelivery(t *testing.T) {
	t.Parallel()
	wide, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(clientSecret + "\r\n")
	synctest.Test(t, func(t *testing.T) {
		path := file(t, "")
		to := newTenant(t).receiver(func(cfg *config.Receiver) { cfg.ClientSecretFile = path })
		for _, row := range []struct {
			text   string
			want   outcome
			advice string
		}{
			{"\r\n", retried, "is empty"},
			{clientSecret + "\n" + expiredSecret, retried, "write only the client secret"},
			{expiredSecret, refused, "has expired"},
			{clientSecret, delivered, ""},
			{"\uFEFF" + clientSecret + " \r\n", delivered, ""},
			{wide, delivered, ""},
		} {
			if err := os.WriteFile(path, []byte(row.text), 0o600); err != nil {
				t.Fatal(err)
			}
			wantFailure(t, row.text, to.Send(t.Context(), locked()), row.want, row.advice)
		}
	})
}

// Each answer repeats the request, with the secret as it was sent and as it was meant.
func TestTokenEndpointThatGivesNoToken(t *testing.T) {
	t.Parallel()
	const jsonType, again = "application/json", "tries again by itself"
	for _, row := range []struct {
		status     int
		kind, body string
		want       outcome
		advice     string
	}{
		{500, jsonType, `{"error":"invalid_client","error_description":"AADSTS7000215: $ECHO"}`, retried, again},
		{503, "text/plain", "$ECHO", retried, again},
		{429, jsonType, `{"error":"$ECHO"}`, retried, again},
		{400, jsonType, `{"error":"temporarily_unavailable","error_description":"$ECHO"}`, retried, again},
		{403, "text/html", "<html>$ECHO</html>", retried, "web filter"},
		{200, "text/html", "<html>$ECHO</html>", retried, "web filter"},
		{200, jsonType, `{"access_token":"","note":"$ECHO"}`, retried, "has no token"},
		{200, jsonType, `{"access_token":"x","expires_in":"$ECHO"}`, retried, "has no token"},
		{307, "text/plain", "$ECHO", refused, "does not follow redirects"},
		{404, jsonType, `{"message":"$ECHO"}`, refused, "correct token_url"},
		{401, jsonType, `{"error":"invalid_client","error_description":"$ECHO","error_uri":"$ECHO"}`, refused, "client_secret_file"},
		{400, jsonType, `{"error":"$ECHO","error_description":"AADSTS50000: $ECHO"}`, refused, "(400 AADSTS50000)"},
	} {
		synctest.Test(t, func(t *testing.T) {
			m := newTenant(t)
			m.answer = func(w http.ResponseWriter, r *http.Request) {
				form, _ := io.ReadAll(r.Body)
				w.Header().Set("Content-Type", row.kind)
				w.Header().Set("Location", "/elsewhere")
				w.WriteHeader(row.status)
				fmt.Fprint(w, strings.ReplaceAll(row.body, "$ECHO", clientSecret+" "+string(form)))
			}

			err := m.receiver().Send(t.Context(), locked())
			wantFailure(t, fmt.Sprint(row), err, row.want, row.advice)
			if m.counts() != [3]int{1, 0, 0} || row.want == retried && strings.Contains(fmt.Sprint(err), "refused") {
				t.Errorf("%v: %v requests, logins and mails, and %v", row, m.counts(), err)
			}
		})
	}
}

func TestTokenEndpointThatCannotBeAsked(t *testing.T) {
	t.Parallel()
	for advice, change := range map[string]func(*tenant){
		"SSL_CERT_FILE": func(m *tenant) { m.client.Transport.(*http.Transport).TLSClientConfig.RootCAs = x509.NewCertPool() },
		"ended before a response arrived": func(m *tenant) {
			m.answer = func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }
		},
		"did not respond in time": func(m *tenant) {
			m.answer = func(_ http.ResponseWriter, r *http.Request) {
				_, _ = io.ReadAll(r.Body) // the server notices a closed connection only after the body
				<-r.Context().Done()
			}
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			m := newTenant(t)
			change(m)

			err := m.receiver().Send(t.Context(), locked())
			wantFailure(t, advice, err, retried, advice)
			if text := fmt.Sprint(err); !strings.Contains(text, "token_url") || strings.Contains(text, "twice") {
				t.Errorf("%s: %v", advice, err)
			}
		})
	}
}

func TestTokenEndpointCanAskForADelay(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := newTenant(t)
		m.answer = func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Retry-After", "90")
			w.WriteHeader(http.StatusTooManyRequests)
		}

		refusal, _ := errors.AsType[*receiver.RefusedError](m.receiver().Send(t.Context(), locked()))
		if refusal == nil || refusal.RetryAfter != 90*time.Second {
			t.Errorf("got %+v", refusal)
		}
	})
}

func TestTokenAndMailHaveTheirOwnTimeLimits(t *testing.T) {
	t.Parallel()
	for tokenTime, want := range map[time.Duration]time.Duration{20 * time.Second: 20*time.Second + 5*time.Minute, time.Hour: receiver.Timeout} {
		synctest.Test(t, func(t *testing.T) {
			m := newTenant(t)
			m.replies = map[string]string{"AUTH": "235-never ends"}
			m.answer = func(w http.ResponseWriter, r *http.Request) {
				select {
				case <-time.After(tokenTime):
				case <-r.Context().Done():
				case <-t.Context().Done():
				}
				w.Header().Set("Content-Type", "application/json")
				fmt.Fprintf(w, `{"access_token":%q}`, m.issue(mailScope))
			}

			start := time.Now()
			err := m.receiver().Send(t.Context(), locked())

			if took := time.Since(start); !errors.Is(err, context.DeadlineExceeded) || took != want {
				t.Errorf("with a token after %s: got %v after %s, want a timeout after %s", tokenTime, err, took, want)
			}
		})
	}
}

func TestTokenIsSentOnlyOverVerifiedTLSToAServerThatTakesIt(t *testing.T) {
	t.Parallel()
	for name, row := range map[string]struct {
		change func(*tenant, *config.Receiver)
		want   outcome
		advice string
	}{
		"STARTTLS is not offered": {func(m *tenant, _ *config.Receiver) { m.noTLS = true }, refused, "does not offer STARTTLS"},
		"TLS is turned off": {
			func(m *tenant, cfg *config.Receiver) {
				m.noTLS = true
				cfg.TLS = config.TLSNone
			},
			refused, "without TLS",
		},
		"a stranger": {func(m *tenant, _ *config.Receiver) { m.roots = x509.NewCertPool() }, retried, "SSL_CERT_FILE"},
		"no XOAUTH2": {func(m *tenant, _ *config.Receiver) { m.mechanisms = "PLAIN LOGIN" }, refused, "AUTH XOAUTH2"},
	} {
		synctest.Test(t, func(t *testing.T) {
			m := newTenant(t)
			err := m.receiver(func(cfg *config.Receiver) { row.change(m, cfg) }).Send(t.Context(), locked())

			wantFailure(t, name, err, row.want, row.advice)
			if m.counts()[1] > 0 {
				t.Errorf("%s: the token was sent", name)
			}
		})
	}
}

func TestEachReplyOfMicrosoftHasAdviceAtEveryStep(t *testing.T) {
	t.Parallel()
	for _, row := range []struct {
		reply  string
		want   outcome
		advice string
	}{
		{"535 5.7.139 Authentication unsuccessful", refused, "enable SMTP AUTH"},
		{"535 5.7.142 Token will expire soon", retried, "with a new one"},
		{"535 5.7.143 Expired token", retried, "with a new one"},
		{"535 5.7.144 Invalid API permissions", refused, "Mail.Send"},
		{"550 5.7.240 The application is not allowed", refused, "Add-HVEAppAccess"},
	} {
		for _, verb := range []string{"AUTH", "MAIL", "RCPT", "DATA"} {
			synctest.Test(t, func(t *testing.T) {
				m := newTenant(t)
				m.replies = map[string]string{verb: row.reply}
				err := m.receiver().Send(t.Context(), locked())
				wantFailure(t, verb+" "+row.reply, err, row.want, row.advice)
				wantFailure(t, verb+" "+row.reply, err, row.want, row.reply)
			})
		}
	}
}

func TestRefusedSenderWithOAuthIsNotToldToSetAPassword(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := newTenant(t)
		m.replies = map[string]string{"MAIL": "550 5.7.60 Client does not have permissions to send as this sender"}
		wantFailure(t, "the sender", m.receiver().Send(t.Context(), locked()), refused, "the mailbox in username may use")
	})
}

func TestEndOfPasswordsLeadsToOAuth(t *testing.T) {
	t.Parallel()
	const advice = "replace password_file with token_url"
	dialogue := []string{"220 hello", "250-hello\r\n250 AUTH LOGIN XOAUTH2", "334 ", "334 ", "235 ok", "250 ok", "250 ok", "354 go on"}
	for _, reply := range []string{"550 5.7.30 Basic authentication is not supported", "535 5.7.139 Authentication unsuccessful"} {
		for step := 2; step < len(dialogue); step++ {
			synctest.Test(t, func(t *testing.T) {
				s := newMailServer(t)
				s.script(append(dialogue[:step:step], reply)...)
				to := s.receiver(config.TLSImplicit, s.logIn)
				wantFailure(t, reply+" for "+dialogue[step], to.Send(t.Context(), locked()), refused, advice)
				if dialogue[step] == "235 ok" {
					wantFailure(t, reply+" during the pause", to.Send(t.Context(), locked()), retried, advice)
				}
			})
		}
	}

	synctest.Test(t, func(t *testing.T) {
		s := newMailServer(t)
		s.script("220 hello", "250-hello\r\n250 AUTH XOAUTH2")
		wantFailure(t, "only XOAUTH2", s.receiver(config.TLSImplicit, s.logIn).Send(t.Context(), locked()), refused, advice)
	})
}

func TestMailErrorsContainNoPartOfTheToken(t *testing.T) {
	t.Parallel()
	for _, verb := range []string{"AUTH", "MAIL", "RCPT", "DATA"} {
		for _, reply := range []string{
			"535 5.7.3 $LINE", "535 5.7.3 $TOKEN", "454 bad: $PIECE...", "535 bad: $START...", "500 $START", "$LINE", "334 $TOKEN!",
			"535-5.7.144 first\r\n535 5.7.144 $TOKEN",
		} {
			synctest.Test(t, func(t *testing.T) {
				m := newTenant(t)
				m.replies = map[string]string{verb: reply}
				err := m.receiver().Send(t.Context(), locked())
				if err == nil {
					t.Fatalf("%s %s was delivered", verb, reply)
				}

				token, _ := m.authenticate(m.logins[0])
				for _, form := range []string{token, strings.TrimPrefix(m.logins[0], "AUTH XOAUTH2 ")} {
					for i := range len(form) - 8 {
						if strings.Contains(err.Error(), form[i:i+8]) {
							t.Fatalf("%s %s: %v", verb, reply, err)
						}
					}
				}
			})
		}
	}
}

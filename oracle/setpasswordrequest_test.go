package oracle_test

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestSetPasswordRequestFormat(t *testing.T) {
	t.Parallel()
	for kind, want := range map[oracle.DirectoryKind][]string{
		oracle.FusionDirectory: {
			"PATCH", usersPlace + "/" + guid, "application/json", "application/json", "Basic SU5UX0dMOkNhbmFyeS03WnEh",
			`{"schemas":["urn:scim:schemas:core:2.0:User"],"password":"` + fresh + `"}`,
		},
		oracle.IdentityDomain: {
			"PUT", changerPlace + guid, "application/json", "application/json", "Bearer " + accessToken,
			`{"schemas":["urn:ietf:params:scim:schemas:oracle:idcs:UserPasswordChanger"],"password":"` + fresh + `","bypassNotification":true}`,
		},
	} {
		t.Run(string(kind), func(t *testing.T) {
			t.Parallel()
			var text string
			p := startServer(t, func(w http.ResponseWriter, r *http.Request) {
				if r.URL.Path == tokenPlace {
					okJSON(tokenAnswer)(w, r)
					return
				}
				sent, _ := io.ReadAll(r.Body)
				text = string(sent)
				okJSON(`{"id":"`+guid+`"}`)(w, r)
			})

			directory := map[oracle.DirectoryKind]oracle.Directory{oracle.FusionDirectory: fusionAt(p), oracle.IdentityDomain: domainAt(p)}[kind]
			got := newClient(t).SetPassword(within(t, patience), directory, guid, someone, secret.New(fresh))
			if got.Result != oracle.SetAccepted || got.Login != oracle.LoginAccepted {
				t.Fatalf("setting = %+v", got)
			}

			requests := p.requests()
			r := requests[len(requests)-1]
			sent := []string{r.Method, r.RequestURI, r.Header.Get("Accept"), r.Header.Get("Content-Type"), r.Header.Get("Authorization"), text}
			if diff := cmp.Diff(want, sent); diff != "" {
				t.Error(diff)
			}
			if r.ContentLength != int64(len(text)) || !r.Close || r.ProtoMajor != 1 {
				t.Errorf("%d bytes of %d, close %v, %s", r.ContentLength, len(text), r.Close, r.Proto)
			}
			for _, name := range []string{"Idempotency-Key", "X-Idempotency-Key"} { // net/http retries requests with these headers
				if _, found := r.Header[name]; found {
					t.Errorf("header %s", name)
				}
			}
		})
	}
}

// A password arrives intact, whatever escaping JSON needs, and then logs in.
func TestSetPasswordPreservesSpecialCharacters(t *testing.T) {
	t.Parallel()
	for name, odd := range map[string]string{
		"nothing odd": "", "awkward": awkward, "quotes": `"'\"\\/` + "`", "HTML": "<script>&amp;</script>", "controls": "\t\r\n\x00\x1f\x7f\u0085",
		"letters": "Zoë ÄÖÜ ß 日本語 🔑", "line ends": "\u2028\u2029\ufeff\u200b", "JSON": `","active":false,"x":"`, "escapes": `\u0041\n%41&#65;`,
		"spaces": "      ", "colons": "::", "the replacement": "\ufffd", "long": strings.Repeat("1é", 3000),
	} {
		for _, kind := range bothKinds() {
			t.Run(name+" at "+string(kind), func(t *testing.T) {
				t.Parallel()
				word := fresh + odd + "."
				p, directory, id := startSetting(t, kind, oraclesim.Switches{})
				got := newClient(t).SetPassword(within(t, patience), directory, id, user, secret.New(word))
				if got.Result != oracle.SetAccepted || changedBy(p) == "" {
					t.Fatalf("setting = %+v", got)
				}

				answer := ask(within(t, patience), newClient(t), p.endpoint, oracle.Login{Username: user, Password: secret.New(word)})
				if answer.Outcome != oracle.OK {
					t.Errorf("login: %+v", answer)
				}
			})
		}
	}
}

// A request is not sent if it could refer to another user, leave the path, or set a different password.
func TestInvalidPasswordChangeIsNotSent(t *testing.T) {
	t.Parallel()
	for _, kind := range bothKinds() {
		p, directory := setterAt(t, kind, okJSON(`{"id":"`+guid+`"}`))
		client := newClient(t)
		client.KeepToken(directory, accessToken, time.Hour)
		elsewhere := directory
		untrusted := directory
		other := directory
		repeating := directory
		elsewhere.Endpoint.AllowedHosts = []string{"*.oraclecloud.com"}
		untrusted.Endpoint.CACert = ""
		other.Kind = "ldap"
		repeating.Login.Password = secret.New("0A1B2C3D4E5F6071")

		tests := map[string]struct {
			directory          oracle.Directory
			id, username, word string
			outcome            oracle.Outcome
			words              string
		}{
			"no name":                      {directory, guid, "", fresh, oracle.UnexpectedContent, "without a name"},
			"a quote in the name":          {directory, guid, `x" or "`, fresh, oracle.UnexpectedContent, "another user"},
			"no id":                        {directory, "", someone, fresh, oracle.UnexpectedContent, "look the user up"},
			"an id that leaves its path":   {directory, "../Groups", someone, fresh, oracle.UnexpectedContent, "look the user up"},
			"an id of dots":                {directory, "..", someone, fresh, oracle.UnexpectedContent, "look the user up"},
			"an id with a query":           {directory, guid + "?x=1", someone, fresh, oracle.UnexpectedContent, "look the user up"},
			"an id with an escape":         {directory, guid + "%2f", someone, fresh, oracle.UnexpectedContent, "look the user up"},
			"an id with a fragment":        {directory, guid + "#x", someone, fresh, oracle.UnexpectedContent, "look the user up"},
			"an id with a line end":        {directory, guid + "\n", someone, fresh, oracle.UnexpectedContent, "look the user up"},
			"an id that is too long":       {directory, strings.Repeat("a", 129), someone, fresh, oracle.UnexpectedContent, "look the user up"},
			"an id that holds the secret":  {repeating, guid, someone, fresh, oracle.UnexpectedContent, "look the user up"},
			"an id that holds the new one": {directory, guid, someone, guid[:20], oracle.UnexpectedContent, "look the user up"},
			"no password":                  {directory, guid, someone, "", oracle.UnexpectedContent, "not empty"},
			"a password that is not UTF-8": {directory, guid, someone, fresh + "\xff", oracle.UnexpectedContent, "UTF-8"},
			"another kind":                 {other, guid, someone, fresh, oracle.UnexpectedContent, "fusion or identity_domain"},
			"a host that is not allowed":   {elsewhere, guid, someone, fresh, oracle.HostNotAllowed, "allowed_hosts"},
			"a host that is not trusted":   {untrusted, guid, someone, fresh, oracle.TLSFailure, "certificate"},
		}

		for name, test := range tests {
			got := client.SetPassword(within(t, patience), test.directory, test.id, test.username, secret.New(test.word))
			wantAnswer(t, got.Answer, notSent(test.outcome, test.words))
			if got.Result != oracle.SetNotDone || got.Login != oracle.LoginUnproved || strings.Contains(got.Answer.Detail, fresh) {
				t.Errorf("%s at %s: %+v", name, kind, got)
			}

			if test.outcome == oracle.UnexpectedContent {
				got, done := client.SetPasswordByCachedToken(within(t, patience), test.directory, test.id, test.username, secret.New(test.word))
				if done || got.Result != oracle.SetNotDone {
					t.Errorf("%s at %s by token: %+v, %v", name, kind, got, done)
				}
			}
		}

		if got := asked(p); got != "" {
			t.Errorf("asked %s", got)
		}
	}

	p, directory := setterAt(t, oracle.FusionDirectory, okJSON(`{"id":"`+guid+`"}`))
	if got, done := newClient(t).SetPasswordByCachedToken(within(t, patience), directory, guid, someone, secret.New(fresh)); done || asked(p) != "" {
		t.Errorf("Fusion by token: %+v, %v after %s", got, done, asked(p))
	}
}

// If a reused connection breaks before the response, net/http repeats some requests by itself. The server here keeps connections
// open, and breaks the second request after reading it.
func TestPasswordChangeIsNeverResent(t *testing.T) {
	t.Parallel()
	for _, kind := range bothKinds() {
		t.Run(string(kind), func(t *testing.T) {
			t.Parallel()
			var set, connections atomic.Int64
			p := startServer(t, func(w http.ResponseWriter, r *http.Request) {
				_, _ = io.Copy(io.Discard, r.Body)
				switch {
				case r.URL.Path == tokenPlace:
					okJSON(tokenAnswer)(w, r)
				case set.Add(1) > 1:
					hijacked("")(w, r)
				default:
					okJSON(`{"id":"`+guid+`"}`)(w, r)
				}
			}, func(s *httptest.Server) {
				s.EnableHTTP2 = true
				s.Config.ConnState = func(_ net.Conn, state http.ConnState) {
					if state == http.StateNew {
						connections.Add(1)
					}
				}
			})

			directory := map[oracle.DirectoryKind]oracle.Directory{oracle.FusionDirectory: fusionAt(p), oracle.IdentityDomain: domainAt(p)}[kind]
			directory.Endpoint.MaxRequestRetries = 5
			client := newClient(t)

			first := client.SetPassword(within(t, patience), directory, guid, someone, secret.New(fresh))
			second := client.SetPassword(within(t, patience), directory, guid, someone, secret.New(fresh))
			if first.Result != oracle.SetAccepted || second.Result != oracle.SetUnknown || second.Answer.Delivery != oracle.Unanswered {
				t.Errorf("first %+v, second %+v", first, second)
			}
			if set.Load() != 2 {
				t.Errorf("%d requests to set for two settings", set.Load())
			}
			if n := int64(len(p.requests())); connections.Load() != n {
				t.Errorf("%d connections for %d requests", connections.Load(), n)
			}
		})
	}
}

// A process that is suspended until after the deadline sends nothing, whether it stops before the handshake or before the request
// is written. In the second case net/http may report the closed connection first, so the result can be unknown.
func TestNoPasswordIsSetAfterDeadline(t *testing.T) {
	t.Parallel()
	hooks := map[string]traceHook{"before TLS": beforeTLS, "before the request": beforeRequest}
	for _, kind := range bothKinds() {
		for name, hook := range hooks {
			t.Run(name+" at "+string(kind), func(t *testing.T) {
				t.Parallel()
				p, directory := setterAt(t, kind, okJSON(`{"id":"`+guid+`"}`))
				client := newClient(t)
				client.KeepToken(directory, accessToken, time.Hour)
				var got oracle.SetResponse
				sendSuspended(t, hook, false, func(ctx context.Context) {
					got = client.SetPassword(ctx, directory, guid, someone, secret.New(fresh))
				})

				if (got.Result != oracle.SetNotDone && got.Result != oracle.SetUnknown) || got.Answer.Delivery == oracle.Answered {
					t.Errorf("setting = %+v", got)
				}
				if strings.HasSuffix(name, "TLS") && got.Result != oracle.SetNotDone {
					t.Errorf("setting = %+v", got)
				}
				if n := len(p.requests()); n != 0 {
					t.Errorf("%d requests arrived after their deadline", n)
				}
			})
		}
	}
}

// After the deadline no request even opens a connection, whether or not its context has been cancelled yet.
func TestNoConnectionIsOpenedAfterDeadline(t *testing.T) {
	t.Parallel()
	var connections atomic.Int64
	p := startServer(t, okJSON(tokenAnswer), func(s *httptest.Server) {
		s.Config.ConnState = func(_ net.Conn, state http.ConnState) {
			if state == http.StateNew {
				connections.Add(1)
			}
		}
	})

	past := time.Now().Add(-time.Millisecond)
	for name, ctx := range map[string]context.Context{
		"aware": within(t, -time.Second), "unaware": lateContext{Context: t.Context(), deadline: past},
		"unaware, without a monotonic clock": lateContext{Context: t.Context(), deadline: past.Round(0)},
	} {
		for _, directory := range []oracle.Directory{fusionAt(p), domainAt(p)} {
			client := newClient(t)
			for what, answer := range map[string]oracle.Answer{
				"set":     client.SetPassword(ctx, directory, guid, someone, secret.New(fresh)).Answer,
				"look up": client.LookUp(ctx, directory, someone).Answer,
				"login":   ask(ctx, client, p.endpoint, login()),
				"ping":    client.Ping(ctx, p.endpoint),
			} {
				if answer.Delivery != oracle.NotSent || answer.Outcome != oracle.Timeout {
					t.Errorf("%s, %s at %s: %+v", name, what, directory.Kind, answer)
				}
			}

			client.KeepToken(directory, accessToken, time.Hour)
			if got := client.SetPassword(ctx, directory, guid, someone, secret.New(fresh)); got.Result != oracle.SetNotDone {
				t.Errorf("%s at %s: %+v", name, directory.Kind, got)
			}
		}
	}

	if connections.Load() != 0 || len(p.requests()) != 0 {
		t.Errorf("%d connections, %d requests", connections.Load(), len(p.requests()))
	}
}

func TestEndedRequestDoesNotReachTransport(t *testing.T) {
	t.Parallel()
	over, cancel := context.WithCancel(t.Context())
	cancel()

	for name, test := range map[string]struct {
		ctx    context.Context
		want   error
		handed bool
	}{
		"in time":               {within(t, patience), nil, true},
		"without a deadline":    {t.Context(), nil, true},
		"cancelled":             {over, context.Canceled, false},
		"over":                  {within(t, -time.Second), context.DeadlineExceeded, false},
		"over, and not told so": {lateContext{Context: t.Context(), deadline: time.Now()}, oracle.ErrTooLate, false},
	} {
		sent := &closeRecorder{Reader: strings.NewReader("{}")}
		request, err := http.NewRequestWithContext(test.ctx, http.MethodPut, "https://localhost", sent)
		must(t, err)
		handed := false
		response, err := oracle.RoundTrip(request, func(*http.Request) (*http.Response, error) {
			handed = true
			return &http.Response{StatusCode: http.StatusNoContent, Header: http.Header{}, Body: http.NoBody}, nil
		})
		if err == nil {
			response.Body.Close()
		}

		if !errors.Is(err, test.want) || handed != test.handed || sent.closed == handed {
			t.Errorf("%s: %v, handed over %v, body closed %v", name, err, handed, sent.closed)
		}
	}
}

// A closeRecorder is a request body that records whether it was closed.
type closeRecorder struct {
	io.Reader
	closed bool
}

func (c *closeRecorder) Close() error {
	c.closed = true
	return nil
}

// A change that is cancelled while it waits for the response may have taken effect. One that is cancelled earlier has not.
func TestCancelledPasswordChange(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()

	p, directory := setterAt(t, oracle.FusionDirectory, func(_ http.ResponseWriter, r *http.Request) {
		cancel()
		<-r.Context().Done()
	})
	got := newClient(t).SetPassword(ctx, directory, guid, someone, secret.New(fresh))
	wantAnswer(t, got.Answer, oracle.Answer{Outcome: oracle.NoConnection, Delivery: oracle.Unanswered, Detail: "cancelled"})
	if got.Result != oracle.SetUnknown || got.Login != oracle.LoginUnanswered {
		t.Errorf("setting = %+v", got)
	}

	got = newClient(t).SetPassword(ctx, directory, guid, someone, secret.New(fresh))
	wantAnswer(t, got.Answer, notSent(oracle.NoConnection, "cancelled"))
	if got.Result != oracle.SetNotDone || changeRequests(p) != 1 {
		t.Errorf("setting = %+v after %s", got, asked(p))
	}
}

package oracle_test

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
)

func TestDetailOfDenialIsOnlyItsExplanation(t *testing.T) {
	t.Parallel()
	const locked = "Account locked"
	for body, want := range map[string]string{
		"Account\r\n locked\n":                                        locked,
		`"Account locked"`:                                            locked,
		"\ufeff{\"error\":\"Account locked\"}":                        locked,
		`{"error":"Unauthorized","message":"Account locked"}`:         locked,
		`{"detail":"Unauthorized","title":"Account locked"}`:          locked,
		`{"error":{"code":7,"message":"Account locked"}}`:             locked,
		`{"cause":[{"code":"AUTH-3010","message":"Account locked"}]}`: locked,
		`{"errors":["Account locked"]}`:                               locked,
		`[{"message":"Account locked"}]`:                              locked,
		"[AUTH-1] 账户已锁定":                                              "[AUTH-1] 账户已锁定",
		`{"title":"Locked","detail":"Call us"}`:                       "Locked: Call us",
		"Run `this`":                                                  "Run 'this'",

		"":                                     "",
		"Unauthorized":                         "",
		"HTTP/1.1 401 Authorization Required":  "",
		`{"title":"Forbidden","status":"403"}`: "",
		`{"session":"abc"}`:                    "",
		`{"session":"ab`:                       "",
	} {
		for status, mediaTypes := range map[int][]string{
			http.StatusUnauthorized: {"application/json", "text/plain", "text/html"},
			http.StatusForbidden:    {"application/json", "text/plain"},
		} {
			for _, media := range mediaTypes {
				response := &http.Response{StatusCode: status, Header: http.Header{"Content-Type": {media}}, Body: io.NopCloser(strings.NewReader(body))}

				if got := oracle.Read(response, login()).Detail; got != want {
					t.Errorf("%d in %s with %q has the detail %q, want %q", status, media, body, got, want)
				}
			}
		}
	}
}

func TestPasswordInAnotherCharacterSetIsNotShown(t *testing.T) {
	t.Parallel()
	const umlaut = "Grün-Kw9mLp3v"
	for _, test := range []struct {
		password, echo string
		shown          bool
	}{
		{password: umlaut, echo: "GrÃ¼n-Kw9mLp3v"},
		{password: umlaut, echo: "Gr\xfcn-Kw9mLp3v"},
		{password: umlaut, echo: `Gr\xc3\xbcn-Kw9mLp3v`},
		{password: umlaut, echo: `Gr\303\274n-Kw9mLp3v`},
		{password: umlaut, echo: "Gr%FCn-Kw9mLp3v"},
		{password: umlaut, echo: "Gr&Atilde;&frac14;n-Kw9mLp3v"},
		{password: umlaut, echo: "GR??N-KW9MLP3..."},
		{password: umlaut, echo: "Gru\u0308n-Kw9mLp3v"},
		{password: "€(u+r.o*-77", echo: "?(u+r.o*-77"},
		{password: "пароль-1", echo: "Ð¿Ð°Ñ\u0080Ð¾Ð»Ñ\u008c-1"},
		{password: "пароль-1", echo: "Ð¿Ð°Ñ€Ð¾Ð»ÑŒ-1"},

		{password: umlaut, echo: "the group Grün-Nord", shown: true},
		{password: "пароль-1", echo: "the code AUTH-1", shown: true},
	} {
		body := io.NopCloser(strings.NewReader("Login failed for " + test.echo))
		response := &http.Response{StatusCode: http.StatusUnauthorized, Body: body}

		got := oracle.Read(response, oracle.Login{Username: user, Password: secret.New(test.password)}).Detail

		if shown := got != oracle.Redacted; shown != test.shown {
			t.Errorf("the detail for %q is %q, want the text shown: %t", test.echo, got, test.shown)
		}
	}
}

package oracle_test

import (
	"io"
	"net/http"
	"strings"
	"testing"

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

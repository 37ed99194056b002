package backend

import (
	"errors"
	"fmt"
	"strings"
	"unicode"

	"vault-plugin-secrets-oracle-financials/internal/usererror"

	"github.com/hashicorp/vault/sdk/logical"
)

// beyondASCII says what may become of a user name or a password that was sent and holds more than ASCII; empty for any other.
// RFC 7617 leaves the encoding of both open: the engine sends UTF-8, and what Oracle or the next application takes it for is
// not known. An OAuth client's secret is none of them: its encoding is UTF-8 (RFC 6749, appendix B).
func beyondASCII(f fields) string {
	var odd []string
	for _, name := range []string{"username", "password", "standby_username", "standby_password"} {
		if strings.ContainsFunc(get(f, name, ""), func(char rune) bool { return char > unicode.MaxASCII }) {
			odd = append(odd, name)
		}
	}
	if len(odd) == 0 {
		return ""
	}
	return fmt.Sprintf("%s: the engine sends characters such as umlauts as UTF-8, but Basic authentication does not specify an encoding: "+
		"a server that expects another one refuses the login as if the password were wrong, so use only ASCII characters", strings.Join(odd, " and "))
}

// warnedBeyondASCII is the answer to a write with the warning, where there is one.
func warnedBeyondASCII(answer *logical.Response, f fields) *logical.Response {
	if warning := beyondASCII(f); answer != nil && warning != "" {
		answer.AddWarning(warning)
	}
	return answer
}

// refusedBeyondASCII adds the same to the refusal of a login, so that nobody looks for a wrong password only.
func refusedBeyondASCII(err error, f fields) error {
	var user *usererror.Error
	if warning := beyondASCII(f); warning != "" && errors.As(err, &user) && user.Code == usererror.LoginRefused {
		return &usererror.Error{Code: user.Code, Text: user.Text + "; " + warning}
	}
	return err
}

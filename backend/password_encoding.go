package backend

import (
	"errors"
	"fmt"
	"strings"
	"unicode"

	"vault-plugin-secrets-oracle-financials/internal/usererror"

	"github.com/hashicorp/vault/sdk/logical"
)

// nonASCIILoginWarning returns a warning if a user name or password in the request is not ASCII, or "" otherwise. RFC 7617 does not
// specify their encoding: the engine sends UTF-8, but Oracle or an application may assume another. OAuth client secrets need no
// warning, because they are always UTF-8 (RFC 6749, appendix B).
func nonASCIILoginWarning(f fields) string {
	var odd []string
	for _, name := range []string{"username", "password", "standby_username", "standby_password"} {
		if strings.ContainsFunc(get(f, name, ""), func(char rune) bool { return char > unicode.MaxASCII }) {
			odd = append(odd, name)
		}
	}

	if len(odd) == 0 {
		return ""
	}
	return fmt.Sprintf("%s: use only ASCII characters. The engine sends characters such as umlauts as UTF-8, but Basic authentication does not "+
		"specify an encoding. A server that expects another encoding rejects the login as if the password were wrong", strings.Join(odd, " and "))
}

func withNonASCIIWarning(answer *logical.Response, f fields) *logical.Response {
	if warning := nonASCIILoginWarning(f); answer != nil && warning != "" {
		answer.AddWarning(warning)
	}
	return answer
}

// withEncodingHint appends the warning about non-ASCII characters, if any, to a LoginRefused error. Oracle may have refused a correct
// password because it expected another encoding.
func withEncodingHint(err error, f fields) error {
	user, ok := errors.AsType[*usererror.Error](err)
	if warning := nonASCIILoginWarning(f); warning != "" && ok && user.Code == usererror.LoginRefused {
		hinted := *user
		hinted.Text += "; " + warning
		return &hinted
	}
	return err
}

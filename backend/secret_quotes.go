package backend

import (
	"errors"
	"regexp"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

// quotedSecretRegexp matches a secret in quotation marks, as cmd.exe's echo writes it or a document shows it. The engine sends such a
// secret as it is, because the marks may be part of it.
var quotedSecretRegexp = regexp.MustCompile(`^\s*["'“”„‘’].+["'“”‘’]\s*$`)

// quotedSecretAdvice returns the advice for a secret in quotation marks in the named field.
func quotedSecretAdvice(field string) string {
	return field + " begins and ends with quotation marks, which the engine takes as part of the value. If they come from a file or a shell, " +
		"send the value again without them"
}

// withQuotedSecretWarning adds a warning for each secret in quotation marks if the write skipped the login that would test the secret, because of
// dry_run=true or verify_connection=false.
func withQuotedSecretWarning(answer *logical.Response, f fields) *logical.Response {
	tested := get(f, "verify_connection", true) && !get(f, "dry_run", false)
	for _, field := range secretFields {
		if answer != nil && !tested && quotedSecretRegexp.MatchString(get(f, field, "")) {
			answer.AddWarning(quotedSecretAdvice(field))
		}
	}
	return answer
}

// withQuotedSecretAdvice appends the advice about quotation marks to the error about a secret that Oracle has refused.
func withQuotedSecretAdvice(err error, f fields) error {
	refusal, ok := errors.AsType[*usererror.Error](err)
	if !ok {
		return err
	}

	for _, field := range secretFields {
		refused := refusal.Code == usererror.LoginRefused || (refusal.Code == usererror.TokenDenied && field == "client_secret")
		if refused && quotedSecretRegexp.MatchString(get(f, field, "")) {
			hinted := *refusal
			hinted.Text += "; " + quotedSecretAdvice(field)
			return &hinted
		}
	}
	return err
}

package wording_test

import (
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/oracle"
)

func TestQuoteForbiddenQuotesEachExplanationOnce(t *testing.T) {
	t.Parallel()
	forbidden := func(resource, words string) oracle.Finding {
		return oracle.Finding{Result: oracle.NoPrivilege, Probe: "latest/" + resource + "?limit=1", Detail: words}
	}

	got := wording.QuoteForbidden([]oracle.Finding{
		forbidden("cashBanks", ""),
		forbidden("invoices", "No access to 'invoices' (request 7f3a-ab)"),
		forbidden("ledgersLOV", "No access to 'ledgersLOV' (request cafe-91)"),
		forbidden("projects", "Account is locked"),
	})

	if strings.Count(got, "No access") != 1 || !strings.Contains(got, "Account is locked") {
		t.Errorf("got %q, want each of two explanations once", got)
	}
}

func TestQuotedInReturnsOnlyOraclesWords(t *testing.T) {
	t.Parallel()
	for words, want := range map[string]string{
		"Account is locked.":     "Account is locked",
		`User "A" is locked. Go`: "User 'A' is locked. Go",
		oracle.Redacted:          "",
		"":                       "",
	} {
		message := wording.Paragraph(`The title is "Sign In".`, wording.Quote(words), `Run "this".`)

		if got := wording.ExtractOracleQuote(message); got != want {
			t.Errorf("QuotedOracleText(%q) = %q, want %q", message, got, want)
		}
	}
}

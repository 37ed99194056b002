package account

import (
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// This file quotes the words with which Oracle has explained a 401 or 403. No decision reads them, because a text such as "2 attempts
// remain until the account is locked" cannot be classified safely.

// Quote returns the sentence that quotes Oracle's explanation, or "" if there is none.
func Quote(explanation string) string {
	switch explanation {
	case "":
		return ""
	case oracle.Redacted:
		return "Oracle's explanation is not shown, because it repeats a credential."
	}
	return `Oracle says: "` + strings.TrimSuffix(strings.ReplaceAll(explanation, `"`, "'"), ".") + `".`
}

// QuoteForbidden is like Quote, for the explanations of the modules that return 403.
func QuoteForbidden(findings []oracle.Finding) string {
	var quotes []string
	for _, f := range findings {
		if quote := Quote(f.Detail); f.Result == oracle.NoPrivilege && !slices.Contains(quotes, quote) {
			quotes = append(quotes, quote)
		}
	}
	return Paragraph(quotes...)
}

// Paragraph joins the sentences that are not empty.
func Paragraph(texts ...string) string { return strings.Join(sentences(texts), " ") }

// Explanation returns Oracle's words for the last rejection of the stored password, or "" if it gave none.
func (s Snapshot) Explanation() string { return s.Ledger.Explanation(s.refusesStored) }

// quote returns the sentence that quotes why Oracle rejects the credential of the verdict, or "".
func (t messageInput) quote() string {
	switch {
	case t.verdict.Reason == ReasonUnverified || t.verdict.Reason == ReasonUnresolved: // the password need not be the stored one
		begun := t.Integration.Rotation.Begun
		return Quote(t.rotating().Ledger.Explanation(func(c lockout.Charge) bool { return !c.Token && !c.Time.Before(begun) }))
	case t.record.Login != LoginRefused:
		return ""
	case t.verdict.byToken:
		return Quote(t.record.TokenExplanation)
	}
	return Quote(t.Explanation())
}

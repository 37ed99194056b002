package wording

import (
	"slices"
	"strings"
	"unicode"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// This file quotes the words with which Oracle has explained a 401 or 403. No decision reads them, because a text such as "2 attempts
// remain until the account is locked" cannot be classified safely.

// quotePrefix precedes Oracle's explanation in a message. The explanation ends at the next quotation mark.
const quotePrefix = `Oracle says: "`

// Quote returns the sentence that quotes Oracle's explanation, or "" if there is none.
func Quote(explanation string) string {
	switch explanation {
	case "":
		return ""
	case oracle.Redacted:
		return "Oracle's explanation is not shown, because it repeats a credential."
	}
	return quotePrefix + strings.TrimSuffix(strings.ReplaceAll(explanation, `"`, "'"), ".") + `".`
}

// ExtractOracleQuote returns the words of the first Quote in a message, or "" if it has none.
func ExtractOracleQuote(message string) string {
	_, rest, _ := strings.Cut(message, quotePrefix)
	words, _, _ := strings.Cut(rest, `"`)
	return words
}

// SameExplanation reports whether two explanations are equal apart from case and from words that vary between requests. Those are the words
// that contain one of the names, or a digit, as a request ID does.
func SameExplanation(a, b string, names ...string) bool {
	varies := func(word string) bool {
		inWord := func(name string) bool { return name != "" && strings.Contains(word, strings.ToLower(name)) }
		return strings.ContainsFunc(word, unicode.IsDigit) || slices.ContainsFunc(names, inWord)
	}
	fixedWords := func(text string) []string { return slices.DeleteFunc(strings.Fields(strings.ToLower(text)), varies) }

	return slices.Equal(fixedWords(a), fixedWords(b))
}

// QuoteForbidden returns sentences that quote Oracle's explanations for the modules that return 403. It quotes each explanation once.
func QuoteForbidden(findings []oracle.Finding) string {
	var quoted []oracle.Finding
	var quotes []string
	for _, f := range findings {
		same := func(earlier oracle.Finding) bool {
			return SameExplanation(f.Detail, earlier.Detail, oracle.ResourceName(f.Probe), oracle.ResourceName(earlier.Probe))
		}
		if f.Result == oracle.NoPrivilege && f.Detail != "" && !slices.ContainsFunc(quoted, same) {
			quoted = append(quoted, f)
			quotes = append(quotes, Quote(f.Detail))
		}
	}
	return Paragraph(quotes...)
}

// Paragraph joins the sentences that are not empty.
func Paragraph(texts ...string) string { return strings.Join(nonEmptyTexts(texts), " ") }

// oracleRefusalQuote returns the sentence that quotes why Oracle rejects the credential of the verdict, or "".
func (t messageInput) oracleRefusalQuote() string {
	switch {
	case t.verdict.Reason == account.ReasonUnverified || t.verdict.Reason == account.ReasonUnresolved:
		// During a rotation, Oracle may have refused the new password instead of the stored one, so quote any refusal since the rotation
		// began.
		begun := t.Integration.Rotation.BeganAt
		return Quote(t.AccountToRotate().Ledger.LastRefusalExplanation(func(c lockout.Charge) bool { return !c.Token && !c.Time.Before(begun) }))
	case t.record.LastLoginResult != account.LoginRefused:
		return ""
	case t.verdict.AboutTokens():
		return Quote(t.record.PodTokenRefusalText)
	}
	return Quote(t.OracleRefusalText())
}

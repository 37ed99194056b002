package patch

import (
	"regexp"
	"slices"
	"strings"
)

// ExpiryScope starts the OAuth scope that requests a token lifetime in seconds. A space must separate it from the Fusion scope.
const ExpiryScope = "urn:opc:resource:expiry="

var (
	expiryScopes = regexp.MustCompile(ExpiryScope + `\d*`)
	// fusionAudience matches the start of one of Fusion's scopes, which is the audience of its application.
	fusionAudience = regexp.MustCompile(`^(urn:opc:resource:(fa|faaas|fusion):|https://)`)
	// standardOIDCScopes lists the OpenID Connect scopes that setup guides add to Fusion's scope.
	standardOIDCScopes = []string{"offline_access", "openid"}
)

// parseScope removes the white space that copying from Oracle's console adds to an OAuth scope, and keeps one space between two scopes (RFC
// 6749, 3.3). Every write parses the stored scope again, so parseScope must return unchanged any scope that this or an earlier build has
// stored.
func parseScope(text string) string {
	var scopes []string
	words := strings.Fields(text)
	for i, word := range words {
		if last := len(scopes) - 1; last >= 0 && !isCompleteScope(scopes[last]) && !startsNewOAuthScope(words[i:]) {
			scopes[last] += word
		} else {
			scopes = append(scopes, word)
		}
	}

	// Separate the expiry scope from its neighbours by a space, even if the text had none.
	return strings.Join(strings.Fields(expiryScopes.ReplaceAllString(strings.Join(scopes, " "), " $0 ")), " ")
}

// isCompleteScope reports whether text is a complete scope, so that no further word belongs to it.
func isCompleteScope(text string) bool {
	return strings.HasSuffix(text, "consumer::all") || slices.Contains(standardOIDCScopes, text)
}

// startsNewOAuthScope reports whether the first of the words begins another scope.
func startsNewOAuthScope(words []string) bool {
	return slices.Contains(standardOIDCScopes, words[0]) || fusionAudience.MatchString(strings.Join(words, ""))
}

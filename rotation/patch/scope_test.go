package patch

import (
	"math/rand/v2"
	"strings"
	"testing"
)

const (
	audience    = "urn:opc:resource:faaas:fa:ABCD-TEST"
	allOfFusion = "urn:opc:resource:consumer::all"
	fusionScope = audience + allOfFusion
	bossScope   = "urn:opc:resource:fusion:abcd-test:boss/"
	lifetime    = ExpiryScope + "900"
)

func TestParseScopeKeepsSpaceOnlyBetweenScopes(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ text, want string }{
		{" " + fusionScope + "\r\n", fusionScope},
		{audience + " " + allOfFusion, fusionScope},
		{fusionScope[:30] + "\r\n  " + fusionScope[30:], fusionScope},
		{"https://pod.example:443 /", "https://pod.example:443/"},
		{"urn:opc:resource:faaas:fa:openid " + allOfFusion, "urn:opc:resource:faaas:fa:openid" + allOfFusion},
		{fusionScope + lifetime, fusionScope + " " + lifetime},
		{lifetime + "\t" + fusionScope, lifetime + " " + fusionScope},
		{audience + " " + allOfFusion + "\u00a0 offline_access", fusionScope + " offline_access"},
		{fusionScope + " offline_\naccess", fusionScope + " offline_access"},
		{"openid\n" + fusionScope + " offline_access " + lifetime, "openid " + fusionScope + " offline_access " + lifetime},
		{"https://pod.example:443/ offline_access", "https://pod.example:443/ offline_access"},
		{fusionScope + " " + bossScope, fusionScope + " " + bossScope},
		{bossScope + " " + fusionScope[:10] + "\n" + fusionScope[10:], bossScope + " " + fusionScope},
		{bossScope + " https://pod.example:443 /", bossScope + " https://pod.example:443/"},
	} {
		if got := parseScope(tt.text); got != tt.want {
			t.Errorf("parseScope(%q) = %q, want %q", tt.text, got, tt.want)
		}
	}
}

func TestParseScopeChangesNoStoredScope(t *testing.T) {
	t.Parallel()
	// Earlier releases kept a space only around the lifetime.
	parseAsBefore := func(text string) string {
		joined := strings.Join(strings.Fields(text), "")
		return strings.Join(strings.Fields(expiryScopes.ReplaceAllString(joined, " $0 ")), " ")
	}
	parts := []string{
		audience, allOfFusion, bossScope, lifetime, ExpiryScope, "urn:opc:resource:", "fa:", "consumer::all", "https://", "openid", "open", "id",
		"offline_access", "5", "/", " ", " ", " ", " ", "\n",
	}

	random := rand.New(rand.NewPCG(1, 2))
	for range 20_000 {
		var text strings.Builder
		for range 1 + random.IntN(10) {
			text.WriteString(parts[random.IntN(len(parts))])
		}

		for _, stored := range []string{parseAsBefore(text.String()), parseScope(text.String())} {
			if got := parseScope(stored); got != stored {
				t.Fatalf("%q was stored as %q, which a patch changes to %q", text.String(), stored, got)
			}
		}
	}
}

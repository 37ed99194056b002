package receiver_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

func TestOwnerAndDescriptionArriveAsText(t *testing.T) {
	t.Parallel()
	for _, kind := range httpTypes() {
		to, fake := withFake(t, kind)
		m := group(2)
		m.IntegrationInfo = receiver.IntegrationInfo{Owner: "*Ann*\r\nX-Evil: 1", Description: "_Journals_ @here <!channel>"}
		m.GroupMembers[1].Owner = "~Bob~"
		if err := to.Send(t.Context(), m); err != nil {
			t.Fatal(kind, err, fake.Problems())
		}

		got := fake.Delivered()[0]
		for _, want := range []string{"*Ann* X-Evil: 1", "_Journals_ @here", "~Bob~", m.Text} {
			if !strings.Contains(string(got.Body), want) {
				t.Errorf("%s lacks %q: %s", kind, want, got.Body)
			}
		}
		if regexp.MustCompile(`"mrkdwn","text":"[^"]*(Ann|Journals|Bob)`).Match(got.Body) || strings.Contains(fmt.Sprint(got.Header), "Evil") {
			t.Errorf("%s interprets a user's text: %v %s", kind, got.Header, got.Body)
		}
	}
}

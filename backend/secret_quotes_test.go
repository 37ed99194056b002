package backend_test

import (
	"strings"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

const quotationMarks = "quotation marks"

func TestRefusalNamesQuotationMarks(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.AddOAuthClient(mounttest.OAuthID, mounttest.OAuthSecret)

		for _, marks := range []string{`"%s"`, "\"%s\" \r\n", "'%s'", "“%s”"} {
			sent := m.OAuthFields(map[string]any{"client_secret": strings.Replace(marks, "%s", mounttest.OAuthSecret, 1)})
			m.RefusedAs(usererror.TokenDenied, logical.CreateOperation, "integrations/ap", sent, quotationMarks)
		}
		directory := m.DomainFields(nil)
		directory["client_secret"] = `"` + directory["client_secret"].(string) + `"`
		m.RefusedAs(usererror.LoginRefused, logical.CreateOperation, "directories/idm", directory, quotationMarks)
		m.RefusedAs(usererror.LoginRefused, logical.PatchOperation, "integrations/gl", map[string]any{"password": `"Quoted-1"`}, quotationMarks)

		sent := m.OAuthFields(map[string]any{"client_secret": `wrong"`})
		if text := m.RefusedAs(usererror.TokenDenied, logical.CreateOperation, "integrations/ap", sent); strings.Contains(text, quotationMarks) {
			t.Errorf("got %q, want no hint for a secret that is not quoted", text)
		}
	})
}

func TestSecretInQuotationMarksIsStored(t *testing.T) {
	t.Parallel()
	const secret = `"idcscs-really"`
	for _, verify := range []bool{true, false} {
		mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
			m.AddOAuthClient(mounttest.OAuthID, secret)

			warnings := m.Put("integrations/ap", m.OAuthFields(map[string]any{"client_secret": secret, "verify_connection": verify})).Warnings

			if got := m.Read("creds/ap")["client_secret"]; got != secret {
				t.Errorf("got the secret %s, want %s", got, secret)
			}
			if warns := strings.Contains(strings.Join(warnings, "\n"), quotationMarks); warns == verify {
				t.Errorf("verify_connection=%t: got %q, want a warning about the marks only for an untested secret", verify, warnings)
			}
		})
	}
}

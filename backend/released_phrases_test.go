package backend_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

const skipLogin = `To store it anyway, send verify_connection=false\.`

// releasedPhrases lists the wording that the agent, the proxy and package client match, because warnings have no code, and Vault passes
// none with a 403. Those programs must work with the engine's next version, so the patterns repeat theirs, and use no constant of the
// engine. Each case begins with a working integration gl.
var releasedPhrases = map[string]struct {
	pattern string
	text    func(m *mounttest.Mount) string
}{
	"client falls back from token/ to creds/": {"has no access tokens", func(m *mounttest.Mount) string {
		return said(m, logical.ReadOperation, "token/gl", nil)
	}},
	"client falls back from creds/ to token/": {"has no password", func(m *mounttest.Mount) string {
		m.AddSigner(nil)
		m.Patch("integrations/gl", map[string]any{"signer": "fin", "password": nil, "replace_user": true})
		return said(m, logical.ReadOperation, "creds/gl", nil)
	}},
	"a proxy tells a disabled integration from Vault's denial": {"disabled=false", func(m *mounttest.Mount) string {
		patchGL(m, "disabled", "true")
		return said(m, logical.ReadOperation, "creds/gl", nil)
	}},
	"import replaces the hint after an outage": {skipLogin, func(m *mounttest.Mount) string {
		inject(m, mounttest.Unavailable)
		return patchGL(m, "password", "Other-Horse-1")
	}},
	"import replaces the hint after a lost response": {skipLogin, func(m *mounttest.Mount) string {
		inject(m, oraclesim.Fault{Kind: oraclesim.FaultReset})
		return patchGL(m, "password", "Other-Horse-1")
	}},
	"import replaces the hint for a token": {skipLogin, func(m *mounttest.Mount) string {
		m.AddSigner(nil)
		inject(m, mounttest.Unavailable)
		return patchGL(m, "signer", "fin")
	}},
	"the agent removes the hint for the vault command": {
		"; if you meant a file, put @ before its name, as in password=@FILE$",
		func(m *mounttest.Mount) string { return patchGL(m, "password", "password.txt") },
	},
	"the page omits the offer to turn rotation on": {"auto_rotate=true", func(m *mounttest.Mount) string {
		addDomain(m)
		patchGL(m, "auto_rotate", "false")
		m.Put("policies/default", map[string]any{"rotation_period": "30d"})
		return fmt.Sprint(m.Read("status/gl")["warnings"])
	}},
	"the agent omits the repair without it": {`^\[Without the agent: `, func(m *mounttest.Mount) string {
		rejectStoredPassword(m)
		return fmt.Sprint(m.Read("status/gl")["warnings"])
	}},
}

func TestReleasedPhrasesStay(t *testing.T) {
	t.Parallel()
	for name, tt := range releasedPhrases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				mounttest.StartClock()
				m := mounttest.NewMount(t)
				m.Write()

				if got := tt.text(m); !regexp.MustCompile(tt.pattern).MatchString(got) {
					t.Errorf("got %q, want a match for %q", got, tt.pattern)
				}
			})
		})
	}
}

// said sends a request, and returns its error or else its warnings, one on each line.
func said(m *mounttest.Mount, operation logical.Operation, path string, data map[string]any) string {
	m.T.Helper()
	response, err := m.Do(operation, path, data)
	switch {
	case err != nil:
		return err.Error()
	case response == nil:
		return ""
	case response.IsError():
		return response.Error().Error()
	}
	return strings.Join(response.Warnings, "\n")
}

func patchGL(m *mounttest.Mount, field, value string) string {
	return said(m, logical.PatchOperation, "integrations/gl", map[string]any{field: value})
}

func inject(m *mounttest.Mount, fault oraclesim.Fault) {
	mounttest.Must(m.T, m.Sim.Pod().Inject(fault))
}

func rejectStoredPassword(m *mounttest.Mount) {
	m.ChangePassword("Changed-Horse-2")
	m.Check()
}

func addDomain(m *mounttest.Mount) {
	m.Put("directories/domain", m.DomainFields(nil))
	m.Patch("integrations/gl", map[string]any{"directory": "domain"})
}

package tokens_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	log "github.com/hashicorp/go-hclog"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// wantNoSecret asserts that text contains no private key, assertion or token, and none of secrets. All JWTs begin with the same
// characters, and so do all 2048-bit keys in PKCS #8.
func wantNoSecret(m *mounttest.Mount, where, text string, secrets ...string) {
	m.T.Helper()
	for _, secret := range append(secrets, "eyJhbGciOi", "MIIEv", "PRIVATE KEY") {
		if secret != "" && strings.Contains(text, secret) {
			m.T.Errorf("%s holds a secret: %.200s", where, text)
		}
	}
}

// Only token/ may show a token. No key, assertion or token may appear in other responses, errors, logs or events, or in storage
// outside the signer's seal-wrapped entry.
func TestKeysAndTokensDoNotLeak(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTokenMount(t, oraclesim.Switches{})
	logged, bus := &bytes.Buffer{}, &mounttest.Bus{}
	m.Log, m.Bus = log.NewLeveledWriter(logged, nil), bus
	m.Restart()

	shown := func(operation logical.Operation, path string, data map[string]any) {
		t.Helper()
		answer, err := m.Do(operation, path, data)
		text, _ := json.Marshal(answer)
		wantNoSecret(m, fmt.Sprint(operation, " ", path), fmt.Sprintf("%s %v", text, err))
	}

	reads := func() {
		t.Helper()
		paths := []string{
			"signers/fin", "signers/fin/certificate", "integrations/gl", "status/gl", "history/gl", "report", "creds/gl",
			"info", "config",
		}
		for _, path := range paths {
			shown(logical.ReadOperation, path, nil)
		}
	}

	shown(logical.PatchOperation, "integrations/gl", map[string]any{"signer": "fin"})
	token := m.Read("token/gl")["token"].(string)
	reads()
	shown(logical.UpdateOperation, "signers/fin/rotate", nil)
	shown(logical.UpdateOperation, "signers/fin/check", nil)
	shown(logical.UpdateOperation, "check/gl", nil)

	for _, fault := range []oraclesim.Fault{
		{Kind: oraclesim.FaultStatus, Status: 500, Body: oraclesim.BodyHTML, Domain: true},
		{Kind: oraclesim.FaultReset, Domain: true},
		{Kind: oraclesim.FaultTruncated, Domain: true},
		{Kind: oraclesim.FaultStatus, Status: 500},
		{Kind: oraclesim.FaultRedirect, Location: "https://elsewhere.example", Domain: true},
	} {
		mounttest.Must(t, m.Sim.Pod().Inject(fault))
		m.Restart()
		shown(logical.UpdateOperation, "signers/fin/check", nil)
		shown(logical.UpdateOperation, "check/gl", nil)
		if fault.Domain {
			m.Refused(502, logical.ReadOperation, "token/gl", nil)
		}

		reads()
		m.Sim.Pod().ClearFaults()
	}

	mounttest.Must(t, m.Sim.Pod().Domain.SetApplicationActive(mounttest.Application, false))
	m.Restart()
	shown(logical.ReadOperation, "token/gl", nil)
	shown(logical.PatchOperation, "integrations/gl", map[string]any{"password": nil, "replace_user": true})
	reads()
	wantNoSecret(m, "the log", logged.String(), token)
	if logged.Len() == 0 {
		t.Error("nothing was logged")
	}
	for _, event := range bus.Take() {
		wantNoSecret(m, "an event", event.Text, token)
	}

	wrapped := m.Backend.SpecialPaths().SealWrapStorage
	found := 0
	for key, text := range m.Stored() {
		wantNoSecret(m, key, strings.ReplaceAll(text, "MIIEv", ""), token)
		if strings.Contains(text, "MIIEv") {
			found++
			if !slices.ContainsFunc(wrapped, func(prefix string) bool { return strings.HasPrefix(key, prefix) }) {
				t.Errorf("%s holds a key and is not wrapped", key)
			}
		}
	}

	if found != 1 {
		t.Errorf("%d entries hold a key", found)
	}
}

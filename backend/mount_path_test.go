package backend_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestCommandsNameTheRequestsMount(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	m.Config.System.(*logical.StaticSystemView).PluginEnvironment = &logical.PluginEnvironment{} // the mount's help needs it
	m.Put("signers/fin", m.SignerFields(nil))

	for _, req := range []*logical.Request{
		{Operation: logical.CreateOperation, Path: "integrations/gl", Data: m.Fields()}, // a warning
		{Operation: logical.ReadOperation, Path: "creds/none"},                          // an error with the status 404
		{Operation: logical.UpdateOperation, Path: "retire/gl"},                         // an error with the status 400
		{Operation: logical.ReadOperation, Path: "signers/fin/certificate"},
		{Operation: logical.HelpOperation, Path: "status/gl"},
		{Operation: logical.HelpOperation, Path: ""},
	} {
		req.Storage, req.MountPoint = m.Storage, "erp/test/"
		answer, err := m.Backend.HandleRequest(t.Context(), req)
		text := fmt.Sprint(err)
		if answer != nil {
			delete(answer.Data, "openapi")
			text = fmt.Sprint(answer.Data, answer.Warnings)
		}

		if !strings.Contains(text, " erp/test/") || strings.Contains(text, "MOUNT") || strings.Contains(text, "oracle-financials/") {
			t.Errorf("%s %s: %s", req.Operation, req.Path, text)
		}
	}
}

func TestTextOfUsersKeepsItsMount(t *testing.T) {
	t.Parallel()
	const text = "vault read MOUNT/creds/gl"
	m := mounttest.NewMount(t)
	m.Write(map[string]any{"description": text})
	for _, path := range []string{"integrations/gl", "status/gl"} {
		if got := m.Read(path)["description"]; got != text {
			t.Errorf("%s has the description %q", path, got)
		}
	}
}

//go:build e2e

package engine_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

// Operators remove a password that has no readers, so the active node must also list readers that use only a standby.
func TestReadersAtStandbyAreListed(t *testing.T) {
	t.Parallel()
	if !strings.HasPrefix(shell{t: t, dir: programs(t, "vault")}.run("./vault version"), "OpenBao") {
		t.Skip("standbys of Vault's Community Edition forward every read: set VAULT_BIN to OpenBao")
	}
	cluster := e2etest.OwnCluster(t)
	nodes := cluster.Nodes()
	m, _, password := e2etest.NewVerifiedMount(t, nodes[0])
	e2etest.MustDo(t, m.Client.Sys().PutPolicyWithContext(t.Context(), "reader", m.ShippedPolicy(e2etest.ApplicationPolicy)))

	for _, reader := range []struct {
		name, path, field string
		node              int
	}{
		{"billing", "creds/gl", "password", 1},
		{"payroll", "creds/gl", "password", 1},
		{"reports", "connector/gl", "oracle-financials-password", 2},
	} {
		token, err := m.Client.Auth().Token().CreateWithContext(t.Context(), &api.TokenCreateRequest{DisplayName: reader.name, Policies: []string{"reader"}})
		e2etest.MustDo(t, err)

		_, err = cluster.AwaitHealthy(t.Context())
		e2etest.MustDo(t, err)
		standby := m.On(nodes[reader.node])
		e2etest.Await(t, "the mount on the standby", func() bool {
			got, _ := standby.Try(t.Context(), "read", "integrations/gl", func(ctx context.Context, c *api.Logical, path string) error {
				_, err := c.ReadWithContext(ctx, path)
				return err
			})
			return got.Status == http.StatusOK
		})

		for range 3 {
			standby.WithToken(token.Auth.ClientToken).Read(reader.path).Want(http.StatusOK).Has(e2etest.Fields{reader.field: password})
		}

		usage := fmt.Sprint(m.Read("status/gl").Want(http.StatusOK).Data["usage"])
		t.Log(usage)
		if !strings.Contains(usage, reader.name) {
			t.Errorf("usage does not list %s, which read %s at a standby", reader.name, reader.path)
		}
	}
}

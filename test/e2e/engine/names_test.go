//go:build e2e

package engine_test

import (
	"net/http"
	"testing"

	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

func TestUnknownNamesAre404OnEveryOperation(t *testing.T) {
	t.Parallel()
	m := e2etest.NewMount(t, e2etest.SharedVault(t), "")
	for _, path := range []string{"integrations", "creds", "connector", "status", "policies"} {
		m.Read(path + "/absent").Want(http.StatusNotFound).HasMessage("absent")
	}
	m.Write("check/absent", nil).Want(http.StatusNotFound).HasMessage("absent")
	m.Patch("integrations/absent", e2etest.Fields{"timeout": 5}).Want(http.StatusNotFound).HasMessage("absent")
	m.Patch("policies/absent", e2etest.Fields{"failure_threshold": 5}).Want(http.StatusNotFound).HasMessage("absent")
}

func TestDeleteOfUnknownNameIs204(t *testing.T) {
	t.Parallel()
	m := e2etest.NewMount(t, e2etest.SharedVault(t), "")
	for _, path := range []string{"integrations/absent", "policies/absent", "policies/default"} {
		m.Delete(path).Want(http.StatusNoContent)
	}
	m.Delete("config").Want(http.StatusOK).HasMessage("allowed_hosts is kept")
}

func TestEmptyListsAre404(t *testing.T) {
	t.Parallel()
	m := e2etest.NewMount(t, e2etest.SharedVault(t), "")
	for _, path := range []string{"integrations", "creds", "status"} {
		m.List(path).Want(http.StatusNotFound)
	}
}

func TestInvalidNamesAreRefused(t *testing.T) {
	t.Parallel()
	m := e2etest.NewMount(t, e2etest.SharedVault(t), "")
	for _, name := range []string{"a b", "a/b", "-a", ".a", "a$", "ä", "a..b", "a.."} {
		m.Write("integrations/"+name, e2etest.Fields{"username": e2etest.User}).Want(http.StatusBadRequest).HasMessage("names are letters")
		m.Read("creds/" + name).Want(http.StatusBadRequest).HasMessage("names are letters")
	}
	m.Read("absent").Want(http.StatusNotFound)
}

package store_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// Vault runs an existence check before a write. If that fails, Vault answers 400 with the reason, or 500 without one. So the write
// itself must report the failure.
func TestWriteToUnreadableMountReportsCause(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.WrapStorage(mounttest.On(mounttest.Get, "config", mounttest.Fail))

	reason := m.Refused(500, logical.ReadOperation, "status/gl", nil)
	if !strings.Contains(reason, "read config from storage") || !strings.Contains(reason, "send the request again") {
		t.Errorf("a read says %q", reason)
	}
	for _, path := range []string{"integrations/gl", "policies/p", "directories/d", "signers/s"} {
		if said := m.Refused(500, logical.UpdateOperation, path, nil); said != reason {
			t.Errorf("%s: a write says %q, and a read %q", path, said, reason)
		}
	}

	_, _, err := m.Backend.HandleExistenceCheck(t.Context(),
		&logical.Request{Operation: logical.CreateOperation, Path: "nothing/here"})
	if !errors.Is(err, logical.ErrUnsupportedPath) {
		t.Errorf("for an unknown path it says %v", err)
	}
}

// A caller who may only update must not create an entry, even if storage recovers between the existence check and the write.
func TestUpdateCreatesNothing(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	_, err := m.Backend.HandleRequest(t.Context(), &logical.Request{
		Operation: logical.UpdateOperation, Path: "policies/p",
		Data: map[string]any{"rotation_period": "30d"}, Storage: m.Storage,
	})
	var coded logical.HTTPCodedError
	if !errors.As(err, &coded) || coded.Code() != 503 {
		t.Errorf("got %v", err)
	}
	m.Refused(404, logical.ReadOperation, "policies/p", nil)
}

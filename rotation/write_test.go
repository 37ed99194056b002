package rotation_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestLengthsCountCharacters(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	m.Write()
	m.Put("directories/idm", m.FusionFields(nil))

	integration := fields{"paused_until": mounttest.FormatTime(time.Now().Add(time.Hour)), "password": mounttest.Password}
	for _, c := range []struct {
		path, field string
		limit       int
		others      fields
	}{
		{"integrations/gl", "pause_reason", 200, integration},
		{"integrations/gl", "username", 256, integration},
		{"directories/idm", "allowed_usernames", 256, nil},
		{"directories/idm", "username", 256, fields{"password": mounttest.Password}},
	} {
		request := mounttest.Merge(fields{c.field: strings.Repeat("停", c.limit), "verify_connection": false, "replace_user": true}, c.others)
		m.Patch(c.path, request)
		request[c.field] = strings.Repeat("停", c.limit+1)
		m.RefusedAs(usererror.Invalid, patch, c.path, request, c.field)
	}
}

func TestDeleteDuringWriteLeavesNoMissingReference(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ path, key, field, name, target string }{
		{"signers/fin", "signer/fin", "directory", "idm", "directories/idm"},
		{"directories/idm", "directory/idm", "policy", "p", "policies/p"},
		{"integrations/gl", "integration/gl", "directory", "idm", "directories/idm"},
	} {
		m := mounttest.NewDomainMount(t, oraclesim.Switches{})
		storage := m.WrapStorage(nil)
		m.Write()
		m.Put("policies/p", nil)
		m.Put("directories/idm", m.DomainFields(nil))
		m.Put("signers/fin", m.SignerFields(nil))

		deleted := make(chan int, 1)
		storage.SetHook(mounttest.On(mounttest.Put, c.key, func(op *mounttest.Op) error {
			storage.SetHook(nil)
			go func() {
				status, _ := m.StatusOf(remove, c.target, nil)
				deleted <- status
			}()
			time.Sleep(200 * time.Millisecond) // enough for a deletion that does not wait for the write
			return op.Do()
		}))
		m.Patch(c.path, fields{c.field: c.name})
		if status := <-deleted; status != http.StatusBadRequest {
			t.Errorf("deleting %s while %s began to use it: status %d, want 400", c.target, c.path, status)
		}
	}
}

package rotation_test

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestDirectoryReadOmitsSecret(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	for kind, fields := range m.DirectoryKinds() {
		answer := m.Put("directories/"+kind, fields)
		undated := map[string]int{"fusion": 1}[kind] // only that type has a password, whose age is assumed
		if answer.Data["state"] != "ok" || len(answer.Warnings) != undated {
			t.Errorf("%s: the write answered %v %v", kind, answer.Data, answer.Warnings)
		}

		got := maps.Clone(m.Read("directories/" + kind))
		if got["last_success_time"] == nil || got["message"] != "The directory works." {
			t.Errorf("%s: read %v", kind, got)
		}

		delete(got, "last_success_time")
		delete(got, "message")

		for _, field := range []string{"password_set_time", "password_expiry_time"} {
			if (got[field] != nil) != (kind == "fusion") {
				t.Errorf("%s: %s is %v", kind, field, got[field])
			}
			delete(got, field)
		}
		for _, field := range []string{"client_secret_set_time", "audit_users"} {
			if (got[field] != nil) != (kind == "identity_domain") {
				t.Errorf("%s: %s is %v", kind, field, got[field])
			}
			delete(got, field)
		}

		want := map[string]any{
			"type": kind, "url": m.Sim.URL(), "username": mounttest.AdminUser, "allowed_usernames": []string{"API_*"},
			"ca_cert": strings.TrimSpace(string(m.Sim.CACertPEM())), "timeout": int64(30), "secret_set": true, "state": "ok", "rotation_phase": "idle",
			"severity": "ok", "reason": "logged_in",
		}

		if kind == "identity_domain" {
			want["url"] = m.Sim.DomainURL()
			want["client_id"] = mounttest.ClientID
			want["allowed_server_hosts"] = []string{"localhost"}
			want["own_pods"] = []string{}
			delete(want, "username")
		}

		if !cmp.Equal(got, want) {
			t.Errorf("%s: read\n%s", kind, cmp.Diff(want, got))
		}
	}

	if keys := m.List("directories/")["keys"]; fmt.Sprint(keys) != "[fusion identity_domain]" {
		t.Errorf("listed %v", keys)
	}

	for _, answer := range []any{
		m.Read("directories/fusion"), m.Read("directories/identity_domain"), m.Read("report"), m.List("directories/"),
	} {
		if text := fmt.Sprint(answer); strings.Contains(text, mounttest.AdminSecret) || strings.Contains(text, mounttest.ClientKey) {
			t.Errorf("a secret is shown: %s", text)
		}
	}
}

func TestDirectoryCanBeWrittenBack(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	for kind, fields := range m.DirectoryKinds() {
		path := "directories/" + kind
		m.Put(path, mounttest.Merge(fields, map[string]any{"timeout": "7s", "allowed_usernames": []any{"API_*", "INT_1"}}))
		m.Sim.Pod().ResetLogs()
		before := m.Read(path)
		for _, operation := range []logical.Operation{logical.UpdateOperation, logical.PatchOperation} {
			m.Ok(operation, path, mounttest.AsJSON(t, before))
			m.Ok(operation, path, mounttest.Merge(mounttest.AsJSON(t, before), map[string]any{"warnings": []any{"from an earlier read"}}))
		}

		if after := m.Read(path); !cmp.Equal(before, after) {
			t.Errorf("%s: written back it changed:\n%s", kind, cmp.Diff(before, after))
		}
		if requests := m.Sim.Pod().Requests(); len(requests) != 0 {
			t.Errorf("%s: it asked Oracle: %v", kind, requests)
		}
	}
}

func TestDirectoryWriteKeepsOmittedFields(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	m.Put("directories/d", m.DomainFields(nil))
	for _, operation := range []logical.Operation{logical.UpdateOperation, logical.PatchOperation} {
		m.Ok(operation, "directories/d", map[string]any{"timeout": 9})
		m.Ok(operation, "directories/d", map[string]any{"allowed_usernames": "INT_*, API_*"})
	}

	got := m.Read("directories/d")
	mounttest.AssertExactFields(t, got, map[string]any{"timeout": int64(9), "state": "ok"})
	mounttest.AssertFields(t, "after the writes", got, map[string]any{
		"allowed_usernames":    []string{"INT_*", "API_*"},
		"allowed_server_hosts": []string{"localhost"},
	})

	m.Patch("directories/d", map[string]any{"timeout": nil, "verify_connection": nil})
	if got := m.Read("directories/d")["timeout"]; got != int64(30) {
		t.Errorf("null gave a timeout of %v", got)
	}

	m.Restart()
	if after := m.Read("directories/d"); after["timeout"] != int64(30) || after["state"] != "ok" || after["client_id"] != mounttest.ClientID {
		t.Errorf("after a restart read %v", after)
	}
}

func TestUnknownDirectoryNames(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	m.RefusedAs(usererror.NotFound, logical.ReadOperation, "directories/no", nil, `"no"`)
	m.Refused(404, logical.PatchOperation, "directories/no", map[string]any{"timeout": 5})

	m.Delete("directories/no")
	for path, want := range map[string]bool{"directories/d": true, "directories/no": false} {
		if want {
			m.Put(path, m.FusionFields(nil))
		}
		req := &logical.Request{Operation: logical.UpdateOperation, Path: path, Storage: m.Storage, Data: map[string]any{"password": []any{mounttest.Canary}}}
		if found, exists, err := m.Backend.HandleExistenceCheck(t.Context(), req); err != nil || !found || exists != want {
			t.Errorf("the existence check of %s says %v %v %v", path, found, exists, err)
		}
	}
}

func TestDirectoryInUseIsNotDeleted(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	m.Put("directories/d", m.FusionFields(nil))
	m.Write(map[string]any{"directory": "d"})
	m.RefusedAs(usererror.InUse, logical.DeleteOperation, "directories/d", nil, "gl")

	m.Patch("integrations/gl", map[string]any{"directory": nil})
	m.Delete("directories/d")
	m.Refused(404, logical.ReadOperation, "directories/d", nil)
	for key := range m.Stored() {
		if strings.HasPrefix(key, "directory/") || strings.HasPrefix(key, "health/") {
			t.Errorf("left in storage: %s", key)
		}
	}

	m.Restart()
	if keys := m.List("directories/")["keys"]; keys != nil {
		t.Errorf("listed %v", keys)
	}
}

func TestCorruptDirectoryCanBeDeleted(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	m.Put("directories/good", m.DomainFields(nil))
	m.Put("directories/bad", m.FusionFields(nil))
	m.Write(map[string]any{"directory": "good"})
	m.Corrupt("directory/bad")
	m.Corrupt("health/good")
	if got := m.Read("directories/good"); got["state"] != "unchecked" {
		t.Errorf("with a corrupt health entry the other one reads %v", got)
	}

	m.Refused(500, logical.ReadOperation, "directories/bad", nil)
	if text := m.Refused(500, logical.UpdateOperation, "directories/bad", m.FusionFields(nil)); !strings.Contains(text, "delete it") {
		t.Errorf("a write says %q", text)
	}

	m.Delete("directories/bad")
	m.Put("directories/bad", m.FusionFields(nil))
	m.Put("check/gl", nil)
	if got := m.Read("directories/good"); got["state"] != "ok" {
		t.Errorf("after a check it reads %v", got)
	}
}

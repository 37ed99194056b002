// Package fleet_test tests the engine's part of imports, incidents, moves, retirement and audits.
package fleet_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

type fields = map[string]any

const (
	read   = logical.ReadOperation
	write  = logical.UpdateOperation
	patch  = logical.PatchOperation
	remove = logical.DeleteOperation
)

// auditEvents reads the audit record in small pages.
func auditEvents(m *mounttest.Mount, query fields) (events []fields) {
	m.T.Helper()
	for after := any(""); after != nil; {
		page := m.Ok(read, "audit", mounttest.Merge(fields{"limit": 3, "after": after}, query)).Data
		for _, event := range page["events"].([]any) {
			events = append(events, event.(fields))
		}
		after = page["next"]
	}
	return events
}

// eventsCausedBy calls do, and returns a summary of the audit events that it caused, separated by semicolons.
func eventsCausedBy(m *mounttest.Mount, do func()) string {
	m.T.Helper()
	before := len(auditEvents(m, nil))
	do()

	var lines []string
	for _, event := range auditEvents(m, nil)[before:] {
		line := fmt.Sprint(event["kind"], " ", event["entry_type"])
		for _, field := range []string{"result", "fields", "roles_added", "roles_removed"} {
			if value, found := event[field]; found {
				line += fmt.Sprint(" ", value)
			}
		}
		lines = append(lines, line)
	}
	return strings.Join(lines, "; ")
}

func TestAuditNamesChangedFieldsOfEachKind(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTokenMount(t, oraclesim.Switches{})
	m.Put("directories/d", m.DomainFields(nil))
	m.Put("directories/f", m.FusionFields(nil))

	for _, step := range []struct {
		operation logical.Operation
		path      string
		fields    fields
		want      string
	}{
		{write, "integrations/gl", m.Fields(), ""},
		{write, "integrations/gl", mounttest.AsJSON(t, m.Read("integrations/gl")), ""},
		{write, "signers/fin", mounttest.AsJSON(t, m.Read("signers/fin")), ""},
		{write, "directories/f", m.FusionFields(nil), ""},
		{write, "config", mounttest.AsJSON(t, m.Read("config")), ""},
		{write, "check/gl", nil, ""},
		{patch, "integrations/gl", fields{"owner": "Ledger", "auto_rotate": false, "disabled": true}, "change integration [auto_rotate disabled owner]"},
		{patch, "integrations/gl", fields{"proxy_url": "http://127.0.0.1:9"}, "change integration [proxy_password proxy_url]"},
		{patch, "integrations/gl", fields{"password": mounttest.Canary, "verify_connection": false}, "change integration [password password_set_time]"},
		{patch, "directories/d", fields{"client_secret": mounttest.Canary, "verify_connection": false}, "change directory [client_secret]"},
		{write, "directories/f/rotate", nil, "rotation directory rotated"},
		{patch, "signers/fin", fields{"allowed_usernames": "API_GL"}, "change signer [allowed_usernames]"},
		{write, "signers/fin/rotate", nil, "key_renewal signer created"},
		{write, "policies/p", fields{"rotation_period": "30d"}, "create policy [rotation_period]"},
		{write, "config", fields{"audit_retention": "800d"}, "change config [audit_retention]"},
		{remove, "integrations/gl", nil, "delete integration deleted"},
		{remove, "integrations/gl", nil, ""},
		{remove, "directories/d", nil, "delete directory deleted"},
		{remove, "policies/p", nil, "delete policy deleted"},
	} {
		if got := eventsCausedBy(m, func() { m.Ok(step.operation, step.path, step.fields) }); got != step.want {
			t.Errorf("%s %s: events %q, want %q", step.operation, step.path, got, step.want)
		}
	}

	events := auditEvents(m, nil)
	mounttest.AssertFields(t, "the deleted policy", events[len(events)-1]["before"].(fields), fields{"rotation_period": 30 * 86400})

	m.TrustSigner("fin")
	if got := eventsCausedBy(m, func() { m.Put("signers/fin/check", nil) }); got != "key_renewal signer activated" {
		t.Errorf("events of the renewal: %q", got)
	}
	for key, text := range m.Stored() {
		if strings.HasPrefix(key, "audit/") && (strings.Contains(text, mounttest.Canary) || strings.Contains(text, "Horse")) {
			t.Errorf("a secret is in %s", text)
		}
	}
}

func TestAuditHasResultAccountAndActorOfRotations(t *testing.T) {
	t.Parallel()
	m := mounttest.NewRotatingMount(t, mounttest.AsPair, oraclesim.Switches{})
	m.As(logical.Request{DisplayName: "oidc-operator"}, write, "rotate/gl", nil)
	mounttest.Must(t, m.Sim.Pod().RemoveUser(mounttest.User))
	m.RefusedAs(usererror.RotationFailed, write, "rotate/gl", nil)

	history := m.Events()
	m.ForceDelete("integrations/gl")

	audit := auditEvents(m, nil)
	for source, events := range map[string][]fields{"history": history[len(history)-2:], "audit": audit[len(audit)-3:]} {
		mounttest.AssertFields(t, source, events[0],
			fields{"result": "rotated", "account": mounttest.StandbyUser, "actor": "oidc-operator", "credential_version": 2})
		mounttest.AssertFields(t, source, events[1], fields{"result": "failed", "account": mounttest.User})
	}
}

func TestChangedRolesAreReportedOnce(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDirectoryMount(t, oraclesim.Switches{}, "fusion")
	checks := func() {
		m.Check()
		m.Restart()
		m.Check()
	}

	mounttest.Must(t, m.Sim.Pod().AddRole(mounttest.User, oraclesim.Role{Code: "SEC", Name: "IT Security Manager"}))
	if got := eventsCausedBy(m, checks); got != "roles integration [IT Security Manager]" {
		t.Errorf("events: %q", got)
	}

	history := m.ConsistentEvents("a new role")
	mounttest.AssertFields(t, "history", history[len(history)-1], fields{"kind": "roles", "roles_added": "[IT Security Manager]"})

	m.AddSigner(nil)
	m.Patch("integrations/gl", fields{"signer": "fin", "password": nil, "replace_user": true})
	mounttest.Must(t, m.Sim.Pod().RemoveRole(mounttest.User, "SEC"))
	checks()
	mounttest.AssertFields(t, "status", m.Read("status/gl")["roles_change"].(fields), fields{"removed": "[IT Security Manager]", "added": nil})
}

func TestClockJumpDoesNotEraseAuditRecord(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.Put("config", fields{"disable_automated_sweep": true})
		m.Advance(30 * account.Day)
		m.AddEvents(2) // the entry itself holds only the last event
		m.Stop()
		time.Sleep(1000 * account.Day)
		m.Restart()
		m.Advance(2 * time.Hour)
		m.Read("audit")
		m.Put("config", fields{"audit_retention": "3650d"})

		if events := fmt.Sprint(auditEvents(m, nil)); strings.Count(events, "[description]") != 2 {
			t.Errorf("the event is gone: %s", events)
		}
	})
}

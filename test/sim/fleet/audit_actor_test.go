package fleet_test

import (
	"fmt"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// childToken returns a request of a token that has an entity, but whose display name does not show it.
func childToken(entity string) logical.Request {
	return logical.Request{DisplayName: "token", EntityID: entity}
}

func lastEvent(m *mounttest.Mount) fields {
	m.T.Helper()
	events := auditEvents(m, nil)
	return events[len(events)-1]
}

func TestEventsHaveCallerEntity(t *testing.T) {
	t.Parallel()
	m := mounttest.NewRotatingMount(t, mounttest.ThroughFusion, oraclesim.Switches{})
	m.AddSigner(nil)
	m.Config.System.(*logical.StaticSystemView).EntityVal = &logical.Entity{Name: "carl"}

	for i, step := range []struct {
		operation logical.Operation
		path      string
		fields    fields
		inHistory bool
	}{
		{patch, "integrations/gl", fields{"owner": "Ledger"}, true},
		{write, "rotate/gl", nil, true},
		{write, "directories/idm/rotate", nil, false},
		{write, "signers/fin/rotate", nil, false},
		{write, "policies/default", fields{"rotation_period": "30d"}, false},
		{remove, "integrations/gl", fields{"force": true}, false},
	} {
		id := fmt.Sprint("entity-", i)
		m.As(childToken(id), step.operation, step.path, step.fields)
		want := fields{"actor": "token", "entity_id": id, "entity_name": "carl"}
		mounttest.AssertFields(t, step.path, lastEvent(m), want)
		if step.inHistory {
			history := m.Events()
			mounttest.AssertFields(t, "history after "+step.path, history[len(history)-1], want)
		}
	}
}

func TestEventsHaveValuesOfSwitchesButNoText(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTokenMount(t, oraclesim.Switches{})
	for _, step := range []struct {
		path   string
		fields fields
		want   string
	}{
		{"integrations/gl", fields{"disabled": true}, "map[disabled:true]"},
		{"integrations/gl", fields{"disabled": false, "auto_rotate": false, "owner": "Ledger"}, "map[auto_rotate:false disabled:false]"},
		{"integrations/gl", fields{"description": mounttest.Canary}, "<nil>"},
		{"signers/fin", fields{"disabled": true}, "map[disabled:true]"},
		{"signers/fin", fields{"disabled": false}, "map[disabled:false]"},
		{"config", fields{"audit_retention": "100d"}, "map[audit_retention:8640000]"},
		{"policies/default", fields{"password_max_age": 0}, "map[password_max_age:0]"},
	} {
		operation := logical.Operation(patch)
		if step.path == "config" || step.path == "policies/default" {
			operation = write
		}
		m.Ok(operation, step.path, step.fields)
		mounttest.AssertFields(t, fmt.Sprint(step.path, step.fields), lastEvent(m), fields{"values": step.want})
	}
}

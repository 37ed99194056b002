package backend

import (
	"context"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

func pathStatus(b *backend) *framework.Path {
	path := readPath(nounStatus, "status", "Read the state of an integration, without any secret.", statusSchema(), b.statusRead, `
This path returns the last known state and its reason. The field message says what is wrong and
what to do, and action holds the command to run. Reading the status sends nothing to Oracle.

Two fields count failures. refused_logins counts failed logins, which can lock the account.
consecutive_failures counts checks that got no usable response, as during an outage. A rejected
login therefore shows consecutive_failures 0. It also shows confidence confirmed, which means
that the engine observed the state, and not that the login works.

    vault read oracle-financials/status/gl-prod
    vault read -field=action oracle-financials/status/gl-prod
    vault list -detailed oracle-financials/status
`)

	read, _ := path.Operations[logical.ReadOperation].(*framework.PathOperation)
	read.ForwardPerformanceStandby = true // only the active node has the sweep's state
	return path
}

func pathStatusList(b *backend) *framework.Path {
	path := listPath(nounStatus, "List the integrations with their states.", b.statusList)
	list, _ := path.Operations[logical.ListOperation].(*framework.PathOperation)
	list.ForwardPerformanceStandby = true

	list.Responses = responses("The names, with the most important fields of each.", map[string]*framework.FieldSchema{
		"keys": {Type: framework.TypeStringSlice, Description: "The names."},
		"key_info": {
			Type:        framework.TypeMap,
			Description: "For each name: state, severity, reason, held, username, server_url, password_expiry_time, password_expiry_unknown, next_check_time.",
		},
	})
	return path
}

func (b *backend) statusRead(_ context.Context, req request) (*logical.Response, error) {
	return b.statusOf(req)
}

func (b *backend) statusOf(req request) (*logical.Response, error) {
	name := req.name
	snapshot, found := b.cache.Snapshot(name)
	if !found {
		return nil, usererror.UnknownIntegration(name)
	}
	snapshot = snapshot.WithMount(req.MountPoint)
	entry, _ := b.cache.EntryOf(name)

	data := b.status(snapshot, entry, clock.Now())
	data["api_level"] = account.APILevel // a report has it once, and not in each row
	return &logical.Response{Data: data, Warnings: snapshot.EntryValidationMessages}, nil
}

func (b *backend) statusList(_ context.Context, _ request) (*logical.Response, error) {
	now := clock.Now()
	names := b.cache.IntegrationNames()
	rows := map[string]any{}
	for _, name := range names {
		snapshot, found := b.cache.Snapshot(name)
		if !found {
			continue
		}

		_, verdict := account.StateAt(snapshot, now)
		row := map[string]any{
			"state":      string(verdict.State),
			"severity":   string(verdict.Severity),
			"reason":     string(verdict.Reason),
			"held":       snapshot.Hold(now).Held,
			"username":   snapshot.Integration.Username,
			"server_url": snapshot.Integration.ServerURL,
		}
		if !verdict.Expiry.IsZero() && !snapshot.Integration.OnlyTokens() {
			row["password_expiry_time"] = clock.Stamp(verdict.Expiry)
		}
		if snapshot.Unreadable == nil && snapshot.ExpiryUnknown(now) {
			row["password_expiry_unknown"] = true
		}
		if next := nextCheck(snapshot, now); !next.IsZero() {
			row["next_check_time"] = clock.Stamp(next)
		}

		rows[name] = row
	}

	return logical.ListResponseWithInfo(names, rows), nil
}

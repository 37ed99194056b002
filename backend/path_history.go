package backend

import (
	"context"
	"fmt"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/prose"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

func pathHistory(b *backend) *framework.Path {
	return readPath(nounHistory, "history", "Read the last 100 events of an integration.", map[string]*framework.FieldSchema{
		"events": {
			Type:     framework.TypeSlice,
			Required: true,
			Description: "Events, oldest first. Each event has seq, time, kind (" + prose.Or(account.EventKinds()) + "), from_state, to_state, " +
				"reason, credential_version and actor. Where they apply, an event also has entity_id, entity_name, result, account, roles_added " +
				"and roles_removed.",
		},
	}, b.historyRead, fmt.Sprintf(`
Each event shows what changed, when, why and by whom. The actor is the display name of a Vault
token, or %s. A check is listed only if it changed something. An event of the kind reconcile
means that a person told the engine which password is valid. An event of the kind roles means
that a fusion directory showed a change in the user's roles. The field seq corresponds to
event_seq in status/. The agent prints the events as a table.

    oracle-financials-agent history gl-prod
    vault read -format=json oracle-financials/history/gl-prod
`, account.ActorEngine))
}

func (b *backend) historyRead(ctx context.Context, req request) (*logical.Response, error) {
	// The newest events are in the cache. Read it before the stored history, so that an event moving there is not missed.
	cached, found := b.cache.Integration(req.name)
	if !found {
		return nil, usererror.UnknownIntegration(req.name)
	}
	history, err := b.store.OlderHistory(ctx, req.name)
	if err != nil {
		return nil, err
	}

	id := cached.Entry.ID // filtering by ID omits the events of a deleted integration of the same name
	events := []any{}
	for _, event := range history.With(id, cached.RecentEvents.EventsFor(id)...).Events {
		row := map[string]any{
			"seq":                event.Seq,
			"time":               clock.Stamp(event.Time),
			"kind":               string(event.Kind),
			"to_state":           string(event.To),
			"reason":             string(event.Reason),
			"credential_version": event.CredentialVersion,
			"actor":              event.Actor,
		}
		addTexts(row, map[string]string{"from_state": string(event.From), "result": string(event.RotationResult), "account": event.Username})
		addEntity(row, event.ActorEntity)
		if event.Roles != nil {
			addLists(row, map[string][]string{"roles_added": event.Roles.Added, "roles_removed": event.Roles.Removed})
		}
		events = append(events, row)
	}

	return &logical.Response{Data: map[string]any{"events": events}}, nil
}

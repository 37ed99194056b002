package backend

import (
	"context"
	"fmt"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

func pathHistory(b *backend) *framework.Path {
	return readPath(nounHistory, "history", "Read the last 100 events of an integration.", map[string]*framework.FieldSchema{
		"events": {
			Type:     framework.TypeSlice,
			Required: true,
			Description: "Events, oldest first. Each has seq, time, kind (write, check, rotation, hold, " +
				"release, reconcile, pause or roles), from_state, to_state, reason, credential_version and actor. " +
				"Where they apply: entity_id, entity_name, result, account, roles_added and roles_removed.",
		},
	}, b.historyRead, fmt.Sprintf(`
Each event shows what changed, when, why and by whom. The actor is the display name of a
token, or %s. Checks are listed only if they changed something. seq corresponds to event_seq
in status/.

    vault read -format=json oracle-financials/history/gl-prod
`, account.ActorEngine))
}

func (b *backend) historyRead(ctx context.Context, req request) (*logical.Response, error) {
	known, found := b.cache.Cached(req.name) // read the cache before the stored history, so that an event moving there is not missed
	if !found {
		return nil, usererror.UnknownIntegration(req.name)
	}

	history, err := b.store.History(ctx, req.name)
	if err != nil {
		return nil, err
	}

	id := known.Entry.ID
	events := []any{}
	for _, e := range history.With(id, known.Recent.Of(id)...).Events {
		row := map[string]any{
			"seq":                e.Seq,
			"time":               clock.Stamp(e.Time),
			"kind":               string(e.Kind),
			"to_state":           string(e.To),
			"reason":             string(e.Reason),
			"credential_version": e.CredentialVersion,
			"actor":              e.Actor,
		}

		addTexts(row, map[string]string{"from_state": string(e.From), "result": string(e.Result), "account": e.Account})
		addEntity(row, e.Entity)
		if e.Roles != nil {
			addLists(row, map[string][]string{"roles_added": e.Roles.Added, "roles_removed": e.Roles.Removed})
		}
		events = append(events, row)
	}

	return &logical.Response{Data: map[string]any{"events": events}}, nil
}

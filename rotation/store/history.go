package store

import (
	"context"
	"errors"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
)

// The events that other programs may follow in Vault; each is sent after what it tells of was stored.
const (
	eventState   logical.EventType = "oracle-financials/state-change"
	eventWritten logical.EventType = "oracle-financials/integration-write"
	eventDeleted logical.EventType = "oracle-financials/integration-delete"
)

// History returns the events that no longer fit into the record. A damaged history counts as empty.
func (s *Store) History(ctx context.Context, name string) (account.History, error) {
	var entry historyEntry
	_, err := s.disk.get(ctx, historyPrefix+name, &entry)
	if errors.Is(err, ErrDamaged) {
		return account.History{}, nil
	}
	return entry.History, err
}

// announce tells Vault's log and its event bus of a change of state, once.
func (s *Store) announce(ctx context.Context, name string, before, after account.ReportedState) {
	if before.State == after.State {
		return
	}
	s.vault.Logger().Info("integration changed state", "integration", name,
		"from", string(before.State), "to", string(after.State), "reason", string(after.Reason))
	s.sendEvent(ctx, eventState, name, after)
}

// sendEvent publishes a Vault event. Delivery is not guaranteed: consumers that need every event follow event_seq.
func (s *Store) sendEvent(ctx context.Context, kind logical.EventType, name string, shown account.ReportedState) {
	path := "status/" + name
	if kind != eventState {
		path = "integrations/" + name
	}
	err := logical.SendEvent(ctx, s.vault, string(kind),
		logical.EventMetadataPath, path, logical.EventMetadataDataPath, "status/"+name,
		logical.EventMetadataModified, "true", "name", name, "state", string(shown.State), "reason", string(shown.Reason))
	if err != nil && !errors.Is(err, framework.ErrNoEvents) {
		s.vault.Logger().Debug("an event was not sent", "event", string(kind), "integration", name, "error", err)
	}
}

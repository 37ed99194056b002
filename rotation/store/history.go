package store

import (
	"context"
	"errors"
	"time"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
)

// The types of the Vault events about integrations. Each event is sent after the change that it reports is stored.
const (
	eventState   logical.EventType = "oracle-financials/state-change"
	eventWritten logical.EventType = "oracle-financials/integration-write"
	eventDeleted logical.EventType = "oracle-financials/integration-delete"
)

// OlderHistory returns an integration's older events; the latest are in its check record. A damaged history counts as empty.
func (s *Store) OlderHistory(ctx context.Context, name string) (account.History, error) {
	var entry historyEntry
	_, err := s.disk.get(ctx, historyPrefix+name, &entry)
	if errors.Is(err, ErrDamaged) {
		return account.History{}, nil
	}
	return entry.History, err
}

// writeRoleAuditEvents writes an audit event for each change of a user's Oracle roles, and returns the roles and history events to store.
// If a write fails, writeRoleAuditEvents returns the old roles, so that the next check detects the changes again.
func (s *Store) writeRoleAuditEvents(ctx context.Context, cached CachedIntegration, snapshot account.Snapshot, now time.Time) (account.Roles, []account.Event) {
	roles, changes := cached.Roles.WithObservation(snapshot, now)
	var events []account.Event
	for i, change := range changes {
		audited := s.newAuditEvent(ctx, IntegrationRef(snapshot.Integration.Name), &cached.Entry, account.AuditEvent{
			Kind:         account.AuditRoles,
			Actor:        account.ActorEngine,
			Username:     change.Username,
			RolesAdded:   change.Added,
			RolesRemoved: change.Removed,
		})
		if err := s.storeAuditEvents(ctx, audited); err != nil {
			return cached.Roles, nil
		}

		// The history event for a change of roles is numbered after the last event, and has the same state in From and To.
		reported := snapshot.Record.ReportedState
		events = append(events, account.Event{
			Seq:               reported.Seq + int64(i) + 1,
			Time:              now,
			Kind:              account.EventRoles,
			From:              reported.State,
			To:                reported.State,
			Reason:            reported.Reason,
			CredentialVersion: snapshot.Integration.CredentialVersion,
			Actor:             account.ActorEngine,
			Username:          change.Username,
			Roles:             &change,
		})
	}

	return roles, events
}

// announceStateChange logs a change of state and publishes it as a Vault event.
func (s *Store) announceStateChange(ctx context.Context, name string, before, after account.ReportedState) {
	if before.State == after.State {
		return
	}
	s.vault.Logger().Info("integration changed state", "integration", name,
		"from", string(before.State), "to", string(after.State), "reason", string(after.Reason))
	s.sendEvent(ctx, eventState, name, after)
}

// sendEvent publishes a Vault event. Delivery is not guaranteed, so consumers must use the status field event_seq to detect missed events.
func (s *Store) sendEvent(ctx context.Context, kind logical.EventType, name string, reported account.ReportedState) {
	path := "status/" + name
	if kind != eventState {
		path = "integrations/" + name
	}
	err := logical.SendEvent(ctx, s.vault, string(kind),
		logical.EventMetadataPath, path, logical.EventMetadataDataPath, "status/"+name,
		logical.EventMetadataModified, "true", "name", name, "state", string(reported.State), "reason", string(reported.Reason))
	if err != nil && !errors.Is(err, framework.ErrNoEvents) {
		s.vault.Logger().Debug("failed to send a Vault event", "event", string(kind), "integration", name, "error", err)
	}
}

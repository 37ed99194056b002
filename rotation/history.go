package rotation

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

// storeRecord stores what is shown of an integration from now on, together with the events that lead there, and
// gives what storage then holds. Recent are those that were stored with the record before.
func (e *Engine) storeRecord(ctx context.Context, before, after account.Snapshot, recent account.History, change account.Change) (checkResults, error) {
	next := checkResults{record: after.Record, Recent: recent}
	if after.Standby != nil {
		next = next.withStandby(after.Standby.Record)
	}
	if after.Token != nil {
		next.token = &after.Token.Record
	}
	return e.storeResults(ctx, before, after, next, change)
}

// storeResults is storeRecord with the other account's record apart. Events for which there is no room with the
// record any more are first stored in the history: a process that dies between the two leaves them in both.
func (e *Engine) storeResults(ctx context.Context, before, after account.Snapshot, next checkResults, change account.Change) (checkResults, error) {
	name, id := after.Integration.Name, after.Integration.ID
	recent, leaving := next.Recent.Recently(id, account.EventsOf(before, after, after.Record.Reported, change)...)
	if len(leaving) > 0 {
		if err := e.storeHistory(ctx, name, id, leaving); err != nil {
			return checkResults{}, err
		}
	}
	next.record, next.Recent = after.Record, recent
	next.readers, next.tokenRead = e.PasswordReaders(name), after.Usage.Token
	if err := e.store.put(ctx, recordPrefix+name, &recordEntry{Record: next.record, Standby: next.other, Token: next.token, Readers: next.readers, TokenRead: next.tokenRead, Events: recent.Events}); err != nil {
		return checkResults{}, err
	}
	e.announce(ctx, name, before.Current().Reported, after.Record.Reported)
	return next, nil
}

func (e *Engine) storeHistory(ctx context.Context, name, id string, events []account.Event) error {
	history, err := e.History(ctx, name)
	if err != nil {
		return err
	}
	return e.store.put(ctx, historyPrefix+name, &historyEntry{History: history.With(id, events...)})
}

// History reads the events that are no longer stored with the record. Those that cannot be read are none.
func (e *Engine) History(ctx context.Context, name string) (account.History, error) {
	var entry historyEntry
	_, err := e.store.get(ctx, historyPrefix+name, &entry)
	if errors.Is(err, errUndecodable) {
		return account.History{}, nil
	}
	return entry.History, err
}

// announce tells Vault's log and its event bus of a change of state, once.
func (e *Engine) announce(ctx context.Context, name string, before, after account.ReportedState) {
	if before.State == after.State {
		return
	}
	e.vault.Logger().Info("integration changed state", "integration", name,
		"from", string(before.State), "to", string(after.State), "reason", string(after.Reason))
	e.sendEvent(ctx, eventState, name, after)
}

// sendEvent tells Vault's event bus. Nobody waits for it: whoever must miss nothing follows event_seq.
func (e *Engine) sendEvent(ctx context.Context, kind logical.EventType, name string, shown account.ReportedState) {
	path := "status/" + name
	if kind != eventState {
		path = "integrations/" + name
	}
	err := logical.SendEvent(ctx, e.vault, string(kind),
		logical.EventMetadataPath, path, logical.EventMetadataDataPath, "status/"+name,
		logical.EventMetadataModified, "true", "name", name, "state", string(shown.State), "reason", string(shown.Reason))
	if err != nil && !errors.Is(err, framework.ErrNoEvents) {
		e.vault.Logger().Debug("an event was not sent", "event", string(kind), "integration", name, "error", err)
	}
}

package estate

import (
	"encoding/json"
	"fmt"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
)

// Event is an entry in an integration's history.
type Event struct {
	Seq               int64             `json:"seq"`
	Time              time.Time         `json:"time"`
	Kind              account.EventKind `json:"kind"`
	FromState         account.State     `json:"from_state"` // empty for the first event
	ToState           account.State     `json:"to_state"`
	Reason            account.Reason    `json:"reason"`
	CredentialVersion int64             `json:"credential_version"`
	Actor             string            `json:"actor"`
	RotationResult    string            `json:"result,omitempty"`  // a rotation's result: rotated, failed, unverified or unresolved
	Username          string            `json:"account,omitempty"` // the Oracle user name
	RolesAdded        []string          `json:"roles_added,omitempty"`
	RolesRemoved      []string          `json:"roles_removed,omitempty"`
	EntityID          string            `json:"entity_id,omitempty"` // Vault's identity of the actor
	EntityName        string            `json:"entity_name,omitempty"`
}

// ParseHistory parses the data of a response from history/NAME.
func ParseHistory(mount, name string, data []byte) ([]Event, error) {
	var raw struct {
		Events []Event `json:"events"`
	}
	if err := json.Unmarshal(data, &raw); err != nil {
		return nil, fmt.Errorf("read the history of %s/%s: %w", mount, name, err)
	}
	return raw.Events, nil
}

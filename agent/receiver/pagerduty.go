package receiver

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// maxRoutingKey limits the length of a PagerDuty integration key, in bytes. Real keys are 32 bytes long.
const maxRoutingKey = 128

// pagerDutyEvent is an event in PagerDuty's Events API v2. Events with the same dedup_key belong to the same alert.
type pagerDutyEvent struct {
	RoutingKey string            `json:"routing_key"`
	Action     string            `json:"event_action"`
	DedupKey   string            `json:"dedup_key"`
	Client     string            `json:"client,omitempty"`
	ClientURL  string            `json:"client_url,omitempty"`
	Payload    *pagerDutyPayload `json:"payload,omitempty"`
}

type pagerDutyPayload struct {
	Summary   string         `json:"summary"`
	Source    string         `json:"source"`
	Severity  string         `json:"severity"`
	Timestamp string         `json:"timestamp,omitempty"`
	Component string         `json:"component,omitempty"`
	Group     string         `json:"group,omitempty"`
	Class     string         `json:"class,omitempty"`
	Details   map[string]any `json:"custom_details"`
}

// encodePagerDuty returns a PagerDuty "resolve" event for a Resolved message, and a "trigger" event for any other message.
func encodePagerDuty(m Message, key secret.Value, _ time.Time) (payload, error) {
	routing := key.Reveal()
	if len(routing) > maxRoutingKey || strings.ContainsAny(routing, " \t\r\n") {
		return payload{}, fmt.Errorf("the content of routing_key_file is not an integration key: " +
			"write only the 32 characters from the integration's page into it")
	}
	out := pagerDutyEvent{RoutingKey: routing, Action: "resolve", DedupKey: dedupKey(m.Key)}
	if m.Kind != Resolved {
		out.Action = "trigger"
		out.Client = "oracle-financials-agent"
		out.ClientURL = m.Link
		out.Payload = newPagerDutyPayload(m)
	}
	body, err := json.Marshal(out)
	if err != nil {
		return payload{}, fmt.Errorf("write the event: %w", err)
	}
	return payload{body: body, header: map[string]string{"Content-Type": "application/json; charset=utf-8"}}, nil
}

func newPagerDutyPayload(m Message) *pagerDutyPayload {
	p := pagerDutyPayload{
		Summary: m.heading(), Source: m.subject(), Severity: m.pagerDutySeverity(), Timestamp: rfc3339(m.Time),
		Component: m.Name, Group: m.Mount, Class: m.Reason, Details: map[string]any{"message": m.Text},
	}
	if p.Source == "" {
		p.Source = "oracle-financials-agent"
	}
	for name, value := range m.details() {
		p.Details[name] = value
	}
	if named := m.memberLines(MaxMembers); len(named) > 0 {
		p.Details["integrations"] = named
	}
	return &p
}

// dedupKey hashes a key to 64 characters, because PagerDuty accepts at most 255.
func dedupKey(key string) string {
	sum := sha256.Sum256([]byte(key))
	return hex.EncodeToString(sum[:])
}

func (m Message) pagerDutySeverity() string {
	switch {
	case m.Kind == Test:
		return "info"
	case m.Severity == account.SeverityCritical:
		return "critical"
	case m.Severity == account.SeverityWarning:
		return "warning"
	}
	return "info" // for the severities unknown and ok
}

package receiver

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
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

// pagerDuty sends events to PagerDuty. PagerDuty pages nobody for an event that is added to an acknowledged alert. So that an escalation
// still pages someone, a problem has up to three separate alerts: one for messages that are not critical, one for critical expiry
// reminders, and one for other critical messages.
type pagerDuty struct{ *httpReceiver }

// Send implements Receiver. It triggers the alert for m, and resolves the alert that m replaces. A Resolved message resolves all three
// alerts that a problem can have, because an earlier message may have been dropped and left one open. That is harmless, because PagerDuty
// ignores a resolve event for an alert that is not open.
func (p pagerDuty) Send(ctx context.Context, m Message) error {
	if m.Kind == Resolved {
		return p.resolve(ctx, m, alertKey(m.ProblemKey, AlertKindAndSeverity{Trouble, account.SeverityCritical}),
			alertKey(m.ProblemKey, AlertKindAndSeverity{Expiry, account.SeverityCritical}),
			alertKey(m.ProblemKey, AlertKindAndSeverity{Trouble, account.SeverityWarning}))
	}

	own := alertKey(m.ProblemKey, AlertKindAndSeverity{m.Kind, m.Severity})
	if err := p.sendEvent(ctx, m, own); err != nil {
		return err
	}
	if replaced := alertKey(m.ProblemKey, m.ReplacedAlert); m.ReplacedAlert != (AlertKindAndSeverity{}) && replaced != own {
		return p.resolve(ctx, m, replaced)
	}
	return nil
}

func (p pagerDuty) resolve(ctx context.Context, m Message, alerts ...string) error {
	m.Kind = Resolved
	for _, alert := range alerts {
		if err := p.sendEvent(ctx, m, alert); err != nil {
			return err
		}
	}
	return nil
}

func (p pagerDuty) sendEvent(ctx context.Context, m Message, alert string) error {
	return p.sendWithEncoder(ctx, m, func(m Message, key secret.Value, _ time.Time) (payload, error) { return encodePagerDuty(m, key, alert) })
}

// alertKey returns the dedup_key of the alert for a problem's messages of the given class.
func alertKey(problem string, class AlertKindAndSeverity) string {
	switch {
	case class.Kind == Roles, class.Kind == Test: // no suffix is needed, because these messages have problem keys of their own
	case class.Severity != account.SeverityCritical:
		problem += "\nwarning"
	case class.Kind == Expiry:
		problem += "\nexpiry"
	}
	return dedupKey(problem)
}

// checkRoutingKey returns an error if key cannot be an integration key.
func checkRoutingKey(key secret.Value) error {
	if len(key.Reveal()) > maxRoutingKey || strings.ContainsAny(key.Reveal(), " \t\r\n") {
		return errors.New("the content of routing_key_file is not an integration key: " +
			"write only the 32 characters from the integration's page into it")
	}
	return nil
}

// encodePagerDuty returns a "resolve" event for a Resolved message, and a "trigger" event for any other message.
func encodePagerDuty(m Message, key secret.Value, alert string) (payload, error) {
	if err := checkRoutingKey(key); err != nil {
		return payload{}, err
	}

	out := pagerDutyEvent{RoutingKey: key.Reveal(), Action: "resolve", DedupKey: alert}
	if m.Kind != Resolved {
		out.Action = "trigger"
		out.Client = "oracle-financials-agent"
		out.ClientURL = m.Link
		out.Payload = newPagerDutyPayload(m)
	}

	return jsonPayload(out)
}

func newPagerDutyPayload(m Message) *pagerDutyPayload {
	p := pagerDutyPayload{
		Summary:   m.heading(),
		Source:    cmp.Or(m.mountAndName(), "oracle-financials-agent"),
		Severity:  m.pagerDutySeverity(),
		Timestamp: rfc3339(m.Time),
		Component: m.Name,
		Group:     m.Mount,
		Class:     m.Reason,
		Details:   map[string]any{"message": m.textWithReadableTimes()},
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

package receiver

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// eventType returns the CloudEvents type for kind. State changes share a prefix, so that consumers can filter for them.
func eventType(kind MessageKind) string {
	switch kind {
	case Trouble:
		return "com.oracle-financials.state-change.trouble"
	case Resolved:
		return "com.oracle-financials.state-change.resolved"
	case Reminder:
		return "com.oracle-financials.reminder"
	case Expiry:
		return "com.oracle-financials.expiry"
	case Roles:
		return "com.oracle-financials.roles"
	case Test:
	}

	return "com.oracle-financials.test"
}

// cloudEvent is a CloudEvent in its structured JSON form (CloudEvents 1.0, JSON event format).
type cloudEvent struct {
	SpecVersion     string           `json:"specversion"`
	ID              string           `json:"id"`
	Source          string           `json:"source"`
	Type            string           `json:"type"`
	Subject         string           `json:"subject,omitempty"`
	Time            string           `json:"time,omitempty"`
	DataContentType string           `json:"datacontenttype"`
	Data            webhookEventData `json:"data"`
}

// webhookEventData is the data of an event. Its field names match those of the engine's status.
type webhookEventData struct {
	Kind          MessageKind   `json:"kind"`
	ProblemKey    string        `json:"key"`
	Severity      string        `json:"severity"`
	Title         string        `json:"title"`
	Message       string        `json:"message"`
	RepairCommand string        `json:"action,omitempty"`
	Mount         string        `json:"mount,omitempty"`
	Name          string        `json:"name,omitempty"`
	State         string        `json:"state,omitempty"`
	Reason        string        `json:"reason,omitempty"`
	Since         string        `json:"state_since,omitempty"`
	ServerURL     string        `json:"server_url,omitempty"`
	Expiry        string        `json:"password_expiry_time,omitempty"`
	GroupMembers  []GroupMember `json:"members,omitempty"`
	MemberCount   int           `json:"member_count,omitempty"`
	Link          string        `json:"link,omitempty"`
	IntegrationInfo
	Namespace string `json:"namespace,omitempty"`
}

// encodeWebhook returns a signed CloudEvent.
func encodeWebhook(m Message, key secret.Value, now time.Time) (payload, error) {
	secrets, err := signingSecrets(key)
	if err != nil {
		return payload{}, err
	}

	body, err := json.Marshal(newEvent(m))
	if err != nil {
		return payload{}, fmt.Errorf("write the event: %w", err)
	}

	id := percentEncodeID(m.ID)
	seconds := strconv.FormatInt(now.Unix(), 10)
	return payload{
		body: body,
		header: map[string]string{
			"Content-Type":      "application/cloudevents+json; charset=utf-8",
			"webhook-id":        id,
			"webhook-timestamp": seconds,
			"webhook-signature": signatures(id, seconds, body, secrets),
		},
	}, nil
}

func newEvent(m Message) cloudEvent {
	out := cloudEvent{
		SpecVersion:     "1.0",
		ID:              percentEncodeID(m.ID),
		Source:          "urn:oracle-financials:agent",
		Type:            eventType(m.Kind),
		Subject:         m.mountAndName(),
		Time:            rfc3339(m.Time),
		DataContentType: "application/json",
		Data: webhookEventData{
			Kind:            m.Kind,
			ProblemKey:      percentEncodeID(m.ProblemKey),
			Severity:        string(m.Severity),
			Title:           m.Title,
			Message:         m.Text,
			RepairCommand:   m.RepairCommand,
			Mount:           m.Mount,
			Name:            m.Name,
			State:           m.State,
			Reason:          m.Reason,
			Since:           rfc3339(m.Since),
			ServerURL:       m.ServerURL,
			GroupMembers:    m.GroupMembers,
			MemberCount:     m.MemberCount,
			Link:            m.Link,
			IntegrationInfo: m.IntegrationInfo,
			Namespace:       m.Namespace,
		},
	}
	if m.Mount != "" {
		out.Source = "urn:oracle-financials:mount:" + percentEncodeID(m.Mount)
	}
	if m.Expiry != nil {
		out.Data.Expiry = rfc3339(*m.Expiry)
	}

	return out
}

// maxID limits the length of an ID in bytes, so that it fits into a header.
const maxID = 255

// percentEncodeID percent-encodes all bytes except letters, digits, "_", "-" and "/", for use in headers and URIs. Dots are encoded because
// the webhook signature uses them as separators. An ID that becomes too long is replaced by its hash.
func percentEncodeID(id string) string {
	var quoted strings.Builder
	for _, b := range []byte(id) {
		if (b >= 'a' && b <= 'z') || (b >= 'A' && b <= 'Z') || (b >= '0' && b <= '9') || strings.IndexByte("_-/", b) >= 0 {
			quoted.WriteByte(b)
		} else {
			fmt.Fprintf(&quoted, "%%%02X", b)
		}
		if quoted.Len() > maxID {
			return dedupKey(id)
		}
	}

	return quoted.String()
}

package receiver

import (
	"context"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
)

// MessageKind is the type of a message.
type MessageKind string

// The kinds of messages.
const (
	// Trouble announces a new or changed problem.
	Trouble MessageKind = "trouble"
	// Reminder repeats an open problem after the repeat interval.
	Reminder MessageKind = "reminder"
	// Expiry warns that a password expires within 30, 14, 7, 3 or 1 days.
	Expiry MessageKind = "expiry"
	// Resolved ends the alert about a problem. Message.CloseReason says whether the problem itself is over.
	Resolved MessageKind = "resolved"
	// Roles announces that a user's roles in Oracle have changed. It is sent once and never resolved.
	Roles MessageKind = "roles"
	// Test checks that messages arrive.
	Test MessageKind = "test"
)

// CloseReason says why a Resolved message ends an alert although the problem is not known to be over. People see it instead of "resolved".
type CloseReason string

// The values of CloseReason.
const (
	Paused         CloseReason = "paused"          // an operator paused the checks
	Deleted        CloseReason = "deleted"         // the integration, directory or signer was deleted
	Unchecked      CloseReason = "unchecked"       // no check has shown yet whether the problem is over
	Changed        CloseReason = "changed"         // another problem took its place
	PartlyResolved CloseReason = "partly resolved" // the problem is over for only some members of a group
	Closed         CloseReason = "closed"          // any other cause
)

// StateSourceDown is the state in a message about a mount that cannot be read.
const StateSourceDown = "source_down"

// Message is one notification for one receiver.
type Message struct {
	ID            string           `json:"id"`               // stays the same when a delivery is retried
	ProblemKey    string           `json:"key"`              // identifies the problem across its announcement, reminders and end
	Thread        string           `json:"thread,omitempty"` // ID of the first message about the problem; empty in that message
	Kind          MessageKind      `json:"kind"`
	Severity      account.Severity `json:"severity"`
	Title         string           `json:"title"`            // one line, such as "gl-prod: locked"
	Text          string           `json:"text"`             // the problem and the next step
	RepairCommand string           `json:"action,omitempty"` // the repair as a shell command; in a group, only if all members have the same
	Time          time.Time        `json:"time"`             // when the message was created
	Since         time.Time        `json:"since"`            // when the problem began, or zero if unknown

	// OracleQuote is text from Oracle about the problem. It is appended to the subject of an e-mail, and other types of receiver omit it.
	OracleQuote string `json:"quotation,omitempty"`

	Namespace string `json:"namespace,omitempty"` // the Vault namespace that Mount and RepairCommand need
	Mount     string `json:"mount"`
	Name      string `json:"name,omitempty"` // an integration's name, directories/NAME or signers/NAME; empty for a group or mount
	State     string `json:"state,omitempty"`
	Reason    string `json:"reason,omitempty"`
	ServerURL string `json:"server_url,omitempty"`
	IntegrationInfo

	GroupMembers []GroupMember `json:"members,omitempty"`      // the first MaxMembers members of a group
	MemberCount  int           `json:"member_count,omitempty"` // the full size of the group

	Expiry               *time.Time `json:"expiry,omitempty"`          // when the password expires
	HideExpiry           bool       `json:"expiry_misleads,omitempty"` // the password does not stop working at Expiry, so people are not shown it
	ExpiryFromAssumedAge bool       `json:"expiry_assumed,omitempty"`  // the password's age is assumed, so it may expire before Expiry
	Link                 string     `json:"link,omitempty"`            // URL of the status page; empty without external_url

	// ReplacedAlert is the kind and severity of the alert that the message ends or replaces. It is zero if there is no such alert, or if
	// its kind and severity are unknown.
	ReplacedAlert AlertKindAndSeverity `json:"was,omitzero"`
	// CloseReason is empty in a Resolved message only if the problem is known to be over.
	CloseReason CloseReason `json:"outcome,omitempty"`
}

// AlertKindAndSeverity distinguishes the alerts in Alertmanager and PagerDuty that have the same Message.ProblemKey.
type AlertKindAndSeverity struct {
	Kind     MessageKind      `json:"kind"` // Trouble or Expiry
	Severity account.Severity `json:"severity"`
}

// GroupMember is one integration of a group.
type GroupMember struct {
	Name          string `json:"name"`
	State         string `json:"state"`
	Reason        string `json:"reason"`
	RepairCommand string `json:"action,omitempty"`
	IntegrationInfo
}

// IntegrationInfo holds an integration's Oracle user, and its free-text owner and description.
// For a group, Owner is set only if all members have the same owner. docs/contributors/recipes.md lists the steps for a new field.
type IntegrationInfo struct {
	Username    string `json:"username,omitempty"`
	Owner       string `json:"owner,omitempty"`
	Description string `json:"description,omitempty"`
}

// MaxMembers is the number of group members that a message lists by name.
const MaxMembers = 50

// Receiver is a destination for notifications.
type Receiver interface {
	// Send makes one attempt to deliver m. It returns a *RefusedError if the receiver answered with an error, and a *PartialError if m will
	// never reach some of its recipients. After other errors the message may or may not have arrived.
	Send(ctx context.Context, m Message) error
}

// Prober is a receiver that can find some of its faults without sending a message.
type Prober interface {
	// Probe returns the error with which Send would fail, as far as that can be known without a message.
	Probe(ctx context.Context) error
}

// ResolvedResendPeriod is how long the agent keeps resending a Resolved message to a Refresher such as Alertmanager. The Refresher can miss
// the first message if it restarts or its clock is slow.
const ResolvedResendPeriod = 15 * time.Minute

// Refresher is a receiver, such as Alertmanager, that keeps a problem open only while the agent resends it regularly. Messages of
// the kinds Roles and Test are not resent, and those of the kind Expiry only if they are critical.
type Refresher interface {
	RefreshInterval() time.Duration
	// Refresh resends messages in one request, and returns the same errors as Send. One bad message can fail the whole request.
	Refresh(ctx context.Context, messages []Message) error
}

package config

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
)

// ReceiverType is the kind of service that receives notifications.
type ReceiverType string

// The supported receiver types.
const (
	ReceiverEmail        ReceiverType = "email"   // sends plain text over SMTP
	ReceiverWebhook      ReceiverType = "webhook" // posts CloudEvents, signed according to the Standard Webhooks specification
	ReceiverSlack        ReceiverType = "slack"
	ReceiverTeams        ReceiverType = "teams"        // the webhook of a Teams workflow
	ReceiverPagerDuty    ReceiverType = "pagerduty"    // uses PagerDuty's Events API v2
	ReceiverAlertmanager ReceiverType = "alertmanager" // uses Alertmanager's API v2
)

// ReceiverTypes lists every type.
func ReceiverTypes() []ReceiverType {
	return []ReceiverType{ReceiverEmail, ReceiverWebhook, ReceiverSlack, ReceiverTeams, ReceiverPagerDuty, ReceiverAlertmanager}
}

// PagerDutyURL is the default endpoint for PagerDuty events. Accounts in other PagerDuty regions need a different URL.
const PagerDutyURL = "https://events.pagerduty.com/v2/enqueue"

// MinRepeat is the shortest non-zero repeat interval.
const MinRepeat = time.Minute

// Severities returns the values of min_severity in ascending order.
func Severities() []account.Severity {
	return []account.Severity{account.SeverityOK, account.SeverityUnknown, account.SeverityWarning, account.SeverityCritical}
}

// Receiver configures one destination for notifications.
type Receiver struct {
	Name string       `yaml:"name"` // unique; identifies the receiver in metrics and in state_dir
	Type ReceiverType `yaml:"type"`
	// URL is the receiver's address, by default PagerDutyURL for PagerDuty. An address that contains a secret belongs in URLFile.
	URL            string `yaml:"url"`
	URLFile        string `yaml:"url_file"`
	SecretFile     string `yaml:"secret_file"`      // the signing secret of a webhook
	RoutingKeyFile string `yaml:"routing_key_file"` // PagerDuty's integration key

	SMTPServer   string   `yaml:"smtp_server"` // host:port
	TLS          TLSMode  `yaml:"tls"`         // by default TLSStart for e-mail
	From         string   `yaml:"from"`
	To           []string `yaml:"to"`
	Username     string   `yaml:"username"` // the login at the mail server; empty if it needs none
	PasswordFile string   `yaml:"password_file"`

	// These four keys configure an OAuth login at the mail server, in place of PasswordFile. The agent gets a token by the client
	// credentials grant, and logs in with it as Username.
	TokenURL         string `yaml:"token_url"`
	ClientID         string `yaml:"client_id"`
	ClientSecretFile string `yaml:"client_secret_file"`
	OAuthScope       string `yaml:"scope"`

	Match       Match            `yaml:"match"`        // zero if the receiver is notified about every integration
	MinSeverity account.Severity `yaml:"min_severity"` // less severe problems are not sent
	// RepeatInterval is the time between reminders of an open problem. Zero disables them.
	RepeatInterval time.Duration `yaml:"repeat_interval"`
	QuietHours     []QuietHours  `yaml:"quiet_hours"`
	SendResolved   bool          `yaml:"send_resolved"` // also notify when a problem ends
}

func (r *Receiver) setDefaults() {
	r.MinSeverity = account.SeverityWarning
	r.RepeatInterval = 24 * time.Hour
	r.SendResolved = true
}

// Digest returns a hash that changes with the receiver's settings and with the secrets in its files, but not with the files' paths. A weak
// password could be guessed from it, so it must be kept like a secret.
func (r Receiver) Digest() string {
	for _, path := range r.paths("") {
		content, _ := ReadSecret(*path.value) // an unreadable file counts as empty, which no receiver that works has
		*path.value = content.Reveal()
	}

	settings, _ := json.Marshal(r) // it has only text and numbers
	return fmt.Sprintf("%x", sha256.Sum256(settings))
}

type keyRule int

const (
	forbidden keyRule = iota
	optional
	required
)

// receiverTypeRules holds the rules for the keys that depend on the receiver's type.
type receiverTypeRules struct {
	urlRule            keyRule // whether a URL is needed, from either url or url_file
	urlIsSecret        bool    // only url_file is allowed
	secretFileRule     keyRule
	routingKeyFileRule keyRule
	emailKeysRule      keyRule // applies to all e-mail keys, such as smtp_server; emailFaults checks which are required
}

func (t ReceiverType) rules() (receiverTypeRules, bool) {
	switch t {
	case ReceiverEmail:
		return receiverTypeRules{emailKeysRule: optional}, true
	case ReceiverWebhook:
		return receiverTypeRules{urlRule: required, secretFileRule: required}, true
	case ReceiverSlack, ReceiverTeams:
		return receiverTypeRules{urlRule: required, urlIsSecret: true}, true
	case ReceiverPagerDuty:
		return receiverTypeRules{urlRule: optional, routingKeyFileRule: required}, true
	case ReceiverAlertmanager:
		return receiverTypeRules{urlRule: required}, true
	}

	return receiverTypeRules{}, false
}

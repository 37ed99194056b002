package receiver

import (
	"context"
	"maps"
	"net/url"
	"strings"
	"sync"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

const alertsPath = "/api/v2/alerts"

const (
	// refreshEvery is the interval at which open alerts are resent.
	refreshEvery = 2 * time.Minute
	// alertLifetime is how long an alert keeps firing after the agent last sent it. It is long enough to restart or replace the agent.
	alertLifetime = 5 * refreshEvery
	// oneTimeAlertLifetime is the lifetime of alerts that the agent sends only once. It must be under 4 hours, after which Alertmanager by
	// default repeats the notification for an alert that is still firing.
	oneTimeAlertLifetime = time.Hour
)

// Values of the label alertname.
const (
	alertTrouble = "OracleFinancialsTrouble"
	alertExpiry  = "OracleFinancialsExpiryReminder"
	alertRoles   = "OracleFinancialsRolesChanged"
	alertTest    = "OracleFinancialsTest"
)

// alert is an alert in Alertmanager's API v2. Its labels identify it.
type alert struct {
	Labels       map[string]string `json:"labels"`
	Annotations  map[string]string `json:"annotations"`
	StartsAt     string            `json:"startsAt"`
	EndsAt       string            `json:"endsAt"`
	GeneratorURL string            `json:"generatorURL,omitempty"`
}

// alertmanager sends alerts to Alertmanager. The severity is a label, so that routes can match it. Labels identify an alert, so a
// change of severity creates a new alert, and the previous alert has to be ended.
type alertmanager struct {
	*httpReceiver
	mu     sync.Mutex
	firing map[string]account.Severity // severities of the open alerts, by key
}

var (
	_ Receiver  = (*alertmanager)(nil)
	_ Refresher = (*alertmanager)(nil)
)

func newAlertmanager(to *httpReceiver) *alertmanager {
	return &alertmanager{httpReceiver: to, firing: map[string]account.Severity{}}
}

// RefreshInterval implements Refresher.
func (*alertmanager) RefreshInterval() time.Duration { return refreshEvery }

// Send implements Receiver.
func (a *alertmanager) Send(ctx context.Context, m Message) error {
	a.mu.Lock()
	firingSeverity := a.firing[m.ProblemKey]
	a.mu.Unlock()

	err := a.sendWithEncoder(ctx, m, func(m Message, _ secret.Value, now time.Time) (payload, error) {
		return jsonPayload(alertsForMessage(m, firingSeverity, now))
	})
	if err != nil {
		return err
	}

	a.mu.Lock()
	defer a.mu.Unlock()

	switch m.Kind {
	case Trouble, Reminder:
		a.firing[m.ProblemKey] = m.Severity
	case Resolved:
		delete(a.firing, m.ProblemKey)
	case Expiry, Roles, Test:
	}
	return nil
}

// Refresh resends the alerts of messages in one request, because an alert stops firing unless it is resent in time.
func (a *alertmanager) Refresh(ctx context.Context, messages []Message) error {
	// Alertmanager treats an alert with another severity as a new alert. Note each problem's current severity, so that its old alert can be
	// ended.
	firingSeverity := map[string]account.Severity{}
	a.mu.Lock()
	for _, m := range messages {
		firingSeverity[m.ProblemKey] = a.firing[m.ProblemKey]
	}
	a.mu.Unlock()

	// sendWithEncoder sanitizes only the message that is passed to it, an empty one here, so the encoder must sanitize the real messages.
	err := a.sendWithEncoder(ctx, Message{}, func(_ Message, _ secret.Value, now time.Time) (payload, error) {
		var all []alert
		for _, m := range messages {
			all = append(all, alertsForMessage(m.sanitized(), firingSeverity[m.ProblemKey], now)...)
		}
		return jsonPayload(all)
	})
	if err != nil {
		return err
	}

	a.mu.Lock()
	defer a.mu.Unlock()

	for _, m := range messages {
		if m.Kind == Trouble {
			a.firing[m.ProblemKey] = m.Severity
		}
	}
	return nil
}

// alertsForMessage converts m to Alertmanager alerts. If the problem already has a firing alert with another severity, the result includes
// an extra alert that ends the old alert.
func alertsForMessage(m Message, firingSeverity account.Severity, now time.Time) []alert {
	switch m.Kind {
	case Expiry, Roles, Test:
		return []alert{newAlert(m, AlertKindAndSeverity{m.Kind, m.Severity}, now, now.Add(oneTimeAlertLifetime))}
	case Resolved:
		var ended []alert
		for _, class := range alertsToEnd(m, firingSeverity) {
			ended = append(ended, newAlert(m, class, now, alertEndTime(m, now)))
		}
		return ended
	case Trouble, Reminder:
	}

	out := []alert{newAlert(m, AlertKindAndSeverity{Trouble, m.Severity}, now, now.Add(alertLifetime))}
	if firingSeverity != "" && firingSeverity != m.Severity {
		out = append(out, newAlert(m, AlertKindAndSeverity{Trouble, firingSeverity}, now, alertEndTime(m, now)))
	}
	return out
}

// alertEndTime returns an alert's end time. It prefers m.Time, which stays the same when the message is resent. If every resend carried the
// current time, an Alertmanager with a slow clock would always see an end in the future, and would keep the alert firing.
func alertEndTime(m Message, now time.Time) time.Time {
	if m.Time.IsZero() || m.Time.After(now) {
		return now
	}
	return m.Time
}

// alertsToEnd returns the alerts that must end when m resolves a problem. If the problem's severity is unknown, it returns an alert for
// each severity. That is harmless, because Alertmanager notifies people only if the ended alert was firing.
func alertsToEnd(m Message, firingSeverity account.Severity) []AlertKindAndSeverity {
	switch {
	case m.ReplacedAlert != AlertKindAndSeverity{}:
		return []AlertKindAndSeverity{m.ReplacedAlert}
	case firingSeverity != "":
		return []AlertKindAndSeverity{{Trouble, firingSeverity}}
	}

	var all []AlertKindAndSeverity
	for _, severity := range []account.Severity{account.SeverityCritical, account.SeverityWarning, account.SeverityUnknown} {
		if severity == m.Severity {
			return []AlertKindAndSeverity{{Trouble, severity}}
		}
		all = append(all, AlertKindAndSeverity{Trouble, severity})
	}
	return all
}

func newAlert(m Message, as AlertKindAndSeverity, now, ends time.Time) alert {
	starts := m.Since
	oneTime := m.Kind == Expiry || m.Kind == Roles || m.Kind == Test
	if starts.IsZero() || oneTime {
		starts = m.Time
	}
	if starts.IsZero() || starts.After(now) {
		starts = now // the start may be in the future if the engine's clock is ahead of the agent's
	}
	if starts.After(ends) {
		starts = ends // Alertmanager rejects an alert that starts after its end
	}

	out := alert{
		// The "trouble" label distinguishes problems with the same mount and name. The key is hashed to keep markup out of the label.
		Labels: map[string]string{
			"alertname": alertName(as.Kind),
			"severity":  string(as.Severity),
			"mount":     m.Mount,
			"name":      m.Name,
			"server":    serverLabel(m.ServerURL),
			"trouble":   dedupKey(m.ProblemKey)[:16],
		},
		Annotations: map[string]string{
			"summary":      m.heading(),
			"description":  m.textWithReadableTimes(),
			"integrations": strings.Join(m.memberLines(MaxMembers), "\n"),
		},
		StartsAt:     rfc3339(starts),
		EndsAt:       rfc3339(ends),
		GeneratorURL: m.Link,
	}

	maps.Copy(out.Annotations, m.details())
	delete(out.Annotations, "severity") // the severity is already a label
	dropEmpty(out.Labels)
	dropEmpty(out.Annotations)
	return out
}

// serverLabel returns the lower-case host of a URL, with its port unless that is 443. It returns "" for text that is not a URL. It does not
// use oracle.Host, which assumes a valid URL, because this package trusts no field of a message.
func serverLabel(serverURL string) string {
	at, err := url.Parse(serverURL)
	if err != nil {
		return ""
	}
	return strings.TrimSuffix(strings.ToLower(at.Host), ":443")
}

func alertName(kind MessageKind) string {
	switch kind {
	case Expiry:
		return alertExpiry
	case Roles:
		return alertRoles
	case Test:
		return alertTest
	case Trouble, Reminder, Resolved:
	}
	return alertTrouble
}

// dropEmpty deletes empty values, which Alertmanager treats as absent.
func dropEmpty(values map[string]string) {
	maps.DeleteFunc(values, func(_, value string) bool { return value == "" })
}

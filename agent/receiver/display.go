package receiver

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// fact is one row in a message's table of details.
type fact struct {
	label string
	value string
	// allowsMarkup lets a receiver format the row in its markup language, to emphasize the label. It must be false if the value is free
	// text from users, which could be interpreted as markup.
	allowsMarkup bool
}

// labelDescription is the label of the integration's description.
const labelDescription = "Description"

// labelAsFieldName converts the label to a field name. The description gets the name "integration_description", because Alertmanager alerts
// already use "description" for the message's text.
func (f fact) labelAsFieldName() string {
	if f.label == labelDescription {
		return "integration_description"
	}
	return strings.ReplaceAll(strings.ToLower(f.label), " ", "_")
}

// facts returns the non-empty details of the message.
func (m Message) facts() []fact {
	facts := []fact{
		{label: "Severity", value: m.severityText(), allowsMarkup: true},
		{label: "State", value: m.stateText(), allowsMarkup: true},
		{label: "Oracle user", value: m.Username},
		{label: "Vault namespace", value: m.Namespace, allowsMarkup: true},
		{label: "Vault path", value: m.vaultPath(), allowsMarkup: true},
		{label: "Server", value: m.ServerURL, allowsMarkup: true},
		{label: "Since", value: displayTime(m.Since), allowsMarkup: true},
		{label: m.expiryLabel(), value: m.expiryText(), allowsMarkup: true},
		{label: "Owner", value: m.Owner},
		{label: labelDescription, value: m.Description},
	}
	return slices.DeleteFunc(facts, func(f fact) bool { return f.value == "" })
}

func (m Message) expiryLabel() string {
	if m.Reason == string(account.ReasonPastMaxAge) {
		return "Maximum age reached"
	}
	return "Password expires"
}

// expiryText returns the password's expiry, or "" if it has none that people should see.
func (m Message) expiryText() string {
	if m.Expiry == nil || m.HideExpiry {
		return ""
	}
	return displayTime(*m.Expiry) + account.OrEarlierSuffix(m.ExpiryFromAssumedAge)
}

func (m Message) severityText() string {
	switch m.Kind {
	case Resolved:
		return cmp.Or(string(m.CloseReason), "resolved")
	case Test:
		return "test"
	case Trouble, Reminder, Expiry, Roles:
	}
	return string(m.Severity)
}

func (m Message) icon() string {
	switch {
	case m.Kind == Resolved && m.CloseReason == "":
		return "✅"
	case m.Kind == Test:
		return "🔔"
	case m.Severity == account.SeverityCritical:
		return "🔴"
	case m.Severity == account.SeverityWarning:
		return "🟠"
	}

	return "⚪"
}

// heading returns the title with an icon and any prefix, such as "Resolved:", so that a list of headings shows each message's kind.
func (m Message) heading() string {
	switch m.Kind {
	case Resolved:
		word := m.severityText()
		return m.icon() + " " + strings.ToUpper(word[:1]) + word[1:] + ": " + m.Title
	case Reminder:
		return m.icon() + " Still: " + m.Title
	case Test:
		return m.icon() + " Test: " + m.Title
	case Trouble, Expiry, Roles:
	}

	return m.icon() + " " + m.Title
}

func (m Message) stateText() string {
	if m.Reason == "" || m.Reason == m.State {
		return m.State
	}
	return strings.TrimSpace(m.State + " (" + m.Reason + ")")
}

// vaultPath returns the path at which Vault shows the subject of the message, or "" if the subject may no longer exist.
func (m Message) vaultPath() string {
	name := m.Name
	if m.MemberCount == 1 && len(m.GroupMembers) == 1 {
		name = m.GroupMembers[0].Name
	}

	switch {
	case m.Mount == "", m.State == StateSourceDown, m.Kind == Resolved && m.State == "":
		return ""
	case name == "":
		return m.Mount + "/report"
	case strings.Contains(name, "/"): // directories/NAME or signers/NAME, which is already a path
		return m.Mount + "/" + name
	}
	return m.Mount + "/status/" + name
}

// mountAndName returns MOUNT/NAME, or only the mount if the message has no name. Programs use it to identify what the message is about. It
// is not a path in Vault.
func (m Message) mountAndName() string {
	if m.Name == "" {
		return m.Mount
	}
	return m.Mount + "/" + m.Name
}

// textWithReadableTimes returns the message's text with its times formatted for people.
func (m Message) textWithReadableTimes() string { return clock.ReadableIn(m.Text) }

// command returns the one repair command to show. If the members of a group need different commands, it returns the first member's. The
// label is a line to show above the command, which names that member or the required shell. It is "" if there is nothing to name.
func (m Message) command() (label, command string) {
	var conditions []string
	command = m.RepairCommand
	if command == "" && len(m.GroupMembers) > 0 {
		command = m.GroupMembers[0].RepairCommand
	}
	if command != m.RepairCommand && m.MemberCount > 1 {
		conditions = append(conditions, fmt.Sprintf("for %s, which is one of the %d affected", m.GroupMembers[0].Name, m.MemberCount))
	}
	if shell.NeedsBash(command) {
		conditions = append(conditions, "in bash or zsh")
	}

	if len(conditions) > 0 {
		label = "The command " + strings.Join(conditions, ", ") + ":"
	}
	return label, command
}

// details returns the facts and the command by field name, for receivers that show fields.
func (m Message) details() map[string]string {
	details := map[string]string{}
	for _, fact := range m.facts() {
		details[fact.labelAsFieldName()] = fact.value
	}
	if _, command := m.command(); m.RepairCommand != "" {
		details["action"] = command
	} else if command != "" {
		details["action_for_first"] = command
	}
	return details
}

// memberLines returns a line for each group member, up to the limit. A final line counts the members that were left out.
func (m Message) memberLines(limit int) []string {
	var named []string
	for _, member := range m.GroupMembers[:min(limit, len(m.GroupMembers))] {
		line := member.Name
		if member.Username != "" && member.Username != m.Username {
			line += ", Oracle user: " + member.Username
		}
		if member.Owner != "" && member.Owner != m.Owner {
			line += ", owner: " + member.Owner
		}
		named = append(named, line)
	}

	switch more := m.MemberCount - len(named); {
	case more > 0 && len(named) > 0:
		named = append(named, fmt.Sprintf("and %d more", more))
	case more > 0 && m.Kind != Resolved: // the text of a Resolved message already counts the members
		named = append(named, fmt.Sprintf("%d integrations", more))
	}
	return named
}

// displayTime formats a time in UTC for people. It returns "" for the zero time.
func displayTime(at time.Time) string {
	if at.IsZero() {
		return ""
	}
	return at.UTC().Format("2006-01-02 15:04 UTC")
}

// rfc3339 formats a time in UTC for programs. It returns "" for the zero time.
func rfc3339(at time.Time) string {
	if at.IsZero() {
		return ""
	}
	return at.UTC().Format(time.RFC3339Nano)
}

package output

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// labelColumns is the width of a view's first column, including the gap after it.
const labelColumns = 12

// field is one labelled line of the view of an integration. A field without text is not shown.
type field struct {
	label, text string
	colour      colour
	command     bool // text is a shell command, which must stay on one line
}

// writeDetails writes the view of each integration, and a summary if there are several.
func (v StatusView) writeDetails(w io.Writer, style Style) error {
	var views []string
	for _, s := range estate.ByUrgency(v.Statuses) {
		var view strings.Builder
		for _, f := range v.detailFields(s) {
			view.WriteString(f.format(style))
		}
		views = append(views, view.String())
	}

	if len(views) > 1 {
		views = append(views, v.severityCountsText()+".\n")
	}
	_, err := io.WriteString(w, strings.Join(views, "\n"))
	return err
}

func (f field) format(style Style) string {
	indent := strings.Repeat(" ", labelColumns)
	text := strings.TrimPrefix(Paragraph(f.text, indent, style.Width), indent)
	switch {
	case text == "":
		return ""
	case f.command:
		text = PrintableCommand(f.text)
	case style.Colour && f.colour != "":
		text = string(f.colour) + text + reset
	}

	return pad(f.label, labelColumns) + text + "\n"
}

// detailFields returns the lines of the view of s.
func (v StatusView) detailFields(s estate.Status) []field {
	fields := []field{
		{label: "Name", text: v.label(s.Mount, s.Name)},
		{label: "Namespace", text: v.Namespace},
		{label: "User", text: s.Username},
		{label: "Pod", text: s.Pod()},
		{label: "Access", text: watchedAccessText(s)},
		{label: "State", text: stateText(s, v.Now), colour: colourOf(s.Severity)},
		{label: "Why", text: s.Message},
		{label: "What to do", text: s.RepairCommand, command: true},
		{label: "Expiry", text: expiryText(s, v.Now)},
		{label: "Last check", text: lastCheckText(s, v.Now)},
		{label: "Next check", text: nextCheckText(s, v.Now)},
		{label: "Rotation", text: rotationText(s, v.Now)},
	}

	fields = append(fields, standbyFields(s)...)
	fields = append(fields, tokenFields(s)...)
	fields = append(fields, field{label: "Owner", text: s.Owner}, field{label: "Description", text: s.Description})
	for _, warning := range wording.WarningsForAgentUsers(s.Warnings) {
		fields = append(fields, field{label: "Warning", text: warning})
	}

	if change := s.RolesChange; change != nil {
		fields = append(fields, field{label: "Roles", text: fmt.Sprintf("changed in Oracle on %s: %s", dateText(change.Time), change)})
	}
	return fields
}

// watchedAccessText says that s is a watched user, or returns "" if it is none.
func watchedAccessText(s estate.Status) string {
	if !s.Watched() {
		return ""
	}
	return "none: watched through the directory " + s.Directory + ", without a login"
}

// verdictText returns a state with its severity and reason, such as "locked, critical (account_locked)", or just "ok".
func verdictText(state account.State, severity account.Severity, reason account.Reason) string {
	switch {
	case severity == account.SeverityOK:
		return string(state)
	case state == account.StateOK:
		return fmt.Sprintf("ok, with a %s (%s)", severity, reason)
	}
	return fmt.Sprintf("%s, %s (%s)", state, severity, reason)
}

func stateText(s estate.Status, now time.Time) string {
	text := verdictText(s.State, s.Severity, s.Reason)
	if s.StateSince != nil && s.State != account.StateOK {
		text += ", for " + durationText(max(0, now.Sub(*s.StateSince)))
	}
	return text
}

// expiryText describes when the password or client secret expires. It describes the expiry of the signer's certificate instead if the
// integration has only tokens, or if its reason is that the certificate is expiring or has expired.
func expiryText(s estate.Status, now time.Time) string {
	aboutCertificate := s.Reason == account.ReasonCertificateExpiring || s.Reason == account.ReasonCertificateExpired
	switch {
	case s.HasClientSecret() && s.SecretExpiry == nil:
		return ""
	case s.HasClientSecret():
		return "none in Oracle; client_secret_max_age ends on " + dateAndDistance(*s.SecretExpiry, now)
	case s.Token != nil && (s.Access == account.AccessToken || aboutCertificate):
		return expirySentence("the signer's certificate", s.Token.CertificateExpiry, now)
	case s.PasswordEndedBeforeExpiry(now):
		return ""
	case s.Expiry != nil && s.ExpiresByPolicyOnly():
		return "none in Oracle; password_max_age ends on " + dateAndDistance(*s.Expiry, now) + account.OrEarlierSuffix(s.ExpiryFromAssumedAge(now))
	case s.Reason == account.ReasonPastExpiry && s.Expiry != nil: // the password still works
		return "the password was due to expire on " + dateAndDistance(*s.Expiry, now) + account.OrEarlierSuffix(s.ExpiryFromAssumedAge(now))
	case s.ExpiryFromAssumedAge(now):
		return expirySentence("the password", s.Expiry, now) + ", or earlier if it was not new when it was stored"
	}

	return expirySentence("the password", s.Expiry, now)
}

func expirySentence(subject string, at *time.Time, now time.Time) string {
	switch {
	case at == nil:
		return ""
	case at.After(now):
		return subject + " expires on " + dateAndDistance(*at, now)
	}
	return subject + " expired on " + dateAndDistance(*at, now)
}

func lastCheckText(s estate.Status, now time.Time) string {
	switch {
	case s.LastCheck == nil && s.Unreadable():
		return ""
	case s.LastCheck == nil && s.CredentialVersion > 1:
		return "none since the credential changed"
	case s.LastCheck == nil:
		return "none yet"
	}

	text := dateTimeText(*s.LastCheck) + ", " + timeAgoText(s.LastCheck, now)
	if s.InconclusiveCheckCount > 0 {
		text += ", without a result"
	}
	return text
}

func nextCheckText(s estate.Status, now time.Time) string {
	switch {
	case s.Unreadable():
		return "none until the entry can be read"
	case s.NextCheck == nil && s.RotationInProgress():
		return "after the rotation"
	case s.NextCheck == nil && s.NeedsNoRepair():
		return "none is scheduled"
	case s.NextCheck == nil:
		return "none until a person acts"
	}

	text := scheduledTimeText(*s.NextCheck, now)
	if s.HeldAt(now) && s.HeldAt(*s.NextCheck) {
		text += "; the lockout guard holds logins with this password"
	}
	return text
}

// rotationText describes a running or failed rotation, or else the next one. It omits the next one while a problem may delay it.
func rotationText(s estate.Status, now time.Time) string {
	_, failure := estate.ParseRotationError(s.RotationError)
	onSchedule := !s.HeldAt(now) && !s.Critical() && (s.NeedsNoRepair() || s.State == account.StateExpiring)
	switch {
	case DescribePhase(s.RotationPhase) != "":
		return DescribePhase(s.RotationPhase)
	case s.Access == account.AccessToken, s.Watched():
		return ""
	case failure != "" && !strings.Contains(s.Message, failure):
		return "the last one failed: " + failure
	case s.RotationOff():
		return "off (auto_rotate=false)"
	case s.Frozen:
		return "frozen (disable_automated_rotation=true)"
	case s.NextRotation != nil && onSchedule:
		return scheduledTimeText(*s.NextRotation, now)
	}

	return ""
}

// standbyFields returns the lines about the other account of a pair.
func standbyFields(s estate.Status) []field {
	other := s.Standby
	if other == nil {
		return nil
	}
	fields := []field{{label: "Standby", text: other.Username + ": " + verdictText(other.State, other.Severity, other.Reason)}}
	if other.OK() || other.Reason == s.Reason {
		return fields
	}
	return append(fields, adviceLinesNotYetShown(s, other.Message, other.RepairCommand, other.Warnings)...)
}

// tokenFields returns the lines about access by tokens. It omits the result of the last token check if the integration has no password,
// because its own state is then that result, or if the account has since been found locked or disabled.
func tokenFields(s estate.Status) []field {
	token := s.Token
	if token == nil {
		return nil
	}

	text := "from the signer " + token.Signer
	switch {
	case s.HasClientSecret() && s.ClientSecretSetAt != nil:
		return []field{{label: "Tokens", text: "from a client secret of " + dateText(*s.ClientSecretSetAt)}}
	case s.Access == account.AccessToken:
		return []field{{label: "Tokens", text: text + "; no password is stored"}}
	case s.State == account.StateLocked, s.State == account.StateDisabled:
		return []field{{label: "Tokens", text: text}}
	}

	fields := []field{{label: "Tokens", text: text + ": " + verdictText(token.State, token.Severity, token.Reason)}}
	if token.Severity == account.SeverityOK || token.Reason == s.Reason {
		return fields
	}
	return append(fields, adviceLinesNotYetShown(s, token.Message, token.RepairCommand, token.Warnings)...)
}

// adviceLinesNotYetShown returns the lines for the message, action and warnings of a standby account or a token check. It omits whatever the view
// already shows for the integration s.
func adviceLinesNotYetShown(s estate.Status, message, action string, warnings []string) []field {
	unsaid := slices.DeleteFunc(strings.SplitAfter(message, ". "), func(sentence string) bool {
		return strings.Contains(s.Message, strings.TrimSpace(sentence))
	})
	fields := []field{{text: strings.Join(unsaid, "")}}
	if action != s.RepairCommand {
		fields = append(fields, field{text: action, command: true})
	}

	for _, warning := range wording.WarningsForAgentUsers(warnings) {
		if !slices.Contains(s.Warnings, warning) {
			fields = append(fields, field{text: warning})
		}
	}
	return fields
}

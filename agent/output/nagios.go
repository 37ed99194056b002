package output

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"time"
	"unicode/utf8"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// The output follows the Monitoring Plugins Development Guidelines, sections 2.1, 2.5 and 2.6: a line with a summary and
// performance data, followed by long text. Thresholds are ranges, so "14:" alerts on values below 14.

const (
	// maxHeadlineNames limits the names in the first line, because pagers show little text.
	maxHeadlineNames = 5
	// maxPerfSeries is the most integrations that the performance data lists individually. With more, it contains only totals.
	maxPerfSeries = 100
)

// Nagios truncates a plugin's output at 8 KB, so each part has a limit in bytes.
const (
	outputBytes   = 8000
	headlineBytes = 1000
	perfDataBytes = 5000 // reserved for performance data, so that a long headline cannot crowd it out and leave gaps in graphs
	lineBytes     = 900  // for each line of the long text, which leaves room for a message of 100 words
)

// writeNagios writes the summary line, followed by the services and problems, the failed requests, the caller's extra lines, and the notes.
func (v StatusView) writeNagios(w io.Writer, more []string) error {
	var details []string
	for _, s := range v.TroubledServices {
		details = append(details, fmt.Sprintf("%s is %s (%s): %s", v.label(s.Mount, s.Path()), s.State, s.Severity, s.Message))
		if s.RepairCommand != "" {
			details = append(details, nagiosLine(explanationLine{text: s.RepairCommand, command: true}, s.Mount))
		}
	}

	for _, p := range estate.GroupProblemsByCause(v.Statuses) {
		verb := "is"
		if len(p) > 1 {
			verb = "are"
		}
		var lines []string
		for _, line := range v.explain(p) {
			lines = append(lines, nagiosLine(line, p[0].Mount, p[0].Name))
		}
		lines[0] = fmt.Sprintf("%s %s %s (%s, %s): %s", v.affectedIntegrationsText(p), verb, p[0].State, p[0].Severity, p[0].Reason, lines[0])
		details = append(details, lines...)
	}

	for _, fault := range v.Faults {
		details = append(details, v.faultText(fault))
		if fault.RepairCommand != "" {
			details = append(details, nagiosLine(explanationLine{text: fault.RepairCommand, command: true}, fault.Mount, fault.IntegrationName))
		}
	}

	details = append(details, more...)
	for _, note := range v.notes() {
		details = append(details, note.text)
	}

	first := fmt.Sprintf("%s - %s | %s\n", nagiosStatusPrefix(v.ExitCode()), clipBytes(nagiosText(v.nagiosSummaryText()), headlineBytes), v.perfData())
	_, err := io.WriteString(w, first+nagiosLongText(details, outputBytes-len(first), v.Mounts))
	return err
}

// nagiosSpecial holds the characters that Nagios interprets in a plugin's output, or by default removes from notifications.
const nagiosSpecial = "|;`~$&'\"<>\\"

// nagiosLine returns the text of a line about a mount or an integration. If the line is a command that is too long, or has characters that
// Nagios would alter, it substitutes the agent's status command, which prints the original command.
func nagiosLine(l explanationLine, mount string, name ...string) string {
	if !l.command {
		return l.text
	}
	const label = "What to do: "
	if strings.ContainsAny(l.text, nagiosSpecial) || len(label+l.text) > lineBytes {
		return label + estate.AgentCommandLine("status", mount, name...)
	}
	return label + l.text
}

// nagiosLongText joins as many lines as fit into the given number of bytes. If some do not fit, the text ends with "and N more".
func nagiosLongText(lines []string, room int, mounts []string) string {
	command := "oracle-financials-agent status"
	for _, mount := range mounts {
		command += " --mount " + shell.Quote(mount)
	}
	rest := func(count int) string { return fmt.Sprintf("and %d more: run %s to see all\n", count, command) }

	var text strings.Builder
	for i, line := range lines {
		line = clipBytes(nagiosText(line), lineBytes) + "\n"
		after := 0 // bytes reserved for the "and N more" line
		if i < len(lines)-1 {
			after = len(rest(len(lines)))
		}
		if text.Len()+len(line)+after > room {
			text.WriteString(rest(len(lines) - i))
			break
		}
		text.WriteString(line)
	}

	return text.String()
}

// clipBytes truncates text at a rune boundary and appends an ellipsis, if text exceeds the limit in bytes.
func clipBytes(text string, most int) string {
	if len(text) <= most {
		return text
	}
	at := most - len("…")
	for !utf8.RuneStart(text[at]) {
		at--
	}
	return text[:at] + "…"
}

// WriteNagiosFault writes an UNKNOWN line for a command that failed before it got any status.
func WriteNagiosFault(w io.Writer, sentence string) error {
	_, err := fmt.Fprintf(w, "%s - %s\n", nagiosStatusPrefix(ExitUnknown), nagiosText(sentence))
	return err
}

func nagiosStatusPrefix(code int) string {
	words := map[int]string{ExitOK: "OK", ExitWarning: "WARNING", ExitCritical: "CRITICAL"}
	return "ORACLE-FINANCIALS " + cmp.Or(words[code], "UNKNOWN")
}

// nagiosText returns text as one printable line. It replaces "|", which Nagios reads as the start of the performance data.
func nagiosText(text string) string { return strings.ReplaceAll(PrintableLine(text), "|", "/") }

// nagiosSummaryText returns the text of the summary line: urgent expiries, problems, failed requests and services in trouble.
func (v StatusView) nagiosSummaryText() string {
	var parts []string
	if len(v.CriticalReminders) > 0 {
		parts = append(parts, fmt.Sprintf("%d expiring within %d days", len(v.CriticalReminders), estate.UrgentDays))
	}

	counts := v.tally()
	if problems := counts[account.SeverityCritical] + counts[account.SeverityWarning]; problems > 0 {
		parts = append(parts, fmt.Sprintf("%d of %d with problems: %s", problems, len(v.Statuses), v.urgentNames(problems)))
	} else if unknown := counts[account.SeverityUnknown]; unknown > 0 {
		parts = append(parts, fmt.Sprintf("%d of %d in an unknown state: %s", unknown, len(v.Statuses), v.urgentNames(unknown)))
	}

	if len(v.Faults) > 0 {
		what := "cannot be read: "
		if v.Faults[0].CheckInconclusive {
			what = "not verified: "
		}
		parts = append(parts, what+v.faultText(v.Faults[0]))
	}

	switch {
	case len(v.Faults) > 1:
		parts = append(parts, fmt.Sprintf("and %d more", len(v.Faults)-1))
	case len(parts) == 0 && len(v.Statuses) == 0:
		parts = append(parts, "no integrations")
	case len(parts) == 0:
		parts = append(parts, fmt.Sprintf("%d of %d ok", len(v.Statuses), len(v.Statuses)))
	}

	if len(v.TroubledServices) > 0 {
		parts = append(parts, "in trouble: "+v.troubledServiceNames(maxHeadlineNames))
	}
	return strings.Join(parts, "; ")
}

// urgentNames returns a short list of the n most urgent integrations and their states.
func (v StatusView) urgentNames(n int) string {
	var names []string
	for _, s := range estate.ByUrgency(v.Statuses)[:n] {
		names = append(names, fmt.Sprintf("%s %s", v.label(s.Mount, s.Name), s.State))
	}
	return shortList(names, maxHeadlineNames)
}

func (v StatusView) faultText(f FailedRequest) string {
	if f.IntegrationName == "" {
		return PrintableLine(f.Mount) + ": " + PrintableLine(f.Message)
	}
	return v.label(f.Mount, f.IntegrationName) + ": " + PrintableLine(f.Message)
}

// perfData returns the performance data: the count of each severity, and the days until each known password expiry.
func (v StatusView) perfData() string {
	counts := v.tally()
	var data []string
	for _, severity := range estate.Severities() {
		data = append(data, fmt.Sprintf("%s=%d;;;0;%d", severity, counts[severity], len(v.Statuses)))
	}

	countsOnly := strings.Join(data, " ")
	if len(v.Statuses) > maxPerfSeries {
		return countsOnly
	}

	for _, s := range v.Statuses { // not sorted by urgency, because graphs need a stable order
		// A negative number of days is critical, unless Oracle does not expire the password.
		critical := "0:" // the Nagios threshold for under 0
		if s.ExpiresByPolicyOnly() {
			critical = ""
		}
		if s.ExpiryDays != nil && !s.ExpiryUnknown {
			data = append(data, fmt.Sprintf("%s=%d;%s;%s", perfLabel(v.label(s.Mount, s.Name)+" days"), *s.ExpiryDays, nagiosExpiryThreshold(s), critical))
		}
	}

	if withExpiries := strings.Join(data, " "); len(withExpiries) <= perfDataBytes {
		return withExpiries
	}
	return countsOnly
}

func perfLabel(label string) string {
	return "'" + strings.NewReplacer("'", "''", "=", "_").Replace(nagiosText(label)) + "'"
}

// nagiosExpiryThreshold returns the integration's expiry_warning as a Nagios threshold, such as "14:" for under 14 days, or "" if it is
// unknown.
func nagiosExpiryThreshold(s estate.Status) string {
	if s.Rules.ExpiryWarningSeconds == nil {
		return ""
	}
	return fmt.Sprintf("%d:", time.Duration(*s.Rules.ExpiryWarningSeconds)*time.Second/account.Day)
}

package output

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// The form of what is written here is that of the Monitoring Plugins Development Guidelines, 2.1, 2.5 and 2.6: one line with
// a text and performance data, then long text; thresholds are ranges, of which "14:" is "less than 14 is bad".

const (
	// namedAtMost is how many integrations the first line names: pagers show little more.
	namedAtMost = 5
	// measuredAtMost is up to how many integrations each gets performance data of its own, where measuredBytes hold it all.
	measuredAtMost = 100
)

// Nagios reads 8 KB of what a plugin says, and cuts the rest off wherever that is. So all of it has room, in bytes.
const (
	outputBytes   = 8000
	headlineBytes = 1000
	measuredBytes = 5000 // whatever the headline is: a graph that comes and goes is none
	lineBytes     = 600  // of the long text
)

// nagios writes one line, and then in long text what is not ok, what could not be asked, and what else there is to say.
func (e Estate) nagios(w io.Writer, more []string) error {
	var long []string
	for _, p := range estate.GroupProblems(e.Statuses) {
		verb := "is"
		if len(p) > 1 {
			verb = "are"
		}
		lines := e.explain(p)
		lines[0] = fmt.Sprintf("%s %s %s (%s, %s): %s", e.subject(p), verb, p[0].State, p[0].Severity, p[0].Reason, lines[0])
		long = append(long, lines...)
	}
	for _, fault := range e.Faults {
		long = append(long, e.fault(fault))
	}
	first := fmt.Sprintf("%s - %s | %s\n", service(e.ExitCode()), clipBytes(harmless(e.headline()), headlineBytes), e.measured())
	_, err := io.WriteString(w, first+longText(slices.Concat(long, more, e.notes()), outputBytes-len(first)))
	return err
}

// longText is as many lines as there is room for, and how many more there are.
func longText(lines []string, room int) string {
	const rest = "and %d more: run oracle-financials-agent status to see all\n"
	var text strings.Builder
	for i, line := range lines {
		line = clipBytes(harmless(line), lineBytes) + "\n"
		after := 0 // what it takes to say that there are more
		if i < len(lines)-1 {
			after = len(fmt.Sprintf(rest, len(lines)))
		}
		if text.Len()+len(line)+after > room {
			fmt.Fprintf(&text, rest, len(lines)-i)
			break
		}
		text.WriteString(line)
	}
	return text.String()
}

// clipBytes cuts a text that has too many bytes between two letters, and shows that it did.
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

// NagiosFault writes the line of a command that could ask nothing at all.
func NagiosFault(w io.Writer, sentence string) error {
	_, err := fmt.Fprintf(w, "%s - %s\n", service(ExitUnknown), harmless(sentence))
	return err
}

func service(code int) string {
	words := map[int]string{ExitOK: "OK", ExitWarning: "WARNING", ExitCritical: "CRITICAL"}
	word, known := words[code]
	if !known {
		word = "UNKNOWN"
	}
	return "ORACLE-FINANCIALS " + word
}

// harmless is plain text without the bar that begins performance data.
func harmless(text string) string { return strings.ReplaceAll(plain(text), "|", "/") }

// headline is what a pager shows.
func (e Estate) headline() string {
	var parts []string
	counts := e.tally()
	if hands := counts[account.SeverityCritical] + counts[account.SeverityWarning]; hands > 0 {
		parts = append(parts, fmt.Sprintf("%d of %d with problems: %s", hands, len(e.Statuses), e.named(hands)))
	} else if unknown := counts[account.SeverityUnknown]; unknown > 0 {
		parts = append(parts, fmt.Sprintf("%d of %d in an unknown state: %s", unknown, len(e.Statuses), e.named(unknown)))
	}
	if len(e.Faults) > 0 {
		parts = append(parts, "cannot be read: "+e.fault(e.Faults[0]))
	}
	switch {
	case len(e.Faults) > 1:
		parts = append(parts, fmt.Sprintf("and %d more", len(e.Faults)-1))
	case len(parts) == 0 && len(e.Statuses) == 0:
		parts = append(parts, "no integrations")
	case len(parts) == 0:
		parts = append(parts, fmt.Sprintf("%d of %d ok", len(e.Statuses), len(e.Statuses)))
	}
	return strings.Join(parts, "; ")
}

// named names the most urgent, as many as a line has room for.
func (e Estate) named(n int) string {
	var names []string
	for _, s := range estate.ByUrgency(e.Statuses)[:n] {
		names = append(names, fmt.Sprintf("%s %s", e.label(s.Mount, s.Name), s.State))
	}
	return shortList(names, namedAtMost)
}

// fault says what could not be asked, and why.
func (e Estate) fault(f Fault) string {
	if f.Name == "" {
		return plain(f.Mount) + ": " + plain(f.Message)
	}
	return e.label(f.Mount, f.Name) + ": " + plain(f.Message)
}

// measured is the performance data: how many there are of each severity, and the days that each password has left. What is
// not known has no value.
func (e Estate) measured() string {
	counts := e.tally()
	var data []string
	for _, severity := range []account.Severity{account.SeverityCritical, account.SeverityWarning, account.SeverityUnknown, account.SeverityOK} {
		data = append(data, fmt.Sprintf("%s=%d;;;0;%d", severity, counts[severity], len(e.Statuses)))
	}
	whole := strings.Join(data, " ")
	if len(e.Statuses) > measuredAtMost {
		return whole
	}
	for _, s := range e.Statuses { // in an order that stays: graphs are drawn by it
		if s.ExpiryDays != nil {
			data = append(data, fmt.Sprintf("%s=%d;%s;0:", quoted(e.label(s.Mount, s.Name)+" days"), *s.ExpiryDays, warnFrom(s)))
		}
	}
	if each := strings.Join(data, " "); len(each) <= measuredBytes {
		return each
	}
	return whole
}

// quoted is a label of performance data.
func quoted(label string) string {
	return "'" + strings.NewReplacer("'", "''", "=", "_").Replace(harmless(label)) + "'"
}

// warnFrom is the range outside of which an expiry is a warning, from the rules that the status goes by.
func warnFrom(s estate.Status) string {
	var said struct {
		Rules struct {
			Warning *int64 `json:"expiry_warning"` // in seconds
		} `json:"rules"`
	}
	if err := json.Unmarshal(s.Said, &said); err != nil || said.Rules.Warning == nil {
		return ""
	}
	return fmt.Sprintf("%d:", time.Duration(*said.Rules.Warning)*time.Second/account.Day)
}

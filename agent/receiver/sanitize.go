package receiver

import (
	"net/url"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"vault-plugin-secrets-oracle-financials/internal/prose"
)

// Length limits in characters. Longer text is cut, so that receivers do not reject the message. The engine's texts are usually far shorter.
const (
	maxQuote = 200 // text quoted from a receiver's response
	maxTitle = 150 // the limit of Slack's header
	maxText  = 2900
	maxName  = 300
	maxLink  = 2000

	maxAction = 1000 // a longer command is left out, not cut

	maxQuotation = 50 // Message.OracleQuote, which goes into the subject of an e-mail

	maxDescription = 1000 // the longest description that the engine accepts
)

// oneLine returns untrusted text as one line of at most limit characters, with U+FFFD for each unprintable one.
func oneLine(text string, limit int) string {
	return prose.Shorten(prose.Line(beginningOf(text), unicode.ReplacementChar), limit)
}

// beginningOf returns far more of text than any message shows, so that cleaning a huge text takes little time.
func beginningOf(text string) string { return text[:min(len(text), 64<<10)] }

// cleanLines applies oneLine to each line of text, and drops empty lines.
func cleanLines(text string, limit int) string {
	var kept []string
	for line := range strings.Lines(beginningOf(text)) {
		if line = oneLine(line, limit); line != "" {
			kept = append(kept, line)
		}
	}
	return prose.Shorten(strings.Join(kept, "\n"), limit)
}

// safeCommandOrEmpty returns command unchanged, or "" if it is too long or is not one line of visible characters. A command that was cut or
// cleaned could do something else than the engine meant.
func safeCommandOrEmpty(command string) string {
	hidden := func(r rune) bool { return !unicode.IsPrint(r) }
	if utf8.RuneCountInString(command) > maxAction || !utf8.ValidString(command) || strings.ContainsFunc(command, hidden) {
		return ""
	}
	return command
}

// sanitized returns a copy of m whose text is safe to display. Every receiver's format is built from this copy.
func (m Message) sanitized() Message {
	m.Title = oneLine(m.Title, maxTitle)
	m.OracleQuote = oneLine(m.OracleQuote, maxQuotation)
	m.Text = cleanLines(m.Text, maxText)
	m.RepairCommand = safeCommandOrEmpty(m.RepairCommand)
	m.Link = httpURLOrEmpty(m.Link)
	for _, field := range []*string{&m.Namespace, &m.Mount, &m.Name, &m.State, &m.Reason, &m.ServerURL} {
		*field = oneLine(*field, maxName)
	}
	m.IntegrationInfo = m.IntegrationInfo.sanitized()

	// The members are copied first, because the caller still has the slice.
	m.GroupMembers = slices.Clone(m.GroupMembers[:min(len(m.GroupMembers), MaxMembers)])
	for i, member := range m.GroupMembers {
		m.GroupMembers[i] = member.sanitized()
	}
	m.MemberCount = max(m.MemberCount, len(m.GroupMembers))
	return m
}

func (m GroupMember) sanitized() GroupMember {
	m.Name = oneLine(m.Name, maxName)
	m.State = oneLine(m.State, maxName)
	m.Reason = oneLine(m.Reason, maxName)
	m.RepairCommand = safeCommandOrEmpty(m.RepairCommand)
	m.IntegrationInfo = m.IntegrationInfo.sanitized()
	return m
}

func (info IntegrationInfo) sanitized() IntegrationInfo {
	info.Username = oneLine(info.Username, maxName)
	info.Owner = oneLine(info.Owner, maxName)
	info.Description = oneLine(info.Description, maxDescription)
	return info
}

// httpURLOrEmpty returns link if it is a valid HTTP URL, and "" otherwise. An invalid link could make a receiver reject the whole message.
func httpURLOrEmpty(link string) string {
	at, err := url.Parse(link)
	if err != nil || at.Host == "" || (at.Scheme != "https" && at.Scheme != "http") || len(link) > maxLink {
		return ""
	}
	return at.String()
}

package receiver

import (
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/wneessen/go-mail"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// compose returns the e-mail for m, which must be sanitized.
func (e *email) compose(m Message) *mail.Msg {
	// The library's default encoding, quoted-printable, lets a long command arrive as one line.
	out := mail.NewMsg(mail.WithNoDefaultUserAgent())
	out.FromMailAddress(e.from)
	out.ToMailAddress(e.to...)
	out.SetDateWithValue(cmp.Or(m.Time, clock.Now()).UTC())

	// The subject's prefix, such as "[critical]", changes within a thread. Exchange still groups the messages if each subject ends with the
	// value of the header Thread-Topic.
	topic := m.Title + " (Oracle Financials)"
	if m.Username != "" {
		topic = m.Title + " (Oracle user " + m.Username + ")"
	}
	if m.OracleQuote != "" {
		topic += `: "` + m.OracleQuote + `"`
	}

	out.Subject(escapeEncodedWords("[" + m.emailSubjectPrefix() + "] " + topic))
	out.SetGenHeader("Thread-Topic", escapeEncodedWords(topic))
	out.SetGenHeader("Thread-Index", e.threadIndex(m))
	out.SetGenHeader(mail.HeaderMessageID, e.messageID(m.ID))

	if m.Thread != "" {
		out.SetGenHeader(mail.HeaderInReplyTo, e.messageID(m.Thread))
		out.SetGenHeader(mail.HeaderReferences, e.messageID(m.Thread))
	}

	out.SetGenHeader("Auto-Submitted", "auto-generated")           // RFC 3834: no out-of-office replies
	out.SetGenHeader("X-Auto-Response-Suppress", "OOF, AutoReply") // tells Exchange to send no automatic replies
	out.SetGenHeader(mail.HeaderUserAgent, "oracle-financials-agent")
	out.SetBodyString(mail.TypeTextPlain, m.emailBody())
	return out
}

// hashMessageID returns the hash of a message's ID. It includes the receiver's name, because mail programs hide a second message with the same
// Message-ID, and two receivers may send different reminders with the same ID to one person.
func (e *email) hashMessageID(id string) [sha256.Size]byte {
	return sha256.Sum256([]byte(e.cfg.Name + "\n" + id))
}

func (e *email) messageID(id string) string {
	_, domain, _ := strings.Cut(e.from.Address, "@")
	return fmt.Sprintf("<%.16x@%s>", e.hashMessageID(id), domain)
}

// threadIndex returns the header by which Outlook finds a thread: 22 bytes that identify the thread, and five more in a reply.
func (e *email) threadIndex(m Message) string {
	first := e.hashMessageID(cmp.Or(m.Thread, m.ID))
	own := e.hashMessageID(m.ID)
	index := append([]byte{1}, first[:21]...)
	if m.Thread != "" {
		index = append(index, own[:5]...)
	}
	return base64.StdEncoding.EncodeToString(index)
}

// wordBytes is the number of bytes of text in one encoded word (RFC 2047). It is small enough for the word to fit on the first line of a
// header, after the header's name.
const wordBytes = 30

// escapeEncodedWords protects header text that contains "=?", which a mail program would decode as an encoded word (RFC 2047), by encoding
// the whole text. The mail library does not do this, because it encodes only text that is not ASCII.
func escapeEncodedWords(text string) string {
	if !strings.Contains(text, "=?") {
		return text
	}

	var words []string
	for text != "" {
		end := min(wordBytes, len(text))
		for end < len(text) && !utf8.RuneStart(text[end]) {
			end++
		}
		words = append(words, "=?UTF-8?b?"+base64.StdEncoding.EncodeToString([]byte(text[:end]))+"?=")
		text = text[end:]
	}

	return strings.Join(words, " ")
}

// emailSubjectPrefix returns the start of the subject, such as "critical", "still critical" or "resolved".
func (m Message) emailSubjectPrefix() string {
	if m.Kind == Reminder {
		return "still " + m.severityText()
	}
	return m.severityText()
}

// emailBody returns the text of the e-mail. It begins with the effect on applications, because mail programs show the first line in their lists.
func (m Message) emailBody() string {
	paragraphs := []string{cmp.Or(m.textWithReadableTimes(), m.Title)}
	label, command := m.command()
	if label != "" {
		paragraphs = append(paragraphs, label)
	}
	if command != "" {
		paragraphs = append(paragraphs, "    "+command)
	}

	// Indent the lines of members and facts, because Outlook joins lines that are not indented.
	if members := m.memberLines(MaxMembers); len(members) > 0 {
		paragraphs = append(paragraphs, "This concerns:\n  "+strings.Join(members, "\n  "))
	}

	var facts []string
	for _, fact := range m.facts() {
		facts = append(facts, fmt.Sprintf("  %-20s %s", fact.label+":", fact.value))
	}
	paragraphs = append(paragraphs, strings.Join(facts, "\n"))
	if m.Link != "" {
		paragraphs = append(paragraphs, "Status page: "+m.Link)
	}
	paragraphs = append(paragraphs, "Sent by oracle-financials-agent, which reports on the Oracle Fusion users\n"+
		"that your organization manages or watches with Vault.")
	return strings.Join(paragraphs, "\n\n") + "\n"
}

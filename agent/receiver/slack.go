package receiver

import (
	"html"
	"slices"
	"strings"
	"time"
	"unicode/utf16"

	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// Slack's limits in characters, from the Block Kit reference.
const (
	slackMaxHeaderChars = 150
	slackMaxTextChars   = 3000
	slackMaxFieldChars  = 2000
)

// slackMembersPerSection limits the group members in one Slack section, so that their lines fit into slackMaxTextChars characters.
const slackMembersPerSection = 10

// slackMaxFields is the most fields that Slack accepts in one section.
const slackMaxFields = 10

type slackMessage struct {
	Text   string       `json:"text"` // fallback for push notifications and screen readers
	Blocks []slackBlock `json:"blocks"`
}

type slackBlock struct {
	Type   string            `json:"type"`
	Text   *slackTextObject  `json:"text,omitempty"`
	Fields []slackTextObject `json:"fields,omitempty"`
}

// slackTextObject is a plain_text or mrkdwn object. Verbatim turns off automatic links and mentions.
type slackTextObject struct {
	Type     string `json:"type"`
	Text     string `json:"text"`
	Verbatim bool   `json:"verbatim,omitempty"`
	Emoji    *bool  `json:"emoji,omitempty"`
}

// encodeSlack returns a message for an incoming webhook.
func encodeSlack(m Message, _ secret.Value, _ time.Time) (payload, error) {
	heading := slackTextObject{Type: "plain_text", Text: slackEscaped(m.heading(), slackMaxHeaderChars)}
	blocks := []slackBlock{{Type: "header", Text: &heading}}
	if m.Text != "" {
		// Use plain text, because the message may quote Oracle.
		blocks = append(blocks, slackBlock{Type: "section", Text: slackPlain(m.textWithReadableTimes(), slackMaxTextChars)})
	}
	blocks = append(blocks, slackCommand(m.command())...)
	for lines := range slices.Chunk(m.memberLines(MaxMembers), slackMembersPerSection) {
		blocks = append(blocks, slackBlock{Type: "section", Text: slackPlain("• "+strings.Join(lines, "\n• "), slackMaxTextChars)})
	}
	for facts := range slices.Chunk(m.facts(), slackMaxFields) {
		blocks = append(blocks, slackTable(facts))
	}
	if m.Link != "" {
		blocks = append(blocks, slackSection(slackLink(m.Link, "Open the status page")))
	}

	return jsonPayload(slackMessage{Text: slackEscaped(m.heading()+"\n"+m.textWithReadableTimes(), slackMaxTextChars), Blocks: blocks})
}

// slackTable returns a section with a field for each fact. A field is plain text unless its fact allows markup.
func slackTable(facts []fact) slackBlock {
	table := slackBlock{Type: "section"}
	for _, fact := range facts {
		field := *slackPlain(fact.label+"\n"+fact.value, slackMaxFieldChars)
		if fact.allowsMarkup {
			boldLabel := "*" + fact.label + "*\n"
			text := boldLabel + slackEscaped(fact.value, slackMaxFieldChars-len(boldLabel))
			field = slackTextObject{Type: "mrkdwn", Text: text, Verbatim: true}
		}
		table.Fields = append(table.Fields, field)
	}
	return table
}

// slackCommand returns the blocks that show a command, or none if there is no command or it would have to be cut.
func slackCommand(label, command string) []slackBlock {
	const fence = "```"
	escaped := slackEscaped(command, slackMaxTextChars-2*len(fence))
	if command == "" || html.UnescapeString(escaped) != command {
		return nil
	}

	code := slackSection(fence + escaped + fence)
	if strings.Contains(command, "`") { // a backtick could end the code block, so use plain text
		code.Text = slackPlain(command, slackMaxTextChars)
	}

	if label == "" {
		return []slackBlock{code}
	}
	return []slackBlock{{Type: "section", Text: slackPlain(label, slackMaxTextChars)}, code}
}

// slackPlain returns a plain_text object. Use it for text from users, because Slack's mrkdwn format cannot escape *, _, ~ and `.
func slackPlain(text string, limit int) *slackTextObject {
	return &slackTextObject{Type: "plain_text", Text: slackEscaped(text, limit), Emoji: new(false)}
}

func slackSection(text string) slackBlock {
	return slackBlock{Type: "section", Text: &slackTextObject{Type: "mrkdwn", Text: text, Verbatim: true}}
}

// slackLink formats an inline link. Messages avoid buttons: an incoming webhook cannot handle clicks, so Slack would show a warning.
func slackLink(address, label string) string {
	return "<" + strings.NewReplacer("&", "&amp;", "<", "%3C", ">", "%3E", "|", "%7C").Replace(address) + "|" + label + ">"
}

// slackEscaped escapes the characters that start mentions and links. It truncates the escaped text to limit UTF-16 code units.
func slackEscaped(text string, limit int) string {
	var escaped strings.Builder
	left := limit - 1 // leave room for the ellipsis
	for _, r := range text {
		out := string(r)
		size := utf16.RuneLen(r)
		switch r {
		case '&':
			out = "&amp;"
			size = 5
		case '<':
			out = "&lt;"
			size = 4
		case '>':
			out = "&gt;"
			size = 4
		}

		left -= size
		if left < 0 {
			return escaped.String() + "…"
		}
		escaped.WriteString(out)
	}

	return escaped.String()
}

// slackAdviceByReason returns the advice for those of Slack's one-word reasons that do not just mean that the webhook is gone.
func slackAdviceByReason() map[string]string {
	const (
		replaceAddress = "and write its address into the file that url_file names"
		otherChannel   = "create an incoming webhook for another channel, " + replaceAddress
		reportFault    = "Slack cannot read this message, which a new webhook would not change, so report this as a fault of the agent"
	)
	return map[string]string{
		"channel_is_archived":               "unarchive the channel in Slack, or " + otherChannel,
		"channel_not_found":                 otherChannel,
		"action_prohibited":                 "ask an administrator of the Slack workspace to lift the restriction on this webhook",
		"posting_to_general_channel_denied": "ask an administrator of the Slack workspace to let the webhook's creator post there, or " + otherChannel,
		"team_disabled":                     "create an incoming webhook in a Slack workspace that is active, " + replaceAddress,
		"invalid_payload":                   reportFault,
		"invalid_blocks":                    reportFault,
		"invalid_blocks_format":             reportFault,
		"invalid_attachments":               reportFault,
		"too_many_attachments":              reportFault,
		"no_text":                           reportFault,
	}
}

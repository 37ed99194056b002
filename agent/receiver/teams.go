package receiver

import (
	"errors"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/prose"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// teamsLimit is the maximum message size in bytes. Teams accepts about 28 KB (Teams connector, "Message size limit"), including
// data that the workflow adds.
const teamsLimit = 24 << 10

// teamsMessage is the request body that starts a Teams workflow. It contains one Adaptive Card, the format of rich messages in Teams.
type teamsMessage struct {
	Type        string            `json:"type"`
	Summary     string            `json:"summary"`
	Attachments []teamsAttachment `json:"attachments"`
}

type teamsAttachment struct {
	ContentType string    `json:"contentType"`
	ContentURL  *string   `json:"contentUrl"`
	Content     teamsCard `json:"content"`
}

// teamsCard is an Adaptive Card of version 1.2. Teams workflows and phone apps accept newer cards, but do not display them. All text goes
// into RichTextBlock elements, because a TextBlock would interpret Markdown and date functions in the text.
type teamsCard struct {
	Schema       string            `json:"$schema"`
	Type         string            `json:"type"`
	Version      string            `json:"version"`
	FallbackText string            `json:"fallbackText"`
	MSTeams      map[string]string `json:"msteams"`
	Body         []teamsBlock      `json:"body"`
	Actions      []teamsAction     `json:"actions,omitempty"`
}

type teamsBlock struct {
	Type    string     `json:"type"`
	Spacing string     `json:"spacing,omitempty"`
	Inlines []teamsRun `json:"inlines"`
}

type teamsRun struct {
	Type   string `json:"type"`
	Text   string `json:"text"`
	Size   string `json:"size,omitempty"`
	Weight string `json:"weight,omitempty"`
	Color  string `json:"color,omitempty"`
	Font   string `json:"fontType,omitempty"`
	Subtle bool   `json:"isSubtle,omitempty"`
}

type teamsAction struct {
	Type  string `json:"type"`
	Title string `json:"title"`
	URL   string `json:"url"`
}

// encodeTeams returns a message for the trigger "When a Teams webhook request is received". If the message is too large, it first
// drops group members and then shortens the text.
func encodeTeams(m Message, _ secret.Value, _ time.Time) (payload, error) {
	for members, textLimit := MaxMembers, maxText; textLimit > 0; members /= 2 {
		m.Text = prose.Shorten(m.Text, textLimit)
		p, err := jsonPayload(newTeamsMessage(m, members))
		if err != nil || len(p.body) <= teamsLimit {
			return p, err
		}
		if members == 0 {
			textLimit /= 2
		}
	}

	return payload{}, errors.New("the message is too large for Teams, even without its text")
}

// newTeamsMessage returns the card for m, which names at most maxMembers members of a group.
func newTeamsMessage(m Message, maxMembers int) teamsMessage {
	card := teamsCard{
		Schema:       "http://adaptivecards.io/schemas/adaptive-card.json",
		Type:         "AdaptiveCard",
		Version:      "1.2",
		FallbackText: m.heading(),
		MSTeams:      map[string]string{"width": "Full"},
		Body: []teamsBlock{teamsTextBlock(teamsRun{
			Text:   m.heading(),
			Size:   "Large",
			Weight: "Bolder",
			Color:  m.teamsColor(),
		})},
	}
	if m.Text != "" {
		card.Body = append(card.Body, teamsTextBlock(teamsRun{Text: m.textWithReadableTimes()}))
	}

	label, command := m.command()
	if label != "" {
		card.Body = append(card.Body, teamsTextBlock(teamsRun{Text: label, Subtle: true}))
	}
	if command != "" {
		card.Body = append(card.Body, teamsTextBlock(teamsRun{Text: command, Font: "Monospace"}))
	}

	for _, line := range m.memberLines(maxMembers) {
		card.Body = append(card.Body, teamsCompactBlock(teamsRun{Text: "• " + line}))
	}

	for _, fact := range m.facts() {
		card.Body = append(card.Body, teamsCompactBlock(teamsRun{Text: fact.label + ": ", Subtle: true}, teamsRun{Text: fact.value}))
	}

	if m.Link != "" {
		card.Actions = []teamsAction{{Type: "Action.OpenUrl", Title: "Open the status page", URL: m.Link}}
	}

	return teamsMessage{
		Type:    "message",
		Summary: m.heading(),
		Attachments: []teamsAttachment{
			{ContentType: "application/vnd.microsoft.card.adaptive", Content: card},
		},
	}
}

func teamsTextBlock(runs ...teamsRun) teamsBlock {
	for i := range runs {
		runs[i].Type = "TextRun"
	}
	return teamsBlock{Type: "RichTextBlock", Inlines: runs}
}

func teamsCompactBlock(runs ...teamsRun) teamsBlock {
	block := teamsTextBlock(runs...)
	block.Spacing = "Small"
	return block
}

// teamsColor returns the colour of the heading. The severity is also shown as a word and an icon.
func (m Message) teamsColor() string {
	switch {
	case m.Kind == Resolved && m.CloseReason == "":
		return "Good"
	case m.Kind == Test:
		return "Accent"
	case m.Severity == account.SeverityCritical:
		return "Attention"
	case m.Severity == account.SeverityWarning:
		return "Warning"
	}

	return "Default"
}

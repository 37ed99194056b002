package page

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// diagnosis is the engine's advice about an account, a token, a directory or a signer.
type diagnosis struct {
	Message  string
	Action   command
	Warnings []string

	WarningsUnfolded bool // the list of problems shows the warnings without a click
}

func diagnosisOf(message, action string, warnings []string) diagnosis {
	return diagnosis{Message: message, Action: command{Line: action}, Warnings: wording.WarningsForAgentUsers(warnings)}
}

// withUnlockWait returns d as it is shown for r. While the engine waits after an unlock, the action only shows how the wait stands, so it is
// not highlighted. The warnings are unfolded instead, because they have the commands that end the wait.
func (d diagnosis) withUnlockWait(r statusWithMount, now time.Time) diagnosis {
	waitsUntilTime := r.Reason == account.ReasonUnlockedWaiting && guardRank(r, now) == guardHeldUntilTime
	if waitsUntilTime && !r.PasswordExpiredOrReplaced(now) { // the action for such a password is its repair
		d.Action.IsSecondary = true
		d.WarningsUnfolded = true
	}
	return d
}

// command is a shell line that the reader can copy.
type command struct {
	Line        string // empty if there is none
	IsSecondary bool   // turns off the highlight, because another step comes first
}

// messagePart is a part of an engine message: text, a time or a command.
type messagePart struct {
	Text    string
	At      moment
	Command string
}

// splitMessage splits a message into plain text, times and commands, so that the page can format all times alike and make commands easy to
// copy. A time inside a command stays as it is.
func splitMessage(message string) []messagePart {
	var parts []messagePart
	from := 0
	for _, place := range clock.StampOrCommand.FindAllStringIndex(message, -1) {
		var p messagePart
		if match := message[place[0]:place[1]]; match[0] == '`' {
			p.Command = match[1 : len(match)-1]
		} else if at, err := time.Parse(time.RFC3339, match); err == nil {
			p.At = momentAt(at, at)
		} else {
			continue
		}
		parts = append(parts, messagePart{Text: message[from:place[0]]}, p)
		from = place[1]
	}

	return append(parts, messagePart{Text: message[from:]})
}

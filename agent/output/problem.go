package output

import (
	"fmt"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// maxListed limits the names and owners listed in a sentence. The table and the JSON output contain them all.
const maxListed = 8

// shortList joins the first limit items and counts the rest.
func shortList(items []string, limit int) string {
	if len(items) <= limit {
		return strings.Join(items, ", ")
	}
	return fmt.Sprintf("%s, and %d more", strings.Join(items[:limit], ", "), len(items)-limit)
}

// names joins the names of the first maxListed integrations, and counts the rest.
func (v StatusView) names(statuses []estate.Status) string {
	var labels []string
	for _, s := range statuses {
		labels = append(labels, v.label(s.Mount, s.Name))
	}
	return shortList(labels, maxListed)
}

// troubledServiceNames joins the paths and states of the first limit directories and signers in trouble, and counts the rest.
func (v StatusView) troubledServiceNames(limit int) string {
	var names []string
	for _, s := range v.TroubledServices {
		names = append(names, v.label(s.Mount, s.Path())+" "+PrintableLine(s.State))
	}
	return shortList(names, limit)
}

// affectedIntegrationsText returns the integration's name if p affects a single integration, and otherwise a phrase such as "3 integrations
// on HOST".
func (v StatusView) affectedIntegrationsText(p estate.Problem) string {
	if len(p) == 1 {
		return v.names(p)
	}
	return fmt.Sprintf("%d integrations on %s", len(p), p[0].Pod())
}

// explanationLine is a sentence or a shell command in the explanation of a problem.
type explanationLine struct {
	text    string
	command bool
}

// format indents the line. It wraps a sentence, and leaves a command in one piece so that it can be pasted.
func (l explanationLine) format(indent string, style Style) string {
	if l.command {
		return indent + "  " + PrintableCommand(l.text)
	}
	return Paragraph(l.text, indent, style.Width)
}

// explain returns the lines that describe a problem: the affected integrations, the engine's message and action, and the owners.
func (v StatusView) explain(p estate.Problem) []explanationLine {
	var lines []explanationLine
	if len(p) > 1 {
		lines = append(lines, explanationLine{text: "Affected: " + v.names(p) + "."})
	}

	advice, forAll := p.Advice(v.Causes)
	lines = append(lines, explanationLine{text: advice.Message})
	if advice.RepairCommand != "" {
		lines = append(lines, explanationLine{text: advice.RepairCommand, command: true})
	}
	if !forAll {
		lines = append(lines, explanationLine{text: "That advice is for " + v.names(p[:1]) + ". For each of the others, run the status command with its name."})
	}

	if owners := p.Owners(); len(owners) > 0 {
		lines = append(lines, explanationLine{text: "Owned by: " + shortList(owners, maxListed)})
	}
	return lines
}

// notes returns sentences about facts that do not affect the severity: checks without a result, rotation that is frozen or
// can be turned on, and changed roles.
func (v StatusView) notes() []explanationLine {
	var noResult, frozen, rotationOff, rolesChanged []estate.Status
	for _, s := range v.Statuses {
		if s.InconclusiveCheckCount > 0 && s.Severity == account.SeverityOK && s.State != account.StatePaused {
			noResult = append(noResult, s)
		}
		if s.AutoRotateAvailable {
			rotationOff = append(rotationOff, s)
		}
		if s.Frozen {
			frozen = append(frozen, s)
		}
		if s.RolesChange != nil {
			rolesChanged = append(rolesChanged, s)
		}
	}

	var notes []explanationLine
	if v.Namespace != "" && slices.ContainsFunc(v.Statuses, func(s estate.Status) bool { return s.RepairCommand != "" }) {
		notes = append(notes, explanationLine{text: "The commands need the namespace " + v.Namespace + "."})
	}
	if len(noResult) > 0 {
		notes = append(notes, explanationLine{text: fmt.Sprintf(
			"The last check had no result for %s, so the state comes from an earlier check (status NAME shows why): %s.",
			countText(len(noResult), "integration"), v.names(noResult))})
	}

	if len(frozen) > 0 {
		notes = append(notes, explanationLine{text: fmt.Sprintf("A freeze (disable_automated_rotation) holds back the scheduled rotation of %s: %s.",
			countText(len(frozen), "integration"), v.names(frozen))})
	}
	if len(rotationOff) > 0 {
		notes = append(notes, explanationLine{text: fmt.Sprintf(
			"Scheduled rotation is off for %s: %s. Turn it on for each, once its applications read the password "+
				"from this engine:", countText(len(rotationOff), "integration"), v.names(rotationOff))})
		turnOn := shell.Mount(rotationOff[0].Mount).Patch("integrations/"+rotationOff[0].Name, "auto_rotate=true")
		notes = append(notes, explanationLine{text: turnOn, command: true})
	}

	if len(rolesChanged) > maxListed {
		return append(notes, explanationLine{text: fmt.Sprintf("The roles of %d integrations changed in Oracle (status NAME shows how): %s.",
			len(rolesChanged), v.names(rolesChanged))})
	}

	for _, s := range rolesChanged {
		notes = append(notes, explanationLine{text: fmt.Sprintf("The roles of %s changed in Oracle on %s: %s.",
			v.label(s.Mount, s.Name), dateText(s.RolesChange.Time), s.RolesChange)})
	}
	return notes
}

// deadlineNotes returns a note for each deadline for password logins that is near or past while a password is still needed. The status page
// shows the same deadlines at its top.
func (v StatusView) deadlineNotes() (notes []explanationLine) {
	for _, d := range v.Deadlines {
		if !d.Urgent(v.Now) {
			continue
		}

		where := "In all"
		if len(d.Mounts) < len(v.Mounts) {
			where = "That date is for " + PrintableLine(strings.Join(d.Mounts, ", ")) + ". There"
		}
		text := d.CountdownText(v.Now) + " " + where + ", applications may still need " + countText(d.NeedsPasswordCount, "password") + "."
		if d.WatchedCount > 0 {
			text += " " + estate.WatchedDeadlineAdvice
		}
		if d.WatchedCount < d.NeedsPasswordCount {
			text += " The guide is docs/move-off-passwords.md."
		}
		notes = append(notes, explanationLine{text: text})
	}
	return notes
}

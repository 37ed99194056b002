package wording

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// Advice tells a person what is wrong with an integration, a directory or a signer, and how to repair it.
type Advice struct {
	Message       string   // the effect on applications, the cause and the next step, without commands
	RepairCommand string   // the safest repair as a shell command, or "" if no command helps
	Warnings      []string // the sentences that did not fit into Message, and those that offer other commands
}

const (
	// softWordLimit is the number of words up to which further causes and notes are added to a message. The effect, the first cause and the
	// step are included even if they exceed it.
	softWordLimit = 62
	// hardWordLimit is the number of words above which even the first cause moves from the message to the warnings. Steps and risks always
	// stay in the message.
	hardWordLimit = 75
)

// A diagnosis holds the parts of an Advice. Each text consists of whole sentences, or is empty.
type diagnosis struct {
	effect                string   // what applications notice
	causes                []string // what is wrong, the most general first
	alwaysShownCauses     []string // the causes that stay in a message of any length, because they name a risk or a step
	quote                 string   // Oracle's own explanation, as a quotation
	step                  string   // what a person has to do
	action                action   // the command that carries out or completes step
	changePasswordCommand string   // the change-password command, if it can guide the repair; advice then offers step and action in a warning
	notes                 []string // other repairs and other problems, the most important first
	otherWarnings         []string // a sentence for each further warning; they end the message

	changePasswordStep      string // the step to show with changePasswordCommand; if empty, repairStep is shown
	mayBeLock               bool   // whether the account may merely be locked, so that an unlock alone would repair it
	shortCause              string // a brief cause for the message if all of causes are too long for it
	followUpStep            string // what remains to do when step is done
	passwordLoginsEndedStep string // what to do in place of step if Oracle has ended password logins
}

// because returns a diagnosis with a cause, and nothing to do yet.
func because(cause string) diagnosis { return diagnosis{causes: []string{cause}} }

// do returns d with the given step and its command.
func (d diagnosis) do(step string, a action) diagnosis {
	d.step = step
	d.action = a
	d.changePasswordCommand = ""
	d.changePasswordStep = ""
	d.followUpStep = ""
	return d
}

// withFollowUpStep returns d with what remains to do after its step.
func (d diagnosis) withFollowUpStep(step string) diagnosis {
	d.followUpStep = step
	return d
}

// alternativeRepairText returns the steps and the command of d as one text, to offer them as another repair. The purpose introduces the
// command, as in "To store the password".
func (d diagnosis) alternativeRepairText(purpose string) string {
	return Paragraph(d.step, d.followUpStep, offerCommandText(purpose, d.action))
}

// withStepForChangePassword returns d with the step to show if the agent's command change-password becomes the action.
func (d diagnosis) withStepForChangePassword(step string) diagnosis {
	d.changePasswordStep = step
	return d
}

// withEffect returns d with the given effect on applications.
func (d diagnosis) withEffect(effect string) diagnosis {
	d.effect = effect
	return d
}

// withDefaultQuote returns d with the given quotation, unless it has one.
func (d diagnosis) withDefaultQuote(quote string) diagnosis {
	d.quote = cmp.Or(d.quote, quote)
	return d
}

// withLeadingCause returns d with a more general cause in front.
func (d diagnosis) withLeadingCause(cause string) diagnosis {
	d.causes = slices.Concat([]string{cause}, slices.DeleteFunc(slices.Clone(d.causes), func(c string) bool { return c == cause }))
	return d
}

// withRequiredCause returns d with a cause that stays in the message, however long that is.
func (d diagnosis) withRequiredCause(cause string) diagnosis {
	d.alwaysShownCauses = append(slices.Clip(d.alwaysShownCauses), cause)
	return d
}

// caution returns d with a risk that a person has to know before the step. The risk always stays in the message, as its first cause. If the
// action is change-password, whose step is short enough to leave room for two causes, the risk comes second.
func (d diagnosis) caution(risk string) diagnosis {
	if d.changePasswordCommand == "" {
		return d.withLeadingCause(risk).withRequiredCause(risk)
	}
	d.causes = slices.Insert(slices.Clone(d.causes), min(1, len(d.causes)), risk)
	return d.withRequiredCause(risk)
}

// note returns d with more notes at the end.
func (d diagnosis) note(notes ...string) diagnosis {
	d.notes = slices.Concat(d.notes, notes)
	return d
}

// withAdminRequiredNotice returns d with a step that names the administrator, if an operator may not run the action.
func (d diagnosis) withAdminRequiredNotice(mount shell.Mount) diagnosis {
	if mount.NeedsAdministrator(d.action.command) && d.step != "" && d.action.kind != enableSignerAction {
		d.step += " The command needs a Vault administrator."
	}
	return d
}

// The steps that a message shows if its action is the agent's command change-password.
const (
	repairStep = "Run change-password before you change anything in Fusion."
	expiryStep = repairStep + " The command guides you through replacing the password."
)

// The notes that follow repairStep, and say what change-password does. The second is for an account that may merely be locked.
const (
	guidedRepairNote   = "The command guides you through the fix."
	unlockIncludedNote = "The command guides you through a password change, or through an unlock if the user is only locked."
)

// withoutAgentPrefix begins the warning that has the repair for people who cannot run change-password.
const withoutAgentPrefix = "Without the agent: "

// WarningsForAgentUsers returns the warnings of a status that concern people who have the agent.
func WarningsForAgentUsers(warnings []string) []string {
	return slices.DeleteFunc(slices.Clone(warnings), func(warning string) bool { return strings.HasPrefix(warning, withoutAgentPrefix) })
}

// advice returns d as an Advice. The message has the effect, the risks, the quotation, the steps and the other warnings, and as many
// causes and notes as fit. Notes that offer a command are always warnings.
func (d diagnosis) advice() Advice {
	// If change-password can guide the repair, it becomes the action, and the manual repair becomes a warning.
	var warnings []string
	showsRepairStep := d.changePasswordCommand != "" && d.changePasswordStep == ""
	if d.changePasswordCommand != "" {
		if d.action.kind != noAction {
			warnings = append(warnings, withoutAgentPrefix+d.alternativeRepairText("To store the password"))
		}
		d = d.do(cmp.Or(d.changePasswordStep, repairStep), unclassifiedAction(d.changePasswordCommand))
	}
	if d.passwordLoginsEndedStep != "" && d.step != "" {
		d.step = "Otherwise, " + lowerFirst(d.step)
	}

	// Fill the message with causes and then notes. What does not fit becomes a warning.
	var causes, notes, others []string
	var quote string
	message := func(more ...string) string {
		return Paragraph(slices.Concat([]string{d.effect}, causes, []string{quote, d.passwordLoginsEndedStep, d.step, d.followUpStep}, notes, more, others)...)
	}
	fits := func(text string) bool { return wordCount(message(text)) <= softWordLimit }

	for i, cause := range nonEmptyTexts(d.causes) {
		if i == 0 || slices.Contains(d.alwaysShownCauses, cause) || fits(cause) {
			causes = append(causes, cause)
		} else {
			warnings = append(warnings, cause)
		}
	}

	// The note about change-password, the other warnings and the quotation are added only after the causes, so that their words do not push a
	// cause out under softWordLimit.
	others = d.otherWarnings
	if showsRepairStep && d.mayBeLock {
		notes = append(notes, unlockIncludedNote)
	} else if showsRepairStep {
		notes = append(notes, guidedRepairNote)
	}

	// A long message loses its causes, the least general first. The reason of the status still names one.
	for i := len(causes) - 1; i >= 0 && wordCountOutsideBrackets(message()) > hardWordLimit; i-- {
		if !slices.Contains(d.alwaysShownCauses, causes[i]) {
			warnings = append(warnings, causes[i])
			causes = slices.Delete(causes, i, i+1)
		}
	}
	if len(causes) == 0 {
		causes = []string{d.shortCause}
	}

	if d.needsPurpose() && wordCountOutsideBrackets(message(d.action.purpose)) <= softWordLimit {
		notes = append(notes, d.action.purpose)
	}

	quote = d.quote
	for _, note := range nonEmptyTexts(d.notes) {
		hasCommand := strings.Contains(note, commandPrefix)
		if fits(note) && !hasCommand {
			notes = append(notes, note)
		} else {
			warnings = append(warnings, note)
		}
	}
	return Advice{Message: message(), RepairCommand: d.action.command, Warnings: nonEmptyTexts(warnings)}
}

// needsPurpose reports whether d has a command that its steps do not explain.
func (d diagnosis) needsPurpose() bool {
	return d.action.purpose != "" && d.step != "" && !strings.Contains(d.step+d.followUpStep, "command")
}

func wordCount(text string) int { return strings.Count(text, " ") + 1 }

// wordCountOutsideBrackets counts the words of text that are not in parentheses. Parentheses quote a response of any length, which must not
// push the cause that contains it out of a message.
func wordCountOutsideBrackets(text string) int { return wordCount(brackets.ReplaceAllString(text, "")) }

var brackets = regexp.MustCompile(` \([^)]*\)`)

// nonEmptyTexts returns the texts that are not empty.
func nonEmptyTexts(texts []string) []string {
	return slices.DeleteFunc(slices.Clone(texts), func(text string) bool { return text == "" })
}

// sentence returns a clause as a sentence.
func sentence(clause string) string {
	first, size := utf8.DecodeRuneInString(clause)
	return string(unicode.ToUpper(first)) + clause[size:] + "."
}

// lowerFirst returns sentences without the capital letter at their beginning.
func lowerFirst(sentences string) string {
	first, size := utf8.DecodeRuneInString(sentences)
	return string(unicode.ToLower(first)) + sentences[size:]
}

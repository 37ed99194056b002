package wording

import (
	"cmp"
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
	Warnings      []string // other repairs with their commands, and details that the next step does not depend on
}

// A diagnosis holds the parts of an Advice. Each text consists of whole sentences, or is empty. All but the warnings become the message,
// whatever their length. The tests limit that length, and a message that exceeds it has to be reworded.
type diagnosis struct {
	effect                string   // what applications notice
	causes                []string // what is wrong, the most general first
	guess                 string   // the possible causes, if none is known
	quote                 string   // Oracle's own explanation, as a quotation
	step                  string   // what a person has to do
	action                action   // the command that carries out or completes step
	changePasswordCommand string   // the change-password command, if it can guide the repair; advice then offers step and action in a warning
	notes                 []string // further facts and other problems, the most important first
	otherWarnings         []string // a sentence for each further warning; they end the message
	warnings              []string // other repairs and rarely needed details, which a mail does not show

	changePasswordStep      string // the step to show with changePasswordCommand; if empty, repairStep is shown
	mayBeLock               bool   // whether the account may merely be locked, so that an unlock alone would repair it
	lockRisk                string // the one of causes which says that one more failed login may lock the account, or ""
	missingRight            string // the right that a directory needs before the action, a rotation, can work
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
	d.missingRight = ""
	return d
}

// doAndCheck returns d with a step outside Vault, and with the command that checks its result.
func (d diagnosis) doAndCheck(step string, check action) diagnosis {
	return d.do(step, check).withFollowUpStep("To check again, run the command.")
}

// withFollowUpStep returns d with what remains to do after its step.
func (d diagnosis) withFollowUpStep(step string) diagnosis {
	d.followUpStep = step
	return d
}

// alternativeRepairText returns the steps and the command of d as one text, to offer them as another repair. The purpose introduces the
// command, as in "To store the password".
func (d diagnosis) alternativeRepairText(purpose string) string {
	return Paragraph(d.missingRight, d.step, d.followUpStep, offerCommandText(purpose, d.action))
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
	d.causes = slices.Concat([]string{cause}, d.withoutCause(cause).causes)
	return d
}

// withoutCause returns d without the given cause.
func (d diagnosis) withoutCause(cause string) diagnosis {
	d.causes = slices.DeleteFunc(slices.Clone(d.causes), func(c string) bool { return c == cause })
	return d
}

// caution returns d with the risk that one more failed login locks the account. Nothing may distract from the steps that prevent the lock,
// so the message keeps only the most general cause, and the other causes and all notes become warnings. The risk comes first, unless the
// action is change-password, whose step is short.
func (d diagnosis) caution(risk string) diagnosis {
	d.lockRisk = risk
	d = d.withoutCause(risk)
	general := d.causes[:min(1, len(d.causes))]
	d = d.warn(d.causes[len(general):]...).withoutGuess()

	if d.changePasswordCommand == "" {
		d.causes = slices.Concat([]string{risk}, general)
	} else {
		d.causes = slices.Concat(general, []string{risk})
	}
	return d
}

// withPasswordLoginsEndedStep returns d with the step for the case that Oracle has ended password logins. That step names a cause itself, so
// it is the only one that a message has beside the risk of a lock.
func (d diagnosis) withPasswordLoginsEndedStep(step string) diagnosis {
	if d.lockRisk != "" {
		d = d.warn(d.withoutCause(d.lockRisk).causes...)
		d.causes = []string{d.lockRisk}
	}
	d.passwordLoginsEndedStep = step
	return d
}

// withoutGuess returns d with its guessed causes as a warning, for a message that has something more definite to say.
func (d diagnosis) withoutGuess() diagnosis {
	d = d.warn(d.guess)
	d.guess = ""
	return d
}

// note returns d with more sentences after the step. They must have no command, because a message has only one.
func (d diagnosis) note(notes ...string) diagnosis {
	d.notes = slices.Concat(d.notes, notes)
	return d
}

// warn returns d with more warnings.
func (d diagnosis) warn(warnings ...string) diagnosis {
	d.warnings = slices.Concat(d.warnings, warnings)
	return d
}

// withoutAsides returns d without its notes and warnings.
func (d diagnosis) withoutAsides() diagnosis {
	d.notes = nil
	d.warnings = nil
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

// advice returns d as an Advice.
func (d diagnosis) advice() Advice {
	// If change-password can guide the repair, it becomes the action, and the manual repair becomes a warning.
	if d.changePasswordCommand != "" {
		if d.action.kind != noAction {
			d.warnings = slices.Concat([]string{withoutAgentPrefix + d.alternativeRepairText("To store the password")}, d.warnings)
		}
		d = d.do(d.guidedStep(), unclassifiedAction(d.changePasswordCommand))
	}

	// Notes would distract from a step that prevents a lock, or without which the command fails.
	if d.lockRisk != "" || d.missingRight != "" {
		d = d.warn(d.notes...)
		d.notes = nil
	}

	if d.passwordLoginsEndedStep != "" && d.step != "" {
		d.step = "Otherwise, " + lowerFirst(d.step)
	}

	steps := []string{d.missingRight, d.passwordLoginsEndedStep, d.step, d.followUpStep}
	return Advice{
		Message:       Paragraph(slices.Concat([]string{d.effect}, d.causes, []string{d.guess, d.quote}, steps, d.notes, d.otherWarnings)...),
		RepairCommand: d.action.command,
		Warnings:      nonEmptyTexts(d.warnings),
	}
}

// guidedStep returns the step that goes with the command change-password.
func (d diagnosis) guidedStep() string {
	switch {
	case d.changePasswordStep != "":
		return d.changePasswordStep
	case d.mayBeLock:
		return Paragraph(repairStep, unlockIncludedNote)
	}
	return Paragraph(repairStep, guidedRepairNote)
}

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

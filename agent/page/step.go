package page

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// migrationAdvice is the view of an integration's next migration step.
type migrationAdvice struct {
	migrationInstruction
	ClientSecretAlternative *migrationInstruction // how to use a client secret instead of a signer; set only if the integration has neither
	Step                    estate.MigrationStep
	Tone                    tone
	AccessKindText          string
	StepLabel               string
	Readers                 []passwordReader // recent readers of the password, the latest first
	OmittedReaderCount      int              // the number of readers that are not listed
	LastPasswordRead        moment
}

type passwordReader struct {
	Name, Entity string
	At           moment
}

// migrationAdviceOf returns the advice for r. The readers argument limits the number of readers listed.
func migrationAdviceOf(r statusWithMount, now time.Time, readers int) migrationAdvice {
	n := migrationAdvice{Step: nextMigrationStep(r), AccessKindText: accessText(r.Access), LastPasswordRead: momentOf(r.Usage.LastRead, now)}
	n.StepLabel = stepLabel(n.Step)
	n.Tone = stepTone(n.Step)
	n.migrationInstruction = instructionFor(r, n.Step, now)

	recent := r.Usage.RecentReaders(now)
	for _, each := range recent[:min(len(recent), readers)] {
		n.Readers = append(n.Readers, passwordReader{Name: each.Name, Entity: each.EntityID, At: momentAt(each.LastReadAt, now)})
	}
	n.OmittedReaderCount = len(recent) - len(n.Readers)

	switch {
	case n.Step == estate.StepSigner:
		n.ClientSecretAlternative = new(secretMigrationInstruction(r))
	case n.aboutToken():
		n.Warnings = wording.WarningsForAgentUsers(r.Token.Warnings)
	case r.Access == account.AccessToken && impliesWorkingToken(n.Step) && len(recent) > 0:
		n.Tone = toneQuiet
		n.Message = "The clients that read the password in the last 35 days no longer get one, so make sure that each has moved. " + n.Message
	}
	return n
}

// aboutToken reports whether the token fails or is not verified yet. At these steps, the advice repeats the engine's message about the
// token.
func (a migrationAdvice) aboutToken() bool {
	return a.Step == estate.StepToken || a.Step == estate.StepVerify
}

func stepLabel(s estate.MigrationStep) string {
	switch s {
	case stepRepair:
		return "Repair first"
	case estate.StepHolder:
		return "The password's holder must move"
	case estate.StepSigner:
		return "Needs a signer or secret"
	case estate.StepToken:
		return "Token does not work"
	case estate.StepVerify:
		return "Token not verified"
	case estate.StepEnable:
		return "Disabled"
	case estate.StepReaders:
		return "Password recently read"
	case estate.StepMove:
		return "Move the application to tokens"
	case estate.StepWait:
		return "Wait 35 days"
	case estate.StepRemove:
		return "Remove the password"
	case estate.StepSecretWorks:
		return "The secret works"
	case estate.StepDone:
		return "Done"
	}

	return "Unknown"
}

func stepTone(s estate.MigrationStep) tone {
	switch s {
	case stepRepair, estate.StepToken:
		return toneWarning
	case estate.StepSecretWorks, estate.StepDone:
		return toneOK
	case estate.StepEnable, estate.StepHolder, estate.StepSigner, estate.StepVerify, estate.StepReaders, estate.StepMove, estate.StepWait, estate.StepRemove:
	}
	return toneQuiet
}

func accessText(a account.AccessKind) string {
	switch a {
	case account.AccessPassword:
		return "password"
	case account.AccessToken:
		return "token"
	case account.AccessBoth:
		return "password or token"
	case account.AccessNone:
		return "none, only watched"
	case "":
		return "unknown"
	}

	return humanize(string(a))
}

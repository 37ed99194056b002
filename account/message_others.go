package account

import (
	"regexp"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/oracle"
)

// This file words the warnings that a status has besides its reason. Each is one sentence at the end of the message, and ends with "too".

// otherWarnings returns a sentence for each further warning, if the verdict is a warning.
func (t messageInput) otherWarnings() (sentences []string) {
	if !t.verdict.warning() {
		return nil
	}

	a := assess(t.Snapshot, t.now)
	all := a.engineWarnings()
	if !a.paused() {
		all = append(a.warnings(), all...)
	}

	named := []Reason{t.verdict.Reason}
	for _, v := range all {
		if !slices.Contains(named, v.Reason) {
			named = append(named, v.Reason)
			sentences = append(sentences, inputFor(t.Snapshot, v, t.now).inBrief()+" too.")
		}
	}
	return sentences
}

// inBrief returns a clause without a full stop that names the verdict's warning.
func (t messageInput) inBrief() string {
	switch t.verdict.Reason { //nolint:exhaustive // the others are critical, or always come first
	case ReasonForeignFailures:
		return "Logins of another application fail"
	case ReasonLoginsHeld:
		return "The engine's logins are on hold"
	case ReasonUnverified, ReasonUnconfirmed:
		return "A rotation is unfinished"
	case ReasonHostNotAllowed:
		return "The host is missing from allowed_hosts"
	case ReasonModuleForbidden:
		return "A privilege is missing for the module " + modulesIn(t.record.Modules, oracle.NoPrivilege)
	case ReasonModuleMissing:
		return "The pod lacks the module " + modulesIn(t.record.Modules, oracle.Missing)
	case ReasonModuleError:
		return "The module " + modulesIn(t.record.Modules, oracle.ModuleInError) + " returns errors"
	case ReasonExpiring:
		return "The password expires soon"
	case ReasonPastMaxAge:
		return "The password is past its maximum age"
	case ReasonRotationStopped:
		return "The scheduled rotation has failed"
	case ReasonStandby:
		return "The standby account has a problem"
	case ReasonCertificateExpiring:
		return "The signer's certificate expires soon"
	case ReasonSecretOld:
		return "The client secret is due for replacement"
	case ReasonTokenTrouble:
		return "Tokens fail"
	case ReasonConfiguration:
		if len(t.Violations) == 0 && t.DirectoryPassword.warns(t.now) {
			return "The directory's password expires soon"
		}
		return "The configuration has a problem"
	case ReasonStorageFailing:
		return "Vault's storage refuses the engine's writes"
	}
	return "The warning " + string(t.verdict.Reason) + " holds"
}

var lastWarning = regexp.MustCompile(`\. ([A-Z][^."]* too\.)$`)

// CutOtherWarnings returns the message of a status without the sentences that name further warnings, and those sentences.
func CutOtherWarnings(message string) (rest string, others []string) {
	for found := lastWarning.FindStringSubmatch(message); found != nil; found = lastWarning.FindStringSubmatch(message) {
		others = slices.Insert(others, 0, found[1])
		message = strings.TrimSuffix(message, " "+found[1])
	}
	return message, others
}

package wording

import (
	"regexp"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// This file builds the sentences about the warnings that a status has besides its main reason. Each is one sentence at the end of the
// message, and ends with the word "too".

// otherWarnings returns a sentence for each warning besides the verdict's own. It returns none unless the verdict has the severity warning.
func (t messageInput) otherWarnings() (sentences []string) {
	for _, v := range t.OtherWarnings(t.verdict, t.now) {
		sentences = append(sentences, inputFor(t.Snapshot, v, t.now).shortWarningText()+" too.")
	}
	return sentences
}

// shortWarningText returns a clause without a full stop that names the verdict's warning.
func (t messageInput) shortWarningText() string {
	switch t.verdict.Reason { //nolint:exhaustive // the others are critical, or always come first
	case account.ReasonForeignFailedLogins:
		return "Another application's logins are failing"
	case account.ReasonLoginsHeld:
		return "The engine has stopped logging in"
	case account.ReasonUnverified, account.ReasonUnconfirmed:
		return "A rotation is unfinished"
	case account.ReasonHostNotAllowed:
		return "The host is missing from allowed_hosts"
	case account.ReasonModuleForbidden:
		return "A privilege for " + moduleNamesWithResult(t.record.Modules, oracle.NoPrivilege) + " is missing"
	case account.ReasonModuleNotFound:
		return "The pod lacks the module " + moduleNamesWithResult(t.record.Modules, oracle.Missing)
	case account.ReasonModuleError:
		return "The module " + moduleNamesWithResult(t.record.Modules, oracle.ModuleInError) + " returns errors"
	case account.ReasonExpiring:
		return "The password expires soon"
	case account.ReasonPastMaxAge:
		return "The password is past its maximum age"
	case account.ReasonExpiryUnknown:
		return "The password's date is missing"
	case account.ReasonRotationStopped:
		return "The scheduled rotation has failed"
	case account.ReasonStandbyTrouble:
		return "The standby account has a problem"
	case account.ReasonCertificateExpiring:
		return "The signer's certificate expires soon"
	case account.ReasonClientSecretOld:
		return "The client secret is due for replacement"
	case account.ReasonTokenTrouble:
		return "Tokens fail"
	case account.ReasonConfigurationTrouble:
		if t.OnlyDirectoryPasswordExpiring(t.verdict) {
			return "The directory's password expires soon"
		}
		return "The configuration has a problem"
	case account.ReasonStorageFailing:
		return "Vault's storage refuses writes"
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

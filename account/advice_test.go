package account_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
)

var (
	sentenceEnd = regexp.MustCompile(`\.( [A-Z]|$)`)
	inBackticks = regexp.MustCompile("`([^`]*)`")
	wholeLine   = regexp.MustCompile(`^(\(printf .* \| )?vault (read|write|write -f|patch) erp/\S+( \w+=\S+)*\)?$`)
)

// maxWords is the length of the longest sentence of a message, with the names and answers that the tests use.
const maxWords = 32

// checkAdvice checks the form of a verdict's advice, for a snapshot with the mount erp.
func checkAdvice(t *testing.T, v account.Verdict) {
	t.Helper()
	message := strings.Replace(v.Message, "`oracle-financials-agent change-password gl --mount erp`", "change-password", 1)
	sentences := sentenceEnd.Split(message, -1)
	if !strings.HasSuffix(v.Message, ".") || len(sentences)-1 > 3 || strings.ContainsAny(message, "`%") {
		t.Errorf("%s: the message is not up to three sentences without a vault command: %q", v.Reason, v.Message)
	}
	for _, sentence := range sentences {
		if n := len(strings.Fields(sentence)); n > maxWords {
			t.Errorf("%s: a sentence has %d words: %q", v.Reason, n, v.Message)
		}
	}
	if v.Action != "" && (!wholeLine.MatchString(v.Action) || strings.Contains(v.Action, "FILE")) {
		t.Errorf("%s: the action cannot be pasted: %q", v.Reason, v.Action)
	}
	for _, command := range inBackticks.FindAllStringSubmatch(strings.Join(v.Warnings, " "), -1) {
		if !wholeLine.MatchString(command[1]) {
			t.Errorf("%s: a warning has an incomplete command: %q", v.Reason, command[1])
		}
	}
}

// withoutAction lists the problems that no command is sure to help with: the repair needs a value that only a person knows, lies outside
// Vault, or is left to the engine.
var withoutAction = []account.Reason{
	account.ReasonModuleMissing, account.ReasonNoSuchUser, account.ReasonHostNotAllowed, account.ReasonNotSigned, account.ReasonConfiguration,
	account.ReasonForeignFailures, account.ReasonStorageFailing, account.ReasonUnconfirmed,
}

func TestDisabledIntegrationWithRefusedPasswordIsNotJustEnabled(t *testing.T) {
	t.Parallel()
	for name, tt := range allVerdicts() {
		s := accounttest.Snapshot()
		for _, alter := range tt.changes {
			alter(&s)
		}
		s.Integration.Disabled = true
		v := account.Judge(s.At("erp/"), accounttest.Start.Add(tt.age))
		checkAdvice(t, v)
		if s.Refusal().Refused && strings.Contains(v.Action, "integrations/gl disabled=false") {
			t.Errorf("%s: the action is %s", name, v.Action)
		}
	}
}

func TestEveryProblemHasShortMessageAndAction(t *testing.T) {
	t.Parallel()
	for name, tt := range allVerdicts() {
		s := accounttest.Snapshot()
		for _, alter := range tt.changes {
			alter(&s)
		}
		v := account.Judge(s.At("erp/"), accounttest.Start.Add(tt.age))
		checkAdvice(t, v)
		if v.Action == "" && v.Severity != account.SeverityOK && !slices.Contains(withoutAction, v.Reason) {
			t.Errorf("%s: %s has no action: %q", name, v.Reason, v.Message)
		}
	}
}

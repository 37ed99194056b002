package wording_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/oracle"
)

var (
	inBackticks = regexp.MustCompile("`([^`]*)`")
	wholeLine   = regexp.MustCompile(`^(\(printf .* \| )?vault (read|write|write -f|patch|delete) erp/\S+( \w+=\S+)*\)?$`)
	effect      = regexp.MustCompile(`^(Applications |It is not known whether applications |The last check had no result)`)
)

const changePassword = "oracle-financials-agent change-password gl --mount erp"

// checkAdvice checks the form of a verdict's advice, for a snapshot with the mount erp.
func checkAdvice(t *testing.T, v wording.ExplainedVerdict) {
	t.Helper()
	if !strings.HasSuffix(v.Message, ".") || strings.ContainsAny(v.Message, "`%") || strings.Contains(v.Message, "0001-") {
		t.Errorf("%s: the message is not whole sentences without a command: %q", v.Reason, v.Message)
	}
	if n := accounttest.Words(v.Message); n > accounttest.MaxWords {
		t.Errorf("%s: the message has %d words: %q", v.Reason, n, v.Message)
	}

	switch {
	case v.RepairCommand == changePassword:
		if v.Reason != account.ReasonDisabledInVault && !strings.Contains(v.Warnings[0], "password=-") {
			t.Errorf("%s: people without the agent get no command: %q", v.Reason, v.Warnings)
		}
	case v.RepairCommand != "" && (!wholeLine.MatchString(v.RepairCommand) || strings.Contains(v.RepairCommand, "FILE")):
		t.Errorf("%s: the action cannot be pasted: %q", v.Reason, v.RepairCommand)
	}
	for _, command := range inBackticks.FindAllStringSubmatch(strings.Join(v.Warnings, " "), -1) {
		if !wholeLine.MatchString(command[1]) && command[1] != changePassword {
			t.Errorf("%s: a warning has an incomplete command: %q", v.Reason, command[1])
		}
	}
}

// withoutAction lists the problems that no command is sure to help with: the repair needs a value that only a person knows, lies outside
// Vault, or is left to the engine.
var withoutAction = []account.Reason{
	account.ReasonModuleNotFound, account.ReasonNoSuchUser, account.ReasonHostNotAllowed, account.ReasonNotSigned, account.ReasonConfigurationTrouble,
	account.ReasonForeignFailedLogins, account.ReasonStorageFailing, account.ReasonUnconfirmed,
}

func TestDisabledIntegrationWithRefusedPasswordIsNotJustEnabled(t *testing.T) {
	t.Parallel()
	for name, tt := range accounttest.Verdicts() {
		s := accounttest.Snapshot()
		for _, alter := range tt.Changes {
			alter(&s)
		}

		s.Integration.Disabled = true
		v := wording.Explain(s.WithMount("erp/"), accounttest.Start.Add(tt.Age))
		checkAdvice(t, v)
		if s.Refusal().StoredPasswordRefused && strings.Contains(v.RepairCommand, "integrations/gl disabled=false") {
			t.Errorf("%s: the action is %s", name, v.RepairCommand)
		}
	}
}

func TestEveryProblemHasShortMessageAndAction(t *testing.T) {
	t.Parallel()
	for name, tt := range accounttest.Verdicts() {
		s := accounttest.Snapshot()
		for _, alter := range tt.Changes {
			alter(&s)
		}

		v := wording.Explain(s.WithMount("erp/"), accounttest.Start.Add(tt.Age))
		checkAdvice(t, v)
		if v.Severity != account.SeverityOK && !s.Integration.Rotation.IsStandbyAccount && !effect.MatchString(v.Message) {
			t.Errorf("%s: the message does not begin with the effect on applications: %q", name, v.Message)
		}
		if v.RepairCommand == "" && v.Severity != account.SeverityOK && !slices.Contains(withoutAction, v.Reason) {
			t.Errorf("%s: %s has no action: %q", name, v.Reason, v.Message)
		}
	}
}

func TestChangePasswordStaysTheActionUntilItHasFinished(t *testing.T) {
	t.Parallel()
	for _, pauseLeft := range []time.Duration{time.Hour, -time.Hour} {
		s := snapshotWith(changes{accounttest.WithPause(accounttest.Shortly + pauseLeft)})
		s.Integration.Disabled = true
		s.Integration.PauseReason = "somebody is running change-password"
		if v := wording.Explain(s, accounttest.Start.Add(accounttest.Shortly)); v.RepairCommand != changePassword {
			t.Errorf("with %s of the pause left: %s", pauseLeft, adviceText(t, v))
		}
	}
}

func TestVaultCommandStaysWhereChangePasswordWouldDeclineOrHarm(t *testing.T) {
	t.Parallel()
	now := accounttest.Start.Add(accounttest.Shortly)
	expired := accounttest.WithView(accounttest.ExpiredView)
	reads := func(usage account.Usage) accounttest.Change { return func(s *account.Snapshot) { s.Usage = usage } }
	for name, tt := range map[string]struct {
		changes changes
		guided  bool
	}{
		"an expiry":                    {changes{expired}, true},
		"a refusal":                    {changes{accounttest.WithRefusals(1)}, true},
		"a fusion directory's refusal": {changes{accounttest.WithRefusals(1), accounttest.WithView(accounttest.Uncounted(oracle.Yes))}, true},
		"passwords and tokens are read": {
			changes{expired, accounttest.WithToken(), reads(account.Usage{PasswordReadAt: now, TokenReads: accounttest.OneRead(now)})}, true,
		},
		"only tokens are read":    {changes{expired, accounttest.WithToken(), reads(account.Usage{TokenReads: accounttest.OneRead(now)})}, false},
		"a domain shows no cause": {changes{accounttest.WithRefusals(1), accounttest.WithView(accounttest.Counted(0))}, false},
		"a pair":                  {changes{expired, accounttest.BesideStandby()}, false},
		"a standby":               {changes{expired, asStandby}, false},
		"an unfinished rotation":  {changes{accounttest.InPhase(account.PhaseUnresolved)}, false},
	} {
		v := wording.Explain(snapshotWith(tt.changes), now)
		if (v.RepairCommand == changePassword) != tt.guided || !strings.Contains(adviceText(t, v), "password=-") {
			t.Errorf("%s: %s", name, adviceText(t, v))
		}
	}
}

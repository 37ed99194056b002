package wording_test

import (
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/wording"
)

// After password_end_date, a changed password looks like the end of password logins, and only a warning has its repair.
func TestStoringPasswordAfterDeadlineBeginsWithStoppingApplications(t *testing.T) {
	t.Parallel()
	s := snapshotWith(changes{accounttest.WithToken(), accounttest.PasswordRefused})
	s.PasswordLoginsEndAt = accounttest.Start

	v := wording.Explain(s, accounttest.Start.Add(account.Day))
	before, _, offered := strings.Cut(strings.Join(v.Warnings, " "), "password=@FILE")
	if !offered || !strings.Contains(before, "Stop all applications") || !strings.Contains(before, "the engine has logged in") {
		t.Errorf("got %s, want the applications stopped until the stored password works", adviceText(t, v))
	}
}

func TestUnlockAfterDeniedTokenStopsApplicationsWithPassword(t *testing.T) {
	t.Parallel()
	for hasPassword, access := range map[bool]accounttest.Change{
		true:  accounttest.WithToken(accounttest.TokenDenied),
		false: accounttest.TokenOnly(accounttest.TokenDenied),
	} {
		v := wording.Explain(snapshotWith(changes{access, accounttest.TokensRead}), accounttest.Start.Add(account.Day))
		if v.Reason != account.ReasonTokenDenied || strings.Contains(v.Message, "stop applications") != hasPassword {
			t.Errorf("got %s: %s; want the applications stopped: %t", v.Reason, v.Message, hasPassword)
		}
	}
}

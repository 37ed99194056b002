package estate_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

func TestNextStep(t *testing.T) {
	t.Parallel()
	before := at("2026-12-01T00:00:00Z")
	works := &estate.TokenAccessStatus{Signer: "fin", Severity: account.SeverityOK, Reason: account.ReasonLoggedIn, LastSuccess: before}
	both := func(token *estate.TokenAccessStatus, retirement account.RetirementReadiness) estate.Status {
		return estate.Status{Access: account.AccessBoth, Token: token, Retirement: retirement}
	}
	refused := &estate.TokenAccessStatus{Severity: account.SeverityCritical, LastSuccess: before}
	troubled := &estate.TokenAccessStatus{Severity: account.SeverityWarning, Reason: account.ReasonSignerTrouble, LastSuccess: before}
	read := estate.PasswordUsage{LastTokenRead: before}
	secretRead := estate.PasswordUsage{LastSecretRead: before}
	withSecret := func(usage estate.PasswordUsage) estate.Status {
		return estate.Status{Access: account.AccessToken, Token: works, ClientID: "app", Usage: usage}
	}

	replaced := withSecret(secretRead)
	replaced.Users = []account.UserAuditFacts{{FirstStoredAt: before.Add(time.Second)}}

	reached := map[estate.MigrationStep]bool{}
	for name, row := range map[string]struct {
		status estate.Status
		want   estate.MigrationStep
	}{
		"watched":                             {estate.Status{Access: account.AccessNone}, estate.StepHolder},
		"no signer":                           {estate.Status{Access: account.AccessPassword}, estate.StepSigner},
		"a token that was never tried":        {both(&estate.TokenAccessStatus{Signer: "fin"}, account.RetirementNeedsTokens), estate.StepVerify},
		"a token that is refused":             {both(refused, account.RetirementNeedsTokens), estate.StepToken},
		"a signer in trouble":                 {both(troubled, account.RetirementNeedsTokens), estate.StepToken},
		"the engine has seen no module open":  {both(works, account.RetirementNeedsTokens), estate.StepVerify},
		"the password was read recently":      {both(works, account.RetirementRead), estate.StepReaders},
		"no application reads tokens":         {both(works, account.RetirementTokensUnread), estate.StepMove},
		"the move is not proved":              {both(works, account.RetirementTooEarly), estate.StepWait},
		"the retirement is possible":          {both(works, account.RetirementPossible), estate.StepRemove},
		"the retirement is advised":           {both(works, account.RetirementAdvised), estate.StepRemove},
		"disabled":                            {estate.Status{Access: account.AccessToken, Token: works, Disabled: true}, estate.StepEnable},
		"no password":                         {estate.Status{Access: account.AccessToken, Token: works, Usage: read}, estate.StepDone},
		"no password, and no read of a token": {estate.Status{Access: account.AccessToken, Token: works}, estate.StepMove},
		"a client secret":                     {withSecret(estate.PasswordUsage{}), estate.StepSecretWorks},
		"only an earlier secret was read":     {replaced, estate.StepSecretWorks},
		"a client secret that was read":       {withSecret(secretRead), estate.StepDone},
		"a client secret's token was read":    {withSecret(read), estate.StepDone},
		"only the removed password was read":  {estate.Status{Access: account.AccessToken, Token: works, Usage: secretRead}, estate.StepMove},
	} {
		got := row.status.NextMigrationStep()
		reached[got] = true
		if got != row.want {
			t.Errorf("%s: got %q, want %q", name, got, row.want)
		}
	}

	for _, step := range estate.MigrationSteps() {
		if !reached[step] {
			t.Errorf("no row reaches the step %q", step)
		}
	}
}

func TestRecentReadersOmitsOldReads(t *testing.T) {
	t.Parallel()
	now := *at("2026-12-01T00:00:00Z")
	late := estate.PasswordReader{Name: "a", LastReadAt: now.Add(-account.UsageWindow + 1)}
	old := estate.PasswordReader{Name: "b", LastReadAt: now.Add(-account.UsageWindow)}
	if diff := cmp.Diff([]estate.PasswordReader{late}, estate.PasswordUsage{Readers: []estate.PasswordReader{late, old}}.RecentReaders(now)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

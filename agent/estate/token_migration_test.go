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

	reached := map[estate.MigrationStep]bool{}
	for name, row := range map[string]struct {
		status estate.Status
		want   estate.MigrationStep
	}{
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
		"a client secret":                     {estate.Status{Access: account.AccessToken, Token: works, ClientID: "app"}, estate.StepDone},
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

func TestSignerStanding(t *testing.T) {
	t.Parallel()
	now := *at("2026-12-01T00:00:00Z")
	signer := func(state account.SignerState, left time.Duration) estate.Signer {
		ends := now.Add(left)
		return estate.Signer{State: state, RenewBefore: 30 * 86400, Certificates: []estate.Certificate{
			{Phase: account.KeyRetired, NotAfter: &now},
			{Phase: account.KeyCurrent, NotAfter: &ends},
			{Phase: account.KeyNext, NotAfter: at("2027-12-01T00:00:00Z")},
		}}
	}

	for name, row := range map[string]struct {
		signer   estate.Signer
		want     account.SignerState
		severity account.Severity
	}{
		"not trusted yet": {
			estate.Signer{
				State: account.SignerUnproven, Certificates: []estate.Certificate{{Phase: account.KeyNext, NotAfter: &now}},
			},
			account.SignerUnproven, account.SeverityUnknown,
		},
		"healthy":                            {signer(account.SignerOK, 300*account.Day), account.SignerOK, account.SeverityOK},
		"next certificate created today":     {signer(account.SignerOK, 29*account.Day+1), account.SignerOK, account.SeverityOK},
		"next certificate still not trusted": {signer(account.SignerOK, 29*account.Day), estate.SignerCertificateExpiring, account.SeverityWarning},
		"refused outranks expiring":          {signer(account.SignerRefused, 9*account.Day), account.SignerRefused, account.SeverityCritical},
		"unreachable outranks expiring":      {signer(account.SignerUnreachable, 9*account.Day), account.SignerUnreachable, account.SeverityWarning},
		"expired outranks refused":           {signer(account.SignerRefused, 0), estate.SignerCertificateExpired, account.SeverityCritical},
		"of a newer engine":                  {estate.Signer{State: "asleep"}, "asleep", account.SeverityUnknown},
	} {
		if got := row.signer.DisplayState(now); got != row.want || estate.SignerSeverity(got) != row.severity {
			t.Errorf("%s: got %s, %s", name, got, estate.SignerSeverity(got))
		}
	}
}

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
	now := *at("2026-12-01T00:00:00Z")
	ago := func(d time.Duration) *time.Time {
		then := now.Add(-d)
		return &then
	}
	works := &estate.TokenAccessStatus{Signer: "fin", Severity: account.SeverityOK, Reason: account.ReasonLoggedIn, LastSuccess: ago(time.Hour)}
	read := func(last time.Duration) estate.PasswordUsage {
		return estate.PasswordUsage{
			ProcessTrackedSince: ago(time.Hour),
			LastRead:            ago(last),
			Readers:             []estate.PasswordReader{{Name: "approle-gl", LastReadAt: *ago(last)}},
		}
	}

	reached := map[estate.MigrationStep]bool{}
	for name, row := range map[string]struct {
		status estate.Status
		want   estate.MigrationStep
	}{
		"an engine without tokens": {estate.Status{}, estate.StepUnknown},
		"no signer":                {estate.Status{Access: account.AccessPassword, Usage: read(0)}, estate.StepSigner},
		"a token that was never tried": {
			estate.Status{Access: account.AccessBoth, Token: &estate.TokenAccessStatus{Signer: "fin"}, Usage: read(0)}, estate.StepVerify,
		},
		"a token that is refused": {
			estate.Status{
				Access: account.AccessBoth, Token: &estate.TokenAccessStatus{Severity: account.SeverityCritical, LastSuccess: ago(time.Hour)},
			},
			estate.StepToken,
		},
		"a signer in trouble": {
			estate.Status{
				Access: account.AccessBoth,
				Token:  &estate.TokenAccessStatus{Severity: account.SeverityWarning, Reason: account.ReasonSignerTrouble, LastSuccess: ago(time.Hour)},
			},
			estate.StepToken,
		},
		"read a moment ago":    {estate.Status{Access: account.AccessBoth, Token: works, Usage: read(time.Minute)}, estate.StepReaders},
		"read within 35 days":  {estate.Status{Access: account.AccessBoth, Token: works, Usage: read(account.UsageWindow - 1)}, estate.StepReaders},
		"not read for 35 days": {estate.Status{Access: account.AccessBoth, Token: works, Usage: read(account.UsageWindow)}, estate.StepRemove},
		"never read, counted for long": {
			estate.Status{Access: account.AccessBoth, Token: works, Usage: estate.PasswordUsage{ProcessTrackedSince: ago(account.UsageWindow)}},
			estate.StepRemove,
		},
		"never read, counted for a day": {
			estate.Status{Access: account.AccessBoth, Token: works, Usage: estate.PasswordUsage{ProcessTrackedSince: ago(account.Day)}},
			estate.StepWait,
		},
		"never read, restarted today": {
			estate.Status{
				Access: account.AccessBoth, Token: works, Usage: estate.PasswordUsage{ProcessTrackedSince: &now, ReadsTrackedSince: ago(account.UsageWindow)},
			},
			estate.StepRemove,
		},
		"the engine says too early": {
			estate.Status{Access: account.AccessBoth, Token: works, Usage: read(account.UsageWindow), Retirement: account.RetirementTooEarly},
			estate.StepWait,
		},
		"no application reads tokens": {
			estate.Status{Access: account.AccessBoth, Token: works, Usage: read(account.UsageWindow), Retirement: account.RetirementTokensUnread},
			estate.StepMove,
		},
		"the engine has seen no module open": {
			estate.Status{Access: account.AccessBoth, Token: works, Usage: read(account.UsageWindow), Retirement: account.RetirementNeedsTokens},
			estate.StepVerify,
		},
		"no usage data":         {estate.Status{Access: account.AccessBoth, Token: works}, estate.StepWait},
		"read by a monthly job": {estate.Status{Access: account.AccessBoth, Token: works, Usage: read(31 * account.Day)}, estate.StepReaders},
		"disabled":              {estate.Status{Access: account.AccessToken, Token: works, Disabled: true}, estate.StepEnable},
		"no password":           {estate.Status{Access: account.AccessToken, Token: works}, estate.StepDone},
	} {
		got := row.status.NextMigrationStep(now)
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

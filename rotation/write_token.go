package rotation

import (
	"context"
	"errors"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/jobs"
	"vault-plugin-secrets-oracle-financials/rotation/store"
	"vault-plugin-secrets-oracle-financials/rotation/tokens"
)

// verifyTokens carries out the plan for the tokens, and adds the result for the current account to logins. It refuses to remove a password
// unless tokens are known to work.
func (w *Writer) verifyTokens(ctx context.Context, p plannedWrite, logins *loginResults) (err error) {
	if p.plan.CurrentTokenLogin == LoginDeferred {
		logins.warnings = append(logins.warnings, "stored without a token: access by tokens is unchecked until a check verifies it")
	}
	if p.plan.CurrentTokenLogin == LoginRequired && p.RestoresOldClientSecret && !p.Verify {
		logins.warnings = append(logins.warnings, "an earlier client secret needs a token, so verify_connection=false does not apply to it")
	}
	if p.DryRun {
		return w.dryRunVerifyTokens(ctx, p)
	}

	if p.plan.CurrentTokenLogin == LoginRequired {
		if logins.token, err = w.verifyToken(ctx, p, p.Entry, logins); err != nil {
			return err
		}
		logins.warnOfModules("", logins.token.findings)
	}

	if p.plan.StandbyTokenLogin == LoginRequired {
		if _, err := w.verifyToken(ctx, p, p.Entry.Swapped(), logins); err != nil {
			return withStandbyAccountPrefix(err)
		}
	}
	return w.checkPasswordNotNeeded(p, logins.token)
}

// verifyToken gets a token for the current account of entry, and probes the selected modules with it.
func (w *Writer) verifyToken(ctx context.Context, p plannedWrite, entry store.IntegrationEntry, logins *loginResults) (*tokenVerification, error) {
	test := tokenLoginParams{by: lockout.ByEngine, probes: entry.ToAccount(p.Name).SelectedModuleProbes(), timeLimit: tokenLoginTimeLimitOf(ctx)}
	available := timeBeforeCommit(ctx, domainTimeout+jobs.LoginTimeout)
	if available < time.Second {
		return nil, usererror.New(usererror.Unreachable, "nothing was stored, because no time was left to test the user's token. %s%s",
			sharedTimeAdvice, p.untestedTokenAdvice())
	}

	ctx, cancel := w.jobs.Detach(ctx, available)
	defer cancel()

	if entry.Client != nil {
		test.by = lockout.ByOperator
		test.skipChargeIfRefused = p.HasNewClientSecret
	} else if err := w.verifySignerKey(ctx, entry); err != nil {
		return nil, err
	}

	verified := w.tokenChecker.verifyByToken(ctx, entry, p.Name, test)
	switch {
	case usererror.Is(verified.err), errors.As(verified.err, new(tokens.PacedError)):
		return nil, verified.err
	case verified.decision.Denial != lockout.Allowed:
		return nil, w.errTokenDenied(usererror.Unreachable, p.Name, entry, verified.decision)
	case verified.findings.Login != oracle.LoginAccepted:
		return nil, p.tokenError(entry, verified)
	}
	return &verified, p.judgeTokenModules(entry, verified.findings, logins)
}

// verifySignerKey tests the key of the entry's signer, if the domain has not accepted it yet.
func (w *Writer) verifySignerKey(ctx context.Context, entry store.IntegrationEntry) error {
	ctx, cancel := context.WithTimeout(ctx, domainTimeout)
	defer cancel()
	return w.tokens.VerifyAndPromoteFirstKey(ctx, entry)
}

// sharedTimeAdvice is the next step if a token has run out of time in a write with several logins. Raising timeout would not help.
const sharedTimeAdvice = "The logins of one write share about 40 seconds, so on a slow pod set probes to cheaper resources. "

// tokenError returns the error for a write if the current account of entry got no token, or if the pod did not accept its token.
func (p plannedWrite) tokenError(entry store.IntegrationEntry, verified tokenVerification) error {
	f := verified.findings
	refused := verified.refusal != oracle.NotRefused || f.Login == oracle.LoginRefused
	f.Cause = withoutNewUser(f.Cause, p.old, entry.Username)
	user := userInError(p.old, entry.Username)

	switch {
	case entry.Client != nil && (refused || verified.failedAtDomain):
		return p.clientSecretError(verified)
	case verified.refusal != oracle.NotRefused:
		return usererror.New(usererror.TokenDenied, "nothing was stored, because the identity domain issues no token for %s (%s). Check that the "+
			"user is in that domain, active and with the same spelling, and run `vault read MOUNT/signers/%s`",
			user, account.AnswerText(f.Cause), entry.Signer)
	case refused:
		return usererror.New(usererror.TokenRefused, "nothing was stored, because the identity domain issued a token for %s, but %s rejected it "+
			"(%s). Check that the signer %s has the domain and the scope of this pod",
			user, oracle.Host(entry.ServerURL), account.AnswerText(f.Cause), entry.Signer)
	case f.CauseProbe != "" && f.Cause.Outcome == oracle.Timeout && p.plan.loginCount() > 1:
		return usererror.New(usererror.Unreachable, "nothing was stored, because the user's token could not be tested: %s did not respond "+
			"in time (%s). %s%s", oracle.Host(entry.ServerURL), account.SurveyFailureText(f), sharedTimeAdvice, p.untestedTokenAdvice())
	case f.CauseProbe != "":
		return usererror.ThrottledIf(f.Cause.Throttled(), usererror.New(usererror.Unreachable,
			"nothing was stored, because the user's token could not be tested: %s %s",
			wording.PodUnreachableMessage(f, entry.ServerURL), p.untestedTokenAdvice()))
	}
	return usererror.ThrottledIf(f.Cause.Throttled(), usererror.New(usererror.Unreachable,
		"nothing was stored, because the user's token could not be tested (%s). %s", account.AnswerText(f.Cause), p.untestedTokenAdvice()))
}

// checkPasswordNotNeeded returns an error if the write removes the password before tokens are known to work.
func (w *Writer) checkPasswordNotNeeded(p plannedWrite, verified *tokenVerification) error {
	if !p.RemovesPassword || tokensProven(w.cache, p, verified) {
		return nil
	}
	if p.Entry.Client != nil {
		return usererror.New(usererror.PasswordNeeded, "nothing was stored, because the password is kept until the client's token has read from "+
			"a module. Omit verify_connection=false, and select a module that the pod has")
	}
	return usererror.New(usererror.PasswordNeeded,
		"nothing was stored, because the password is kept until a token of %s has read from a module. If the integration has no signer, add a "+
			"signer with `vault patch MOUNT/integrations/%s signer=SIGNER`. Then run `vault write -f MOUNT/check/%[2]s`",
		userInError(p.old, p.Entry.Username), p.Name)
}

// tokensProven reports whether a token has successfully accessed a module with the settings that are about to be stored.
func tokensProven(c *store.Cache, p plannedWrite, verified *tokenVerification) bool {
	cached, _ := c.Integration(p.Name)
	cached.Entry = p.Entry
	snapshot := c.SnapshotOfCached(p.Name, cached)
	signer := snapshot.Token.Signer

	// Editing a signer resets Health.Since. A token that worked before that time may have used the signer's old settings.
	outdated := p.plan.CurrentTokenLogin == LoginDeferred || snapshot.TokenRecord().LastSuccess.Before(signer.Health.Since)
	snapshot.Token.Record = verified.updatedRecord(snapshot, clock.Now())
	if outdated && verified == nil {
		return false
	}
	signerWorks := !signer.Disabled && signer.State() == account.SignerOK
	return (p.Entry.Client != nil || signerWorks) && snapshot.TokenAccessedModule()
}

// dryRunVerifyTokens is the dry run of verifyTokens. It sends no request, and returns an error if a token could not be tested, or if the write
// would remove a password that is still needed.
func (w *Writer) dryRunVerifyTokens(ctx context.Context, p plannedWrite) error {
	if p.plan.CurrentTokenLogin == LoginRequired {
		if err := w.checkGuardAllowsToken(ctx, p.Name, p.Entry, p.plan.CurrentPasswordLogin); err != nil {
			return err
		}
	}

	if p.plan.StandbyTokenLogin == LoginRequired {
		if err := w.checkGuardAllowsToken(ctx, p.Name, p.Entry.Swapped(), p.plan.StandbyPasswordLogin); err != nil {
			return withStandbyAccountPrefix(err)
		}
	}

	// A real run would test the token here, which could show that the password is not needed.
	if p.plan.CurrentTokenLogin == LoginRequired {
		return nil
	}
	return w.checkPasswordNotNeeded(p, nil)
}

// checkGuardAllowsToken returns an error if verifyToken would be refused before it sends anything. The argument password says whether the write
// logs in with the same account's password first.
func (w *Writer) checkGuardAllowsToken(ctx context.Context, name string, entry store.IntegrationEntry, password LoginRequirement) error {
	if err := w.tokens.CheckConfigured(ctx, name, entry); err != nil {
		return err
	}
	s := w.cache.SnapshotWithoutCheckResults(name, entry)
	decision := s.TokenLoginKind().AllowToken(s.Ledger, lockout.ByOperator, clock.Now())
	// A denial does not count if a real run would overcome it: it would wait for a login in flight, and a required password login would
	// come first and clear the failed logins.
	if decision.Denial == lockout.Allowed || decision.Denial == lockout.DenyInFlight || password == LoginRequired {
		return nil
	}
	return w.errTokenDenied(usererror.LoginHeld, name, entry, decision)
}

// errTokenDenied returns the error for a write whose token the guard does not allow.
func (w *Writer) errTokenDenied(code usererror.Code, name string, entry store.IntegrationEntry, d lockout.Decision) error {
	stored, _ := w.cache.EntryOf(name)
	side := account.SideCurrent
	if stored.Standby != nil && stored.Swapped().Account() == entry.Account() {
		side = account.SideStandby
	}

	owner := account.PasswordOwner{Kind: account.OwnerIntegration, Name: name}
	why := wording.TokenDenialText(owner, d, side, slices.Contains(stored.Accounts(), entry.Account()))
	return &usererror.Error{Code: code, Text: "nothing was stored, because the user's token could not be tested: " + why, Denial: string(d.Denial)}
}

// updatedRecord returns the token check results to store with a write. If the write checked no token, the receiver is nil and the old
// results stay.
func (verified *tokenVerification) updatedRecord(s account.Snapshot, now time.Time) account.Record {
	if verified == nil {
		return s.TokenRecord()
	}
	return account.RecordAfterTokenCheck(s, verified.findings, verified.refusal, false, now)
}

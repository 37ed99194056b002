package rotation

import (
	"context"
	"errors"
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

// tokenChecker checks that an integration's pod accepts its tokens.
type tokenChecker struct{ dependencies }

// checkToken checks token access, stores the result, and schedules the next check. It returns the lockout guard's denial if an operator
// has asked for a token that was not sent.
func (c *tokenChecker) checkToken(ctx context.Context, req CheckRequest, limit tokenLoginTimeLimit) (denial lockout.Decision, err error) {
	limited, cancel := c.jobs.Detach(ctx, domainTimeout+jobs.LoginTimeout)
	defer cancel()

	cached, found := c.cache.Integration(req.Name)
	if !found {
		return denial, usererror.UnknownIntegration(req.Name)
	}

	entry := cached.Entry
	snapshot := c.cache.SnapshotOfCached(req.Name, cached)
	plans := snapshot.Integration.SelectedModuleProbes()
	if req.LeastPrivilege {
		plans = append(plans, snapshot.Integration.UnselectedModuleProbes()...)
	}

	// Refused tokens and refused passwords count towards the same limit. After a refused token, the engine therefore sends no further token
	// until the password has logged in, which keeps the remaining attempts for the password.
	by := req.Trigger.Initiator()
	verified := unsentTokenVerification(errPasswordGoesFirst)
	if by == lockout.ByOperator || !snapshot.TokenChecksSuspended() {
		verified = c.verifyByToken(limited, entry, req.Name, tokenLoginParams{by: by, probes: plans, timeLimit: limit})
	}
	if by == lockout.ByOperator && !verified.cachedTokenRefused {
		denial = verified.decision
	}

	saveCtx, cancelLate := jobs.SaveContext(limited)
	defer cancelLate()
	defer c.tokens.TryBindSignerPod(saveCtx, entry.Signer)

	return denial, c.saveTokenRecord(saveCtx, req.Name, snapshot.TokenSubject(), account.RecordUpdate{
		At:    clock.Now(),
		Kind:  req.Trigger.eventKind(),
		Actor: req.Actor,
		Decide: func(s account.Snapshot) account.Record {
			return recordAfterTokenCheck(s, verified, req.LeastPrivilege, clock.Now())
		},
	})
}

// recordAfterTokenCheck returns the token's record with the result of a check.
func recordAfterTokenCheck(s account.Snapshot, verified tokenVerification, leastPrivilege bool, now time.Time) account.Record {
	if verified.decision.Denial != lockout.Allowed {
		record := account.RecordAfterTokenHeld(s, now)
		// Another login is in flight. Postpone the pending retry of the token until that login has ended, instead of dropping it.
		if retry := s.TokenRecord().TokenRetryAt; !retry.IsZero() && verified.decision.Denial == lockout.DenyInFlight {
			record.TokenRetryAt = clock.Later(retry, verified.decision.Until)
		}
		return record
	}

	// A timeout under the shortened time limit does not show an outage. The scheduler repeats the test with the full limit.
	if verified.shortPodTimeoutExpired && verified.findings.Login != oracle.LoginAccepted {
		record := s.TokenRecord()
		record.TokenRetryAt = now.Add(retestDelay)
		return record
	}

	// If no request was sent, keep the earlier results. A retry is scheduled only if the rate limit for token requests was the cause,
	// because only its error says when to retry.
	if verified.err != nil {
		var paced tokens.PacedError
		errors.As(verified.err, &paced)
		record := s.TokenRecord()
		record.TokenRetryAt = clock.Wall(paced.RetryAt)
		return record
	}

	if verified.failedAtDomain && verified.refusal == oracle.NotRefused && s.ClientSecretRefused() {
		return account.TokenRecordWithRetry(s, now)
	}

	record := account.RecordAfterTokenCheck(s, verified.findings, verified.refusal, leastPrivilege, now)
	record.FailedAtDomain = verified.failedAtDomain
	if verified.shortPodTimeoutExpired { // some modules have no result yet
		record.TokenRetryAt = now.Add(retestDelay)
	}

	// Without a password there is no other check that could report a silent directory.
	_, directoryAnswered := s.Ledger.FreshStatus()
	record.DirectoryAnswerMissing = s.Integration.Directory != "" && s.Integration.NoPassword && !directoryAnswered
	return record
}

// refreshObservation asks the integration's directory about the user, who may be locked although the check gets a token.
func (c *tokenChecker) refreshObservation(ctx context.Context, req CheckRequest) error {
	s, found := c.cache.Snapshot(req.Name)
	if !found || s.Integration.Directory == "" {
		return nil
	}

	attempt := c.directories.lookupAttempt(s.Integration, s.Policy)
	attempt.Lookup = c.directories.lookupFunc(s.Integration, req.Trigger.policyLookup())

	limited, cancel := c.jobs.LoginContext(ctx)
	defer cancel()
	return c.verifier.Observe(limited, s.Integration.Account(), attempt)
}

// ReadToken returns a token for a reader. If the identity domain has begun or stopped refusing the user since the last check, ReadToken
// stores that and makes a check of the token due.
func (e *Engine) ReadToken(ctx context.Context, name string, entry store.IntegrationEntry, atLeast time.Duration) (oracle.UserToken, error) {
	token, err := e.tokens.ReadToken(ctx, name, entry, atLeast)
	cached, _ := e.cache.Integration(name)
	if cached.TokenRecord == nil || cached.Entry.ClientSecretRevision() != entry.ClientSecretRevision() {
		return token, err
	}

	// The reader gets token and err in any case. The code below only updates the results of the last token check, if a later request to the
	// identity domain contradicts them.
	last, requestedAt := e.tokens.LastRequest(entry)
	refused := last.Refusal != oracle.NotRefused
	recordedAsRefused := cached.TokenRecord.FailureReason == account.ReasonTokenDenied
	outdated := refused != recordedAsRefused && requestedAt.After(cached.TokenRecord.LastCheck)
	if !outdated || !e.vault.WriteSafeReplicationState() {
		return token, err
	}

	saveCtx, cancel := jobs.SaveContext(ctx)
	defer cancel()

	now := clock.Now()
	saveErr := e.tokenChecker.saveTokenRecord(saveCtx, name, cached.TokenRecord.Subject, account.RecordUpdate{
		At:    now,
		Kind:  account.EventCheck,
		Actor: account.ActorEngine,
		Decide: func(s account.Snapshot) account.Record {
			switch r := s.TokenRecord(); {
			case (r.FailureReason == account.ReasonTokenDenied) == refused: // a concurrent read has already stored this change
				return r
			case refused:
				return account.RecordAfterTokenDenied(s, last.Refusal, last.Answer, now)
			}
			return account.RecordAfterTokenIssuedAgain(s, now)
		},
	})
	if saveErr != nil {
		e.vault.Logger().Error("failed to store the result of a token request", "integration", name, "error", saveErr)
	}

	return token, err
}

var errPasswordGoesFirst = errors.New("no token is tested before the password")

// tokenLoginParams say who sends a token to the pod, for which probes, and how long the pod may take.
type tokenLoginParams struct {
	by                  lockout.Initiator
	probes              []oracle.ModuleProbes
	timeLimit           tokenLoginTimeLimit
	skipChargeIfRefused bool // do not charge a refusal of the token, which verifies a new client secret
}

// tokenVerification is the result of a token check.
type tokenVerification struct {
	findings               oracle.SurveyResult
	refusal                oracle.TokenRefusal // why the domain refused to issue a token
	err                    error               // why no request was sent
	failedAtDomain         bool                // the check failed at the identity domain, which issued no token
	decision               lockout.Decision    // a denial if the lockout guard held the token back, so that it was not sent to the pod
	shortPodTimeoutExpired bool                // the pod did not answer within minPodTime, the limit in a check that also tests a password
	cachedTokenRefused     bool                // the pod has refused a cached token before
}

// unsentTokenVerification returns the result of a check that sent no request.
func unsentTokenVerification(err error) tokenVerification {
	return tokenVerification{
		err: err,
		findings: oracle.SurveyResult{
			Login: oracle.LoginUnproved,
			Cause: oracle.Answer{
				Outcome:  oracle.UnexpectedContent,
				Delivery: oracle.NotSent,
				Detail:   usererror.Cause(err),
			},
		},
	}
}

// verifyByToken probes the modules with the user's token. If the pod refuses a cached token, that token may have been revoked, so
// verifyByToken retries with a new token.
func (c *tokenChecker) verifyByToken(ctx context.Context, entry store.IntegrationEntry, name string, test tokenLoginParams) tokenVerification {
	getToken := func() (oracle.UserToken, error) {
		limited, cancel := context.WithTimeout(ctx, domainTimeout)
		defer cancel()
		return c.tokens.TokenForCheck(limited, name, entry)
	}

	cached := c.tokens.CachedToken(entry)
	token, err := getToken()
	if err != nil {
		return verificationWithoutToken(err)
	}

	verified := c.surveyByToken(ctx, name, entry, token, test)
	if verified.findings.Login != oracle.LoginRefused {
		return verified
	}

	c.tokens.ForgetToken(entry, token)
	wasCached := !cached.Token.IsZero() && cached.Token.Equal(token.Token)
	if !wasCached {
		return verified
	}

	if token, err = getToken(); err != nil {
		return verificationWithoutToken(err)
	}
	verified = c.surveyByToken(ctx, name, entry, token, test)
	verified.cachedTokenRefused = true
	return verified
}

// verificationWithoutToken returns the result of a check that got no token.
func verificationWithoutToken(err error) tokenVerification {
	if none, ok := errors.AsType[tokens.NoTokenError](err); ok {
		return tokenVerification{
			findings:       oracle.SurveyResult{Login: oracle.LoginUnproved, Cause: none.Answer},
			refusal:        none.Refusal,
			failedAtDomain: true,
		}
	}
	return unsentTokenVerification(err)
}

// surveyByToken probes the modules with a token, if the lockout guard allows it.
func (c *tokenChecker) surveyByToken(
	ctx context.Context, name string, entry store.IntegrationEntry, token oracle.UserToken, test tokenLoginParams,
) tokenVerification {
	now := clock.Monotonic()
	end := now.Add(test.timeLimit.timeoutAt(now))
	ctx, cancel := context.WithDeadline(ctx, end)
	defer cancel()

	snapshot := c.cache.SnapshotWithoutCheckResults(name, entry)
	attempt := c.directories.lookupAttempt(snapshot.Integration, snapshot.Policy)
	attempt.TokenKind = snapshot.TokenLoginKind()
	attempt.SkipChargeIfRefused = test.skipChargeIfRefused
	findings, decision, err := c.verifier.VerifyToken(ctx, entry.Account(), test.by, attempt, func(ctx context.Context) oracle.SurveyResult {
		return c.oracle.SurveyByToken(ctx, c.cache.PodEndpoint(entry), token.Token, test.probes)
	})
	switch {
	case err != nil:
		return unsentTokenVerification(err)
	case decision.Denial != lockout.Allowed:
		held := unsentTokenVerification(errors.New(wording.DenialText(decision)))
		held.decision = decision
		return held
	}

	outOfTime := findings.Cause.Outcome == oracle.Timeout && time.Until(end) <= 0
	return tokenVerification{findings: findings, shortPodTimeoutExpired: outOfTime && test.timeLimit.alsoTestsPassword}
}

// saveTokenRecord stores the result of a token check, unless the user, the signer or the client secret has changed.
func (c *tokenChecker) saveTokenRecord(ctx context.Context, name string, of lockout.Subject, change account.RecordUpdate) error {
	return c.store.Update(ctx, store.IntegrationRef(name), func(tx *store.EntryWriter) error {
		before, found := c.cache.Snapshot(name)
		if !found || before.Token == nil || before.TokenSubject() != of {
			return nil
		}

		after := before
		access := *before.Token
		access.Record = change.Decide(before)
		after.Token = &access
		after.Record = before.RecordWithAdvancedSlot(change.At)
		after.Record.ReportedState = account.StateAfter(before, after, change.At)
		return tx.PutRecords(ctx, before, after, change)
	})
}

package rotation

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// TokenSurveyor asks a pod's modules with an access token.
type TokenSurveyor interface {
	SurveyByToken(ctx context.Context, endpoint oracle.Endpoint, token secret.Value, plans []oracle.Plan) oracle.Findings
}

var errTokenYields = errors.New("no token is tested before the password")

// tokenCheckLimit bounds the wait for a token, and the requests with it, so that a domain that hangs leaves time for the password's.
const tokenCheckLimit = 15 * time.Second

// tokenVerification is what a check by token came to.
type tokenVerification struct {
	findings oracle.Findings
	refusal  oracle.Refusal // the domain gave no token
	err      error          // nothing was asked: why
	atDomain bool           // the domain gave no token, for any reason
	held     bool           // the domain gave a token, and the guard kept it from the pod
}

// unasked is the answer to a check that asked nobody.
func unasked(err error) tokenVerification {
	return tokenVerification{err: err, findings: oracle.Findings{
		Login: oracle.LoginUnproved, Cause: oracle.Answer{Outcome: oracle.UnexpectedContent, Delivery: oracle.NotSent, Detail: err.Error()},
	}}
}

// verifyByToken gets a token of an integration's user, and asks the selected modules with it. Where the pod refuses one that was
// kept, it may have been called back: then a fresh one says how things are.
func (e *Engine) verifyByToken(ctx context.Context, entry IntegrationEntry, name string, plans []oracle.Plan) tokenVerification {
	limited, cancel := context.WithTimeout(ctx, tokenCheckLimit)
	defer cancel()
	kept := e.tokenInHand(entry)
	token, err := e.UserToken(limited, name, entry, 0)
	if err != nil {
		return withoutToken(err)
	}
	verified := e.surveyByToken(ctx, name, entry, token, plans)
	if verified.findings.Login != oracle.LoginRefused {
		return verified
	}
	e.forgetToken(entry, token)
	if !kept.Token.Equal(token.Token) || kept.Token.IsZero() {
		return verified
	}
	if token, err = e.UserToken(limited, name, entry, 0); err != nil {
		return withoutToken(err)
	}
	return e.surveyByToken(ctx, name, entry, token, plans)
}

func withoutToken(err error) tokenVerification {
	var none noTokenError
	if errors.As(err, &none) {
		return tokenVerification{findings: oracle.Findings{Login: oracle.LoginUnproved, Cause: none.answer}, refusal: none.refusal, atDomain: true}
	}
	return unasked(err)
}

// tokenInHand is the token that memory holds; zero: none.
func (e *Engine) tokenInHand(entry IntegrationEntry) oracle.UserToken {
	signer, found := e.Signer(entry.Signer)
	if !found {
		return oracle.UserToken{}
	}
	return e.tokens.peek(e.tokens.of(tokenOwner{signer.Signer.ID, signer.Signer.Revision, string(entry.Account())})).token
}

func (e *Engine) surveyByToken(ctx context.Context, name string, entry IntegrationEntry, token oracle.UserToken, plans []oracle.Plan) tokenVerification {
	ctx, cancel := context.WithTimeout(ctx, tokenCheckLimit)
	defer cancel()
	snapshot := e.snapshotWith(name, entry)
	attempt := Attempt{Policy: snapshot.Policy, Directory: snapshot.Integration.DirectoryID, Look: e.DirectoryClient.Looker(snapshot.Integration)}
	findings, decision, err := e.Verifier.VerifyToken(ctx, entry.Account(), attempt, func(ctx context.Context) oracle.Findings {
		return e.oracle.SurveyByToken(ctx, e.endpointOf(entry).Endpoint, token.Token, plans)
	})
	switch {
	case err != nil:
		return unasked(err)
	case decision.Denial != account.Allowed:
		held := unasked(errors.New(account.Denied(decision)))
		held.held = true
		return held
	}
	return tokenVerification{findings: findings}
}

// VerifyToken asks a pod with a token, and charges what it refuses like a login. Where too many were refused, it asks the attempt's
// directory first whether another one could lock the account.
func (p *Verifier) VerifyToken(ctx context.Context, user account.ID, a Attempt, survey func(context.Context) oracle.Findings) (oracle.Findings, account.Decision, error) {
	unlock, err := p.locks.Lock(ctx, user)
	if err != nil {
		return oracle.Findings{}, account.Decision{}, err
	}
	defer unlock()
	ledger, err := p.open(ctx, user)
	if err != nil {
		return oracle.Findings{}, account.Decision{}, err
	}
	flies := clock.Now().Before(ledger.InFlightUntil(clock.Now())) // a directory says nothing of a login that may still arrive
	if ledger = a.sees(ledger); a.Look != nil && !flies && ledger.TokenNeedsLook() {
		if ledger, _, err = p.firstLook(ctx, user, a, ledger); err != nil {
			return oracle.Findings{}, account.Decision{}, err
		}
		if err := p.note(ctx, user, ledger); err != nil {
			return oracle.Findings{}, account.Decision{}, err
		}
	}
	now := clock.Now()
	if decision := account.AllowToken(ledger, now); decision.Denial != account.Allowed {
		return oracle.Findings{}, decision, nil
	}
	deadline, _ := ctx.Deadline()
	charge := account.Charge{ID: rand.Text(), Other: true, Token: true, By: account.ByEngine, Time: now, Deadline: deadline.UTC().Round(0)}
	if err := p.ledgers.StoreLedger(ctx, user, ledger.Charged(charge)); err != nil {
		return oracle.Findings{}, account.Decision{}, fmt.Errorf("charge the token before it is sent: %w", err)
	}
	findings := survey(ctx)
	late, cancel := context.WithTimeout(context.WithoutCancel(ctx), settleTime)
	defer cancel()
	err = p.amend(late, user, func(l account.Ledger) account.Ledger { return l.TokenSettled(charge, findings.Login, clock.Now()) })
	return findings, account.Decision{}, err
}

// checkToken checks access by tokens and stores what it found. Whatever it came to, the next check is scheduled.
func (e *Engine) checkToken(ctx context.Context, name string, options CheckOptions) error {
	limited, cancel := e.LoginContext(ctx)
	defer cancel()
	entry, found := e.EntryOf(name)
	if !found {
		return usererror.UnknownIntegration(name)
	}
	snapshot, _ := e.Snapshot(name)
	plans := snapshot.Integration.Plans()
	if options.LeastPrivilege {
		plans = append(plans, snapshot.Integration.ExcessPlans()...)
	}
	verified := unasked(errTokenYields)
	if options.By == account.ByPerson || !snapshot.TokenYields() {
		verified = e.verifyByToken(limited, entry, name, plans)
	}
	late, cancelLate := context.WithTimeout(context.WithoutCancel(limited), settleTime)
	defer cancelLate()
	defer tryPinPod(late, e, entry.Signer)
	return e.saveTokenRecord(late, name, snapshot.TokenSubject(), account.Change{
		At: time.Now(), Kind: options.Kind, Actor: options.Actor,
		Decide: func(s account.Snapshot) account.Record {
			switch {
			case verified.held:
				return account.TokenHeld(s)
			case verified.err != nil: // nobody was asked, and nothing was learned
				var paced PacedError
				errors.As(verified.err, &paced)
				record := s.TokenRecord()
				record.RetryAt = paced.RetryAt
				return record
			}
			record := account.TokenChecked(s, verified.findings, verified.refusal, options.LeastPrivilege, time.Now())
			record.AtDomain = verified.atDomain
			return record
		},
	})
}

// saveTokenRecord stores what a check by token found, unless the access is another one by now.
func (e *Engine) saveTokenRecord(ctx context.Context, name string, of account.Subject, change account.Change) error {
	unlock, err := e.locks.Lock(ctx, name)
	if err != nil {
		return err
	}
	defer unlock()
	stored, found := e.Cached(name)
	if !found {
		return nil
	}
	before := e.SnapshotOfCached(name, stored)
	if before.Token == nil || before.TokenSubject() != of {
		return nil
	}
	after, access := before, *before.Token
	access.Record = change.Decide(before)
	after.Token, after.Record = &access, before.Scheduled(change.At)
	after.Record.Reported = account.StateAfter(before, after, change.At)
	stored.token = &access.Record
	results, err := e.storeResults(ctx, before, after, stored.checkResults, change)
	if err != nil {
		e.reloadLocked(ctx, name)
		return err
	}
	e.update(name, func(k *CachedIntegration) { k.checkResults = results })
	e.Sweeper.Reschedule(name)
	return nil
}

// checksPassword says whether a check logs in with the password, too.
func (e *Engine) checksPassword(name string, options CheckOptions) bool {
	snapshot, found := e.Snapshot(name)
	switch {
	case !found || snapshot.Token == nil || options.By == account.ByPerson && !snapshot.Integration.NoPassword:
		return true
	case snapshot.Integration.NoPassword:
		return false
	case options.Permit == nil && !snapshot.PasswordLoginsEnded(): // somebody asked
		return true
	}
	now := time.Now()
	due := snapshot.PasswordDueAt(now)
	return !due.IsZero() && !due.After(now)
}

// restsPassword says whether a check by token has just shown that the engine does not try the password now.
func (e *Engine) restsPassword(name string, by account.Initiator) bool {
	snapshot, found := e.Snapshot(name)
	return found && by != account.ByPerson && snapshot.PasswordRests()
}

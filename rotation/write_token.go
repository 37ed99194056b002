package rotation

import (
	"context"
	"errors"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/store"
	"vault-plugin-secrets-oracle-financials/rotation/tokens"
)

// verifyTokens tests token access for each account that a write affects. It returns the result for the current account.
func (w *Writer) verifyTokens(ctx context.Context, req Write, old store.IntegrationEntry, m *IntegrationChange) (verified *tokenVerification, err error) {
	stored, _ := w.cache.Snapshot(req.Name)
	// Removing a password cannot be undone, so verify the token again even if it worked before.
	again := m.RemovesPassword && req.Verify && stored.OpenedModule()
	tested := m.TokenVerification || again
	if tested {
		if verified, err = w.verifyToken(ctx, req, m); err != nil {
			return nil, err
		}
	}
	if req.Verify && m.Entry.Standby != nil && store.AddsSignedUser(old, m.Entry, m.Entry.Standby.Username) {
		if _, err := w.verifyToken(ctx, req, &IntegrationChange{Entry: m.Entry.Swapped(), Verification: m.StandbyVerification}); err != nil {
			return nil, standbyError(err)
		}
	}
	if req.DryRun && req.Verify && tested { // the test that was skipped could prove the tokens
		return nil, nil
	}
	if m.RemovesPassword && !tokensProven(w.cache, req.Name, m, verified) {
		return nil, usererror.New(usererror.PasswordNeeded,
			"nothing was stored, because the password is kept until a token of %s has opened a module: "+
				"add a signer with `vault patch MOUNT/integrations/%s signer=SIGNER` if there is none, and run `vault write -f MOUNT/check/%[2]s`",
			m.Entry.Username, req.Name)
	}
	return verified, nil
}

// verifyToken gets a token for the proposed entry and probes the selected modules with it.
func (w *Writer) verifyToken(ctx context.Context, req Write, m *IntegrationChange) (*tokenVerification, error) {
	if !req.Verify {
		m.Warnings = append(m.Warnings, "stored without a token: access by tokens is unchecked until a check verifies it")
		return nil, nil
	}
	if req.DryRun {
		return nil, w.planToken(ctx, req, m)
	}
	ctx, cancel := w.jobs.LoginContext(ctx)
	defer cancel()
	if err := w.tokens.EstablishTrust(ctx, m.Entry); err != nil {
		return nil, err
	}
	verified := w.tokenChecker.verifyByToken(ctx, m.Entry, req.Name, m.Entry.ToAccount(req.Name).Plans())
	f := verified.findings
	switch {
	case usererror.Is(verified.err), errors.As(verified.err, new(tokens.PacedError)):
		return nil, verified.err
	case verified.refusal != oracle.NotRefused:
		return nil, usererror.New(usererror.TokenDenied, "nothing was stored, because the identity domain issues no token for %s (%s): "+
			"check that the user is in that domain, active and with the same spelling, and run `vault read MOUNT/signers/%s`",
			m.Entry.Username, account.AnswerText(f.Cause), m.Entry.Signer)
	case f.Login == oracle.LoginRefused:
		return nil, usererror.New(usererror.TokenRefused, "nothing was stored, because the identity domain issued a token for %s, "+
			"but %s refused it (HTTP 401): check that the signer %s has the domain and the scope of this pod",
			m.Entry.Username, oracle.Host(m.Entry.ServerURL), m.Entry.Signer)
	case f.Login != oracle.LoginAccepted && f.Probe != "":
		return nil, usererror.ThrottledIf(f.Cause.Throttled(), usererror.New(usererror.Unreachable,
			"nothing was stored, because the user's token could not be tested: %s To store it anyway, send verify_connection=false.",
			account.CouldNotAsk(f, m.Entry.ServerURL)))
	case f.Login != oracle.LoginAccepted:
		return nil, usererror.ThrottledIf(f.Cause.Throttled(),
			usererror.New(usererror.Unreachable, "nothing was stored, because the user's token could not be tested (%s). "+
				"To store it anyway, send verify_connection=false.", account.AnswerText(f.Cause)))
	}
	if err := m.checkPrivileges("token", f); err != nil {
		return nil, err
	}
	m.Warnings = append(m.Warnings, moduleWarnings(f)...)
	return &verified, nil
}

// tokensProven reports whether a token has successfully accessed a module with the settings that are about to be stored.
func tokensProven(c *store.Cache, name string, m *IntegrationChange, verified *tokenVerification) bool {
	cached, _ := c.Cached(name)
	cached.Entry = m.Entry
	snapshot := c.SnapshotOfCached(name, cached)
	signer := snapshot.Token.Signer
	// Editing a signer resets Health.Since. A token that worked before that time may have used the signer's old settings.
	outdated := m.TokenVerification || snapshot.TokenRecord().LastSuccess.Before(signer.Health.Since)
	snapshot.Token.Record = verified.after(snapshot, time.Now())
	if outdated && verified == nil {
		return false
	}
	return !signer.Disabled && signer.State() == account.SignerOK && snapshot.OpenedModule()
}

// after returns the token check results to store with a write. If the write checked no token, the receiver is nil and the old results stay.
func (verified *tokenVerification) after(s account.Snapshot, now time.Time) account.Record {
	if verified == nil {
		return s.TokenRecord()
	}
	return account.TokenChecked(s, verified.findings, verified.refusal, false, now)
}

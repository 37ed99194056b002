package tokens

import (
	"cmp"
	"context"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// TokenForCheck returns a new token for a check, because only a token request shows whether the user is locked. If the domain is busy or
// does not answer in time, it returns the cached token, unless that has expired or the domain has refused the user since.
//
// For a client secret it returns no token older than requestInterval. Connectors use the secret to request their own tokens, and an older
// token shows neither that the domain still issues tokens nor that the secret is still valid.
func (m *Manager) TokenForCheck(ctx context.Context, name string, entry store.IntegrationEntry) (oracle.UserToken, error) {
	const longerThanAnyToken = account.MaxPeriod

	from, err := m.permittedTokenSource(ctx, name, entry)
	if err != nil {
		return oracle.UserToken{}, err
	}

	need := tokenNeed{desiredLifeLeft: longerThanAnyToken, requiresFreshToken: entry.Client != nil}
	cached := m.tokens.entryFor(from.cacheKey)
	known := m.tokens.peekWithoutStaleToken(cached, need)
	hasFallback := known.valid() && !known.domainRefusedNewToken
	pacer := m.tokens.pacerOf(from.domainURL)
	if hasFallback && (known.isReusable(longerThanAnyToken) || pacer.requestsInLastMinute(clock.Monotonic()) >= busyRequestsPerMinute) {
		return known.token, nil
	}

	if err := pacer.waitOnCheckLimiter(ctx); err != nil {
		if hasFallback {
			return known.token, nil
		}
		return oracle.UserToken{}, err
	}

	token, err := m.userToken(ctx, name, entry, need)
	if latest := m.tokens.peek(cached); err == nil && latest.domainRefusedNewToken {
		return oracle.UserToken{}, cmp.Or(latest.err, errDomainTimeout())
	}
	return token, err
}

// waitOnCheckLimiter blocks until a check may request a token. It returns a PacedError if that would leave no time for the response.
func (p *pacer) waitOnCheckLimiter(ctx context.Context) error {
	turn := p.limiterForChecks().Reserve()
	wait := turn.Delay()
	paced := PacedError{RetryAt: clock.Monotonic().Add(wait)}

	deadline, _ := ctx.Deadline()
	if wait > 0 && (paced.RetryAt.Add(minResponseTime).After(deadline) || !clock.Sleep(ctx, wait)) {
		turn.Cancel()
		return paced
	}
	return nil
}

package vaultauth

import (
	"context"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// ExtendOrReportExpiry asks Vault to keep the token valid for at least d. If the token expires sooner, and Run can neither renew nor replace
// it, ExtendOrReportExpiry returns its expiry time. Otherwise it returns zero. It must be called after Login and before Run.
func (s *Session) ExtendOrReportExpiry(ctx context.Context, d time.Duration) time.Time {
	current := *s.currentToken()
	canLogInAgain := !s.method.usesSuppliedToken
	if canLogInAgain || current.renewedElsewhere(s.method) {
		return time.Time{}
	}
	if !current.expires() || time.Until(current.expiry) >= d {
		return time.Time{}
	}
	if !current.renewable {
		return current.expiry
	}

	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	response, err := s.authClient.Auth().Token().RenewTokenAsSelfWithContext(ctx, current.value.Reveal(), int(d.Seconds()))
	if err != nil || response == nil || response.Auth == nil {
		return current.expiry
	}

	current = current.withTTL(clock.Monotonic(), response.Auth.LeaseDuration)
	s.setToken(current)

	// A periodic token gets only its period, but can be renewed again. Vault warns if the maximum TTL has shortened the renewal.
	if len(response.Warnings) > 0 && response.Auth.LeaseDuration < int(d.Seconds()) {
		return current.expiry
	}
	return time.Time{}
}

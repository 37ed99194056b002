package switches

import (
	"cmp"
	"errors"
	"fmt"
	"time"
)

// Defaults of the switches. Oracle does not document the lockout values for REST. They come from user reports on Oracle Customer
// Connect (thread 829584, users locked in the API interface): five bad passwords lock a user for 30 to 60 minutes, and the API then
// refuses logins for about as long again.
const (
	// DefaultLockThreshold is how many refused logins in a row lock a user.
	DefaultLockThreshold = 5
	// DefaultLockDuration is how long a lock lasts on the pod's clock.
	DefaultLockDuration = 60 * time.Minute
	// DefaultAPILockLag is how long the REST API keeps refusing logins after an administrator unlocks a user.
	DefaultAPILockLag = 60 * time.Minute
	// DefaultPasswordMaxAge is the usual value of "Days Before Password Expiration" in Oracle's Security Console.
	DefaultPasswordMaxAge = 90 * 24 * time.Hour
	// DefaultPageLimit is the maximum page size of a collection. Public connectors disagree on whether it is 499 or 500.
	DefaultPageLimit = 500
	// DefaultExpireWarning corresponds to "Days Before Password Expiry Warning" in Oracle's Security Console.
	DefaultExpireWarning = 10 * 24 * time.Hour
	// DefaultTokenLifetime is the assumed lifetime of the domain's access tokens. No Oracle page was found that states it.
	DefaultTokenLifetime = time.Hour
	// DefaultScimRefusalText is the error message for a refused password (Oracle Applications REST guide, Reset User Password).
	DefaultScimRefusalText = "Invalid Password: does not meet password policy"
)

// WithDefaults returns s with zero fields set to their defaults.
func (s Switches) WithDefaults() Switches {
	s.LockThreshold = cmp.Or(s.LockThreshold, DefaultLockThreshold)
	s.LockDuration = cmp.Or(s.LockDuration, DefaultLockDuration)
	s.APILockLag = cmp.Or(s.APILockLag, DefaultAPILockLag)
	s.PasswordMaxAge = cmp.Or(s.PasswordMaxAge, DefaultPasswordMaxAge)
	s.PasswordExpireWarning = cmp.Or(s.PasswordExpireWarning, DefaultExpireWarning)
	s.PasswordPolicy = cmp.Or(s.PasswordPolicy, PolicySimple)
	s.PasswordMinLength = cmp.Or(s.PasswordMinLength, MinPasswordLength)
	s.ForbiddenBody = cmp.Or(s.ForbiddenBody, BodyADF)
	s.PageLimit = cmp.Or(s.PageLimit, DefaultPageLimit)
	s.ScimRefusalText = cmp.Or(s.ScimRefusalText, DefaultScimRefusalText)
	s.Maintenance = cmp.Or(s.Maintenance, MaintenanceOff)
	s.LocationAccess = cmp.Or(s.LocationAccess, LocationOff)
	s.Firewall = cmp.Or(s.Firewall, FirewallOff)
	s.TokenLifetime = cmp.Or(s.TokenLifetime, DefaultTokenLifetime)
	return s
}

// MaxAge returns the default password lifetime for new users.
func (s Switches) MaxAge() time.Duration {
	if s.PolicyWithoutExpiry {
		return NeverExpires
	}
	return s.PasswordMaxAge
}

// Lag returns how long the API keeps refusing logins after an unlock.
func (s Switches) Lag() time.Duration {
	if s.NoAPILockLag {
		return 0
	}
	return s.APILockLag
}

// TokenLife returns the lifetime of a token for the pod: DomainTokenLife if set, and otherwise the requested lifetime.
func (s Switches) TokenLife(asked time.Duration) time.Duration {
	return cmp.Or(s.DomainTokenLife, asked)
}

// Validate returns an error if a switch has an invalid value.
func (s Switches) Validate() error {
	if s.LockThreshold < 0 || s.LockDuration < 0 || s.APILockLag < 0 || s.PageLimit < 0 {
		return errors.New("lock threshold, lock duration, api lock lag and page limit must not be negative")
	}
	if s.PasswordMinLength < 0 || s.PasswordMinAge < 0 || s.PasswordExpireWarning < 0 || s.PasswordDelay < 0 || s.TokenLifetime < 0 {
		return errors.New("password min length, password min age, password expire warning, password delay and token lifetime must not be negative")
	}
	if s.PasswordHistory < 0 || s.PasswordHistory > MaxPasswordHistory {
		return fmt.Errorf("password history must be from 0 to %d", MaxPasswordHistory)
	}
	if s.DomainTokenLife < 0 {
		return errors.New("domain token life must not be negative")
	}
	if s.PartnerCertificateLimit < 0 {
		return errors.New("partner certificate limit must not be negative")
	}
	if s.RateLimit < 0 || s.RateLimitEvery < 0 || s.DomainRateLimit < 0 || s.DomainTokensPerMinute < 0 {
		return errors.New("rate limits must not be negative")
	}
	if s.PasswordMaxAge < 0 && s.PasswordMaxAge != NeverExpires {
		return errors.New("password max age must be positive, or never")
	}

	for _, choice := range []interface{ validate() error }{
		s.PasswordPolicy, s.Maintenance, s.LocationAccess, s.Firewall, s.DomainAudience, s.DomainErrorForm,
	} {
		if err := choice.validate(); err != nil {
			return err
		}
	}

	if s.ForbiddenBody == "" {
		return nil
	}
	if err := s.ForbiddenBody.Validate(); err != nil {
		return fmt.Errorf("forbidden body: %w", err)
	}
	return nil
}

package store

import (
	"cmp"
	"context"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

const (
	defaultMaxChecks        = 16
	defaultMaxChecksPerHost = 4
)

// DefaultConfig returns the settings of a new mount.
func DefaultConfig() Config {
	return Config{
		AllowedHosts:               []string{oracle.DefaultHostPattern},
		MaxConcurrentChecks:        defaultMaxChecks,
		MaxConcurrentChecksPerHost: defaultMaxChecksPerHost,
	}
}

// Values of password_end_date. The default is Oracle's reported deadline for password logins to Fusion's REST and SOAP services.
const (
	DefaultPasswordEnd = "2027-03-31"
	PasswordsNeverEnd  = "never"
)

// PasswordsEnd returns password_end_date as a time, or zero for PasswordsNeverEnd.
func (c Config) PasswordsEnd() time.Time {
	at, _ := time.Parse(time.DateOnly, cmp.Or(c.PasswordEndDate, DefaultPasswordEnd)) // fails only for PasswordsNeverEnd
	return at
}

// DefaultAuditRetention is how long audit events are kept by default. It covers a financial year and the weeks until that year's audit.
const DefaultAuditRetention = 400 * account.Day

// Retention returns how long audit events are kept.
func (c Config) Retention() time.Duration { return cmp.Or(c.AuditRetention, DefaultAuditRetention) }

// DefaultLookupPeriod is how often the engine looks up users in an identity domain by default. A lockout should be reported within two
// minutes, and this leaves one of them to the agent.
const DefaultLookupPeriod = time.Minute

// EffectiveLookupPeriod returns how often the engine looks up users in an identity domain, or 0 if the periodic lookups are turned off.
func (c Config) EffectiveLookupPeriod() time.Duration {
	if c.LookupPeriod == nil {
		return DefaultLookupPeriod
	}
	return *c.LookupPeriod
}

// ResetConfig restores the default settings, except those whose loss would do harm. It works even if the stored settings are damaged.
func (s *Store) ResetConfig(ctx context.Context) error {
	if err := s.deleteIfDamaged(ctx, ConfigRef()); err != nil {
		return err
	}

	return s.ChangeConfig(ctx, func(old Config) (Config, error) {
		settings := DefaultConfig()
		settings.AllowedHosts = old.AllowedHosts        // the default could cut pods off, and allows those of every company
		if old.AuditRetention > DefaultAuditRetention { // shortening the retention would delete audit events
			settings.AuditRetention = old.AuditRetention
		}
		return settings, nil
	})
}

// DefaultPolicyName is the name of the policy that always exists.
const DefaultPolicyName = "default"

// RemovePolicy deletes an unused policy. It resets the default policy instead of deleting it.
func (s *Store) RemovePolicy(ctx context.Context, name string) error {
	if name == DefaultPolicyName {
		if err := s.deleteIfDamaged(ctx, PolicyRef(name)); err != nil {
			return err
		}
		reset := func(account.Policy, bool) (account.Policy, []string, error) { return account.DefaultPolicy(), nil, nil }
		_, err := s.ChangePolicy(ctx, name, reset)
		return err
	}
	if err := s.cache.Load(ctx); err != nil {
		return err
	}
	return s.Update(ctx, PolicyRef(name), func(tx *EntryWriter) error { return tx.Delete(ctx, PolicyRef(name)) })
}

// PolicyNames lists the policies in order, the default one included.
func (c *Cache) PolicyNames() []string {
	c.mu.RLock()
	defer c.mu.RUnlock()
	names := append(sortedKeys(c.policies), DefaultPolicyName)
	slices.Sort(names)
	return slices.Compact(names)
}

// ChangeConfig applies change to the settings and stores the result.
func (s *Store) ChangeConfig(ctx context.Context, change func(Config) (Config, error)) error {
	if err := s.cache.Load(ctx); err != nil {
		return err
	}

	ref := ConfigRef()
	return s.Update(ctx, ref, func(tx *EntryWriter) error {
		settings, err := change(s.cache.Config())
		if err != nil {
			return err
		}
		settings.Modified = clock.Now()
		return tx.put(ctx, ref, &settings, setConfig(settings))
	})
}

// ChangePolicy applies change to a policy, stores the result, and returns the warnings of change. A new policy starts with the default values.
func (s *Store) ChangePolicy(
	ctx context.Context, name string, change func(old account.Policy, found bool) (next account.Policy, warnings []string, err error),
) ([]string, error) {
	if err := s.cache.Load(ctx); err != nil {
		return nil, err
	}

	return UpdateWithResult(ctx, s, PolicyRef(name), func(tx *EntryWriter) ([]string, error) {
		old, found := s.cache.Policy(name)
		if !found {
			old = account.DefaultPolicy()
		}
		policy, warnings, err := change(old, found)
		if err != nil {
			return nil, err
		}

		policy.Modified = clock.Now()
		return warnings, tx.put(ctx, PolicyRef(name), &policyEntry{Policy: policy}, setPolicy(name, &policy))
	})
}

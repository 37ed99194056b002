package rotation

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
)

const (
	defaultMaxChecks        = 16
	defaultMaxChecksPerHost = 4
)

// DefaultSettings are those of a new mount.
func DefaultSettings() Settings {
	return Settings{
		AllowedHosts: []string{"*.oraclecloud.com"}, MaxChecks: defaultMaxChecks, MaxChecksPerHost: defaultMaxChecksPerHost,
	}
}

// When Oracle ends password logins to Fusion's REST and SOAP services, by its notice to customers, and the word for never.
const (
	DefaultPasswordEnd = "2027-03-31"
	PasswordsNeverEnd  = "never"
)

// PasswordsEnd is when Oracle ends password logins; zero: never.
func (s Settings) PasswordsEnd() time.Time {
	at, err := time.Parse(time.DateOnly, cmp.Or(s.PasswordEndDate, DefaultPasswordEnd))
	if err != nil { // never
		return time.Time{}
	}
	return at
}

func (e *Engine) storeConfig(ctx context.Context, config Settings) error {
	config.Modified = time.Now().UTC()
	if err := e.store.put(ctx, configKey, &config); err != nil {
		e.invalidate() // a failed write may have been made all the same
		return err
	}
	e.mu.Lock()
	e.config = config
	e.writes++
	e.mu.Unlock()
	names := e.Names()
	e.markChanged(names)
	e.Sweeper.RescheduleAll(names)
	return nil
}

// ChangeSettings stores what change makes of the settings as they are.
func (e *Engine) ChangeSettings(ctx context.Context, change func(Settings) (Settings, error)) error {
	if err := e.Load(ctx); err != nil {
		return err
	}
	unlock, err := e.locks.Lock(ctx, configKey)
	if err != nil {
		return err
	}
	defer unlock()
	config, err := change(e.Settings())
	if err != nil {
		return err
	}
	return e.storeConfig(ctx, config)
}

// ResetSettings restores the default settings. It also replaces damaged ones, with which the mount does not open.
func (e *Engine) ResetSettings(ctx context.Context) error {
	if _, err := e.store.get(ctx, configKey, &Settings{}); errors.Is(err, errUndecodable) {
		if err := e.store.delete(ctx, configKey); err != nil {
			return err
		}
	}
	return e.ChangeSettings(ctx, func(Settings) (Settings, error) { return DefaultSettings(), nil })
}

// DefaultPolicyName always exists.
const DefaultPolicyName = "default"

func (e *Engine) storePolicy(ctx context.Context, name string, p account.Policy) error {
	p.Modified = time.Now().UTC()
	if err := e.store.put(ctx, policyPrefix+name, &policyEntry{Policy: p}); err != nil {
		e.invalidate() // a failed write may have been made all the same
		return err
	}
	e.policyChanged(name, func() { e.policies[name] = p })
	return nil
}

// RemovePolicy forgets a policy that no integration or directory uses. The default one gets its defaults back.
func (e *Engine) RemovePolicy(ctx context.Context, name string) error {
	if err := e.Load(ctx); err != nil {
		return err
	}
	unlock, err := e.locks.Lock(ctx, policyPrefix+name)
	if err != nil {
		return err
	}
	defer unlock()
	if name == DefaultPolicyName {
		return e.storePolicy(ctx, name, account.DefaultPolicy())
	}
	if err := checkUnused(e.Cache, Reference{policyPrefix, name}); err != nil {
		return err
	}
	if err := e.store.delete(ctx, policyPrefix+name); err != nil {
		e.invalidate()
		return err
	}
	e.policyChanged(name, func() { delete(e.policies, name) })
	return nil
}

// policyChanged takes a stored change over into memory and lets the sweep look at its users anew.
func (e *Engine) policyChanged(name string, change func()) {
	e.mu.Lock()
	change()
	delete(e.damagedPolicies, name)
	e.writes++
	e.mu.Unlock()
	users := referrers(e.Cache, Reference{policyPrefix, name})
	e.markChanged(users)
	for _, user := range users {
		e.Sweeper.Reschedule(user)
	}
}

// StoreChangedPolicy stores what change makes of a policy as it is; of one that does not exist, of the default one.
func (e *Engine) StoreChangedPolicy(ctx context.Context, name string, change func(old account.Policy, found bool) (account.Policy, error)) error {
	if err := e.Load(ctx); err != nil {
		return err
	}
	unlock, err := e.locks.Lock(ctx, policyPrefix+name)
	if err != nil {
		return err
	}
	defer unlock()
	old, found := e.Policy(name)
	if !found {
		old = account.DefaultPolicy()
	}
	p, err := change(old, found)
	if err != nil {
		return err
	}
	return e.storePolicy(ctx, name, p)
}

// PolicyNames lists the policies in order, the default one included.
func (c *Cache) PolicyNames() []string {
	c.mu.RLock()
	defer c.mu.RUnlock()
	names := slices.Collect(maps.Keys(c.policies))
	if !slices.Contains(names, DefaultPolicyName) {
		names = append(names, DefaultPolicyName)
	}
	slices.Sort(names)
	return names
}

// PolicyInTurn does something with a policy as it is stored when its turn has come.
func (e *Engine) PolicyInTurn(ctx context.Context, turn, name string, do func(account.Policy) error) error {
	unlock, err := e.locks.Lock(ctx, turn)
	if err != nil {
		return err
	}
	defer unlock()
	if err := e.Load(ctx); err != nil {
		return err
	}
	p, _ := e.Policy(name)
	return do(p)
}

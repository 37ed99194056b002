package backend

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// Bounds of the settings.
const (
	// maxConcurrentChecks is the upper bound for max_concurrent_checks. Without it, a typo could open a connection for every integration at
	// once.
	maxConcurrentChecks = 256
	// minAuditRetention is the lower bound for audit_retention, so that an administrator cannot erase recent events by lowering it.
	minAuditRetention = 35 * account.Day
	maxAuditRetention = 3650 * account.Day
	// minLookupPeriod is the lower bound for lookup_period, so that lookups use only a small part of an identity domain's rate limit.
	minLookupPeriod = time.Minute
)

func configFields() map[string]*framework.FieldSchema {
	return map[string]*framework.FieldSchema{
		"allowed_hosts": {
			Type: framework.TypeCommaStringSlice,
			Description: "The only hosts to which the engine may send passwords (default \"*.oraclecloud.com\"). * matches any characters, and " +
				"letter case is ignored. The engine checks the host when an integration is written and before every request.",
		},
		"max_concurrent_checks": {
			Type:        framework.TypeInt,
			Description: "How many checks may run at once (1 to 256, default 16).",
		},
		"max_concurrent_checks_per_host": {
			Type:        framework.TypeInt,
			Description: "How many checks of one pod may run at once (1 to 256, default 4).",
		},
		"disable_automated_sweep": {
			Type: framework.TypeBool,
			Description: "Stop the engine's own schedule, and the lookups that lookup_period controls (default false). Checks and scheduled " +
				"rotations then run only when somebody writes to sweep or check/, as a running agent does.",
		},
		"audit_retention": {
			Type:        framework.TypeDurationSecond,
			Description: "How long the audit record keeps an event (35d to 3650d, default 400d).",
		},
		"lookup_period": {
			Type: framework.TypeDurationSecond,
			Description: "How often the engine looks up its users in an identity domain, measured from the start of one poll to the start of the " +
				"next. A lookup finds a locked account without a login (at least 1m, or 0 for never; default 1m).",
		},
		"password_end_date": {
			Type: framework.TypeString,
			Description: "The date by which applications must use tokens instead of passwords. The default, 2027-03-31, has been reported, but " +
				"Oracle has not confirmed it. Send an empty value for no deadline. The agent warns during the 60 days before the date. From that " +
				"date on, the status recommends tokens when Oracle rejects a password.",
		},
	}
}

func pathConfig(b *backend) *framework.Path {
	fields := configFields()
	fields["force"] = boolField("Confirm that allowed_hosts should leave out a host that a stored integration, directory or signer uses (default false).")

	return &framework.Path{
		Pattern: "config",
		Fields:  fields,
		Operations: map[logical.Operation]framework.OperationHandler{
			logical.ReadOperation: newOperation(b.configRead, anyNode, "read", "configuration",
				"Read the settings of the mount.", responses("The current settings.", configFields())),
			logical.UpdateOperation: newOperation(b.configWrite, activeNode, "configure", "",
				"Change the settings of the mount. Omitted fields keep their values.", emptyOrWarningResponses()),
			logical.DeleteOperation: newOperation(b.configDelete, activeNode, "reset", "configuration",
				"Restore the default settings. The engine keeps allowed_hosts, and keeps audit_retention if it "+
					"is longer than the default.", emptyOrWarningResponses()),
		},
		HelpSynopsis: "Settings of this mount: allowed hosts, checks and lookups, the audit record, and the deadline for tokens.",
		HelpDescription: `
List your pods in allowed_hosts by their exact names. With a pattern, everybody who can write
integrations can choose any host that the pattern matches. A write replaces the whole list. If
the new list leaves out a host that a stored integration, directory or signer uses, the engine
refuses the write unless you add force=true.

    vault write oracle-financials/config allowed_hosts=abcd.fa.us2.oraclecloud.com
    vault read oracle-financials/config
`,
	}
}

func (b *backend) configRead(_ context.Context, _ request) (*logical.Response, error) {
	config := b.cache.Config()
	return &logical.Response{Data: map[string]any{
		"allowed_hosts":                  config.AllowedHosts,
		"max_concurrent_checks":          config.MaxConcurrentChecks,
		"max_concurrent_checks_per_host": config.MaxConcurrentChecksPerHost,
		"disable_automated_sweep":        config.DisableSweep,
		"password_end_date":              passwordEndDateText(config),
		"audit_retention":                seconds(config.Retention()),
		"lookup_period":                  seconds(config.EffectiveLookupPeriod()),
	}}, nil
}

func (b *backend) configWrite(ctx context.Context, req request) (*logical.Response, error) {
	err := b.store.ChangeConfig(ctx, func(old store.Config) (store.Config, error) {
		next, err := mergeConfig(old, req.fields)
		if err != nil || get(req.fields, "force", false) {
			return next, err
		}
		return next, store.CheckNoHostExcluded(b.cache, old.AllowedHosts, next.AllowedHosts)
	})
	if err != nil {
		return nil, err
	}
	if _, sent := req.fields["allowed_hosts"]; !sent {
		return nil, nil
	}
	return withWarnings(nil, b.cache.DisallowedHostsWarnings()), nil
}

// passwordEndDateText returns password_end_date as YYYY-MM-DD, or "" if there is none.
func passwordEndDateText(config store.Config) string {
	if at := config.PasswordsEnd(); !at.IsZero() {
		return at.Format(time.DateOnly)
	}
	return ""
}

// mergePasswordEndDate applies password_end_date. An empty value means that password logins never end.
func mergePasswordEndDate(config *store.Config, f fields) error {
	text := passwordEndDateText(*config)
	applyField(f, "password_end_date", &text, store.DefaultPasswordEnd)
	if text == "" {
		config.PasswordEndDate = store.PasswordsNeverEnd
		return nil
	}
	if _, err := time.Parse(time.DateOnly, text); err != nil {
		return usererror.BadRequest("password_end_date must be a day such as %s, or empty for none", store.DefaultPasswordEnd)
	}

	config.PasswordEndDate = text
	return nil
}

// mergeLookupPeriod validates the request's lookup_period, and stores it in config if it differs from the period in effect.
func mergeLookupPeriod(config *store.Config, f fields) error {
	period := get(f, "lookup_period", config.EffectiveLookupPeriod())
	if period != 0 && period < minLookupPeriod {
		return usererror.BadRequest("lookup_period must be at least %s, or 0 for never: a number without a unit means seconds", clock.Span(minLookupPeriod))
	}
	if period != config.EffectiveLookupPeriod() {
		config.LookupPeriod = &period
	}
	return nil
}

// mergeConfig applies the request's fields to the mount's settings, and validates the result.
func mergeConfig(config store.Config, f fields) (store.Config, error) {
	byDefault := store.DefaultConfig()
	applyField(f, "allowed_hosts", &config.AllowedHosts, byDefault.AllowedHosts)
	applyField(f, "max_concurrent_checks", &config.MaxConcurrentChecks, byDefault.MaxConcurrentChecks)
	applyField(f, "max_concurrent_checks_per_host", &config.MaxConcurrentChecksPerHost, byDefault.MaxConcurrentChecksPerHost)
	applyField(f, "disable_automated_sweep", &config.DisableSweep, byDefault.DisableSweep)

	retention := get(f, "audit_retention", config.Retention())
	if retention < minAuditRetention || retention > maxAuditRetention {
		return config, usererror.BadRequest("audit_retention must be from %s to %s", clock.Span(minAuditRetention), clock.Span(maxAuditRetention))
	}
	if retention != config.Retention() { // do not store the default value unless it replaces another
		config.AuditRetention = retention
	}

	if err := cmp.Or(mergePasswordEndDate(&config, f), mergeLookupPeriod(&config, f)); err != nil {
		return config, err
	}

	if len(config.AllowedHosts) == 0 || len(config.AllowedHosts) > oracle.MaxHostPatterns {
		return config, usererror.BadRequest("allowed_hosts must list 1 to %d hosts", oracle.MaxHostPatterns)
	}
	patterns := make([]string, len(config.AllowedHosts))
	for i, text := range config.AllowedHosts {
		pattern, err := oracle.ParseHostPattern(text)
		if err != nil {
			return config, usererror.BadRequest("allowed_hosts: %v", err)
		}
		patterns[i] = pattern
	}
	config.AllowedHosts = slices.Compact(patterns)

	inRange := func(checks int) bool { return checks >= 1 && checks <= maxConcurrentChecks }
	if !inRange(config.MaxConcurrentChecks) || !inRange(config.MaxConcurrentChecksPerHost) {
		return config, usererror.BadRequest("max_concurrent_checks and max_concurrent_checks_per_host must be from 1 to %d", maxConcurrentChecks)
	}
	return config, nil
}

func (b *backend) configDelete(ctx context.Context, _ request) (*logical.Response, error) {
	if err := b.store.ResetConfig(ctx); err != nil {
		return nil, err
	}

	// Damaged settings have lost their hosts, so the default ones may not allow every entry.
	warnings := b.cache.DisallowedHostsWarnings()
	if hosts := b.cache.Config().AllowedHosts; !slices.Equal(hosts, store.DefaultConfig().AllowedHosts) {
		warnings = append(warnings, "allowed_hosts is kept, because the default list could exclude your pods, and allows the pods of every "+
			"company. To change allowed_hosts, write the whole list")
	}
	return withWarnings(nil, warnings), nil
}

package backend

import (
	"cmp"
	"context"
	"time"

	"github.com/hashicorp/vault/sdk/framework"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// ttlAndPeriodSchema returns the schema of the response fields rotation_period and ttl. Vault Agent and consul-template need both fields to
// recognize that a secret without a lease rotates. The fields are integers, because those tools fail if ttl is a string.
func ttlAndPeriodSchema() map[string]*framework.FieldSchema {
	return map[string]*framework.FieldSchema{
		"rotation_period": {
			Type:        framework.TypeInt64,
			Description: "Seconds between scheduled rotations. Without a schedule, this is the maximum age of a password.",
		},
		"ttl": {
			Type: framework.TypeInt64,
			Description: "Seconds until the application should read the credential again. This is the time to the next scheduled rotation, but " +
				"at most 3600. For a single account, the value is 1 for up to two minutes while a rotation is due or running. For a pair, it is " +
				"at least 60. Without a schedule it is 60, because somebody may change the password at any time. This is the only field that " +
				"changes as time passes.",
		},
	}
}

const (
	// outcomeWait is how long after the start of a rotation reads wait for its outcome. An ordinary rotation ends within that time.
	outcomeWait = 10 * time.Second
	// outcomePoll is how often a waiting read looks at the cached entry.
	outcomePoll = 20 * time.Millisecond
)

// awaitRotationOutcome returns the integration as soon as it is known which password to serve. If that takes too long, it returns an error,
// because applications would lock the account with a password that Oracle has replaced.
func (b *backend) awaitRotationOutcome(ctx context.Context, name string, entry store.IntegrationEntry) (_ store.IntegrationEntry, err error) {
	end := clock.Earlier(entry.Rotation.Progress.Began, clock.Now()).Add(outcomeWait)
	for err == nil && entry.PasswordUnknown() {
		if !clock.Now().Before(end) || !clock.Sleep(ctx, outcomePoll) {
			return entry, usererror.New(usererror.TryAgain,
				"it is not known yet whether Oracle has set the new password of a rotation. Read again in a minute, and do not send the old "+
					"password meanwhile")
		}
		entry, err = b.enabledEntry(ctx, name)
	}
	return entry, err
}

// rotationPeriod returns the field rotation_period in seconds. It is positive even if no rotation is scheduled. Otherwise Vault Secrets
// Operator would stop polling, and would miss a later rotation. The period is computed from the time of the last rotation, so it stays
// constant between rotations, even while automated rotation is disabled.
func rotationPeriod(p account.Policy, last time.Time) int64 {
	p.DisableAutomatedRotation = false
	return cmp.Or(seconds(p.RotationIntervalAt(last)), seconds(p.PasswordMaxAge), seconds(account.MaxPeriod))
}

package backend

import (
	"cmp"
	"time"

	"github.com/hashicorp/vault/sdk/framework"

	"vault-plugin-secrets-oracle-financials/account"
)

// ttlAndPeriodSchema returns the schema of the response fields rotation_period and ttl. Vault Agent and consul-template need both fields to
// recognize that a secret without a lease rotates. The fields are integers, because those tools fail if ttl is a string.
func ttlAndPeriodSchema() map[string]*framework.FieldSchema {
	return map[string]*framework.FieldSchema{
		"rotation_period": {
			Type:        framework.TypeInt64,
			Description: "Seconds between scheduled rotations or, without a schedule, the maximum age of a password.",
		},
		"ttl": {
			Type: framework.TypeInt64,
			Description: "Seconds until the application should read again: the time to the next scheduled rotation, at most 3600. " +
				"For a single account it is 1 for up to two minutes while a rotation is due or running. For a pair it is at least 60. " +
				"Without a schedule it is 60, because somebody may change the password at any time. No other field changes with time.",
		},
	}
}

// rotationPeriod returns the field rotation_period in seconds. It is positive even if no rotation is scheduled. Otherwise Vault Secrets
// Operator would stop polling, and would miss a later rotation. The period is computed from the time of the last rotation, so it stays
// constant between rotations, even while automated rotation is disabled.
func rotationPeriod(p account.Policy, last time.Time) int64 {
	p.DisableAutomatedRotation = false
	return cmp.Or(seconds(p.RotationIntervalAt(last)), seconds(p.PasswordMaxAge), seconds(account.MaxPeriod))
}

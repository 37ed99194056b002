package backend

import (
	"time"

	"github.com/hashicorp/vault/sdk/framework"

	"vault-plugin-secrets-oracle-financials/account"
)

// rotationSchema returns the schema of the response fields rotation_period and ttl. Vault Agent and consul-template need both fields to
// recognize that a secret without a lease rotates. The fields are integers, because those tools fail if ttl is a string.
func rotationSchema() map[string]*framework.FieldSchema {
	return map[string]*framework.FieldSchema{
		"rotation_period": {Type: framework.TypeInt64, Description: "Seconds between two scheduled rotations, or without a schedule the maximum age of a password. Absent if the engine cannot rotate it."},
		"ttl": {Type: framework.TypeInt64, Description: "Seconds until the application should read again: the time to the next scheduled rotation, within 60 to 3600. Without a schedule it is 60, because somebody may rotate at any time. " +
			"Absent if the engine cannot rotate the password. No other field changes between two rotations."},
	}
}

// rotationFields returns ttl and rotation_period, which tell an application when to read its credential again. It returns both fields even
// if no rotation is scheduled. Otherwise Vault Secrets Operator would stop polling, and would miss a manual rotation. The period is
// computed from the time of the last rotation, so it stays constant between rotations, even while automated rotation is disabled.
func rotationFields(p account.Policy, b account.RotationBasis, now time.Time) map[string]any {
	ttl := account.MinCredentialTTL
	if next := p.NextRotation(b, now); !next.IsZero() {
		ttl = account.CredentialTTL(next, now)
	}
	p.DisableAutomatedRotation = false
	gap := seconds(p.RotationGap(b.Last))
	if gap == 0 {
		gap = seconds(p.PasswordMaxAge)
	}
	if gap == 0 {
		gap = seconds(account.MaxPeriod)
	}
	return map[string]any{"rotation_period": gap, "ttl": seconds(ttl)}
}

package backend

import (
	"context"
	"fmt"
	"strings"

	"vault-plugin-secrets-oracle-financials/internal/passwordgen"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

// maxSamplePasswords is the maximum number of sample passwords that are generated to find out whether a Vault password policy is usable.
const maxSamplePasswords = 20

// tryPasswordPolicy generates and discards passwords from the request's Vault password policy, so that a wrong name or an unusable
// policy is reported before the first rotation. It never quotes Vault's error text. Passwords without a digit cause only a warning,
// because an identity domain with custom rules may accept them.
func (b *backend) tryPasswordPolicy(ctx context.Context, f fields) (warnings []string, err error) {
	name := get(f, "password_policy", "")
	if name == "" {
		return nil, nil
	}

	// The passwords are random, so one bad sample proves nothing. One good sample is enough.
	var lastFault error
	for range maxSamplePasswords {
		password, err := b.System().GeneratePasswordFromPolicy(ctx, name)
		switch {
		case ctx.Err() != nil:
			return nil, fmt.Errorf("draw a password from a Vault password policy: %w", context.Cause(ctx))
		case err != nil:
			return nil, usererror.New(usererror.BadPasswordPolicy, "password_policy: the Vault password policy of this name generated no "+
				"password. Correct the name, or create a working policy under sys/policies/password/ first")
		}

		lastFault = passwordgen.Check(secret.New(password), passwordgen.Rules{})
		if lastFault == nil && strings.ContainsAny(password, "0123456789") {
			return nil, nil
		}
	}

	if lastFault != nil {
		return nil, usererror.New(usererror.BadPasswordPolicy,
			"password_policy: rotations cannot use the passwords of this Vault password policy: %v", lastFault)
	}
	return []string{"password_policy: this Vault password policy generates passwords without a digit, which Fusion rejects unless its complexity " +
		"is custom. Add rule \"charset\" { charset = \"0123456789\" min-chars = 1 } to that policy"}, nil
}

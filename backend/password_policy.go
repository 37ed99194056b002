package backend

import (
	"context"
	"fmt"
	"strings"

	"vault-plugin-secrets-oracle-financials/internal/generator"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

// policyDraws is how many passwords in a row have to be faulty before a Vault password policy is held to make no others.
const policyDraws = 20

// tryPasswordPolicy draws passwords from the Vault password policy that was sent, so that a slip in its name, and one whose
// passwords no rotation can use, show now and not in the night of the first rotation. Nothing of what Vault says is repeated,
// and what was drawn is dropped. A warning is for what an identity domain with rules of its own may take.
func (b *backend) tryPasswordPolicy(ctx context.Context, f fields) (warnings []string, err error) {
	name := get(f, "password_policy", "")
	if name == "" {
		return nil, nil
	}
	var fault error
	for range policyDraws {
		drawn, err := b.System().GeneratePasswordFromPolicy(ctx, name)
		switch {
		case ctx.Err() != nil:
			return nil, fmt.Errorf("draw a password from a Vault password policy: %w", context.Cause(ctx))
		case err != nil:
			return nil, usererror.New(usererror.BadPasswordPolicy, "password_policy: the Vault password policy of this name generated no password: "+
				"correct the name, or create a working policy under sys/policies/password/ first")
		}
		fault = generator.Check(secret.New(drawn), generator.Rules{})
		if fault == nil && strings.ContainsAny(drawn, "0123456789") {
			return nil, nil
		}
	}
	if fault != nil {
		return nil, usererror.New(usererror.BadPasswordPolicy, "password_policy: rotations cannot use the passwords of this Vault password policy: %v", fault)
	}
	return []string{"password_policy: this Vault password policy generates passwords without a digit, which Fusion refuses unless its complexity is custom: " +
		`add rule "charset" { charset = "0123456789" min-chars = 1 } to it`}, nil
}

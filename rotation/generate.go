package rotation

import (
	"context"
	"fmt"
	"math/rand/v2"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/passwordgen"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// generate generates a password with the configured Vault password policy, or else with the built-in generator. If wide is set, the
// built-in generator uses all its special characters instead of only "-._", which Oracle's rules may not count as special.
func (r *Rotator) generate(ctx context.Context, cred account.Credential, username string, wide bool) (secret.Value, error) {
	rules := r.passwordRules(cred, username)
	policy := cred.Policy.PasswordPolicy
	if policy == "" {
		rules.Wide = wide
		return passwordgen.Password(rules)
	}

	made := true
	password, err := passwordgen.Choose(func() (secret.Value, error) {
		text, err := r.vault.System().GeneratePasswordFromPolicy(ctx, policy)
		made = err == nil
		return secret.New(text), err
	}, rules)
	switch {
	case !made:
		return secret.Value{}, fmt.Errorf("the Vault password policy %q generated no password: check that it exists", policy)
	case err != nil:
		return secret.Value{}, fmt.Errorf("the Vault password policy %q does not fit Oracle: %w", policy, err)
	}

	return password, nil
}

// passwordRules returns the rules for a new password: the policy's password length, and the identity domain's last known rules.
func (r *Rotator) passwordRules(cred account.Credential, username string) passwordgen.Rules {
	rules := passwordgen.Rules{Length: cred.Policy.PasswordLength, Username: username}
	d := cred.PasswordRules
	if d == nil {
		d = r.cache.LedgerOf(account.IDOf(username, cred.ServerURL)).PasswordRules()
	}

	if d == nil {
		return rules
	}

	rules.MinLength = d.MinLength
	rules.MaxLength = d.MaxLength
	rules.MinLower = d.MinLower
	rules.MinUpper = d.MinUpper
	rules.MinDigits = d.MinDigits
	rules.MinSpecial = d.MinSpecial
	rules.MaxSpecial = d.MaxSpecial
	rules.MinAlphas = d.MinAlphas
	rules.MinAlphanumerics = d.MinAlphanumerics
	rules.MinUnique = d.MinUnique
	rules.MaxRepeated = d.MaxRepeated
	rules.StartsWithLetter = d.StartsWithLetter
	rules.Allowed = d.AllowedChars
	rules.Forbidden = d.ForbiddenChars
	rules.Required = d.RequiredChars
	if d.MinNew > 0 {
		rules.MinNew = d.MinNew
		rules.Previous = cred.StoredPassword(username)
	}

	return rules
}

func randomJitter() float64 {
	//nolint:gosec // G404: it spreads retries and keeps no secret
	return account.MinRetryJitter + rand.Float64()*(account.MaxRetryJitter-account.MinRetryJitter)
}

// generatePassword generates a password. If no password satisfies the directory's cached password rules, it fetches the rules again,
// because an administrator may have corrected them.
func (r *Rotator) generatePassword(ctx context.Context, cred account.Credential, wide bool) (secret.Value, error) {
	username := cred.AccountToRotate().Username
	password, err := r.generate(ctx, cred, username, wide)
	if err == nil || cred.RotationMethod != account.MethodDirectory {
		return password, err
	}

	before, otherErr := r.loadLedger(ctx, cred)
	if otherErr != nil || before.PasswordRules() == nil {
		return password, err
	}

	user, outcome, otherErr := r.lookUpUser(ctx, cred)
	if otherErr != nil || outcome.Failure != account.NoFailure || !account.PasswordRulesChanged(before, user.Status) {
		return password, err
	}

	cred.PasswordRules = account.PasswordRules(user.Status)
	return r.generate(ctx, cred, username, wide)
}

// regenerateIfRulesChanged returns cred with a newly generated password if the directory's password rules have changed. If the rotation's
// password was already sent, cred is returned unchanged, because Oracle may have set that password.
func (r *Rotator) regenerateIfRulesChanged(
	ctx context.Context, cred account.Credential, before lockout.Ledger, status oracle.UserStatus,
) (account.Credential, error) {
	if !account.PasswordRulesChanged(before, status) || cred.Progress.SetRequestCount > 0 || cred.AccountToRotate().IsGenerated(cred.Progress.Password) {
		return cred, nil
	}
	cred.PasswordRules = account.PasswordRules(status)
	password, err := r.generate(ctx, cred, cred.AccountToRotate().Username, cred.Progress.GeneratedPasswordCount > 1)
	if err != nil {
		return cred, err
	}
	cred.Progress.Password = password
	return cred, nil
}

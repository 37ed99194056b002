package rotation

import (
	"context"
	"fmt"
	"math/rand/v2"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/generator"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// Draw implements rotation.Surroundings: by the Vault password policy that the owner's policy names, else by the
// built-in generator and what the identity domain's rules ask beside.
func (e *Engine) Draw(ctx context.Context, h account.Credential, username string) (secret.Value, error) {
	rules, policy := e.passwordRules(h, username), h.Policy.PasswordPolicy
	if policy == "" {
		return generator.Password(rules)
	}
	made := true
	password, err := generator.Choose(func() (secret.Value, error) {
		text, err := e.vault.System().GeneratePasswordFromPolicy(ctx, policy)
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

// passwordRules are those of the policy, and of the identity domain where it shows them: what it said to this rotation, else
// what it said last.
func (e *Engine) passwordRules(h account.Credential, username string) generator.Rules {
	rules := generator.Rules{Length: h.Policy.PasswordLength, Username: username}
	d := h.PasswordRules
	if d == nil {
		d = e.ledgerOf(account.IDOf(username, h.ServerURL)).PasswordRules()
	}
	if d == nil {
		return rules
	}
	rules.MinLength, rules.MaxLength = d.MinLength, d.MaxLength
	rules.MinLower, rules.MinUpper, rules.MinDigits = d.MinLower, d.MinUpper, d.MinDigits
	rules.MinSpecial, rules.MaxSpecial, rules.MinAlphas, rules.MinAlphanumerics = d.MinSpecial, d.MaxSpecial, d.MinAlphas, d.MinAlphanumerics
	rules.MinUnique, rules.MaxRepeated, rules.StartsWithLetter = d.MinUnique, d.MaxRepeated, d.StartsWithLetter
	rules.Allowed, rules.Forbidden, rules.Required = d.Allowed, d.Forbidden, d.Required
	if d.MinNew > 0 {
		rules.MinNew, rules.Previous = d.MinNew, h.Served(username)
	}
	return rules
}

// Fingerprint implements rotation.Surroundings.
func (e *Engine) Fingerprint(ctx context.Context, user account.ID, password secret.Value) (account.Fingerprint, error) {
	return e.fingerprints.of(ctx, user, password.Reveal())
}

// Jitter implements rotation.Surroundings.
func (e *Engine) Jitter() float64 { return e.jitter() }

func randomJitter() float64 {
	return account.MinRetryJitter + rand.Float64()*(account.MaxRetryJitter-account.MinRetryJitter) //nolint:gosec // G404: it spreads retries and keeps no secret
}

// draw makes a new password by the rules that the directory showed last. Where none can be made by those, it asks whether they
// are still in force: without that, rules that were mended would hold until the next check.
func (r *Rotator) draw(ctx context.Context, h account.Credential) (secret.Value, error) {
	username := h.Rotating().Username
	password, err := r.around.Draw(ctx, h, username)
	if err == nil || h.Method != account.MethodDirectory {
		return password, err
	}
	before, failed := r.ledger(ctx, h)
	if failed != nil || before.PasswordRules() == nil {
		return password, err
	}
	seen, outcome, failed := r.find(ctx, h)
	if failed != nil || outcome.Error != account.NoFailure || !account.ChangedRules(before, seen.Status) {
		return password, err
	}
	h.PasswordRules = account.PasswordRules(seen.Status)
	return r.around.Draw(ctx, h, username)
}

// redrawn gives a rotation another password where the directory has changed its rules since they were read to draw the one
// that is prepared. Nothing of that was sent, and the new one is stored with the step that sends it. One that an earlier
// rotation sent stays: it may be live already.
func (r *Rotator) redrawn(ctx context.Context, h account.Credential, before account.Ledger, view oracle.UserStatus) (account.Credential, error) {
	if !account.ChangedRules(before, view) || h.Progress.Sends > 0 || h.Rotating().IsOwn(h.Progress.Password) {
		return h, nil
	}
	h.PasswordRules = account.PasswordRules(view)
	password, err := r.around.Draw(ctx, h, h.Rotating().Username)
	if err != nil {
		return h, err
	}
	h.Progress.Password = password
	return h, nil
}

package rotation

import (
	"context"
	"crypto/rand"
	"strings"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/patch"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// This file has the steps and the errors that only the write of a client secret needs.

// detectReusedClientSecret records in change whether Vault has held the write's new client secret before. If so, and the write gives no
// date for the secret, the secret gets its earlier date.
func (w *Writer) detectReusedClientSecret(ctx context.Context, p patch.Integration, old store.IntegrationEntry, change *patch.IntegrationChange) error {
	if !change.HasNewClientSecret || p.DryRun { // a dry run must not confirm a guess
		return nil
	}

	age, err := w.store.RecallPasswordAuditAge(ctx, p.Name, old, change.Entry.ClientLogin().PasswordsEntry)
	if err != nil || age.FirstStoredAt.IsZero() {
		return err
	}

	if change.SecretDateRemark == account.AgeAssumed && !p.Client.SecretSetTime.Null {
		change.Entry.Client.SetTime = age.DateIfStoredAgain().SetAt
		change.Entry.Client.SetTimeSource = age.DateIfStoredAgain().Source
		change.SecretDateRemark = account.AgeRecalled
	}

	// A repeated run of a deployment script may send an old secret, which has been regenerated in Oracle since.
	change.RestoresOldClientSecret = old.ID != ""
	if change.RestoresOldClientSecret && !p.Verify && change.Entry.Disabled {
		change.Warnings = append(change.Warnings, "this is an earlier client secret. Unless it is valid, store the valid secret before you "+
			"enable the integration")
	}
	return nil
}

// withClientSecretRevision returns the entry of p, with a new revision of its client secret if it has none or the write must test a token. Cached
// tokens and check results of another revision do not apply to the entry.
func (p plannedWrite) withClientSecretRevision() store.IntegrationEntry {
	entry := p.Entry.Clone()
	if entry.Client != nil && (entry.Client.Revision == "" || p.plan.CurrentTokenLogin == LoginRequired) {
		entry.Client.Revision = rand.Text()
	}
	return entry
}

// clientSecretError returns the error for a client secret that the domain or the pod has refused, or whose domain gave no answer.
// It does not repeat a new client ID, or a scope that the domain has not accepted, because either may be a misplaced secret.
func (p plannedWrite) clientSecretError(verified tokenVerification) error {
	f := verified.findings
	if verified.failedAtDomain {
		f.Cause.Detail = strings.ReplaceAll(f.Cause.Detail, p.Entry.Client.Scope, "SCOPE")
	}
	answer := account.AnswerText(withoutNewUser(f.Cause, p.old, p.Entry.Username))

	switch {
	case verified.refusal == oracle.ScopeRefused:
		return usererror.New(usererror.TokenDenied, "nothing was stored, because the identity domain refused the scope (%s). Add Fusion's scope "+
			"to the application's resources, and copy the scope from there", answer)
	case verified.refusal != oracle.NotRefused && p.RestoresOldClientSecret:
		return usererror.New(usererror.TokenDenied, "nothing was stored, because this is an earlier client secret, and the identity domain "+
			"refused it (%s). Omit client_secret, or send the current secret", answer)
	case verified.refusal != oracle.NotRefused:
		return usererror.New(usererror.TokenDenied, "nothing was stored, because the identity domain refused the client (%s). Check client_id "+
			"and client_secret, and that the application is active and allows client credentials", answer)
	case verified.failedAtDomain:
		return usererror.ThrottledIf(f.Cause.Throttled(), usererror.New(usererror.Unreachable,
			"nothing was stored, because the identity domain %s could not be queried for a token (%s): %s. %s",
			oracle.Host(p.Entry.Client.DomainURL), answer, wording.DomainAdvice, p.untestedTokenAdvice()))
	default:
		return usererror.New(usererror.TokenRefused, "nothing was stored, because the identity domain issued a token, but %s rejected it (%s). "+
			"Create an active Fusion user whose name is the client ID. If that user exists and the scope is this pod's, Oracle may not allow the "+
			"client credentials grant here, and only a signer helps",
			oracle.Host(p.Entry.ServerURL), answer)
	}
}

// untestedTokenAdvice returns the sentence that ends the error for a token that could not be tested.
func (p plannedWrite) untestedTokenAdvice() string {
	switch {
	case p.RestoresOldClientSecret:
		return "This is an earlier client secret, which is stored only after it has worked."
	case p.HasNewClientSecret && p.RemovesPassword:
		return "Then repeat the write."
	}
	return usererror.SkipLoginHint
}

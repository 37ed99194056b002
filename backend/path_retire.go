package backend

import (
	"context"
	"time"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

func pathRetire(b *backend) *framework.Path {
	const synopsis = "Remove the passwords of an integration whose applications use tokens."
	return &framework.Path{
		Pattern:      "retire/" + namePattern + "$",
		DisplayAttrs: &framework.DisplayAttributes{OperationPrefix: operationPrefix},
		Fields: map[string]*framework.FieldSchema{
			"name":       nameField("integration"),
			"force":      {Type: framework.TypeBool, Description: "Remove a password even if it was read in the last 35 days, and repeat an invalidation (default false)."},
			"invalidate": {Type: framework.TypeBool, Description: "Also let the directory set a password that nobody knows (default false). A program that still sends the old one can lock the account."},
			"dry_run":    dryRunField(),
		},
		Operations: map[logical.Operation]framework.OperationHandler{
			logical.UpdateOperation: &framework.PathOperation{
				Callback: handle(b.retire), Summary: synopsis, ForwardPerformanceStandby: true, ForwardPerformanceSecondary: true,
				DisplayAttrs: &framework.DisplayAttributes{OperationVerb: "retire", OperationSuffix: "password"},
				Responses: answers("OK", map[string]*framework.FieldSchema{
					"result":      {Type: framework.TypeString, Required: true, Description: "retired, would_retire, already_retired, or recently_read if the password was kept."},
					"invalidated": {Type: framework.TypeBool, Required: true, Description: "True if the old passwords no longer log in."},
				}),
			},
		},
		HelpSynopsis: synopsis,
		HelpDescription: `
The engine first verifies a token. A pair becomes a single account. This cannot be undone,
except by writing a new password.

    vault write oracle-financials/retire/gl-prod invalidate=true
`,
	}
}

func dryRunField() *framework.FieldSchema {
	return &framework.FieldSchema{Type: framework.TypeBool, Description: "Show what would happen, without a write or a login (default false)."}
}

func (b *backend) retire(ctx context.Context, req request) (*logical.Response, error) {
	entry, found := b.cache.EntryOf(req.name)
	if !found {
		return nil, usererror.UnknownIntegration(req.name)
	}
	now, force := time.Now().UTC(), get(req.fields, "force", false)
	invalidate := get(req.fields, "invalidate", false) && (force || !entry.Invalidated)
	warnings := readerWarnings(b.cache.RecentReaders(req.name, now))
	answer := func(result string) (*logical.Response, error) {
		return &logical.Response{Warnings: warnings, Data: map[string]any{"result": result, "invalidated": entry.Invalidated}}, nil
	}
	remove := func(old store.IntegrationEntry, found bool) (rotation.IntegrationChange, error) {
		return mergeIntegration(old, found, fields{"password": nil, "standby_username": nil, "standby_password": nil}, now)
	}
	if entry.NoPassword && !invalidate {
		warnings = nil
		return answer("already_retired")
	}
	snapshot, _ := b.cache.Snapshot(req.name)
	if snapshot.Token == nil {
		return nil, usererror.New(usererror.PasswordNeeded, "the password is kept until tokens work: add a signer to the integration")
	}
	snapshot.Integration.Disabled = false // ignore the flag below, so that a disabled integration's leaked password can be removed
	if token := account.TokenVerdict(snapshot, now); !snapshot.OpenedModule() || token.Severity == account.SeverityCritical {
		return nil, usererror.New(usererror.PasswordNeeded, "the password is kept until tokens work. %s", token.Message)
	}
	_, err := remove(entry, true)
	if err == nil && invalidate {
		err = b.engine.CheckInvalidate(req.name)
	}
	switch {
	case err != nil:
		return nil, err
	case len(warnings) > 0 && !force:
		return answer("recently_read")
	case get(req.fields, "dry_run", false):
		return answer("would_retire")
	}
	if _, err := b.engine.Writer().WriteIntegration(ctx, writeOf(req), remove); err != nil {
		return nil, err
	}
	if entry.Invalidated = invalidate; !invalidate {
		warnings = append(warnings, stillLogsIn(entry))
	} else if err := b.engine.Invalidate(ctx, req.name, req.actor); err != nil {
		return nil, err
	}
	return answer("retired")
}

// stillLogsIn returns the warning that Oracle may still accept a password that was removed from Vault.
func stillLogsIn(entry store.IntegrationEntry) string {
	const warning = "Oracle may still accept the removed password: "
	if entry.Directory == "" {
		return warning + "reset it in Fusion"
	}
	return warning + "to replace it with one that nobody knows, use retire with invalidate"
}

package backend

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// retirement handles the paths below retire/.
type retirement struct {
	engine *rotation.Engine
	cache  *store.Cache
}

func pathRetire(r retirement) *framework.Path {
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
				Callback: handle(r.retire), Summary: synopsis, ForwardPerformanceStandby: true, ForwardPerformanceSecondary: true,
				DisplayAttrs: &framework.DisplayAttributes{OperationVerb: "retire", OperationSuffix: "password"},
				Responses: answers("OK", map[string]*framework.FieldSchema{
					"result":      {Type: framework.TypeString, Required: true, Description: "retired, would_retire, already_retired, or recently_read if the password was kept."},
					"invalidated": {Type: framework.TypeBool, Required: true, Description: "True if a login has proved that the old passwords were replaced."},
					"users":       resetsField(),
				}),
			},
		},
		HelpSynopsis: synopsis,
		HelpDescription: `
The engine first verifies a token. A pair becomes a single account. This cannot be undone,
except by writing a new password. An invalidation needs no token, and covers former standby
accounts too. The request fails if an old password may still log in after it.

    vault write oracle-financials/retire/gl-prod invalidate=true
`,
	}
}

func dryRunField() *framework.FieldSchema {
	return &framework.FieldSchema{Type: framework.TypeBool, Description: "Show what would happen, without a write or a login (default false)."}
}

func (r retirement) retire(ctx context.Context, req request) (*logical.Response, error) {
	cached, found := r.cache.Cached(req.name)
	if !found {
		return nil, usererror.UnknownIntegration(req.name)
	}
	now, force, invalidate := time.Now().UTC(), get(req.fields, "force", false), get(req.fields, "invalidate", false)
	remove := func(old store.IntegrationEntry, found bool) (rotation.IntegrationChange, error) {
		return mergeIntegration(old, found, fields{"password": nil, "standby_username": nil, "standby_password": nil}, now)
	}
	entry := cached.Entry
	if !entry.NoPassword {
		change, err := remove(entry, true)
		if err := cmp.Or(r.checkTokensWork(req.name, now), err); err != nil {
			return nil, err
		}
		entry = change.Entry
	}
	options := rotation.InvalidateOptions{Force: force}
	if force {
		options.Before = now
	}
	var resets []account.Reset
	if invalidate {
		resets = r.engine.PlanInvalidation(req.name, entry, options)
	}
	if cached.Entry.NoPassword && !hasWork(resets, entry) {
		return r.answer(req.name, "already_retired", resets, nil), nil
	}
	if invalidate {
		if err := r.engine.CheckInvalidate(req.name); err != nil {
			return nil, err
		}
	}
	readers := r.cache.RecentReaders(req.name, now)
	warnings := readerWarnings(readers)
	if !cached.Entry.NoPassword && account.WatchedBriefly(cached.ReadsSince, now) {
		warnings = append(warnings, account.WatchedBrieflyWarning)
	}
	switch {
	case len(readers) > 0 && !force:
		return r.answer(req.name, "recently_read", nil, warnings), nil
	case get(req.fields, "dry_run", false):
		return r.answer(req.name, "would_retire", resets, warnings), nil
	case !cached.Entry.NoPassword:
		if _, err := r.engine.Writer().WriteIntegration(ctx, writeOf(req), remove); err != nil {
			return nil, err
		}
	}
	if !invalidate {
		return r.answer(req.name, "retired", nil, append(warnings, stillLogsIn(entry))), nil
	}
	resets, err := r.engine.Invalidate(ctx, req.name, options)
	if err != nil {
		return nil, err
	}
	if open := account.OpenResets(resets); len(open) > 0 {
		err := usererror.New(usererror.RotationFailed, "the password is removed from Vault, but %s", strings.Join(open, "; and "))
		return nil, usererror.ThrottledIf(account.OnlyThrottled(resets), err)
	}
	return r.answer(req.name, "retired", resets, warnings), nil
}

// hasWork reports whether an invalidation has a user to reset or to name, or has yet to record that all users are done.
func hasWork(resets []account.Reset, entry store.IntegrationEntry) bool {
	return slices.ContainsFunc(resets, func(r account.Reset) bool { return r.Result == account.ResetPlanned || !r.Complete }) ||
		account.AllInvalidated(resets) && !entry.Invalidated
}

// checkTokensWork returns an error unless applications can do without the integration's password.
func (r retirement) checkTokensWork(name string, now time.Time) error {
	snapshot, _ := r.cache.Snapshot(name)
	if snapshot.Token == nil {
		return usererror.New(usererror.PasswordNeeded, "the password is kept until tokens work: add a signer to the integration")
	}
	snapshot.Integration.Disabled = false // ignore the flag, so that a disabled integration's leaked password can be removed
	if token := account.TokenVerdict(snapshot, now); !snapshot.OpenedModule() || token.Severity == account.SeverityCritical {
		return usererror.New(usererror.PasswordNeeded, "the password is kept until tokens work. %s", token.Message)
	}
	return nil
}

// answer returns the response of retire/, with a warning for each user that is skipped or unverified.
func (r retirement) answer(name, result string, resets []account.Reset, warnings []string) *logical.Response {
	entry, _ := r.cache.EntryOf(name)
	data := map[string]any{"result": result, "invalidated": r.cache.PasswordInvalidated(entry)}
	if len(resets) > 0 {
		data["users"] = resetsAnswer(resets)
	}
	for _, reset := range resets {
		if reset.Result == account.ResetSkipped || reset.Result == account.ResetUnverified {
			warnings = append(warnings, reset.Message)
		}
	}
	return &logical.Response{Warnings: warnings, Data: data}
}

// stillLogsIn returns the warning that Oracle may still accept a password that was removed from Vault.
func stillLogsIn(entry store.IntegrationEntry) string {
	const warning = "Oracle may still accept the removed password: "
	if entry.Directory == "" {
		return warning + "reset it in Fusion"
	}
	return warning + "to replace it with one that nobody knows, use retire with invalidate"
}

package backend

import (
	"context"
	"time"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/shell"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation"
)

// pathInvalidate returns the path retire/NAME/invalidate. It is separate from retire/NAME, which removes the stored passwords, so that no
// mistake in the fields of a request for an invalidation can remove one.
func pathInvalidate(r retireHandlers) *framework.Path {
	const synopsis = "Invalidate the old passwords of an integration that Vault no longer stores."
	return &framework.Path{
		Pattern: "retire/" + namePattern + "/invalidate$",
		Fields: map[string]*framework.FieldSchema{
			"name": nameField("integration"),
			"before": {Type: framework.TypeTime, Description: "Skip users whose passwords were invalidated after this time (RFC 3339). By " +
				"default, no user is skipped."},
			"dry_run": dryRunField(),
		},
		Operations: map[logical.Operation]framework.OperationHandler{
			logical.UpdateOperation: newOperation(r.invalidate, primaryNode, "invalidate", "passwords",
				synopsis, responses("OK", map[string]*framework.FieldSchema{
					"complete": {
						Type:        framework.TypeBool,
						Required:    true,
						Description: "False if an old password or client secret may still work. A warning names each such user.",
					},
					"users": invalidationResultsSchema(),
					"throttled": {
						Type:        framework.TypeBool,
						Required:    true,
						Description: "True if Oracle returned 429. Send the request again later.",
					},
				})),
		},
		HelpSynopsis: synopsis,
		HelpDescription: `
The directory sets a random password for each former standby account. If the integration has
only tokens, the directory also sets a random password for the current user. The engine verifies
each new password with one login, and then discards it. Stored passwords stay as they are. The
agent's commands replace and recover use this path.

The engine cannot invalidate a client secret. For an integration with a client secret, the
result is complete only if the stored secret has worked, and was both first stored and generated
after the time in the field before. In addition, the integration must have no former client
whose secret may still work.

    vault write -f oracle-financials/retire/gl-prod/invalidate
`,
	}
}

// invalidate has the directory reset the integration's passwords that Vault does not hold, such as those of former users, to values that
// nobody knows. It returns the result for each user.
func (r retireHandlers) invalidate(ctx context.Context, req request) (*logical.Response, error) {
	entry, found := r.cache.EntryOf(req.name)
	if !found {
		return nil, usererror.UnknownIntegration(req.name)
	}
	if entry.Watched() {
		return nil, errWatched(req.name)
	}

	options := rotation.PasswordResetOptions{SkipIfResetSince: get(req.fields, "before", time.Time{})}
	if options.SkipIfResetSince.IsZero() {
		options.SkipIfResetSince = clock.Now() // also reset the users that were invalidated earlier
	}

	// A dry run returns only the plan. A real run first looks up the already invalidated users in the identity domain, so that it resets
	// those whose password has changed since.
	resets := r.engine.PlanPasswordResets(req.name, entry, options)
	if !get(req.fields, "dry_run", false) {
		err := r.engine.LookUpResetUsers(ctx, req.name, options)
		if err != nil {
			return nil, err
		}
		if resets, err = r.engine.ResetUnheldPasswords(ctx, req.name, options); err != nil {
			return nil, err
		}
	}

	if snapshot, found := r.cache.Snapshot(req.name); found {
		snapshot.Mount = shell.AnyMount
		resets = append(resets, account.ClientSecretResetReports(snapshot, entry.Former, options.SkipIfResetSince)...)
	}

	incomplete := account.IncompleteResetMessages(resets)
	data := map[string]any{
		"complete":  len(incomplete) == 0,
		"users":     resetsAnswer(req, resets),
		"throttled": account.OnlyThrottled(resets),
	}
	return &logical.Response{Warnings: incomplete, Data: data}, nil
}

package backend

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/internal/shell"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation"
	"vault-plugin-secrets-oracle-financials/rotation/patch"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// retireHandlers handles the paths below retire/.
type retireHandlers struct {
	engine *rotation.Engine
	writer *rotation.Writer
	cache  *store.Cache
}

func pathRetire(r retireHandlers) *framework.Path {
	const synopsis = "Remove the passwords of an integration whose applications use tokens."
	return &framework.Path{
		Pattern: "retire/" + namePattern + "$",
		Fields: map[string]*framework.FieldSchema{
			"name": nameField("integration"),
			"force": {
				Type: framework.TypeBool,
				Description: "Remove or invalidate the password even if applications have not yet read only tokens for 35 days. With invalidate, " +
					"also proceed if the password was invalidated before (default false).",
			},
			"invalidate": {
				Type: framework.TypeBool,
				Description: "Also let the directory set a password that nobody knows (default false). An application that still sends the old " +
					"password can lock the account.",
			},
			"dry_run": dryRunField(),
		},
		Operations: map[logical.Operation]framework.OperationHandler{
			logical.UpdateOperation: newOperation(r.retire, primaryNode, "retire", "password",
				synopsis, responses("OK", map[string]*framework.FieldSchema{
					"result": {
						Type:        framework.TypeString,
						Required:    true,
						Description: "retired, would_retire or already_retired.",
					},
					"invalidated": {Type: framework.TypeBool, Required: true, Description: "True if a login has confirmed that the old passwords " +
						"were replaced."},
					"users": invalidationResultsSchema(),
				})),
		},
		HelpSynopsis: synopsis,
		HelpDescription: `
The request fails unless applications have read tokens, and not the password, throughout the last
35 days, because Vault cannot see an application with its own copy of the password. The engine
also verifies a token first. A pair becomes a single account. You cannot undo the removal, but
you can write a new password.

With invalidate=true, the engine also replaces the password in Oracle, so the copies that
applications keep stop working. The same 35 days apply if the password was removed earlier. The
invalidation then needs no working token. It also covers former standby accounts. If an old
password may still work afterwards, the request fails.

    vault write -f oracle-financials/retire/gl-prod
    vault write oracle-financials/retire/gl-prod invalidate=true
`,
	}
}

// retire removes an integration's passwords from Vault. With invalidate=true, it then has the directory reset them in Oracle to values that
// nobody knows. The request can be repeated after the passwords are removed, to finish the invalidation.
func (r retireHandlers) retire(ctx context.Context, req request) (*logical.Response, error) {
	cached, found := r.cache.Integration(req.name)
	if !found {
		return nil, usererror.UnknownIntegration(req.name)
	}
	if cached.Entry.Watched() {
		return nil, errWatched(req.name)
	}

	now := clock.Now()
	hasPassword := !cached.Entry.NoPassword
	force := get(req.fields, "force", false)
	invalidate := get(req.fields, "invalidate", false)
	dryRun := get(req.fields, "dry_run", false)

	// Compute the entry as it will be without its passwords, to plan the invalidation for it. This stores nothing.
	retired := cached.Entry
	if hasPassword {
		change, err := passwordRemovalPatch(req).Apply(cached.Entry, account.Snapshot{}, now, secret.Stored{})
		if err := cmp.Or(r.checkTokensWork(req.name, now), err); err != nil {
			return nil, err
		}
		retired = change.Entry
	}

	options := rotation.PasswordResetOptions{IncludeForgottenUser: force}
	if force {
		options.SkipIfResetSince = now // also reset the users that were invalidated earlier
	}
	if invalidate && !dryRun {
		if err := r.engine.LookUpResetUsers(ctx, req.name, options); err != nil {
			return nil, err
		}
	}
	var resets []account.PasswordResetReport
	if invalidate {
		resets = r.engine.PlanPasswordResets(req.name, retired, options)
	}

	// Return before removing any password if there is nothing to do, or if the requested invalidation would be impossible afterwards.
	if !hasPassword && !invalidationHasWork(resets, retired) {
		return r.answer(req, "already_retired", resets, nil), nil
	}
	if err := r.engine.CheckPasswordResettable(req.name); invalidate && err != nil {
		return nil, err
	}

	snapshot, _ := r.cache.Snapshot(req.name)
	readers := r.cache.RecentReaders(req.name, now)
	if endsPassword := hasPassword || setsPassword(resets); endsPassword && !force {
		if err := checkMoveProved(snapshot, readers, now); err != nil {
			return nil, err
		}
	}

	warnings := passwordStillReadWarnings(req.name, readers)

	// In a dry run, removePasswords only checks the write.
	if hasPassword {
		if err := r.removePasswords(ctx, req); err != nil {
			return nil, err
		}
	}
	switch {
	case dryRun:
		return r.answer(req, "would_retire", resets, warnings), nil
	case !invalidate:
		return r.answer(req, "retired", nil, append(warnings, passwordStillValidWarning(snapshot, retired, now))), nil
	}

	resets, err := r.invalidateRetired(ctx, req.name, options)
	if err != nil {
		return nil, err
	}
	return r.answer(req, "retired", resets, warnings), nil
}

// passwordRemovalPatch returns the patch that removes an integration's passwords and its standby, so a pair becomes a single account.
func passwordRemovalPatch(req request) patch.Integration {
	options := writeOptions(req)
	options.MustExist = true
	options.ReplaceUser = true // retire has its own conditions, and force
	return patch.Integration{
		Options:         options,
		Password:        patch.Null[secret.Value](),
		StandbyUsername: patch.Null[string](),
		StandbyPassword: patch.Null[secret.Value](),
	}
}

// removePasswords verifies a token and removes the stored passwords, or checks that write in a dry run.
func (r retireHandlers) removePasswords(ctx context.Context, req request) error {
	_, err := r.writer.WriteIntegration(ctx, passwordRemovalPatch(req))
	if refusal, ok := errors.AsType[*usererror.Error](err); ok && strings.Contains(refusal.Text, usererror.SkipLoginHint) {
		reworded := *refusal
		reworded.Text = strings.Replace(refusal.Text, usererror.SkipLoginHint, "Then retire it again.", 1)
		return &reworded
	}
	return err
}

// invalidateRetired resets the passwords in Oracle after they were removed from Vault. It returns an error if an old one may still work.
func (r retireHandlers) invalidateRetired(ctx context.Context, name string, options rotation.PasswordResetOptions) ([]account.PasswordResetReport, error) {
	resets, err := r.engine.ResetUnheldPasswords(ctx, name, options)
	if open := account.IncompleteResetMessages(resets); err == nil && len(open) > 0 {
		err = usererror.New(usererror.RotationFailed, "the password is removed from Vault, but %s", strings.Join(open, "; and "))
		return nil, usererror.ThrottledIf(account.OnlyThrottled(resets), err)
	}
	return resets, err
}

// invalidationHasWork reports whether an invalidation has anything left to do: a user to reset, a user to report because its old password
// may still work, or the fact to store in entry that all old passwords are invalidated.
func invalidationHasWork(resets []account.PasswordResetReport, entry store.IntegrationEntry) bool {
	return slices.ContainsFunc(resets, func(r account.PasswordResetReport) bool {
		return r.Result == account.ResetWouldInvalidate || !r.Complete
	}) ||
		(account.AllInvalidated(resets) && !entry.OldPasswordsInvalidated)
}

// checkTokensWork returns an error unless applications can do without the integration's password.
func (r retireHandlers) checkTokensWork(name string, now time.Time) error {
	snapshot, _ := r.cache.Snapshot(name)
	if snapshot.Token == nil {
		return usererror.New(usererror.PasswordNeeded,
			"the password is kept until tokens work. Add a signer with `vault patch MOUNT/integrations/%s signer=SIGNER`, or replace the "+
				"password with a client secret. If the applications now use another integration, delete this integration instead, with "+
				"force=true if its password was rotated", name)
	}
	if snapshot.RetirementReadiness(now) != account.RetirementNeedsTokens {
		return nil
	}

	snapshot.Integration.Disabled = false // so that the message explains why tokens fail, not that the integration is disabled
	snapshot.Mount = shell.AnyMount
	token := wording.ExplainToken(snapshot, now)
	return usererror.New(usererror.PasswordNeeded, "the password is kept until tokens work. %s Next, run `%s`.",
		token.Message, cmp.Or(token.RepairCommand, snapshot.Mount.Write(nounCheck+"/"+name)))
}

// answer returns the response of retire/, with a warning for each user that is skipped or unverified.
func (r retireHandlers) answer(req request, result string, resets []account.PasswordResetReport, warnings []string) *logical.Response {
	entry, _ := r.cache.EntryOf(req.name)
	data := map[string]any{"result": result, "invalidated": r.cache.OldPasswordsStillInvalid(entry)}
	if len(resets) > 0 {
		data["users"] = resetsAnswer(req, resets)
	}

	if entry.Client != nil {
		warnings = append(warnings, "the client secret stays. To invalidate its copies, regenerate the secret in the identity domain. To use a "+
			"signer instead, run `vault patch MOUNT/integrations/"+req.name+" signer=SIGNER client_secret=null`")
	}
	for _, reset := range resets {
		if reset.Result == account.ResetSkipped || reset.Result == account.ResetUnverified {
			warnings = append(warnings, reset.Message)
		}
	}
	return &logical.Response{Warnings: warnings, Data: data}
}

// passwordStillValidWarning returns the warning that Oracle may still accept a password that was removed from Vault.
func passwordStillValidWarning(s account.Snapshot, entry store.IntegrationEntry, now time.Time) string {
	const warning = "Oracle may still accept the removed password: "
	if entry.Directory == "" || !entry.PasswordRetired() { // the engine does not reset a user that an OAuth client has replaced
		return warning + "when no application sends a copy any more, reset the password in Fusion"
	}

	advice := "to replace it with one that nobody knows, run `vault write MOUNT/retire/" + s.Integration.Name + " invalidate=true`"
	if !s.MoveProved(now) {
		advice += " " + whenProvedText(s, now)
	}
	return warning + advice
}

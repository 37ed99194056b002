package backend

import (
	"context"
	"errors"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation"
	"vault-plugin-secrets-oracle-financials/rotation/patch"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

func pathDirectoryRotate(b *backend) *framework.Path {
	return directoryPath("rotate", "rotate", map[string]*framework.FieldSchema{"name": nameField("directory")}, b.directoryRotate,
		"Rotate the password of a fusion directory's own user now.", `
The engine stores the new password before it sends it to Oracle, and uses it after a login
has verified it. The user sets its own password over Fusion SCIM, which its privilege already
allows. The answer has rotated=true if the rotation has finished. If the password certainly did
not change, the answer is an error with the reason. The engine does not rotate the client secret
of an identity domain.

    vault write -f oracle-financials/directories/prod/rotate
`)
}

func pathDirectoryReconcile(b *backend) *framework.Path {
	return directoryPath("reconcile", "reconcile", reconcileFields("directory"), b.directoryReconcile,
		"Release a hold on a directory's own logins, or name the valid password of its user.", `
This works like reconcile/ for integrations. While it is unclear which password is valid, the
engine does not use the directory. An identity domain accepts only action=release.

    vault write oracle-financials/directories/prod/reconcile action=release
    vault write oracle-financials/directories/prod/reconcile action=use_pending
    vault write oracle-financials/directories/prod/reconcile action=adopt password=@password.txt
`)
}

func directoryPath(verb, name string, fields map[string]*framework.FieldSchema, do operation, synopsis, help string) *framework.Path {
	return &framework.Path{
		Pattern: nounDirectories + "/" + namePattern + "/" + verb + "$",
		Fields:  fields,
		Operations: map[logical.Operation]framework.OperationHandler{
			logical.UpdateOperation: newOperation(do, primaryNode, name, "directory",
				synopsis, answers("The directory after the change.", directoryContent())),
		},
		HelpSynopsis:    synopsis,
		HelpDescription: help,
	}
}

// fusionDirectory returns the named directory, or an error unless its type is fusion. Only that type has a password to rotate.
func (b *backend) fusionDirectory(_ context.Context, name string) (store.CachedDirectory, error) {
	known, found := b.cache.Directory(name)
	if !found {
		return store.CachedDirectory{}, usererror.UnknownDirectory(name)
	}
	if known.Entry.Kind != oracle.FusionDirectory {
		return store.CachedDirectory{}, usererror.New(usererror.NoPassword, "this directory has no password to rotate: "+
			"create a new client secret in the identity domain, and run `vault patch MOUNT/directories/%s client_secret=@FILE`", name)
	}
	return known, nil
}

func (b *backend) directoryRotate(ctx context.Context, req request) (*logical.Response, error) {
	known, err := b.fusionDirectory(ctx, req.name)
	if err != nil {
		return nil, err
	}
	if known.Entry.Rotation.Phase() == account.PhaseUnresolved {
		return nil, usererror.New(usererror.RotationOpen, "nothing was rotated, because the last rotation is unresolved: "+
			"for the next step, run `vault read MOUNT/directories/%s`", req.name)
	}

	owner := account.Owner{Kind: account.OwnerDirectory, Name: req.name}
	outcome, err := b.engine.RotateNow(ctx, owner, rotation.RotateOptions{By: lockout.ByPerson, Actor: req.actor})
	if after, _ := b.cache.Directory(req.name); err == nil && after.Entry.Rotation.Phase() == account.PhaseIdle {
		if err := notRotated(owner, account.Integration{Directory: req.name}, outcome); err != nil {
			return nil, err
		}
	}
	return b.directoryAfter(ctx, req, outcome, err)
}

// directoryAfter builds the response to a directory's rotation. It warns if the rotation failed or was already running.
func (b *backend) directoryAfter(ctx context.Context, req request, outcome rotation.Outcome, err error) (*logical.Response, error) {
	if err != nil && !errors.Is(err, rotation.ErrRunning) {
		return nil, err
	}

	answer, readErr := b.directoryRead(ctx, req)
	if readErr != nil {
		return nil, readErr
	}

	markRotated(answer, outcome)
	switch {
	case err != nil:
		answer.AddWarning("a rotation is already running, so no second one was started")
	case outcome.Error != account.NoFailure:
		words := account.RefusedToRotate(account.Integration{Directory: req.name}, outcome.Error)
		if outcome.Detail != "" {
			words += " (" + outcome.Detail + ")"
		}
		answer.AddWarning("not rotated: " + words + account.Owner{Kind: account.OwnerDirectory, Name: req.name}.FailureAdvice(outcome.Error, ""))
	}

	return answer, nil
}

func (b *backend) directoryReconcile(ctx context.Context, req request) (*logical.Response, error) {
	if known, found := b.cache.Directory(req.name); found && get(req.fields, "count_reset", false) {
		policy, _ := b.cache.Policy(store.DefaultPolicyName)
		if err := b.engine.CountReset(ctx, known.Entry.Account(), policy); err != nil {
			return nil, err
		}
	}

	if known, _ := b.cache.Directory(req.name); known.Entry.Kind == oracle.IdentityDomain && get(req.fields, "action", "") == actionRelease {
		return b.releaseClient(ctx, req)
	}

	known, err := b.fusionDirectory(ctx, req.name)
	if err != nil {
		return nil, err
	}

	owner := account.Owner{Kind: account.OwnerDirectory, Name: req.name}
	if get(req.fields, "action", "") == actionRelease && known.Entry.OpenRotation() {
		outcome, err := b.engine.Resume(ctx, owner, rotation.RotateOptions{By: lockout.ByPerson, Actor: req.actor})
		return b.directoryAfter(ctx, req, outcome, err)
	}

	options := account.ReconcileOptions{Statement: account.UseCurrent} // action=release logs in with the current password
	if get(req.fields, "action", "") != actionRelease {
		if options, err = statementOf(req.fields); err != nil {
			return nil, err
		}
	}

	options.Side = account.SideCurrent
	options.Actor = req.actor
	remark, err := b.applyStatement(ctx, owner, options, known.Entry.URL)
	if err != nil {
		return nil, err
	}

	answer, err := b.directoryRead(ctx, req)
	if err != nil {
		return nil, err
	}
	return withWarnings(answer, patch.DateWarnings(remark, "directories/"+req.name)), nil
}

// releaseClient handles action=release for a directory of type identity_domain. It logs in once with the stored OAuth client secret. The
// login counts against operator_login_budget.
func (b *backend) releaseClient(ctx context.Context, req request) (*logical.Response, error) {
	if err := b.engine.ReleaseClient(ctx, req.name); err != nil {
		return nil, err
	}
	return b.directoryRead(ctx, req)
}

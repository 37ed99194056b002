package backend

import (
	"context"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation"
	"vault-plugin-secrets-oracle-financials/rotation/patch"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

func pathDirectoryReconcile(b *backend) *framework.Path {
	return directoryPath("reconcile", reconcileFields("directory"), b.directoryReconcile,
		"Release the hold on a directory's own logins, or tell the engine which password of the directory's user is valid.", `
This path works like reconcile/ for integrations. While it is unclear which password is valid,
the engine does not use the directory. An identity domain accepts only action=release.

    vault write oracle-financials/directories/prod/reconcile action=release
    vault write oracle-financials/directories/prod/reconcile action=use_pending
    vault write oracle-financials/directories/prod/reconcile action=adopt password=@password.txt
`)
}

// directoryReconcile releases a hold on a directory's own logins, or stores the password that an operator names as valid.
func (b *backend) directoryReconcile(ctx context.Context, req request) (*logical.Response, error) {
	// Apply count_reset first: it drops recorded failed logins, for which the lockout guard could otherwise deny the login below.
	if directory, found := b.cache.Directory(req.name); found && get(req.fields, "count_reset", false) {
		policy, _ := b.cache.Policy(store.DefaultPolicyName)
		done, err := b.engine.RecordCountReset(ctx, directory.Entry.Account(), policy)
		if err != nil {
			return nil, err
		}
		defer done()
	}

	// A directory of type identity_domain logs in with a client secret instead of a password, so release is its only valid action.
	isRelease := get(req.fields, "action", "") == actionRelease
	if directory, _ := b.cache.Directory(req.name); isRelease && directory.Entry.Kind == oracle.IdentityDomain {
		if err := b.engine.ReleaseDirectoryClient(ctx, req.name); err != nil {
			return nil, err
		}
		return b.directoryRead(ctx, req)
	}
	directory, err := b.fusionDirectory(req.name)
	if err != nil {
		return nil, err
	}

	// During an unfinished rotation, a release continues that rotation.
	owner := account.PasswordOwner{Kind: account.OwnerDirectory, Name: req.name}
	if isRelease && directory.Entry.HasUnsettledRotation() {
		outcome, err := b.engine.Resume(ctx, owner, rotation.RotateOptions{By: lockout.ByOperator, Actor: req.actor})
		return b.directoryRotationResponse(ctx, req, outcome, err)
	}

	// Without an unfinished rotation, action=release logs in with the current password, as action=use_current does.
	options := account.ReconcileOptions{Action: account.UseCurrent, Side: account.SideCurrent}
	if !isRelease {
		if options, err = parseReconcileOptions(req.fields, owner, account.SideCurrent); err != nil {
			return nil, err
		}
	}
	options.Actor = req.actor
	dateRemark, err := b.reconcilePassword(ctx, owner, options, directory.Entry.URL)
	if err != nil {
		return nil, err
	}

	answer, err := b.directoryRead(ctx, req)
	if err != nil {
		return nil, err
	}
	return withWarnings(answer, patch.DateWarnings(dateRemark, "directories/"+req.name)), nil
}

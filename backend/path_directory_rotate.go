package backend

import (
	"context"
	"errors"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

func pathDirectoryRotate(b *backend) *framework.Path {
	return directoryPath("rotate", map[string]*framework.FieldSchema{"name": nameField("directory")}, b.directoryRotate,
		"Rotate the password of a fusion directory's own user now.", `
The engine stores the new password before it sends it to Oracle, and uses the password once a
login has verified it. The directory's user sets its own password over Fusion SCIM, and needs no
further privilege for that. If the rotation has finished, the response has rotated=true. If the
password certainly did not change, the response is an error that gives the reason. The engine
does not rotate an identity domain's client secret.

    vault write -f oracle-financials/directories/prod/rotate
`)
}

// fusionDirectory returns the named directory, or an error unless its type is fusion. Only that type has a password to rotate.
func (b *backend) fusionDirectory(name string) (store.CachedDirectory, error) {
	directory, found := b.cache.Directory(name)
	if !found {
		return store.CachedDirectory{}, usererror.UnknownDirectory(name)
	}
	if directory.Entry.Kind != oracle.FusionDirectory {
		return store.CachedDirectory{}, usererror.New(usererror.NoPassword, "this directory has no password to rotate: "+
			"create a new client secret in the identity domain, and run `vault patch MOUNT/directories/%s client_secret=@FILE`", name)
	}
	return directory, nil
}

func (b *backend) directoryRotate(ctx context.Context, req request) (*logical.Response, error) {
	directory, err := b.fusionDirectory(req.name)
	if err != nil {
		return nil, err
	}
	if directory.Entry.Rotation.Phase() == account.PhaseUnresolved {
		return nil, usererror.New(usererror.RotationOpen, "nothing was rotated, because the last rotation is unresolved. For the next step, run "+
			"`vault read MOUNT/directories/%s`", req.name)
	}

	owner := account.PasswordOwner{Kind: account.OwnerDirectory, Name: req.name}
	outcome, err := b.engine.RotateNow(ctx, owner, rotation.RotateOptions{By: lockout.ByOperator, Actor: req.actor})
	if after, _ := b.cache.Directory(req.name); err == nil && after.Entry.Rotation.Phase() == account.PhaseIdle {
		if err := notRotatedError(owner, account.Snapshot{Integration: account.Integration{Directory: req.name}}, outcome); err != nil {
			return nil, err
		}
	}
	return b.directoryRotationResponse(ctx, req, outcome, err)
}

// directoryRotationResponse builds the response to a directory's rotation. It warns if the rotation failed or was already running.
func (b *backend) directoryRotationResponse(ctx context.Context, req request, outcome rotation.Outcome, err error) (*logical.Response, error) {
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
	case outcome.Failure != account.NoFailure:
		words := wording.RotationNotStartedText(account.Integration{Directory: req.name}, outcome.Failure)
		if outcome.Detail != "" {
			words += " (" + outcome.Detail + ")"
		}
		answer.AddWarning("not rotated: " + words +
			wording.RotationFailureAdvice(account.PasswordOwner{Kind: account.OwnerDirectory, Name: req.name}, outcome.Failure, account.Integration{}))
	}

	return answer, nil
}

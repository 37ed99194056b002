package backend

import (
	"context"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"
)

func pathSignerCheck(b *backend) *framework.Path {
	return signerPath("check", b.signerCheck, "Test now whether the identity domain trusts the signer's key.", `
The engine requests a token with the next key, and if that request fails, with the current key.
If the identity domain refuses the request, the engine tries other users that the signer allows.
As soon as the domain trusts the next key, the engine uses that key for all tokens.

    vault write -f oracle-financials/signers/fin/check
`)
}

func (b *backend) signerCheck(ctx context.Context, req request) (*logical.Response, error) {
	if _, err := b.signerByName(req.name); err != nil {
		return nil, err
	}

	trial, err := b.tokens.TestAndPromoteKey(ctx, req.name)
	if err != nil {
		return nil, err
	}

	answer, err := b.signerRead(ctx, req)
	if err != nil {
		return nil, err
	}
	return withWarnings(answer, trial.Warnings), nil
}

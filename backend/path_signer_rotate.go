package backend

import (
	"context"
	"fmt"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"
)

func pathSignerRotate(b *backend) *framework.Path {
	path := signerPath("rotate", b.signerRotate, "Create the signer's next key now.", `
The current key stays in use until the identity domain trusts the next key. If the signer
already has a next key, the engine keeps that key, unless you add discard_next=true.

    vault write -f oracle-financials/signers/fin/rotate
    vault read oracle-financials/signers/fin/certificate
    vault write oracle-financials/signers/fin/rotate discard_next=true
`)

	path.Fields["discard_next"] = &framework.FieldSchema{
		Type: framework.TypeBool,
		Description: "Replace the next key if there already is one. Use this if the next key may have leaked together with the current key " +
			"(default false).",
	}
	return path
}

func (b *backend) signerRotate(ctx context.Context, req request) (*logical.Response, error) {
	if _, err := b.signerByName(req.name); err != nil {
		return nil, err
	}

	discarded, err := b.tokens.RenewSigner(ctx, req.name, get(req.fields, "discard_next", false))
	if err != nil {
		return nil, err
	}

	answer, err := b.signerRead(ctx, req)
	if err == nil && discarded != "" {
		answer.AddWarning(fmt.Sprintf("the key of the certificate %s was destroyed. If you have imported this certificate into Oracle, remove it "+
			"from the trusted partner certificates and from the application", discarded))
	}
	return answer, err
}

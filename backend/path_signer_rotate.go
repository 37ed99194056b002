package backend

import (
	"context"
	"fmt"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"
)

func pathSignerRotate(b *backend) *framework.Path {
	path := signerPath("rotate", b.signerRotate, "Create the signer's next key now.", `
The current key stays in use until the identity domain trusts the next one. An existing next
key stays, unless you add discard_next=true.

    vault write -f oracle-financials/signers/fin/rotate
    vault read oracle-financials/signers/fin/certificate
    vault write oracle-financials/signers/fin/rotate discard_next=true
`)

	path.Fields["discard_next"] = &framework.FieldSchema{
		Type:        framework.TypeBool,
		Description: "Replace an existing next key, because it may have leaked with the current one (default false).",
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
		answer.AddWarning(fmt.Sprintf("the key of the certificate %s was destroyed; "+
			"if you have imported this certificate into Oracle, remove it at both places", discarded))
	}
	return answer, err
}

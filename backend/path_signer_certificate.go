package backend

import (
	"context"
	"fmt"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/shell"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

func pathSignerCertificate(b *backend) *framework.Path {
	return &framework.Path{
		Pattern: nounSigners + "/" + namePattern + "/certificate$",
		Fields:  map[string]*framework.FieldSchema{"name": nameField("signer")},
		Operations: map[logical.Operation]framework.OperationHandler{
			logical.ReadOperation: newOperation(b.signerCertificate, activeNode, "read", "signer-certificate",
				"Read the certificate to import into Oracle, with the steps.",
				responses("The next certificate if there is one, otherwise the current one.", map[string]*framework.FieldSchema{
					"certificate": requiredTextField("The certificate in PEM format."),
					"alias": requiredTextField("Alias under which to import the certificate, both as a trusted partner certificate and in " +
						"the application."),
					"phase":     requiredTextField("next or current."),
					"sha1":      requiredTextField("Thumbprint of the certificate, as Oracle's console shows it."),
					"sha256":    requiredTextField("Its fingerprint."),
					"not_after": {Type: framework.TypeTime, Required: true, Description: "When the certificate expires."},
					"steps":     {Type: framework.TypeStringSlice, Required: true, Description: "Steps in Oracle's console, in order."},
				})),
		},
		HelpSynopsis: "The certificate that the identity domain must trust, and how to import it.",
		HelpDescription: `
    vault read -field=certificate oracle-financials/signers/fin/certificate > fin.pem
    vault read oracle-financials/signers/fin/certificate
`,
	}
}

func (b *backend) signerCertificate(_ context.Context, req request) (*logical.Response, error) {
	signer, err := b.signerByName(req.name)
	if err != nil {
		return nil, err
	}

	key := signer.Keys[len(signer.Keys)-1] // the next key if there is one, otherwise the current key
	return &logical.Response{Data: map[string]any{
		"certificate": key.CertificatePEM(),
		"alias":       key.Alias,
		"phase":       string(key.Phase),
		"sha1":        key.SHA1(),
		"sha256":      key.SHA256,
		"not_after":   clock.Stamp(key.NotAfter),
		"steps":       importSteps(shell.Mount(req.MountPoint), req.name, signer, key),
	}}, nil
}

// importSteps returns the steps with which an operator imports key's certificate in Oracle's console. For a signer's first certificate, the
// steps include creating the OAuth application.
func importSteps(mount shell.Mount, name string, s store.SignerEntry, key store.SigningKey) []string {
	partnerStep := fmt.Sprintf("In the OCI console, open the identity domain of this Fusion environment, in its home region. "+
		"It lists Oracle Applications Cloud (Fusion) under Oracle cloud services. "+
		"Under Security, Trusted partner certificates, import the certificate above with the alias %s.", key.Alias)
	checkStep := mount.Write(nounSigners + "/" + name + "/check")
	if _, isRenewal := s.ToAccount().Key(account.KeyCurrent); isRenewal {
		return []string{
			partnerStep,
			fmt.Sprintf("Under Integrated applications, open the application with the client ID %s. "+
				"In its OAuth configuration, import the same certificate with the same alias. Do this second: "+
				"the upload may replace the old certificate, and the engine then changes to the new key at once.", s.Signer.ClientID),
			checkStep + " (otherwise the engine notices it within an hour).",
		}
	}

	return []string{
		partnerStep,
		fmt.Sprintf("Under Integrated applications, add a confidential application, and edit its OAuth configuration. "+
			"Configure it as a client with the grant type JWT assertion only and the client type Trusted. "+
			"Import the same certificate with the same alias %s. As network perimeter, choose Vault's outgoing addresses.", key.Alias),
		"Under Token issuance policy, set the authorized resources to Specific, and add the scope of Oracle Applications Cloud (Fusion). " +
			"Submit, then activate the application.",
		mount.Patch(nounSigners+"/"+name, "client_id=…", "scope=…") +
			" with the client ID of the application, and the scope as the console shows it.",
		"Make sure that the integration users exist in this domain, with the same spelling.",
		checkStep,
	}
}

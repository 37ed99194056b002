// This example calls Oracle with the credential of the integration gl-prod, and prints the user and the status of the response.
//
// In your own application:
//
//   - Use one client for all requests. For tokens, set Path to oracle-financials/token/gl-prod.
//   - Close a client when you discard it, or it may keep reading Vault to report a failed login.
//   - The client does not renew the Vault token. Use Vault's LifetimeWatcher, or Vault Proxy.
//   - It does not use the integration's ca_cert. For a private CA, set SSL_CERT_FILE, or set Base to an http.Transport with your
//     RootCAs and Proxy: http.ProxyFromEnvironment.
package main

import (
	"context"
	"fmt"
	"log"
	"net/http"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/client"
)

func main() {
	if err := run(context.Background()); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context) error {
	vault, err := api.NewClient(nil) // uses VAULT_ADDR and VAULT_TOKEN
	if err != nil {
		return err
	}

	oracle, err := client.New(client.Options{Vault: vault.Logical(), Path: "oracle-financials/creds/gl-prod"})
	if err != nil {
		return err
	}
	defer func() { _ = oracle.Close() }() // Close never fails.

	credential, err := oracle.Credential(ctx)
	if err != nil {
		return err
	}

	request, err := http.NewRequestWithContext(ctx, http.MethodGet, credential.RESTAPIURL+"ledgersLOV?limit=1", nil)
	if err != nil {
		return err
	}
	response, err := oracle.HTTP().Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()

	fmt.Println(credential.Username, response.Status)
	return nil
}

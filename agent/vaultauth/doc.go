// Package vaultauth maintains the agent's session with Vault. It logs in with the configured method, renews the token as long as Vault
// allows, and logs in again when the token expires.
//
// The package uses only Vault's auth paths, and logs in as rarely as it can. After a 403 it asks Vault whether the token is still
// valid, and keeps using the token if so.
package vaultauth

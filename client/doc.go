// Package client calls Oracle Fusion with the access token or password that the secrets engine keeps in Vault, and continues
// after a rotation. An application that imports it needs a Vault token that may read one path, and nothing else of this
// project.
//
// A Client is an http.RoundTripper. It reads the credential when it is first needed and again before it ends, and sends
// it to its own server only. When Oracle refuses it (401), the Client reads Vault again and repeats the request once,
// with another credential or not at all. It does not renew Vault's token, and does not repeat a request for any other
// reason, because only the application knows what may be sent twice.
//
// Invariant: no request is sent with a refused credential until it is verified, and at most Options.MaxInFlight requests are
// under way with one.
// Oracle locks an account after about five refused logins in a row, for everybody who uses it.
//
//	oracle, err := client.New(client.Options{Vault: vault.Logical(), Path: "oracle-financials/token/gl-prod"})
//	...
//	credential, err := oracle.Credential(ctx)
//	...
//	response, err := oracle.HTTP().Get(credential.RESTAPIURL + "ledgersLOV?limit=1")
//
// # Tokens and passwords
//
// Options.Path decides which one is used: token/NAME or creds/NAME. It is not known whether Oracle also locks an account after
// refused tokens. So the Client limits both:
//
//   - It sends no password that Vault knows to be refused or replaced.
//   - After a 401 it finds out whether the credential or the path is at fault: by a check in Vault, or else by one short request
//     to another resource. A path that refuses a valid credential is held alone (PathHeldError).
//   - A refused token is replaced by a fresh one, once. If Oracle refuses that
//     too before its ttl ends, the Client sends no token of this user for an hour, and then one an hour.
//   - It limits the requests that wait for an answer (Options.MaxInFlight). The limit is higher with tokens, because the old
//     token stays valid when the next one is read.
//   - It sends only one request with a new credential until Oracle has accepted it, or two seconds have passed. This does
//     not apply to a token that follows an accepted one of the same user.
//   - It waits for the next password during a rotation (Options.RotationWait). For a fresh token it waits only while Vault
//     does not answer.
//
// If Vault or the identity domain is down, the Client uses the last token until it expires. After that, requests fail with
// Vault's error. If Vault answers that the permission or the integration is gone, they fail from that read on.
package client

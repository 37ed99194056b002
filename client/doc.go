// Package client calls Oracle Fusion with the access token or password that the secrets engine keeps in Vault, and switches to the new
// credential after a rotation. An application needs only this package and a Vault token that may read the credential's path.
//
// A Client is an http.RoundTripper. It reads the credential on first use and again before the ttl ends. It sends the credential only
// to the server that Vault names. After a 401 from Oracle, the Client reads Vault again, and retries once if it gets another
// credential. It never retries for other reasons, because only the application knows what may be sent twice. It does not renew the
// Vault token.
//
// Oracle locks an account after about five refused logins in a row, for everybody who uses it. So a refused credential is not used for
// requests until it is verified, and failed logins with a password count towards Options.MaxInFlight. Lost answers alone never stop the
// Client for good. docs/guarantees.md lists the cases in which a wrong password can still lock the account.
//
//	oracle, err := client.New(client.Options{Vault: vault.Logical(), Path: "oracle-financials/token/gl-prod"})
//	...
//	credential, err := oracle.Credential(ctx)
//	...
//	response, err := oracle.HTTP().Get(credential.RESTAPIURL + "ledgersLOV?limit=1")
//
// # Tokens and passwords
//
// Options.Path selects a token (token/NAME) or a password (creds/NAME). It is not known whether Oracle also locks an account after
// refused tokens, so the Client takes precautions with both:
//
//   - It does not send a password that Vault knows to be refused or replaced.
//   - After a 401 or the SOAP fault code FailedAuthentication, it finds out whether the credential or the path is at fault: by a
//     check in Vault, or else by one short request to another resource. A path that refuses a valid credential is blocked for a while
//     (PathHeldError).
//   - If the caller gives up, it awaits Oracle's status in the background. After a request with a password that gets no answer, it
//     waits until the pod answers a request without one, and then tests the password. It repeats unanswered tests while requests wait.
//   - A refused token is replaced once. If Oracle also refuses the replacement before its ttl ends, the Client stops sending
//     this user's tokens for an hour. After that it tries one token per hour.
//   - It limits the requests that wait for an answer (Options.MaxInFlight). The limit is higher with tokens, because the old
//     token stays valid when the next one is read.
//   - It sends only one request with a new credential until Oracle has accepted it, or two seconds have passed. This does
//     not apply to a renewed token if Oracle accepted the previous token.
//   - It waits for the next password during a rotation (Options.RotationWait). For a fresh token it waits only while Vault
//     does not answer.
//
// If Vault or the identity domain is down, the Client uses the last token until it expires. After that, requests fail with Vault's
// error. A plugin that Vault cannot start and an error page of a load balancer count as such an outage. Once Vault reports that the
// permission, the integration or the mount is gone, requests fail even if the token is valid.
package client

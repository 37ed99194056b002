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
//
// # How failed logins are counted
//
// Oracle treats every request as a login. The Client gives each response one of four verdicts:
//
//   - Accepted: a REST collection, or Fusion's own JSON error with the status 403. The logins that had failed before this request began
//     no longer count. A response proves nothing if the request had a cookie, or was for the REST catalogue or describe.
//   - Refused: the status 401, or the SOAP fault code FailedAuthentication with any status. The login counts as failed.
//   - Unknown: no response although the request had a connection, the status 502 or 504, or an unclear response. A login with a password
//     counts as failed, because Oracle may have counted it. A login with a token does not count.
//   - Nothing: any other response, such as a business fault, a firewall's 403, a web page, a 503 or a SOAP result. The count is unchanged.
//
// A response is unclear if it is a SOAP fault with the code InvalidSecurity, InvalidSecurityToken, FailedCheck or
// SecurityTokenUnavailable, or a fault whose code is cut off or not within its first 64 KiB. Options.LoginMayHaveFailed can add cases.
// If a request has its login in the SOAP body, the proxy adds any other fault, the statuses 400 and 500, and the result false from
// validateLogin.
//
// A password has a budget of two logins that are refused, unknown or still in flight. Further requests wait. If Options.MaxInFlight is
// set, that number is the budget, up to three. The engine's failed logins count towards the budget too, and so do the failed logins
// that were reported to Vault before the Client started. Several processes divide the budget through Vault.
//
// To find out whether a password works, the Client tests it by reading one row of ledgersLOV. An accepted test restores the budget.
// If the response to a test proves nothing, requests continue within the budget. If the engine has failed logins of its own, the Client
// reports its next accepted login, which lowers the engine's count.
//
// After a lost response, requests wait, and the next login is a test, which may take 30 seconds. While requests wait and Oracle has refused
// no login, the Client repeats unanswered tests without a limit. The gap between them doubles from one second up to 30 seconds. Lost
// responses alone always leave room for one request. If a reused connection breaks, package net/http repeats a GET by itself, and the
// Client sees only the last attempt.
//
// If the caller gives up, the Client waits up to a minute for Oracle's status. Once the request is two seconds old, the Client counts its
// login as unknown and tests the password, while other requests continue. An accepted test frees the request's place among those in
// flight. If the caller had not finished its upload, the Client aborts the request at once.
//
// After an unclear response, the Client tests the password while other requests continue. If that test would exceed the budget, or proves
// nothing, the Client asks the engine for a check. The engine counts the unclear responses if the test proved nothing, or if Oracle
// refuses the check.
//
// After a refusal, the Client takes these steps:
//
//  1. It makes requests wait, and asks the engine to check the password.
//  2. If the engine does not check, because Vault is down or checks are paused, the Client tests the password. It sends at most one login
//     beyond the budget. It leaves that login to the engine if three requests were refused at once, and one of them went to the service
//     that last worked.
//  3. If the password is valid, the Client blocks only the path that refused it. It does the same if its test proves nothing and the budget
//     is not used up. The block lasts a minute, and doubles with each further refusal, up to an hour. While three paths of one REST
//     resource are blocked, the whole resource is blocked.
//  4. If Oracle refuses the test, the Client reports that until Vault responds, and the engine holds its own logins. The integration's
//     status then says that an application reported the refusal, and its history names the application in an event of the kind hold.
//
// Once Oracle has refused a login, the Client reports its unanswered logins too. If those use up the budget, and the engine's check gets no
// response either, the Client and the engine both stop until an operator releases the hold. If Oracle refuses a test beyond the budget
// because Vault has stored a newer password, the Client reports three failed logins, whatever its MaxInFlight. If the check of the newer
// password then gets no response, both stop until an operator acts.
//
// With a token, the fault code FailedAuthentication leads to one test, because many SOAP services take no token at all. If the token
// proves valid, the Client blocks only that path.
package client

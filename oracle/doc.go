// Package oracle sends requests to Oracle Fusion pods and their user directories, and classifies the responses.
//
// Survey verifies a login by reading one row of each finance module, and Ping tests whether a pod is reachable. LookUp and
// SetPassword use a directory: either the pod's SCIM service or its OCI IAM identity domain. UserToken obtains access tokens.
// Packages account and rotation decide when to send a request and how to act on the result.
//
// Invariant: every request goes through Client.do, on a new connection with TLS 1.2 or later, to an allowed host, before its
// context's deadline. Redirects are not followed. A request with a password or client secret is a login. A login is not retried
// after a 401, or if it may have reached Oracle but got no response. So Survey and LookUp cause at most one failed login. A request
// that sets a password is never retried.
//
// Only data or Oracle's own JSON 403 proves a login. Any other 403 may come from a firewall, and proves nothing.
//
// A missing or malformed attribute from a directory is unknown, not false. Directory tokens are cached in the Client's memory.
//
//	client := oracle.NewClient()
//	result := client.Survey(ctx, endpoint, login, []oracle.ModuleProbes{oracle.ProbesFor(oracle.GeneralLedger, "")})
//	if result.Login == oracle.LoginAccepted { … }
//	look := client.LookUp(ctx, directory, "INT_GL")
//	if look.Answered() && look.Status.Locked == oracle.Yes { … }
package oracle

// Package oraclesim simulates the parts of an Oracle Fusion Cloud pod that an integration with the Financials REST API uses: users,
// passwords, privileges, lockout, expiry, the expiry report, real resource names, SCIM and an identity domain. It also simulates
// failures of the pod and of proxies in front of it.
//
// Unlike a mock, the simulator has state: a refused login counts towards a lock, as in Oracle, and a test can list a user's logins
// afterwards. It holds no business data. Only documented or observed behaviour is fixed; each open question is a field of [Switches].
// The simulator shares no Oracle-specific code with the rest of this module, so that one mistake cannot affect both client and
// server.
//
// Passwords, client secrets, assertions and access tokens are never stored in clear text, logged, printed, or returned by the control
// port.
//
//	sim, err := oraclesim.Start(oraclesim.Config{
//		Users: []oraclesim.User{{Name: "INT_GL", Password: "Welcome1#"}},
//	})
//	defer sim.Close()
//	sim.Pod().AdvanceClock(91 * 24 * time.Hour) // the password has expired
//	// … use sim.URL() with sim.CACertPEM() …
//	logins := sim.Pod().Logins("INT_GL") // one refused login, with ReasonExpired
//
// The implementation is in subpackages, and aliases.go re-exports the names that tests use. Package users has the accounts, policy the
// password rules, fusion the pod's API, domain the identity domain, fault the failures, and control the control port. Package pod
// combines them.
//
// # Request handling
//
// A request is logged on arrival and matched against the faults, oldest first. It then passes the firewall, maintenance, the rate limit
// and location-based access (if their switches are set) and authentication. An unknown resource returns 404, a missing privilege 403, and
// missing data access 200 with no items. Every refused login gets the same 401, with a challenge for Basic, Bearer and oit
// and no body. Faults occur before authentication and do not count as a login, unless Fault.AfterLogin is set.
//
// A request with an access token does not count as a login: it appears in Pod.BearerRequests and not in Pod.Logins. The user must
// exist and be enabled, but may have an expired password.
//
// # Rows and attachments
//
// Each resource has 30 generated rows, with keys from 300000000000001 and texts such as "Supplier 7". The link to the next page
// keeps the filter. Below /fscmRestApi/resources/{version}:
//
//	GET    /invoices?q=Supplier=Supplier 7;InvoiceId>5   also !=, <, <=, >= and LIKE; any other term matches no row
//	GET    /invoices?finder=Name;supplier=Supplier 7     a variable that corresponds to no attribute is ignored
//	GET    /invoices/{key}/child/attachments             also /1 (XML) and /2 (JSON), for any key; Url links to the pod
//	GET    …/attachments/{n}/enclosure/FileContents      the file, which contains the pod's URL; supports Range
//
// # SOAP
//
// A message is plain XML or MTOM, in UTF-8. Every login in it counts towards a lock.
//
//	GET    /fscmService/ErpIntegrationService?WSDL   and the schemas that it imports (?XSD=…); needs no login
//	POST   /fscmService/ErpIntegrationService        the login may be a UsernameToken in the message's header
//	POST   /xmlpserver/services/v2/ReportService     needs userID and password in the body, as do CatalogService,
//	                                                 ScheduleService and SecurityService; there are no sessions
//
// The operation uploadFileToUcm returns the file's SHA-256 as its ID, and getDocumentForDocumentId returns one of the last eight
// files by MTOM. The operation runReport returns the caller's user name. Any other operation returns the request's size in bytes.
//
// # Administration over SCIM
//
// A user with User.IdentityAdmin can look users up and set passwords (Oracle Applications REST guide, Get all users,
// Reset User Password, Disable a User); each such request also counts as a login:
//
//	GET    /hcmRestApi/scim/Users?filter=username eq "X"   also attributes, count, startIndex; no totalResults
//	GET    /hcmRestApi/scim/Users/{id}
//	PATCH  /hcmRestApi/scim/Users/{id}                     {"schemas": […], "password": "…", "active": true}
//	GET    /hcmRestApi/scim/Schemas
//	GET    /hcmRestApi/resources/{version}/userAccounts    also /{GUID}; PATCH SuspendedFlag; the actions resetPassword,
//	                                                       which sets a random password, and updatePassword
//
// # The identity domain
//
// If Config.Domain is set, an OCI IAM identity domain listens on a separate port, with a certificate from the same authority. It
// serves the pod's accounts, or copies of them if Switches.DomainNotLoginStore is set. A [Client] exchanges its ID and secret for an
// access token, which the other endpoints require:
//
//	POST   /oauth2/v1/token                          grant_type=client_credentials, scope=urn:opc:idm:__myscopes__
//	GET    /admin/v1/Users, /admin/v1/Users/{id}     some attributes are returned only if requested
//	GET    /admin/v1/PasswordPolicies, /{id}         the values come from the switches
//	PUT    /admin/v1/UserPasswordChanger/{id}        sets the given password
//	PUT    /admin/v1/UserPasswordResetter/{id}       sets a random password
//	POST   /admin/v1/UserLockedStateChanger          {"userId": "…", "locked": false}
//	PUT    /admin/v1/UserStatusChanger/{id}          {"active": true}
//	GET    /admin/v1/OAuthPartnerCertificates        also /{id}, POST, and DELETE /{id}: certificates trusted to sign assertions
//	GET    /admin/v1/OAuthClientCertificates         likewise: certificates that can be assigned to applications
//	GET    /admin/v1/Apps                            also /{id}, and PATCH /{id}: an application's certificates
//	POST   /sso/v1/sdk/authenticate                  a login of a user, answered with AUTH codes
//
// # Tokens for the pod
//
// An [Application] gets an access token for a user by naming the user in a signed assertion (RFC 7523):
//
//	POST   /oauth2/v1/token   grant_type=urn:ietf:params:oauth:grant-type:jwt-bearer, assertion, scope=FusionScope
//
// The application authenticates with its secret in a Basic header, or with a second assertion about itself (client_assertion). Both
// assertions are JWTs signed with RS256, whose header identifies a certificate by alias (kid) or thumbprint (x5t). The certificate
// must be registered with both Domain.ImportCertificate and Domain.AssignCertificate. Each assertion is accepted only once. Domain.UserTokens
// lists the tokens.
//
// An application with a secret also gets a token for itself (RFC 6749, 4.4):
//
//	POST   /oauth2/v1/token   grant_type=client_credentials, scope=FusionScope
//
// The token acts as the user whose name equals the client ID. If there is no such user, or Switches.ClientCredentialsEnded is set, the
// domain still issues the token and the pod answers 401. A wrong secret or a deactivated application gets invalid_client, and a wrong
// or removed scope invalid_scope. No change of an application affects the tokens that it has.
//
// # The control port
//
// The control port serves JSON over plain HTTP on the loopback interface, without authentication. GET / lists the paths. A request
// body is one JSON object without unknown fields. Errors have the body {"error": "one sentence"} and status 400, or 404 if the user,
// client, application, certificate or path does not exist. Durations are strings such as "90m" or "80d".
//
//	GET    /pod                      url, ca_cert, down, now; with a domain domain_url, domain_down, fusion_scope
//	POST   /down, /up                Pod.SetDown
//	POST   /domain/down, /domain/up  Pod.SetDomainDown
//	GET    /clock                    now
//	POST   /clock                    {"advance": "80d"}
//	GET    /switches                 every field of Switches, in snake_case
//	PATCH  /switches                 {"lock_threshold": 3}; omitted fields are kept, zero restores the default
//	GET    /users                    all states
//	POST   /users                    {"name": "INT_GL", "password": "…", "access": {"GL": "granted"}}
//	                                 and password_age, password_max_age (or "never"), disabled, identity_admin,
//	                                 must_change, federated, roles ([{"code": "…", "name": "…"}])
//	GET    /users/{name}             State
//	DELETE /users/{name}             Pod.RemoveUser
//	POST   /users/{name}/password    {"password": "…"}
//	GET    /users/{name}/password-changes   every PasswordChange
//	POST   /users/{name}/privilege   {"module": "GL", "access": "denied"}
//	POST   /users/{name}/identity-admin, must-change, federated   {"on": true}
//	POST   /users/{name}/roles       {"code": "…", "name": "…"}
//	DELETE /users/{name}/roles/{code}
//	POST   /users/{name}/lock, unlock, disable, enable, expire
//	GET    /users/{name}/logins      every Login
//	GET    /users/{name}/bearer-requests    every BearerRequest
//	GET    /clients                  every ClientState
//	POST   /clients                  {"id": "…", "secret": "…", "rights": ["read_users"]}; the default is all rights
//	POST   /clients/{id}/secret      {"secret": "…"}
//	DELETE /clients/{id}
//	DELETE /tokens                   Pod.Domain.RevokeTokens
//	GET    /applications             every ApplicationState
//	POST   /applications             {"id": "…", "secret": "…", "inactive": false}; all but the id may be left out
//	DELETE /applications/{id}
//	POST   /applications/{id}/active {"on": true}
//	POST   /applications/{id}/scope  {"on": false}
//	POST   /applications/{id}/secret {"secret": "…"}
//	POST   /applications/{id}/certificates           {"alias": "…", "certificate": "…"}, as PEM or the Base64 of its DER
//	DELETE /applications/{id}/certificates/{alias}
//	GET    /certificates             every CertificateState
//	POST   /certificates             the same body; into the domain's trusted partner certificates
//	DELETE /certificates/{alias}
//	GET    /user-tokens              every UserToken
//	DELETE /user-tokens              Pod.Domain.RevokeUserTokens
//	GET    /requests                 every Request, those to the domain too
//	DELETE /logs                     Pod.ResetLogs
//	POST   /report                   RunExpiryReport; returns the affected users
//	GET    /resources                every Resource
//	POST   /resources                {"name": "chartOfAccounts", "module": "GL"}
//	DELETE /resources/{name}         404 from now on
//	DELETE /modules/{module}         404 for all resources of the module
//	GET    /faults                   the active faults, with their remaining skip and count
//	POST   /faults                   {"kind": "status", "status": 503, "retry_after": "30", "count": 2}
//	DELETE /faults                   Pod.ClearFaults
//	POST   /faults/late              Pod.ReleaseLate
//
// The command oracle-financials-sim serves a pod, and is also a client of this port.
package oraclesim

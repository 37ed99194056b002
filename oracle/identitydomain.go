package oracle

import (
	"context"
	"net/http"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/retry"
)

// Resource paths of an identity domain (REST API for Identity Domains, OCI IAM).
const (
	domainUsersPath    = "/admin/v1/Users"
	domainPoliciesPath = "/admin/v1/PasswordPolicies/"
)

// These constants name the SCIM extensions that hold the state of a user's account and password (OCI SDK, identity_domains:
// ExtensionUserStateUser, ExtensionPasswordStateUser).
const (
	userState     = "urn:ietf:params:scim:schemas:oracle:idcs:extension:userState:User"
	passwordState = "urn:ietf:params:scim:schemas:oracle:idcs:extension:passwordState:User" //nolint:gosec // G101: the name of a schema
)

// domainAttributes returns the user attributes to request. A domain omits most of them by default.
func domainAttributes() []string {
	return []string{
		"id", "userName", "active",
		userState + ":locked", userState + ":locked.expired", userState + ":loginAttempts",
		userState + ":lastSuccessfulLoginDate",
		passwordState + ":expired", passwordState + ":mustChange", passwordState + ":cantExpire",
		passwordState + ":lastSuccessfulSetDate", passwordState + ":applicablePasswordPolicy",
	}
}

// lookUpDomain looks up a user in an identity domain. If the cached token is missing or rejected, it logs in once to get a new token.
func (c *Client) lookUpDomain(ctx context.Context, directory Directory, username string) LookupResult {
	if look, answered := c.LookUpByCachedToken(ctx, directory, username); answered {
		return look
	}

	key, login, answer := c.tokenFor(ctx, directory)
	if key.token.IsZero() {
		return LookupResult{Login: login, Answer: answer}
	}

	look := c.queryDomain(ctx, directory, key, username)
	if look.Answer.Outcome == Refused {
		c.tokens.drop(directory, key.token)
	}

	look.Login = login
	look.Answer = treatRefusedAsForbidden(look.Answer)
	return look
}

// queryDomain reads a user and the password policy that applies to that user.
func (c *Client) queryDomain(ctx context.Context, directory Directory, auth credential, username string) LookupResult {
	users, answer := c.queryUsers(ctx, directory.Endpoint, auth, []string{username})
	look := LookupResult{Login: LoginUnproved, Answer: answer}
	switch answer.Outcome {
	case OK:
		look.Status = statusFromDomain(users[0], auth)
		policy := users[0].object(passwordState).object("applicablePasswordPolicy")
		look.Status.Rules = c.lookUpPolicy(ctx, directory, auth, pathSafeID(policy, "value", auth))
	case NoRows:
		look.Status = UserStatus{Found: No}
	default: // the user's status is unknown
	}

	return look
}

// queryUsers reads the named users in one request. If the outcome is OK, it returns one element for each name, which is nil if the domain
// did not return that user.
func (c *Client) queryUsers(ctx context.Context, endpoint Endpoint, auth credential, usernames []string) ([]object, Answer) {
	var list userList
	var header http.Header
	answer := c.doPastStray403(ctx, endpoint, request{
		method:       http.MethodGet,
		pathAndQuery: domainUsersPath + userQuery(usernames, domainAttributes()...),
		accept:       acceptSCIM,
		auth:         auth,
		parse:        parseUsers(usernames, true, &list),
		override: func(response reply, outcome Outcome) Outcome {
			header = response.header
			return outcome
		},
	})

	if answer.Outcome == Throttled {
		answer.RetryAfter = min(retry.After(header, clock.Now()), maxRetryAfter)
	}
	return list.users, answer
}

// lookUpPolicy returns the rules of a password policy in the way that directory.PolicyLookup selects. On failure it returns the zero value
// and no error, because a client that may read users can still lack the privilege to read policies.
func (c *Client) lookUpPolicy(ctx context.Context, directory Directory, auth credential, id string) PasswordAndLockRules {
	if id == "" || directory.PolicyLookup == SkipPolicy {
		return PasswordAndLockRules{}
	}

	now := clock.Monotonic()
	if directory.PolicyLookup == ReuseRecentPolicy {
		if rules, found := c.tokens.findPolicy(directory, auth.token, id, now); found {
			return rules
		}
	}

	rules, answer := c.queryPolicy(ctx, directory.Endpoint, auth, id)
	if isLastingPolicyOutcome(answer.Outcome) {
		c.tokens.keepPolicy(directory, auth.token, id, policyRead{rules: rules, sentAt: now})
	}
	return rules
}

// queryPolicy reads a password policy. The rules are zero unless the outcome is OK.
func (c *Client) queryPolicy(ctx context.Context, endpoint Endpoint, auth credential, id string) (PasswordAndLockRules, Answer) {
	var rules PasswordAndLockRules
	answer := c.doPastStray403(ctx, endpoint, request{
		method:       http.MethodGet,
		pathAndQuery: domainPoliciesPath + id,
		accept:       acceptSCIM,
		auth:         auth,
		parse: func(status int, body []byte) (Outcome, string) {
			policy := objectFrom(body)
			if status != http.StatusOK || policy.text("id") != id {
				return UnexpectedContent, ""
			}
			rules = rulesFrom(policy)
			return OK, ""
		},
	})

	return rules, answer
}

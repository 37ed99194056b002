package oracle

import (
	"context"
	"encoding/json"
	"net/http"
	"unicode/utf8"

	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// A PasswordSetResult tells whether a directory changed a password. It is always one of the constants below.
type PasswordSetResult string

// The values of a PasswordSetResult.
const (
	// SetAccepted means that the directory answered 204, or returned the user's ID with 200 or 201. The new password must still be
	// verified by a login, because the pod may authenticate against a different directory.
	SetAccepted PasswordSetResult = "accepted"
	// SetInvalid is 400: the password or the request is invalid (Reset User Password, Common Features REST guide). Nothing changed.
	SetInvalid PasswordSetResult = "policy"
	// SetDenied is 401 or Oracle's own 403: the directory's login failed or lacks the privilege. Nothing changed.
	SetDenied PasswordSetResult = "denied"
	// SetNotDone means that the request was not sent, or was rejected with another 4xx such as 404, 409 or 429. Nothing changed.
	SetNotDone PasswordSetResult = "not_done"
	// SetUnknown means that the password may have changed. The response was missing, truncated or inconclusive: 5xx, 408, a redirect, a
	// network proxy's HTML page with 400, a 403 that is not Oracle's own, or an unrecognized 2xx.
	SetUnknown PasswordSetResult = "unknown"
)

// A SetResponse is the result of SetPassword.
type SetResponse struct {
	// Login is the result of logging in to the directory. It is LoginUnproved if a cached token was used.
	Login LoginResult
	// Answer is the response that determined Result. Its outcome is OK on success. Its Detail never contains a secret.
	Answer Answer
	Result PasswordSetResult
}

// ConcernsUser reports whether the directory declined this one change: for its password rules, a missing user or a conflict.
func (s SetResponse) ConcernsUser() bool {
	status := s.Answer.HTTPStatus
	return s.Result == SetInvalid || status == http.StatusNotFound || status == http.StatusConflict
}

// LacksRight reports whether the directory declined the change without rejecting its own login. It may still be allowed to look users up.
func (s SetResponse) LacksRight() bool { return s.Result == SetDenied && s.Login != LoginRefused }

// SetPassword changes a user's password in a directory. The userID must be the Status.ID that LookUp returned for username.
//
// If an identity domain rejects the cached token, nothing was set, so SetPassword repeats the request with a new token. It never
// retries otherwise, and logs in at most once.
func (c *Client) SetPassword(ctx context.Context, directory Directory, userID, username string, password secret.Value) SetResponse {
	if reason := setPasswordArgsProblem(directory, userID, username, password); reason != "" {
		return notSet(LoginUnproved, unsent(reason))
	}
	switch directory.Kind {
	case FusionDirectory:
		return c.setInFusion(ctx, directory, userID, password)
	case IdentityDomain:
		return c.setInDomain(ctx, directory, userID, username, password)
	}
	return notSet(LoginUnproved, unsent("a directory is of type fusion or identity_domain"))
}

// SetPasswordByCachedToken is like SetPassword, but uses an identity domain's cached token and never logs in. It returns false, with
// nothing changed, if there is no token or the domain rejects it. A rejected token is discarded.
func (c *Client) SetPasswordByCachedToken(
	ctx context.Context, directory Directory, userID, username string, password secret.Value,
) (SetResponse, bool) {
	none := notSet(LoginUnproved, Answer{})
	if directory.Kind != IdentityDomain || setPasswordArgsProblem(directory, userID, username, password) != "" {
		return none, false
	}

	token, found := c.tokens.find(directory)
	if !found {
		return none, false
	}

	response := c.setByToken(ctx, directory, token, userID, password)
	if response.Answer.Outcome == Refused {
		return none, false
	}
	return response, true
}

// setPasswordArgsProblem returns the reason why the arguments are invalid, or "". The user ID becomes part of a URL, so it must be a single
// path segment and must not contain a secret.
func setPasswordArgsProblem(directory Directory, userID, username string, password secret.Value) string {
	if reason := filterProblem(username); reason != "" {
		return reason
	}
	switch {
	case !plainID.MatchString(userID) || containsSecret(userID, credential{login: directory.Login, newPasswordToRedact: password}):
		return "the directory's id of the user cannot be part of an address: look the user up again"
	case password.IsZero() || !utf8.ValidString(password.Reveal()): // JSON encoding would alter invalid UTF-8
		return "a password to set is UTF-8 and not empty"
	}
	return ""
}

// notSet returns a SetResponse for a password that was certainly not changed.
func notSet(login LoginResult, answer Answer) SetResponse {
	return SetResponse{Login: login, Answer: answer, Result: SetNotDone}
}

const (
	// domainChangerPath is the identity domain's resource for setting a given password. The similar UserPasswordResetter would set a random
	// password (REST API for Identity Domains, OCI IAM).
	domainChangerPath = "/admin/v1/UserPasswordChanger/"
	// The schemas of the request bodies. Fusion's schema name predates RFC 7643.
	fusionUserSchema    = "urn:scim:schemas:core:2.0:User"
	domainChangerSchema = "urn:ietf:params:scim:schemas:oracle:idcs:UserPasswordChanger"
)

// setPasswordBody is the request body for both kinds of directory.
type setPasswordBody struct {
	Schemas  []string `json:"schemas"`
	Password string   `json:"password"`
	// BypassNotification suppresses an identity domain's email to the user. Fusion SCIM sends none.
	BypassNotification bool `json:"bypassNotification,omitempty"`
}

// encodeJSON returns the body as JSON. Marshaling strings and booleans cannot fail.
func (b setPasswordBody) encodeJSON() secret.Value {
	text, _ := json.Marshal(b) //nolint:gosec // G117: this request must contain the password
	return secret.New(string(text))
}

// fusionSetPasswordRequest returns the Fusion SCIM request that sets a password. Its body is a partial user rather than a list of patch
// operations (Reset User Password, Common Features REST guide).
func fusionSetPasswordRequest(login Login, userID string, password secret.Value) request {
	return request{
		method:       http.MethodPatch,
		pathAndQuery: fusionUsersPath + "/" + userID,
		accept:       acceptSCIM,
		json:         setPasswordBody{Schemas: []string{fusionUserSchema}, Password: password.Reveal()}.encodeJSON(),
		auth:         credential{login: login, newPasswordToRedact: password},
	}
}

// domainSetPasswordRequest returns the identity domain request that sets a password (OCI SDK, identity_domains UserPasswordChanger).
func domainSetPasswordRequest(login Login, token secret.Value, userID string, password secret.Value) request {
	return request{
		method:       http.MethodPut,
		pathAndQuery: domainChangerPath + userID,
		accept:       acceptSCIM,
		json: setPasswordBody{
			Schemas:            []string{domainChangerSchema},
			Password:           password.Reveal(),
			BypassNotification: true,
		}.encodeJSON(),
		auth: credential{login: login, token: token, newPasswordToRedact: password},
	}
}

// setInFusion sets a password through Fusion SCIM. The request authenticates with directory.Login, and so counts as a login.
func (c *Client) setInFusion(ctx context.Context, directory Directory, userID string, password secret.Value) SetResponse {
	response := c.sendPasswordChange(ctx, directory.Endpoint, fusionSetPasswordRequest(directory.Login, userID, password), userID)
	response.Login = loginResultOf(response.Answer, false)
	return response
}

// setInDomain sets a password in an identity domain. If the cached token is missing or rejected, it logs in once to get a new token.
func (c *Client) setInDomain(
	ctx context.Context, directory Directory, userID, username string, password secret.Value,
) SetResponse {
	if response, done := c.SetPasswordByCachedToken(ctx, directory, userID, username, password); done {
		return response
	}

	key, login, answer := c.tokenFor(ctx, directory)
	if key.token.IsZero() {
		response := notSet(login, answer)
		if login == LoginRefused || answer.Outcome == Forbidden {
			response.Result = SetDenied
		}
		return response
	}

	response := c.setByToken(ctx, directory, key.token, userID, password)
	response.Login = login
	response.Answer = treatRefusedAsForbidden(response.Answer)
	return response
}

// setByToken sends the request once, and discards the token if the domain rejects it.
func (c *Client) setByToken(
	ctx context.Context, directory Directory, token secret.Value, userID string, password secret.Value,
) SetResponse {
	response := c.sendPasswordChange(ctx, directory.Endpoint, domainSetPasswordRequest(directory.Login, token, userID, password), userID)
	if response.Answer.Outcome == Refused {
		c.tokens.drop(directory, token)
	}
	response.Login = LoginUnproved
	return response
}

// sendPasswordChange sends a password change without retries. An attempt can change the password even if its response is lost. Oracle would then
// reject the retry as password reuse, and the change would appear to have failed.
func (c *Client) sendPasswordChange(ctx context.Context, endpoint Endpoint, req request, userID string) SetResponse {
	endpoint.MaxRequestRetries = 0
	response := SetResponse{Result: SetUnknown}
	response.Answer = c.do(ctx, endpoint, req.withSetResult(userID, &response.Result))
	if response.Answer.Delivery == NotSent {
		response.Result = SetNotDone
	}
	return response
}

// withSetResult returns the request with response handlers that store the outcome in result.
func (r request) withSetResult(userID string, result *PasswordSetResult) request {
	r.parse = setPasswordResponseParser(userID)
	r.override = func(response reply, outcome Outcome) Outcome {
		*result = response.passwordSetResult(outcome)
		if *result == SetAccepted {
			return OK
		}
		return outcome
	}
	return r
}

// setPasswordResponseParser returns a parser that yields OK if the response contains userID. Both kinds of directory return the changed
// resource (RFC 7644, 3.5; RFC 7643, 3.1).
func setPasswordResponseParser(userID string) func(int, []byte) (Outcome, string) {
	return func(status int, body []byte) (Outcome, string) {
		id := objectFrom(body).text("id")
		switch {
		case status != http.StatusOK && status != http.StatusCreated:
			return UnexpectedContent, ""
		case sameUser(id, userID):
			return OK, ""
		case id != "":
			return UnexpectedContent, anotherUser
		}
		return UnexpectedContent, ""
	}
}

// passwordSetResult returns the PasswordSetResult of a response, given its outcome from classify.
//
// A 4xx status means that the password is unchanged, with two exceptions. A 400 in HTML, or a 403 that is not Oracle's own, may come from a
// network proxy or firewall that hides the real response. A 408 may only mean that the response was late. A 401 in HTML is trusted, because
// identity domains always use HTML for it.
func (r reply) passwordSetResult(outcome Outcome) PasswordSetResult {
	switch {
	case outcome == OK, r.status == http.StatusNoContent && len(r.body) == 0 && r.whole:
		return SetAccepted
	case outcome == Refused || outcome == Forbidden:
		return SetDenied
	case r.status == http.StatusBadRequest && r.whole && !looksLikeHTML(r.header, r.body):
		return SetInvalid
	case r.status == http.StatusBadRequest || r.status == http.StatusForbidden || r.status == http.StatusRequestTimeout:
		return SetUnknown
	case r.status >= http.StatusBadRequest && r.status < http.StatusInternalServerError:
		return SetNotDone
	}

	return SetUnknown
}

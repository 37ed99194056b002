package oracle

import (
	"context"
	"encoding/json"
	"net/http"
	"unicode/utf8"

	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// SetResult is what became of a password that a directory was asked to set. The list is closed.
type SetResult string

// What can become of a password.
const (
	// SetAccepted: Oracle said that it set it, by 200 or 201 with the user's own id, or by 204. A directory that the pod
	// does not log in with says so, too, so that only a login verifies it.
	SetAccepted SetResult = "accepted"
	// SetPolicy is 400: the password broke a rule (Reset User Password, Common Features REST guide), or the request did. It
	// was not set.
	SetPolicy SetResult = "policy"
	// SetDenied is 401 or 403: whoever asked may not, or is not let in. It was not set.
	SetDenied SetResult = "denied"
	// SetNotDone: nothing left, or the answer says for certain that nothing was done (404, 409, 429 and most other 4xx).
	SetNotDone SetResult = "not_done"
	// SetUnknown: perhaps it was set. No answer came, or one that says nothing of it: 5xx, a redirect, 408, a page in place
	// of 400 or 403 as proxies send it, a 2xx of another form, a body that broke off.
	SetUnknown SetResult = "unknown"
)

// SetResults lists every result.
func SetResults() []SetResult {
	return []SetResult{SetAccepted, SetPolicy, SetDenied, SetNotDone, SetUnknown}
}

// Setting is what a request to set a password came to.
type Setting struct {
	// Login is what the answer says of the credential that asked; LoginUnproved for a token that was in hand.
	Login LoginResult
	// Answer is the one that decided: Rows when the directory accepted. Its Detail is Oracle's own text, without the new
	// password and without any credential.
	Answer Answer
	Result SetResult
}

// SetPassword asks a directory to give a user another password. userID is Status.ID of a look-up through the same
// directory, username the name that was looked up.
//
// The request that sets is sent once and never again, whatever becomes of it; only where an identity domain does not
// accept a token in hand, so that nothing was set, does it follow once more with a new one. To log in for that, a
// domain is asked at most once; at Fusion SCIM the request is a login itself.
func (c *Client) SetPassword(ctx context.Context, directory Directory, userID, username string, password secret.Value) Setting {
	if reason := unsettable(directory, userID, username, password); reason != "" {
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

// SetPasswordByToken is SetPassword at an identity domain with a token in hand, and never logs in. It returns false when
// there is no such token, or the domain does not accept it any more: then nothing was set, and that token is not used
// again.
func (c *Client) SetPasswordByToken(
	ctx context.Context, directory Directory, userID, username string, password secret.Value,
) (Setting, bool) {
	none := notSet(LoginUnproved, Answer{})
	if directory.Kind != IdentityDomain || unsettable(directory, userID, username, password) != "" {
		return none, false
	}
	token, found := c.tokens.find(directory)
	if !found {
		return none, false
	}
	setting := c.setByToken(ctx, directory, token, userID, password)
	if setting.Answer.Outcome == Refused {
		return none, false
	}
	return setting, true
}

// unsettable says, in a few words, why a password cannot be set; empty when it can. The id stands in an address, where
// it must lead to no other place and show no secret.
func unsettable(directory Directory, userID, username string, password secret.Value) string {
	if reason := unaskable(username); reason != "" {
		return reason
	}
	switch {
	case !plainID.MatchString(userID) || repeats(userID, credential{login: directory.Login, fresh: password}):
		return "the directory's id of the user cannot be part of an address: look the user up again"
	case password.IsZero() || !utf8.ValidString(password.Reveal()): // JSON would replace what is no UTF-8
		return "a password to set is UTF-8 and not empty"
	}
	return ""
}

// notSet returns a Setting for a password that was certainly not changed.
func notSet(login LoginResult, answer Answer) Setting {
	return Setting{Login: login, Answer: answer, Result: SetNotDone}
}

const (
	// domainChangerPath is where an administrator sets a password that he knows (REST API for Identity Domains, OCI IAM).
	// Its neighbour UserPasswordResetter sets one that nobody knows.
	domainChangerPath = "/admin/v1/UserPasswordChanger/"
	// The URNs that the two bodies have to name. Fusion's is older than RFC 7643.
	fusionUserSchema    = "urn:scim:schemas:core:2.0:User"
	domainChangerSchema = "urn:ietf:params:scim:schemas:oracle:idcs:UserPasswordChanger"
)

// newPassword is the body of both requests.
type newPassword struct {
	Schemas  []string `json:"schemas"`
	Password string   `json:"password"`
	// BypassNotification keeps an identity domain from writing to the user; Fusion SCIM never does.
	BypassNotification bool `json:"bypassNotification,omitempty"`
}

// text gives the body as it is sent. A struct of texts and booleans cannot fail to be written.
func (n newPassword) text() secret.Value {
	text, _ := json.Marshal(n) //nolint:gosec // G117: the one place where the password has to stand in it
	return secret.New(string(text))
}

// fusionSetting sets a password over Fusion SCIM: a partial user, and no list of operations (Reset User Password, Common
// Features REST guide).
func fusionSetting(login Login, userID string, password secret.Value) request {
	return request{
		method: http.MethodPatch, place: fusionUsersPath + "/" + userID, accept: acceptSCIM,
		json: newPassword{Schemas: []string{fusionUserSchema}, Password: password.Reveal()}.text(),
		by:   credential{login: login, fresh: password},
	}
}

// domainSetting sets a password over an identity domain (OCI SDK, identity_domains UserPasswordChanger).
func domainSetting(login Login, token secret.Value, userID string, password secret.Value) request {
	return request{
		method: http.MethodPut, place: domainChangerPath + userID, accept: acceptSCIM,
		json: newPassword{Schemas: []string{domainChangerSchema}, Password: password.Reveal(), BypassNotification: true}.text(),
		by:   credential{login: login, token: token, fresh: password},
	}
}

// setInFusion sets with a login of the directory's user.
func (c *Client) setInFusion(ctx context.Context, directory Directory, userID string, password secret.Value) Setting {
	setting := c.set(ctx, directory.Endpoint, fusionSetting(directory.Login, userID, password), userID)
	setting.Login = loginBehind(setting.Answer, false)
	return setting
}

// setInDomain sets with the token in hand, else logs in for one, at most once.
func (c *Client) setInDomain(
	ctx context.Context, directory Directory, userID, username string, password secret.Value,
) Setting {
	if setting, done := c.SetPasswordByToken(ctx, directory, userID, username, password); done {
		return setting
	}
	key, login, answer := c.tokenFor(ctx, directory)
	if key.token.IsZero() {
		setting := notSet(login, answer)
		if login == LoginRefused {
			setting.Result = SetDenied
		}
		return setting
	}
	setting := c.setByToken(ctx, directory, key.token, userID, password)
	setting.Login = login
	return setting
}

// setByToken sends the request once, and forgets the token if the domain does.
func (c *Client) setByToken(
	ctx context.Context, directory Directory, token secret.Value, userID string, password secret.Value,
) Setting {
	setting := c.set(ctx, directory.Endpoint, domainSetting(directory.Login, token, userID, password), userID)
	if setting.Answer.Outcome == Refused {
		c.tokens.drop(directory, token)
	}
	setting.Login = LoginUnproved
	return setting
}

// set sends a request without retries. Password history would reject a retry, making a successful change look like a failure.
func (c *Client) set(ctx context.Context, endpoint Endpoint, ask request, userID string) Setting {
	endpoint.RetryAttempts = 0
	setting := Setting{Result: SetUnknown}
	setting.Answer = c.do(ctx, endpoint, ask.judged(userID, &setting.Result))
	if setting.Answer.Delivery == NotSent {
		setting.Result = SetNotDone
	}
	return setting
}

// judged returns the request with response handlers that store the outcome in result.
func (r request) judged(userID string, result *SetResult) request {
	r.understand = understandSetting(userID)
	r.judge = func(came reply, outcome Outcome) Outcome {
		*result = came.setting(outcome)
		if *result == SetAccepted {
			return Rows
		}
		return outcome
	}
	return r
}

// understandSetting reads an answer in JSON. Rows is the user whose password was to be set: both directories answer with
// a resource that has his id (RFC 7644, 3.5; RFC 7643, 3.1).
func understandSetting(userID string) func(int, []byte) (Outcome, string) {
	return func(status int, body []byte) (Outcome, string) {
		id := objectFrom(body).text("id")
		switch {
		case status != http.StatusOK && status != http.StatusCreated:
			return UnexpectedContent, ""
		case sameUser(id, userID):
			return Rows, ""
		case id != "":
			return UnexpectedContent, anotherUser
		}
		return UnexpectedContent, ""
	}
}

// setting says what became of the password. outcome is what classify and understandSetting made of the answer.
//
// A 4xx status means that nothing changed, with two exceptions: a proxy may replace any response with its own 400 or 403 page, and
// 408 may mean a late response. An HTML 401 is reliable, because identity domains always answer 401 that way.
func (r reply) setting(outcome Outcome) SetResult {
	switch {
	case outcome == Rows, r.status == http.StatusNoContent && len(r.body) == 0 && r.whole:
		return SetAccepted
	case outcome == Refused || outcome == Forbidden:
		return SetDenied
	case r.status == http.StatusBadRequest && r.whole && !looksLikeHTML(r.header, r.body):
		return SetPolicy
	case r.status == http.StatusBadRequest || r.status == http.StatusForbidden || r.status == http.StatusRequestTimeout:
		return SetUnknown
	case r.status >= http.StatusBadRequest && r.status < http.StatusInternalServerError:
		return SetNotDone
	}
	return SetUnknown
}

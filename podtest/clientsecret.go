package podtest

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"net/url"

	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// tokenPath is the token endpoint of an identity domain.
const tokenPath = "/oauth2/v1/token" //nolint:gosec // G101: a path

// unknownScope is a scope that no application has.
const unknownScope = "urn:opc:resource:PodTestNoSuchScope"

// The reasons why a check of client credentials ends the run.
const (
	refusedClient = "the domain refused the client, so find the cause before you run the test again: " +
		"the ID or the secret is wrong, or the application is not active"
	refusedClientToken = "the pod refused the client's token, which may count towards a lock, so find the cause before you run the test " +
		"again: no active user is named like the client ID, or the pod does not accept client credentials"
)

// clientChecks returns the checks that send an application's right secret.
func clientChecks() []check {
	return []check{
		{
			name:     "client-token",
			question: "Does the pod accept a token from client credentials with Fusion's scope?",
			needs:    needsApplication,
			assumes:  "yes: 200 with a collection",
			ask:      askClientToken,
		},
		{
			name:     "client-scope",
			question: "What does the domain answer to a wrong scope?",
			needs:    needsApplication,
			assumes:  "400, invalid_scope",
			ask:      askWrongScope,
		},
	}
}

// refusedSecretChecks returns the check that sends a wrong secret. It needs permission, because it is unknown whether a domain counts that.
func refusedSecretChecks() []check {
	return []check{{
		name:     "refused-secret",
		question: "What does the domain answer to a wrong client secret?",
		needs:    needsWrongSecret,
		assumes:  "400 or 401, invalid_client",
		ask:      askWrongSecret,
	}}
}

// askClientToken gets a token for the application, and reads one row with it.
func askClientToken(ctx context.Context, s *session) finding {
	answer, token, err := s.requestWithRightSecret(ctx, s.scope)
	if err != nil {
		return notAsked(err)
	}
	if token.token.IsZero() {
		return inconclusive("no token: "+grantAnswer(answer), answer)
	}
	s.clientHasToken = true

	answer, err = s.send(ctx, question{
		base:   s.pod,
		path:   resourcesPath + ledgers + "?onlyData=true&limit=1",
		accept: acceptADF,
		by:     token,
	})
	if err != nil {
		return notAsked(err)
	}

	if answer.status == http.StatusUnauthorized {
		if s.endReason != "" { // the refusal is not Oracle's own
			return loginRefused(answer)
		}
		s.endReason = refusedClientToken
		return judge(false, "token refused: "+form(answer), answer)
	}
	if _, hasRows := answer.object()["items"].([]any); answer.status != http.StatusOK || !hasRows {
		return ledgersInconclusive("no collection", answer)
	}
	return judge(true, "token accepted: "+form(answer), answer)
}

func askWrongScope(ctx context.Context, s *session) finding {
	if !s.clientHasToken {
		return inconclusive("not asked: the client got no token", nil)
	}

	answer, _, err := s.requestWithRightSecret(ctx, unknownScope)
	if err != nil {
		return notAsked(err)
	}
	return judgeGrant(answer.status == http.StatusBadRequest && errorCode(answer) == "invalid_scope", answer)
}

// askWrongSecret sends one wrong secret. Only an issued token proves that the ID is this person's application. No secret or password
// is sent after it.
func askWrongSecret(ctx context.Context, s *session) finding {
	if !s.clientHasToken {
		return inconclusive("not asked: the client got no token", nil)
	}

	wrong := credential{username: s.application.username, secret: secret.New("podtest-" + rand.Text())}
	s.redactor.add(wrong)
	answer, _, err := s.requestClientToken(ctx, wrong, s.scope)
	if err != nil {
		return notAsked(err)
	}

	s.noLoginReason = "the one refused login is spent"
	usualStatus := answer.status == http.StatusBadRequest || answer.status == http.StatusUnauthorized
	return judgeGrant(usualStatus && errorCode(answer) == "invalid_client", answer)
}

// requestWithRightSecret is like requestClientToken with the application's own secret. A refusal of the client ends the run.
func (s *session) requestWithRightSecret(ctx context.Context, scope string) (*exchange, credential, error) {
	answer, token, err := s.requestClientToken(ctx, s.application, scope)
	if err == nil && refusesClient(answer) {
		s.endReason = refusedClient
	}
	return answer, token, err
}

// requestClientToken requests a token by client credentials. It returns the zero credential if the domain issues none. A request with
// the token counts as a login, because the pod may count a refusal against the user who is named like the client.
func (s *session) requestClientToken(ctx context.Context, client credential, scope string) (*exchange, credential, error) {
	client.isOAuthClient = true
	answer, err := s.send(ctx, question{
		base:   s.tokenDomain,
		path:   tokenPath,
		accept: acceptJSON,
		by:     client,
		form:   url.Values{"grant_type": {"client_credentials"}, "scope": {scope}},
	})
	if err != nil {
		return nil, credential{}, err
	}
	if refusesClient(answer) && answer.status != http.StatusUnauthorized { // send has counted a 401
		s.recordLoginAnswer(true)
	}

	value, _ := answer.object()["access_token"].(string)
	if answer.status != http.StatusOK || value == "" {
		return answer, credential{}, nil
	}

	token := credential{username: client.username, token: secret.New(value), tokenOnly: true}
	s.redactor.add(token)
	return answer, token, nil
}

// refusesClient reports whether a token endpoint has refused the client's login.
func refusesClient(answer *exchange) bool {
	return answer.status == http.StatusUnauthorized || errorCode(answer) == "invalid_client"
}

// errorCode returns the OAuth error in a response, or "" if it has none.
func errorCode(answer *exchange) string {
	code, _ := answer.object()["error"].(string)
	return code
}

// judgeGrant returns the finding for a token endpoint's response. A busy or failing domain says nothing about the assumption.
func judgeGrant(asAssumed bool, answer *exchange) finding {
	if answer.status == http.StatusTooManyRequests || answer.status >= http.StatusInternalServerError {
		return inconclusive(grantAnswer(answer), answer)
	}
	return judge(asAssumed, grantAnswer(answer), answer)
}

// grantAnswer describes a token endpoint's response by its status and, if it is a known one, its error code.
func grantAnswer(answer *exchange) string {
	switch code := errorCode(answer); {
	case code == "":
		return form(answer)
	case knownGrantError.MatchString(code):
		return fmt.Sprintf("%d, %s", answer.status, code)
	}
	return fmt.Sprintf("%d, another error code", answer.status)
}

package podtest

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/oracle"
)

// tokenChecks returns the checks that use a signer's token. They send no password, and a valid token is not refused.
func tokenChecks() []check {
	return []check{{
		name:     "token-modules",
		question: "Does a signer's token open the modules, as the password does?",
		needs:    needsToken,
		assumes:  "token accepted, no module in error",
		ask:      askTokenModules,
	}}
}

// refusedTokenChecks returns the checks that send the expired token, once.
func refusedTokenChecks() []check {
	return []check{
		{
			name:     "refused-token",
			question: "What does a 401 to a token that has ended look like?",
			needs:    needsEndedToken,
			assumes:  `Basic among the schemes and an empty body, as to a password`,
			ask:      askRefusedToken,
		},
		{
			name:     "token-counts",
			question: "Does the domain count a token that the pod refused?",
			needs:    needsEndedAndDomain,
			assumes:  "no: loginAttempts stays as it was",
			ask:      askTokenCounts,
		},
	}
}

// readToken returns a token's subject and expiry, without verifying the token.
func readToken(token string) (subject string, ends time.Time) {
	parts := strings.Split(token, ".")
	if len(parts) != 3 {
		return "", time.Time{}
	}

	text, err := base64.RawURLEncoding.DecodeString(parts[1])
	var claims struct {
		Subject string  `json:"sub"`
		Ends    float64 `json:"exp"`
	}
	if err != nil || json.Unmarshal(text, &claims) != nil {
		return "", time.Time{}
	}

	if claims.Ends > 0 {
		ends = time.Unix(int64(claims.Ends), 0)
	}
	return claims.Subject, ends
}

// askTokenModules probes the modules with the token, as the engine does. After a refusal no password is sent, because refused
// tokens may count as failed logins. A later check tests that with an unused user.
func askTokenModules(ctx context.Context, s *session) finding {
	if s.endReason != "" {
		return notAsked(ErrEnded)
	}

	findings := s.surveyed // already probed with this token if there is no password
	if !s.user.tokenOnly {
		findings = s.survey(ctx, s.signerToken)
	}

	if findings.Login != oracle.LoginAccepted && findings.Login != oracle.LoginRefused {
		return inconclusive("the token could not be tried: "+string(findings.Cause.Outcome), nil)
	}

	s.tokenAccepted = findings.Login == oracle.LoginAccepted
	asAssumed := s.tokenAccepted
	result := "token accepted"
	if !asAssumed {
		result = "token refused"
		s.noLoginReason = "a token of the user was refused, which may count as a refused login"
	}

	for _, f := range findings.Modules {
		result += fmt.Sprintf(", %s %s", f.Module, f.Result)
		asAssumed = asAssumed && f.Result != oracle.ModuleInError
	}
	return judge(asAssumed, result, nil)
}

// askRefusedToken saves the domain's count of failed logins for the token's user, and sends the token once.
func askRefusedToken(ctx context.Context, s *session) finding {
	if s.domain != "" {
		if observed, _, failure := s.observeUser(ctx, s.expiredToken.username); failure == nil {
			s.beforeTokenRefusal = observed
		}
	}

	answer, err := s.send(ctx, question{
		base:   s.pod,
		path:   resourcesPath + ledgers + "?onlyData=true&limit=1",
		accept: acceptADF,
		by:     s.expiredToken,
	})
	if err != nil {
		return notAsked(err)
	}

	s.tokenRefused = answer.status == http.StatusUnauthorized
	if !s.tokenRefused {
		return inconclusive("the token was not refused: "+form(answer), answer)
	}

	if s.user.tokenOnly { // a run without a password allows one refusal in total
		s.noLoginReason = "a token was refused, which may count as a refused login"
	}
	return judge(isUsualRefusal(answer), refusalForm(answer), answer)
}

func askTokenCounts(ctx context.Context, s *session) finding {
	switch {
	case !s.tokenRefused:
		return inconclusive("not asked: no token was refused", nil)
	case !s.beforeTokenRefusal.counted:
		return inconclusive("not asked: the domain shows no loginAttempts", nil)
	}

	observed, answer, failure := s.observeUser(ctx, s.expiredToken.username)
	if failure != nil {
		return *failure
	}

	said := fmt.Sprintf("loginAttempts was %v and is %v", s.beforeTokenRefusal.attempts, observed.attempts)
	return judge(observed.counted && observed.attempts == s.beforeTokenRefusal.attempts, said, answer)
}

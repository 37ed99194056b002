package podtest

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/http"

	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// refusalChecks returns the checks that can cause a failed login. If the first is refused despite the right password, the second
// does not run.
func refusalChecks() []check {
	return []check{
		{
			name:     "own-scim",
			question: "May a user without the privilege ask Fusion SCIM about itself?",
			needs:    needsRefusal,
			assumes:  "no: 403, and not 401",
			ask:      askOwnSCIM,
		},
		{
			name:     "refused-login",
			question: "What does a 401 to a wrong password look like?",
			needs:    needsRefusal,
			password: true,
			assumes:  `Basic among the schemes and an empty body, as without credentials`,
			ask:      askRefusedLogin,
		},
		{
			name:     "domain-counts",
			question: "Does the domain count a login that the pod refused?",
			needs:    needsBoth,
			password: true,
			assumes:  "yes: loginAttempts is one more",
			ask:      askCounts,
		},
	}
}

// askOwnSCIM needs permission for a refused login, because a pod may answer a missing privilege with 401.
func askOwnSCIM(ctx context.Context, s *session) finding {
	answer, err := s.scim(ctx, userFilter(s.user.username), s.user)
	if err != nil {
		return notAsked(err)
	}
	if s.user.tokenOnly && answer.status == http.StatusUnauthorized {
		return inconclusive("SCIM may take no tokens at all: "+form(answer), answer)
	}

	said := form(answer)
	if answer.status == http.StatusOK {
		said += ": it may, or it has the privilege"
	}
	return judge(answer.status == http.StatusForbidden, said, answer)
}

// askRefusedLogin sends the one login with a wrong password, to a resource that has just accepted the right one. No password is
// sent after it.
func askRefusedLogin(ctx context.Context, s *session) finding {
	answer, err := s.wrongLogin(ctx)
	if err != nil {
		return notAsked(err)
	}
	s.noLoginReason = "the one refused login is spent"
	return judge(isUsualRefusal(answer), refusalForm(answer), answer)
}

func (s *session) wrongLogin(ctx context.Context) (*exchange, error) {
	wrong := credential{username: s.user.username, secret: secret.New("podtest-" + rand.Text())}
	s.redactor.add(wrong)
	return s.send(ctx, question{
		base:   s.pod,
		path:   resourcesPath + ledgers + "?onlyData=true&limit=1",
		accept: acceptADF,
		by:     wrong,
	})
}

// askCounts compares the domain's count of failed logins with the count after the last accepted login.
func askCounts(ctx context.Context, s *session) finding {
	switch {
	case s.refused == 0:
		return inconclusive("not asked: no login was refused", nil)
	case !s.observation.counted:
		return inconclusive("not asked: the domain shows no loginAttempts", nil)
	}

	observed, answer, failure := s.observe(ctx)
	if failure != nil {
		return *failure
	}

	said := fmt.Sprintf("loginAttempts was %v and is %v", s.observation.attempts, observed.attempts)
	return judge(observed.counted && observed.attempts == s.observation.attempts+1, said, answer)
}

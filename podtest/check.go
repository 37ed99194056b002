package podtest

import (
	"context"
	"fmt"
	"slices"
)

// check answers one question of docs/contributors/oracle.md.
type check struct {
	name     string // its name in docs/contributors/oracle.md
	question string
	assumes  string // the assumption of docs/contributors/oracle.md, in a few words
	needs    need
	password bool // the check needs a password; a token is not enough
	ask      func(context.Context, *session) finding
}

// need is a setting that a check requires.
type need string

const (
	needsNothing need = ""
	needsFusion  need = "a Fusion directory (--directory-username)"
	needsDomain  need = "an identity domain (--directory-domain-url)"
	needsRefusal need = "permission for one failed login (--spend-one-refused-login)"
	needsBoth    need = "an identity domain, and permission for one failed login"
	needsToken   need = "a token of the user (--token-file)"
	// Giving an expired token permits one refusal of it.
	needsEndedToken     need = "an expired token of another user (--ended-token-file)"
	needsEndedAndDomain need = "an identity domain, and an expired token of another user"
	needsPasswords      need = "permission to set passwords (--set-passwords)"
	needsLock           need = "permission to lock the user (--lock-and-unlock)"
	needsLockAndToken   need = "permission to lock the user, and a token of the user"
	needsApplication    need = "an application with a client secret (--client-id)"
	needsWrongSecret    need = "--spend-one-refused-login with the client ID" //nolint:gosec // G101: no secret
)

func (s *session) has(n need) bool {
	switch n {
	case needsFusion:
		return s.admin.username != ""
	case needsDomain:
		return s.domain != ""
	case needsRefusal:
		return s.spendRefused
	case needsBoth:
		return s.domain != "" && s.spendRefused
	case needsToken:
		return !s.signerToken.token.IsZero()
	case needsEndedToken:
		return !s.expiredToken.token.IsZero()
	case needsEndedAndDomain:
		return !s.expiredToken.token.IsZero() && s.domain != ""
	case needsPasswords:
		return s.newPasswords != ""
	case needsLock:
		return s.mayLock
	case needsLockAndToken:
		return s.mayLock && !s.signerToken.token.IsZero()
	case needsApplication:
		return s.application.username != ""
	case needsWrongSecret:
		return s.spendWrongSecret
	case needsNothing:
	}

	return true
}

// verdict is how a response compares with docs/contributors/oracle.md.
type verdict string

const (
	agrees   verdict = "agrees"
	differs  verdict = "DIFFERS"
	untested verdict = "untested" // the check did not run, or the response was inconclusive
)

// finding is the result of a check.
type finding struct {
	verdict verdict
	said    string
	answer  *exchange // the deciding response, or nil
}

// judge returns a finding with the verdict agrees or differs.
func judge(asAssumed bool, said string, answer *exchange) finding {
	if asAssumed {
		return finding{agrees, said, answer}
	}
	return finding{differs, said, answer}
}

func inconclusive(said string, answer *exchange) finding { return finding{untested, said, answer} }

// loginRefused returns the finding for a 401 to the first login with a secret, which says nothing about an assumption.
func loginRefused(answer *exchange) finding {
	return inconclusive("the login was refused: "+form(answer), answer)
}

func notAsked(err error) finding {
	return finding{verdict: untested, said: "not asked: " + because(err)}
}

// topic is a group of checks, which run in their order.
type topic struct {
	title  string
	checks []check
}

// topics returns all checks. Those that send a wrong password or change the user come last, because the user's password is not sent
// after them.
func topics() []topic {
	return []topic{
		{"Without a login", anonymousChecks()},
		{"As the integration user", append(moduleChecks(), answerChecks()...)},
		{"Through a Fusion directory", fusionChecks()},
		{"Through an identity domain", domainChecks()},
		{"With a signer's token", tokenChecks()},
		{"With a client secret", clientChecks()},
		{"With one refused token", refusedTokenChecks()},
		{"With one refused login", refusalChecks()},
		{"With one wrong client secret", refusedSecretChecks()},
		{"With new passwords", specialChecks()},
		{"With a lock", lockChecks()},
		{"Seen along the way", passiveChecks()},
	}
}

// row is a check and its finding, without secrets.
type row struct {
	check
	verdict verdict
	said    string
	status  string
	headers []string
}

// run runs all checks, and prints each result at once. It prints one line for a topic whose setting is missing, and nothing after the
// run has ended.
func (s *session) run(ctx context.Context, t *table) []row {
	var rows []row
	for _, topic := range topics() {
		need := topic.checks[0].needs
		switch {
		case s.endReason != "":
		case s.has(need):
			t.heading(topic.title)
		default:
			t.heading(fmt.Sprintf("%s: untested, needs %s", topic.title, need))
		}

		for _, c := range topic.checks {
			shown := s.endReason == "" && s.has(need)
			r := s.row(c, s.find(ctx, c))
			if shown || r.verdict == differs {
				t.row(r)
			}
			rows = append(rows, r)
		}
	}

	return rows
}

func (s *session) find(ctx context.Context, c check) finding {
	switch {
	case c.password && s.user.tokenOnly:
		return inconclusive("not asked: needs a password of the user (--password-file)", nil)
	case !s.has(c.needs):
		return inconclusive("not asked: needs "+string(c.needs), nil)
	}
	return c.ask(ctx, s)
}

// row removes secrets from a finding. Every finding passes through it on its way to a table.
func (s *session) row(c check, f finding) row {
	r := row{check: c, verdict: f.verdict, said: s.redactor.scrubbed(f.said)}
	if f.answer != nil {
		r.status = fmt.Sprint(f.answer.status)
		for _, header := range headersOf(f.answer) {
			r.headers = append(r.headers, s.redactor.scrubbed(header))
		}
	}
	return r
}

// withVerdict returns the rows that have the given verdict.
func withVerdict(rows []row, v verdict) []row {
	return slices.DeleteFunc(slices.Clone(rows), func(r row) bool { return r.verdict != v })
}

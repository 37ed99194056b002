package main

import (
	"context"
	"fmt"
	"strings"
	"time"
)

// check answers one question of docs/oracle.md.
type check struct {
	name     string // its name in docs/oracle.md
	question string
	assumes  string // the assumption, as docs/oracle.md states it
	needs    need
	password bool // the check needs a password; a token is not enough
	ask      func(context.Context, *session) finding
}

// need is a setting that a check requires.
type need string

const (
	needsNothing need = ""
	needsFusion  need = "a Fusion directory (DIRECTORY_USERNAME), which takes a password"
	needsDomain  need = "an identity domain (DIRECTORY_DOMAIN_URL)"
	needsRefusal need = "leave to spend a refused login (SPEND_ONE_REFUSED_LOGIN)"
	needsBoth    need = "an identity domain, and leave to spend a refused login"
	needsToken   need = "a token of the user (TOKEN_FILE)"
	// Giving an expired token permits one refusal of it.
	needsEndedToken     need = "a token that has ended, of a user nobody needs (ENDED_TOKEN_FILE)"
	needsEndedAndDomain need = "such a token, and an identity domain"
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
		return !s.signed.token.IsZero()
	case needsEndedToken:
		return !s.ended.token.IsZero()
	case needsEndedAndDomain:
		return !s.ended.token.IsZero() && s.domain != ""
	case needsNothing:
	}
	return true
}

// verdict is how a response compares with docs/oracle.md.
type verdict string

const (
	agrees  verdict = "agrees"
	differs verdict = "DIFFERS"
	open    verdict = "open" // the check did not run, or the response was inconclusive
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

func unsettled(said string, answer *exchange) finding { return finding{open, said, answer} }

func notAsked(err error) finding { return finding{verdict: open, said: "not asked: " + because(err)} }

// topic is a group of checks, which run in their order.
type topic struct {
	title  string
	checks []check
}

// topics returns all checks. The login with a wrong password is the last, because no password is sent after it.
func topics() []topic {
	return []topic{
		{"Without a login", anonymousChecks()},
		{"As the integration user", append(moduleChecks(), answerChecks()...)},
		{"Through a Fusion directory", fusionChecks()},
		{"Through an identity domain", domainChecks()},
		{"With a signer's token", tokenChecks()},
		{"With one refused token", refusedTokenChecks()},
		{"With one refused login", refusalChecks()},
		{"Seen along the way", passiveChecks()},
	}
}

// row is a check and its finding, without secrets.
type row struct {
	check
	at      time.Time
	verdict verdict
	said    string
	status  string
	headers []string
}

// run runs all checks, and prints each result at once.
func (s *session) run(ctx context.Context, t *table) []row {
	var rows []row
	for _, topic := range topics() {
		t.heading(topic.title)
		for _, c := range topic.checks {
			r := s.row(c, s.find(ctx, c))
			t.row(r)
			rows = append(rows, r)
		}
	}
	return rows
}

func (s *session) find(ctx context.Context, c check) finding {
	switch {
	case c.password && s.user.alone:
		return unsettled("not asked: needs a password of the user (PASSWORD_FILE)", nil)
	case !s.has(c.needs):
		return unsettled("not asked: needs "+string(c.needs), nil)
	}
	return c.ask(ctx, s)
}

// row removes secrets from a finding. Every finding passes through it on its way to a table.
func (s *session) row(c check, f finding) row {
	r := row{check: c, at: s.now(), verdict: f.verdict, said: s.redactor.scrubbed(f.said)}
	if f.answer != nil {
		r.at, r.status = f.answer.at, fmt.Sprint(f.answer.status)
		for _, header := range s.redactor.headersOf(f.answer) {
			r.headers = append(r.headers, s.redactor.scrubbed(header))
		}
	}
	return r
}

// summary returns the counts of verdicts and of refused logins.
func summary(rows []row, s *session) string {
	count := map[verdict]int{}
	for _, r := range rows {
		count[r.verdict]++
	}
	parts := []string{
		fmt.Sprintf("%d agree", count[agrees]), fmt.Sprintf("%d differ", count[differs]), fmt.Sprintf("%d open", count[open]),
		fmt.Sprintf("refused logins: %d", s.refused),
	}
	return strings.Join(parts, ", ") + "."
}

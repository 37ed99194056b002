package main

import (
	"context"
	"fmt"
	"net/http"
	"regexp"
	"strings"
)

const (
	// resourcesPath is the context root of the REST resources of Financials.
	resourcesPath = "/fscmRestApi/resources/"
	// apiVersion is the API version in Oracle's documentation.
	apiVersion = "11.13.18.05/"
	// unknown is a resource that no pod has.
	unknown = apiVersion + "podTestNoSuchResource"
	ledgers = apiVersion + "ledgersLOV"
)

// anonymousChecks returns the checks without a login. They run first, to show whether it is safe to send a password or token.
func anonymousChecks() []check {
	return []check{
		{
			name: "answering", question: "Does the REST API answer, and no sign-on or maintenance page?",
			assumes: "401 without credentials, or JSON", ask: askAnswering,
		},
		{
			name: "catalogue-open", question: "Is the catalogue of versions open to anybody?",
			assumes: "200 or 401, so it proves no password", ask: askCatalogueOpen,
		},
		{
			name: "challenge", question: "What does a 401 look like, here without credentials?",
			assumes: `Basic among the schemes and an empty body`, ask: askChallenge,
		},
		{
			name: "unknown-anonymous", question: "Which comes first for an unknown resource, 401 or 404?",
			assumes: "401 comes before 404", ask: askUnknownAnonymous,
		},
	}
}

// askAnswering ends the run unless Oracle's REST API answers, so that no other server gets a password.
func askAnswering(ctx context.Context, s *session) finding {
	answer, err := s.anonymous(ctx, "")
	if err != nil {
		return notAsked(err)
	}
	s.opening = answer
	isREST := answer.status == http.StatusUnauthorized || answer.status == http.StatusOK && answer.isJSON()
	if !isREST && s.over == "" {
		s.over = "Oracle's REST API did not answer, so no password or token was sent (maintenance, a sign-on page, or this address is barred)"
	}
	return judge(isREST, form(answer), answer)
}

// askCatalogueOpen reuses the response of the first check.
func askCatalogueOpen(_ context.Context, s *session) finding {
	if s.opening == nil || s.over != "" {
		return notAsked(errEnded)
	}
	return judge(s.opening.status == http.StatusOK || s.opening.status == http.StatusUnauthorized, form(s.opening), s.opening)
}

func askChallenge(ctx context.Context, s *session) finding {
	answer, err := s.anonymous(ctx, ledgers+"?limit=1")
	if err != nil {
		return notAsked(err)
	}
	return judge(isUsualRefusal(answer), refusalForm(s, answer), answer)
}

func askUnknownAnonymous(ctx context.Context, s *session) finding {
	answer, err := s.anonymous(ctx, unknown)
	if err != nil {
		return notAsked(err)
	}
	return judge(answer.status == http.StatusUnauthorized, form(answer), answer)
}

// isUsualRefusal reports whether a 401 has the form that has been reported for real pods.
func isUsualRefusal(answer *exchange) bool {
	return answer.status == http.StatusUnauthorized && strings.Contains(challengeOf(answer), "Basic") && len(answer.body) == 0
}

// challengeOf returns all challenges of an answer, which may come in several header lines.
func challengeOf(answer *exchange) string {
	return strings.Join(answer.header.Values("WWW-Authenticate"), ", ")
}

func refusalForm(s *session, answer *exchange) string {
	challenge := challengeOf(answer)
	if challenge == "" {
		challenge = "no challenge"
	}
	return fmt.Sprintf("%s, %s", form(answer), s.redactor.foreign(challenge))
}

var plainMedia = regexp.MustCompile(`^[a-z0-9.+-]+/[a-z0-9.+-]+$`)

// form describes a response by its status, media type and length, without quoting its body.
func form(answer *exchange) string {
	switch media := strings.TrimPrefix(answer.media(), "application/vnd.oracle."); {
	case len(answer.body) == 0:
		return fmt.Sprintf("%d, empty body", answer.status)
	case !plainMedia.MatchString(answer.media()):
		return fmt.Sprintf("%d, %d bytes of no media type", answer.status, len(answer.body))
	default:
		return fmt.Sprintf("%d, %d bytes of %s", answer.status, len(answer.body), media)
	}
}

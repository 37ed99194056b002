package podtest

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/oracle"
)

const (
	// resourcesPath is the context root of the REST resources of Financials.
	resourcesPath = "/fscmRestApi/resources/"
	// apiVersion is the API version in Oracle's documentation.
	apiVersion = "11.13.18.05/"
	// unknown is a resource that no pod has.
	unknown = apiVersion + "podTestNoSuchResource"
	ledgers = apiVersion + "ledgersLOV"
	// integrations belongs to no module. It is the only resource that the users of some connectors may read.
	integrations = apiVersion + "erpintegrations"
)

// anonymousChecks returns the checks without a login. They run first, to show whether it is safe to send a password or token.
func anonymousChecks() []check {
	return []check{
		{
			name:     "answering",
			question: "Does the REST API answer, and no sign-on or maintenance page?",
			assumes:  "401 without credentials, or JSON",
			ask:      askAnswering,
		},
		{
			name:     "catalogue-open",
			question: "Is the catalogue of versions open to anybody?",
			assumes:  "200 or 401, so it proves no password",
			ask:      askCatalogueOpen,
		},
		{
			name:     "challenge",
			question: "What does a 401 look like, here without credentials?",
			assumes:  `Basic among the schemes and an empty body`,
			ask:      askChallenge,
		},
		{
			name:     "unknown-anonymous",
			question: "Which comes first for an unknown resource, 401 or 404?",
			assumes:  "401 comes before 404",
			ask:      askUnknownAnonymous,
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
	isREST := answer.status == http.StatusUnauthorized || (answer.status == http.StatusOK && answer.isJSON())
	if !isREST && s.endReason == "" {
		s.endReason = "Oracle's REST API did not answer, so no password or token was sent (maintenance, a sign-on page, or this address is barred)"
	}
	return judge(isREST, form(answer), answer)
}

// askCatalogueOpen reuses the response of the first check.
func askCatalogueOpen(_ context.Context, s *session) finding {
	if s.opening == nil || s.endReason != "" {
		return notAsked(ErrEnded)
	}
	return judge(s.opening.status == http.StatusOK || s.opening.status == http.StatusUnauthorized, form(s.opening), s.opening)
}

func askChallenge(ctx context.Context, s *session) finding {
	answer, err := s.anonymous(ctx, ledgers+"?limit=1")
	if err != nil {
		return notAsked(err)
	}
	return judge(isUsualRefusal(answer), refusalForm(answer), answer)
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
	return answer.status == http.StatusUnauthorized && slices.Contains(oracle.ChallengeSchemes(answer.header), "Basic") && len(answer.body) == 0
}

func refusalForm(answer *exchange) string {
	return form(answer) + ", " + cmp.Or(listed(oracle.ChallengeSchemes(answer.header), knownScheme), "no challenge")
}

// form describes a response by its status, media type and length, without quoting its body.
func form(answer *exchange) string {
	if len(answer.body) == 0 {
		return fmt.Sprintf("%d, empty body", answer.status)
	}
	return fmt.Sprintf("%d, %d bytes of %s", answer.status, len(answer.body), strings.TrimPrefix(shownMedia(answer), "application/vnd.oracle."))
}

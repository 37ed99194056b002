package podtest

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/internal/evidence"
)

// answerChecks returns the checks of the response formats that the engine reads, or that could mislead it.
func answerChecks() []check {
	return []check{
		{
			name:     "bare-finder",
			question: "What does ledgerBalances answer without a finder?",
			assumes:  "400",
			ask:      askBareFinder,
		},
		{
			name:     "unknown-resource",
			question: "What does an unknown resource answer after a login?",
			assumes:  "404 in text/plain",
			ask:      askUnknownResource,
		},
		{
			name:     "describe",
			question: "Does describe give metadata and no rows?",
			assumes:  "200 without items",
			ask:      ofSample(askDescribe),
		},
		{
			name:     "describe-forbidden",
			question: "Does describe need the privilege of its resource?",
			assumes:  "403, or 200 where it needs no login",
			ask:      askDescribeForbidden,
		},
		{
			name:     "forbidden-body",
			question: "What is the body of a 403?",
			assumes:  "Fusion's own JSON error",
			ask:      askForbiddenBody,
		},
		{
			name:     "error-asked",
			question: "What is the body of an error, if the client accepts ADF's form?",
			assumes:  "o:errorDetails, and status: string",
			ask:      ofSample(askErrorAsked),
		},
		{
			name:     "error-unasked",
			question: "What is the body of an error, if the client accepts only plain JSON?",
			assumes:  "another form",
			ask:      ofSample(askErrorUnasked),
		},
		{
			name:     "envelope",
			question: "Which members does a collection have?",
			assumes:  "items, count, hasMore, limit, offset, links; no totalResults",
			ask:      ofSample(askEnvelope),
		},
		{
			name:     "total-results",
			question: "Does totalResults come when it is asked for?",
			assumes:  "number",
			ask:      ofSample(askTotalResults),
		},
		{
			name:     "page-limit",
			question: "What is the largest page?",
			assumes:  "500 rows",
			ask:      askPageLimit,
		},
	}
}

// ofSample returns a check function whose finding names the sample, unless that is the usual one.
func ofSample(ask func(context.Context, *session) finding) func(context.Context, *session) finding {
	return func(ctx context.Context, s *session) finding {
		f := ask(ctx, s)
		if f.answer != nil && s.sample != ledgers {
			f.said = nameOf(s.sample) + ": " + f.said
		}
		return f
	}
}

// needsGL is the finding of a check that reads a resource of General Ledger, if the user may not.
const needsGL = "needs a user who may read General Ledger"

// ledgersInconclusive returns the finding for a response of General Ledger that does not answer the check's question.
func ledgersInconclusive(reason string, answer *exchange) finding {
	if answer.status == http.StatusForbidden {
		return inconclusive(needsGL, answer)
	}
	return inconclusive(reason+": "+form(answer), answer)
}

func askBareFinder(_ context.Context, s *session) finding {
	switch {
	case s.bare == nil:
		return inconclusive("not asked: module-gl ended before this resource", nil)
	case s.bare.status == http.StatusForbidden || s.bare.status == http.StatusNotFound:
		return ledgersInconclusive("ledgerBalances does not exist", s.bare)
	}
	return judge(s.bare.status == http.StatusBadRequest, form(s.bare), s.bare)
}

func askUnknownResource(ctx context.Context, s *session) finding {
	answer, err := s.get(ctx, unknown, acceptADF)
	if err != nil {
		return notAsked(err)
	}
	return judge(answer.status == http.StatusNotFound && answer.media() == "text/plain", form(answer), answer)
}

func askDescribe(ctx context.Context, s *session) finding {
	answer, err := s.get(ctx, s.sample+"/describe", acceptADF)
	if err != nil {
		return notAsked(err)
	}
	if answer.status == http.StatusForbidden {
		return inconclusive(needsGL, answer)
	}
	_, hasRows := answer.object()["items"]
	return judge(answer.status == http.StatusOK && answer.isJSON() && !hasRows, form(answer), answer)
}

func askDescribeForbidden(ctx context.Context, s *session) finding {
	if s.forbidden == nil {
		return inconclusive("not asked: this user may use every resource", nil)
	}
	path, _, _ := strings.Cut(strings.TrimPrefix(s.forbidden.question.path, resourcesPath), "?")
	answer, err := s.get(ctx, path+"/describe", acceptADF)
	if err != nil {
		return notAsked(err)
	}
	public := answer.status == http.StatusOK && s.opening.status == http.StatusOK
	return judge(answer.status == http.StatusForbidden || public, nameOf(path)+"/describe: "+form(answer), answer)
}

func askForbiddenBody(_ context.Context, s *session) finding {
	if s.forbidden == nil {
		return inconclusive("not asked: this user may use every resource", nil)
	}
	if !evidence.IsFusionError(s.forbidden.header.Get("Content-Type"), s.forbidden.body) {
		return judge(false, form(s.forbidden)+", which proves no login", s.forbidden)
	}
	return judge(true, form(s.forbidden), s.forbidden)
}

// wrongField is a query that every pod must refuse.
const wrongField = "?onlyData=true&limit=1&fields=PodTestNoSuchField"

func askErrorAsked(ctx context.Context, s *session) finding {
	answer, err := s.get(ctx, s.sample+wrongField, acceptADF)
	if err != nil {
		return notAsked(err)
	}
	if answer.status != http.StatusBadRequest {
		return ledgersInconclusive("a wrong field is no error here", answer)
	}
	status := kindOf(answer.object()["status"])
	return judge(hasDetails(answer) && status == "string", form(answer)+", status: "+status, answer)
}

func askErrorUnasked(ctx context.Context, s *session) finding {
	answer, err := s.get(ctx, s.sample+wrongField, acceptJSON)
	if err != nil {
		return notAsked(err)
	}
	if answer.status != http.StatusBadRequest {
		return ledgersInconclusive("a wrong field is no error here", answer)
	}
	return judge(!hasDetails(answer), form(answer), answer)
}

// hasDetails reports whether a response is ADF's structured error.
func hasDetails(answer *exchange) bool {
	_, has := answer.object()["o:errorDetails"]
	return has
}

// kindOf names the type of a JSON value.
func kindOf(value any) string {
	switch value.(type) {
	case nil:
		return "absent"
	case string:
		return "string"
	case float64:
		return "number"
	}
	return "another type"
}

func askEnvelope(ctx context.Context, s *session) finding {
	answer, err := s.get(ctx, s.sample+"?limit=1", acceptADF)
	if err != nil {
		return notAsked(err)
	}
	if answer.status != http.StatusOK {
		return ledgersInconclusive("no collection", answer)
	}

	object := answer.object()
	members := slices.Sorted(maps.Keys(object))
	asAssumed := !slices.Contains(members, "totalResults")
	for _, name := range []string{"items", "count", "hasMore", "limit", "offset", "links"} {
		asAssumed = asAssumed && slices.Contains(members, name)
	}
	return judge(asAssumed, listed(members, knownMember), answer)
}

func askTotalResults(ctx context.Context, s *session) finding {
	answer, err := s.get(ctx, s.sample+"?onlyData=true&limit=1&totalResults=true", acceptADF)
	if err != nil {
		return notAsked(err)
	}
	if answer.status != http.StatusOK {
		return ledgersInconclusive("no collection", answer)
	}
	total := kindOf(answer.object()["totalResults"])
	return judge(total == "number", total, answer)
}

// askPageLimit requests one column of more rows than any published limit allows.
func askPageLimit(ctx context.Context, s *session) finding {
	answer, err := s.get(ctx, ledgers+"?onlyData=true&fields=LedgerId&limit=1000", acceptADF)
	if err != nil {
		return notAsked(err)
	}
	limit, has := answer.object()["limit"].(float64)
	if answer.status != http.StatusOK || !has {
		return ledgersInconclusive("it names no limit", answer)
	}
	return judge(limit == 500, fmt.Sprintf("%v rows", limit), answer)
}

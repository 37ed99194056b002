package podtest

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/oracle"
)

// absentNames returns resources that connector guides name, but Oracle's Financials REST guide does not.
func absentNames() []string { return []string{"chartOfAccounts", "customers"} }

// moduleChecks returns the checks of the catalogue, and of every candidate resource of every module.
func moduleChecks() []check {
	checks := []check{
		{
			name:     "catalogue",
			question: "Does the catalogue name the version that is asked for?",
			assumes:  "200, with 11.13.18.05 in it",
			ask:      askCatalogue,
		},
		{
			name:     "latest",
			question: "Is latest served in place of a version?",
			assumes:  "the same as for 11.13.18.05",
			ask:      askLatest,
		},
	}

	for _, module := range oracle.Modules() {
		checks = append(checks, check{
			name:     "module-" + strings.ToLower(string(module)),
			question: "Which resources of " + module.Title() + " exist?",
			assumes:  presence(candidatesOf(module)),
			ask:      func(ctx context.Context, s *session) finding { return askModule(ctx, s, module) },
		})
	}

	return append(checks, check{
		name:     "erpintegrations",
		question: "Can erpintegrations be the probe of a user without a module?",
		assumes:  "yes: 200 with a collection",
		ask:      askIntegrations,
	}, check{
		name:     "survey",
		question: "What does the engine's own check say?",
		assumes:  "login accepted, no module in error",
		ask:      askSurvey,
	})
}

// presence returns the assumption of docs/contributors/oracle.md about which candidates exist.
func presence(candidates []string) string {
	var there, absent []string
	for _, candidate := range candidates {
		if isAbsentName(candidate) {
			absent = append(absent, nameOf(candidate))
		} else {
			there = append(there, nameOf(candidate))
		}
	}

	sentence := "there: " + strings.Join(there, ", ")
	if len(absent) > 0 {
		sentence += "; not there: " + strings.Join(absent, ", ")
	}
	return sentence
}

// nameOf returns a candidate without its version and query.
func nameOf(candidate string) string {
	name, _, _ := strings.Cut(strings.TrimPrefix(candidate, apiVersion), "?")
	return name
}

func isAbsentName(candidate string) bool {
	return slices.Contains(absentNames(), nameOf(candidate))
}

// candidatesOf returns the engine's probes for a module, without those that repeat a resource below latest/, which has its own check.
func candidatesOf(module oracle.Module) []string {
	return slices.DeleteFunc(oracle.ProbesFor(module, "").Candidates, func(probe string) bool { return !strings.HasPrefix(probe, apiVersion) })
}

func askCatalogue(ctx context.Context, s *session) finding {
	answer, err := s.get(ctx, "", acceptADF)
	if err != nil {
		return notAsked(err)
	}
	if answer.status == http.StatusUnauthorized {
		return loginRefused(answer)
	}

	var versions []string
	items, _ := answer.object()["items"].([]any)
	for _, item := range items {
		entry, _ := item.(map[string]any)
		versions = append(versions, fmt.Sprint(entry["version"]))
	}

	said := form(answer)
	if len(versions) > 0 {
		said += ": " + listed(versions, knownVersion)
	}
	return judge(slices.Contains(versions, strings.TrimSuffix(apiVersion, "/")), said, answer)
}

func askLatest(ctx context.Context, s *session) finding {
	const resource = "ledgersLOV?onlyData=true&limit=1"
	documented, err := s.get(ctx, apiVersion+resource, acceptADF)
	if err != nil {
		return notAsked(err)
	}
	if documented.status == http.StatusUnauthorized { // a public catalogue lets a wrong password get this far
		return loginRefused(documented)
	}

	answer, err := s.get(ctx, "latest/"+resource, acceptADF)
	if err != nil {
		return notAsked(err)
	}
	return judge(answer.status == documented.status, fmt.Sprintf("latest %d, 11.13.18.05 %d", answer.status, documented.status), answer)
}

// askModule requests every candidate, whereas the engine stops at the first that exists. Only a 404 counts as absent, because 403
// and 400 come from a resource that exists.
func askModule(ctx context.Context, s *session, module oracle.Module) finding {
	var first *exchange
	var said []string
	asAssumed := true
	for _, candidate := range candidatesOf(module) {
		answer, err := s.get(ctx, candidate, acceptADF)
		if err != nil {
			return notAsked(err)
		}

		if first == nil {
			first = answer
		}

		s.remember(candidate, answer)
		asAssumed = asAssumed && (answer.status == http.StatusNotFound) == isAbsentName(candidate)
		said = append(said, fmt.Sprintf("%s %d", nameOf(candidate), answer.status))
		if s.endReason != "" {
			return inconclusive(strings.Join(said, ", "), answer)
		}
	}

	return judge(asAssumed, strings.Join(said, ", "), first)
}

// askIntegrations also makes erpintegrations the sample of later checks, if the user may read it and may not read ledgersLOV.
func askIntegrations(ctx context.Context, s *session) finding {
	answer, err := s.get(ctx, integrations+"?limit=1", acceptADF)
	switch {
	case err != nil:
		return notAsked(err)
	case answer.status == http.StatusUnauthorized:
		return loginRefused(answer)
	case answer.status == http.StatusForbidden:
		return inconclusive("needs a user who may read erpintegrations", answer)
	}

	var collection struct {
		Items []json.RawMessage `json:"items"`
	}
	err = json.Unmarshal(answer.body, &collection)
	if err != nil || answer.status != http.StatusOK || !answer.isJSON() || collection.Items == nil {
		return judge(false, "no collection: "+form(answer), answer)
	}

	if s.forbidden != nil && strings.HasPrefix(s.forbidden.question.path, resourcesPath+ledgers) {
		s.sample = integrations
	}
	return judge(true, fmt.Sprintf("yes: a collection, rows: %d", len(collection.Items)), answer)
}

// remember saves the responses that later checks reuse.
func (s *session) remember(candidate string, answer *exchange) {
	if nameOf(candidate) == "ledgerBalances" {
		s.bare = answer
	}
	if answer.status == http.StatusForbidden && s.forbidden == nil {
		s.forbidden = answer
	}
}

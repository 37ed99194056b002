package estate_test

import (
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

func TestPodsAdviceSaysOnlyIfExplanationsDiffer(t *testing.T) {
	t.Parallel()
	first := estate.Symptom{IntegrationName: "gl", Username: "API_GL", OracleMessage: "Login failed for api_gl, request 0a1b-77 at 10:15:02."}
	adviceWith := func(second estate.Symptom) string {
		advice, _ := estate.CausesByIntegration{}.PodAdvice(account.ReasonLoginRefused, []estate.Symptom{first, second})
		return advice.Message
	}
	alone := adviceWith(first)

	for _, test := range []struct {
		user, words string
		differs     bool
	}{
		{user: "API_AP", words: "Login failed for API_AP, request 9c2d-ef at 10:47:40."},
		{user: "log", words: "Login failed for log, request 1 at 11:00:00."},
		{user: "API_AP"},
		{user: "API_AP", words: "Account API_AP is locked, request 9c2d-ef at 10:47:40.", differs: true},
	} {
		got := adviceWith(estate.Symptom{IntegrationName: "ap", Username: test.user, OracleMessage: test.words})

		if differs := got != alone; differs != test.differs {
			t.Errorf("with %q the advice is %q, want a difference named: %t", test.words, got, test.differs)
		}
	}
}

func TestThreeUnansweredUsersGetThePodsRelease(t *testing.T) {
	t.Parallel()
	var all []estate.Status
	for _, name := range []string{"ap", "ar", "gl"} {
		all = append(all, estate.Status{
			Mount: "m", Name: name, ServerURL: "https://pod.example", RepairCommand: "its own",
			State: account.StateUnreachable, Severity: account.SeverityCritical, Reason: account.ReasonLoginUnanswered,
		})

		advice, _ := estate.GroupProblemsByCause(all)[0].Advice(estate.CausesIn(all))
		if got := strings.Contains(advice.RepairCommand, "m/release"); got != (len(all) == estate.MinProblemsPerCause) {
			t.Errorf("%d users: got the action %q", len(all), advice.RepairCommand)
		}
	}
}

func TestAdviceAfterARefreshLeadsToRecover(t *testing.T) {
	t.Parallel()
	first := estate.Symptom{Mount: "erp-test", ServerURL: "https://pod.example:8443", IntegrationName: "gl"}
	released, late := first, first
	released.RefusedAfterRelease = true
	late.PasswordLoginsMaybeEnded = true

	advice, _ := estate.CausesByIntegration{}.PodAdvice(account.ReasonSetElsewhere, []estate.Symptom{first, first})
	if want := "oracle-financials-agent recover --mount erp-test --pod pod.example:8443 --before now --dry-run"; advice.RepairCommand != want {
		t.Errorf("got the command %q, want %q", advice.RepairCommand, want)
	}

	// Without an identity domain, a refresh looks like an outage.
	for name, s := range map[string]estate.Symptom{"at first": first, "after a release": released, "near the deadline": late} {
		advice, _ := estate.CausesByIntegration{}.PodAdvice(account.ReasonLoginRefused, []estate.Symptom{s, s})
		if !strings.Contains(advice.Message, "recover") || !strings.Contains(advice.Message, "--dry-run") {
			t.Errorf("%s: got %q, want recover with --dry-run", name, advice.Message)
		}
	}
}

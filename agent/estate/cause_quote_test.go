package estate_test

import (
	"testing"

	"vault-plugin-secrets-oracle-financials/agent/estate"
)

func TestPodsAdviceSaysOnlyIfExplanationsDiffer(t *testing.T) {
	t.Parallel()
	said := func(e estate.Explanation) estate.Explanation { return e }
	first := estate.Explanation{Name: "gl", Username: "API_GL", Words: "Login failed for api_gl, request 0a1b-77 at 10:15:02."}
	alone := estate.WithQuote("Advice.", []estate.Explanation{first}, said)

	for _, test := range []struct {
		user, words string
		differs     bool
	}{
		{user: "API_AP", words: "Login failed for API_AP, request 9c2d-ef at 10:47:40."},
		{user: "log", words: "Login failed for log, request 1 at 11:00:00."},
		{user: "API_AP"},
		{user: "API_AP", words: "Account API_AP is locked, request 9c2d-ef at 10:47:40.", differs: true},
	} {
		second := estate.Explanation{Name: "ap", Username: test.user, Words: test.words}

		got := estate.WithQuote("Advice.", []estate.Explanation{first, second}, said)

		if differs := got != alone; differs != test.differs {
			t.Errorf("with %q the advice is %q, want a difference named: %t", test.words, got, test.differs)
		}
	}
}

package estate_test

import (
	"fmt"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

func TestPodAdviceCoversOnlyRefusalsLessThanAnHourApart(t *testing.T) {
	t.Parallel()
	start := time.Date(2026, 11, 23, 8, 0, 0, 0, time.UTC)
	var all []estate.Status
	for i, minutes := range []time.Duration{0, 90, 100, 150} {
		all = append(all, estate.Status{
			Mount:      "m",
			Name:       fmt.Sprint("app-", i),
			ServerURL:  "https://test.example",
			State:      account.StateRejected,
			Reason:     account.ReasonLoginRefused,
			Severity:   account.SeverityCritical,
			StateSince: new(start.Add(minutes * time.Minute)),
		})
	}

	for i, s := range all {
		if _, got := estate.CausesIn(all).PodAdvice(s.Reason, []estate.Symptom{s.Symptom()}); got != (i > 0) {
			t.Errorf("%s gets the pod's advice: %t, want %t", s.Name, got, i > 0)
		}
	}
}

func TestRejectionsHoursApartHaveOneCauseIfNobodyHasLoggedInBetween(t *testing.T) {
	t.Parallel()
	start := time.Date(2026, 11, 23, 8, 0, 0, 0, time.UTC)
	before := new(start.Add(-time.Minute))
	for name, test := range map[string]struct {
		reason          account.Reason
		password, token *time.Time // the last accepted logins
		want            bool
	}{
		"daily checks":                {reason: account.ReasonLoginRefused, password: before, want: true},
		"never verified":              {reason: account.ReasonLoginRefused},
		"logins after the first":      {reason: account.ReasonLoginRefused, password: new(start.Add(time.Minute))},
		"modules":                     {reason: account.ReasonModuleForbidden, password: before},
		"tokens, but not passwords":   {reason: account.ReasonTokenRefused, password: new(start.Add(account.Day)), token: before, want: true},
		"tokens that were never sent": {reason: account.ReasonTokenRefused, password: before},
	} {
		var all []estate.Status
		for i := range estate.MinProblemsPerCause {
			s := estate.Status{Mount: "m", Name: fmt.Sprint("app-", i), ServerURL: "https://test.example", Reason: test.reason}
			s.State, s.Severity = test.reason.ShownAs()
			s.StateSince = new(start.Add(time.Duration(i) * 5 * time.Hour))
			s.LastSuccess = test.password
			s.Token = &estate.TokenAccessStatus{Reason: account.ReasonTokenRefused, LastSuccess: test.token}
			all = append(all, s)
		}

		if got := estate.GroupProblemsByCause(all)[0].IsReportedAsOne(); got != test.want {
			t.Errorf("%s: they have one cause: %t, want %t", name, got, test.want)
		}
	}
}

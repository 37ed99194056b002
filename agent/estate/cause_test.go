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
			Mount:     "m",
			Name:      fmt.Sprint("app-", i),
			ServerURL: "https://test.example",
			State:     account.StateRejected,
			Reason:    account.ReasonRefused,
			Severity:  account.SeverityCritical,
			Since:     new(start.Add(minutes * time.Minute)),
		})
	}

	for i, s := range all {
		if _, got := estate.CausesIn(all).PodAdvice(s.Reason, []estate.Symptom{s.Symptom()}); got != (i > 0) {
			t.Errorf("%s gets the pod's advice: %t, want %t", s.Name, got, i > 0)
		}
	}
}

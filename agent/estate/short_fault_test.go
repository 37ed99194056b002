package estate_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

func TestTransientFaultIntegrations(t *testing.T) {
	t.Parallel()
	now := time.Date(2027, 2, 26, 23, 58, 0, 0, time.UTC)
	ago := func(minutes int) *time.Time { return new(now.Add(-time.Duration(minutes) * time.Minute)) }
	failed := func(module string, first, last int) estate.Status {
		return estate.Status{
			Reason:      account.ReasonModuleError,
			StateSince:  ago(first),
			LastSuccess: ago(last),
			Modules:     map[string]estate.ModuleFinding{module: {Result: "error"}},
		}
	}
	passed := func(minutes int) estate.Status {
		return estate.Status{LastSuccess: ago(minutes), Modules: map[string]estate.ModuleFinding{"AP": {Result: "empty"}}}
	}
	once := failed("AP", 0, 0)
	onOtherPod := failed("AP", 9, 9)
	onOtherPod.ServerURL = "https://other.example.com"

	for name, row := range map[string]struct {
		statuses []estate.Status // the first is judged
		short    bool
	}{
		"one failure, long ago":               {[]estate.Status{failed("AP", 50, 50)}, true},
		"two within four minutes":             {[]estate.Status{failed("AP", 4, 0), failed("AP", 3, 3)}, true},
		"two of its own, while others pass":   {[]estate.Status{failed("AP", 5, 0), passed(2)}, false},
		"one of another integration":          {[]estate.Status{once, failed("AP", 5, 5), passed(6)}, false},
		"a success between them":              {[]estate.Status{once, failed("AP", 20, 20), passed(6)}, true},
		"one of another module":               {[]estate.Status{once, failed("AR", 9, 9)}, true},
		"one on another pod":                  {[]estate.Status{once, onOtherPod}, true},
		"one that a daily check still shows":  {[]estate.Status{once, failed("AP", 600, 600)}, true},
		"a start from a clock that was ahead": {[]estate.Status{failed("AP", -9000, 0)}, false},
	} {
		row.statuses[0].Name = "judged"
		if got := (estate.Mount{Statuses: row.statuses}).TransientModuleFaultsByName(now)["judged"]; got != row.short {
			t.Errorf("%s: the fault may be short: got %t, want %t", name, got, row.short)
		}
	}
}

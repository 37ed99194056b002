package vaultauth_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/vaultauth"
)

func TestBackoffGrowsToLimitWithJitter(t *testing.T) {
	cases := map[string]struct {
		reason   vaultauth.Reason
		failures int
		draw     float64
		want     time.Duration
	}{
		"first failure":                                    {vaultauth.Unreachable, 1, 0, time.Second},
		"jitter takes off up to a quarter":                 {vaultauth.Unreachable, 1, 1, 750 * time.Millisecond},
		"each failure doubles the delay":                   {vaultauth.Sealed, 4, 0, 8 * time.Second},
		"the limit is a minute":                            {vaultauth.Standby, 7, 0, time.Minute},
		"the limit holds after many failures":              {vaultauth.Unreachable, 50_000, 1, 45 * time.Second},
		"a refusal waits longer":                           {vaultauth.Refused, 1, 0, 2 * time.Minute},
		"a missing file waits like a refusal":              {vaultauth.Unready, 2, 0, 4 * time.Minute},
		"a refusal stops at ten minutes":                   {vaultauth.Refused, 4, 0, 10 * time.Minute},
		"zero failures wait like one":                      {vaultauth.Unreachable, 0, 0, time.Second},
		"the limit for refusals holds after many failures": {vaultauth.Refused, 50_000, 1, 450 * time.Second},
		"the sixth failure is below the limit":             {vaultauth.Sealed, 6, 0, 32 * time.Second},
	}

	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			if got := vaultauth.Backoff(c.reason, c.failures, c.draw); got != c.want {
				t.Errorf("it waits %v, want %v", got, c.want)
			}
		})
	}
}

package vaultauth_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/vaultauth"
)

func TestNextStepForToken(t *testing.T) {
	cases := map[string]struct {
		facts vaultauth.TokenFacts
		draw  float64
		todo  string
		in    time.Duration
	}{
		"no expiry":                                    {vaultauth.TokenFacts{Renewable: true}, 0, "none", 0},
		"own token, renewed after half its TTL":        {vaultauth.TokenFacts{Left: time.Hour, Renewable: true}, 0, "renew", 30 * time.Minute},
		"own token, with the largest jitter":           {vaultauth.TokenFacts{Left: time.Hour, Renewable: true}, 1, "renew", 40 * time.Minute},
		"external token is renewed too":                {vaultauth.TokenFacts{Left: time.Hour, Renewable: true, External: true}, 0, "renew", 30 * time.Minute},
		"non-renewable token is replaced early":        {vaultauth.TokenFacts{Left: time.Hour}, 0, "login", 48 * time.Minute},
		"non-renewable token, with the largest jitter": {vaultauth.TokenFacts{Left: time.Hour}, 1, "login", 54 * time.Minute},
		"external non-renewable token expires":         {vaultauth.TokenFacts{Left: time.Hour, External: true}, 0, "end", time.Hour},
		"token renewed elsewhere is looked up": {
			vaultauth.TokenFacts{Left: time.Hour, Renewable: true, External: true, RenewedElsewhere: true}, 0, "look", 30 * time.Minute,
		},
		"lookups are a minute apart": {
			vaultauth.TokenFacts{Left: time.Second, External: true, RenewedElsewhere: true}, 0, "look", time.Minute,
		},
		"expired token is replaced at once":            {vaultauth.TokenFacts{Left: -time.Second}, 0, "login", -800 * time.Millisecond},
		"expired token renewed elsewhere is looked up": {vaultauth.TokenFacts{Left: -time.Hour, RenewedElsewhere: true}, 0, "look", time.Minute},
	}

	now := time.Date(2026, 11, 23, 0, 0, 0, 0, time.UTC)
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			if todo, in := vaultauth.NextStep(now, c.facts, c.draw); todo != c.todo || in.Round(time.Millisecond) != c.in {
				t.Errorf("%s in %v, want %s in %v", todo, in, c.todo, c.in)
			}
		})
	}
}

func TestTokenAfterRenewal(t *testing.T) {
	cases := map[string]struct {
		seconds int
		want    vaultauth.TokenFacts
	}{
		"the full TTL":                   {3600, vaultauth.TokenFacts{Left: time.Hour, Lifetime: 3600, Renewable: true}},
		"half the TTL, near the maximum": {1800, vaultauth.TokenFacts{Left: 30 * time.Minute, Lifetime: 3600, Renewable: true}},
		"less than half, at the maximum": {1799, vaultauth.TokenFacts{Left: 1799 * time.Second, Lifetime: 3600}},
		"nothing":                        {0, vaultauth.TokenFacts{Left: time.Minute, Lifetime: 3600}},
	}

	now := time.Date(2026, 11, 23, 0, 0, 0, 0, time.UTC)
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			got := vaultauth.AfterRenewal(now, vaultauth.TokenFacts{Left: time.Minute, Lifetime: 3600, Renewable: true}, c.seconds)
			if got != c.want {
				t.Errorf("it is %+v, want %+v", got, c.want)
			}
		})
	}
}

func TestTokenAfterLookup(t *testing.T) {
	cases := map[string]struct {
		left    time.Duration
		seconds int
		want    time.Duration
	}{
		"somebody renewed it":             {time.Minute, 3600, time.Hour},
		"a TTL of 0 keeps a known expiry": {time.Minute, 0, time.Minute},
		"no expiry":                       {0, 0, 0},
		"the expiry was unknown":          {0, 60, time.Minute},
	}

	now := time.Date(2026, 11, 23, 0, 0, 0, 0, time.UTC)
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			if got := vaultauth.AfterLookup(now, vaultauth.TokenFacts{Left: c.left}, c.seconds); got.Left != c.want {
				t.Errorf("%v are left, want %v", got.Left, c.want)
			}
		})
	}
}

package backend

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
)

// monday is the first slot of the schedules below.
var monday = time.Date(2026, 3, 2, 2, 0, 0, 0, time.UTC)

func withRotation(change func(*account.Policy)) account.Policy {
	p := account.DefaultPolicy()
	change(&p)
	return p
}

func TestRotationPeriod(t *testing.T) {
	t.Parallel()
	period := withRotation(func(p *account.Policy) { p.RotationPeriod = 30 * account.Day })
	weekdays := withRotation(func(p *account.Policy) { p.RotationSchedule = "0 2 * * 1-5" })
	beforeExpiry := withRotation(func(p *account.Policy) { p.RotateBeforeExpiry = 14 * account.Day })
	neverExpires := withRotation(func(p *account.Policy) { p.PasswordMaxAge = 0 })
	disabled := period
	disabled.DisableAutomatedRotation = true

	tests := map[string]struct {
		policy account.Policy
		last   time.Time
		want   time.Duration
	}{
		"nothing is scheduled":                      {account.DefaultPolicy(), monday, 90 * account.Day},
		"nothing is scheduled, and nothing expires": {neverExpires, monday, account.MaxPeriod},
		"automated rotation is disabled":            {disabled, monday, 30 * account.Day},
		"there is no password yet":                  {period, time.Time{}, 30 * account.Day},
		"a period":                                  {period, monday, 30 * account.Day},
		"by cron, from one weekday to the next":     {weekdays, monday, account.Day},
		"by cron, over the weekend":                 {weekdays, monday.Add(4 * account.Day), 3 * account.Day},
		"only before the expiry":                    {beforeExpiry, monday, 76 * account.Day},
	}
	for name, test := range tests {
		if got, want := rotationPeriod(test.policy, test.last), int64(test.want/time.Second); got != want {
			t.Errorf("%s: rotationPeriod = %d, want %d", name, got, want)
		}
	}
}

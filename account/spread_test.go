//go:build sim

package account_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
)

// Checks of 10,000 integrations are spread evenly over 20 intervals, whatever their names look like, so that neither a pod nor
// Vault's storage sees a burst.
func TestNextSlotSpreadsEvenly(t *testing.T) {
	t.Parallel()
	const n, parts = 10_000, 20
	for name, policy := range map[string]account.Policy{
		"a minute":       checkingEvery(time.Minute),
		"an hour":        checkingEvery(time.Hour),
		"a day":          checkingEvery(account.Day),
		"a week":         checkingEvery(7 * account.Day),
		"hourly by cron": checkingBy("0 * * * *"), "daily by cron": checkingBy("0 6 * * *"),
	} {
		for _, form := range []string{"int-%d", "%05d", "fusion/prod/%d/gl", "INT_%04X", "%d-oracle-financials-integration-user"} {
			t.Run(name+" "+form, func(t *testing.T) {
				t.Parallel()
				first, last := time.Time{}, time.Time{}
				slots := make([]time.Time, 0, n)
				for _, integration := range names(form, n) {
					slot := policy.NextCheckSlot(integration, accounttest.Start.Add(-time.Nanosecond)) // 06:00 is a slot of both crons
					slots = append(slots, slot)
					if first.IsZero() || slot.Before(first) {
						first = slot
					}
					if slot.After(last) {
						last = slot
					}
				}

				width := last.Sub(first) + 1
				var counts [parts]int
				for _, slot := range slots {
					counts[int64(slot.Sub(first))*parts/int64(width)]++
				}

				const share = n / parts
				for _, count := range counts {
					if count < share*7/10 || count > share*13/10 {
						t.Fatalf("over %v: %v, want about %d in each part", width, counts, share)
					}
				}
				if period := policy.CheckPeriod; period != 0 && width < period/10*99/100 {
					t.Errorf("spread over %v of a period of %v", width, period)
				}
			})
		}
	}
}

package account_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
)

func TestReadSeriesEndAtAGap(t *testing.T) {
	t.Parallel()
	days := func(first, last time.Duration) account.ReadSeries {
		return account.ReadSeries{First: accounttest.Start.Add(first * account.Day), Last: accounttest.Start.Add(last * account.Day)}
	}

	for name, tc := range map[string]struct{ a, b, want account.ReadSeries }{
		"no read":          {},
		"a first read":     {b: days(3, 3), want: days(3, 3)},
		"34 days between":  {days(0, 5), days(39, 40), days(0, 40)},
		"35 days between":  {days(0, 5), days(40, 41), days(40, 41)},
		"one within other": {days(0, 50), days(10, 11), days(0, 50)},
	} {
		for _, got := range []account.ReadSeries{tc.a.With(tc.b), tc.b.With(tc.a)} {
			if got != tc.want {
				t.Errorf("%s: got %v, want %v", name, got, tc.want)
			}
		}
	}
}

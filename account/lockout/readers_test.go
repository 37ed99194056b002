package lockout_test

import (
	"slices"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/lockout"
)

func TestReadersShareTheAttempts(t *testing.T) {
	t.Parallel()
	type read struct {
		id       string
		second   time.Duration
		failures int
	}

	for name, tc := range map[string]struct {
		ledger lockout.Ledger
		reads  []read
		want   []int
	}{
		"one gets busy, and rests": {reads: []read{{"a", 0, 0}, {"a", 1, 0}, {"a", 4, 0}}, want: []int{1, 2, 1}},
		"a second comes and goes":  {reads: []read{{"a", 0, 0}, {"b", 0, 0}, {"a", 1, 0}, {"a", 3, 0}}, want: []int{1, 1, 1, 2}},
		"a third waits for the first to slow down": {
			reads: []read{{"a", 0, 0}, {"a", 1, 0}, {"b", 1, 0}, {"c", 1, 0}, {"a", 3, 0}, {"b", 3, 0}, {"c", 3, 0}, {"a", 4, 0}, {"c", 4, 0}},
			want:  []int{1, 2, 1, 0, 1, 1, 0, 1, 1},
		},
		"more are not stopped": {reads: []read{{"a", 0, 0}, {"b", 0, 0}, {"c", 0, 0}, {"d", 0, 0}}, want: []int{1, 1, 1, 1}},
		"failed logins of the engine leave fewer": {
			ledger: accounttest.HeldTwice, reads: []read{{"a", 0, 0}, {"a", 1, 0}, {"b", 1, 0}, {"c", 1, 0}}, want: []int{1, 1, 1, 0},
		},
		"the last attempt is the check's": {
			ledger: lockout.Ledger{ReaderFailures: 3}, reads: []read{{"a", 0, 1}, {"b", 0, 0}}, want: []int{0, 0},
		},
		"nobody reports any more, so no check follows": {
			ledger: lockout.Ledger{ReaderFailures: 3}, reads: []read{{"a", 0, 1}, {"b", 3, 0}, {"c", 3, 0}}, want: []int{0, 1, 0},
		},
		"a damaged ledger stops nobody": {
			ledger: lockout.Ledger{ReaderFailures: lockout.MaxInARow}, reads: []read{{"a", 0, 0}, {"b", 0, 0}}, want: []int{1, 1},
		},
	} {
		var readers lockout.Readers
		var got []int
		for _, r := range tc.reads {
			now := accounttest.Start.Add(r.second * time.Second)
			readers = readers.WithRead(r.id, r.failures, tc.ledger, now)
			limit := readers.LoginLimit(r.id, tc.ledger, true, now)
			readers = readers.WithLimit(r.id, limit, now)
			got = append(got, limit)
		}

		if !slices.Equal(got, tc.want) {
			t.Errorf("%s: got the limits %v, want %v", name, got, tc.want)
		}
	}
}

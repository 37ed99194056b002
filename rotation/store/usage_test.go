package store_test

import (
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

func TestUsageCountsReadsOfLast24Hours(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()

	synctest.Test(t, func(t *testing.T) {
		inside := &mounttest.Mount{T: t, Sim: m.Sim, Storage: m.Storage}
		inside.Restart()

		usage := func() any {
			return inside.Read("status/gl")["usage"].(map[string]any)["reads_24h"]
		}
		for hour := 1; hour <= 50; hour++ {
			inside.Read("creds/gl")
			inside.Read("creds/gl")
			if got, want := usage(), int64(2*min(hour, 24)); got != want {
				t.Fatalf("after %d hours with two reads each, %v reads are reported of the last 24, want %d", hour, got, want)
			}
			time.Sleep(time.Hour)
		}

		time.Sleep(10 * time.Hour)
		if got := usage(); got != int64(2*13) {
			t.Errorf("after ten hours without a read, %v reads are reported", got)
		}

		time.Sleep(24 * time.Hour)
		if got := usage(); got != int64(0) {
			t.Errorf("after a day without a read, %v reads are reported", got)
		}
	})
}

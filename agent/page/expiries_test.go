package page

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/page/pagetest"
)

func TestExpiryChartIsLeftOutWithoutABar(t *testing.T) {
	for left, wantShown := range map[time.Duration]bool{
		-time.Hour:                   false,
		time.Hour:                    true,
		weeksAhead*aWeek - time.Hour: true,
		90 * day24:                   false,
	} {
		gl := pagetest.OK("gl").With(fields{"password_expiry_time": pagetest.In(left)})
		page := fixtureOf(pagetest.Mount(t, "m", nil, gl)).page(t, "/")
		if shown := len(byClass(page, "weeks")) > 0; shown != wantShown {
			t.Errorf("with %s left, the chart is shown: %t", left, shown)
		}
	}
}

package page

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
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

func TestPasswordStoredWithoutDateCountsInNoWeek(t *testing.T) {
	undated := func(name string, left time.Duration) fields {
		return pagetest.OK(name).With(fields{"password_set_source": account.DateAssumed, "password_expiry_time": pagetest.In(left)})
	}
	mount := pagetest.Mount(t, "m", nil,
		pagetest.OK("dated"),
		undated("soon", 20*day24),
		undated("late", 89*day24),
		undated("past", -day24),
		undated("expired", 20*day24).With(pagetest.Because(account.ReasonExpired)),
	)

	h := indexViewOf(snapshotOf(mount)).Expiries

	inWeeks := 0
	for _, week := range h.Weeks {
		inWeeks += week.Count
	}
	if inWeeks != 1 || h.Later != 0 {
		t.Errorf("got %d passwords in the weeks and %d later, want only the dated one", inWeeks, h.Later)
	}
	if h.NoDate != 2 || h.Past != 2 {
		t.Errorf("got %d passwords without a date and %d past, want 2 and 2", h.NoDate, h.Past)
	}
}

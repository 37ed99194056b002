package page

import (
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/page/pagetest"
)

func TestUnknownExpiryHasNoPlaceInTheHistogram(t *testing.T) {
	undated := pagetest.OK("gl-prod").With(pagetest.Because(account.ReasonExpiryUnknown)).
		With(fields{"password_set_source": "assumed", "password_expiry_unknown": true})
	overview := text(fixtureOf(pagetest.Mount(t, "oracle-financials", nil, undated, pagetest.OK("ap-prod"))).page(t, "/"))

	for _, want := range []string{"1 of 2 integrations has a problem", "Expiry unknown", "1 without a known date"} {
		if !strings.Contains(overview, want) {
			t.Errorf("the overview lacks %q: %s", want, overview)
		}
	}
}

func TestPassedUnknownExpiryIsNotShownAsFact(t *testing.T) {
	undated := pagetest.OK("gl-prod").With(pagetest.Because(account.ReasonPastExpiry)).
		With(fields{"password_set_source": "assumed", "password_expiry_unknown": true, "password_expiry_time": pagetest.In(-72 * time.Hour)})
	page := fixtureOf(pagetest.Mount(t, "oracle-financials", nil, undated)).page(t, lockedPage)

	if got, want := text(section(t, page, "Expiry and schedule")), "3 days ago or earlier"; !strings.Contains(got, want) {
		t.Errorf("the chart lacks %q: %s", want, got)
	}
}

func TestUnreadableIntegrationClaimsNothing(t *testing.T) {
	status := pagetest.Because(account.ReasonStorageUnreadable).With(fields{"name": "gl-prod"})
	f := fixtureOf(pagetest.Mount(t, "oracle-financials", nil, status))
	got := text(f.page(t, "/")) + text(f.page(t, lockedPage))

	if want := "Storage unreadable"; !strings.Contains(got, want) {
		t.Errorf("the pages lack %q: %s", want, got)
	}
	for _, claim := range []string{"never", "not scheduled", "none is scheduled", "No rotation is in progress", "From password to token"} {
		if strings.Contains(got, claim) {
			t.Errorf("the pages say %q: %s", claim, got)
		}
	}
}

func TestFreezeShowsWithItsEnd(t *testing.T) {
	frozen := pagetest.OK("gl-prod").With(fields{"disable_automated_rotation": true, "next_rotation_time": nil})
	f := fixtureOf(pagetest.Mount(t, "oracle-financials", nil, frozen))

	if row := text(elements(f.page(t, "/"), "table")[0]); !strings.Contains(row, "frozen") {
		t.Errorf("the list does not show the freeze: %s", row)
	}
	const end = "vault patch oracle-financials/policies/default disable_automated_rotation=false"
	if facts := text(section(t, f.page(t, lockedPage), "Facts")); !strings.Contains(facts, end) {
		t.Errorf("the facts lack %q: %s", end, facts)
	}
}

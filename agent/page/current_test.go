package page

import (
	"slices"
	"strings"
	"testing"

	"golang.org/x/net/html"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/page/pagetest"
)

// readyToRetire returns an integration whose earlier results are all good: its password expires in 77 days and is no longer read, and
// its token worked at the last check.
func readyToRetire() fields {
	return pagetest.OK("gl").With(pagetest.Signed("both")).With(fields{
		"password_retirement": "possible", "directory": "d", "password_expiry_time": pagetest.In(77 * day24),
	})
}

// wantAbsent fails the test if n contains one of the parts.
func wantAbsent(t *testing.T, n *html.Node, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if strings.Contains(text(n), part) {
			t.Errorf("the page contains %q", part)
		}
	}
}

func TestExpiryDateIsShownOnlyWhileItApplies(t *testing.T) {
	for reason, applies := range map[account.Reason]bool{
		account.ReasonLoggedIn: true, account.ReasonTimeout: true, account.ReasonLocked: true, account.ReasonModuleForbidden: true,
		account.ReasonExpired: false, account.ReasonMustChange: false, account.ReasonSetElsewhere: false, account.ReasonWrongPassword: false,
		account.ReasonPasswordLoginsEnded: false, account.ReasonUnresolved: false,
	} {
		f := fixtureOf(pagetest.Mount(t, "m", directoryD(), readyToRetire().With(pagetest.Because(reason))))
		for _, target := range []string{"/", "/integrations/m/gl"} {
			if shown := strings.Contains(text(f.page(t, target)), "77 days"); shown != applies {
				t.Errorf("%s, %s: the date is shown: %t", reason, target, shown)
			}
		}
	}
}

func TestExpiredPasswordIsSortedAndCountedAsPast(t *testing.T) {
	expired := readyToRetire().With(pagetest.Because(account.ReasonExpired))
	s := snapshotOf(pagetest.Mount(t, "m", nil, pagetest.OK("ap"), expired))
	v := indexOf(s, query{Sort: byExpiry}, now, frame{})
	if v.List.Lines[0].Name != "gl" || v.Expiries.Past != 1 {
		t.Errorf("the first is %s, and %d are past", v.List.Lines[0].Name, v.Expiries.Past)
	}
}

func TestLockDoesNotHideExpiry(t *testing.T) {
	gl := readyToRetire().With(pagetest.Locked()).With(fields{"directory_view": fields{"locked": true, "expired": true}})
	wantAbsent(t, fixtureOf(pagetest.Mount(t, "m", nil, gl)).page(t, "/integrations/m/gl"), "77 days")
}

func TestEarlierSuccessIsNotShownAsCurrent(t *testing.T) {
	good := fixtureOf(pagetest.Mount(t, "m", directoryD(), readyToRetire())).page(t, "/integrations/m/gl")
	wantText(t, good, "only tokens for 35 days", "State OK", "HTTP 200", "before lockout")
	if got := highlighted(good); !slices.Equal(got, []string{"vault write m/retire/gl invalidate=true"}) {
		t.Fatalf("without a problem, the page highlights %q", got)
	}

	for _, reason := range []account.Reason{account.ReasonLocked, account.ReasonInactive, account.ReasonLoginRefused, account.ReasonTimeout} {
		t.Run(string(reason), func(t *testing.T) {
			f := fixtureOf(pagetest.Mount(t, "m", directoryD(), readyToRetire().With(pagetest.Because(reason))))
			page := f.page(t, "/integrations/m/gl")
			wantAbsent(t, page, "only tokens for 35 days", "State OK", "HTTP 200", "retire/", "Failed in a row 0")
			wantAbsent(t, f.page(t, "/?step=open"), "The token works", "retire/")
			if reason == account.ReasonLocked {
				wantAbsent(t, page, "before lockout")
			}
		})
	}
}

func TestOnlyRepairIsHighlighted(t *testing.T) {
	const repair = "vault write -f m/check/gl"
	for _, reason := range account.Reasons() {
		gl := readyToRetire().With(pagetest.Because(reason)).With(fields{"action": repair, "auto_rotate": false})
		if got := highlighted(fixtureOf(pagetest.Mount(t, "m", nil, gl)).page(t, "/integrations/m/gl")); !slices.Equal(got, []string{repair}) {
			t.Errorf("%s: the page highlights %q", reason, got)
		}
	}
}

func TestRetireIsNotHighlightedDuringWait(t *testing.T) {
	gl := readyToRetire().With(fields{"password_retirement": "too_early", "usage": fields{"since": pagetest.In(-day24)}})
	if got := highlighted(fixtureOf(pagetest.Mount(t, "m", nil, gl)).page(t, "/integrations/m/gl")); len(got) > 0 {
		t.Errorf("the page highlights %q", got)
	}
}

func TestAgeOfStateIsNotShownAsAgeOfProblem(t *testing.T) {
	for reason, shown := range map[account.Reason]bool{account.ReasonLocked: true, account.ReasonForeignFailedLogins: false} {
		f := fixtureOf(pagetest.Mount(t, "m", nil, pagetest.OK("gl").With(pagetest.Because(reason))))
		for _, target := range []string{"/", "/integrations/m/gl"} {
			if got := len(byClass(f.page(t, target), "since")) > 0; got != shown {
				t.Errorf("%s, %s: the age is shown: %t", reason, target, got)
			}
		}
	}
}

func TestLockOfPasswordAndTokenHasOneCommand(t *testing.T) {
	lock := pagetest.Because(account.ReasonLocked)
	gl := readyToRetire().With(lock).With(fields{"action": "release", "token": lock.With(fields{"action": "check"})})
	if got := byClass(fixtureOf(pagetest.Mount(t, "m", nil, gl)).page(t, "/integrations/m/gl"), "command"); len(got) != 1 {
		t.Errorf("the page has %d commands", len(got))
	}
}

func TestTokenCountsAsWorkingDespiteExpiryButNotDespiteLock(t *testing.T) {
	for reason, want := range map[account.Reason]string{account.ReasonExpired: "1", account.ReasonLocked: "0"} {
		v := indexViewOf(snapshotOf(pagetest.Mount(t, "m", directoryD(), readyToRetire().With(pagetest.Because(reason)))))
		if got := v.Migration.Figures[0].Count; got != want {
			t.Errorf("%s: %s tokens work, want %s", reason, got, want)
		}
	}
}

package page

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/page/pagetest"
)

// healthyMount returns a mount with one healthy thing of each kind, which was last read at 08:41.
func healthyMount(t testing.TB, path string) estate.Mount {
	t.Helper()
	pair := pagetest.OK("pair").With(fields{"access": "password", "standby": pagetest.OK("other")})
	return pagetest.MountWith(t, path, fields{
		"generated_time": pagetest.In(-time.Hour), "directories": []fields{pagetest.Directory("d")}, "signers": []fields{pagetest.Signer("fin")},
	}, readyToRetire().With(fields{"next_check_time": pagetest.In(-45 * time.Minute)}), pagetest.OK("moved").With(pagetest.Signed("token")), pair)
}

func TestNothingInUnreadableMountLooksHealthy(t *testing.T) {
	f := fixtureOf(healthyMount(t, "m").WithReadFault("sealed"))
	f.Events = shortHistory()
	for _, target := range []string{"/", "/?step=open", "/?step=needed", "/integrations/m/gl", "/integrations/m/moved", "/integrations/m/pair"} {
		t.Run(target, func(t *testing.T) {
			page := f.page(t, target)
			for _, n := range byClass(page, "ok") {
				t.Errorf("<%s class=%q> %s", n.Data, attr(n, "class"), text(n))
			}
			wantAbsent(t, page, "No problems", "State OK", "The token works", "working token", "retire/", "overdue", "has been due", "too old", "not affected",
				"No problem matches")
			wantText(t, elements(page, "title")[0], "cannot be read")
			wantText(t, byClass(page, "asof")[0], "Not current", "08:41 UTC")
		})
	}
}

func TestUnreadableMountKeepsItsProblemsAndSparesOthers(t *testing.T) {
	f := fixtureOf(pagetest.Mount(t, "up", nil, pagetest.OK("ap")), pagetest.Mount(t, "down", nil, locked("gl"), pagetest.OK("ar")).WithReadFault("sealed"))
	wantText(t, byClass(f.page(t, "/"), "tallies")[0], "1 critical", "1 unknown", "1 OK")
	for severity, want := range map[string]string{"critical": "gl", "unknown": "ar", "ok": "ap", severityAttention: "gl"} {
		if got := rowNames(query{Severity: severity}.filter(rowsOf(f.Snapshot()), now)); got != want {
			t.Errorf("the severity %s selects %q, want %q", severity, got, want)
		}
	}

	wantText(t, f.page(t, "/integrations/up/ap"), "No problems")
	wantText(t, f.page(t, "/integrations/down/gl"), "Vault cannot be read", "Locked")
}

func TestHeaderHasTimeOfOldestData(t *testing.T) {
	f := fixtureOf(pagetest.Mount(t, "new", nil, pagetest.OK("ap")), healthyMount(t, "old"))
	for target, want := range map[string]string{"/": "08:41 UTC", "/integrations/old/gl": "08:41 UTC", "/integrations/new/ap": "09:40 UTC"} {
		wantText(t, byClass(f.page(t, target), "asof")[0], want)
	}
	if times := elements(byClass(fixture{pagetest.Unread(t)}.page(t, "/"), "asof")[0], "time"); len(times) > 0 {
		t.Errorf("a page without data is as of %s", text(times[0]))
	}
}

func TestOnlyReadableMountShowsThatIntegrationIsGone(t *testing.T) {
	f := fixtureOf(healthyMount(t, "up"), healthyMount(t, "down").WithReadFault("sealed"), estate.Mount{Path: "team/never"}.WithReadFault("sealed"))
	for mount, want := range map[string]int{
		"up": http.StatusNotFound, "downstairs": http.StatusNotFound, "down": http.StatusServiceUnavailable, "team/never": http.StatusServiceUnavailable,
	} {
		w := f.get(t, "/integrations/"+mount+"/nobody")
		says := w.Body.String()
		gone := want == http.StatusNotFound
		if w.Code != want || strings.Contains(says, "deleted") != gone || strings.Contains(says, "sealed") == gone {
			t.Errorf("%s: the status is %d, want %d: %s", mount, w.Code, want, text(mustParse(t, w.Body)))
		}
	}
}

func TestEveryLinkKeepsRefresh(t *testing.T) {
	paths := []string{"/?", "/?q=gl&", "/?step=open&", "/integrations/oracle-financials/gl-prod?", "/integrations/team-b/oracle-financials/x?"}
	for _, f := range []fixture{mixed(t), many(t, 400), fixtureOf(healthyMount(t, "oracle-financials"))} {
		for _, path := range paths {
			page := mustParse(t, f.get(t, path+"refresh=on").Body)
			for _, n := range elements(page, "a") {
				link, err := url.Parse(attr(n, "href"))
				staysOrEnds := strings.HasPrefix(attr(n, "href"), "#") || within(n, "footer") || text(n) == "stop refreshing"
				if err != nil || !staysOrEnds && !readQuery(link.Query()).Refresh {
					t.Errorf("%s: %q leads to %s", path, text(n), attr(n, "href"))
				}
			}
		}
	}
}

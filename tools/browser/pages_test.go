package browser_test

import (
	"net/url"
	"os"
	"strconv"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/agent/page/pagetest"
)

// soak reports whether to test the page with this index in kinds on every display and at every width.
func soak(page int) bool {
	seed, err := strconv.Atoi(os.Getenv("SOAK_SEED"))
	return os.Getenv("SOAK") != "" && (err != nil || (seed+page)%4 == 0)
}

// kind is a kind of page.
type kind struct {
	name     string
	agent    func(testing.TB) pagetest.Agent
	path     string
	displays []display // the displays on which axe-core inspects the page without SOAK
}

// kinds returns every kind of page. Inspection is slow, so without SOAK the displays are spread over the pages, and pages that
// only repeat the markup of others get none.
func kinds() []kind {
	const one = "/integrations/oracle-financials/"
	noHistory := func(t testing.TB) pagetest.Agent {
		return pagetest.Agent{Mounts: pagetest.Mixed(t).Mounts, HistoryErr: pagetest.ErrTimeout}
	}

	return []kind{
		{"empty", empty, "/", []display{desktop}},
		{"unread", pagetest.Unread, "/", nil},
		{"healthy", pagetest.Healthy, "/", nil},
		{"failing-receiver", pagetest.FailingReceiver, "/", []display{phone.withDark(true)}},
		{"mixed", pagetest.Mixed, "/", nil},
		{"mixed-last-page", pagetest.Mixed, "/?size=25&sort=-state&page=2", []display{desktop}},
		{"nothing-found", pagetest.Mixed, "/?q=nobody&severity=critical", nil},
		{"fleet", fleet(""), "/", nil},
		{"fleet-found", fleet(""), "/?q=treasury+prod+emea", []display{phone.withDark(true)}},
		{"fleet-one", fleet(promotedOne), one + promotedOne, []display{desktop.withDark(true)}},
		{"fleet-locked", fleet(lockedOne), one + lockedOne, []display{desktop}},
		{"fleet-expired", fleet(expiredOne), one + expiredOne, nil},
		{"many", many, "/", nil},
		{"many-page", many, "/?size=25&sort=-expiry&page=150", nil},
		{"many-steps", many, "/?step=open&page=40", nil},
		{"deadline-1", nearDeadline(1), "/", nil},
		{"deadline-15", nearDeadline(15), "/", []display{phone}},
		{"deadline-1000", nearDeadline(1000), "/", nil},
		{"moving", moving, "/", nil},
		{"moving-steps", moving, "/?step=open", []display{paper.withDark(true)}},
		{"moving-one", moving, one + "fa-assets", nil},
		{"moved-one", moving, one + "gl-prod", nil},
		{"one", pagetest.Mixed, one + "gl-prod", nil},
		{"one-well", pagetest.Mixed, one + "gl-us", nil},
		{"one-long", pagetest.Mixed, one + pagetest.LongName, nil},
		{"pair", pagetest.Mixed, one + "gl-pair", []display{phone.withDark(true)}},
		{"unproved", pagetest.Mixed, one + "new-entity", nil},
		{"stale", pagetest.Mixed, "/integrations/team-b/oracle-financials/gl-test", nil},
		{"unreadable", pagetest.Mixed, "/integrations/team-b/oracle-financials/" + missingName, []display{phone}},
		{"silent", noHistory, one + "gl-prod", nil},
		{"hostile", hostile, "/", nil},
		{"hostile-one", hostile, pathOf("team/"+nasty, nasty), nil},
		{"lost", pagetest.Mixed, one + missingName, []display{desktop}},
	}
}

// missingName is the name of an integration that does not exist.
const missingName = "nobody"

// pathOf returns the path of an integration's page.
func pathOf(mount, name string) string {
	parts := append(strings.Split(mount, "/"), name)
	for i, part := range parts {
		parts[i] = url.PathEscape(part)
	}
	return "/integrations/" + strings.Join(parts, "/")
}

// Every kind of page loads without a browser error, fits its window, and passes axe-core's rules.
func TestEveryPageInBrowser(t *testing.T) {
	t.Parallel()
	root, show := startServer(t)
	b := newTab(t, root) // one tab for all pages, because each tab starts a process
	for i, k := range kinds() {
		t.Run(k.name, func(t *testing.T) {
			displays, widths := k.displays, []int64{1273, 993, 320} // the narrowest windows with wide tables, tight tables and cards
			if soak(i) {
				displays = []display{desktop, desktop.withDark(true), phone.withDark(true), paper.withDark(true)}
				widths = append(widths, 360, 768, 992, 1200, 1920)
			}
			show(k.agent(t))
			b.visit(t, k.path, desktop)
			if h1 := evaluate[string](t, b, "document.querySelector('h1').innerText"); h1 == "" {
				t.Error("it shows no heading")
			}

			for _, device := range displays {
				b.emulate(t, device)
				violations, undecided := inspect(t, b)
				for _, f := range append(violations, undecided...) {
					if device.print && f.Rule == "link-in-text-block" {
						continue // a printed link is plain text
					}
					t.Errorf("%s: axe-core finds %s: %s\n%s", device, f.Rule, f.Help, strings.Join(f.Places, "\n"))
				}

				if got := hasLightBackground(t, b); got == (device.dark && !device.print) {
					t.Errorf("%s: its background is light: %t", device, got)
				}
			}

			for _, width := range widths {
				b.emulate(t, display{width: width, height: 800, phone: width < 800})
				for _, wide := range overflowing(t, b) {
					t.Errorf("at a width of %d pixels something is wider than the page: %s", width, wide)
				}
			}

			b.checkClean(t)
		})
	}
}

// checkClean fails the test if the browser reported a fault, sent a request to another server, or got a weak security policy.
func (b *tab) checkClean(t testing.TB) {
	t.Helper()
	faults, foreign := b.problems()
	for _, fault := range faults {
		t.Errorf("the browser says: %s", fault)
	}

	for _, address := range foreign {
		t.Errorf("the browser asked for %s", address)
	}
	b.mu.Lock()
	defer b.mu.Unlock()

	if len(b.policies) == 0 {
		t.Error("no answer had a policy")
	}
	for address, policy := range b.policies {
		if !strings.HasPrefix(policy, "default-src 'none';") || strings.Contains(policy, "unsafe") || strings.Contains(policy, "script-src") {
			t.Errorf("%s came with the policy %q", address, policy)
		}
	}
}

// hasLightBackground reports whether the page's background is light.
func hasLightBackground(t testing.TB, b *tab) bool {
	t.Helper()
	return evaluate[bool](t, b, "getComputedStyle(document.body).backgroundColor.match(/\\d+/g).slice(0, 3).every(c => c > 200)")
}

// overflowing returns the elements that make the page wider than the window. Elements that scroll by themselves may be wider.
func overflowing(t testing.TB, b *tab) []string {
	t.Helper()
	return evaluate[[]string](t, b, `(() => {
		const room = document.documentElement.clientWidth
		if (document.documentElement.scrollWidth <= room) return []
		const told = [...document.querySelectorAll('body *')].filter(e => e.getBoundingClientRect().right > room + 0.5 && !e.closest('.unseen, pre'))
		return ['the page: ' + document.documentElement.scrollWidth, ...told.slice(0, 5).map(e => e.outerHTML.slice(0, 200))]
	})()`)
}

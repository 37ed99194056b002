package browser_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/page/pagetest"
)

// onFirstScreen counts the elements that match the selector and are wholly inside the window.
func onFirstScreen(t testing.TB, b *tab, selector string) int {
	t.Helper()
	return evaluate[int](t, b, `[...document.querySelectorAll('`+selector+`')].map(e => e.getBoundingClientRect())
		.filter(r => r.height > 0 && r.top >= 0 && r.bottom <= innerHeight && r.right <= innerWidth).length`)
}

// refusedOnSixPods returns 100 users, six of which have a message of 50 words, a warning and a long command. Their problems are not grouped.
func refusedOnSixPods(t testing.TB) pagetest.Agent {
	refused := pagetest.Because(account.ReasonLoginRefused).With(fields{
		"message":        strings.Repeat("These five words take room. ", 10),
		"action":         strings.Repeat("command ", 16),
		"warnings":       []string{"A warning."},
		"directory_view": nil,
	})

	var all []fields
	for i := range 100 {
		user := pagetest.OK(fmt.Sprint("cm-", i)).With(fields{"owner": "Treasury"})
		if i < 6 {
			user = user.With(refused).With(fields{"server_url": fmt.Sprintf("https://fa-eqxz-dev%d.fa.ocs.oraclecloud.com", i)})
		}
		all = append(all, user)
	}
	return pagetest.Agent{Mounts: []estate.Mount{pagetest.Mount(t, "oracle-financials", nil, all...)}}
}

func TestFirstScreenShowsSearchAndSixProblems(t *testing.T) {
	t.Parallel()
	b := open(t, serve(t, refusedOnSixPods(t)), "/", desktop)
	if problems := onFirstScreen(t, b, ".trouble"); problems < 6 {
		t.Errorf("%d problems are on the first screen, want 6", problems)
	}

	for _, device := range []display{desktop, phone} {
		b.emulate(t, device)
		if onFirstScreen(t, b, "form[role=search]") != 1 {
			t.Errorf("%s: the search and the filters are not on the first screen", device)
		}
	}
}

func TestPhoneShowsWholeProblemAndOneLinePerIntegration(t *testing.T) {
	t.Parallel()
	b := open(t, serve(t, refusedOnSixPods(t)), "/", phone)
	if onFirstScreen(t, b, ".trouble") < 1 {
		t.Error("no whole problem is on the first screen")
	}

	tallest := evaluate[float64](t, b, "Math.max(...[...document.querySelectorAll('.integrations tbody tr')].slice(30).map(e => e.offsetHeight))")
	if tallest > 44 {
		t.Errorf("the row of an integration without problems is %.0f pixels high", tallest)
	}
}

func TestLaptopShowsTable(t *testing.T) {
	t.Parallel()
	b := open(t, serve(t, refusedOnSixPods(t)), "/", desktop)

	for _, width := range []int64{1024, 1200} {
		b.emulate(t, display{width: width, height: 800})
		if height := evaluate[int](t, b, "document.querySelector('.integrations tbody tr:last-child').offsetHeight"); height > 80 {
			t.Errorf("in a window of %d pixels, a row is %d pixels high, want at most 80", width, height)
		}
	}
}

func TestMouseCanSortAtEveryWidth(t *testing.T) {
	t.Parallel()
	b := open(t, serve(t, pagetest.Healthy(t)), "/", desktop)

	for _, device := range []display{{width: 1200, height: 800}, {width: 768, height: 1024}, phone} {
		b.emulate(t, device)
		hidden := evaluate[[]string](t, b, `[...document.querySelectorAll('.integrations thead a')].filter(a => {
			a.scrollIntoView({block: 'center'})
			const r = a.getBoundingClientRect()
			return !a.contains(document.elementFromPoint(r.x + r.width / 2, r.y + r.height / 2))
		}).map(a => a.textContent)`)
		if len(hidden) > 0 {
			t.Errorf("in a window of %d pixels, a click misses the headings %q", device.width, hidden)
		}
	}
}

func TestPhoneFoldsMenusUntilAChoiceIsMade(t *testing.T) {
	t.Parallel()
	b := open(t, serve(t, refusedOnSixPods(t)), "/", phone)
	menusVisible := func() bool {
		return evaluate[bool](t, b, "document.querySelector('select[name=state]').checkVisibility()")
	}
	if menusVisible() {
		t.Error("the menus are not folded")
	}

	b.do(t, chromedp.Click(chromedp.CSS(".menus summary")))
	b.follow(t, chromedp.SetValue(chromedp.CSS("select[name=state]"), "rejected"), chromedp.Click(chromedp.CSS(".filter button")))
	if !menusVisible() || len(names(t, b)) != 6 {
		t.Errorf("after a choice, the menus are visible: %t, and the list has %q", menusVisible(), names(t, b))
	}
}

// brokenBadges returns the words in badges that take more than one line, and the badges whose text is cut off.
func brokenBadges(t testing.TB, b *tab) []string {
	t.Helper()
	found := evaluate[[]string](t, b, `[...document.querySelectorAll('.mark')].flatMap(badge => {
		const broken = [], walk = document.createTreeWalker(badge, NodeFilter.SHOW_TEXT), range = document.createRange()
		for (let n; n = walk.nextNode();) {
			if (n.parentElement.closest('.unseen')) continue
			for (const word of n.data.matchAll(/\S+/g)) {
				range.setStart(n, word.index)
				range.setEnd(n, word.index + word[0].length)
				const parts = range.getClientRects(), edge = n.parentElement.getBoundingClientRect().right
				if (parts.length > 1 || parts.length && parts[0].right > Math.min(edge, badge.getBoundingClientRect().right) + 1) broken.push(word[0])
			}
		}
		return broken
	})`)

	return slices.Compact(slices.Sorted(slices.Values(found)))
}

func TestNoWordIsBrokenInBadge(t *testing.T) {
	t.Parallel()
	b := open(t, serve(t, pagetest.EveryReason(t)), "/?size=100", desktop)
	devices := []display{paper, {width: 703, height: 1000, print: true}} // A4 in landscape and upright
	for _, width := range []int64{320, 641, 993, 1273, 1440} {           // the narrowest window of each layout, and a usual one
		devices = append(devices, display{width: width, height: 900})
	}

	for _, device := range devices {
		b.emulate(t, device)
		if broken := brokenBadges(t, b); len(broken) > 0 {
			t.Errorf("%s, %d pixels wide: broken are %q", device, device.width, broken)
		}
		if wide := overflowing(t, b); len(wide) > 0 && !device.print {
			t.Errorf("%d pixels wide: wider than the page are %q", device.width, wide)
		}
	}
}

func TestNamesOfReadersAreLegibleOnPhone(t *testing.T) {
	t.Parallel()
	root := serve(t, moving(t))
	b := newTab(t, root)
	for _, path := range []string{"/", "/integrations/oracle-financials/fa-assets"} {
		b.visit(t, path, display{width: 360, height: 800, phone: true})
		lines := evaluate[[]int](t, b, "[...document.querySelectorAll('.reads bdi')].map(e => e.getClientRects().length)")
		if len(lines) == 0 || slices.Max(lines) > 2 {
			t.Errorf("%s: the names of the readers take %v lines", path, lines)
		}
	}
}

func TestClickSelectsWholeCommand(t *testing.T) {
	t.Parallel()
	const action = `read -rs P && printf %s "$P" | vault patch 'team  b/oracle-financials/integrations/gl-prod' password=- && echo '<done>'`
	agent := pagetest.Agent{}
	agent.Mounts = append(agent.Mounts, pagetest.Mount(t, "m", nil, pagetest.OK("gl").With(pagetest.Locked()).With(fields{"action": action})))

	root := serve(t, agent)
	b := newTab(t, root)
	for _, path := range []string{"/", "/integrations/m/gl"} {
		b.visit(t, path, display{width: 360, height: 1200})
		if onFirstScreen(t, b, ".command code") != 1 {
			t.Fatalf("%s does not show one command", path)
		}
		b.do(t, chromedp.Click(chromedp.CSS(".command code")))
		if got := evaluate[string](t, b, "getSelection().toString()"); got != action {
			t.Errorf("%s: a click selects %q", path, got)
		}
	}
}

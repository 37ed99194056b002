package browser_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

// link returns an XPath expression for the link with the text.
func link(fields string) string { return `//a[normalize-space()="` + fields + `"]` }

// column returns the text of each cell in a column of the list.
func column(t testing.TB, b *tab, label string) []string {
	t.Helper()
	return evaluate[[]string](t, b, "[...document.querySelectorAll('.integrations tbody [data-label="+label+"]')].map(e => e.innerText.trim())")
}

// names returns the names in the list.
func names(t testing.TB, b *tab) []string {
	t.Helper()
	return evaluate[[]string](t, b, "[...document.querySelectorAll('.integrations tbody th a')].map(e => e.innerText.trim())")
}

// textOf returns the text of an element.
func textOf(t testing.TB, b *tab, selector string) string {
	t.Helper()
	return evaluate[string](t, b, "document.querySelector('"+selector+"').innerText.trim()")
}

// With 10,000 integrations and scripts disabled, a user can still search, sort, page and follow every link.
func TestNavigationWorksWithoutJavaScript(t *testing.T) {
	t.Parallel()
	root, show := startServer(t)
	show(many(t))
	b := newTab(t, root)
	b.emulate(t, desktop)
	command(t, b, emulation.SetScriptExecutionDisabled, emulation.SetScriptExecutionDisabledParams{Value: true})
	b.do(t, chromedp.Navigate(b.root+"/"))
	wantRange := func(want string) {
		t.Helper()
		if got := textOf(t, b, ".range"); !strings.HasPrefix(got, want) {
			t.Errorf("the list says %q, not %q", got, want)
		}
	}
	wantRange("1 to 50 of 10,000, the most urgent first")

	b.follow(t, chromedp.SendKeys(chromedp.CSS("input[name=q]"), "fa-013 entity"), chromedp.SetValue(chromedp.CSS("select[name=state]"), "unreachable"),
		chromedp.Click(chromedp.CSS(".filter button")))
	wantRange("1 to 50 of 103 that match, of 10,000 in all")
	if states := slices.Compact(slices.Sorted(slices.Values(column(t, b, "State")))); len(states) != 1 || !strings.Contains(states[0], "Unreachable") {
		t.Errorf("got %v", states)
	}
	b.follow(t, chromedp.Click(link("Integration")))
	if shown := names(t, b); !slices.IsSorted(shown) || len(shown) != 50 {
		t.Errorf("by name, it shows %v", shown)
	}
	b.follow(t, chromedp.Click(link("Integration")))
	if shown := names(t, b); shown[0] < shown[len(shown)-1] || textOf(t, b, "th[aria-sort=descending]") != "Integration" {
		t.Errorf("by name from the other end, it shows %v", shown)
	}
	b.follow(t, chromedp.Click(link("Next")))
	wantRange("51 to 100 of 103")
	b.follow(t, chromedp.Click(link("Show everything")))
	wantRange("1 to 50 of 10,000")

	first := names(t, b)[0]
	b.follow(t, chromedp.Click(chromedp.CSS(".integrations tbody th a")))
	if got := textOf(t, b, "h1"); got != first {
		t.Errorf("the link of %s leads to %s", first, got)
	}
	if got := evaluate[int](t, b, "document.querySelectorAll('.timeline li').length"); got != 100 {
		t.Errorf("its history shows %d events", got)
	}
	lastEventVisible := func() bool {
		return evaluate[bool](t, b, "document.querySelectorAll('.timeline li')[99].checkVisibility({contentVisibilityAuto: true})")
	}
	if lastEventVisible() {
		t.Error("all of a long history stands open")
	}
	b.do(t, chromedp.Click(chromedp.CSS(".history details summary")))
	if !lastEventVisible() {
		t.Error("what is folded away does not open")
	}
	b.follow(t, chromedp.Click(link("All integrations")))
	b.follow(t, chromedp.SendKeys(chromedp.CSS("input[name=q]"), "entity-00042"+kb.Enter))
	if shown := names(t, b); len(shown) != 1 || shown[0] != "entity-00042" {
		t.Errorf("Enter in the field finds %v", shown)
	}

	show(empty(t)) // the browser is slow to lay out a JSON report of 10,000 integrations
	b.follow(t, chromedp.Click(link("Refresh it every minute")))
	if got := evaluate[string](t, b, "document.querySelector('meta[http-equiv=refresh]').content"); !strings.HasPrefix(got, "60;") {
		t.Errorf("it loads itself anew after %s", got)
	}
	b.follow(t, chromedp.Click(link("stop refreshing")))
	for _, other := range []string{"Metrics", "Report as JSON", "Readiness"} {
		b.follow(t, chromedp.Click(link(other)))
		b.do(t, chromedp.Navigate(b.root+"/"))
	}
	b.checkClean(t)
}

func TestMenusDoNotMisleadAfterGoingBack(t *testing.T) {
	t.Parallel()
	const (
		menusAreReset = "[...document.querySelectorAll('select')].every(e => e.value === '')"
		hintIsShown   = "document.querySelector('.unapplied').checkVisibility()"
	)

	for name, tt := range map[string]struct{ meanwhile, want string }{
		"from memory": {"true", menusAreReset + " !== " + hintIsShown},
		// Chromium drops a page from memory if a message arrives for it.
		"loaded again": {"!new BroadcastChannel('a').postMessage('')", menusAreReset + " && !" + hintIsShown},
	} {
		t.Run(name, func(t *testing.T) {
			b := open(t, serve(t, moving(t)), "/?q=gl", desktop)
			evaluate[bool](t, b, "window.channel = new BroadcastChannel('a'); channel.onmessage = () => {}; true")
			for menu, choice := range map[string]string{"state": "locked", "severity": "critical", "step": "done"} {
				b.do(t, chromedp.SetValue(chromedp.CSS("select[name="+menu+"]"), choice))
			}
			b.follow(t, chromedp.Click(chromedp.CSS(".filter button")))

			evaluate[bool](t, b, tt.meanwhile)
			evaluate[bool](t, b, "!setTimeout(() => history.back(), 300)")
			b.await(t, "location.search === '?q=gl' && document.readyState === 'complete'")
			if !evaluate[bool](t, b, "new Promise(r => setTimeout(r, 200)).then(() => "+tt.want+")") { // a form is restored after the load
				t.Errorf("the menus are reset: %t, and the hint is shown: %t", evaluate[bool](t, b, menusAreReset), evaluate[bool](t, b, hintIsShown))
			}
		})
	}
}

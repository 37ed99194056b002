package browser_test

import (
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/page/pagetest"
)

// pass moves the tab's clock forward, and stops it there.
func (b *tab) pass(t testing.TB, d time.Duration) {
	t.Helper()
	command(t, b, emulation.SetVirtualTimePolicy, emulation.SetVirtualTimePolicyParams{
		Policy: emulation.VirtualTimePolicyPauseIfNetworkFetchesPending, Budget: new(float64(d.Milliseconds())),
	})
}

// sealed returns a copy of the agent that cannot read its mounts, for the given reason.
func sealed(a pagetest.Agent, fault string) pagetest.Agent {
	var mounts []estate.Mount
	for _, m := range a.Mounts {
		mounts = append(mounts, m.WithReadFault(fault))
	}
	a.Mounts = mounts
	return a
}

func TestRefreshGoesOnWhereverReaderGoes(t *testing.T) {
	t.Parallel()
	const one = "/integrations/oracle-financials/"
	click := func(text string) chromedp.Action[chromedp.Void] { return chromedp.Click(link(text)) }

	for name, tt := range map[string]struct {
		path    string
		step    chromedp.Action[chromedp.Void]
		arrival string // the end of the address to which the step leads
	}{
		"a heading":          {"/?refresh=on", click("Account"), "sort=account#integrations"},
		"by date":            {"/?refresh=on", click("See them by date"), "sort=expiry#integrations"},
		"within the page":    {"/?q=gl&refresh=on", chromedp.Click(chromedp.CSS(".found a")), "#integrations"},
		"a search":           {"/?refresh=on", chromedp.SendKeys(chromedp.CSS("input[name=q]"), `é; 'a' "b" #&`+kb.Enter), "&refresh=on"},
		"an integration":     {"/?refresh=on", chromedp.Click(chromedp.CSS(".integrations tbody th a")), "cm-treasury?refresh=on"},
		"all integrations":   {one + "gl-prod?refresh=on", click("All integrations"), "/?refresh=on"},
		"a missing one":      {one + missingName + "?#content", click("Refresh it every minute"), missingName + "?refresh=on"},
		"from a missing one": {one + missingName + "?refresh=on", click("See all integrations"), "/?refresh=on"},
	} {
		t.Run(name, func(t *testing.T) {
			root, show := startServer(t)
			show(moving(t))
			b := open(t, root, tt.path, desktop)
			b.do(t, tt.step)
			b.await(t, "location.href.endsWith('"+tt.arrival+"') && document.readyState === 'complete'")
			const view = "location.pathname + location.search"
			before := evaluate[string](t, b, view)

			// The second minute shows that the reloaded page reloads too.
			for _, fault := range []string{"Vault is sealed.", "Vault is still sealed."} {
				show(sealed(moving(t), fault))
				b.pass(t, 65*time.Second)
				b.await(t, "document.readyState === 'complete' && document.body.innerText.includes('"+fault+"')")
			}

			if after := evaluate[string](t, b, view); after != before {
				t.Errorf("the refresh led from %s to %s", before, after)
			}
		})
	}
}

func TestOldTabDoesNotClaimToBeCurrent(t *testing.T) {
	t.Parallel()
	const warns = "document.querySelector('.aged').checkVisibility({visibilityProperty: true})"
	b := open(t, serve(t, pagetest.Healthy(t)), "/", phone)
	if evaluate[bool](t, b, warns) {
		t.Error("a new page says that it is out of date")
	}
	if title := evaluate[string](t, b, "document.title"); !strings.Contains(title, "09:40 UTC") {
		t.Errorf("the title %q lacks the time of the data", title)
	}

	b.pass(t, 6*time.Minute)
	b.await(t, warns)
	if onFirstScreen(t, b, ".aged") != 1 {
		t.Error("the warning is outside the window")
	}
}

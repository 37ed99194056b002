package browser_test

import (
	"errors"
	"net/url"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/agent/page/pagetest"
)

// nasty is hostile text for a name or message: markup, control characters, and marks that reverse the writing direction. Its
// slash is U+2215, so that it does not separate the segments of a path.
const nasty = "<img src=x onerror=alert(1)><script>alert('x')<\u2215script>\x1b[31m\x00\u202egnp.exe\u202c " +
	"\u05e9\u05dc\u05d5\u05dd \"quoted\" & {{.}} javascript:1"

var errNasty = errors.New(nasty)

func hostile(t testing.TB) pagetest.Agent { return pagetest.Hostile(t, nasty) }

// Text from users or from Oracle never becomes markup, and cannot reverse the direction of the text beside it.
func TestHostileTextIsEscapedAndIsolated(t *testing.T) {
	t.Parallel()
	noHistory := hostile(t)
	noHistory.HistoryErr = errNasty
	root, show := startServer(t)

	b, all := newTab(t, root), hostile(t)
	one := pathOf("team/"+nasty, nasty)
	for name, tt := range map[string]struct {
		agent pagetest.Agent
		path  string
	}{
		"index": {all, "/"}, "open steps": {all, "/?step=open"},
		"hostile query": {all, "/?" + url.Values{
			"q": {nasty}, "state": {nasty}, "mount": {nasty}, "sort": {nasty}, "page": {nasty}, "refresh": {"on"}, nasty: {nasty},
		}.Encode()},
		"one": {all, one}, "one of a new state": {all, pathOf("team/"+nasty, "two")}, "one without history": {noHistory, one},
	} {
		t.Run(name, func(t *testing.T) {
			show(tt.agent)
			b.visit(t, tt.path, desktop)

			const markup = "script, img, iframe, object, embed, style, base, [onerror], [style]"
			made := evaluate[[]string](t, b, "[...document.querySelectorAll('"+markup+"')].map(e => e.outerHTML)")
			if len(made) > 0 {
				t.Errorf("it has become %q", made)
			}

			found := evaluate[struct {
				Shown   int      `json:"shown"`
				Turning []string `json:"turning"`
				Hidden  bool     `json:"hidden"`
			}](t, b, `(() => {
				const walk = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT), turning = []
				let shown = 0
				for (let n; n = walk.nextNode();) {
					if (!n.data.includes('\u05e9')) continue
					shown++
					const at = n.parentElement.closest('bdi, option, title')
					if (!at || at.tagName === 'BDI' && getComputedStyle(at).unicodeBidi !== 'isolate') turning.push(n.parentElement.outerHTML)
				}
				const controls = /[\u0000-\u0008\u000e-\u001f\u007f\u200e\u200f\u202a-\u202e\u2066-\u2069]/
				return {shown, turning, hidden: controls.test(document.documentElement.outerHTML)}
			})()`)
			if found.Shown == 0 {
				t.Error("the hostile text is not on the page, so this test proves nothing")
			}
			if len(found.Turning) > 0 || found.Hidden {
				t.Errorf("hidden characters: %t; not isolated: %q", found.Hidden, found.Turning)
			}

			if tt.path != one {
				b.checkClean(t)
				return
			}

			shown := evaluate[string](t, b, "document.querySelector('h1').innerText")
			if !strings.HasPrefix(shown, "<img src=x onerror=alert(1)><script>alert('x')") {
				t.Errorf("the heading is %q", shown)
			}
			b.checkClean(t)
		})
	}
}

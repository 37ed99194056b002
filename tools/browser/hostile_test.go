package browser_test

import (
	"errors"
	"net/url"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/agent/page/pagetest"
)

// nasty is what somebody may have put into a name, a message or Oracle's own text: markup, control characters, and marks
// that turn the direction round. The stroke in it is another sign than a path's.
const nasty = "<img src=x onerror=alert(1)><script>alert('x')<\u2215script>\x1b[31m\x00\u202egnp.exe\u202c \u05e9\u05dc\u05d5\u05dd \"quoted\" & {{.}} javascript:1"

var errNasty = errors.New(nasty)

func hostile(t testing.TB) pagetest.Agent { return pagetest.Hostile(t, nasty) }

// What others wrote is text on the page, whatever it looks like, and cannot turn round what stands beside it.
func TestHostileTextIsText(t *testing.T) {
	t.Parallel()
	silent := hostile(t)
	silent.HistoryErr = errNasty
	root, show := stage(t)
	b, all := newTab(t, root), hostile(t)
	one := pathOf("team/"+nasty, nasty)
	for name, tt := range map[string]struct {
		agent pagetest.Agent
		path  string
	}{
		"the estate": {all, "/"}, "what comes next": {all, "/?step=open"},
		"what was asked for": {all, "/?" + url.Values{
			"q": {nasty}, "state": {nasty}, "mount": {nasty}, "sort": {nasty}, "page": {nasty}, "refresh": {"on"}, nasty: {nasty},
		}.Encode()},
		"one": {all, one}, "one of a new state": {all, pathOf("team/"+nasty, "two")}, "one without history": {silent, one},
	} {
		t.Run(name, func(t *testing.T) {
			show(tt.agent)
			b.visit(t, tt.path, desktop)
			if made := ask[[]string](t, b, "[...document.querySelectorAll('script, img, iframe, object, embed, style, base, [onerror], [style]')].map(e => e.outerHTML)"); len(made) > 0 {
				t.Errorf("it has become %q", made)
			}
			found := ask[struct {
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
				return {shown, turning, hidden: /[\u0000-\u0008\u000e-\u001f\u007f\u200e\u200f\u202a-\u202e\u2066-\u2069]/.test(document.documentElement.outerHTML)}
			})()`)
			if found.Shown == 0 {
				t.Error("nothing of it is on the page, so that this test shows nothing")
			}
			if len(found.Turning) > 0 || found.Hidden {
				t.Errorf("a mark works in secret: %t; not isolated: %q", found.Hidden, found.Turning)
			}
			if tt.path != one {
				b.clean(t)
				return
			}
			if shown := ask[string](t, b, "document.querySelector('h1').innerText"); !strings.HasPrefix(shown, "<img src=x onerror=alert(1)><script>alert('x')") {
				t.Errorf("the heading is %q", shown)
			}
			b.clean(t)
		})
	}
}

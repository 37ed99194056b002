package page

import (
	"errors"
	"strings"
	"testing"

	"golang.org/x/net/html"

	"vault-plugin-secrets-oracle-financials/agent/page/pagetest"
)

// nasty is hostile text for a name or message: markup, control characters, and marks that reverse the writing direction.
const nasty = "<script>alert('x')</script>\x1b[31m\x00\u202egnp.exe\u202c \u05e9\u05dc\u05d5\u05dd \"quoted\" & {{.}} javascript:1"

func hostile(t testing.TB) fixture { return fixture{pagetest.Hostile(t, nasty)} }

// hostilePages returns the pages that show hostile text.
func hostilePages(t *testing.T) map[string]fixturePage {
	f := hostile(t)
	noHistory := f
	noHistory.HistoryErr = errors.New(nasty)

	one := "/" + pathOf(f.Mounts[0].Path, nasty)
	return map[string]fixturePage{
		"index":               {f, "/"},
		"open steps":          {f, "/?step=open"},
		"hostile query":       {f, "/?q=%3Cscript%3E%D7%A9&state=%3Cscript%3E%E2%80%AE&mount=%3Cscript%3E&refresh=on&x=%22%3E%3Cscript%3E"},
		"one":                 {f, one},
		"one of a new state":  {f, "/" + pathOf(f.Mounts[0].Path, "two")},
		"one without history": {noHistory, one},
	}
}

type fixturePage struct {
	fixture
	target string
}

func TestHostileTextIsEscaped(t *testing.T) {
	for name, p := range hostilePages(t) {
		t.Run(name, func(t *testing.T) {
			w := p.get(t, p.target)
			if w.Code != 200 {
				t.Fatalf("got status %d", w.Code)
			}

			body := w.Body.String()
			if strings.Contains(strings.ToLower(body), "<script") {
				t.Error("a script is on the page")
			}
			if !strings.Contains(body, "&lt;script&gt;") {
				t.Error("the hostile text is not on the page, so this test proves nothing")
			}
			for _, r := range body {
				if isControlChar(r) {
					t.Fatalf("%U is on the page", r)
				}
			}
		})
	}
}

// Without isolation, right-to-left text would reorder the text beside it.
func TestRightToLeftTextIsIsolated(t *testing.T) {
	for name, p := range hostilePages(t) {
		t.Run(name, func(t *testing.T) {
			document := p.page(t, p.target)
			found := 0
			for _, n := range nodes(document, func(n *html.Node) bool { return n.Type == html.TextNode && strings.Contains(n.Data, "\u05e9") }) {
				found++
				if !within(n, "bdi", "title", "option") {
					t.Errorf("in <%s>: %q", n.Parent.Data, strings.TrimSpace(n.Data))
				}
			}

			if found == 0 && !strings.Contains(p.target, "?") {
				t.Error("the hostile text is not on the page, so this test proves nothing")
			}
		})
	}
}

func TestLinksWithHostileNamesResolve(t *testing.T) {
	f := hostile(t)
	links := 0
	for _, n := range elements(f.page(t, "/"), "a") {
		target := attr(n, "href")
		if !strings.HasPrefix(target, "integrations/") {
			continue
		}
		links++
		if w := f.get(t, "/"+target); w.Code != 200 {
			t.Errorf("%s answers %d", target, w.Code)
		}
	}

	if links < 4 {
		t.Errorf("there are %d links to integrations", links)
	}
}

func TestHiddenCharactersAreReplaced(t *testing.T) {
	for text, want := range map[string]string{
		"plain":                 "plain",
		"a\tb\r\nc":             "a\tb\r\nc",
		"\x00\x1b\x7f\u0085":    "\uFFFD\uFFFD\uFFFD\uFFFD",
		"a\u202eb\u2066c\u200f": "a\uFFFDb\uFFFDc\uFFFD",
		"\u2028\ufeff\u061c":    "\uFFFD\uFFFD\uFFFD",
		"שלום é 👩‍🔧":            "שלום é 👩‍🔧",
	} {
		if got := string(replaceControlChars([]byte(text))); got != want {
			t.Errorf("%q is shown as %q", text, got)
		}
	}
}

package browser_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
)

// badPage has one fault of each kind that these tests look for. It is served with the real page's Content-Security-Policy.
const badPage = `<!DOCTYPE html><html lang="en"><head><title>Bad</title><link rel="icon" href="data:,"></head>
<body style="margin: 9px" bgcolor="#ffffff"><main><h1>Bad</h1><script>alert(1)</script><img src="%s/x.png" alt="x">
<p><font color="#cccccc">pale</font></p><form action="/"><input name="q"></form><table width="3000"><tr><td>wide</td></tr></table></main></body></html>`

// The other tests pass when they find no fault, which proves something only if their checks can find one.
func TestChecksDetectFaultyPage(t *testing.T) {
	other := httptest.NewServer(http.NotFoundHandler())
	defer other.Close()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Security-Policy", "default-src 'none'; style-src 'self'; img-src 'self'; form-action 'self'; base-uri 'none'")
		fmt.Fprintf(w, badPage, other.URL)
	}))
	defer server.Close()

	b := open(t, server.URL, "/", desktop)
	violations, _ := inspect(t, b)
	for _, rule := range []string{"color-contrast", "label"} {
		if !slices.ContainsFunc(violations, func(f finding) bool { return f.Rule == rule }) {
			t.Errorf("axe-core does not find %s", rule)
		}
	}
	if len(overflowing(t, b)) < 2 {
		t.Error("what is too wide is not found")
	}

	evaluate[bool](t, b, "console.error('said'), setTimeout(() => { throw new Error('thrown') }), new Promise(r => setTimeout(() => r(true), 50))")
	faults, foreign := b.problems()
	all := strings.Join(faults, "\n")
	for _, part := range []string{"inline style", "inline script", other.URL + "/x.png", "console.error", "exception"} {
		if !strings.Contains(all, part) {
			t.Errorf("nothing is said of %s:\n%s", part, all)
		}
	}
	if want := other.URL + "/x.png"; !slices.Contains(foreign, want) {
		t.Errorf("requests to other servers = %q, want %s among them", foreign, want)
	}
}

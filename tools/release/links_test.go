package main

import (
	"path"
	"regexp"
	"strings"
	"testing"
)

// wantNoDeadLink checks that every relative link and picture of an unpacked archive leads to one of its files or folders.
func wantNoDeadLink(t *testing.T, files map[string]string) {
	t.Helper()
	exists := map[string]bool{}
	for name := range files {
		for ; name != "."; name = path.Dir(name) {
			exists[name] = true
		}
	}

	link := regexp.MustCompile(`(?m)(?:\]\(|src="|^\[[^\]]+\]: )([^)"#\s]+)`)
	count := 0
	for name, text := range files {
		if path.Ext(name) != ".md" {
			continue
		}

		for _, found := range link.FindAllStringSubmatch(text, -1) {
			if strings.Contains(found[1], ":") {
				continue
			}
			count++
			if !exists[path.Join(path.Dir(name), found[1])] {
				t.Errorf("%s links to %s, which is not in the archive", name, found[1])
			}
		}
	}

	if count < 100 {
		t.Errorf("the archive has only %d links", count)
	}
}

func TestOnlyLinksToTheSourceBecomeText(t *testing.T) {
	t.Parallel()
	const kept = "[a](setup.md#go) [b](#go) [c](https://example.com/doc.go) "
	got := unlink("docs/page.md", kept+"[the\nterms](../account/doc.go#L1) [client/doc.go](../client/doc.go)",
		func(name string) bool { return path.Ext(name) == ".go" })
	if want := kept + "the\nterms (`account/doc.go` in the source) client/doc.go (in the source)"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

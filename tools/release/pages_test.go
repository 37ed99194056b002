package main

import (
	"cmp"
	"path"
	"regexp"
	"strings"
	"testing"
)

// wantNoDeadLink checks that every relative link and picture of an unpacked archive leads to one of its files or folders, and
// to the heading that it names.
func wantNoDeadLink(t *testing.T, files map[string]string) {
	t.Helper()
	exists := map[string]bool{}
	for name := range files {
		for ; name != "."; name = path.Dir(name) {
			exists[name] = true
		}
	}

	link := regexp.MustCompile(`(?m)(?:\]\(|src="|^\[[^\]]+\]: )([^)"#\s]*)(?:#([^)\s]+))?`)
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
			target := path.Join(path.Dir(name), cmp.Or(found[1], path.Base(name)))
			if !exists[target] || found[2] != "" && !hasHeading(files[target], found[2]) {
				t.Errorf("%s links to %s#%s, which is not in the archive", name, found[1], found[2])
			}
		}
	}

	if count < 100 {
		t.Errorf("the archive has only %d links", count)
	}
}

var punctuation = regexp.MustCompile(`[^\pL\d _-]`)

// hasHeading reports whether a page has a heading with this anchor.
func hasHeading(page, anchor string) bool {
	for line := range strings.Lines(page) {
		if !strings.HasPrefix(line, "#") {
			continue
		}
		words := strings.TrimSpace(punctuation.ReplaceAllString(strings.ToLower(line), ""))
		if strings.ReplaceAll(words, " ", "-") == anchor {
			return true
		}
	}
	return false
}

// wantNoMake checks that the pages from the first one to the set-up need nothing of the source tree.
func wantNoMake(t *testing.T, files map[string]string, folder string) {
	t.Helper()
	source := regexp.MustCompile("(?m)^make .*|`make[ `].*|GNU make|bin/dev.env|<!--.*")
	for _, name := range []string{"README.md", "docs/install.md", "docs/tutorial.md", "docs/setup.md", "docs/upgrade.md", "docs/uninstall.md"} {
		if found := source.FindAllString(files[folder+"/"+name], -1); len(found) > 0 {
			t.Errorf("%s has %q", name, found)
		}
	}

	for _, link := range []string{"(docs/setup.md)", "(docs/tutorial.md)"} {
		if first, _, _ := strings.Cut(files[folder+"/README.md"], "\n## "); !strings.Contains(first, link) {
			t.Errorf("README.md does not begin with a link to %s", link)
		}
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

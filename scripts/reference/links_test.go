package main

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// Every relative link leads to a file and, if it names one, to a heading. Every page and example in docs has a link to it.
func TestRelativeLinks(t *testing.T) {
	t.Parallel()
	relative := regexp.MustCompile(`\]\(([^):#\s]*)(?:#([^)]+))?\)`)
	linked := map[string]bool{}
	for _, page := range readPages(t) {
		for _, found := range relative.FindAllStringSubmatch(page.text, -1) {
			target := page.path
			if found[1] != "" {
				target = filepath.Join(filepath.Dir(page.path), found[1])
				linked[target] = true
			}

			if _, err := os.Stat(filepath.Join(root, target)); err != nil {
				t.Errorf("%s links to %s, which does not exist", page.path, found[1])
			} else if found[2] != "" && !anchors(readFile(t, target))[found[2]] {
				t.Errorf("%s links to #%s, which is no heading of %s", page.path, found[2], target)
			}
		}
	}

	for _, pattern := range []string{"docs/*.md", "docs/*/*.md", "docs/*/*/*.md", "docs/examples/*/*"} {
		paths, _ := fs.Glob(os.DirFS(root), pattern) // the patterns are well-formed
		for _, path := range paths {
			if !linked[filepath.FromSlash(path)] {
				t.Errorf("no page links to %s", path)
			}
		}
	}
}

// Each page defines exactly the labels that its reference-style links use.
func TestReferenceLinks(t *testing.T) {
	t.Parallel()
	use := regexp.MustCompile(`\]\[([\w-]+)\]`)
	definition := regexp.MustCompile(`(?m)^\[([\w-]+)\]: \S`)
	for _, page := range readPages(t) {
		labels := func(pattern *regexp.Regexp) map[string]bool {
			all := map[string]bool{}
			for _, found := range pattern.FindAllStringSubmatch(page.text, -1) {
				all[found[1]] = true
			}
			return all
		}
		if diff := cmp.Diff(labels(use), labels(definition)); diff != "" {
			t.Errorf("%s has undefined (-) or unused (+) link labels:\n%s", page.path, diff)
		}
	}
}

// anchors returns the anchors that GitHub gives to the headings of a page.
func anchors(page string) map[string]bool {
	all := map[string]bool{}
	punctuation := regexp.MustCompile(`[^\w -]`)
	for _, heading := range regexp.MustCompile(`(?m)^#+ (.+)$`).FindAllStringSubmatch(page, -1) {
		all[strings.ReplaceAll(punctuation.ReplaceAllString(strings.ToLower(heading[1]), ""), " ", "-")] = true
	}
	return all
}

type markdownFile struct{ path, text string }

// readPages returns the Markdown pages of the manual.
func readPages(t *testing.T) []markdownFile {
	t.Helper()
	var all []markdownFile
	for _, pattern := range []string{"*.md", "docs/*.md", "docs/*/*.md", "docs/*/*/*.md", "deploy/*.md", "test/*.md"} {
		paths, err := filepath.Glob(filepath.Join(root, pattern))
		if err != nil || len(paths) == 0 {
			t.Fatalf("no page is %s (%v)", pattern, err)
		}

		for _, path := range paths {
			raw, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			all = append(all, markdownFile{strings.TrimPrefix(path, root+string(filepath.Separator)), string(raw)})
		}
	}

	return all
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	raw, err := os.ReadFile(filepath.Join(root, filepath.FromSlash(path)))
	if err != nil {
		t.Fatal(err)
	}
	return string(raw)
}

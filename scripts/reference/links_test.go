package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// Every relative link of the manual leads to a file and, if it names one, to a heading.
func TestLinksOfTheManual(t *testing.T) {
	t.Parallel()
	relative := regexp.MustCompile(`\]\(([^):#\s]*)(?:#([^)]+))?\)`)
	for _, page := range readPages(t) {
		for _, found := range relative.FindAllStringSubmatch(page.text, -1) {
			target := page.path
			if found[1] != "" {
				target = filepath.Join(filepath.Dir(page.path), found[1])
			}
			if _, err := os.Stat(filepath.Join(root, target)); err != nil {
				t.Errorf("%s links to %s, which does not exist", page.path, found[1])
			} else if found[2] != "" && !anchors(readFile(t, target))[found[2]] {
				t.Errorf("%s links to #%s, which is no heading of %s", page.path, found[2], target)
			}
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

func TestReadmeLinksEveryPage(t *testing.T) {
	t.Parallel()
	readme := readFile(t, "README.md")
	for _, page := range readPages(t) {
		if filepath.Dir(page.path) == "docs" && !strings.Contains(readme, "("+page.path) {
			t.Errorf("README.md has no link to %s", page.path)
		}
	}
}

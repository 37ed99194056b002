package main

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// relativeLink matches a Markdown link to a file, and captures its text and its path.
var relativeLink = regexp.MustCompile(`\[([^\]]+)\]\(([^):#\s]+)(?:#[^)]*)?\)`)

// sourcePart matches a part of a page that only somebody with the source tree can follow, and the empty line after it.
var sourcePart = regexp.MustCompile(`(?ms)^<!-- Only in the source: -->\r?$.*?^<!-- End\. -->[\r\n]*`)

// adaptPages replaces each page in files by a copy for somebody without the source tree. The copy lacks the parts that need the
// source, and its links to files that only the source has are plain text.
func (r release) adaptPages(source string, files []entry) error {
	sourceOnly := func(name string) bool {
		_, err := os.Stat(filepath.Join(source, name))
		return err == nil && !slices.ContainsFunc(files, func(e entry) bool { return strings.HasPrefix(e.name+"/", name+"/") })
	}
	for i, file := range files {
		if path.Ext(file.name) != ".md" {
			continue
		}

		text, err := os.ReadFile(file.from)
		if err != nil {
			return fmt.Errorf("read a page: %w", err)
		}

		kept := sourcePart.ReplaceAllString(string(text), "")
		page, err := r.note(fmt.Sprintf("page-%d.md", i), unlink(file.name, kept, sourceOnly))
		if err != nil {
			return err
		}
		files[i].from = page.from
	}

	return nil
}

// unlink returns the text of a page without the links for whose target sourceOnly reports true.
func unlink(page, text string, sourceOnly func(name string) bool) string {
	return relativeLink.ReplaceAllStringFunc(text, func(link string) string {
		parts := relativeLink.FindStringSubmatch(link)
		label := parts[1]
		target := path.Join(path.Dir(page), parts[2])
		switch {
		case !sourceOnly(target):
			return link
		case strings.Trim(label, "`") == target:
			return label + " (in the source)"
		default:
			return label + " (`" + target + "` in the source)"
		}
	})
}

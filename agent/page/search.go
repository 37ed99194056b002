package page

import (
	"slices"
	"strings"
	"time"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// A search holds the words that a reader typed into the search box. A row matches if it has all of them.
type search struct {
	words        []string // folded
	showsMounts  bool     // the rows name their mounts
	showsReaders bool     // the rows name the clients that read their passwords
}

func searchOf(q query) search {
	return search{words: strings.Fields(fold(q.SearchText)), showsReaders: q.MigrationStep != ""}
}

// fold returns text in lower case and without accents.
func fold(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.Is(unicode.Mn, r) {
			return -1
		}
		return unicode.ToLower(r)
	}, norm.NFKD.String(text))
}

// finds reports whether each word is part of a text that a row shows, or is one of the row's codes. A row does not show its codes, so a
// part of one would select it for no visible reason.
func (s search) finds(shown, codes []string) bool {
	text := fold(strings.Join(shown, "\n"))
	for _, word := range s.words {
		if !strings.Contains(text, word) && !slices.ContainsFunc(codes, func(code string) bool { return fold(code) == word }) {
			return false
		}
	}
	return true
}

func (s search) findsIntegration(r statusWithMount, now time.Time) bool {
	if len(s.words) == 0 {
		return true
	}

	shown := []string{r.Name, r.Username, r.Pod(), r.Owner, r.Description, badgeOf(r).Label}
	codes := []string{string(r.State), string(displayedSeverity(r)), string(r.Reason), r.ServerURL, r.mount.Path, r.Directory}
	codes = slices.Concat(codes, strings.Split(string(r.Reason), "_"), r.keywords(), fullNameWords(r.mount.Path, r.Name))
	if r.Token != nil {
		codes = append(codes, r.Token.Signer)
	}

	if s.showsMounts {
		shown = append(shown, r.mount.Path)
	}
	if s.showsReaders {
		for _, reader := range r.Usage.RecentReaders(now) {
			shown = append(shown, reader.Name)
			codes = append(codes, reader.EntityID)
		}
	}
	return s.finds(shown, codes)
}

// fullNameWords returns the search words for MOUNT/NAME, the form in which the page and notifications print a name. There are several only
// if the mount's path has spaces.
func fullNameWords(mount, name string) []string { return strings.Fields(mount + "/" + name) }

// Typed into the search box, these keywords select integrations whose scheduled rotation is off or whose roles changed.
const (
	keywordRotationOff = "rotation:off"
	keywordRoles       = "roles:changed"
)

func (m statusWithMount) keywords() (words []string) {
	if m.RotationOff() {
		words = append(words, keywordRotationOff)
	}
	if m.RolesChange != nil {
		words = append(words, keywordRoles)
	}
	return words
}

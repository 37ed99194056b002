package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// named is how a page names a test: by its package's folder and its own name.
var named = regexp.MustCompile("`([a-z0-9/]+)\\.(Test\\w+)`")

// A claim that rests on a test which was renamed or deleted rests on nothing.
func TestEveryTestThatAPageNamesExists(t *testing.T) {
	t.Parallel()
	folders := map[string]map[string]bool{}
	for _, page := range readPages(t) {
		for _, match := range named.FindAllStringSubmatch(page.text, -1) {
			folder, name := match[1], match[2]
			if folders[folder] == nil {
				folders[folder] = testsOf(t, folder)
			}
			if !folders[folder][name] {
				t.Errorf("%s names %s, which is not in %s", page.path, name, folder)
			}
		}
	}
}

// Each list item and table row of the threat model has tests in testdata/claims.txt. Items in bold are admitted risks, and need none.
func TestEveryClaimOfTheThreatModelHasATest(t *testing.T) {
	t.Parallel()
	lines := strings.Split(readFile(t, "docs/threat-model.md"), "\n")
	tested := map[int]bool{}
	for _, entry := range strings.Split(strings.TrimSpace(readFile(t, "scripts/reference/testdata/claims.txt")), "\n")[1:] {
		claim, tests, _ := strings.Cut(entry, "\t")
		at := slices.IndexFunc(lines, func(line string) bool { return strings.HasPrefix(strings.TrimLeft(line, "-| "), claim) })
		if at < 0 {
			t.Errorf("no claim starts with %q", claim)
		}
		tested[at] = true
		for test := range strings.SplitSeq(tests, " ") {
			if folder, name, _ := strings.Cut(test, "."); !testsOf(t, folder)[name] {
				t.Errorf("%q: there is no test %q", claim, test)
			}
		}
	}
	isClaim := regexp.MustCompile(`^[-|] [^*]`)
	for at, line := range lines {
		if isClaim.MatchString(line) && !strings.HasPrefix(lines[at+1], "|---") && !tested[at] {
			t.Errorf("docs/threat-model.md:%d has no entry in claims.txt: %s", at+1, line)
		}
	}
}

// On the page about Vault Enterprise, which cannot be run here, every feature says whether it was tried on a stand-in.
func TestEveryClaimAboutEnterpriseSaysWhetherItWasTried(t *testing.T) {
	t.Parallel()
	raw, err := os.ReadFile(filepath.Join(root, "docs", "enterprise.md"))
	if err != nil {
		t.Fatal(err)
	}
	claims, inTable := 0, false
	for number, line := range strings.Split(string(raw), "\n") {
		switch {
		case !strings.HasPrefix(line, "|"):
			inTable = false
		case strings.HasSuffix(line, "| tried |"):
			inTable = true
		case inTable && !strings.HasPrefix(line, "|---"):
			claims++
			if !strings.HasSuffix(line, "stand-in |") && !strings.HasSuffix(line, "not tried |") {
				t.Errorf("docs/enterprise.md:%d does not say whether it was tried: %s", number+1, line)
			}
		}
	}
	if claims < 9 {
		t.Errorf("found %d claims", claims)
	}
}

// The page about upgrades names every storage format, and the design names every key.
func TestUpgradePageNamesTheStorage(t *testing.T) {
	t.Parallel()
	source, err := os.ReadFile(filepath.Join(root, "rotation", "store", "storage.go"))
	if err != nil {
		t.Fatal(err)
	}
	raw, err := os.ReadFile(filepath.Join(root, "docs", "upgrade.md"))
	if err != nil {
		t.Fatal(err)
	}
	formats := regexp.MustCompile(`(?m)^\t\w+Version += (\d+)`).FindAllStringSubmatch(string(source), -1)
	if len(formats) < 3 {
		t.Errorf("found the formats %q only", formats)
	}
	for _, format := range formats {
		if !strings.Contains(string(raw), "\n| "+format[1]+" | ") {
			t.Errorf("docs/upgrade.md has no row for the storage format %s", format[1])
		}
	}
	if raw, err = os.ReadFile(filepath.Join(root, "docs", "design", "storage.md")); err != nil {
		t.Fatal(err)
	}
	keys := regexp.MustCompile(`(?m)^\t\w+(?:Key|Prefix) += "([a-z_]+/?)"`).FindAllStringSubmatch(string(source), -1)
	if len(keys) < 9 {
		t.Errorf("found the keys %q only", keys)
	}
	for _, key := range keys {
		if !strings.Contains(string(raw), "\n| `"+key[1]+"` | ") {
			t.Errorf("docs/design/storage.md has no row for %s", key[1])
		}
	}
}

type written struct{ path, text string }

// readPages reads the pages for people.
func readPages(t *testing.T) []written {
	t.Helper()
	var all []written
	for _, pattern := range []string{"*.md", "docs/*.md", "docs/*/*.md", "deploy/*.md"} {
		paths, err := filepath.Glob(filepath.Join(root, pattern))
		if err != nil || len(paths) == 0 {
			t.Fatalf("no page is %s (%v)", pattern, err)
		}
		for _, path := range paths {
			raw, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			all = append(all, written{strings.TrimPrefix(path, root+string(filepath.Separator)), string(raw)})
		}
	}
	return all
}

// testsOf are the tests in a folder of the source tree.
func testsOf(t *testing.T, folder string) map[string]bool {
	t.Helper()
	tests := map[string]bool{}
	files, err := filepath.Glob(filepath.Join(root, folder, "*_test.go"))
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, rest := range strings.Split(string(source), "\nfunc ")[1:] {
			name, _, _ := strings.Cut(rest, "(")
			tests[name] = true
		}
	}
	return tests
}

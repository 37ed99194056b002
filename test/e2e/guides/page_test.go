//go:build e2e

package guides_test

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

const root = "../../.."

// A step is a block of shell commands, or the part of one that follows a line "# as ROLE".
type step struct{ heading, role, commands string }

// readSteps returns the steps of a page in their order. Those that name no role get defaultRole. A block in a numbered list loses the
// list's indentation, as it does when a reader copies it from the rendered page.
func readSteps(t *testing.T, page, defaultRole string) []step {
	t.Helper()
	var steps []step
	heading, indent, inBlock := "", "", false
	for line := range strings.Lines(string(e2etest.ReadAll(t, filepath.Join(root, page)))) {
		trimmed := strings.TrimSpace(line)
		role, namesRole := strings.CutPrefix(trimmed, "# as ")
		switch {
		case trimmed == "```sh":
			steps, inBlock = append(steps, step{heading: heading, role: defaultRole}), true
			indent, _, _ = strings.Cut(line, "```")
		case trimmed == "```":
			inBlock = false
		case inBlock && namesRole:
			steps = append(steps, step{heading: heading, role: role})
		case inBlock:
			steps[len(steps)-1].commands += strings.TrimPrefix(line, indent)
		case strings.HasPrefix(line, "## "):
			heading = trimmed[len("## "):]
		}
	}

	return slices.DeleteFunc(steps, func(s step) bool { return s.commands == "" })
}

// cut splits steps before the first one whose heading starts with prefix.
func cut(t *testing.T, steps []step, prefix string) (before, from []step) {
	t.Helper()
	at := slices.IndexFunc(steps, func(s step) bool { return strings.HasPrefix(s.heading, prefix) })
	if at < 0 {
		t.Fatalf("there are no commands under a heading %q", prefix)
	}
	return steps[:at], steps[at:]
}

// section returns the steps under a heading.
func section(t *testing.T, steps []step, heading string) []step {
	t.Helper()
	_, from := cut(t, steps, heading)
	return slices.DeleteFunc(slices.Clone(from), func(s step) bool { return s.heading != heading })
}

// asInstaller gives the root token to the steps that name no role, and returns the steps.
func asInstaller(steps []step) []step {
	for i := range steps {
		steps[i].role = cmp.Or(steps[i].role, installer)
	}
	return steps
}

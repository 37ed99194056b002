package main

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/hashicorp/vault/sdk/framework"
)

// Phrases in the engine's schema that the heading of a group makes redundant.
var (
	readOnly  = regexp.MustCompile(`^Read only[:.] `)
	writeOnly = " Write-only."
)

// programFields lists, by path, the fields that are meant for programs. They follow the other fields, under a heading.
var programFields = map[string]struct {
	heading string
	names   []string
}{
	"/integrations/{name}": {"Fields for `import` and other tools", []string{
		"cas", "if_refused", "retry_refused", "oracle-financials-password", "oracle-financials-retry-attempts",
		"oracle-financials-server-url", "oracle-financials-timeout", "oracle-financials-username",
	}},
}

// internalFields lists, by path, the fields that only this project's programs need. They are on a page for contributors.
var internalFields = map[string][]string{
	"/creds/{name}": {
		"doubted_version", "failed_logins", "password_state", "refused_age", "refused_logins", "refused_version", "reported_logins",
		"standby_username", "test_result", "watch",
	},
	"/status/{name}": {"event_seq", "no_result", "oracle_message", "password_refused", "password_replaced", "release_refused"},
}

// fieldRow is one field of a path, with the operations that accept and return it.
type fieldRow struct {
	name, kind, description string
	sent, returned          []string
}

// fieldTable lists each field of a path once, for all of its operations.
type fieldTable []fieldRow

// add records the fields that an operation accepts (sent) or returns. It keeps the first description of a field, because request
// fields are added first and have more detail.
func (t *fieldTable) add(operation string, schema *framework.OASSchema, sent bool) {
	if schema == nil {
		return
	}

	for name, field := range schema.Properties {
		if sent && readOnly.MatchString(field.Description) {
			continue // accepted only so that a response can be written back
		}

		at := slices.IndexFunc(*t, func(row fieldRow) bool { return row.name == name })
		if at < 0 {
			at = len(*t)
			*t = append(*t, fieldRow{name: name, kind: typeOf(field), description: plainDescription(field.Description)})
		}

		row := &(*t)[at]
		if sent {
			row.sent = append(row.sent, operation)
		} else {
			row.returned = append(row.returned, operation)
		}
	}
}

func plainDescription(text string) string {
	phrase := readOnly.FindString(text)
	text = strings.TrimPrefix(strings.TrimSuffix(text, writeOnly), phrase)
	if phrase == "" || text == "" {
		return text
	}
	return string(unicode.ToUpper(rune(text[0]))) + text[1:]
}

// firstUses maps a field's name and description to the first path that has it.
type firstUses map[[2]string]string

// longDescription is the length in bytes above which a link replaces a repeated description.
const longDescription = 70

// write lists the fields of path on page, those for people first. The internal fields go to the page for contributors.
func (t fieldTable) write(page, forContributors *strings.Builder, path string, first firstUses) {
	var people, programs, internal fieldTable
	for _, row := range t {
		switch {
		case slices.Contains(internalFields[path], row.name):
			internal = append(internal, row)
		case slices.Contains(programFields[path].names, row.name):
			programs = append(programs, row)
		default:
			people = append(people, row)
		}
	}

	people.writeGroups(page, path, first)
	if len(programs) > 0 {
		fmt.Fprintf(page, "\n### %s\n", programFields[path].heading)
		programs.writeGroups(page, path, first)
	}
	if len(internal) > 0 {
		fmt.Fprintf(page, "\n[Further fields](contributors/internal-fields.md#%s) serve the agent and package `client`.\n", anchor(path))
		fmt.Fprintf(forContributors, "\n## `%s`\n", shown(path))
		internal.writeGroups(forContributors, path, firstUses{})
	}
}

// writeGroups lists the fields, grouped by the operations that use them, with parameters first.
func (t fieldTable) writeGroups(page *strings.Builder, path string, first firstUses) {
	slices.SortFunc(t, func(a, b fieldRow) int { return cmp.Or(cmp.Compare(b.use(), a.use()), cmp.Compare(a.name, b.name)) })
	for i, row := range t {
		if i == 0 || row.use() != t[i-1].use() {
			fmt.Fprintf(page, "\n%s:\n\n", row.use())
		}
		text := cell(row.description)
		key := [2]string{row.name, row.description}
		if earlier, found := first[key]; !found {
			first[key] = path
		} else if len(text) > longDescription && path != "/status/{name}" { // people read the status most, so it stays complete
			text = "See " + link(earlier) + "."
		}
		fmt.Fprintf(page, "- `%s` (%s): %s\n", row.name, row.kind, text)
	}
}

// use returns the heading of the field's group.
func (r fieldRow) use() string {
	switch {
	case len(r.returned) == 0:
		return "Sent with " + operations(r.sent)
	case len(r.sent) == 0:
		return "Returned by " + operations(r.returned)
	}
	return fmt.Sprintf("Sent with %s, and returned by %s", operations(r.sent), operations(r.returned))
}

// operations joins names of operations, with one word for those that write.
func operations(names []string) string {
	return strings.Replace(strings.Join(names, ", "), "create, update, patch", "write", 1)
}

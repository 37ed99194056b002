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

// Phrases in the engine's schema that the heading of a group, or the first table of the page, makes redundant.
var (
	readOnly  = regexp.MustCompile(`^Read only[:.] `)
	redundant = strings.NewReplacer(" Write-only.", "", " (default false)", "")
)

// borrowedFields lists, by path, the fields that a main path explains. One sentence replaces them.
var borrowedFields = map[string]struct {
	sentence string
	names    []string
}{
	"/integrations/{name}": {"A write also accepts the five field names that " + link("/connector/{name}") + " returns.", []string{
		"oracle-financials-password", "oracle-financials-retry-attempts", "oracle-financials-server-url", "oracle-financials-timeout",
		"oracle-financials-username",
	}},
	"/directories/{name}/reconcile": {"Sent with update: `action`, `count_reset` and `password`, as for " + link("/reconcile/{name}") + ".", []string{
		"action", "count_reset", "password",
	}},
}

// internalFields lists, by path, the fields that only this project's programs need. The page only names them, and
// openapi.json describes them.
var internalFields = map[string][]string{
	"/creds/{name}": {
		"doubted_version", "failed_logins", "login_limit", "own_failed_logins", "password_state", "reader_id", "refused_age", "refused_logins",
		"refused_version", "reported_logins", "standby_username", "test_result", "watch",
	},
	"/directories/{name}":  {"audit_users"},
	"/integrations/{name}": {"if_refused"},
	"/status/{name}": {
		"audit_users", "event_seq", "invalidation_failed", "no_result", "oracle_message", "password_invalidated",
		"password_logins_may_have_ended", "password_refused", "password_ended", "password_replaced", "password_retirement", "password_unused",
		"release_refused", "roles_change", "rules",
	},
	"/sweep": {"checked", "due", "failed", "remaining", "results", "rotated", "skipped"},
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
	text = strings.TrimPrefix(redundant.Replace(text), phrase)
	if phrase == "" || text == "" {
		return text
	}
	return string(unicode.ToUpper(rune(text[0]))) + text[1:]
}

// write lists the fields of path on page. The internal fields are only named.
func (t fieldTable) write(page *strings.Builder, path string) {
	var public fieldTable
	var internal []string
	for _, row := range t {
		if slices.Contains(internalFields[path], row.name) {
			internal = append(internal, "`"+row.name+"`")
		} else if !slices.Contains(borrowedFields[path].names, row.name) {
			public = append(public, row)
		}
	}

	public.writeGroups(page)
	if borrowed, found := borrowedFields[path]; found {
		fmt.Fprintf(page, "\n%s\n", borrowed.sentence)
	}
	if len(internal) > 0 {
		slices.Sort(internal)
		fmt.Fprintf(page, "\nFields for the agent and for client libraries, which [openapi.json](openapi.json) describes: %s.\n", strings.Join(internal, ", "))
	}
}

// writeGroups lists the fields, grouped by the operations that use them, with parameters first.
func (t fieldTable) writeGroups(page *strings.Builder) {
	slices.SortFunc(t, func(a, b fieldRow) int { return cmp.Or(cmp.Compare(b.use(), a.use()), cmp.Compare(a.name, b.name)) })
	for i, row := range t {
		if i == 0 || row.use() != t[i-1].use() {
			fmt.Fprintf(page, "\n%s:\n\n", row.use())
		}
		fmt.Fprintf(page, "- `%s` (%s): %s\n", row.name, row.kind, cell(row.description))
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

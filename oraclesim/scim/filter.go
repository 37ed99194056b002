// Package scim provides filters, paging and IDs for the SCIM APIs of the pod and its identity domain.
package scim

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"strings"

	"vault-plugin-secrets-oracle-financials/oraclesim/switches"
	"vault-plugin-secrets-oracle-financials/oraclesim/wire"
)

// A Filter is a SCIM filter of the form attribute eq "value", on the name or ID of a resource. Attributes and values are
// case-insensitive.
type Filter struct{ Attribute, Value string }

// filterForm matches a filter. The value is a JSON string, in which a quote is escaped as \" (RFC 7644, 3.4.2.2).
var filterForm = regexp.MustCompile(`^\s*([A-Za-z]+)\s+([A-Za-z]+)\s+("(?:[^"\\]|\\.)*")\s*$`)

// ParseFilter parses a filter on "id" or on the attribute with the given name. An empty filter matches every resource.
func ParseFilter(text, name string) (Filter, error) {
	if strings.TrimSpace(text) == "" {
		return Filter{}, nil
	}

	parts := filterForm.FindStringSubmatch(text)
	if parts == nil || !strings.EqualFold(parts[2], "eq") {
		return Filter{}, errors.New(`the filter is not of the form attribute eq "value"`)
	}

	f := Filter{Attribute: strings.ToLower(parts[1])}
	if f.Attribute != strings.ToLower(name) && f.Attribute != "id" {
		return Filter{}, fmt.Errorf("the attribute %s cannot be filtered by", parts[1])
	}
	if err := json.Unmarshal([]byte(parts[3]), &f.Value); err != nil {
		return Filter{}, errors.New("the filter's value is not a string")
	}
	return f, nil
}

// quotedOrOperator matches a quoted value, or else the operator "or".
var quotedOrOperator = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|\s(?i:or)\s`)

// SplitAtOr returns the terms of a filter that the operator "or" joins. An "or" inside a quoted value is text.
func SplitAtOr(text string) (terms []string) {
	start := 0
	for _, at := range quotedOrOperator.FindAllStringIndex(text, -1) {
		if text[at[0]] != '"' {
			terms = append(terms, text[start:at[0]])
			start = at[1]
		}
	}
	return append(terms, text[start:])
}

// ByID returns a filter for the resource with the given ID.
func ByID(id string) Filter { return Filter{Attribute: "id", Value: id} }

// ByName returns a filter for the resource with the given name.
func ByName(name string) Filter { return Filter{Attribute: "name", Value: name} }

// Matches reports whether f matches the resource with the given ID and name.
func (f Filter) Matches(id, name string) bool {
	switch f.Attribute {
	case "":
		return true
	case "id":
		return strings.EqualFold(f.Value, id)
	}
	return strings.EqualFold(f.Value, name)
}

// A Window is one page of a list. Start counts from 1.
type Window struct{ Start, Count int }

// ParseWindow parses the parameters startIndex and count. It uses defaultCount if count is absent.
func ParseWindow(query url.Values, defaultCount int) (Window, error) {
	start, startOK := wire.NaturalNumber(query.Get("startIndex"), 1)
	count, countOK := wire.NaturalNumber(query.Get("count"), defaultCount)
	if !startOK || !countOK {
		return Window{}, errors.New("startIndex and count must be whole numbers")
	}
	return Window{Start: max(start, 1), Count: count}, nil // values below 1 mean 1 (RFC 7644, 3.4.2.4)
}

// WindowOf returns the elements of list that are in w. The result is never nil, so it is encoded as a JSON array.
func WindowOf[T any](list []T, w Window) []T {
	first := min(w.Start-1, len(list))
	return append([]T{}, list[first:first+min(w.Count, len(list)-first)]...)
}

// AttributeNames splits the value of the "attributes" query parameter at commas and spaces.
func AttributeNames(parameter string) []string {
	return strings.FieldsFunc(parameter, func(r rune) bool { return r == ',' || r == ' ' })
}

// Identifier derives 32 hexadecimal digits from parts, so that IDs stay the same when the simulator restarts.
func Identifier(parts ...any) string {
	sum := sha256.Sum256([]byte(fmt.Sprintln(parts...)))
	return hex.EncodeToString(sum[:16])
}

// WithResources adds page to a SCIM list response. It omits an empty page if s.EmptyListOmitted is set.
func WithResources(page []map[string]any, s switches.Switches, list map[string]any) map[string]any {
	if len(page) > 0 || !s.EmptyListOmitted {
		list["Resources"] = page
	}
	return list
}

package oracle

import (
	"encoding/json"
	"time"
)

// An object is a JSON object decoded one member at a time. A missing, null or mistyped member is ignored without affecting the rest.
//
// It is a map because encoding/json matches struct fields case-insensitively. A struct would mistake another service's response,
// such as DynamoDB's Items and Count, for Oracle's items and count.
type object map[string]json.RawMessage

// objectFrom parses a JSON object. Any other input yields an object without members.
func objectFrom(text []byte) object {
	var o object
	if json.Unmarshal(text, &o) != nil {
		return nil
	}
	return o
}

func (o object) object(name string) object { return objectFrom(o[name]) }

// list returns the elements of an array member and reports whether it exists.
func (o object) list(name string) ([]json.RawMessage, bool) {
	return member[[]json.RawMessage](o, name)
}

// text returns a string member, or "" if there is none.
func (o object) text(name string) string {
	text, _ := member[string](o, name)
	return text
}

// number returns an integer member and reports whether it exists.
func (o object) number(name string) (int64, bool) { return member[int64](o, name) }

// decimal returns a number that may have a fraction or be quoted, or 0 if there is none.
func (o object) decimal(name string) float64 {
	number, _ := member[json.Number](o, name)
	value, _ := number.Float64()
	return value
}

func (o object) tristate(name string) Tristate {
	switch value, known := member[bool](o, name); {
	case !known:
		return NotKnown
	case value:
		return Yes
	}
	return No
}

// member decodes one member. It uses a pointer to tell null from the zero value.
func member[T any](o object, name string) (T, bool) {
	var value *T
	if json.Unmarshal(o[name], &value) != nil || value == nil {
		var none T
		return none, false
	}
	return *value, true
}

// The range of plausible years. Other years are placeholders or mistakes, and those after 9999 could not be stored.
const (
	firstYear = 2000
	lastYear  = 2199
)

// instant returns an RFC 3339 member in UTC, or the zero time if it is missing or implausible.
func (o object) instant(name string) time.Time {
	at, err := time.Parse(time.RFC3339, o.text(name)) // also accepts fractional seconds
	at = at.UTC()
	if err != nil || at.Year() < firstYear || at.Year() > lastYear {
		return time.Time{}
	}
	return at
}

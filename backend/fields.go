package backend

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hashicorp/vault/sdk/framework"

	"vault-plugin-secrets-oracle-financials/internal/input"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation/patch"
)

// aliases maps the field names that the connector/ path returns to the engine's own names. Requests may use either form.
var aliases = map[string]string{
	"oracle-financials-server-url":     "server_url",
	"oracle-financials-username":       "username",
	"oracle-financials-password":       "password",
	"oracle-financials-timeout":        "timeout",
	"oracle-financials-retry-attempts": "retry_attempts",
}

// secretFields lists the fields of requests that hold a secret.
var secretFields = []string{"password", "standby_password", "client_secret"}

// fields holds the values of a request, converted to the types in the path's schema. A nil value stands for JSON's null.
type fields map[string]any

// readFields converts the request's values to the types in schema. It skips unknown fields. Errors never quote a value,
// because it could be a misplaced secret.
func readFields(schema map[string]*framework.FieldSchema, sent map[string]any) (fields, error) {
	parsed := fields{}
	for name, raw := range sent {
		definition, known := schema[name]
		if !known || name == "name" { // the name comes from the path
			continue
		}

		if err := checkNotGarbled(name, raw); err != nil {
			return nil, err
		}
		value, err := parseValue(definition.Type, raw)
		if err != nil {
			return nil, usererror.BadRequest("%s must be %v", name, err)
		}

		// An alias and its original are one field.
		target := name
		if original, isAlias := aliases[name]; isAlias {
			target = original
		}
		if text, isText := value.(string); isText && slices.Contains(secretFields, target) {
			value = secret.TrimLineBreaks(text)
		}

		if other, sentTwice := parsed[target]; sentTwice && !sameValue(other, value) {
			return nil, usererror.BadRequest("%s was sent under two names with different values: send it once", target)
		}
		parsed[target] = value
	}

	return parsed, nil
}

// checkNotGarbled returns an error if a value, or an element of it, comes from a file that is not UTF-8. Vault's client has replaced that
// file's invalid bytes, so the engine cannot decode it.
func checkNotGarbled(name string, raw any) error {
	if !strings.ContainsFunc(fmt.Sprint(raw), input.IsGarbled) {
		return nil
	}

	advice := "save the file as UTF-8, not as UTF-16 or Windows-1252"
	if name == "ca_cert" {
		advice += ", or convert a binary file with openssl x509 -inform der"
	}
	return usererror.BadRequest("%s has a replacement character (U+FFFD) or a zero byte, so it was not UTF-8, and no login was sent: %s, and "+
		"send the value again", name, advice)
}

func sameValue(a, b any) bool { return fmt.Sprint(a) == fmt.Sprint(b) }

// parseValue converts raw to the given type. Its error completes the sentence "FIELD must be …".
func parseValue(kind framework.FieldType, raw any) (any, error) {
	if raw == nil {
		return nil, nil
	}
	if text, isText := raw.(string); isText {
		raw = input.Normalize(text)
	}

	switch kind { //nolint:exhaustive // the schema uses these; the others are refused below
	case framework.TypeString:
		if text, ok := raw.(string); ok {
			return text, nil
		}
		return nil, fmt.Errorf("a string")
	case framework.TypeInt, framework.TypeInt64:
		return parseWholeNumber(raw)
	case framework.TypeBool:
		return parseBool(raw)
	case framework.TypeDurationSecond:
		return parseDuration(raw)
	case framework.TypeTime:
		return parseTime(raw)
	case framework.TypeCommaStringSlice:
		return parseStringList(raw)
	case framework.TypeKVPairs:
		return parseMapPatch(raw)
	case framework.TypeSlice, framework.TypeStringSlice: // only read-only fields have these types; clients may send them back
		return raw, nil
	}

	return nil, fmt.Errorf("left out")
}

func parseWholeNumber(raw any) (any, error) {
	text := ""
	switch number := raw.(type) {
	case string:
		text = number
	case json.Number:
		text = number.String()
		if float, err := number.Float64(); err == nil && strings.ContainsAny(text, ".eE") {
			return parseWholeNumber(float) // some clients send 7200 as 7200.0
		}
	case int, int64:
		text = fmt.Sprint(number)
	case float64:
		text = strconv.FormatFloat(number, 'f', -1, 64)
	}

	if value, err := strconv.Atoi(text); err == nil {
		return value, nil
	}
	return nil, fmt.Errorf("a whole number")
}

func parseBool(raw any) (any, error) {
	switch value := raw.(type) {
	case bool:
		return value, nil
	case string:
		if parsed, err := strconv.ParseBool(value); err == nil {
			return parsed, nil
		}
	}
	return nil, fmt.Errorf("true or false")
}

// maxSeconds is the largest time.Duration in seconds, rounded down.
const maxSeconds = 9_000_000_000

// parseDuration parses whole seconds, a Go duration or a number of days such as 30d. It refuses values that would overflow.
func parseDuration(raw any) (any, error) {
	refused := fmt.Errorf("a number of seconds or a duration such as 90s, 24h or 30d")
	text, isText := raw.(string)
	if days, found := strings.CutSuffix(text, "d"); found {
		if n, err := strconv.ParseUint(days, 10, 64); err == nil && n <= maxSeconds/86400 {
			return time.Duration(n) * 24 * time.Hour, nil
		}
		return nil, refused
	}

	if number, err := parseWholeNumber(raw); err == nil {
		if seconds, ok := number.(int); ok && seconds >= 0 && seconds <= maxSeconds {
			return time.Duration(seconds) * time.Second, nil
		}
		return nil, refused
	}

	if value, err := time.ParseDuration(text); isText && err == nil && value >= 0 {
		return value, nil
	}
	return nil, refused
}

// parseTime parses a time in RFC 3339, or a shorter form of it. A time without an offset is UTC. The empty string is the zero time.
func parseTime(raw any) (any, error) {
	text, ok := raw.(string)
	if ok && text == "" {
		return time.Time{}, nil
	}

	text = strings.Replace(strings.TrimSpace(text), " ", "T", 1)
	for _, timeOfDay := range []string{"T15:04:05", "T15:04", ""} {
		for _, offset := range []string{"Z07:00", "Z0700", " Z07:00", " Z0700", ""} {
			if value, err := time.Parse(time.DateOnly+timeOfDay+offset, text); err == nil {
				return value.UTC(), nil
			}
		}
	}
	return nil, fmt.Errorf("a date or a time in RFC 3339, such as 2026-01-31 or 2026-01-31T06:00:00Z")
}

func parseStringList(raw any) (any, error) {
	refused := fmt.Errorf("a list of strings, or one string with commas")

	list := []string{}
	switch value := raw.(type) {
	case string:
		for part := range strings.SplitSeq(value, ",") {
			part = strings.TrimSpace(part)
			if part != "" {
				list = append(list, part)
			}
		}
		return list, nil
	case []string:
		return value, nil
	case []any:
		for _, element := range value {
			text, ok := element.(string)
			if !ok {
				return nil, refused
			}
			list = append(list, text)
		}
		return list, nil
	}

	return nil, refused
}

// mapPatch is a JSON merge patch for a map (RFC 7396). A string sets its key, null removes it, and other keys are unchanged.
type mapPatch map[string]patch.Field[string]

// parseMapPatch parses an object of strings, in which null removes a key. It also accepts the command line's "key=value" form.
func parseMapPatch(raw any) (any, error) {
	refused := fmt.Errorf("an object of strings, or key=value")

	pairs := mapPatch{}
	var assignments []any // each should be "key=value"
	switch value := raw.(type) {
	case map[string]string:
		for key, text := range value {
			pairs[key] = patch.Set(text)
		}
	case map[string]any:
		for key, element := range value {
			switch element := element.(type) {
			case string:
				pairs[strings.TrimSpace(key)] = patch.Set(strings.TrimSpace(element))
			case nil:
				pairs[strings.TrimSpace(key)] = patch.Null[string]()
			default:
				return nil, refused
			}
		}
	case string:
		assignments = []any{value}
	case []any:
		assignments = value
	default:
		return nil, refused
	}

	for _, assignment := range assignments {
		text, isText := assignment.(string)
		key, value, found := strings.Cut(text, "=")
		if !isText || !found {
			return nil, refused
		}
		pairs[strings.TrimSpace(key)] = patch.Set(strings.TrimSpace(value))
	}
	return pairs, nil
}

// field returns the named field, whose type in the schema must correspond to T.
func field[T any](f fields, name string) patch.Field[T] {
	raw, sent := f[name]
	value, typed := raw.(T)
	return patch.Field[T]{Value: value, Sent: sent, Null: sent && !typed}
}

// applyField stores the named field in target, or byDefault if the field is null. If the field is omitted, target is unchanged.
func applyField[T any](f fields, name string, target *T, byDefault T) {
	field[T](f, name).Apply(target, byDefault)
}

// get returns the named field, or byDefault if it is omitted or null.
func get[T any](f fields, name string, byDefault T) T {
	value := byDefault
	applyField(f, name, &value, byDefault)
	return value
}

// checkNoNulls returns an error if a field or a key of a map is null, which only a patch allows.
func (f fields) checkNoNulls() error {
	for name, value := range f {
		if value == nil {
			return usererror.BadRequest("%s must not be null: omit it", name)
		}
	}

	for name := range f {
		for _, element := range get(f, name, mapPatch{}) {
			if element.Null {
				return usererror.BadRequest("%s must be an object of strings: only a patch can remove a key with null", name)
			}
		}
	}
	return nil
}

// hasValue reports whether the request has a value other than null for a field.
func (f fields) hasValue(name string) bool { return f[name] != nil }

package config

import (
	"encoding"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"
)

// yamlDecoder decodes YAML nodes into a Config. It replaces the library's decoder, whose errors quote values that may be secrets.
type yamlDecoder struct {
	keyLocations *keyLocations
	faults       []Fault
}

func (c *Config) readTree(node *yaml.Node) []Fault {
	t := &yamlDecoder{keyLocations: c.keyLocations}
	t.rejectAliasesAndTags(node)
	if len(t.faults) == 0 {
		t.decodeSection("", node, reflect.ValueOf(c).Elem())
	}
	return t.faults
}

// maxFaults limits the number of syntax faults that are reported.
const maxFaults = 200

const maxList = 1000

func (d *yamlDecoder) addFault(node *yaml.Node, key, format string, args ...any) {
	place := fmt.Sprintf("%s:%d", d.keyLocations.file, node.Line)
	d.faults = append(d.faults, Fault{Place: place, Key: key, Text: fmt.Sprintf(format, args...)})
}

// rejectAliasesAndTags records a fault for each YAML anchor, alias and tag, because they hide a key's real value from the reader.
func (d *yamlDecoder) rejectAliasesAndTags(node *yaml.Node) {
	switch {
	case node.Kind == yaml.AliasNode, node.Anchor != "":
		d.addFault(node, "", "anchors (&) and aliases (*) are not allowed: write the value itself, in quotes if it begins with & or *")
		return
	case node.Style&yaml.TaggedStyle != 0:
		d.addFault(node, "", "tags (!) are not allowed: write the value without a tag, in quotes if it begins with an exclamation mark")
		return
	}

	for _, child := range node.Content {
		if len(d.faults) < maxFaults {
			d.rejectAliasesAndTags(child)
		}
	}
}

// decodeSection reads a mapping into a struct.
func (d *yamlDecoder) decodeSection(key string, node *yaml.Node, into reflect.Value) {
	if node.Kind != yaml.MappingNode {
		d.addFault(node, key, "needs keys below it, each on its own line: %s", strings.Join(keysOf(into.Type()), ", "))
		return
	}

	first := map[string]int{}
	for i := 0; i+1 < len(node.Content) && len(d.faults) < maxFaults; i += 2 {
		name := node.Content[i]
		value := node.Content[i+1]
		field, known := fieldOf(into, name.Value)
		switch before := first[name.Value]; {
		case !known:
			d.addUnknownKeyFault(key, name, into.Type())
		case before > 0:
			d.addFault(name, join(key, name.Value), "is set twice, first in line %d: remove one of the two", before)
		default:
			first[name.Value] = name.Line
			d.keyLocations.lines[join(key, name.Value)] = name.Line
			d.decodeValue(join(key, name.Value), value, field)
		}
	}
}

func (d *yamlDecoder) decodeValue(key string, node *yaml.Node, into reflect.Value) {
	if node.Kind == yaml.ScalarNode && (node.Tag == "!!null" || node.Value == "") {
		d.addFault(node, key, "has no value: set one, or remove the line")
		return
	}

	kind := into.Kind()
	switch {
	case kind == reflect.Struct:
		d.decodeSection(key, node, into)
	case kind == reflect.Slice:
		d.decodeList(key, node, into)
	case node.Kind != yaml.ScalarNode:
		d.addFault(node, key, "must be a single value, not a list or keys: write it on this line, in quotes if it begins with a bracket")
	default:
		d.decodeScalar(key, node, into)
	}
}

// decodeScalar stores the value of a node in a field, or records a fault if it does not suit the field's type.
func (d *yamlDecoder) decodeScalar(key string, node *yaml.Node, into reflect.Value) {
	if _, ok := into.Interface().(time.Duration); ok {
		duration, err := readDuration(node.Value)
		if err != nil {
			d.addFault(node, key, "%s", err)
		}
		into.SetInt(int64(duration))
		return
	}

	if into.Kind() == reflect.Bool {
		if node.Tag != "!!bool" {
			d.addFault(node, key, "must be true or false")
		}
		into.SetBool(strings.EqualFold(node.Value, "true"))
		return
	}

	if into.Type() == reflect.TypeFor[int]() {
		if node.Tag != "!!int" || node.Decode(into.Addr().Interface()) != nil {
			d.addFault(node, key, "must be a whole number")
		}
		return
	}

	if node.Tag != "!!str" {
		d.addFault(node, key, "must be text: put the value in quotes")
		return
	}

	if reader, ok := into.Addr().Interface().(encoding.TextUnmarshaler); ok {
		if err := reader.UnmarshalText([]byte(node.Value)); err != nil {
			d.addFault(node, key, "%s", err)
		}
		return
	}
	into.SetString(node.Value)
}

func (d *yamlDecoder) decodeList(key string, node *yaml.Node, into reflect.Value) {
	if node.Kind != yaml.SequenceNode {
		d.addFault(node, key, "must be a list: write each entry on its own line that begins with a hyphen")
		return
	}
	if len(node.Content) > maxList {
		d.addFault(node, key, "has more than %d entries: remove some", maxList)
		return
	}

	into.Set(reflect.MakeSlice(into.Type(), len(node.Content), len(node.Content)))
	for i, child := range node.Content {
		if len(d.faults) >= maxFaults {
			return
		}
		at := fmt.Sprintf("%s[%d]", key, i)
		d.keyLocations.lines[at] = child.Line
		if element, ok := into.Index(i).Addr().Interface().(interface{ setDefaults() }); ok {
			element.setDefaults()
		}
		d.decodeValue(at, child, into.Index(i))
	}
}

// durationPattern matches the accepted durations: unsigned, and in units from ms to h.
var durationPattern = regexp.MustCompile(`^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$`)

// readDuration parses a duration such as "60s", "1h30m" or "0".
func readDuration(text string) (time.Duration, error) {
	if text == "0" {
		return 0, nil
	}
	if _, err := strconv.ParseFloat(text, 64); err == nil {
		return 0, errors.New("is a number without a unit: write 60s for sixty seconds, or 24h for a day")
	}
	if !durationPattern.MatchString(text) {
		return 0, errors.New("must be a number with a unit, ms, s, m or h: write 60s, or 24h for a day")
	}

	duration, err := time.ParseDuration(text)
	if err != nil {
		return 0, errors.New("is too large: write a duration of at most a few years, in h")
	}
	return duration, nil
}

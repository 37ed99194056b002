package config

import (
	"reflect"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

func keyOf(field reflect.StructField) string { return field.Tag.Get("yaml") }

// keysOf returns the YAML keys of a struct type in declaration order.
func keysOf(section reflect.Type) []string {
	var keys []string
	for field := range section.Fields() {
		if key := keyOf(field); key != "" {
			keys = append(keys, key)
		}
	}
	return keys
}

func fieldOf(section reflect.Value, key string) (reflect.Value, bool) {
	at := slices.IndexFunc(reflect.VisibleFields(section.Type()), func(f reflect.StructField) bool { return key != "" && keyOf(f) == key })
	if at < 0 {
		return reflect.Value{}, false
	}
	return section.Field(at), true
}

// isSet reports whether a key of a section, such as Auth or Receiver, has a value.
func isSet(section any, key string) bool {
	field, known := fieldOf(reflect.ValueOf(section), key)
	return known && !field.IsZero()
}

func join(section, key string) string {
	if section == "" {
		return key
	}
	return section + "." + key
}

// quotableKeyPattern matches unknown keys that are safe to quote in an error. Other text may be a misplaced secret.
var quotableKeyPattern = regexp.MustCompile(`^[A-Za-z][A-Za-z_-]{0,29}$`)

// addUnknownKeyFault records a fault that lists the valid keys of a section.
func (d *yamlDecoder) addUnknownKeyFault(section string, name *yaml.Node, of reflect.Type) {
	valid := strings.Join(keysOf(of), ", ")
	if quotableKeyPattern.MatchString(name.Value) {
		d.addFault(name, join(section, name.Value), "is an unknown key: the valid keys here are %s", valid)
	} else {
		d.addFault(name, section, "unknown key: the valid keys here are %s", valid)
	}
}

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

func join(section, key string) string {
	if section == "" {
		return key
	}
	return section + "." + key
}

// quotableKeyPattern matches unknown keys that are safe to quote in an error. Other text may be a misplaced secret.
var quotableKeyPattern = regexp.MustCompile(`^[A-Za-z][A-Za-z_-]{0,29}$`)

// addUnknownKeyFault records a fault for an unknown key. If possible, the fault suggests the correct spelling or section.
func (d *yamlDecoder) addUnknownKeyFault(section string, name *yaml.Node, of reflect.Type) {
	// Text that does not look like a key is not quoted, because it may be a secret.
	if !quotableKeyPattern.MatchString(name.Value) {
		d.addFault(name, section, "unknown key: the valid keys here are %s", strings.Join(keysOf(of), ", "))
		return
	}

	key := join(section, name.Value)
	written := lowerSnakeCase(name.Value)
	if sentence := inlineSecretAdvice(section, written); sentence != "" {
		d.addFault(name, key, "%s", sentence)
		return
	}
	// Look for keys of Match before misspellings, or "names" would be reported as a misspelling of "name".
	if of == reflect.TypeFor[Receiver]() && slices.Contains(keysOfType[Match](), written) {
		d.addFault(name, key, "is in the wrong place: indent it under match")
		return
	}
	if meant := nearest(written, keysOf(of)); meant != "" {
		d.addFault(name, key, "is an unknown key: did you mean %s?", meant)
		return
	}

	// Under match, a key such as mounts is meant as a filter for the receiver. Do not advise moving it to the section that has such a key,
	// because there it would change what the agent watches.
	isCriterion := of == reflect.TypeFor[Match]() && !slices.Contains(keysOfType[Receiver](), written)
	if !isCriterion && slices.Contains(keysOfType[Config](), written) {
		d.addFault(name, key, "is in the wrong place: move it to the top level, without indentation")
		return
	}
	if home := findSection(written, reflect.TypeFor[Config](), ""); !isCriterion && home != "" {
		d.addFault(name, key, "is in the wrong place: move it under %s", home)
		return
	}

	d.addFault(name, key, "is an unknown key: the valid keys here are %s", strings.Join(keysOf(of), ", "))
}

// inlineSecretAdvice returns the error text for a key that would put a secret into the configuration, or "" for other keys.
func inlineSecretAdvice(section, name string) string {
	const never = "secrets are not allowed in this file: "
	receiver := strings.HasPrefix(section, "receivers[")
	switch {
	case receiver && slices.Contains([]string{"routing_key", "integration_key", "service_key"}, name):
		return never + "put it into a file that only the agent can read, and name that file in routing_key_file"
	case receiver && slices.Contains([]string{"secret", "signing_secret"}, name):
		return never + "put it into a file that only the agent can read, and name that file in secret_file"
	case receiver && name == "client_secret":
		return never + "put it into a file that only the agent can read, and name that file in client_secret_file"
	case receiver && slices.Contains([]string{"password", "smtp_password", "auth_password"}, name):
		return never + "put it into a file that only the agent can read, and name that file in password_file (e-mail), " +
			"or put the whole address with it into the file that url_file names (other types)"
	case receiver && slices.Contains([]string{"token", "bearer_token", "api_key"}, name):
		return never + "put the whole address with it into a file that only the agent can read, and name that file in url_file"
	case name == "heartbeat_url", name == "heartbeat":
		return never + "put the address into a file that only the agent can read, and name that file in heartbeat_url_file, at the top level"
	case name == "token":
		return never + "name the file with it in vault.auth.token_file, with method token_file, or give it as VAULT_TOKEN"
	case name == "secret_id", name == "secret":
		return never + "put it into a file that only the agent can read, and name that file in vault.auth.secret_id_file"
	case name == "jwt":
		return never + "name the file with it in vault.auth.jwt_file"
	case name == "password":
		return never + "the agent does not log in to Vault with a password, so use one of the methods of vault.auth.method"
	case name == "basic_auth_users", name == "tls_server_config":
		return "belongs in a separate file, in the format of Prometheus exporters: name that file in web_config_file"
	}

	return ""
}

func lowerSnakeCase(name string) string {
	return strings.ReplaceAll(strings.ToLower(name), "-", "_")
}

// findSection returns the path of the first nested section that has key, or "" if there is none.
func findSection(key string, section reflect.Type, path string) string {
	for field := range section.Fields() {
		fieldType := field.Type
		fieldPath := join(path, keyOf(field))
		if keyOf(field) == "" {
			continue
		}

		if fieldType.Kind() == reflect.Slice {
			fieldType = fieldType.Elem()
			fieldPath += "[]"
		}

		if fieldType.Kind() != reflect.Struct {
			continue
		}
		if slices.Contains(keysOf(fieldType), key) {
			return strings.ReplaceAll(fieldPath, "[]", "")
		}
		if home := findSection(key, fieldType, fieldPath); home != "" {
			return home
		}
	}

	return ""
}

// nearest returns the candidate that is most similar to word, or "" if none is similar enough. It allows one edit for every three letters
// of word, up to two edits.
func nearest(word string, of []string) string {
	best := ""
	least := min(2, len(word)/3) + 1
	for _, candidate := range of {
		if away := distance(word, candidate); away < least {
			best = candidate
			least = away
		}
	}
	return best
}

// distance returns the Levenshtein distance between two words.
func distance(from, to string) int {
	row := make([]int, len(to)+1)
	for i := range row {
		row[i] = i
	}

	for i := range len(from) {
		diagonal := row[0]
		row[0] = i + 1
		for j := range len(to) {
			change := diagonal
			if from[i] != to[j] {
				change++
			}
			diagonal = row[j+1]
			row[j+1] = min(change, row[j]+1, row[j+1]+1)
		}
	}

	return row[len(to)]
}

func keysOfType[T any]() []string { return keysOf(reflect.TypeFor[T]()) }

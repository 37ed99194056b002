package config_test

import (
	"bytes"
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/santhosh-tekuri/jsonschema/v6"
	"go.yaml.in/yaml/v3"

	"vault-plugin-secrets-oracle-financials/agent/config"
)

const (
	schemaFile  = "../../deploy/agent/config.schema.json"
	exampleFile = "../../deploy/agent/config.example.yaml"
)

// rawSchema returns the published schema as decoded JSON.
func rawSchema(t *testing.T) map[string]any {
	t.Helper()
	text, err := os.ReadFile(schemaFile)
	if err != nil {
		t.Fatal(err)
	}
	var schema map[string]any
	if err := json.Unmarshal(text, &schema); err != nil {
		t.Fatal(err)
	}
	return schema
}

func compileSchema(t testing.TB) *jsonschema.Schema {
	t.Helper()
	document, err := jsonschema.UnmarshalJSON(bytes.NewReader(must(os.ReadFile(schemaFile))(t)))
	if err != nil {
		t.Fatal(err)
	}
	compiler := jsonschema.NewCompiler()
	if err := compiler.AddResource("urn:schema", document); err != nil {
		t.Fatal(err)
	}
	return must(compiler.Compile("urn:schema"))(t)
}

func must[T any](value T, err error) func(testing.TB) T {
	return func(t testing.TB) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return value
	}
}

// validateBySchema validates a YAML text against the schema. A YAML syntax error is returned too.
func validateBySchema(schema *jsonschema.Schema, text []byte) error {
	var document any
	if err := yaml.Unmarshal(text, &document); err != nil {
		return err
	}
	if document == nil { // a file without a document counts as an empty mapping
		document = map[string]any{}
	}

	asJSON, err := json.Marshal(document)
	if err != nil {
		return err
	}
	value, err := jsonschema.UnmarshalJSON(bytes.NewReader(asJSON))
	if err != nil {
		return err
	}
	return schema.Validate(value)
}

// structKeys returns the dotted name of every key in the Go structs.
func structKeys(section reflect.Type, path string) []string {
	var keys []string
	for field := range section.Fields() {
		key := field.Tag.Get("yaml")
		if key == "" {
			continue
		}
		below := field.Type
		if below.Kind() == reflect.Slice {
			below = below.Elem()
		}

		keys = append(keys, path+key)
		if below.Kind() == reflect.Struct {
			keys = append(keys, structKeys(below, path+key+".")...)
		}
	}

	return keys
}

// schemaKeys returns the schema of every key below object, by dotted name.
func schemaKeys(root, object map[string]any, path string) map[string]map[string]any {
	keys := map[string]map[string]any{}
	properties, _ := resolveRef(root, object)["properties"].(map[string]any)
	for name, got := range properties {
		property := got.(map[string]any)
		keys[path+name] = property
		below := resolveRef(root, property)
		if items, ok := below["items"].(map[string]any); ok {
			below = resolveRef(root, items)
		}
		maps.Copy(keys, schemaKeys(root, below, path+name+"."))
	}
	return keys
}

func resolveRef(root, object map[string]any) map[string]any {
	target, ok := object["$ref"].(string)
	if !ok {
		return object
	}
	return root["$defs"].(map[string]any)[strings.TrimPrefix(target, "#/$defs/")].(map[string]any)
}

func TestSchemaAndLoaderHaveSameKeys(t *testing.T) {
	t.Parallel()
	root := rawSchema(t)
	got := slices.Sorted(maps.Keys(schemaKeys(root, root, "")))
	want := slices.Sorted(slices.Values(structKeys(reflect.TypeFor[config.Config](), "")))
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("loader (-) and schema (+) differ:\n%s", diff)
	}
	if len(want) < 35 {
		t.Errorf("only %d keys were compared", len(want))
	}
}

func TestSchemaForbidsUnknownKeys(t *testing.T) {
	t.Parallel()
	var walk func(path string, value any)
	walk = func(path string, value any) {
		object, isObject := value.(map[string]any)
		if !isObject {
			return
		}
		if object["type"] == "object" && object["additionalProperties"] != false {
			t.Errorf("%s takes keys that it does not name", path)
		}

		for key, below := range object {
			walk(path+"/"+key, below)
		}
	}

	walk("", rawSchema(t))
}

func TestSchemaAndLoaderHaveSameDefaults(t *testing.T) {
	t.Parallel()
	root := rawSchema(t)
	keys := schemaKeys(root, root, "")
	var text strings.Builder
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		if value, has := keys[key]["default"]; has && !strings.Contains(key, ".") && key != "receivers" && key != "proxies" {
			text.WriteString(key + ": " + string(must(json.Marshal(value))(t)) + "\n")
		}
	}

	got, err := config.Parse("schema.yaml", []byte(text.String()+receiver(keys, t)), noEnvironment)
	if err != nil {
		t.Fatal(err)
	}
	want := must(config.Parse("bare.yaml", []byte(receiver(nil, t)), noEnvironment))(t)
	if !got.Equal(want) || strings.Count(text.String(), "\n") < 5 {
		t.Errorf("with the schema's defaults\n%s\ngot:  %+v\nwant: %+v", text.String(), got, want)
	}
	if method := keys["vault.auth.method"]["default"]; method != string(config.Defaults().Vault.Auth.Method) {
		t.Errorf("the schema says that the method is %v by default", method)
	}
}

// receiver returns a configuration with one receiver, which sets the defaults given in keys explicitly.
func receiver(keys map[string]map[string]any, t *testing.T) string {
	t.Helper()
	text := "state_dir: /var/lib/agent\nreceivers:\n  - name: a\n    type: slack\n    url_file: /etc/a\n"
	for key, property := range keys {
		name, found := strings.CutPrefix(key, "receivers.")
		if value, has := property["default"]; found && has && !strings.Contains(name, ".") && name != "quiet_hours" {
			text += "    " + name + ": " + string(must(json.Marshal(value))(t)) + "\n"
		}
	}
	return text
}

// loaderOnlyFiles returns the invalid files that a JSON schema cannot reject.
func loaderOnlyFiles() []string {
	return []string{
		"alias",                      // a schema sees the resolved alias
		"tag",                        // a schema sees no tags
		"merge-key",                  // a schema sees the merged result
		"second-document",            // only the first document is validated
		"second-document-broken",     // the same
		"interval-short",             // a schema cannot compare a string with a number
		"interval-overflow",          // the same
		"listen-port",                // the same
		"receiver-without-state-dir", // an environment variable may set state_dir
	}
}

func TestSchemaRejectsInvalidFiles(t *testing.T) {
	t.Parallel()
	schema := compileSchema(t)
	for _, file := range badFiles(t) {
		name := strings.TrimSuffix(filepath.Base(file), ".yaml")
		err := validateBySchema(schema, must(os.ReadFile(file))(t))
		if known := slices.Contains(loaderOnlyFiles(), name); (err == nil) != known {
			t.Errorf("%s: the schema says %v", name, err)
		}
	}
}

package backend

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/internal/input"
	"vault-plugin-secrets-oracle-financials/internal/prose"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

// checkNoIgnoredFields returns an error if a write or a deletion has a field that it would ignore.
func checkNoIgnoredFields(path *framework.Path, req *logical.Request) error {
	if isWrite(req.Operation) {
		return checkFieldNames(path, withoutIgnorableFields(path, req))
	}

	for name, value := range req.Data {
		harmless := name == "force" || (name == "dry_run" && fmt.Sprint(value) == "false")
		if req.Operation == logical.DeleteOperation && !harmless {
			return usererror.New(usererror.UnknownField, "%s. Nothing was deleted, because a deletion has no dry run and takes no field but "+
				"force. Omit the other fields", unknownFieldText([]string{name}))
		}
	}
	return nil
}

// checkFieldNames returns an error that lists the fields of a path, if a write has any other.
//
// In "vault write … hunter2=" the name is the secret, and Vault's audit log has errors in clear text. So the error repeats only a
// harmless name. For any other it lists the request's valid names, and the caller finds the unknown one by elimination.
func checkFieldNames(path *framework.Path, sent map[string]any) error {
	if isJSONParsedAsForm(sent) {
		return usererror.BadRequest("the body is JSON, but was read as a form, because there is text before its first brace. Remove that text, " +
			"save the file as UTF-8 without a byte-order mark, and send it again")
	}

	var valid, unknown []string
	for _, name := range slices.Sorted(maps.Keys(sent)) {
		switch {
		case accepts(path, name):
			valid = append(valid, name)
		case isAPIToken(path, name):
			return usererror.New(usererror.UnknownField, "unknown field; omit the API token, because Fusion's REST API takes a user name "+
				"and password, and a signer gets tokens from the identity domain. This path accepts %s", fieldList(path))
		default:
			unknown = append(unknown, name)
		}
	}
	if len(unknown) == 0 {
		return nil
	}

	text := unknownFieldText(unknown) + "."
	if !slices.ContainsFunc(unknown, input.HarmlessName) {
		text = "unknown field; its name is not repeated here, because it could be a misplaced secret."
		if len(valid) > 0 {
			text += " It is not " + prose.Or(valid) + "."
		}
	}
	if strings.Trim(path.Pattern, "^$") == "config" { // most secrets engines take their login here
		text += " An Oracle user is stored at integrations/NAME."
	}
	return usererror.New(usererror.UnknownField, "%s This path accepts %s", text, fieldList(path))
}

// unknownFieldText returns the beginning of the error about unknown fields, with those of their names that are harmless.
func unknownFieldText(names []string) string {
	names = slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !input.HarmlessName(name) })
	if len(names) > 1 {
		return "unknown fields " + usererror.SomeOf(names)
	}
	return strings.TrimSpace("unknown field " + usererror.SomeOf(names))
}

// withoutIgnorableFields returns a write's data without the unknown fields that can safely be ignored. These are empty lists and a field
// "name" that repeats the last part of the path, both of which Bank-Vaults adds to every write, and an empty API token, which comes from a
// connector's form.
func withoutIgnorableFields(path *framework.Path, req *logical.Request) map[string]any {
	lastPart := req.Path[strings.LastIndex(req.Path, "/")+1:]
	sent := maps.Clone(req.Data)
	maps.DeleteFunc(sent, func(field string, value any) bool {
		if list, isList := value.([]any); isList {
			return len(list) == 0 && !accepts(path, field)
		}
		if isAPIToken(path, field) {
			return value == nil || strings.TrimSpace(fmt.Sprint(value)) == ""
		}
		return field == "name" && value == lastPart
	})
	return sent
}

// isAPIToken reports whether field is the API token that the forms of connectors have beside the user name.
func isAPIToken(path *framework.Path, field string) bool {
	plain := strings.TrimPrefix(strings.ReplaceAll(strings.ToLower(field), "-", "_"), "oracle_financials_")
	return accepts(path, "username") && slices.Contains([]string{"api_token", "api_key", "token"}, plain)
}

// accepts reports whether a request to path may have the field. The field "name" is in the schema, but comes from the path.
func accepts(path *framework.Path, field string) bool {
	return path.Fields[field] != nil && field != "name"
}

// fieldList lists the fields that path accepts, without aliases.
func fieldList(path *framework.Path) string {
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(path.Fields)), func(name string) bool { return !accepts(path, name) || aliases[name] != "" })
	return cmp.Or(strings.Join(names, ", "), "no fields")
}

// isJSONParsedAsForm reports whether Vault parsed a JSON body as a form, which it does if text precedes the opening brace. The brace
// then appears in a field name.
func isJSONParsedAsForm(sent map[string]any) bool {
	for name := range sent {
		if strings.Contains(name, "{") {
			return true
		}
	}
	return false
}

package backend

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

// maxExplained is how many unknown fields one error explains.
const maxExplained = 3

// synonyms maps a field to other names for it, from connectors' set-up guides, other secrets engines and other paths of this engine.
var synonyms = map[string][]string{
	"server_url":      {"url", "server", "host", "hostname", "base_url", "instance_url", "endpoint", "rest_api_url", "rest_url", "connection_url"},
	"url":             {"server_url", "server", "host", "hostname", "base_url", "domain_url"},
	"username":        {"user", "login", "user_id"},
	"password":        {"pass", "passwd", "pwd"},
	"client_secret":   {"secret"},
	"token_url":       {"token_endpoint", "domain_url"},
	"ca_cert":         {"ca", "ca_file", "ca_certificate", "certificate"},
	"retry_attempts":  {"retries", "max_retries"},
	"probes":          {"test_endpoints", "endpoints"},
	"check_period":    {"check_interval"},
	"rotation_period": {"rotation_interval"},
}

// unsupportedFieldAdvice explains the names that people expect, and for which the engine has no field.
var unsupportedFieldAdvice = map[string]string{
	"api_token":       noAPITokenAdvice,
	"api_key":         noAPITokenAdvice,
	"token":           noAPITokenAdvice,
	"name":            "the name is the last part of the path",
	"insecure_tls":    tlsAlwaysVerifiedAdvice,
	"tls_skip_verify": tlsAlwaysVerifiedAdvice,
	"grant_type":      "omit it, because a client secret always uses client_credentials, and a signer the JWT assertion grant",
	"rotation_policy": "omit it, because the engine repeats a failed rotation by its own rules",
}

const (
	noAPITokenAdvice        = "omit it, because Fusion's REST API takes a user name and password, and a signer gets tokens from the identity domain"
	tlsAlwaysVerifiedAdvice = "the engine always verifies certificates, and takes a private CA as ca_cert"
)

// fieldNameRegexp matches names that consist only of letters, "_" and "-". No other unknown name is repeated in an error, because a
// misplaced secret such as Password1 would otherwise pass for a typo of the field password.
var fieldNameRegexp = regexp.MustCompile(`^[A-Za-z_-]+$`)

// checkFieldNames returns an error if a write has fields that its path does not accept.
//
// In "vault write … hunter2=" the name is the secret, and Vault's audit log has errors in clear text. So the error repeats only names that
// the engine knows or that are a typo of one.
//
// Released agents recognize an engine that is too old for a field by this error (see engine.IsUnknownFieldError). It must begin with
// "unknown field;" and list the accepted fields. It must not name dry_run or retry_refused if the path lacks them.
func (b *backend) checkFieldNames(path *framework.Path, sent map[string]any) error {
	if isJSONParsedAsForm(sent) {
		return usererror.BadRequest("the body is JSON, but was read as a form, because there is text before its first brace: " +
			"remove that text, save the file as UTF-8 without a byte-order mark, and send it again")
	}

	var explanations, accepted []string
	for _, name := range slices.Sorted(maps.Keys(sent)) {
		if accepts(path, name) {
			accepted = append(accepted, name)
		} else if text := b.unknownFieldText(path, name); text != "" {
			explanations = append(explanations, text)
		}
	}
	if len(accepted) == len(sent) {
		return nil
	}

	// An unknown name without an explanation may be a secret, so the error must not repeat it. The error lists the request's valid names
	// instead, so that the caller can find the unknown one by elimination.
	hasUnsafeName := len(accepted)+len(explanations) < len(sent)
	explanations = explanations[:min(len(explanations), maxExplained)]
	if hasUnsafeName {
		text := "one name is not repeated here, because it could be a misplaced secret."
		if len(accepted) > 0 {
			text += " It is not " + strings.Join(accepted, " or ") + "."
		}
		explanations = append(explanations, text)
	}

	text := "unknown field; " + strings.Join(withoutRepeatedAdvice(explanations), " Also, ")

	// The agent concludes that the engine is too old for dry_run or retry_refused if this error does not mention the field. So if the
	// request has one of them and the path accepts it, append the list of accepted fields, which mentions it.
	agentNeedsList := slices.Contains(accepted, "dry_run") || slices.Contains(accepted, "retry_refused")
	if hasUnsafeName || agentNeedsList {
		text += " This path accepts " + cmp.Or(strings.Join(fieldNames(path), ", "), "no fields")
	}
	return usererror.New(usererror.UnknownField, "%s", text)
}

// withoutRepeatedAdvice returns a copy of explanations in which an explanation loses its ending ": see …" if the next one ends the same way.
func withoutRepeatedAdvice(explanations []string) []string {
	short := slices.Clone(explanations)
	for i := range len(short) - 1 {
		if fact, advice, found := strings.Cut(short[i], ": see "); found && strings.HasSuffix(short[i+1], advice) {
			short[i] = fact + "."
		}
	}
	return short
}

// checkNoIgnoredFields returns an error if a write or a deletion has a field that it would ignore.
func (b *backend) checkNoIgnoredFields(path *framework.Path, req *logical.Request) error {
	if isWrite(req.Operation) {
		return b.checkFieldNames(path, withoutIgnorableFields(path, req))
	}

	for name, value := range req.Data {
		harmless := name == "force" || (name == "dry_run" && fmt.Sprint(value) == "false")
		if req.Operation == logical.DeleteOperation && !harmless {
			return usererror.New(usererror.UnknownField, "unknown field; nothing was deleted, because a deletion has no dry run and "+
				"takes no field but force: omit the others")
		}
	}
	return nil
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
		if unsupportedFieldAdvice[normalizeFieldName(field)] == noAPITokenAdvice && accepts(path, "username") {
			return value == nil || strings.TrimSpace(fmt.Sprint(value)) == ""
		}
		return field == "name" && value == lastPart
	})
	return sent
}

// unknownFieldText returns a sentence that names and explains an unknown field, or "" if the name is not safe to repeat.
func (b *backend) unknownFieldText(path *framework.Path, name string) string {
	if !fieldNameRegexp.MatchString(name) {
		return ""
	}

	normalized := normalizeFieldName(name)

	// The name is another spelling of a field of this path, or a synonym.
	for _, field := range fieldNames(path) {
		if slices.Contains(synonyms[field], normalized) || normalized == field {
			return fmt.Sprintf("%s: did you mean %s?", name, field)
		}
	}

	// The name is one that people expect but no path has, or it is an option that only other paths have.
	if why, found := unsupportedFieldAdvice[normalized]; found {
		return fmt.Sprintf("%s: %s.", name, why)
	}
	if normalized == "dry_run" || normalized == "retry_refused" {
		return "this path has no " + strings.ReplaceAll(normalized, "_", " ") + "."
	}

	// The field can be written at another path.
	readOnly := slices.Contains(directoryReadOnlyFields, normalized) || slices.Contains(signerReadOnlyFields, normalized)
	for _, otherPath := range []string{"policies/NAME", "config", "integrations/NAME", "directories/NAME", "signers/NAME"} {
		if accepts(b.Route(otherPath), normalized) && !readOnly {
			return fmt.Sprintf("%s belongs to %s: see `vault path-help MOUNT/%[2]s`.", name, otherPath)
		}
	}

	// Look for a typo last, because such a match is less certain than the exact matches above.
	for _, field := range fieldNames(path) {
		if isTypoOf(normalized, field) {
			return fmt.Sprintf("%s: did you mean %s?", name, field)
		}
	}
	return ""
}

// normalizeFieldName returns a field's name in the engine's spelling, and without the prefix that connectors use.
func normalizeFieldName(name string) string {
	return strings.TrimPrefix(strings.ReplaceAll(strings.ToLower(name), "-", "_"), "oracle_financials_")
}

// accepts reports whether a request to path may have the field. The field "name" is in the schema, but comes from the path.
func accepts(path *framework.Path, field string) bool {
	return path.Fields[field] != nil && field != "name"
}

// fieldNames returns the sorted names of the fields that path accepts, without aliases.
func fieldNames(path *framework.Path) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(path.Fields)), func(name string) bool { return !accepts(path, name) || aliases[name] != "" })
}

// isTypoOf reports whether name may be a typo of candidate: it has at most one extra, missing or wrong letter.
func isTypoOf(name, candidate string) bool {
	start := 0
	for start < len(name) && start < len(candidate) && name[start] == candidate[start] {
		start++
	}
	a := name[start:]
	b := candidate[start:]
	rest := func(text string) string { return text[min(1, len(text)):] }
	return rest(a) == b || a == rest(b) || rest(a) == rest(b)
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

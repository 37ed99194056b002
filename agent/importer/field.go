// Package importer reads integration users from CSV files and from Vault's KV engine, and decides which of them to create.
//
// Any cell may hold a password, because columns can be shifted or mislabelled. So messages give the position of a value and never
// the value. An import stores a password for an existing user only if Oracle refuses the stored one, or if the user is only watched.
// So repeating it cannot undo a rotation, a retirement or any other change.
//
// A source can hold outdated passwords, and passwords of other sites. Sending an outdated password to Oracle counts towards a lock, and
// sending another site's password is a leak. So the package refuses or skips a row whenever it would have to guess. docs/fleet.md lists
// the rules for users, under "Import formats".
package importer

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/internal/input"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// Limits of one import.
const (
	MaxBytes = 8 << 20
	MaxUsers = 10_000
)

// The fields that the package treats specially.
const (
	fieldName            = "name"
	fieldURL             = "server_url"
	fieldUsername        = "username"
	fieldPassword        = "password"
	fieldStandbyUsername = "standby_username"
	fieldStandbyPassword = "standby_password"
	fieldDate            = "password_set_time"
	fieldSigner          = "signer"
	fieldOwner           = "owner"
	fieldDescription     = "description"
	fieldDirectory       = "directory"
	fieldModules         = "modules"
	fieldProxyURL        = "proxy_url"
)

// An importableField is a value that an import can set.
type importableField struct {
	name    string
	aliases string // other accepted labels, normalized by foldLabel and separated by spaces
	parse   func(string) (string, error)
}

func (o Options) fields() []importableField {
	return []importableField{
		{fieldName, "integration integrationname", checkTitleYieldsName},
		{fieldURL, "url server pod podurl host baseurl oraclefinancialsserverurl", parsePodURL},
		{fieldUsername, "user login oracleuser oraclefinancialsusername", ParseUsername},
		{fieldPassword, "pass passwd pwd pw oraclefinancialspassword", CheckPassword},
		{fieldDate, "passwordset passwordsetdate passwordchanged passwordlastchanged", o.parseDate},
		{fieldOwner, "", collapseToLine},
		{fieldDescription, "", collapseToLine},
		{fieldModules, "module", parseModules},
		{"policy", "", parseName},
		{fieldDirectory, "", parseName},
		{fieldSigner, "", parseName},
		{fieldStandbyUsername, "standbyuser", ParseUsername},
		{fieldStandbyPassword, "", CheckPassword},
		{"timeout", "oraclefinancialstimeout", parseTimeout},
		{"retry_attempts", "oraclefinancialsretryattempts", func(text string) (string, error) { return parseNumber(text, 0, 10) }},
		{fieldProxyURL, "", collapseToLine},
		{"ca_cert", "", parseCACert},
	}
}

func isSecret(field string) bool { return field == fieldPassword || field == fieldStandbyPassword }

// foldLabel returns the letters and digits of a label in lower case, so that "Server URL" equals "server_url".
func foldLabel(label string) string {
	return strings.Map(func(r rune) rune {
		if isLetterOrDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, norm.NFKC.String(label))
}

// matchLabels returns, for each field, the indexes of the labels (column headings or KV keys) that name the field. It looks for the label given
// in Options.LabelsByField, or else the field's name, or else its aliases. Several indexes mean that the labels are ambiguous.
func (o Options) matchLabels(labels []string) map[string][]int {
	indexes := map[string][]int{}
	for i, label := range labels {
		label = foldLabel(label)
		if label != "" {
			indexes[label] = append(indexes[label], i)
		}
	}

	found := map[string][]int{}
	for name, label := range o.LabelsByField {
		found[name] = indexes[foldLabel(label)]
	}

	// A label that --map assigns to a field must not also match another field by name or alias. Such labels are deleted only after the loop
	// above, because --map may assign one label to several fields.
	for _, label := range o.LabelsByField {
		delete(indexes, foldLabel(label))
	}

	for _, f := range o.fields() {
		if _, mapped := o.LabelsByField[f.name]; mapped {
			continue
		}
		found[f.name] = indexes[foldLabel(f.name)]
		if len(found[f.name]) == 0 {
			for alias := range strings.FieldsSeq(f.aliases) {
				found[f.name] = append(found[f.name], indexes[alias]...)
			}
		}
	}

	maps.DeleteFunc(found, func(_ string, indexes []int) bool { return len(indexes) == 0 })
	return found
}

// validate returns an error for a mistake in the flags --set, --map, --date-order or --name.
func (o Options) validate() error {
	if err := o.validateWatchOnly(); err != nil {
		return err
	}

	var names []string
	for _, f := range o.fields() {
		names = append(names, f.name)
		value, set := o.DefaultsByField[f.name]
		if !set {
			continue
		}
		if isSecret(f.name) || f.name == fieldName || f.name == fieldUsername || f.name == fieldStandbyUsername {
			return fmt.Errorf("--set cannot give %s, which differs for each user: name its column or key with --map", f.name)
		}
		if _, err := f.parse(strings.TrimSpace(value)); err != nil {
			return fmt.Errorf("--set %s %w", f.name, err)
		}
	}

	names = append(names, watchOnly)
	for _, name := range slices.AppendSeq(slices.Collect(maps.Keys(o.DefaultsByField)), maps.Keys(o.LabelsByField)) {
		switch {
		case slices.Contains(names, name):
		case input.HarmlessName(name):
			return fmt.Errorf("--set or --map has the unknown field %s: use one of %s", name, strings.Join(names, ", "))
		default:
			return fmt.Errorf("--set or --map has an unknown field before the equals sign: use one of %s", strings.Join(names, ", "))
		}
	}

	if !slices.Contains([]string{"", "dmy", "mdy", "ymd"}, o.DateOrder) {
		return errors.New("--date-order must be dmy, mdy or ymd")
	}

	// Expand the template with valid placeholder values, so that only its own text can make the name invalid.
	if part := secret.New("a"); !engine.ValidName(nameParts{part, part, part}.expand(o.NameTemplate)) {
		return errors.New(`--name must consist of {name}, {username}, {pod}, letters, digits, "_", "-" and "."`)
	}
	return nil
}

// unmatchedLabelIndexes returns the indexes of the labels that do not match any field.
func unmatchedLabelIndexes(labels []string, matches map[string][]int) []int {
	used := slices.Concat(slices.Collect(maps.Values(matches))...)
	var rest []int
	for i, label := range labels {
		if hasText(label) && !slices.Contains(used, i) {
			rest = append(rest, i)
		}
	}
	return rest
}

// fieldsByIndex returns the field that is read from each matched label.
func fieldsByIndex(matches map[string][]int) map[int]string {
	fields := map[int]string{}
	for _, field := range slices.Sorted(maps.Keys(matches)) {
		for _, i := range matches[field] {
			if fields[i] != fieldURL {
				fields[i] = field
			}
		}
	}
	return fields
}

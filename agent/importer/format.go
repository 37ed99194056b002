package importer

import (
	"maps"
	"regexp"
	"slices"
	"strings"
)

// A format is the CSV layout of a password manager's export, or of an ordinary spreadsheet. Each string of labels is a list of column
// headings, normalized by foldLabel and separated by spaces. The lists for addresses, user names and passwords omit the headings that are
// accepted in every file.
type format struct {
	name              string
	identifyingLabels []string // the format applies if the header has all labels of one of these lists
	addressLabels     string
	usernameLabels    string
	passwordLabels    string
}

// The formats that the package treats specially.
const (
	plainSheet = ""
	keePass    = "KeePass"
	lastPass   = "LastPass"
	cyberArk   = "CyberArk"
)

// findFormat returns the format of a file with the given header.
func findFormat(header []string) format {
	labels := map[string]bool{}
	for _, label := range header {
		labels[foldLabel(label)] = true
	}

	hasAll := func(list string) bool {
		return !slices.ContainsFunc(strings.Fields(list), func(label string) bool { return !labels[label] })
	}
	for _, f := range exportFormats() {
		if slices.ContainsFunc(f.identifyingLabels, hasAll) {
			return f
		}
	}

	return format{
		name:           plainSheet,
		addressLabels:  "website loginurl address",
		usernameLabels: "loginname loginusername",
		passwordLabels: "loginpassword",
	}
}

// exportFormats returns the formats of password managers, in the order in which they are tried. Each string of labels is a list:
// "loginname website" stands for the two columns "Login Name" and "Web Site".
func exportFormats() []format {
	return []format{
		{name: keePass, identifyingLabels: []string{"loginname website"}, addressLabels: "website", usernameLabels: "loginname"},
		{
			name:              "Bitwarden",
			identifyingLabels: []string{"loginuri"},
			addressLabels:     "loginuri",
			usernameLabels:    "loginusername",
			passwordLabels:    "loginpassword",
		},
		{name: lastPass, identifyingLabels: []string{"url extra grouping"}},
		{
			name:              cyberArk,
			identifyingLabels: []string{"address safe", "address safename", "address platformid", "address policyid", "targetsystemaddress"},
			addressLabels:     "address targetsystemaddress",
			usernameLabels:    "targetsystemusername",
			passwordLabels:    "secret",
		},
		{
			name:              "KeePassXC or 1Password",
			identifyingLabels: []string{"title url", "title urls", "title website", "title loginurl"},
			addressLabels:     "urls website loginurl",
			usernameLabels:    "loginusername",
			passwordLabels:    "loginpassword",
		},
		{name: "Chrome", identifyingLabels: []string{"name url username password note"}},
	}
}

func (f format) isPasswordManager() bool { return f.name != plainSheet }

// matchLabels returns the indexes of the columns of each field. It adds the columns with the format's own labels to those that
// Options.matchLabels finds. In a password manager's export, several columns may hold the server_url.
func (f format) matchLabels(header []string, o Options) map[string][]int {
	columns := o.matchLabels(header)
	used := slices.Concat(slices.Collect(maps.Values(columns))...)

	ownLabels := map[string]string{fieldURL: f.addressLabels, fieldUsername: f.usernameLabels, fieldPassword: f.passwordLabels}
	for field, labels := range ownLabels {
		if !f.usesOwnLabelsFor(field, header, columns[field], o) {
			continue
		}
		for _, i := range indexesOf(header, labels) {
			if !slices.Contains(used, i) {
				columns[field] = append(columns[field], i)
			}
		}
	}
	return columns
}

// usesOwnLabelsFor reports whether the format's own labels should be used to find columns for a field. The found argument holds the columns
// that Options.matchLabels has already found for that field.
func (f format) usesOwnLabelsFor(field string, header []string, found []int, o Options) bool {
	_, mapped := o.LabelsByField[field]
	switch {
	case mapped:
		return false
	case field == fieldURL && f.isPasswordManager(): // read all address columns, unless one is named server_url
		return len(found) == 0 || foldLabel(header[found[0]]) != foldLabel(fieldURL)
	case field == fieldURL: // in a plain sheet, "Address" may mean something else
		return len(found) == 0 && o.DefaultsByField[fieldURL] == ""
	}
	return len(found) == 0
}

// indexesOf returns the indexes of the columns that have one of the labels, which are normalized by foldLabel and separated by spaces.
func indexesOf(header []string, labels string) (indexes []int) {
	wanted := strings.Fields(labels)
	for i, label := range header {
		if len(wanted) > 0 && slices.Contains(wanted, foldLabel(label)) {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// isPlaceholder reports whether text is what the password manager writes in place of an empty value. For example, LastPass writes dummy
// addresses for its secure notes and folders.
func (f format) isPlaceholder(text string) bool {
	switch f.name {
	case lastPass:
		return slices.Contains([]string{"http://", "https://", secureNote, "http://group"}, text)
	case cyberArk:
		return text == "NO_VALUE"
	}
	return false
}

// secureNote is the address of a secure note or a card in LastPass.
const secureNote = "http://sn"

var (
	// keePassReference matches a value that KeePass replaces with a field of another entry.
	keePassReference = regexp.MustCompile(`(?i)\{REF:[TUPANI]@[TUPANIO]:[^}]+\}`)
	// KeePass writes a backslash before each quote and backslash. Version 1 can also write a line break as \r\n.
	keePassEscape = regexp.MustCompile(`\\[\\"rn]`)
)

// standardEscapes rewrites the escapes of KeePass as standard CSV.
var standardEscapes = strings.NewReplacer(`\\`, `\`, `\"`, `""`)

// toStandardCSV returns the rows below the header in standard CSV. Other programs write that under KeePass's header too, so the rows count
// as KeePass's only if each of their backslashes is part of an escape.
func (f format) toStandardCSV(body string) string {
	if f.name != keePass || strings.Contains(keePassEscape.ReplaceAllString(body, ""), `\`) {
		return body
	}
	return standardEscapes.Replace(body)
}

package importer

import (
	"maps"
	"regexp"
	"slices"
	"strings"
)

// A format is the CSV layout of a password manager, or plainSheet. Its lists hold labels that are normalized by fold and separated by
// spaces. They omit labels that the fields accept in any file.
type format struct {
	name      string
	headers   []string // the format applies if the header has all labels of one of these lists
	addresses string
	usernames string
	passwords string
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
		labels[fold(label)] = true
	}

	isPresent := func(list string) bool {
		return !slices.ContainsFunc(strings.Fields(list), func(label string) bool { return !labels[label] })
	}
	for _, f := range []format{
		{keePass, []string{"loginname website"}, "website", "loginname", ""},
		{"Bitwarden", []string{"loginuri"}, "loginuri", "loginusername", "loginpassword"},
		{lastPass, []string{"url extra grouping"}, "", "", ""},
		{
			cyberArk,
			[]string{"address safe", "address safename", "address platformid", "address policyid", "targetsystemaddress"},
			"address targetsystemaddress", "targetsystemusername", "secret",
		},
		{
			"KeePassXC or 1Password",
			[]string{"title url", "title urls", "title website", "title loginurl"},
			"urls website loginurl", "loginusername", "loginpassword",
		},
		{"Chrome", []string{"name url username password note"}, "", "", ""},
	} {
		if slices.ContainsFunc(f.headers, isPresent) {
			return f
		}
	}

	return format{plainSheet, nil, "website loginurl address", "loginname loginusername", "loginpassword"}
}

func (f format) isExport() bool { return f.name != plainSheet }

// match is like Options.match, but also knows the labels of the format. In an export, several columns may hold the server_url.
func (f format) match(header []string, o Options) map[string][]int {
	columns := o.match(header)
	used := slices.Concat(slices.Collect(maps.Values(columns))...)
	for field, labels := range map[string]string{fieldURL: f.addresses, fieldUsername: f.usernames, fieldPassword: f.passwords} {
		_, mapped := o.Map[field]
		wanted := len(columns[field]) == 0
		switch {
		case field == fieldURL && f.isExport():
			wanted = wanted || fold(header[columns[field][0]]) != fold(fieldURL)
		case field == fieldURL: // in a plain sheet, "Address" may mean something else
			wanted = wanted && o.Set[fieldURL] == ""
		}

		if mapped || !wanted {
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

// indexesOf returns the indexes of the columns that have one of the labels, which are normalized by fold and separated by spaces.
func indexesOf(header []string, labels string) (indexes []int) {
	wanted := strings.Fields(labels)
	for i, label := range header {
		if len(wanted) > 0 && slices.Contains(wanted, fold(label)) {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// isPlaceholder reports whether the password manager writes text in place of an empty value. LastPass gives its secure notes and
// folders such addresses.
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

// hasKeePassEscapes reports whether the remaining text uses the escapes of KeePass. Other programs write standard CSV under the same
// header.
func (s scanner) hasKeePassEscapes() bool {
	if strings.Contains(keePassEscape.ReplaceAllString(s.text, ""), `\`) {
		return false
	}
	escaped := s
	escaped.escaped = true
	return escaped.countBroken() <= s.countBroken()
}

package main

import (
	"flag"
	"strings"
)

// prefix starts the name of every environment variable. A setting is named by its variable without the prefix.
const prefix = "ORACLE_FINANCIALS_"

// optionValues looks up settings in the flags and the environment.
type optionValues struct {
	flags  map[string]*string // by the name of the setting
	getenv func(string) string
}

// defineOptions defines a flag for each setting that the help lists. A secret has a flag only for its file.
func defineOptions(flags *flag.FlagSet, getenv func(string) string) optionValues {
	values := optionValues{flags: map[string]*string{}, getenv: getenv}
	for _, g := range groups() {
		for _, o := range g.options {
			values.flags[o.name] = flags.String(strings.TrimPrefix(flagOf(o.name), "--"), "", "")
		}
	}
	return values
}

// flagOf returns the flag of a setting, such as --server-url for SERVER_URL.
func flagOf(name string) string { return "--" + strings.ToLower(strings.ReplaceAll(name, "_", "-")) }

// value returns the value of a setting's flag or, if that is empty, of its variable.
func (v optionValues) value(name string) string {
	if given := v.flags[name]; given != nil && *given != "" {
		return *given
	}
	return v.getenv(prefix + name)
}

// label returns the name of a setting for an error: its variable if the value came from there, and otherwise its flag.
func (v optionValues) label(name string) string {
	if given := v.flags[name]; given != nil && (*given != "" || v.getenv(prefix+name) == "") {
		return flagOf(name)
	}
	return prefix + name
}

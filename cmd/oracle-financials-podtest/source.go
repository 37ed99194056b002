package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"os"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/term"

	"vault-plugin-secrets-oracle-financials/agent/config"
)

// prefix starts the name of every environment variable. A setting is named by its variable without the prefix.
const prefix = "ORACLE_FINANCIALS_"

// standardInput is the file name that stands for standard input.
const standardInput = "-"

// source reads settings from flags, environment variables, files and the terminal. Its errors never repeat a value.
type source struct {
	process
	flags map[string]*string // by the name of the setting
}

// newSource defines a flag for each setting that the help lists. A secret has a flag only for its file.
func newSource(flags *flag.FlagSet, proc process) source {
	from := source{process: proc, flags: map[string]*string{}}
	for _, g := range groups() {
		for _, o := range g.options {
			from.flags[o.name] = flags.String(strings.TrimPrefix(flagOf(o.name), "--"), "", "")
		}
	}
	return from
}

// flagOf returns the flag of a setting, such as --server-url for SERVER_URL.
func flagOf(name string) string { return "--" + strings.ToLower(strings.ReplaceAll(name, "_", "-")) }

// value returns the value of a setting's flag or, if that is empty, of its variable.
func (s source) value(name string) string {
	if given := s.flags[name]; given != nil && *given != "" {
		return *given
	}
	return s.getenv(prefix + name)
}

// label returns the name of a setting for an error: its variable if the value came from there, and otherwise its flag.
func (s source) label(name string) string {
	if given := s.flags[name]; given != nil && (*given != "" || s.getenv(prefix+name) == "") {
		return flagOf(name)
	}
	return prefix + name
}

// secretLabel returns the label of a secret's variable if that is set, and otherwise the label of its file.
func (s source) secretLabel(name string) string {
	if s.value(name) != "" {
		return s.label(name)
	}
	return s.label(name + "_FILE")
}

func (s source) hasSecret(name string) bool {
	return s.value(name) != "" || s.value(name+"_FILE") != ""
}

// blankEdges matches the line breaks and blank lines that editors leave around a file's only line, but no space in that line.
var blankEdges = regexp.MustCompile(`^\s*[\r\n]|[\r\n]\s*$`)

// secret returns a secret from its variable or its file, or "" if neither is given.
func (s source) secret(name string) (string, error) {
	text, file := s.value(name), name+"_FILE"
	switch {
	case !s.hasSecret(name):
		return "", nil
	case text != "" && s.value(file) != "":
		return "", fmt.Errorf("set %s or %s, not both", s.label(name), s.label(file))
	case text != "":
		return checkedSecret(s.label(name), text)
	}
	text, err := s.file(file)
	if err != nil {
		return "", err
	}
	text = blankEdges.ReplaceAllString(text, "")
	where := "the file that " + s.label(file) + " names"
	if len(text) > 1 && text[0] == text[len(text)-1] && strings.ContainsAny(text[:1], `"'`) {
		return "", fmt.Errorf("%s has quotes around the secret: remove them, or set %s%s if they belong to it", where, prefix, name)
	}
	return checkedSecret(where, text)
}

// maxSecret limits a secret's length in bytes. It is more than servers take in a header.
const maxSecret = 32 << 10

// checkedSecret returns text, or an error if it is probably not the secret as Oracle has it. A login with it would count towards a
// lock, and the engine would not store it either.
func checkedSecret(where, text string) (string, error) {
	switch {
	case text == "":
		return "", fmt.Errorf("%s is empty", where)
	case len(text) > maxSecret:
		return "", fmt.Errorf("%s is longer than any password or token: keep only the secret", where)
	case strings.ContainsAny(text, "\r\n"):
		return "", fmt.Errorf("%s has several lines: keep only the secret", where)
	case strings.ContainsRune(text, utf8.RuneError):
		return "", fmt.Errorf("%s is not UTF-8: save it as UTF-8", where)
	case strings.ContainsFunc(text, isInvisible):
		return "", fmt.Errorf("%s has an invisible character, such as a tab or a no-break space: remove it", where)
	case strings.TrimSpace(text) != text:
		return "", fmt.Errorf("%s begins or ends with a space: remove it", where)
	}
	return text, nil
}

// isInvisible reports whether char is invisible. An ordinary space counts as visible.
func isInvisible(char rune) bool {
	return char != ' ' && unicode.In(char, unicode.Cc, unicode.Cf, unicode.Z, unicode.Other_Default_Ignorable_Code_Point)
}

// file returns the text of the file that a setting names, in UTF-8 and without a byte-order mark, or "" if the setting is not given.
func (s source) file(name string) (string, error) {
	var raw []byte
	var err error
	switch path := s.value(name); {
	case path == "":
		return "", nil
	case path != standardInput:
		raw, err = readFile(path)
	case s.prompt != nil:
		raw, err = s.prompt("Value for " + s.label(name))
	default:
		raw, err = readLimited(s.in)
	}
	if err != nil {
		return "", fmt.Errorf("read the file that %s names: %w", s.label(name), withoutPath(err))
	}
	return string(config.Text(raw)), nil
}

// maxFile limits a file's size in bytes. A bundle of all public certificate authorities has about a quarter of it.
const maxFile = 1 << 20

func readFile(path string) ([]byte, error) {
	file, err := os.Open(path) //nolint:gosec // G304: the user names it
	if err != nil {
		return nil, err
	}
	defer file.Close() //nolint:errcheck // it was only read
	return readLimited(file)
}

func readLimited(r io.Reader) ([]byte, error) {
	raw, err := io.ReadAll(io.LimitReader(r, maxFile+1))
	if len(raw) > maxFile {
		return nil, errors.New("it is larger than 1 MiB, so it is probably another file: correct the path")
	}
	return raw, err
}

// withoutPath removes the path from an error, because it may be a password that was given in place of its file.
func withoutPath(err error) error {
	if withPath, ok := errors.AsType[*fs.PathError](err); ok {
		return withPath.Err
	}
	return err
}

// terminalPrompt returns a function that asks for a secret without showing it, or nil if in is not a terminal.
func terminalPrompt(ctx context.Context, in *os.File, out io.Writer) func(question string) ([]byte, error) {
	terminal := int(in.Fd())
	before, err := term.GetState(terminal)
	if err != nil {
		return nil
	}
	return func(question string) ([]byte, error) {
		fmt.Fprintf(out, "%s: ", question)
		defer fmt.Fprintln(out)
		var typed []byte
		done := make(chan error, 1)
		go func() { // Ctrl-C cancels ctx, but does not interrupt the read
			var err error
			typed, err = term.ReadPassword(terminal)
			done <- err
		}()
		select {
		case err := <-done:
			return typed, err
		case <-ctx.Done():
			return nil, errors.Join(context.Cause(ctx), term.Restore(terminal, before))
		}
	}
}

package podtest

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"regexp"
	"strings"

	"vault-plugin-secrets-oracle-financials/internal/input"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// standardInput is the file name that stands for standard input.
const standardInput = "-"

// Source supplies the settings of a run, and the input for those that are read from a pipe or typed. A setting has a name such as
// SERVER_URL. A secret such as PASSWORD can also be in the file that PASSWORD_FILE names. Errors about a setting never repeat its value.
type Source struct {
	Value  func(name string) string              // returns the value of a setting, or "" if it is not given
	Label  func(name string) string              // returns what an error calls a setting: its flag or its variable
	Stdin  io.Reader                             // the file "-", unless Prompt is set
	Prompt func(question string) ([]byte, error) // reads a secret from the terminal; nil if there is none
}

// secretLabel returns the label of a secret's variable if that is set, and otherwise the label of its file.
func (s Source) secretLabel(name string) string {
	if s.Value(name) != "" {
		return s.Label(name)
	}
	return s.Label(name + "_FILE")
}

func (s Source) hasSecret(name string) bool {
	return s.Value(name) != "" || s.Value(name+"_FILE") != ""
}

// blankStart matches the blank lines before a file's only line, but no space in that line.
var blankStart = regexp.MustCompile(`^\s*[\r\n]`)

// secret returns a secret from its variable or its file, or "" if neither is given.
func (s Source) secret(name string) (string, error) {
	text := s.Value(name)
	file := name + "_FILE"
	switch {
	case !s.hasSecret(name):
		return "", nil
	case text != "" && s.Value(file) != "":
		return "", fmt.Errorf("set %s or %s, not both", s.Label(name), s.Label(file))
	case text != "":
		return checkedSecret(s.Label(name), secret.TrimLineBreaks(text))
	}

	text, err := s.file(file)
	if err != nil {
		return "", err
	}

	text = secret.TrimLineBreaks(blankStart.ReplaceAllString(text, ""))
	where := "the file that " + s.Label(file) + " names"
	if len(text) > 1 && text[0] == text[len(text)-1] && strings.ContainsAny(text[:1], `"'`) {
		return "", fmt.Errorf("%s has quotes around the secret: remove them, or set %s if they belong to it", where, s.Label(name))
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
	case strings.ContainsFunc(text, input.IsGarbled):
		return "", fmt.Errorf("%s is not UTF-8: save it as UTF-8", where)
	case strings.ContainsFunc(text, input.IsInvisible):
		return "", fmt.Errorf("%s has an invisible character, such as a tab or a no-break space: remove it", where)
	case strings.TrimSpace(text) != text:
		return "", fmt.Errorf("%s begins or ends with a space: remove it", where)
	}

	return text, nil
}

// file returns the text of the file that a setting names, or "" if the setting is not given.
func (s Source) file(name string) (string, error) {
	var raw []byte
	var err error
	switch path := s.Value(name); {
	case path == "":
		return "", nil
	case path != standardInput:
		raw, err = readFile(path)
	case s.Prompt != nil:
		raw, err = s.Prompt("Value for " + s.Label(name))
	default:
		raw, err = readLimited(s.Stdin)
	}

	if err != nil {
		return "", fmt.Errorf("read the file that %s names: %w", s.Label(name), withoutPath(err))
	}

	text, err := input.Decode(raw)
	if err != nil {
		advice := "save the file as UTF-8"
		if name == "CA_CERT" {
			advice = "save the file as PEM in UTF-8"
		}
		return "", fmt.Errorf("read the file that %s names: %w: %s", s.Label(name), err, advice)
	}
	return text, nil
}

// settingOfFile returns the label of the setting that names the file at path, or "" if there is none.
func (s Source) settingOfFile(path string) string {
	wanted, err := os.Stat(path)
	if err != nil || !wanted.Mode().IsRegular() {
		return ""
	}

	for _, name := range []string{
		"PASSWORD_FILE", "DIRECTORY_PASSWORD_FILE", "DIRECTORY_CLIENT_SECRET_FILE", "TOKEN_FILE", "ENDED_TOKEN_FILE", "CLIENT_SECRET_FILE",
		"NEW_PASSWORD_FILE", "CA_CERT",
	} {
		named, err := os.Stat(s.Value(name))
		if stdin, isFile := s.Stdin.(*os.File); isFile && s.Value(name) == standardInput {
			named, err = stdin.Stat()
		}
		if err == nil && os.SameFile(wanted, named) {
			return s.Label(name)
		}
	}
	return ""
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

package config

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"regexp"
	"strings"

	"go.yaml.in/yaml/v3"

	"vault-plugin-secrets-oracle-financials/internal/input"
)

// maxSize limits the configuration file's size in bytes. It is enough for hundreds of receivers.
const maxSize = 256 << 10

// Load reads the configuration from the file at path. An empty path means that there is no file. Missing keys come from the
// environment, then from the defaults, and flags override them all. The error lists every Fault. Load does not open the files that the
// configuration names, because a token file may be created after the agent starts.
func Load(path string, environ func(string) string, flags ...Flag) (Config, error) {
	if path == "" {
		return parse(path, nil, environ, flags...)
	}

	raw, err := readAtMost(path, maxSize+1)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return Config{}, invalid(Fault{Place: path, Text: "the file does not exist: correct the path, or omit it to use environment variables only"})
	case errors.Is(err, fs.ErrPermission):
		return Config{}, invalid(Fault{Place: path, Text: describeFileError(err)})
	case err != nil:
		return Config{}, fmt.Errorf("read the configuration: %w", err)
	}
	return parse(path, raw, environ, flags...)
}

// parse returns the configuration from text, the environment, the defaults and the flags. It is the part of Load after the file is read.
func parse(file string, text []byte, environ func(string) string, flags ...Flag) (Config, error) {
	c := Defaults()
	c.keyLocations = &keyLocations{file: file, lines: map[string]int{}, envOrFlagByKey: map[string]string{}}
	faults := c.parseYAML(text)
	faults = append(faults, c.fillOmittedFromEnvironment(environ)...)
	faults = append(faults, c.readMountVariable(environ, flags)...)
	c.normalize()
	c.fillDefaults()
	faults = append(faults, c.readFlags(flags)...)
	faults = append(faults, withoutFollowOnFaults(faults, c.faults())...)
	if err := invalid(faults...); err != nil {
		return Config{}, err
	}

	c.resolvePaths(filepath.Dir(file))
	return c, nil
}

// parseYAML reads the text of a configuration file into c. The text must be one YAML document, which may be empty.
func (c *Config) parseYAML(raw []byte) []Fault {
	file := c.keyLocations.file
	if len(raw) > maxSize {
		return []Fault{{Place: file, Text: fmt.Sprintf("is longer than %d KiB, so it is not a configuration of the agent: correct the path", maxSize>>10)}}
	}

	text, problem := decodeFileText(file, raw)
	if problem != nil {
		return problem
	}

	decoder := yaml.NewDecoder(strings.NewReader(text))
	var document, second yaml.Node
	if err := decoder.Decode(&document); errors.Is(err, io.EOF) {
		return nil // empty, or nothing but comments
	} else if err != nil {
		return []Fault{notYAML(file, text, err)}
	}

	switch err := decoder.Decode(&second); {
	case err == nil:
		return []Fault{{
			Place: fmt.Sprintf("%s:%d", file, second.Line),
			Text:  "a second YAML document begins here, but only one is allowed: remove the line --- or the second document",
		}}
	case !errors.Is(err, io.EOF):
		return []Fault{notYAML(file, text, err)}
	}

	root := document.Content[0]
	if root.Kind == yaml.ScalarNode && root.Tag == "!!null" {
		return nil
	}
	return c.readTree(root)
}

// pastedCharacters turns no-break spaces, which are often copied from web pages, into ordinary ones. It also removes the byte-order marks of
// files that were joined.
var pastedCharacters = strings.NewReplacer("\u00A0", " ", "\n\uFEFF", "\n")

// decodeFileText returns the text of a configuration file, or a fault if it is not text or still has the fence of an example.
func decodeFileText(file string, raw []byte) (text string, problem []Fault) {
	text, err := input.Decode(raw)
	if err != nil {
		return "", []Fault{{Place: file, Text: err.Error() + ": save the file as UTF-8"}}
	}

	text = pastedCharacters.Replace(text)
	if before, _, found := strings.Cut("\n"+text, "\n```"); found {
		place := fmt.Sprintf("%s:%d", file, strings.Count(before, "\n")+1)
		return "", []Fault{{Place: place, Text: "the three backticks are from a Markdown example: remove the line"}}
	}
	return text, nil
}

var yamlLine = regexp.MustCompile(`^yaml: line ([0-9]+): `)

// notYAML converts a parser error to a Fault. YAML reads a value that begins with "*" as a reference to an anchor, and the parser's
// "unknown anchor" error quotes that value. The Fault omits the value, because it may be a secret.
func notYAML(file string, text string, err error) Fault {
	message := strings.TrimPrefix(err.Error(), "yaml: ")
	place := file
	if found := yamlLine.FindStringSubmatch(err.Error()); found != nil {
		message = strings.TrimPrefix(message, "line "+found[1]+": ")
		place = file + ":" + found[1]
	}

	if name, found := strings.CutPrefix(message, "unknown anchor '"); found {
		name = strings.TrimSuffix(name, "' referenced")
		before, _, _ := strings.Cut(text, "*"+name)
		place = fmt.Sprintf("%s:%d", file, strings.Count(before, "\n")+1)
		return Fault{Place: place, Text: "a value begins with an asterisk, which has a special meaning in YAML: put the value in quotes"}
	}
	return Fault{Place: place, Text: "is not valid YAML in this or an earlier line (" + message + "): check the indentation and the quotes, and replace tabs"}
}

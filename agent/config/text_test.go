package config_test

import (
	"regexp"
	"strings"
	"testing"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"

	"vault-plugin-secrets-oracle-financials/agent/config"
)

// encodings returns text in the forms in which editors and shells save it.
func encodings(t *testing.T, text string) map[string][]byte {
	t.Helper()
	wide := func(order unicode.Endianness) []byte {
		return must(unicode.UTF16(order, unicode.UseBOM).NewEncoder().Bytes([]byte(text)))(t)
	}
	return map[string][]byte{
		"as it is":                        []byte(text),
		"with a byte-order mark":          []byte("\uFEFF" + text),
		"put together from marked files":  []byte("\uFEFF" + strings.ReplaceAll(text, "\n", "\n\uFEFF")),
		"with the line breaks of Windows": []byte(strings.ReplaceAll(text, "\n", "\r\n")),
		"as UTF-16, little endian":        wide(unicode.LittleEndian),
		"as UTF-16, big endian":           wide(unicode.BigEndian),
		"copied from a page":              []byte(strings.ReplaceAll(text, ": ", ":\u00A0")),
	}
}

func TestLoadAcceptsCommonEncodings(t *testing.T) {
	t.Parallel()
	const text = "# the agent of Zurich\ninterval: 90s\nlog_level: debug\nmounts: [a, b]\n"
	want := must(config.Load(writeConfig(t, text), noEnvironment))(t)
	for name, raw := range encodings(t, text) {
		if got, err := config.Load(writeConfig(t, string(raw)), noEnvironment); err != nil || !got.Equal(want) {
			t.Errorf("%s: %v\ngot %+v", name, err, got)
		}
	}
}

func TestInvalidTextIsReportedWithLine(t *testing.T) {
	t.Parallel()
	german := must(charmap.Windows1252.NewEncoder().String("interval: 60s\n# Zürich\n"))(t)
	for name, row := range map[string]struct{ text, want string }{
		"a code page":      {german, ": line 2 is not valid UTF-8: save the file as UTF-8"},
		"a NUL byte":       {"interval: 60s\nlisten: a\x00b\n", ": line 2 has zero bytes"},
		"a Markdown fence": {"```yaml\ninterval: 60s\n```\n", ":1: the three backticks are from a Markdown example"},
	} {
		if _, err := config.Load(writeConfig(t, row.text), noEnvironment); err == nil || !strings.Contains(err.Error(), row.want) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestFileThatIsNotTextIsRefusedByEveryReader(t *testing.T) {
	t.Parallel()
	f := newFolder(t)
	f.file("token", "hvs.CANARY\xfc")
	c := config.Defaults()
	c.Vault.Auth = config.Auth{Method: config.MethodTokenFile, TokenFile: f.at("token")}

	_, secretErr := config.ReadSecret(f.at("token"))
	_, pemErr := config.ReadPEM(f.at("token"))

	for reader, err := range map[string]error{"ReadSecret": secretErr, "ReadPEM": pemErr, "validate": c.ValidateValuesAndFiles()} {
		if got := errorText(err); !strings.Contains(got, "line 1 is not valid UTF-8") || strings.Contains(got, "CANARY") {
			t.Errorf("%s: error = %q, want the line and the cause without the content", reader, got)
		}
	}
}

func TestValidateIgnoresByteOrderMarkInTokenFile(t *testing.T) {
	t.Parallel()
	f := newFolder(t)
	f.file("marked", "\uFEFFhvs.CANARY\r\n")
	f.file("only-a-mark", "\uFEFF\r\n")
	c := config.Defaults()
	c.Vault.Auth = config.Auth{Method: config.MethodTokenFile, TokenFile: f.at("marked")}
	if got := errorText(c.ValidateValuesAndFiles()); got != "" {
		t.Errorf("got %q", got)
	}

	c.Vault.Auth.TokenFile = f.at("only-a-mark")
	if got := errorText(c.ValidateValuesAndFiles()); !strings.Contains(got, "is an empty file") {
		t.Errorf("got %q", got)
	}
}

func TestEnumValuesIgnoreCase(t *testing.T) {
	t.Parallel()
	const text = `vault: {auth: {method: %Token%}}
log_level: %Info%
log_format: %Json%
listen: %None%
state_dir: /s
receivers:
  - {name: Ops, type: %Slack%, url_file: /Path, min_severity: %Critical%, quiet_hours: [{from: "22:00", to: "07:00", time_zone: UTC, days: [%Mon%]}]}
`

	lower := regexp.MustCompile(`%\w+%`).ReplaceAllStringFunc(text, strings.ToLower)
	want := must(config.Load(writeConfig(t, strings.ReplaceAll(lower, "%", "")), noEnvironment))(t)
	if got, err := config.Load(writeConfig(t, strings.ReplaceAll(text, "%", "")), noEnvironment); err != nil || !got.Equal(want) {
		t.Errorf("%v\ngot  %+v\nwant %+v", err, got, want)
	}

	got := must(config.Load("", environment(map[string]string{"LOG_LEVEL": "WARN"}), flagFor("log_format", "JSON")))(t)
	if got.LogLevel != "warn" || got.LogFormat != "json" {
		t.Errorf("from elsewhere: %s, %s", got.LogLevel, got.LogFormat)
	}
}

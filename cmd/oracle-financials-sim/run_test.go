package main

import (
	"bytes"
	"strings"
	"testing"
)

// A result holds the exit code and the output of a run of the program.
type result struct {
	code     int
	out, err string
}

func runProgram(t *testing.T, stdin string, args ...string) result {
	t.Helper()
	var out, err bytes.Buffer
	code := run(t.Context(), args, strings.NewReader(stdin), &out, &err)
	return result{code: code, out: out.String(), err: err.String()}
}

func TestUsageErrors(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		args []string
		want string // all of standard error, without the program's name
	}{
		"unknown command":      {[]string{"start"}, `unknown command "start": oracle-financials-sim --help lists the commands`},
		"missing subcommand":   {[]string{"clock"}, `"clock" needs one of: advance, show`},
		"unknown subcommand":   {[]string{"fault", "remove"}, `"fault" needs one of: add, list, clear, release`},
		"missing argument":     {[]string{"clock", "advance"}, "usage: oracle-financials-sim clock advance DURATION [FLAGS]"},
		"too many arguments":   {[]string{"down", "now"}, "usage: oracle-financials-sim down [FLAGS]"},
		"no switch":            {[]string{"switch", "set"}, "usage: oracle-financials-sim switch set KEY=VALUE... [FLAGS]"},
		"switch without value": {[]string{"switch", "set", "lock_threshold"}, `"lock_threshold" is not KEY=VALUE`},
		"unknown flag":         {[]string{"down", "--hard"}, "flag provided but not defined: -hard: see oracle-financials-sim down --help"},
		"flag of the wrong type": {
			[]string{"fault", "add", "hang", "--count", "x"},
			`invalid value "x" for flag -count: parse error: see oracle-financials-sim fault add --help`,
		},
		"user without password": {[]string{"serve", "--user", "X"}, "--user and --password-file go together"},
		"password without user": {[]string{"serve", "--password-file", "X"}, "--user and --password-file go together"},
		"client without secret": {[]string{"serve", "--client", "X"}, "--client and --client-secret-file go together"},
		"client without domain": {[]string{"serve", "--client", "X", "--client-secret-file", "X"}, "--client needs --domain"},
		"one input for two": {
			[]string{
				"serve", "--user", "U", "--password-file", "-", "--domain", ":0", "--client", "X", "--client-secret-file", "-",
			},
			"standard input can hold only one secret: read the password or the client's secret from a file",
		},
		"secret of no application": {[]string{"serve", "--application-secret-file", "X"}, "--application-secret-file needs --application"},
		"application, no domain":   {[]string{"serve", "--application", "X"}, "--application needs --domain"},
		"one input for the application too": {
			[]string{
				"serve", "--user", "U", "--password-file", "-", "--domain", ":0", "--application", "X",
				"--application-secret-file", "-",
			},
			"standard input can hold only one secret: read the application's secret from a file",
		},
		"identity admin without user": {[]string{"serve", "--identity-admin"}, "--identity-admin needs --user"},
		"neither on nor off":          {[]string{"user", "must-change", "X", "yes"}, `"yes" is neither on nor off`},
		"odd access":                  {[]string{"user", "add", "X", "--access", "GL"}, `--access "GL" is not a list of MODULE=ACCESS`},
		"odd control":                 {[]string{"down", "--control", "a b"}, `control address "a b" is not HOST:PORT`},
	}

	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got := runProgram(t, "password\n", test.args...)
			if want := "oracle-financials-sim: " + test.want + "\n"; got.code != exitUsage || got.err != want || got.out != "" {
				t.Errorf("got %+v, want exit code 2 and %q", got, want)
			}
		})
	}
}

func TestHelpSucceeds(t *testing.T) {
	t.Parallel()
	for _, args := range [][]string{nil, {"help"}, {"--help"}, {"-h"}} {
		got := runProgram(t, "", args...)
		if got.code != exitOK || got.err != "" || got.out == "" {
			t.Errorf("%q: %+v", args, got)
		}
	}
}

func TestEveryCommandHasHelpAndValidExample(t *testing.T) {
	t.Parallel()
	for _, c := range commands() {
		got := runProgram(t, "", append(strings.Fields(c.name), "--help")...)
		if got.code != exitOK || got.err != "" || got.out == "" {
			t.Errorf("%s: %+v", c.name, got)
		}

		found, rest, err := newRoot(t.Context(), streams{}).Find(strings.Fields(c.example))
		if err != nil {
			t.Errorf("example of %q: %v", c.name, err)
			continue
		}
		if got, want := found.CommandPath(), program+" "+c.name; got != want {
			t.Errorf("example %q runs %q, want %q", c.example, got, want)
		}
		if len(c.args) > 0 && len(rest) == 0 {
			t.Errorf("example %q has no arguments, want %v", c.example, c.args)
		}
	}
}

func TestMissingSimulatorIsReported(t *testing.T) {
	t.Parallel()
	got := runProgram(t, "", "down", "--control", "127.0.0.1:1")
	want := `oracle-financials-sim: no simulator answers on http://127.0.0.1:1: start one with "oracle-financials-sim serve"`
	if got.code != exitFailed || !strings.HasPrefix(got.err, want) {
		t.Errorf("got %+v, want exit code 1 and %q", got, want)
	}
}

func TestReadPassword(t *testing.T) {
	t.Parallel()
	for stdin, want := range map[string]string{
		"secret":          "secret",
		"secret\n":        "secret",
		"secret\r\nmore":  "secret",
		" with spaces \n": " with spaces ",

		"\uFEFFsecret\r\n":                  "secret",
		"\xff\xfep\x00\xfc\x00\r\x00\n\x00": "pü",
		"\xfe\xff\x00p\x00\xfc":             "pü",
	} {
		if got, err := readPassword("-", strings.NewReader(stdin)); err != nil || got != want {
			t.Errorf("password of %q = %q, %v; want %q", stdin, got, err, want)
		}
	}

	for _, stdin := range []string{"", "\n", "\nsecret"} {
		if _, err := readPassword("-", strings.NewReader(stdin)); err == nil {
			t.Errorf("an empty first line in %q is a password", stdin)
		}
	}
	for stdin, want := range map[string]string{
		"p\x00w\x00": "save the file as UTF-8", "Gr\xfcn": "save the file as UTF-8", strings.Repeat("x", maxPassword+1): "longer than",
	} {
		if _, err := readPassword("-", strings.NewReader(stdin)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("password of %.10q: error = %v, want %q", stdin, err, want)
		}
	}
	if _, err := readPassword(t.TempDir()+"/none", nil); err == nil {
		t.Error("a file that does not exist holds a password")
	}
}

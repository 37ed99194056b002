package main

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf8"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/testenv"
)

const (
	user     = "INT_GL"
	password = "Canary-7Zq!" // no output may contain it
)

// start starts a pod that runs until the test ends. It returns the shortest command line for that pod, without a password.
func start(t *testing.T, switches oraclesim.Switches) []string {
	t.Helper()
	sim, err := oraclesim.Start(oraclesim.Config{Switches: switches, Users: []oraclesim.User{{Name: user, Password: password}}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(sim.Close)
	return []string{"--server-url", sim.URL(), "--username", user, "--ca-cert", write(t, string(sim.CACertPEM()))}
}

func write(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// result is the exit code and output of a run.
type result struct {
	code     int
	out, err string
}

// runWith runs the program with the variables in env, whose names lack the prefix.
func runWith(t *testing.T, env map[string]string, proc process) result {
	t.Helper()
	variables := map[string]string{}
	for name, value := range env {
		variables["ORACLE_FINANCIALS_"+name] = value
	}
	var out, err bytes.Buffer
	proc.getenv = func(name string) string { return variables[name] }
	proc.out = &out
	proc.err = &err
	code := run(t.Context(), proc)
	return result{code: code, out: out.String(), err: err.String()}
}

func TestMain(m *testing.M) {
	testenv.Clear()
	m.Run()
}

// Each result of a run has its exit code, and a report that names the program's version.
func TestExitCodeAndReport(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		switches oraclesim.Switches
		password string
		code     int
		want     string // on standard error
	}{
		"agrees":      {oraclesim.Switches{}, password, exitAgrees, ""},
		"differs":     {oraclesim.Switches{PageLimit: 499}, password, exitDiffers, program + ": the pod differs"},
		"ended early": {oraclesim.Switches{}, "wrong-" + password, exitEnded, program + ": the run ended early: a login was refused"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			path := filepath.Join(t.TempDir(), "pod.md")
			arguments := append(start(t, test.switches), "-o", path)
			got := runWith(t, map[string]string{"PASSWORD": test.password}, process{arguments: arguments})
			if got.code != test.code || !strings.HasPrefix(got.err, test.want) || (got.err == "") != (test.want == "") {
				t.Errorf("exit code %d, %q, want %d and %q", got.code, got.err, test.code, test.want)
			}
			if !strings.Contains(got.out, "The report is in "+path) {
				t.Errorf("the output does not name the report:\n%s", got.out)
			}

			report, err := os.ReadFile(path)
			if want := program + " " + buildVersion(); err != nil || !strings.Contains(string(report), want) {
				t.Errorf("the report lacks %q: %v\n%s", want, err, report)
			}
		})
	}
}

// A usage error has one line and repeats no value. It names a setting by its variable if the value came from there, or else by its flag.
func TestUsageErrors(t *testing.T) {
	t.Parallel()
	given := func(name, value string) map[string]string {
		env := map[string]string{"SERVER_URL": "https://127.0.0.1:1", "USERNAME": user, "PASSWORD": password}
		env[name] = value
		return env
	}

	for name, test := range map[string]struct {
		env       map[string]string
		arguments []string
		want      string
	}{
		"nothing":              {nil, nil, "give --server-url, --username and --password-file (or"},
		"an unknown flag":      {nil, []string{"-password", password}, "see --help"},
		"an argument":          {nil, []string{password}, "see --help"},
		"an empty variable":    {given("USERNAME", ""), nil, "give --username; "},
		"a wrong variable":     {given("SERVER_URL", "http://pod"), nil, "ORACLE_FINANCIALS_SERVER_URL must be https://"},
		"a wrong flag value":   {given("USERNAME", user), []string{"--server-url", "pod"}, "--server-url must be https://"},
		"a password as a file": {given("PASSWORD", ""), []string{"--password-file", password}, "read the file that --password-file names"},
		"two passwords":        {given("PASSWORD_FILE", "x"), nil, "set ORACLE_FINANCIALS_PASSWORD or ORACLE_FINANCIALS_PASSWORD_FILE, not both"},
		"half of a pair":       {given("DIRECTORY_USERNAME", "x"), nil, "set ORACLE_FINANCIALS_DIRECTORY_USERNAME and --directory-password-file"},
		"a password in quotes": {
			given("PASSWORD", ""), []string{"--password-file", write(t, `"`+password+`"`)}, "or set ORACLE_FINANCIALS_PASSWORD if",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got := runWith(t, test.env, process{arguments: test.arguments})
			if got.code != exitUsage || !strings.Contains(got.err, test.want) || strings.Count(got.err, "\n") != 1 {
				t.Errorf("exit code %d, %q, want %d and one line with %q", got.code, got.err, exitUsage, test.want)
			}
			if strings.Contains(got.err, password) || got.out != "" {
				t.Errorf("printed %q and %q", got.out, got.err)
			}
		})
	}
}

func TestFlagsWinAndEmptyFlagsAreIgnored(t *testing.T) {
	t.Parallel()
	env := map[string]string{"USERNAME": "NOBODY", "PASSWORD_FILE": write(t, password)}
	arguments := append(start(t, oraclesim.Switches{}), "--password-file", "", "--directory-domain-url", "", "--token-file", "", "-o", "")
	if got := runWith(t, env, process{arguments: arguments}); got.code != exitAgrees {
		t.Errorf("exit code %d, %q:\n%s", got.code, got.err, got.out)
	}
}

func TestPasswordFromTerminalOrStandardInput(t *testing.T) {
	t.Parallel()
	flags := start(t, oraclesim.Switches{})
	fromInput := append([]string{"--password-file", "-"}, flags...)
	typed := func(string) ([]byte, error) { return []byte(password), nil }
	for name, proc := range map[string]process{
		"terminal":      {arguments: flags, prompt: typed},
		"- on terminal": {arguments: fromInput, prompt: typed},
		"pipe":          {arguments: fromInput, in: strings.NewReader(password + "\n")},
	} {
		if got := runWith(t, nil, proc); got.code != exitAgrees {
			t.Errorf("%s: exit code %d, %q", name, got.code, got.err)
		}
	}
}

// The help and the list need no settings, and fit a terminal.
func TestHelpAndListFitTerminal(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ flag, want string }{{"-h", "Exit codes:"}, {"-list", "unknown-anonymous"}, {"--version", program + " v"}} {
		got := runWith(t, nil, process{arguments: []string{test.flag}})
		if got.code != exitAgrees || got.err != "" || !strings.Contains(got.out, test.want) {
			t.Errorf("%s: exit code %d, %q:\n%s", test.flag, got.code, got.err, got.out)
		}
		for line := range strings.Lines(got.out) {
			if width := utf8.RuneCountInString(strings.TrimRight(line, "\n")); width > 100 {
				t.Errorf("%d columns: %s", width, line)
			}
		}
	}
}

package main

import (
	"strings"
	"testing"
	"unicode/utf8"
)

func given(changes ...string) map[string]string {
	env := map[string]string{"SERVER_URL": "https://127.0.0.1:1", "USERNAME": user, "PASSWORD": password}
	for i := 0; i < len(changes); i += 2 {
		env[changes[i]] = changes[i+1]
	}
	return env
}

// With wrong settings, no request is sent. A one-line error names what to set, and repeats no value.
func TestBadSettingsAreRejected(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		env       map[string]string
		arguments []string
		want      string
	}{
		"nothing":                   {nil, nil, "give --server-url, --username and --password-file (or"},
		"no user":                   {given("USERNAME", ""), nil, "give --username; "},
		"plain http":                {given("SERVER_URL", "http://pod"), nil, "ORACLE_FINANCIALS_SERVER_URL must be https://"},
		"password in URL":           {given("SERVER_URL", "https://a:"+password+"@pod"), nil, "ORACLE_FINANCIALS_SERVER_URL must be https://"},
		"two passwords":             {given("PASSWORD_FILE", "x"), nil, "set ORACLE_FINANCIALS_PASSWORD or ORACLE_FINANCIALS_PASSWORD_FILE, not both"},
		"no such file":              {given("PASSWORD", "", "PASSWORD_FILE", "/nowhere/x"), nil, "ORACLE_FINANCIALS_PASSWORD_FILE names"},
		"an empty file":             {given("PASSWORD", "", "PASSWORD_FILE", write(t, "\n")), nil, "is empty"},
		"a colon":                   {given("USERNAME", "a:b"), nil, "ORACLE_FINANCIALS_USERNAME must hold no colon"},
		"a quote":                   {given("USERNAME", `a"b`), nil, "ORACLE_FINANCIALS_USERNAME must hold no"},
		"a line break":              {given("PASSWORD", "a\nb"), nil, "several lines"},
		"permission without name":   {given("SPEND_ONE_REFUSED_LOGIN", "yes"), nil, "must repeat the name in ORACLE_FINANCIALS_USERNAME"},
		"permission for other user": {given("SPEND_ONE_REFUSED_LOGIN", admin), nil, "must repeat the name in ORACLE_FINANCIALS_USERNAME"},
		"admin without password": {
			given("DIRECTORY_USERNAME", admin), nil,
			"set ORACLE_FINANCIALS_DIRECTORY_USERNAME and --directory-password-file",
		},
		"passwords of another user":   {given("SET_PASSWORDS", admin), nil, "SET_PASSWORDS must repeat the name"},
		"passwords without a file":    {given("SET_PASSWORDS", user), nil, "--new-password-file together"},
		"a file without permission":   {given("NEW_PASSWORD_FILE", "x"), nil, "set --set-passwords and"},
		"passwords into a pipe":       {given("SET_PASSWORDS", user, "NEW_PASSWORD_FILE", "-"), nil, "must name a file"},
		"passwords without directory": {given("SET_PASSWORDS", user, "NEW_PASSWORD_FILE", "x"), nil, "needs a directory"},
		"passwords and a refusal":     {given("SET_PASSWORDS", user, "SPEND_ONE_REFUSED_LOGIN", user), nil, "not both"},
		"passwords of the directory": {
			given("SET_PASSWORDS", user, "DIRECTORY_USERNAME", user, "DIRECTORY_PASSWORD", "x"), nil, "must not name the user in",
		},
		"passwords into an old file": {
			given("SET_PASSWORDS", user, "NEW_PASSWORD_FILE", write(t, "x"), "DIRECTORY_USERNAME", admin, "DIRECTORY_PASSWORD", "x"), nil,
			"must not exist yet",
		},
		"lock of another user":  {given("LOCK_AND_UNLOCK", admin), nil, "LOCK_AND_UNLOCK must repeat the name"},
		"lock without domain":   {given("LOCK_AND_UNLOCK", user), nil, "needs an identity domain"},
		"domain without client": {given("DIRECTORY_DOMAIN_URL", "https://d"), nil, "--directory-client-id together"},
		"client without secret": {given("DIRECTORY_CLIENT_ID", "d"), nil, "set ORACLE_FINANCIALS_DIRECTORY_CLIENT_ID and"},
		"no certificates":       {given("CA_CERT", write(t, "x")), nil, "CA_CERT must name a file of PEM certificates"},
		"a flag":                {given(), []string{"-password", password}, "see --help"},
		"an argument":           {given(), []string{password}, "see --help"},
		"a password as a file":  {given("PASSWORD", ""), []string{"--password-file", password}, "read the file that --password-file names"},
		"a wrong flag value":    {given(), []string{"--server-url", "pod"}, "--server-url must be https://"},
		"no such folder":        {given(), []string{"-o", "/nowhere/pod.md"}, "write the report"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got := runWith(t, test.env, test.arguments...)
			if got.code != exitUsage || !strings.Contains(got.complaints, test.want) || strings.Count(got.complaints, "\n") != 1 {
				t.Errorf("exit code %d, %q, want %d and one line with %q", got.code, got.complaints, exitUsage, test.want)
			}
			if strings.Contains(got.complaints+got.shown, password) || got.shown != "" {
				t.Errorf("printed %q and %q", got.shown, got.complaints)
			}
		})
	}
}

// The help and the list need no settings, and fit a terminal.
func TestHelpAndListFitTerminal(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ flag, want string }{{"-h", "Exit codes:"}, {"-list", "unknown-anonymous"}, {"--version", program + " v"}} {
		got := runWith(t, nil, test.flag)
		if got.code != exitAgrees || got.complaints != "" || !strings.Contains(got.shown, test.want) {
			t.Errorf("%s: exit code %d, %q:\n%s", test.flag, got.code, got.complaints, got.shown)
		}
		wantNarrow(t, got.shown)
	}
}

func wantNarrow(t *testing.T, text string) {
	t.Helper()
	for line := range strings.Lines(text) {
		if width := utf8.RuneCountInString(strings.TrimRight(line, "\n")); width > 100 {
			t.Errorf("%d columns: %s", width, line)
		}
	}
}

package main

import (
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
)

// flags returns the shortest command line for the pod, without a password.
func (p pod) flags(more ...string) []string {
	return append([]string{"--server-url", p.env["SERVER_URL"], "--username", user, "--ca-cert", p.env["CA_CERT"]}, more...)
}

func TestFlagsWinAndEmptyFlagsAreIgnored(t *testing.T) {
	t.Parallel()
	p := start(t, oraclesim.Switches{})
	env := map[string]string{"USERNAME": nobody, "PASSWORD_FILE": write(t, password)}
	got := runWith(t, env, p.flags("--password-file", "", "--directory-domain-url", "", "--token-file", "", "-o", "")...)
	if got.code != exitAgrees || len(p.sim.Pod().Logins(user)) == 0 {
		t.Errorf("exit code %d, %q:\n%s", got.code, got.complaints, got.shown)
	}
}

func TestRESTAddressNamesThePod(t *testing.T) {
	t.Parallel()
	set, err := readSettings(source{process: process{getenv: getenvOf(given("SERVER_URL", "https://localhost:1/fscmRestApi/resources/latest/"))}})
	if err != nil || set.pod != "https://localhost:1" {
		t.Errorf("the pod is %q, %v", set.pod, err)
	}
}

func TestEmptyCertificateFileIsRefused(t *testing.T) {
	t.Parallel()
	if _, err := readSettings(source{process: process{getenv: getenvOf(given("CA_CERT", write(t, "")))}}); err == nil {
		t.Error("an empty file was taken for certificates")
	}
}

// endless is a file without an end.
type endless struct{}

func (endless) Read(buffer []byte) (int, error) {
	return copy(buffer, strings.Repeat("A", len(buffer))), nil
}

func TestOversizedPasswordIsRefused(t *testing.T) {
	t.Parallel()
	p := start(t, oraclesim.Switches{})
	for name, proc := range map[string]process{
		"endless input": {arguments: p.flags("--password-file", "-"), in: endless{}},
		"endless file":  {arguments: p.flags("--password-file", "/dev/zero")},
		"long line":     {arguments: p.flags("--password-file", write(t, strings.Repeat("A", maxSecret+1)))},
	} {
		proc.getenv = getenvOf(nil)
		if got := runAs(t, proc); got.code != exitUsage || len(p.sim.Pod().Requests()) > 0 {
			t.Errorf("%s: exit code %d after %d requests: %q", name, got.code, len(p.sim.Pod().Requests()), got.complaints)
		}
	}
}

func TestPasswordFromTerminalOrStandardInput(t *testing.T) {
	t.Parallel()
	p := start(t, oraclesim.Switches{})
	typed := func(string) ([]byte, error) { return []byte(password), nil }
	for name, proc := range map[string]process{
		"terminal":      {arguments: p.flags(), prompt: typed},
		"- on terminal": {arguments: p.flags("--password-file", "-"), prompt: typed},
		"pipe":          {arguments: p.flags("--password-file", "-"), in: strings.NewReader(password + "\n")},
	} {
		proc.getenv = getenvOf(nil)
		if got := runAs(t, proc); got.code != exitAgrees {
			t.Errorf("%s: exit code %d, %q", name, got.code, got.complaints)
		}
	}
}

// A password file gives the password itself or an error, and so never a failed login.
func TestPasswordFileAsEditorsSaveIt(t *testing.T) {
	t.Parallel()
	wide, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(password + "\r\n")
	must(t, err)
	for name, test := range map[string]struct {
		text     string
		accepted bool
	}{
		"line break":       {password + "\n", true},
		"CRLF":             {password + "\r\n", true},
		"empty lines":      {"\r\n" + password + "\r\n\r\n", true},
		"line of spaces":   {" \n" + password + "\n  \n", true},
		"byte-order mark":  {"\uFEFF" + password + "\r\n", true},
		"UTF-16":           {wide, true},
		"space at the end": {password + " \r\n", false},
		"no-break space":   {password + "\u00A0", false},
		"zero-width space": {"\u200B" + password, false},
		"Windows-1252":     {password + "\xe4", false},
		"quotes":           {`"` + password + `"`, false},
		"two lines":        {user + "\n" + password, false},
	} {
		set, err := readSettings(source{process: process{getenv: getenvOf(given("PASSWORD", "", "PASSWORD_FILE", write(t, test.text)))}})
		switch {
		case (err == nil) != test.accepted:
			t.Errorf("%s: error %v", name, err)
		case err == nil && set.user.secret.Reveal() != password:
			t.Errorf("%s: read %q", name, set.user.secret.Reveal())
		case err != nil && strings.Contains(err.Error(), password):
			t.Errorf("%s: the error repeats the password", name)
		}
	}
}

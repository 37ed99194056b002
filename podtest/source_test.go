package podtest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// source returns the fewest settings for the pod, with the given file for the password.
func (p pod) source(passwordFile string) Source {
	return sourceOf(map[string]string{
		"SERVER_URL": p.env["SERVER_URL"], "USERNAME": user, "CA_CERT": p.env["CA_CERT"], "PASSWORD_FILE": passwordFile,
	})
}

func TestRESTAddressNamesThePod(t *testing.T) {
	t.Parallel()
	set, err := readSettings(sourceOf(given("SERVER_URL", "https://localhost:1/fscmRestApi/resources/latest/")))
	if err != nil || set.pod != "https://localhost:1" {
		t.Errorf("the pod is %q, %v", set.pod, err)
	}
}

func TestEmptyCertificateFileIsRefused(t *testing.T) {
	t.Parallel()
	if _, err := readSettings(sourceOf(given("CA_CERT", write(t, "")))); err == nil {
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
	for name, file := range map[string]string{
		"endless input": standardInput,
		"endless file":  "/dev/zero",
		"long line":     write(t, strings.Repeat("A", maxSecret+1)),
	} {
		from := p.source(file)
		from.Stdin = endless{}
		if got := runFrom(t, from, ""); !got.rejected() || len(p.sim.Pod().Requests()) > 0 {
			t.Errorf("%s: error %v after %d requests", name, got.err, len(p.sim.Pod().Requests()))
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
		"unmarked UTF-16":  {wide[2:], false},
		"quotes":           {`"` + password + `"`, false},
		"two lines":        {user + "\n" + password, false},
	} {
		set, err := readSettings(sourceOf(given("PASSWORD", "", "PASSWORD_FILE", write(t, test.text))))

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

func TestLineBreakAtTheEndOfAVariableIsRemoved(t *testing.T) {
	t.Parallel()
	set, err := readSettings(sourceOf(given("PASSWORD", password+"\r\n")))
	if err != nil || set.user.secret.Reveal() != password {
		t.Errorf("read %q, %v", set.user.secret.Reveal(), err)
	}
}

func TestReportOverwritesNoFileOfASetting(t *testing.T) {
	t.Parallel()
	for _, setting := range []string{
		"PASSWORD_FILE", "DIRECTORY_PASSWORD_FILE", "DIRECTORY_CLIENT_SECRET_FILE", "TOKEN_FILE", "ENDED_TOKEN_FILE", "NEW_PASSWORD_FILE", "CA_CERT",
	} {
		for _, piped := range []bool{false, true} {
			path := write(t, password)
			from := sourceOf(given(setting, path))
			if piped {
				file, err := os.Open(path)
				must(t, err)
				t.Cleanup(func() { must(t, file.Close()) })
				from = sourceOf(given(setting, standardInput))
				from.Stdin = file
			}

			got := runFrom(t, from, filepath.Dir(path)+"/./"+filepath.Base(path))
			left, err := os.ReadFile(path)
			if !got.rejected() || !strings.Contains(got.err.Error(), "overwrite the file that "+setting) || string(left) != password {
				t.Errorf("%s, piped %t: the run ends with %v, and leaves %q, %v", setting, piped, got.err, left, err)
			}
		}
	}
}

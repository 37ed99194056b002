package importer

import (
	"fmt"
	"strings"
	"testing"
)

func TestEncodingFlagGivesThePassword(t *testing.T) {
	const header = "user,password\nA,"
	for name, test := range map[string]struct{ encoding, text, want string }{
		"Western":               {"windows-1252", header + "Gr\xfcn\xb3", "Grün³"},
		"Polish":                {"CP1250", header + "Gr\xfcn\xb3", "Grünł"},
		"Japanese":              {"shift_jis", header + "\x93\x8c1", "東1"},
		"only ASCII":            {"windows-1252", header + "1", "1"},
		"a mark overrules it":   {"windows-1252", "\uFEFF" + header + "Grün", "Grün"},
		"UTF-16 without a mark": {"utf-16le", strings.Join(strings.Split(header+"1", ""), "\x00") + "\x00", "1"},
	} {
		t.Run(name, func(t *testing.T) {
			o := options()
			o.Encoding = test.encoding
			equal(t, values(read(t, test.text, o), "password"), test.want)
		})
	}
}

func TestDoubtfulEncodingRefusesTheFile(t *testing.T) {
	for name, test := range map[string]struct{ encoding, password, want string }{
		"no flag":       {"", "\xfc", "line 2 is not valid UTF-8: save the file as \"CSV UTF-8\", or name its encoding, as in --encoding windows-1252"},
		"unknown name":  {canary, "\xfc", "--encoding is not the name of an encoding"},
		"really UTF-8":  {"windows-1252", "ü", "the file is valid UTF-8"},
		"invalid bytes": {"shift_jis", "\xfc", "check --encoding"},
	} {
		o := options()
		o.Encoding = test.encoding

		_, err := ReadCSV([]byte("user,password\nA,"+canary+test.password), o)
		if got := fmt.Sprint(err); !strings.Contains(got, test.want) || showsCanary(got) {
			t.Errorf("%s: error = %q, want %q without the password", name, got, test.want)
		}
	}
}

func TestBrokenQuoteRefusesTheFile(t *testing.T) {
	const start = "user;password;note\n\nA;1;\"two\nlines\"\n"
	for text, line := range map[string]int{
		start + "B;CANARY;\"never closed\nC;3;\n":            5,
		start + "B;CANARY;\"the \"old\" one:\nC;3;\nend\"\n": 5,
		start + "B;\"CANARY\"x;\n":                           5,
		start + "B;CANARY\";\n":                              5,
		start + "B; \"CANARY\";\n":                           5,
		"\"user\", \"password\"\nA,CANARY\n":                 1,
		"Owner\nthe \"CANARY\" users\n" + start:              2,
	} {
		_, err := ReadCSV([]byte(strings.ReplaceAll(text, "CANARY", canary)), options())

		want := fmt.Sprintf("the quotes of the row that begins in line %d do not match", line)
		if got := fmt.Sprint(err); !strings.HasPrefix(got, want) || showsCanary(got) {
			t.Errorf("%q: error = %q, want %q without the content", text, got, want)
		}
	}
}

func TestSpaceAfterSeparatorIsNotTrimmedFromPassword(t *testing.T) {
	source := read(t, "user, password, owner\nA, 1, Tax\nB,  2, Tax\nC,3, Tax\n", options())
	equal(t, values(source, "username", "password", "owner"), "error row 2 column B", "error row 3 column B", "C 3 Tax")
}

func TestRowsAreNumberedAsInASpreadsheet(t *testing.T) {
	source := read(t, "\nuser,password,note\nA,,\"two\n\nlines\"\n\n\nB,,\n", options())
	equal(t, values(source), "error row 3 column B", "error row 6 column B")
}

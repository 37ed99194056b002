package input_test

import (
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/internal/input"
)

func TestMarkedFilesAndLineEndsGiveTheSameText(t *testing.T) {
	t.Parallel()
	const want = "ü\n😀\n"
	for name, raw := range map[string]string{
		"UTF-8":             want,
		"UTF-8 with a mark": "\uFEFF" + want,
		"CRLF":              "ü\r\n😀\r\n",
		"CR":                "ü\r😀\r",
		"UTF-16LE":          "\xff\xfe\xfc\x00\r\x00\n\x00\x3d\xd8\x00\xde\n\x00",
		"UTF-16BE":          "\xfe\xff\x00\xfc\x00\n\xd8\x3d\xde\x00\x00\n",
	} {
		if got, err := input.Decode([]byte(raw)); got != want || err != nil {
			t.Errorf("%s: got %q, %v, want %q", name, got, err, want)
		}
	}
}

func TestAmbiguousFileIsRefusedWithLineAndCause(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct{ raw, want string }{
		"Windows-1252":              {"a\r\nGr\xfcn", "line 2 is not valid UTF-8"},
		"Windows-1252 after a mark": {"\uFEFFGr\xfcn", "line 1 is not valid UTF-8"},
		"Windows-1252 far down":     {strings.Repeat("a\n", 5000) + "\xfc", "line 5001 is not valid UTF-8"},
		"UTF-16LE without a mark":   {"a\x00b\x00", "line 1 has zero bytes"},
		"UTF-16BE without a mark":   {"\x00a\x00b", "line 1 has zero bytes"},
		"UTF-32LE":                  {"\xff\xfe\x00\x00a\x00\x00\x00", "line 1 has zero bytes"},
		"UTF-32BE":                  {"\x00\x00\xfe\xff\x00\x00\x00a", "line 1 has zero bytes"},
		"half a surrogate pair":     {"\xff\xfe\n\x00\x3d\xd8a\x00", "line 2 has a damaged character"},
		"UTF-16 with an odd byte":   {"\xff\xfea\x00\n", "line 1 has a damaged character"},
	} {
		if got, err := input.Decode([]byte(test.raw)); err == nil || !strings.HasPrefix(err.Error(), test.want) {
			t.Errorf("%s: got %.10q, %v, want the error %q", name, got, err, test.want)
		}
	}
}

package backend

import (
	"encoding/binary"
	"fmt"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/hashicorp/vault/sdk/framework"

	"vault-plugin-secrets-oracle-financials/internal/input"
)

// asUTF16 returns what Vault reads, as UTF-8, from a file in which text was saved as UTF-16.
func asUTF16(text string, order binary.AppendByteOrder, mark bool) string {
	var saved []byte
	if mark {
		saved = order.AppendUint16(saved, 0xFEFF)
	}
	for _, unit := range utf16.Encode([]rune(text)) {
		saved = order.AppendUint16(saved, unit)
	}
	return string([]rune(string(saved))) // each byte that is not UTF-8 becomes U+FFFD, as in JSON
}

func TestGarbledValueIsRefusedInEveryField(t *testing.T) {
	t.Parallel()
	const value = "Grün-12345"
	for how, text := range map[string]string{
		"UTF-16, little-endian": asUTF16(value, binary.LittleEndian, true),
		"UTF-16, big-endian":    asUTF16(value, binary.BigEndian, true),
		"UTF-16 without a mark": asUTF16("12345", binary.LittleEndian, false),
		"Windows-1252":          "Gr\uFFFDn-12345",
	} {
		for name, field := range map[string]struct {
			kind framework.FieldType
			sent any
		}{
			"password":     {framework.TypeString, text},
			"ca_cert":      {framework.TypeString, text},
			"check_period": {framework.TypeDurationSecond, text},
			"modules":      {framework.TypeCommaStringSlice, []any{"GL", text}},
			"probes":       {framework.TypeKVPairs, map[string]any{"GL": text}},
		} {
			_, err := readFields(map[string]*framework.FieldSchema{name: {Type: field.kind}}, fields{name: field.sent})

			got := fmt.Sprint(err)
			if !strings.HasPrefix(got, name) || !strings.Contains(got, "save the file as UTF-8") || strings.Contains(got, "345") {
				t.Errorf("%s in %s: error = %q, want the field and advice to save as UTF-8, without the value", name, how, got)
			}
		}
	}
}

// A file in UTF-8 yields the same password however it was saved. Anything else yields an error that names the cause.
func TestSecretFromFileIsNormalizedOrRefused(t *testing.T) {
	t.Parallel()
	const right = "Right-12345"
	for name, test := range map[string]struct {
		sent string
		says []string // parts of the error; nil if the result must be right, empty if it must be unchanged
	}{
		"clean":                              {right, nil},
		"with an ordinary space in it":       {"Right 12345", []string{}},
		"with an umlaut":                     {"Grün-12345", []string{}},
		"after a byte-order mark":            {"\uFEFF" + right, nil},
		"with a line break":                  {right + "\n", nil},
		"with Windows' line break":           {right + "\r\n", nil},
		"after a mark, with a line break":    {"\uFEFF" + right + "\r\n", nil},
		"with a second line":                 {right + "\nx\n", []string{"a line break", "as character 12"}},
		"with a space before its line break": {right + " \n", []string{"begin or end with a space"}},
		"after two byte-order marks":         {"\uFEFF\uFEFF" + right, []string{"a byte-order mark (U+FEFF)", "at its beginning"}},
		"with a byte-order mark at the end":  {right + "\uFEFF", []string{"a byte-order mark (U+FEFF)", "at its end"}},
		"with a no-break space":              {right + "\u00A0", []string{"a no-break space (U+00A0)", "at its end"}},
		"with a zero-width space":            {"Right\u200B-12345", []string{"a zero-width space (U+200B)", "as character 6"}},
		"with a zero-width space after ü":    {"ü\u200B-12345", []string{"as character 2"}},
		"with a soft hyphen":                 {"Right\u00AD12345", []string{"a soft hyphen (U+00AD)"}},
		"with a mark of writing direction":   {"\u202A" + right, []string{"an invisible character (U+202A)", "at its beginning"}},
		"with an ideographic space":          {"Right\u300012345", []string{"a space that is not the ordinary one (U+3000)"}},
		"with a tab":                         {right + "\t", []string{"a tab", "at its end"}},
		"with a control character":           {"Right\x1b12345", []string{"a control character (U+001B)"}},
		"before a space":                     {right + " ", []string{"begin or end with a space"}},
		"after a space":                      {" " + right, []string{"begin or end with a space"}},
		"too long":                           {strings.Repeat("x", 501), []string{"at most 500 bytes"}},
	} {
		sent, err := readFields(map[string]*framework.FieldSchema{"client_secret": {Type: framework.TypeString}}, fields{"client_secret": test.sent})
		if err != nil {
			t.Fatal(err)
		}

		read := get(sent, "client_secret", "")
		err = input.CheckSecret("client_secret", read)
		switch {
		case len(test.says) == 0:
			if err != nil {
				t.Errorf("%s: error = %v, want none", name, err)
			}
			want := test.sent
			if test.says == nil {
				want = right
			}
			if read != want {
				t.Errorf("%s: secret = %q, want %q", name, read, want)
			}

		case err == nil:
			t.Errorf("%s: it is taken, want %q", name, test.says)

		default:
			for _, words := range append(test.says, "client_secret") {
				if !strings.Contains(err.Error(), words) {
					t.Errorf("%s: it says %q, want %q", name, err, words)
				}
			}
			if strings.Contains(err.Error(), "12345") || strings.Contains(err.Error(), "Right") {
				t.Errorf("%s: it repeats the secret: %q", name, err)
			}
		}
	}
}

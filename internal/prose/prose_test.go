package prose_test

import (
	"testing"

	"vault-plugin-secrets-oracle-financials/internal/prose"
)

func TestLineIsPrintable(t *testing.T) {
	tests := []struct {
		text    string
		standIn rune
		want    string
	}{
		{" one\r\n\ttwo\u2028three\u00a0 ", '?', "one two three"},
		{"a\x1b[2Jb\u202ec", '?', "a?[2Jb?c"},
		{"a \x00 b\u200b", ' ', "a b"},
		{"a\x00b \x00 c", prose.Drop, "ab c"},
		{"Müller 会計 \xff", prose.Drop, "Müller 会計 \ufffd"},
	}
	for _, tt := range tests {
		if got := prose.Line(tt.text, tt.standIn); got != tt.want {
			t.Errorf("Line(%q, %q) = %q, want %q", tt.text, tt.standIn, got, tt.want)
		}
	}
}

func TestShortenCountsCharacters(t *testing.T) {
	for text, want := range map[string]string{"": "", "äöü": "äöü", "äöüß": "äö…"} {
		if got := prose.Shorten(text, 3); got != want {
			t.Errorf("Shorten(%q, 3) = %q, want %q", text, got, want)
		}
	}
}

func TestListsReadAsSentences(t *testing.T) {
	items := []string{"a", "b", "c"}
	for n, want := range []string{"", "a", "a or b", "a, b or c"} {
		if got := prose.Or(items[:n]); got != want {
			t.Errorf("Or(%q) = %q, want %q", items[:n], got, want)
		}
	}

	if got, want := prose.And(items), "a, b and c"; got != want {
		t.Errorf("And(%q) = %q, want %q", items, got, want)
	}
}

package config

import (
	"bytes"
	"fmt"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

const byteOrderMark = "\uFEFF"

// ToUTF8 converts UTF-16 to UTF-8 and removes byte-order marks, including those inside concatenated files. Other input is unchanged.
func ToUTF8(raw []byte) []byte {
	decoder := unicode.BOMOverride(transform.Nop)
	if order, wide := unmarkedUTF16(raw); wide {
		decoder = unicode.UTF16(order, unicode.IgnoreBOM).NewDecoder()
	}
	text, _, err := transform.Bytes(decoder, raw)
	if err != nil {
		return raw
	}
	return bytes.ReplaceAll(text, []byte("\n"+byteOrderMark), []byte("\n"))
}

// unmarkedUTF16 detects ASCII text in UTF-16 without a byte-order mark, where every second byte is zero.
func unmarkedUTF16(raw []byte) (order unicode.Endianness, wide bool) {
	if len(raw) < 2 || len(raw)%2 != 0 {
		return order, false
	}

	zeros := [2]int{}
	for i, b := range raw {
		if b == 0 {
			zeros[i%2]++
		}
	}

	switch half := len(raw) / 2; {
	case zeros[0] == 0 && zeros[1] == half:
		return unicode.LittleEndian, true
	case zeros[1] == 0 && zeros[0] == half:
		return unicode.BigEndian, true
	}
	return order, false
}

// decodeFileText converts a configuration file to UTF-8, or returns a fault if the file is not text. It turns no-break spaces into ordinary
// spaces, because they look the same and are often copied from web pages.
func decodeFileText(file string, raw []byte) (text []byte, problem []Fault) {
	text = bytes.ReplaceAll(ToUTF8(raw), []byte("\u00A0"), []byte(" "))
	line := 0
	for part := range bytes.Lines(text) {
		line++
		switch {
		case !utf8.Valid(part), bytes.IndexByte(part, 0) >= 0:
			return nil, []Fault{{Place: fmt.Sprintf("%s:%d", file, line), Text: "this line is not valid UTF-8: save the file as UTF-8"}}
		case bytes.HasPrefix(part, []byte("```")):
			return nil, []Fault{{Place: fmt.Sprintf("%s:%d", file, line), Text: "the three backticks are from a Markdown example: remove the line"}}
		}
	}

	return text, nil
}

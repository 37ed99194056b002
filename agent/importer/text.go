package importer

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"
)

// ReadText reads at most MaxBytes, and converts the text to UTF-8 with "\n" line endings. The guessed result is true if the input
// was not Unicode and was read as Windows-1252.
func ReadText(r io.Reader) (text string, guessed bool, err error) {
	data, err := io.ReadAll(io.LimitReader(r, MaxBytes+1))
	if err != nil {
		return "", false, fmt.Errorf("read the file: %w", err)
	}

	hasPrefix := func(prefix string) bool { return bytes.HasPrefix(data, []byte(prefix)) }
	head := data[:min(len(data), 1024)]
	var zeros [2]int // counts of zero bytes at even and odd offsets; in UTF-16, every ASCII character has a zero byte
	for i, b := range head {
		if b == 0 {
			zeros[i%2]++
		}
	}

	// UTF-32 and UTF-16 show in a byte order mark, and UTF-16 also in its zero bytes. Other text is UTF-8 if it has that mark or is
	// valid, and otherwise Windows-1252.
	var charset encoding.Encoding
	switch {
	case hasPrefix("PK\x03\x04"), hasPrefix("\xd0\xcf\x11\xe0"):
		return "", false, errors.New(`the file is a workbook (.xlsx, .xls, .ods) or an archive: save the sheet as "CSV UTF-8", and import that file`)
	case len(data) > MaxBytes:
		return "", false, fmt.Errorf("the file is larger than %d MiB: split it", MaxBytes>>20)
	case hasPrefix("\xff\xfe\x00\x00"), hasPrefix("\x00\x00\xfe\xff"):
		charset = utf32.UTF32(utf32.LittleEndian, utf32.UseBOM)
	case hasPrefix("\xff\xfe"), hasPrefix("\xfe\xff"), zeros[1]-zeros[0] > len(head)/8:
		charset = unicode.UTF16(unicode.LittleEndian, unicode.UseBOM)
	case zeros[0]-zeros[1] > len(head)/8:
		charset = unicode.UTF16(unicode.BigEndian, unicode.UseBOM)
	case hasPrefix("\xef\xbb\xbf"), utf8.Valid(data):
		charset = unicode.UTF8BOM
	default:
		charset = charmap.Windows1252
		guessed = true
	}

	if data, err = charset.NewDecoder().Bytes(data); err != nil {
		return "", false, fmt.Errorf("decode the file: %w", err)
	}

	text = strings.TrimSuffix(string(data), "\x1a") // Windows' copy command appends this end-of-file mark
	return strings.NewReplacer("\r\r\n", "\n", "\r\n", "\n", "\r", "\n").Replace(text), guessed, nil
}

// maxColumns is the width of an Excel sheet.
const maxColumns = 16384

// A csvScanner splits text into rows. Unlike encoding/csv, it accepts a quote inside an unquoted password, and continues at the next
// line after a quote that is never closed.
type csvScanner struct {
	unreadText           string // the remaining input
	separator            string
	spaceAfterSeparator  bool // a space follows each separator
	usesBackslashEscapes bool // a backslash precedes each quote and backslash in a cell
	row                  int  // number of the row last read, starting at 1
}

// nextRow returns the cells of the next row, and the index of the first cell with unbalanced quotes, or -1 if there is none.
func (s *csvScanner) nextRow() (cells []string, broken int) {
	s.row++
	broken = -1
	for more := true; more; {
		cell, quoted := s.readQuotedCell()
		if !quoted {
			end := strings.IndexAny(s.unreadText, s.separator+"\n")
			if end < 0 {
				end = len(s.unreadText)
			}

			cell = s.unreadText[:end]
			s.unreadText = s.unreadText[end:]
			if broken < 0 && strings.HasPrefix(cell, `"`) {
				broken = len(cells)
			}
			if s.usesBackslashEscapes {
				cell = unescape.Replace(cell)
			}
		}

		// The rest of a very wide row is read, but not kept.
		if len(cells) <= maxColumns {
			cells = append(cells, cell)
		}

		s.unreadText, more = strings.CutPrefix(s.unreadText, s.separator)
		if more && s.spaceAfterSeparator {
			s.unreadText = strings.TrimPrefix(s.unreadText, " ")
		}
	}

	s.unreadText = strings.TrimPrefix(s.unreadText, "\n")
	return cells, broken
}

var unescape = strings.NewReplacer(`\\`, `\`, `\"`, `"`, `""`, `"`)

// readQuotedCell reads the next cell if it is enclosed in quotes.
func (s *csvScanner) readQuotedCell() (cell string, ok bool) {
	body, ok := strings.CutPrefix(strings.TrimLeft(s.unreadText, " "), `"`)
	if !ok {
		return "", false
	}

	// Find the closing quote, skipping doubled and escaped ones.
	end := 0
	for ; end < len(body); end++ {
		if (s.usesBackslashEscapes && body[end] == '\\') || strings.HasPrefix(body[end:], `""`) {
			end++
		} else if body[end] == '"' {
			break
		}
	}
	if end >= len(body) {
		return "", false
	}

	// Apart from spaces, only a separator or the end of the line may follow the closing quote.
	cell = body[:end]
	rest := strings.TrimLeft(body[end+1:], " ")
	if rest != "" && rest[0] != '\n' && !strings.HasPrefix(rest, s.separator) {
		return "", false
	}

	s.unreadText = rest
	if s.usesBackslashEscapes {
		return unescape.Replace(cell), true
	}
	return strings.ReplaceAll(cell, `""`, `"`), true
}

// countBadQuoteRows returns the number of remaining rows with unbalanced quotes.
func (s csvScanner) countBadQuoteRows() (count int) {
	for s.unreadText != "" {
		if _, broken := s.nextRow(); broken >= 0 {
			count++
		}
	}
	return count
}

// lastOddQuoteRow returns the number of the last row that has an odd number of quotes, or 0 if no remaining row has.
func (s csvScanner) lastOddQuoteRow() (row int) {
	for s.unreadText != "" {
		before := s.unreadText
		s.nextRow()
		if s.countQuotes(before[:len(before)-len(s.unreadText)])%2 == 1 {
			row = s.row
		}
	}
	return row
}

func (s csvScanner) countQuotes(text string) int {
	if s.usesBackslashEscapes {
		text = keePassEscape.ReplaceAllString(text, "")
	}
	return strings.Count(text, `"`)
}

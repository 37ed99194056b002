package importer

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"iter"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/htmlindex"

	"vault-plugin-secrets-oracle-financials/internal/input"
)

// ReadText returns the text of a file of at most MaxBytes, such as a password or certificates.
func ReadText(r io.Reader) (string, error) {
	data, err := io.ReadAll(io.LimitReader(r, MaxBytes+1))
	if err != nil {
		return "", err
	}
	if len(data) > MaxBytes {
		return "", fmt.Errorf("it is larger than %d MiB", MaxBytes>>20)
	}
	return input.Decode(data)
}

// decodeCSV returns the text of a CSV file. The encoding is the value of --encoding, which a byte-order mark overrules. It never
// guesses an encoding, because a wrong guess would change a password and cause a failed login.
func decodeCSV(data []byte, encoding string) (string, error) {
	switch {
	case bytes.HasPrefix(data, []byte("PK\x03\x04")), bytes.HasPrefix(data, []byte("\xd0\xcf\x11\xe0")):
		return "", errors.New(`the file is a workbook (.xlsx, .xls, .ods) or an archive: save the sheet as "CSV UTF-8", and import that file`)
	case len(data) > MaxBytes:
		return "", fmt.Errorf("the file is larger than %d MiB: split it", MaxBytes>>20)
	}

	asUnicode, unicodeErr := input.Decode(data)
	if encoding == "" {
		if unicodeErr != nil {
			return "", fmt.Errorf(`%w: save the file as "CSV UTF-8", or name its encoding, as in --encoding windows-1252 `+
				"for Western Europe and windows-1250 for Central Europe", unicodeErr)
		}
		return asUnicode, nil
	}

	charset, err := htmlindex.Get(encoding)
	if err != nil {
		return "", errors.New("--encoding is not the name of an encoding: use one such as windows-1252, windows-1250, shift_jis or utf-16le")
	}

	text, err := input.DecodeAs(data, charset)
	switch {
	case err != nil:
		return "", fmt.Errorf(`%w: check --encoding, or save the file as "CSV UTF-8"`, err)
	case unicodeErr == nil && text != asUnicode:
		// Most encodings accept any bytes, so they would turn each ü of a password into Ã¼.
		return "", errors.New("the file is valid UTF-8, and --encoding would change its letters: omit that flag")
	}
	return text, nil
}

// maxColumns is the width of an Excel sheet.
const maxColumns = 16384

// checkWidth returns an error if a line has more columns than a sheet. encoding/csv needs about 100 bytes of memory for each column.
func checkWidth(text, separator string) error {
	number := 0
	for line := range strings.Lines(text) {
		number++
		if strings.Count(line, separator) >= maxColumns {
			return fmt.Errorf("line %d has more than %d columns: remove the empty ones", number, maxColumns)
		}
	}
	return nil
}

// A csvRow is a row of a CSV file.
type csvRow struct {
	cells  []string
	number int // as a spreadsheet shows it: an empty line is a row, and so is a row whose cells have several lines
	end    int // the offset of the next row in the file
}

func (r csvRow) where() string { return fmt.Sprintf("row %d", r.number) }

// rowsOf yields the rows of text, except empty lines. It ends after the first error. It trims no cell, because a space may be part of a
// password. A line inside a quoted cell is never a row, because notes often quote other logins.
func rowsOf(text, separator string) iter.Seq2[csvRow, error] {
	return func(yield func(csvRow, error) bool) {
		reader := csv.NewReader(strings.NewReader(text))
		reader.Comma, _ = utf8.DecodeRuneInString(separator)
		reader.FieldsPerRecord = -1

		var row csvRow
		for {
			cells, err := reader.Read()
			if errors.Is(err, io.EOF) {
				return
			}

			unread := text[row.end:]
			emptyLines := len(unread) - len(strings.TrimLeft(unread, "\n"))
			row = csvRow{cells: cells, number: row.number + emptyLines + 1, end: int(reader.InputOffset())}

			if broken, ok := errors.AsType[*csv.ParseError](err); ok {
				err = fmt.Errorf("the quotes of the row that begins in line %d do not match: "+
					"enclose the whole value in quotes, with no space outside them, and double each quote inside it", broken.StartLine)
			}
			if !yield(row, err) || err != nil {
				return
			}
		}
	}
}

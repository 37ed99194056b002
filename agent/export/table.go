package export

import (
	"bufio"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// A tableWriter writes structs both as the rows of a CSV file and as the elements of a JSON array. The JSON tags name the columns, so the
// two formats cannot differ. Write errors need no check, because a bufio.Writer returns its first error from Flush.
type tableWriter[Row any] struct {
	csv, json *bufio.Writer
	columns   []int // the indexes of the fields that the CSV file has
	rowCount  int
}

// newTableWriter writes the CSV header and opens a JSON array under the given key. The caller must have opened the enclosing JSON object.
// Nested objects, and the fields that are named in onlyJSON, get no column.
func newTableWriter[Row any](csv, json *bufio.Writer, member string, onlyJSON ...string) *tableWriter[Row] {
	var header []string
	var columns []int
	for field := range reflect.TypeFor[Row]().Fields() {
		if name, _, _ := strings.Cut(field.Tag.Get("json"), ","); field.Type.Kind() != reflect.Pointer && !slices.Contains(onlyJSON, name) {
			header = append(header, name)
			columns = append(columns, field.Index[0])
		}
	}
	fmt.Fprintf(csv, "\uFEFF%s\r\n", strings.Join(header, ",")) // Excel reads UTF-8 only after a byte-order mark
	fmt.Fprintf(json, ",\n%q: [", member)
	return &tableWriter[Row]{csv: csv, json: json, columns: columns}
}

func (t *tableWriter[Row]) write(row Row) error {
	data, err := json.Marshal(row)
	if err != nil {
		return err
	}

	t.rowCount++
	if t.rowCount > 1 {
		fmt.Fprint(t.json, ",")
	}

	fmt.Fprintf(t.json, "\n%s", data)
	value := reflect.ValueOf(row)
	cells := make([]string, len(t.columns))
	for i, field := range t.columns {
		cells[i] = escapeCSVCell(cellText(value.Field(field)))
	}

	_, err = fmt.Fprintf(t.csv, "%s\r\n", strings.Join(cells, ","))
	return err
}

// close writes the last rows and ends the table.
func (t *tableWriter[Row]) close(rows ...Row) error {
	for _, row := range rows {
		if err := t.write(row); err != nil {
			return err
		}
	}
	fmt.Fprint(t.json, "\n]")
	return t.csv.Flush()
}

func cellText(field reflect.Value) string {
	switch value := field.Interface().(type) {
	case time.Time:
		if value.IsZero() {
			return ""
		}
		return value.UTC().Format(time.RFC3339)
	case []string:
		return strings.Join(value, "; ")
	case map[string]string:
		var pairs []string
		for _, name := range slices.Sorted(maps.Keys(value)) {
			pairs = append(pairs, name+"="+value[name])
		}
		return strings.Join(pairs, "; ")
	default:
		return fmt.Sprint(value)
	}
}

// escapeCSVCell returns text as a CSV cell, with an apostrophe before anything that a spreadsheet would run as a formula. It also looks for
// formulas after each semicolon, tab or line break, because some spreadsheets start a new cell there.
func escapeCSVCell(text string) string {
	var cell strings.Builder
	atStart := true
	for _, r := range text {
		if atStart && strings.ContainsAny(norm.NFKC.String(string(r)), "=+-@") {
			cell.WriteByte('\'')
		}
		cell.WriteRune(r)
		atStart = strings.ContainsRune(";\t\r\n", r) || (atStart && (r == ' ' || r == '"' || !unicode.IsPrint(r)))
	}

	if !strings.ContainsAny(text, "\",;\t\r\n") {
		return cell.String()
	}
	return `"` + strings.ReplaceAll(cell.String(), `"`, `""`) + `"`
}

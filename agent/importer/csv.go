package importer

import (
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
)

// maxTitleRows is how many rows may precede the header.
const maxTitleRows = 50

var (
	separatorLine = regexp.MustCompile(`^"?(?i:sep)=([^"\n])`)
	plainLabel    = regexp.MustCompile(`^[\pL _-]{1,40}$`) // a label without digits is safe to print, because Oracle passwords contain a digit

	errTooMany = fmt.Errorf("the source has more than %d entries: import it in parts", MaxUsers)
)

// A sheet is a CSV file whose header has been read.
type sheet struct {
	scanner
	header  []string
	columns map[string][]int
}

// ReadCSV reads users from a spreadsheet that was saved as text. A mistake in one row is reported in that row's Err.
func ReadCSV(r io.Reader, o Options) (Source, error) {
	if err := o.validate(); err != nil {
		return Source{}, err
	}
	text, guessed, err := ReadText(r)
	if err != nil {
		return Source{}, err
	}
	if trim(text) == "" {
		return Source{}, errors.New("the file is empty: save it again")
	}
	s := o.findHeader(text)
	if err := s.checkHeader(o); err != nil {
		return Source{}, err
	}
	source, err := s.readRows(o)
	if guessed {
		source.Notes = append(source.Notes, `the file is not Unicode and was read as Windows-1252: if that is wrong, save it as "CSV UTF-8"`)
	}
	return source, err
}

// findHeader detects the separator and the header row by trying each separator on the first rows. It prefers a row with both a user name
// column and a password column, and then the row that matches the most field names.
func (o Options) findHeader(text string) sheet {
	separators := []string{",", ";", "\t", "|"}
	if m := separatorLine.FindStringSubmatch(text); m != nil {
		separators = slices.Insert(separators, 0, m[1])
	}
	var best sheet
	for _, separator := range separators {
		s := sheet{scanner: scanner{text: text, separator: separator}}
		for s.text != "" && s.row <= maxTitleRows && !s.hasLogin() {
			line, _, _ := strings.Cut(s.text, "\n")
			s.header, _ = s.next()
			s.columns = o.match(s.header)
			if s.hasLogin() && !best.hasLogin() || s.hasLogin() == best.hasLogin() && len(s.columns) > len(best.columns) {
				line = strings.TrimRight(line, separator+" ")
				best = s
				best.width, best.padded = len(s.header), strings.Count(line, separator) == strings.Count(line, separator+" ")
			}
		}
	}
	return best
}

func (s *sheet) has(field string) bool { return len(s.columns[field]) > 0 }
func (s *sheet) hasLogin() bool        { return s.has(fieldUsername) && s.has(fieldPassword) }

func (s *sheet) checkHeader(o Options) error {
	if len(s.columns) == 0 {
		return errors.New("the file has no header: add a row such as name,server_url,username,password above the users, " +
			"or name your columns with --map username=COLUMN --map password=COLUMN")
	}
	given := func(field string) bool { return s.has(field) || o.Set[field] != "" }
	for _, f := range o.fields() {
		switch columns := s.columns[f.name]; {
		case len(columns) > 1:
			return fmt.Errorf("row %d: %s and %s could both be %s: rename one, or choose with --map %[4]s=COLUMN",
				s.row, columnName(columns[0]), columnName(columns[1]), f.name)
		case len(columns) == 1:
		case o.Map[f.name] != "":
			return fmt.Errorf("the header in row %d lacks the column that --map names for %s: check its spelling", s.row, f.name)
		case f.name == fieldURL && !given(fieldURL):
			return fmt.Errorf("the header in row %d has no server_url: add --set server_url=ADDRESS or --map server_url=COLUMN", s.row)
		case f.name == fieldUsername, f.name == fieldPassword && !given(fieldSigner):
			return fmt.Errorf("the header in row %d has no %s: add --map %[2]s=COLUMN", s.row, f.name)
		}
	}
	return nil
}

func (s *sheet) readRows(o Options) (Source, error) {
	var source Source
	if ignored := unmatched(s.header, s.columns); len(ignored) > 0 {
		var names []string
		for _, i := range ignored {
			name := columnName(i)
			if label := trim(s.header[i]); plainLabel.MatchString(label) {
				name += " (" + label + ")"
			}
			names = append(names, name)
		}
		source.noteIgnored(names)
	}
	width := s.usualWidth()
	for count := 0; s.text != ""; {
		cells, broken := s.next()
		if !slices.ContainsFunc(cells, hasText) {
			continue
		}
		if count++; count > MaxUsers {
			return Source{}, errTooMany
		}
		where := fmt.Sprintf("row %d", s.row)
		if broken < 0 && s.isDecoration(cells) {
			source.Notes = append(source.Notes, where+" has no user and was skipped")
			continue
		}
		user := User{Where: where}
		if user.Err = s.checkShape(cells, broken, width); user.Err == nil {
			values := map[string]cell{}
			for name, columns := range s.columns {
				values[name] = cell{text: s.value(cells, name), where: columnName(columns[0])}
			}
			user = o.newUser(where, "", values)
		}
		source.Users = append(source.Users, user)
	}
	if len(source.Users) == 0 {
		return Source{}, errors.New("the file has a header but no users: check that the right sheet was saved")
	}
	markDuplicates(source.Users)
	return source, nil
}

// usualWidth returns the expected number of cells in a row, which is normally the header's width. If trailing separators make every row
// wider than the header, usualWidth returns the width of the shortest row.
func (s *sheet) usualWidth() int {
	width := maxColumns
	for ahead := s.scanner; ahead.text != "" && width > s.width; {
		if cells, _ := ahead.next(); len(cells) >= s.width && slices.ContainsFunc(cells, hasText) {
			width = min(width, len(cells))
		}
	}
	return width
}

func (s *sheet) value(cells []string, field string) string {
	if !s.has(field) || s.columns[field][0] >= len(cells) {
		return ""
	}
	return cells[s.columns[field][0]]
}

// isDecoration reports whether a row is a repeated header, a subtitle, a total or a comment.
func (s *sheet) isDecoration(cells []string) bool {
	if slices.EqualFunc(cells, s.header, func(a, b string) bool { return fold(a) == fold(b) }) {
		return true
	}
	if !slices.ContainsFunc(cells[1:], hasText) {
		if strings.HasPrefix(cells[0], "#") || fold(cells[0]) == "" {
			return true
		}
		if strings.ContainsAny(cells[0], ",;\t") { // probably a data row that uses a different separator
			return false
		}
	}
	username := s.value(cells, fieldUsername)
	return (!hasText(username) || fold(username) == "total") && !hasText(s.value(cells, fieldPassword)+s.value(cells, fieldURL))
}

// checkShape returns an error if the cells of a row do not line up with the header.
func (s *sheet) checkShape(cells []string, broken, width int) error {
	if broken >= 0 {
		return fmt.Errorf("%s: the quotes do not match: enclose the value in quotes, and double each quote inside it", columnName(broken))
	}
	named := s.width
	for !hasText(s.header[named-1]) {
		named--
	}
	// Text beyond the last named column suggests that an unquoted separator has shifted the cells, so reject the row. But if the row is
	// exactly as wide as the header, the text is just a remark in an unnamed column.
	if len(cells) > width || len(cells) != s.width && slices.ContainsFunc(cells[min(named, len(cells)):], hasText) {
		return fmt.Errorf("%s: the row has more cells than the header: enclose values that contain the separator in quotes", columnName(named))
	}
	return nil
}

func columnName(i int) string {
	const alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
	letters := ""
	for ; i >= 0; i = i/len(alphabet) - 1 {
		letters = string(alphabet[i%len(alphabet)]) + letters
	}
	return "column " + letters
}

package importer

import (
	"cmp"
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

	// jsonStart matches the beginning of a JSON object, or of a list of objects.
	jsonStart = regexp.MustCompile(`^\s*(\[\s*)?\{\s*("[^"\n]*"\s*:|\})`)

	errTooManyEntries = fmt.Errorf("the source has more than %d entries: import it in parts", MaxUsers)
)

// A sheet is a CSV file whose header has been read.
type sheet struct {
	csvScanner
	header          []string
	format          format
	columnsByField  map[string][]int
	rowsAboveHeader [][]string

	fieldsByColumn       []string              // the field that is read from each column, or ""
	urlColumnLikelihoods []urlColumnLikelihood // by column index
	cyberArkColumns      map[string][]int      // the columns "port" and "secrettype" of CyberArk

	suspectRows suspectRowRange
}

// ReadCSV reads users from a spreadsheet that was saved as text. A mistake in one row is reported in that row's Err.
func ReadCSV(r io.Reader, o Options) (ParsedSource, error) {
	if err := o.validate(); err != nil {
		return ParsedSource{}, err
	}

	text, guessed, err := ReadText(r)
	if err != nil {
		return ParsedSource{}, err
	}
	if trim(text) == "" {
		return ParsedSource{}, errors.New("the file is empty: save it again")
	}
	if jsonStart.MatchString(text) {
		return ParsedSource{}, errors.New("the file is JSON, but import reads CSV: export it as CSV, with a row for each user")
	}

	s := o.findHeader(text)
	if err := s.checkHeader(o); err != nil {
		return ParsedSource{}, err
	}

	s.classifyColumns()
	source, err := s.readRows(o)
	if guessed {
		source.Notes = append(source.Notes, `the file is not Unicode and was read as Windows-1252: if that is wrong, save it as "CSV UTF-8"`)
	}
	return source, err
}

// findHeader detects the separator and the header row by trying each separator on the first rows. It prefers a row with both a user name
// column and a password column, and then the row that matches the most field names.
func (o Options) findHeader(text string) sheet {
	// A file may name its separator, which is then tried first.
	separators := []string{",", ";", "\t", "|"}
	if m := separatorLine.FindStringSubmatch(text); m != nil {
		separators = slices.Insert(separators, 0, m[1])
	}

	continuesCell := continuesQuotedCellFunc(text, separators)
	var best sheet
	for _, separator := range separators {
		// Each row in turn is taken for the header, until one has the columns of a login.
		s := sheet{csvScanner: csvScanner{unreadText: text, separator: separator}}
		for s.unreadText != "" && s.row <= maxTitleRows && !s.hasLogin() {
			if s.header != nil {
				s.rowsAboveHeader = append(s.rowsAboveHeader, s.header)
			}

			offset := len(text) - len(s.unreadText)
			line, _, _ := strings.Cut(s.unreadText, "\n")
			s.header, _ = s.nextRow()
			if continuesCell(offset) {
				continue
			}

			s.format = findFormat(s.header)
			s.columnsByField = s.format.matchLabels(s.header, o)
			if s.hasBetterHeader(&best) {
				best = s
				best.spaceAfterSeparator = isPadded(line, separator)
			}
		}
	}
	return best
}

func (s *sheet) hasBetterHeader(other *sheet) bool {
	if s.hasLogin() != other.hasLogin() {
		return s.hasLogin()
	}
	// A row with a client secret column beats a row that matches no field, so that checkHeader can explain how to store client secrets.
	if len(other.columnsByField) == 0 && s.hasClientSecret() {
		return true
	}
	return len(s.columnsByField) > len(other.columnsByField)
}

// isPadded reports whether a space follows each separator between the cells of a line.
func isPadded(line, separator string) bool {
	line = strings.TrimRight(line, separator+" ")
	return strings.Count(line, separator) == strings.Count(line, separator+" ")
}

// continuesQuotedCellFunc returns a function that reports whether the line at an offset continues a quoted cell, with any of the separators.
// Such a line is no header, even if it looks like one with another separator.
func continuesQuotedCellFunc(text string, separators []string) func(offset int) bool {
	var rows [][2]int
	for _, separator := range separators {
		for s := (csvScanner{unreadText: text, separator: separator}); s.unreadText != "" && s.row <= maxTitleRows; {
			start := len(text) - len(s.unreadText)
			s.nextRow()
			rows = append(rows, [2]int{start, len(text) - len(s.unreadText)})
		}
	}

	return func(offset int) bool {
		return slices.ContainsFunc(rows, func(row [2]int) bool { return row[0] < offset && offset < row[1] })
	}
}

func (s *sheet) hasColumnFor(field string) bool { return len(s.columnsByField[field]) > 0 }
func (s *sheet) hasLogin() bool {
	return s.hasColumnFor(fieldUsername) && s.hasColumnFor(fieldPassword)
}

func (s *sheet) hasClientSecret() bool {
	return len(indexesOf(s.header, "clientsecret oauthclientsecret")) > 0
}

// checkHeader returns an error if a field has several columns, or a required field has none.
func (s *sheet) checkHeader(o Options) error {
	given := func(field string) bool { return s.hasColumnFor(field) || o.DefaultsByField[field] != "" }

	// Report client secrets first. The errors below advise --map password=COLUMN, which would lead people to import a client secret as a
	// password, and so send it to the pod.
	hasUsers := s.hasColumnFor(fieldUsername) && (s.hasColumnFor(fieldPassword) || given(fieldSigner))
	if !hasUsers && s.hasClientSecret() {
		return fmt.Errorf("the header in row %d has client secrets, which import does not take: store each with "+
			"`vault write MOUNT/integrations/NAME server_url=ADDRESS client_id=ID client_secret=@FILE token_url=DOMAIN scope=SCOPE`, "+
			"and if other columns hold users with passwords, add --map username=COLUMN --map password=COLUMN", s.row)
	}

	if len(s.columnsByField) == 0 {
		return errors.New("the file has no header: add a row such as name,server_url,username,password above the users, " +
			"or name your columns with --map username=COLUMN --map password=COLUMN")
	}

	for _, f := range o.fields() {
		columns := s.columnsByField[f.name]
		mayRepeat := f.name == fieldURL && s.format.isPasswordManager()

		switch {
		case len(columns) > 1 && !mayRepeat:
			return fmt.Errorf("row %d: %s and %s could both be %s: rename one, or choose with --map %[4]s=COLUMN",
				s.row, columnName(columns[0]), columnName(columns[1]), f.name)
		case len(columns) > 0:
			// The field has a column. The remaining cases handle a field without one.
		case o.LabelsByField[f.name] != "":
			return fmt.Errorf("the header in row %d lacks the column that --map names for %s: check its spelling", s.row, f.name)
		case f.name == fieldURL && !given(fieldURL):
			return fmt.Errorf("the header in row %d has no server_url: add --map server_url=COLUMN, "+
				"or --set server_url=ADDRESS if every row is a user of that pod", s.row)
		case f.name == fieldPassword && s.format.name == cyberArk && !given(fieldSigner):
			return fmt.Errorf("the header in row %d has no password, like CyberArk's reports: add --map password=COLUMN, "+
				"or --set signer=NAME to import users with tokens only", s.row)
		case f.name == fieldUsername, f.name == fieldPassword && !given(fieldSigner):
			return fmt.Errorf("the header in row %d has no %s: add --map %[2]s=COLUMN", s.row, f.name)
		}
	}

	return nil
}

// classifyColumns derives from the header how to read the rows.
func (s *sheet) classifyColumns() {
	s.usesBackslashEscapes = s.format.name == keePass && s.hasKeePassEscapes()
	fields := fieldsByIndex(s.columnsByField)
	for i, label := range s.header {
		s.fieldsByColumn = append(s.fieldsByColumn, fields[i])
		s.urlColumnLikelihoods = append(s.urlColumnLikelihoods, urlColumnLikelihoodOf(label, fields[i]))
	}

	if s.format.isPasswordManager() {
		for _, i := range indexesOf(s.header, "url "+s.format.addressLabels) {
			if fields[i] == "" || fields[i] == fieldURL {
				s.urlColumnLikelihoods[i] = addressCertainInExport
			}
		}
		for _, i := range indexesOf(s.header, "note notes comments extra") { // people keep a login's address in its notes
			s.urlColumnLikelihoods[i] = addressPossible
		}
	}

	if s.format.name == cyberArk {
		s.cyberArkColumns = map[string][]int{"port": indexesOf(s.header, "port"), "secrettype": indexesOf(s.header, "secrettype")}
	}
}

// readRows returns the users in the rows below the header.
func (s *sheet) readRows(o Options) (ParsedSource, error) {
	var source ParsedSource
	if ignored := s.ignoredColumns(); len(ignored) > 0 {
		source.noteIgnored(ignored)
	}

	// A login above the header is reported, so that it is not left out silently.
	for i, cells := range s.rowsAboveHeader {
		if s.resemblesRow(cells) {
			err := skipf("looks like a login, but is above the header in row %d: move the header to the top", s.row)
			source.Users = append(source.Users, s.newFailedUser(o, fmt.Sprintf("row %d", i+1), cells, err))
		}
	}

	width := s.expectedCellCount()
	for count := 0; s.unreadText != ""; {
		unread := s.unreadText
		cells, brokenCell := s.nextRow()
		if !slices.ContainsFunc(cells, hasText) {
			continue
		}
		count++
		if count > MaxUsers {
			return ParsedSource{}, errTooManyEntries
		}

		// A cell with unbalanced quotes may extend over the following rows, so those rows fail too.
		where := fmt.Sprintf("row %d", s.row)
		err := cmp.Or(s.suspectRows.errorIfContains(s.row), s.checkShape(cells, brokenCell, width))
		if brokenCell >= 0 {
			rowText := unread[:len(unread)-len(s.unreadText)]
			s.markSuspectRows(rowText, brokenCell)
		}

		switch {
		case brokenCell < 0 && s.isDecoration(cells):
			s.reportUserlessRow(&source, where, cells)
		case err != nil:
			source.Users = append(source.Users, s.newFailedUser(o, where, cells, err))
		default:
			source.Users = append(source.Users, s.readUser(o, where, cells))
		}
	}
	if len(source.Users) == 0 {
		return ParsedSource{}, errors.New("the file has a header but no users: check that the right sheet was saved")
	}

	if s.format.isPasswordManager() {
		o.skipPossibleNonPodLogins(source.Users)
	}
	markDuplicates(source.Users)
	return source, nil
}

// ignoredColumns returns the names of the columns from which no field is read, with their headings if those are plain labels.
func (s *sheet) ignoredColumns() (names []string) {
	for _, i := range unmatchedLabelIndexes(s.header, s.columnsByField) {
		name := columnName(i)
		if label := trim(s.header[i]); plainLabel.MatchString(label) {
			name += " (" + label + ")"
		}
		names = append(names, name)
	}
	return names
}

// reportUserlessRow adds a note about a row without a user to source, or a skipped user if a cell of the row seems to hold a login.
func (s *sheet) reportUserlessRow(source *ParsedSource, where string, cells []string) {
	column := s.findStrayLoginColumn(cells)
	if column < 0 {
		source.Notes = append(source.Notes, where+" has no user and was skipped")
		return
	}

	err := skipf("has no user, but %s seems to hold a login: to import it, fill in user and password", columnName(column))
	source.Users = append(source.Users, User{Where: where, Err: err})
}

// expectedCellCount returns the expected number of cells in a row, which is normally the header's width. If trailing separators make every
// row wider than the header, it returns the width of the shortest row.
func (s *sheet) expectedCellCount() int {
	width := maxColumns
	for ahead := s.csvScanner; ahead.unreadText != "" && width > len(s.header); {
		if cells, _ := ahead.nextRow(); len(cells) >= len(s.header) && slices.ContainsFunc(cells, hasText) {
			width = min(width, len(cells))
		}
	}
	return width
}

// value returns the text of a field in a row. If an export has several columns for the field, each becomes a line.
func (s *sheet) value(cells []string, field string) string {
	return s.join(cells, s.columnsByField[field])
}

func (s *sheet) join(cells []string, columns []int) string {
	var lines []string
	for _, i := range columns {
		if i < len(cells) && cells[i] != "" && !s.format.isPlaceholder(cells[i]) {
			lines = append(lines, cells[i])
		}
	}
	return strings.Join(lines, "\n")
}

// isDecoration reports whether a row is a repeated header, a subtitle, a total or a comment.
func (s *sheet) isDecoration(cells []string) bool {
	if slices.EqualFunc(cells, s.header, func(a, b string) bool { return foldLabel(a) == foldLabel(b) }) {
		return true
	}

	if !slices.ContainsFunc(cells[1:], hasText) {
		if strings.HasPrefix(cells[0], "#") || foldLabel(cells[0]) == "" {
			return true
		}
		if strings.ContainsAny(cells[0], ",;|\t") { // probably a data row that uses a different separator
			return false
		}
	}

	isBlank := func(field string) bool {
		return !hasText(s.value(cells, field)) || foldLabel(s.value(cells, field)) == "total"
	}
	return isBlank(fieldUsername) && isBlank(fieldURL) && !hasText(s.value(cells, fieldPassword))
}

// checkShape returns an error if the cells of a row do not line up with the header. The broken argument is the index of a cell with
// unbalanced quotes, or -1, and width is the expected number of cells.
func (s *sheet) checkShape(cells []string, broken, width int) error {
	if broken >= 0 {
		return fmt.Errorf("%s: the quotes do not match: enclose the value in quotes, and double each quote inside it", columnName(broken))
	}

	named := len(s.header)
	for !hasText(s.header[named-1]) {
		named--
	}

	// Text beyond the last named column suggests that an unquoted separator has shifted the cells, so reject the row. But if the row is
	// exactly as wide as the header, the text is just a remark in an unnamed column.
	if len(cells) > width || (len(cells) != len(s.header) && slices.ContainsFunc(cells[min(named, len(cells)):], hasText)) {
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

package importer

import (
	"errors"
	"fmt"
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
	text           string // the whole file
	separator      string
	header         []string
	headerRow      int // the number of the header's row
	headerEnd      int // the offset in text of the row below the header
	format         format
	columnsByField map[string][]int

	isHeadingGuessed bool // the file is a list, whose heading is neither username nor the label in --map

	fieldsByColumn       []string              // the field that is read from each column, or ""
	urlColumnLikelihoods []urlColumnLikelihood // by column index
	cyberArkColumns      map[string][]int      // the columns "port" and "secrettype" of CyberArk
}

// ReadCSV reads users from a spreadsheet that was saved as text. A mistake in one row is reported in that row's Err. A broken quote
// refuses the whole file, because the rows after it may be lines of a note.
func ReadCSV(data []byte, o Options) (ParsedSource, error) {
	if err := o.validate(); err != nil {
		return ParsedSource{}, err
	}

	text, err := decodeCSV(data, o.Encoding)
	if err != nil {
		return ParsedSource{}, err
	}
	if trim(text) == "" {
		return ParsedSource{}, errors.New("the file is empty: save it again")
	}
	if jsonStart.MatchString(text) {
		return ParsedSource{}, errors.New("the file is JSON, but import reads CSV: export it as CSV, with a row for each user")
	}

	s, err := o.findHeader(text)
	if err == nil && o.mayBeList(s) {
		s, err = o.findListHeading(text)
	}
	if err != nil {
		return ParsedSource{}, err
	}
	if err := s.checkHeader(o); err != nil {
		return ParsedSource{}, o.withListAdvice(err, text)
	}

	s.text = text[:s.headerEnd] + s.format.toStandardCSV(text[s.headerEnd:])
	s.classifyColumns()
	return s.readRows(o)
}

func usualSeparators() []string { return []string{",", ";", "\t", "|"} }

// findHeader detects the separator and the header row by trying each separator on the first rows. It prefers a row with both a user name
// column and a password column, then one with a user name column, and then the row that matches the most field names.
func (o Options) findHeader(text string) (sheet, error) {
	// A file may name its separator, which is then tried first.
	separators := usualSeparators()
	if m := separatorLine.FindStringSubmatch(text); m != nil {
		separators = slices.Insert(separators, 0, m[1])
	}

	var best sheet
	var errs []error
	for _, separator := range separators {
		if err := checkWidth(text, separator); err != nil {
			return sheet{}, err
		}

		// Each row in turn is taken for the header, until one has the columns of a login. A wrong separator fails at the first quoted cell,
		// so a line of that cell is never taken for the header.
		for row, err := range rowsOf(text, separator) {
			if err != nil {
				errs = append(errs, err)
				break
			}

			s := sheet{separator: separator, header: row.cells, headerRow: row.number, headerEnd: row.end, format: findFormat(row.cells)}
			s.columnsByField = s.format.matchLabels(s.header, o)
			if s.hasBetterHeader(&best) {
				best = s
			}
			if s.hasLogin() || row.number > maxTitleRows {
				break
			}
		}
	}

	// If every separator fails before a header, the header is not what the file lacks.
	if len(errs) == len(separators) && !best.hasColumnFor(fieldUsername) {
		return sheet{}, errs[0]
	}
	return best, nil
}

func (s *sheet) hasBetterHeader(other *sheet) bool {
	if s.hasLogin() != other.hasLogin() {
		return s.hasLogin()
	}
	if s.hasColumnFor(fieldUsername) != other.hasColumnFor(fieldUsername) {
		return s.hasColumnFor(fieldUsername)
	}
	// A row with a client secret column beats a row that matches no field, so that checkHeader can explain how to store client secrets.
	if len(other.columnsByField) == 0 && s.hasClientSecret() {
		return true
	}
	return len(s.columnsByField) > len(other.columnsByField)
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
	needsPassword := !given(fieldSigner) && !o.watches()
	hasUsers := s.hasColumnFor(fieldUsername) && (s.hasColumnFor(fieldPassword) || !needsPassword)
	if !hasUsers && s.hasClientSecret() {
		return fmt.Errorf("the header in row %d has client secrets, which import does not take. Store each with `vault write "+
			"MOUNT/integrations/NAME server_url=ADDRESS client_id=ID client_secret=@FILE token_url=DOMAIN scope=SCOPE`. If other columns hold "+
			"users with passwords, add --map username=COLUMN --map password=COLUMN", s.headerRow)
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
				s.headerRow, columnName(columns[0]), columnName(columns[1]), f.name)
		case len(columns) > 0:
			// The field has a column. The remaining cases handle a field without one.
		case o.LabelsByField[f.name] != "":
			return fmt.Errorf("the header in row %d lacks the column that --map names for %s: check its spelling", s.headerRow, f.name)
		case f.name == fieldURL && !given(fieldURL):
			return fmt.Errorf("the header in row %d has no server_url: add --map server_url=COLUMN, "+
				"or --set server_url=ADDRESS if every row is a user of that pod", s.headerRow)
		case f.name == fieldPassword && s.format.name == cyberArk && needsPassword:
			return fmt.Errorf("the header in row %d has no password, like CyberArk's reports: add --map password=COLUMN, "+
				"or --set signer=NAME to import users with tokens only", s.headerRow)
		case f.name == fieldUsername, f.name == fieldPassword && needsPassword:
			return fmt.Errorf("the header in row %d has no %s: add --map %[2]s=COLUMN", s.headerRow, f.name)
		}
	}

	return nil
}

// classifyColumns derives from the header how to read the rows.
func (s *sheet) classifyColumns() {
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

	width := s.expectedCellCount()
	count := 0
	for row, err := range rowsOf(s.text, s.separator) {
		if err != nil {
			return ParsedSource{}, err
		}

		// A login above the header is reported, so that it is not left out silently.
		if row.number < s.headerRow && (s.resemblesRow(row.cells) || (o.watches() && s.resemblesWatchedRow(row.cells))) {
			err := skipf("looks like a login, but is above the header in row %d: move the header to the top", s.headerRow)
			source.Users = append(source.Users, s.newFailedUser(o, row, err))
		}
		if row.number <= s.headerRow || !slices.ContainsFunc(row.cells, hasText) {
			continue
		}

		count++
		switch err := s.checkShape(row.cells, width); {
		case count > MaxUsers:
			return ParsedSource{}, errTooManyEntries
		case s.isDecoration(row.cells):
			s.reportUserlessRow(&source, row)
		case err != nil:
			source.Users = append(source.Users, s.newFailedUser(o, row, err))
		default:
			source.Users = append(source.Users, s.readUser(o, row))
		}
	}
	if len(source.Users) == 0 {
		return ParsedSource{}, errors.New("the file has a header but no users: check that the right sheet was saved")
	}

	s.noteHeadingDoubts(&source)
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
func (s *sheet) reportUserlessRow(source *ParsedSource, row csvRow) {
	column := s.findStrayLoginColumn(row.cells)
	if column < 0 {
		source.Notes = append(source.Notes, row.where()+" has no user and was skipped")
		return
	}

	err := skipf("has no user, but %s seems to hold a login: to import it, fill in user and password", columnName(column))
	source.Users = append(source.Users, User{Where: row.where(), Err: err})
}

// expectedCellCount returns the expected number of cells in a row, which is normally the header's width. If trailing separators make every
// row wider than the header, it returns the width of the shortest row.
func (s *sheet) expectedCellCount() int {
	width := maxColumns
	for row, err := range rowsOf(s.text, s.separator) {
		if err == nil && row.number > s.headerRow && len(row.cells) >= len(s.header) && slices.ContainsFunc(row.cells, hasText) {
			width = min(width, len(row.cells))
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

// checkShape returns an error if the cells of a row do not line up with the header. The width argument is the expected number of cells.
func (s *sheet) checkShape(cells []string, width int) error {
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

package importer

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// This file reads a list: a file of watched users that has one column, with or without a heading.

var (
	// headingWord matches a heading of user names after foldLabel.
	headingWord = regexp.MustCompile(`^((oracle(financials)?)?user|login|account|benutzer)(name|id)?[sn]?$|^names?$`)
	// singleName matches a line that is more likely a user name than a title, a comment or the fence of a code block.
	singleName = regexp.MustCompile(`^[\pL\d][^\s=:]*$`)
	// plainWords matches text without the digits and separators that most user names have.
	plainWords = regexp.MustCompile(`^[^\d_.@]+$`)
)

// mayBeList reports whether the file is read as a list, given the row that is most like the header of a sheet.
func (o Options) mayBeList(best sheet) bool {
	for field, label := range o.LabelsByField {
		if field != fieldUsername && label != "" {
			return false
		}
	}
	return o.watches() && (len(best.columnsByField) == 0 || len(filledCells(best.header)) == 1)
}

// findListHeading returns a list as a sheet with the one column username. A list without a heading has headerRow 0.
func (o Options) findListHeading(text string) (sheet, error) {
	// A spreadsheet also saves the empty columns beside the names.
	separator := slices.MaxFunc(usualSeparators(), func(a, b string) int { return strings.Count(text, a) - strings.Count(text, b) })
	certain := foldLabel(cmp.Or(o.LabelsByField[fieldUsername], fieldUsername))

	// The heading is the last one above the first name, so that a title such as "Users of production" may precede it.
	var heading, first csvRow
	for row, err := range rowsOf(text, separator) {
		if err != nil {
			return sheet{}, err
		}

		cells := filledCells(row.cells)
		isCertain := len(heading.cells) > 0 && foldLabel(filledCells(heading.cells)[0]) == certain
		if len(cells) == 1 && !isCertain && (foldLabel(cells[0]) == certain || resemblesHeading(cells[0])) {
			heading, first = row, csvRow{}
			continue
		}

		if len(cells) > 0 && first.cells == nil && !strings.HasPrefix(cells[0], "#") {
			first = row
		}
		if (len(cells) == 1 && singleName.MatchString(cells[0])) || row.number > maxTitleRows {
			break
		}
	}

	column := max(slices.IndexFunc(first.cells, hasText), 0)
	s := sheet{
		separator:      separator,
		header:         append(make([]string, column), fieldUsername),
		headerRow:      heading.number,
		headerEnd:      heading.end,
		columnsByField: map[string][]int{fieldUsername: {column}},
	}
	if heading.cells != nil {
		s.header[column] = filledCells(heading.cells)[0]
	}
	s.isHeadingGuessed = foldLabel(s.header[column]) != certain

	switch {
	case len(filledCells(first.cells)) > 1:
		return sheet{}, fmt.Errorf("%s has several cells, but no header names their columns: give each user name a line of its own, "+
			"add a header such as username,owner, or name the users' column with --map username=COLUMN", first.where())
	case o.LabelsByField[fieldUsername] != "" && s.isHeadingGuessed:
		return sheet{}, errors.New("the list does not begin with the heading that --map names for username: check its spelling")
	case o.defaultURL() == "":
		return sheet{}, errors.New("a list of user names does not name their pod: add --set server_url=ADDRESS")
	}
	return s, nil
}

// resemblesHeading reports whether a line is a word such as "Account", or has one among several words. API_USER is no heading. Excel's line
// sep= and the fence of a code block count as headings, because they precede the names too.
func resemblesHeading(line string) bool {
	if strings.HasPrefix(line, "sep=") || strings.HasPrefix(line, "```") {
		return true
	}
	return slices.ContainsFunc(strings.Fields(line), func(word string) bool { return headingWord.MatchString(foldLabel(word)) })
}

// filledCells returns the cells that have text, trimmed.
func filledCells(cells []string) (filled []string) {
	for _, text := range cells {
		if hasText(text) {
			filled = append(filled, trim(text))
		}
	}
	return filled
}

// noteHeadingDoubts says where the first name of a list may have been taken for its heading, or its heading for a name.
func (s *sheet) noteHeadingDoubts(source *ParsedSource) {
	switch first := &source.Users[0]; {
	case s.headerRow == 0:
		line := first.get(fieldUsername)
		first.mayBeHeading = plainWords.MatchString(line) || !singleName.MatchString(line)
	case s.isHeadingGuessed:
		source.Notes = append(source.Notes, fmt.Sprintf("row %d was taken for the heading: if it is a user, add the line username above it", s.headerRow))
	}
}

// headingWarning is shown if the first line of a list may be a heading in words that the import does not know, and is not stored as a user.
const headingWarning = "the list has no known heading, so this line was read as a user name: " +
	"remove it if it is a title, or add --map username=HEADING"

// withListAdvice adds the flag for watched users to the error about a header, if the text has one column. A sheet gets no such advice,
// because one of its columns may hold the passwords under a label that the import does not know.
func (o Options) withListAdvice(err error, text string) error {
	if o.watches() || strings.ContainsAny(text, strings.Join(usualSeparators(), "")) {
		return err
	}
	return fmt.Errorf("%w; to watch a list of users without their passwords, add --set watch_only=true", err)
}

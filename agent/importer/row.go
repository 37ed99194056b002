package importer

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"vault-plugin-secrets-oracle-financials/internal/input"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// readUser returns the user of a row whose cells line up with the header.
func (s *sheet) readUser(o Options, row csvRow) User {
	where := row.where()
	cells := row.cells
	r := s.newRecord(where, cells)
	var warnings []string
	var err error

	// Two stray quotes can merge several rows into one well-formed cell. Such a cell must not be stored, because it holds the passwords of
	// those rows.
	for i, text := range cells[:min(len(cells), len(s.header))] {
		if !s.cellContainsRow(text, i) {
			if s.fieldsByColumn[i] == "" && containsUsernameAndPassword(text) {
				warnings = append(warnings, columnName(i)+" also seems to hold a login, which was not imported: if you need it, give it a row")
			}
			continue
		}

		problem := columnName(i) + " has a line that looks like another login"
		switch s.fieldsByColumn[i] {
		case "": // the column is not imported
			warnings = append(warnings, problem+", which was not imported: if it should be a row, check the quotes")
		case fieldOwner, fieldDescription:
			delete(r.fields, s.fieldsByColumn[i])
			warnings = append(warnings, problem+", so the whole cell was left out: if it should be a row, check the quotes")
		default:
			err = fmt.Errorf("%s: the cell has a line that looks like another login: check the quotes", columnName(i))
		}
	}

	u := o.newUser(r)
	u.Warnings = append(u.Warnings, warnings...)
	switch {
	case err != nil:
		return User{Where: where, Err: err, sourceLogins: u.sourceLogins, forUnrelatedSite: u.forUnrelatedSite}
	case s.format.name == lastPass && slices.Contains(cells, secureNote):
		return User{Where: where, Err: skipf("is a secure note, so its password was not sent: to import it, give it the pod's address")}
	case strings.EqualFold(s.join(cells, s.cyberArkColumns["secrettype"]), "key"):
		return User{Where: where, Err: skipf("has a key instead of a password, and cannot be a user of a pod")}
	}

	return u
}

// newRecord returns the record for a row: the cell of each field, and the other cells that may hold an address.
func (s *sheet) newRecord(where string, cells []string) record {
	r := record{where: where, fields: map[string]cell{}}
	for field, columns := range s.columnsByField {
		r.fields[field] = cell{s.value(cells, field), columnName(columns[0]), s.urlColumnLikelihoods[columns[0]]}
	}

	for i, text := range cells {
		if r.unreadPasswordAt == "" && s.isUnreadPassword(trim(text), i) {
			r.unreadPasswordAt = columnName(i)
		}

		c := cell{text: text, urlColumnLikelihood: addressPossible}
		if i < len(s.header) {
			c.urlColumnLikelihood = s.urlColumnLikelihoods[i]
		}
		mayBeAddress := c.urlColumnLikelihood != addressRuledOut && text != "" && !s.format.isPlaceholder(text)
		if mayBeAddress && !slices.Contains(s.columnsByField[fieldURL], i) {
			c.columnOrKey = columnName(i)
			r.otherAddressCells = append(r.otherAddressCells, c)
		}
	}

	// CyberArk has the port in a column of its own.
	port, err := parseNumber(trim(s.join(cells, s.cyberArkColumns["port"])), 1, math.MaxUint16)
	if c := r.fields[fieldURL]; err == nil && bareHost.MatchString(c.text) {
		c.text += ":" + port
		r.fields[fieldURL] = c
	}

	// A title in a password manager is free text, such as AP/AR. It is made a valid name, unless it may be a password or would lose letters.
	if c := r.fields[fieldName]; s.format.isPasswordManager() && !input.ResemblesWeakPassword(c.text) && !hasNonLatinLetters(c.text) {
		if _, err := checkTitleYieldsName(c.text); err != nil {
			c.text = slug(transliterate(c.text))
			r.fields[fieldName] = c
		}
	}
	return r
}

// isUnreadPassword reports whether text seems to be a password in a column from which no field is read. The other columns of a password
// manager's export hold identifiers that may resemble passwords, so only their label counts.
func (s *sheet) isUnreadPassword(text string, column int) bool {
	if column >= len(s.header) || s.fieldsByColumn[column] != "" || !input.ResemblesWeakPassword(text) {
		return false
	}
	isWord := !strings.ContainsAny(text, " /") && !mailAddress.MatchString(text)
	return isPasswordLabel(s.header[column]) || (isWord && input.ResemblesPassword(text) && !s.format.isPasswordManager())
}

// newFailedUser returns a User with Err set, for a row that cannot be read with certainty. It keeps the logins that the row may hold, so
// that another row with a different password for the same account fails too.
func (s *sheet) newFailedUser(o Options, row csvRow, err error) User {
	cells := row.cells
	read := o.newUser(s.newRecord(row.where(), cells))
	u := User{Where: row.where(), Err: err, sourceLogins: read.sourceLogins, forUnrelatedSite: read.forUnrelatedSite}
	if len(cells) <= len(s.header) {
		return u
	}

	// The row has too many cells, so they may be shifted to the right. The user name may be in its column or a later one, and any cell may
	// be the password or the address.
	var passwords []secret.Value
	pod := ""
	for _, text := range cells {
		passwords = append(passwords, secret.New(text))
		if found := findSites(text, addressPossible); len(found) > 0 && pod == "" && s.hasColumnFor(fieldURL) {
			pod = strings.TrimSuffix(found[0].hostPort(), ":443")
		}
	}

	u.sourceLogins = nil
	u.forUnrelatedSite = false
	for _, text := range cells[s.columnsByField[fieldUsername][0]:][:min(len(cells)-len(s.header), maxShift)+1] {
		u.sourceLogins = append(u.sourceLogins, newSourceLogin(fieldUsername, text, pod, passwords...))
	}
	return u
}

// maxShift limits the search for the user name in a row that has too many cells.
const maxShift = 20

var (
	bareHost = regexp.MustCompile(`^[\w.-]+$`)
	ldapPart = regexp.MustCompile(`^(?i:cn|ou|dc|o|uid)=`)
)

// resemblesRow reports whether cells have a user name and a password in the columns of the sheet.
func (s *sheet) resemblesRow(cells []string) bool {
	username := trim(s.value(cells, fieldUsername))
	password := trim(s.value(cells, fieldPassword))
	address := s.value(cells, fieldURL)
	if username == "" || password == "" || strings.Contains(username+password, " ") || strings.Contains(username+password, "://") {
		return false
	}
	if hasText(address) {
		return len(findSites(address, addressCertain)) > 0 && len(findSites(password, addressPossible)) == 0
	}

	isMixed := strings.ContainsFunc(password, unicode.IsDigit) && strings.ContainsFunc(password, unicode.IsLetter)
	return len(password) >= input.MinPassword && isMixed &&
		!resemblesUsername(password) && !ldapPart.MatchString(password) && !mailAddress.MatchString(password)
}

// resemblesWatchedRow reports whether cells have a user name in its column that is unlikely to be a word of a title.
func (s *sheet) resemblesWatchedRow(cells []string) bool {
	username := trim(s.value(cells, fieldUsername))
	return usernameShape.MatchString(username) && (!plainWords.MatchString(username) || username == strings.ToUpper(username))
}

var mailAddress = regexp.MustCompile(`^[\w.+-]+@([\w-]+\.)+\pL{2,}$`)

// cellContainsRow reports whether the cell in the given column has several lines, one of which looks like a row of the sheet.
func (s *sheet) cellContainsRow(text string, column int) bool {
	if !strings.Contains(text, "\n") || !strings.Contains(text, s.separator) {
		return false
	}

	cells := make([]string, column) // padding, because the first line starts in the given column
	for line := range strings.SplitSeq(text, "\n") {
		if s.resemblesRow(append(cells, strings.SplitN(line, s.separator, len(s.header)+1)...)) {
			return true
		}
		cells = nil
	}
	return false
}

// findStrayLoginColumn returns the first column that seems to hold a login in a row without a user, or -1.
func (s *sheet) findStrayLoginColumn(cells []string) int {
	for i, text := range cells {
		label := ""
		if i < len(s.header) {
			label = s.header[i]
		}
		// A password after a filled cell suggests a shifted row, except in the export of a password manager. An export never has shifted
		// rows, and its other columns hold identifiers that may resemble passwords.
		isShifted := i > 0 && !s.format.isPasswordManager() && input.ResemblesPassword(text) && !strings.ContainsAny(text, " /") && hasText(cells[i-1])
		isLabelled := isPasswordLabel(label) && input.ResemblesWeakPassword(text) && foldLabel(text) != foldLabel(label)
		if isShifted || isLabelled || containsUsernameAndPassword(text) {
			return i
		}
	}

	return -1
}

var (
	usernameInText = regexp.MustCompile(`(?i)(user|login|account)[ _-]?(name|id)?["']?[ \t]*[:=>][ \t]*\S`)
	passwordInText = regexp.MustCompile(`(?i)(pass(word|wd|wort)?|pwd)["']?[ \t]*[:=>][ \t]*\S`)
	// basicLogin matches a login in an address or in an Authorization header.
	basicLogin = regexp.MustCompile(`://[^\s/:@]+:[^\s/@]+@|^Basic [A-Za-z0-9+/]{16,}=*$`)
)

// containsUsernameAndPassword reports whether free text, such as a secure note or a configuration file, gives a user name and a password.
func containsUsernameAndPassword(text string) bool {
	return (usernameInText.MatchString(text) && passwordInText.MatchString(text)) || basicLogin.MatchString(text)
}

var labelledPassword = regexp.MustCompile(`(?i)(?:pass(?:word|wd|wort)?|pwd)["']?[ \t]*[:=>][ \t]*(\S+)`)

// revealsPassword reports whether free text gives a password, as opposed to a remark such as "password: see Vault".
func revealsPassword(text string) bool {
	return slices.ContainsFunc(labelledPassword.FindAllStringSubmatch(text, -1), func(m []string) bool { return input.ResemblesWeakPassword(m[1]) })
}

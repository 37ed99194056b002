package importer

import (
	"errors"
	"fmt"
	"math"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/input"
	"vault-plugin-secrets-oracle-financials/internal/prose"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// Callers prefix each error from this file with the field's name. Errors never contain the value, which could be a password.

func parseName(text string) (string, error) {
	if !engine.ValidName(text) {
		return "", errors.New(`must consist of letters, digits, "_", "-" and "."`)
	}
	return text, nil
}

// parsePodURL returns a pod's base URL, given its host name or the URL of any of its pages.
func parsePodURL(text string) (string, error) {
	if err := oracle.CheckNotSignIn(text); err != nil {
		return "", err
	}

	if !strings.Contains(text, "://") {
		text = "https://" + text
	}
	if u, err := url.Parse(text); err == nil && u.User == nil {
		if address, err := oracle.ParseServerURL(u.Scheme + "://" + u.Host); err == nil {
			return address, nil
		}
	}
	return "", errors.New("must be the pod's address, such as https://abcd.fa.us2.oraclecloud.com")
}

// ParseUsername returns the name of an Oracle user in the form in which it is stored.
func ParseUsername(text string) (string, error) {
	if strings.Contains(text, ":") || strings.ContainsFunc(text, input.IsInvisible) {
		return "", errors.New("must not contain a colon or an invisible character")
	}
	return normalizeUsername(text), nil
}

func normalizeUsername(username string) string { return norm.NFC.String(trim(username)) }

var (
	// mask matches what programs show in place of a password. A spreadsheet shows number signs for a value that is too wide.
	mask = regexp.MustCompile(`^([*#•●·∙⬤■▪∗＊]+|(?i:x{4,})|\.{3,}|(?i:[<\[(]?\**(hidden|redacted|masked)\**[>\])]?))$`)
	// spreadsheetError matches the error values of Excel, Google Sheets and LibreOffice in several languages, such as #NAME?, #WERT!,
	// #¿NOMBRE?, #DIV/0!, #N/A and Err:509. Every Oracle password contains a digit, so to avoid matching a real password, the pattern
	// allows digits only in "/0" and in an error number.
	spreadsheetError = regexp.MustCompile(`^(#[\p{Lu}¿¡/._ ]+(/0)?[!?]?|N/A|(Err|Fehler): ?\d{3})$`)
)

// CheckPassword returns text unchanged, or an error if it is probably not the password, so that a login with it would fail.
func CheckPassword(text string) (string, error) {
	switch {
	case strings.ContainsFunc(text, input.IsInvisible):
		return "", errors.New("contains a line break or another invisible character: remove it")
	case keePassReference.MatchString(text):
		return "", errors.New("is a reference to another KeePass entry: replace it with the password")
	case mask.MatchString(text):
		return "", errors.New("is a mask that hides the password: export the passwords in plain text")
	case spreadsheetError.MatchString(text):
		return "", errors.New("is a spreadsheet's error value: enter the password as text, after an apostrophe if it begins with =, + or -")
	case strings.TrimSpace(text) != text:
		return "", errors.New("begins or ends with a space, and a password is never trimmed: remove the space")
	}

	return text, nil
}

// collapseToLine collapses line breaks and other white space into single spaces, and rejects control characters.
func collapseToLine(text string) (string, error) {
	text = norm.NFC.String(strings.Join(strings.Fields(text), " "))
	if strings.ContainsFunc(text, unicode.IsControl) {
		return "", errors.New("contains a control character: remove it")
	}
	return text, nil
}

func parseModules(text string) (string, error) {
	if strings.EqualFold(text, oracle.NoModules) {
		return oracle.NoModules, nil
	}

	var codes []string
	for _, part := range strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(",;|/+\n", r) }) {
		names := strings.Fields(part)
		if whole, err := oracle.ParseModule(strings.Join(names, " ")); err == nil { // a name may have several words, such as "General Ledger"
			names = []string{string(whole)}
		}
		for _, name := range names {
			module, err := oracle.ParseModule(name)
			if err != nil {
				return "", errors.New("must be a list of " + prose.And(oracle.ModuleCodes()) + ", or none to check only the login")
			}
			codes = append(codes, string(module))
		}
	}

	return strings.Join(codes, ","), nil
}

func parseTimeout(text string) (string, error) {
	if d, err := time.ParseDuration(text); err == nil {
		text = fmt.Sprint(d.Seconds())
	}
	return parseNumber(text, 1, 60)
}

// parseNumber accepts a whole number in a spreadsheet's formats, such as "30", "30,00" and "3.0E+01".
func parseNumber(text string, lowest, highest float64) (string, error) {
	n, err := strconv.ParseFloat(strings.Replace(norm.NFKC.String(text), ",", ".", 1), 64)
	if err != nil || n != math.Trunc(n) || n < lowest || n > highest {
		return "", fmt.Errorf("must be a whole number from %v to %v", lowest, highest)
	}
	return strconv.Itoa(int(n)), nil
}

func parseCACert(text string) (string, error) {
	if _, blocks := oracle.CountCACert(text); blocks == 0 {
		return "", errors.New("must be PEM certificates: name their file with --set ca_cert=@FILE")
	}
	return text, nil
}

var (
	timeOfDay   = regexp.MustCompile(`(?:T|,? )(\d{1,2}:\d\d.*)$`)
	numericDate = regexp.MustCompile(`^(\d{1,2})([./-]) ?(\d{1,2})[./-] ?(\d\d|\d{4})$`)
	serialDate  = regexp.MustCompile(`^([34567]\d{4})(?:[.,]\d+)?$`)

	errDate = errors.New("is not a date: write it as 2026-11-03 or 2026-11-03 14:00")
)

// parseDate converts a date with an optional time to RFC 3339. Without an offset the time is UTC.
func (o Options) parseDate(text string) (string, error) {
	text = strings.ToUpper(strings.Join(strings.Fields(norm.NFKC.String(text)), " "))
	hour := "0:00"
	if m := timeOfDay.FindStringSubmatch(text); m != nil {
		text = strings.TrimSuffix(text, m[0])
		hour = strings.ReplaceAll(m[1], " ", "")
	}

	day, err := o.parseDay(text)
	if err != nil {
		return "", err
	}

	var layouts []string
	for _, layout := range []string{"15:04", "15:04:05", "3:04PM", "3:04:05PM"} {
		for _, zone := range []string{"", "Z07:00", "Z0700", "Z07", "UTC", "GMT"} {
			layouts = append(layouts, time.DateOnly+" "+layout+zone)
		}
	}

	at, err := parseAny(day.Format(time.DateOnly)+" "+hour, layouts...)
	switch {
	case err != nil || at.Year() < 1980: // an empty date appears as 1899 or 1900 in spreadsheets, and as 1970 elsewhere
		return "", errDate
	case clock.DateBegunEarly(at, o.Now): // sent as it is, so that the engine recognises it in a repeated import
	case clock.AheadByZone(at, o.Now):
		at = o.Now
	case at.After(o.Now):
		return "", errors.New("is in the future: give the date on which the password was set, not its expiry")
	}

	return at.UTC().Format(time.RFC3339), nil
}

// parseDay parses a date without a time: a spreadsheet's day number, three numbers in some order, or a form that cannot be ambiguous.
func (o Options) parseDay(text string) (time.Time, error) {
	if m := serialDate.FindStringSubmatch(text); m != nil {
		days, err := strconv.Atoi(m[1])
		return time.Date(1899, time.December, 30+days, 0, 0, 0, 0, time.UTC), err // Excel and LibreOffice count days from 1899-12-30
	}
	if m := numericDate.FindStringSubmatch(text); m != nil {
		return o.parseNumericDay(m[1]+" "+m[3]+" "+m[4], m[2])
	}

	words := strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(" ,./-", r) })
	return parseAny(strings.Join(words, " "), "2006 1 2", "20060102", "2 Jan 2006", "2 Jan 06", "2 January 2006",
		"Jan 2 2006", "January 2 2006", "Monday January 2 2006", "Monday 2 January 2006")
}

// parseNumericDay parses three numbers with spaces between them, which the source wrote with the given separator. Without --date-order it
// tries each usual order, and fails if two of them give different days.
func (o Options) parseNumericDay(numbers, separator string) (time.Time, error) {
	layoutsByOrder := map[string][]string{"dmy": {"2 1 2006", "2 1 06"}, "mdy": {"1 2 2006", "1 2 06"}, "ymd": {"06 1 2"}}

	var found time.Time
	for order, layouts := range layoutsByOrder {
		// Spreadsheets write year-month-day only with hyphens, and never write month-day-year with dots.
		unusual := (order == "ymd" && separator != "-") || (order == "mdy" && separator == ".")
		applies := order == o.DateOrder || (o.DateOrder == "" && !unusual)
		if !applies {
			continue
		}

		day, err := parseAny(numbers, layouts...)
		if err != nil {
			continue
		}
		if !found.IsZero() && !found.Equal(day) {
			return found, errors.New("is ambiguous, because day and month could be swapped: add --date-order dmy or --date-order mdy")
		}
		found = day
	}

	if found.IsZero() {
		return found, errDate
	}
	return found, nil
}

func parseAny(text string, layouts ...string) (time.Time, error) {
	for _, layout := range layouts {
		if at, err := time.Parse(layout, text); err == nil {
			return at, nil
		}
	}
	return time.Time{}, errDate
}

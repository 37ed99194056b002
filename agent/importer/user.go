package importer

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/fleet"
	"vault-plugin-secrets-oracle-financials/internal/input"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// Options describe how to read a source.
type Options struct {
	DefaultsByField map[string]string // default values, by field name
	LabelsByField   map[string]string // the column or key to read each field from; "" means ignore the field
	NameTemplate    string            // template for names, or empty for {name}
	DateOrder       string            // dmy, mdy or ymd, or empty to refuse ambiguous dates
	Encoding        string            // the encoding of a file without a byte-order mark, or empty for UTF-8
	Now             time.Time

	AllowedHosts []string // the mount's allowed_hosts, if known; they decide between several addresses in one cell
}

// A ParsedSource is the content of a file or a KV folder.
type ParsedSource struct {
	Users []User
	Notes []string // messages about input that was skipped
}

func (s *ParsedSource) noteIgnored(names []string) {
	s.Notes = append(s.Notes, fmt.Sprintf("ignored %s: to import one, add --map FIELD=LABEL", strings.Join(names, ", ")))
}

// A User is an Oracle user to import, read from one CSV row or one KV secret.
type User struct {
	Where    string // "row 7", or the secret's path
	Err      error  // why the user cannot be imported
	Warnings []string

	valuesByField    map[string]secret.Value // by field; all are secret, because a password may be in the wrong column
	locationsByField map[string]string       // the column or key that each field was read from
	columnsSeemRight bool                    // the cells seem to be in the right columns, because the password cell looks like a password
	sourceLogins     []sourceLogin

	watched      bool // the user is imported without a login
	mayBeHeading bool // the user is the first line of a list, and may be its heading

	gotPodDirectory  bool   // the import has chosen the directory
	directoryWarning string // why the import has chosen no directory, if several fit

	recordHasAddress   bool // the record itself has an address
	addressMayNotBePod bool // the record's address is neither the host of --set server_url nor recognizable as a pod
	forUnrelatedSite   bool // the login was skipped because it belongs, or may belong, to another site
	hostDisallowed     bool // the mount does not allow the server_url
	hostAllowed        bool // the mount is known to allow the server_url

	parts           nameParts
	nameSourceField string // the field that supplied the integration's name; empty if a KV path supplied it
	nameErr         error  // why the user cannot be created under its name; it does not matter if the user is already stored
}

// A record is one CSV row or one KV secret.
type record struct {
	where             string
	relativeKVPath    string          // the secret's path below the imported folder, which is the default name
	fields            map[string]cell // by field name
	otherAddressCells []cell          // the cells besides server_url that may hold an address
	unreadPasswordAt  string          // a column or key that belongs to no field, and seems to hold a password
}

// A cell is a value with the name of its column or key.
type cell struct {
	text, columnOrKey   string
	urlColumnLikelihood urlColumnLikelihood
}

// A skipError explains why a row or secret that looks like a login was deliberately left out. It is reported as skipped, not as failed.
type skipError struct{ error }

func skipf(format string, args ...any) error { return skipError{fmt.Errorf(format, args...)} }

// errorResult returns the result of a user whose Err is set.
func (u User) errorResult() fleet.Result {
	if errors.As(u.Err, new(skipError)) {
		return fleet.Resultf(fleet.Skipped, "%v", u.Err)
	}
	return fleet.Failure(u.Err)
}

func trim(text string) string {
	return strings.TrimFunc(text, func(r rune) bool { return r == ' ' || !unicode.IsPrint(r) })
}

func hasText(text string) bool { return trim(text) != "" }

func (u User) get(field string) string { return u.valuesByField[field].Reveal() }

// integrationName returns the name of the integration. The name could be a misplaced password, so use nameUnlessPasswordLike in messages.
func (u User) integrationName() string { return u.get(fieldName) }

func (u User) hasTooLongName() bool { return len(u.integrationName()) > account.MaxNameLength }

func (u User) serverURL() string { return u.get(fieldURL) }

// errorf returns an error about a field. The message starts with the field's column or key, if known.
func (u User) errorf(field, format string, args ...any) error {
	if place := u.locationsByField[field]; place != "" {
		field = place + ": " + field
	}
	return fmt.Errorf("%s %w", field, fmt.Errorf(format, args...))
}

// newUser parses the cells of one user. After a mistake it sets Err and continues, because a failed user still counts as a duplicate.
func (o Options) newUser(r record) User {
	u := User{Where: r.where, valuesByField: map[string]secret.Value{}, locationsByField: map[string]string{}}
	u.Warnings = o.cleanCells(r.fields)
	if o.watches() {
		u.watched = true
		u.Err = o.checkNoLogin(r)
	}

	pod := o.chooseURLAndReturnHost(&u, r)
	o.parseFields(&u, r.fields)
	u.Err = cmp.Or(u.Err, u.checkFields())

	// If the login belongs to another site, that error replaces any error about the user's fields.
	if u.serverURL() != "" {
		pod = oracle.Host(u.serverURL())
		u.hostDisallowed = o.AllowedHosts != nil && !oracle.HostAllowed(o.AllowedHosts, u.serverURL())
		u.hostAllowed = o.AllowedHosts != nil && !u.hostDisallowed

		var err error
		if u.recordHasAddress, err = r.checkSite(u.serverURL()); err != nil {
			u.forUnrelatedSite = true
			u.Err = err
		}
	}
	u.sourceLogins = sourceLoginsIn(r.fields, pod)

	title := titleToName(transliterate(u.integrationName())) // kept for flagBadNameOrColumns, because setName overwrites the name field
	o.setName(&u, r.relativeKVPath)
	u.flagBadNameOrColumns(title, trim(r.fields[fieldPassword].text))
	return u
}

// cleanCells removes the cells that must not be read, and the line breaks around secrets. It returns warnings about what it removed.
func (o Options) cleanCells(cells map[string]cell) (warnings []string) {
	if !o.usesTitle() {
		delete(cells, fieldName)
	}

	for field, c := range cells {
		if isSecret(field) {
			c.text = secret.TrimLineBreaks(c.text)
			cells[field] = c
		}
	}

	for _, field := range []string{fieldOwner, fieldDescription} { // these show in status and in the auditor's export
		if c := cells[field]; containsUsernameAndPassword(c.text) || revealsPassword(c.text) {
			delete(cells, field)
			warnings = append(warnings, c.columnOrKey+" seems to hold a password, so it was not stored as "+field)
		}
	}
	return warnings
}

// sourceLoginsIn returns the accounts for which the cells have both a user name and a password.
func sourceLoginsIn(cells map[string]cell, pod string) (logins []sourceLogin) {
	for _, login := range []struct{ usernameField, passwordField string }{
		{fieldUsername, fieldPassword},
		{fieldStandbyUsername, fieldStandbyPassword},
	} {
		username := cells[login.usernameField].text
		password := cells[login.passwordField].text
		if hasText(username) && hasText(password) {
			logins = append(logins, newSourceLogin(login.usernameField, username, pod, secret.New(password)))
		}
	}
	return logins
}

// flagBadNameOrColumns sets u.columnsSeemRight. If the user has no error yet, it also sets Err if the name is invalid or seems to be a
// misplaced password.
func (u *User) flagBadNameOrColumns(title, password string) {
	nameSource := u.get(u.nameSourceField)
	if u.nameSourceField == fieldName {
		nameSource = title
	}
	u.columnsSeemRight = MayBePassword(password) && !strings.Contains(nameSource, password)

	switch {
	case u.Err != nil:
	case password != "" && !u.columnsSeemRight && input.ResemblesPassword(nameSource):
		// The name goes into the request path, which Vault logs even if the Oracle login fails.
		u.Err = u.errorf(u.nameSourceField, "looks more like a password than the password does: swap them, or fill a column \"name\" in lower case")
	case !engine.ValidName(u.integrationName()):
		u.Err = u.errorf(fieldName, "is missing and cannot be made from the user name: add it")
	}
}

// chooseURLAndReturnHost reduces the record's server_url to one address. It returns the host and port of that address, even if it is no valid
// server_url, or "" if the record has none.
func (o Options) chooseURLAndReturnHost(u *User, r record) string {
	c := r.fields[fieldURL]
	u.recordHasAddress = hasText(c.text)
	if !u.recordHasAddress {
		return ""
	}

	address, ambiguous := o.chooseAddress(c)
	if ambiguous {
		u.Warnings = append(u.Warnings, c.columnOrKey+" has several addresses, and the first allowed one is used: "+
			"choose another with --set server_url=ADDRESS")
	}

	c.text = address
	r.fields[fieldURL] = c
	found := findSites(address, max(c.urlColumnLikelihood, addressCertain))
	if len(found) == 0 {
		return ""
	}

	u.addressMayNotBePod = o.isOtherSite(found[0])
	return strings.TrimSuffix(found[0].hostPort(), ":443")
}

// parseFields sets the user's values from cells and from --set, and sets Err for the first invalid one.
func (o Options) parseFields(u *User, cells map[string]cell) {
	for _, f := range o.fields() {
		c, found := cells[f.name]
		if !isSecret(f.name) {
			c.text = trim(c.text)
		}

		if common := trim(o.DefaultsByField[f.name]); c.text == "" && common != "" {
			c.text = common
		} else if found {
			u.locationsByField[f.name] = c.columnOrKey
		}

		if c.text == "" {
			continue
		}

		if value, err := f.parse(c.text); err != nil {
			u.Err = cmp.Or(u.Err, u.errorf(f.name, "%w", err))
		} else if value != "" {
			u.valuesByField[f.name] = secret.New(value)
		}
	}
}

// usernameShape matches typical user names: without digits (payables), in capitals (GL01), or with separators (svc.ap01@example.com).
var usernameShape = regexp.MustCompile(`^(\pL[\pL-]*|\p{Lu}[\p{Lu}\d-]*|\pL[\pL\d-]*([_.@][\pL\d-]+)+)$`)

func resemblesUsername(text string) bool {
	return usernameShape.MatchString(text) && !input.ResemblesPassword(text)
}

// MayBePassword reports whether text, which was given as a user name, could be a password in the wrong place.
func MayBePassword(text string) bool {
	return len(text) >= input.MinPassword && !resemblesUsername(text)
}

// checkFields returns an error if a required field is empty, or if a password appears in a field that is visible in the status.
func (u User) checkFields() error {
	// With a signer, the password is optional, unless the source has a column or key for it. A watched user has none.
	required := []string{fieldUsername, fieldURL}
	if !u.watched && (u.get(fieldSigner) == "" || u.locationsByField[fieldPassword] != "") {
		required = append(required, fieldPassword)
	}
	if u.get(fieldStandbyUsername)+u.get(fieldStandbyPassword) != "" {
		required = append(required, fieldStandbyUsername, fieldStandbyPassword)
	}

	for _, field := range required {
		if u.get(field) == "" {
			return u.errorf(field, "is missing: fill it in, or see --map and --set")
		}
	}

	for _, password := range []string{u.get(fieldPassword), u.get(fieldStandbyPassword)} {
		for _, field := range []string{fieldName, fieldUsername, fieldOwner, fieldDescription} {
			if len(password) >= input.MinPassword && strings.Contains(u.get(field), password) {
				return u.errorf(field, "contains the password, which status would then show: remove the password from this value")
			}
		}
	}
	return nil
}

// accounts yields the user's main account and any standby account. For each, it yields the field that holds the user name (username or
// standby_username) and the account's ID.
func (u User) accounts(yield func(string, account.ID) bool) {
	for _, field := range []string{fieldUsername, fieldStandbyUsername} {
		if u.get(field) != "" && !yield(field, account.IDOf(u.get(field), u.serverURL())) {
			return
		}
	}
}

// request returns the request body that creates the integration. With cas=0, the engine refuses to overwrite an integration.
func (u User) request() engine.Fields {
	body := engine.Fields{"cas": 0, "auto_rotate": false}
	for field, value := range u.valuesByField {
		if field != fieldName {
			body[field] = value
		}
	}

	if u.declinesDirectory() {
		delete(body, fieldDirectory)
	}
	if u.watched {
		body[watchOnly] = true
	}
	return body
}

// nameUnlessPasswordLike returns the integration's name for display, or "" if the name might be a password from the wrong column. Use it until a
// successful login to Oracle has shown that the columns are right.
func (u User) nameUnlessPasswordLike() string {
	origin := u.get(u.nameSourceField)
	doubtful := MayBePassword(origin) || (!u.columnsSeemRight && input.ResemblesWeakPassword(origin))
	if input.ResemblesPassword(origin) || (u.nameSourceField == fieldUsername && (doubtful || origin == "")) {
		return ""
	}
	return u.integrationName()
}

// nameForFailureMessage returns the name to display for a user whose import failed, or "" if the name might be a password. It is stricter
// than nameUnlessPasswordLike: swapped columns are a likely cause of failure, so the password cell must also look like a password.
func (u User) nameForFailureMessage() string {
	// The caller then shows the row or the KV path. It does so for a name that came from that path, and for one that is too long for a table.
	if !u.columnsSeemRight || u.nameSourceField == "" || u.hasTooLongName() {
		return ""
	}
	return u.nameUnlessPasswordLike()
}

// redact replaces the user's names and passwords in a message from Vault with placeholders such as PASSWORD.
func (u User) redact(message string) string {
	fields := []string{fieldPassword, fieldStandbyPassword, fieldName, fieldUsername, fieldStandbyUsername}
	// Replace the longest value first, because one value may contain another.
	slices.SortStableFunc(fields, func(a, b string) int { return len(u.get(b)) - len(u.get(a)) })
	var pairs []string
	for _, field := range fields {
		value := u.get(field)
		mark := strings.ToUpper(field)
		// Skip short values and passwords that are plain words. They could match ordinary words of the message, and a reader could then
		// guess the value from the words that were replaced.
		isWord := isSecret(field) && strings.TrimFunc(value, unicode.IsLetter) == ""
		if len(value) >= input.MinPassword && !isWord && !strings.EqualFold(value, u.nameForFailureMessage()) {
			pairs = append(pairs, strconv.Quote(value), mark, value, mark, strings.ToLower(value), mark)
		}
	}

	return strings.NewReplacer(pairs...).Replace(message)
}

package importer

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
)

var (
	notInName = regexp.MustCompile(`[^\w.-]+`)
	accents   = regexp.MustCompile(`\p{Mn}`)

	// latinLetters spells the Latin letters that Unicode does not split into an ASCII letter and an accent.
	latinLetters = strings.NewReplacer(
		"ß", "ss", "ẞ", "SS", "æ", "ae", "Æ", "AE", "œ", "oe", "Œ", "OE", "ø", "o", "Ø", "O", "ł", "l", "Ł", "L",
		"đ", "d", "Đ", "D", "ð", "d", "Ð", "D", "þ", "th", "Þ", "Th", "ħ", "h", "Ħ", "H", "ŧ", "t", "Ŧ", "T",
		"ŋ", "ng", "Ŋ", "Ng", "ə", "e", "Ə", "E", "ı", "i",
	)

	errTitle = errors.New(`must consist of letters from A to Z, digits, spaces, "_", "-" and ".", ` +
		`and begin with a letter or digit: change it, or add --name '{username}'`)
)

// slug removes accents from text, and replaces characters that are invalid in an integration's name with hyphens.
func slug(text string) string {
	return strings.Trim(notInName.ReplaceAllString(withoutAccents(text), "-"), "-.")
}

// Slug returns text as a name or a part of one, in lower case and in ASCII.
func Slug(text string) string { return strings.ToLower(slug(transliterate(text))) }

func withoutAccents(text string) string { return accents.ReplaceAllString(norm.NFD.String(text), "") }

func isLetterOrDigit(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }

// transliterate spells Latin letters in ASCII, including ligatures and full-width letters. It leaves other scripts as they are.
func transliterate(text string) string {
	var spelled strings.Builder
	for _, r := range text {
		if r >= utf8.RuneSelf && isLetterOrDigit(r) {
			spelled.WriteString(norm.NFKD.String(string(r)))
		} else {
			spelled.WriteRune(r)
		}
	}
	return latinLetters.Replace(withoutAccents(spelled.String()))
}

// hasNonLatinLetters reports whether text has a letter or digit that transliterate cannot spell in ASCII, or an invalid character.
func hasNonLatinLetters(text string) bool {
	return strings.ContainsFunc(transliterate(text), func(r rune) bool {
		return (r >= utf8.RuneSelf && isLetterOrDigit(r)) || r == utf8.RuneError
	})
}

// titleToName converts a name as people write it, such as "GL Zürich", to GL-Zurich.
func titleToName(text string) string {
	words := slices.DeleteFunc(strings.Fields(withoutAccents(text)), func(word string) bool { return foldLabel(word) == "" })
	// A single word with punctuation is probably a misplaced password. Leave it unchanged, so that checkTitleYieldsName rejects it.
	if len(words) > 1 {
		for i, word := range words {
			words[i] = slug(word)
		}
	}
	return strings.Join(words, "-")
}

// checkTitleYieldsName returns text unchanged, or an error if titleToName cannot make a name of it.
func checkTitleYieldsName(text string) (string, error) {
	if !engine.ValidName(titleToName(transliterate(text))) {
		return "", errTitle
	}
	return text, nil
}

// nameParts are the values of the placeholders of --name.
type nameParts struct{ title, username, pod secret.Value }

func (p nameParts) expand(template string) string {
	return strings.NewReplacer("{name}", p.title.Reveal(), "{username}", p.username.Reveal(), "{pod}", p.pod.Reveal()).
		Replace(cmp.Or(template, "{name}"))
}

func (o Options) usesTitle() bool {
	return o.NameTemplate == "" || strings.Contains(o.NameTemplate, "{name}")
}

// setName replaces the title in the user's name field, which is the name as the source spells it, with the name of the integration. Without
// a title it derives the name from the KV path, or else from the user name.
func (o Options) setName(u *User, path string) {
	title := u.integrationName()
	username := u.get(fieldUsername)
	pod, _, _ := strings.Cut(oracle.Host(u.serverURL()), ".")

	user := Slug(username)
	name := cmp.Or(titleToName(transliterate(title)), slug(transliterate(path)), user)
	u.parts = nameParts{secret.New(name), secret.New(user), secret.New(slug(pod))}
	u.valuesByField[fieldName] = secret.New(u.parts.expand(o.NameTemplate))

	hasPath := slug(transliterate(path)) != ""
	switch {
	case title == "" && !hasPath, strings.Contains(o.NameTemplate, "{username}"):
		u.nameSourceField = fieldUsername
	case title != "":
		u.nameSourceField = fieldName
	}

	const lost = "has letters that a name cannot hold: "
	switch {
	case u.nameSourceField == fieldUsername && hasNonLatinLetters(username):
		u.nameErr = u.errorf(fieldUsername, lost+`give the user a "name" in Latin letters, and leave {username} out of --name`)
	case hasNonLatinLetters(title):
		u.nameErr = u.errorf(fieldName, lost+"write it in Latin letters, or add --name '{username}'")
	case title == "" && o.usesTitle() && hasPath && hasNonLatinLetters(path):
		u.nameErr = errors.New("the path " + lost + `add a key "name" in Latin letters, or add --name '{username}'`)
	case u.hasTooLongName():
		u.nameErr = u.errorf(fieldName, `has more than %d characters: give a shorter one in a column or key "name", or with --name`, account.MaxNameLength)
	}
}

// A nameAllocator gives each name to the first new user that claims it. Users that are refused or already stored claim none.
type nameAllocator struct {
	users                  []User
	claimantsByName        map[string]string // the row or KV path of the user that claimed each name, by name in lower case
	userCountsByName       map[string]int    // the number of users that want a name, by name in lower case
	storedNamesByLowercase map[string]string // the names of the stored integrations, by name in lower case
	missingFromSource      map[string]bool   // for each stored integration, whether its user is missing from the source
	uniqueNameAdvice       func() string     // how to make the names unique
}

func newNameAllocator(mount estate.Mount, users []User) *nameAllocator {
	l := &nameAllocator{
		users:                  users,
		claimantsByName:        map[string]string{},
		userCountsByName:       map[string]int{},
		storedNamesByLowercase: map[string]string{},
		missingFromSource:      map[string]bool{},
	}

	l.uniqueNameAdvice = sync.OnceValue(l.buildUniqueNameAdvice)
	inSource := map[account.ID]bool{}
	for _, u := range users {
		l.userCountsByName[strings.ToLower(u.integrationName())]++
		for _, id := range u.accounts {
			inSource[id] = true
		}
	}

	for _, status := range mount.Statuses {
		l.storedNamesByLowercase[strings.ToLower(status.Name)] = status.Name
		l.missingFromSource[status.Name] = !inSource[account.IDOf(status.Username, status.ServerURL)]
	}
	return l
}

// claim reserves the name of a user that would be created, or returns why the user cannot have it.
func (a *nameAllocator) claim(u User) error {
	key := strings.ToLower(u.integrationName())
	_, exists := a.missingFromSource[u.integrationName()]
	switch {
	case u.hostDisallowed:
		return u.errorf(fieldURL, "is not among the mount's allowed_hosts: if it is a pod, ask an administrator to add it by writing the whole list")
	case u.nameErr != nil:
		return u.nameErr
	case exists:
		return u.errorf(fieldName, "belongs to an integration with another user or pod: "+
			"if the pod moved, correct server_url, or else %s", a.uniqueNameAdvice())
	case a.storedNamesByLowercase[key] != "":
		return u.errorf(fieldName, "differs only in letter case from that of the integration %s: %s", a.storedNamesByLowercase[key], a.uniqueNameAdvice())
	case a.claimantsByName[key] != "":
		return u.errorf(fieldName, "is a duplicate of %s: %s", a.claimantsByName[key], a.uniqueNameAdvice())
	}

	a.claimantsByName[key] = u.Where
	return nil
}

// hasDuplicateName reports whether another user of the source has the same name as u.
func (a *nameAllocator) hasDuplicateName(u User) bool {
	return a.userCountsByName[strings.ToLower(u.integrationName())] > 1
}

// release frees the name that u has claimed, so that a later user can have it.
func (a *nameAllocator) release(u User) {
	delete(a.claimantsByName, strings.ToLower(u.integrationName()))
}

// buildUniqueNameAdvice returns advice on how to make the names unique. It suggests the first --name template that gives every user a distinct
// name, or else naming the user by hand.
func (a *nameAllocator) buildUniqueNameAdvice() string {
	for _, template := range []string{"{username}", "{pod}-{username}", "{name}-{username}"} {
		seen := map[string]bool{}
		clashes := slices.ContainsFunc(a.users, func(u User) bool {
			if u.Err != nil || u.hostDisallowed {
				return false
			}
			name := strings.ToLower(u.parts.expand(template))
			taken := seen[name] || a.missingFromSource[a.storedNamesByLowercase[name]] || hasNonLatinLetters(u.get(fieldUsername))
			seen[name] = true
			return taken
		})
		if !clashes {
			return fmt.Sprintf("rename it, or add --name '%s'", template)
		}
	}

	return `give it another name in a column or key "name"`
}

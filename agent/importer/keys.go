package importer

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/internal/input"
)

// A kvSecretValue is a value of a KV secret that is no object or list.
type kvSecretValue struct {
	keyPath     string // such as data.username
	lastPathKey string // the last key of the path
	text        string
}

// maxDepth limits the search for logins and addresses in nested values.
const maxDepth = 8

// leaves returns the values in a key of a secret, including those in objects, lists and strings that hold JSON.
func leaves(path, label string, value any, depth int) (found []kvSecretValue) {
	if depth > maxDepth {
		return nil
	}

	switch value := value.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(value)) {
			shown := key
			if !plainKey.MatchString(key) || input.ResemblesPassword(key) {
				shown = "*" // a key inside a value is part of the secret, and could be a password
			}
			found = append(found, leaves(path+"."+shown, key, value[key], depth+1)...)
		}
		return found
	case []any:
		for _, item := range value {
			found = append(found, leaves(path, label, item, depth+1)...)
		}
		return found
	case string:
		var inner any
		if text := trim(value); strings.IndexAny(text, "{[") == 0 && json.Unmarshal([]byte(text), &inner) == nil {
			return leaves(path, label, inner, depth+1)
		}
	case nil, bool:
		return nil
	}

	if text := fmt.Sprint(value); hasText(text) {
		return []kvSecretValue{{path, label, text}}
	}
	return nil
}

// addressCells returns the values of a key as cells that may hold an address. The items of a list become one cell. A nested value may
// describe something other than the secret's login, so it is at most addressLikely, which is too low to contradict a server_url.
func addressCells(key, field string, values []kvSecretValue) (cells []cell) {
	for len(values) > 0 {
		first := values[0]
		var lines []string
		for ; len(values) > 0 && values[0].keyPath == first.keyPath; values = values[1:] {
			lines = append(lines, values[0].text)
		}
		c := cell{strings.Join(lines, "\n"), "key " + first.keyPath, urlColumnLikelihoodOf(first.lastPathKey, field)}
		if first.keyPath != key {
			c.urlColumnLikelihood = min(c.urlColumnLikelihood, addressLikely)
		}
		cells = append(cells, c)
	}

	return cells
}

var (
	plainKey       = regexp.MustCompile(`^[\pL _.-]{1,40}\d?$`)
	usernameKey    = regexp.MustCompile(`(user|username|userid|benutzer|benutzername)\b|\b(login|account|usr|uid|email|principal)\b`)
	passwordKey    = regexp.MustCompile(`(password|passwd|passwort|kennwort|pwd|pass)s?\b|\b(pw|psw)\b`)
	secretKey      = regexp.MustCompile(`\b(secret|credential|cred|passphrase|passcode)s?\b`)
	nonPasswordKey = regexp.MustCompile(`(key|token|name)s?\b|\b(id|arn|ocid|version|image)\b`)
	// notPassword matches keys that only resemble a password's, such as password_policy.
	notPassword = regexp.MustCompile(`\b(bypass|compass|policy|length|age|date|time|days|changed|set|` +
		`expiry|expires|expiration|hint|url|file|path)\b`)
)

func isPasswordLabel(label string) bool {
	return passwordKey.MatchString(splitLabelWords(label)) && !notPassword.MatchString(splitLabelWords(label))
}

// kvLoginKeyPaths are the paths of the keys that seem to hold a login.
type kvLoginKeyPaths struct{ usernamePaths, passwordPaths, possiblePasswordPaths, addressPaths, userAndPasswordPaths []string }

func findKVLoginKeyPaths(values []kvSecretValue) (k kvLoginKeyPaths) {
	for _, v := range values {
		switch label := splitLabelWords(v.lastPathKey); {
		case containsUsernameAndPassword(v.text), holdsUserAndPassword(v):
			k.userAndPasswordPaths = append(k.userAndPasswordPaths, v.keyPath)
		case isPasswordLabel(v.lastPathKey):
			k.passwordPaths = append(k.passwordPaths, v.keyPath)
		case urlColumnLikelihoodOf(v.lastPathKey, "") >= addressLikely && len(findSites(v.text, addressLikely)) > 0:
			k.addressPaths = append(k.addressPaths, v.keyPath)
		case secretKey.MatchString(label):
			k.possiblePasswordPaths = append(k.possiblePasswordPaths, v.keyPath)
		case usernameKey.MatchString(label):
			k.usernamePaths = append(k.usernamePaths, v.keyPath)
		case input.ResemblesPassword(v.text) && !strings.Contains(v.text, " "):
			k.possiblePasswordPaths = append(k.possiblePasswordPaths, v.keyPath)
		}
	}

	return k
}

// holdsUserAndPassword reports whether a value is "user:password", or a password whose key is the user name, such as INT_GL.
func holdsUserAndPassword(v kvSecretValue) bool {
	label := splitLabelWords(v.lastPathKey)
	if strings.Contains(v.text, " ") || passwordKey.MatchString(label) || nonPasswordKey.MatchString(label) {
		return false
	}
	if username, password, ok := strings.Cut(v.text, ":"); ok {
		return resemblesUsername(username) && input.ResemblesPassword(password) && !strings.HasPrefix(password, "//")
	}
	isUsername := resemblesUsername(v.lastPathKey) && (v.lastPathKey == strings.ToUpper(v.lastPathKey) || strings.Contains(v.lastPathKey, "@"))
	return isUsername && input.ResemblesPassword(v.text) && !usernameKey.MatchString(label) && !secretKey.MatchString(label)
}

// containLogin reports whether the keys seem to hold a login: a password, a value with both user name and password, or a user name with a
// possible password. With a signer or for a watched user, a user name is enough.
func (k kvLoginKeyPaths) containLogin(needsNoPassword bool) bool {
	return len(k.passwordPaths)+len(k.userAndPasswordPaths) > 0 || (len(k.usernamePaths) > 0 && (needsNoPassword || len(k.possiblePasswordPaths) > 0))
}

// importAdvice returns a message that names the keys of the login, and says how to import it. The data argument is the secret's content.
func (k kvLoginKeyPaths) importAdvice(data map[string]any) string {
	if len(k.passwordPaths) == 0 {
		k.passwordPaths = k.possiblePasswordPaths
	}

	paths := slices.Compact(slices.Concat(k.usernamePaths, k.passwordPaths, k.userAndPasswordPaths))
	problem := "seems to hold a login in " + strings.Join(paths[:min(len(paths), 10)], ", ")
	if len(k.userAndPasswordPaths) > 0 || slices.ContainsFunc(paths, func(path string) bool { return data[path] == nil }) {
		return problem + ": to import it, store username and password as keys of their own"
	}

	advice := "--map username=" + keyArgOrPlaceholder(k.usernamePaths)
	if len(k.passwordPaths) > 0 {
		advice += " --map password=" + keyArgOrPlaceholder(k.passwordPaths)
	}
	if len(k.addressPaths) > 0 && data[k.addressPaths[0]] != nil {
		advice += " --map server_url=" + keyArgOrPlaceholder(k.addressPaths)
	}
	return problem + ": to import it, run the import on this path with " + advice
}

// keyArgOrPlaceholder returns the only key as an argument for a shell, or KEY if there is a choice.
func keyArgOrPlaceholder(keys []string) string {
	switch {
	case len(keys) != 1 || !plainKey.MatchString(keys[0]):
		return "KEY"
	case strings.Contains(keys[0], " "):
		return "'" + keys[0] + "'"
	}
	return keys[0]
}

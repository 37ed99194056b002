package main

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// prefix starts the name of every environment variable. The names in this package omit it.
const prefix = "ORACLE_FINANCIALS_"

// settings holds the values of the environment variables.
type settings struct {
	pod, roots   string     // the pod's address, and optional PEM certificates
	user         credential // the integration user with its password, or else with the signer's token
	spendRefused bool       // one login of the user with a wrong password is permitted
	admin        credential // the user of Fusion SCIM; the name is empty if none was given
	domain       string     // the identity domain's address; empty when none was given
	client       credential // the identity domain's client
	signed       credential // a signer's token for the user, if one was given
	ended        credential // an expired token of another user, which may be refused
}

// readSettings reads the variables. Its errors name variables and never repeat a value.
func readSettings(getenv func(string) string) (settings, error) {
	env := environment{getenv}
	if missing := env.missing(); len(missing) > 0 {
		return settings{}, fmt.Errorf("set %s: which pod to ask, and as whom (-h tells more)", inWords(missing))
	}
	var set settings
	pod, errPod := env.address("SERVER_URL")
	domain, errDomain := env.address("DIRECTORY_DOMAIN_URL")
	signed, errSigned := env.token("TOKEN")
	user, errUser := env.user(signed)
	admin, errAdmin := env.credential("DIRECTORY_USERNAME", "DIRECTORY_PASSWORD")
	client, errClient := env.credential("DIRECTORY_CLIENT_ID", "DIRECTORY_CLIENT_SECRET")
	roots, errRoots := env.file("CA_CERT")
	set = settings{pod: pod, domain: domain, user: user, admin: admin, client: client, roots: roots}
	named := getenv(prefix + "SPEND_ONE_REFUSED_LOGIN")
	set.spendRefused = named != ""
	ended, errEnded := env.token("ENDED_TOKEN")
	set.signed, set.ended = signed, ended
	for _, err := range []error{errPod, errUser, errRoots, errAdmin, errDomain, errClient, errSigned, errEnded} {
		if err != nil {
			return settings{}, err
		}
	}
	switch {
	case (domain == "") != (client.username == ""):
		return settings{}, errors.New("set " + prefix + "DIRECTORY_DOMAIN_URL and " + prefix + "DIRECTORY_CLIENT_ID together, or neither")
	case set.spendRefused && named != user.username:
		return settings{}, errors.New(prefix + "SPEND_ONE_REFUSED_LOGIN must repeat the name in " + prefix +
			"USERNAME: it permits one login of that user with a wrong password")
	case !signed.token.IsZero() && !strings.EqualFold(signed.username, user.username):
		return settings{}, errors.New(prefix + "TOKEN must be one of the user in " + prefix + "USERNAME")
	case user.alone && !user.ends.IsZero() && user.ends.Before(time.Now()):
		return settings{}, errors.New(prefix + "TOKEN has ended, and the pod would refuse it: read a new one from token/NAME")
	case !ended.token.IsZero() && strings.EqualFold(ended.username, user.username):
		return settings{}, errors.New(prefix + "ENDED_TOKEN must be one of another user than " + prefix +
			"USERNAME, whom nobody needs: it is there to be refused")
	case strings.ContainsAny(user.username+ended.username, `"\`):
		return settings{}, errors.New(prefix + `USERNAME must hold no " or \: it could not be looked up`)
	}
	if _, err := oracle.ParseCACert(roots); err != nil {
		return settings{}, errors.New(prefix + "CA_CERT must name a file of PEM certificates, and of nothing else")
	}
	return set, nil
}

// environment reads variables by their names without the prefix.
type environment struct{ getenv func(string) string }

func (e environment) value(name string) string { return e.getenv(prefix + name) }

// missing returns the required variables that are not set.
func (e environment) missing() []string {
	var missing []string
	for _, name := range []string{"SERVER_URL", "USERNAME"} {
		if e.value(name) == "" {
			missing = append(missing, prefix+name)
		}
	}
	if !e.hasSecret("PASSWORD") && !e.hasSecret("TOKEN") {
		missing = append(missing, prefix+"PASSWORD_FILE (or "+prefix+"TOKEN_FILE, to ask without a password)")
	}
	return missing
}

func (e environment) hasSecret(name string) bool {
	return e.value(name) != "" || e.value(name+"_FILE") != ""
}

// user returns the integration user with its password or, if there is none, with the signer's token.
func (e environment) user(signed credential) (credential, error) {
	if e.hasSecret("PASSWORD") {
		return e.credential("USERNAME", "PASSWORD")
	}
	return credential{username: e.value("USERNAME"), token: signed.token, ends: signed.ends, alone: true}, nil
}

func (e environment) address(name string) (string, error) {
	if e.value(name) == "" {
		return "", nil
	}
	address, err := oracle.ParseServerURL(e.value(name))
	if err != nil {
		return "", errors.New(prefix + name + " must be https:// with a host and an optional port, and nothing after it")
	}
	return address, nil
}

// credential reads a name and its secret. Both must be set, or neither.
func (e environment) credential(name, word string) (credential, error) {
	username := e.value(name)
	text, err := e.secret(word)
	switch {
	case err != nil:
		return credential{}, err
	case (username == "") != (text == ""):
		return credential{}, fmt.Errorf("set %s%s and %s%s_FILE (or %s%s) together, or neither", prefix, name, prefix, word, prefix, word)
	case strings.Contains(username, ":") || slices.ContainsFunc([]rune(username+text), isControl):
		return credential{}, fmt.Errorf("%s%s must hold no colon, and neither it nor its secret a control character: a Basic header cannot carry them",
			prefix, name)
	}
	return credential{username: username, secret: secret.New(text)}, nil
}

// token reads an access token, and takes the user name from it.
func (e environment) token(name string) (credential, error) {
	text, err := e.secret(name)
	if err != nil || text == "" {
		return credential{}, err
	}
	user, ends := readToken(text)
	if user == "" || strings.ContainsFunc(text, func(r rune) bool { return r <= ' ' || r >= 0x7f }) {
		return credential{}, fmt.Errorf("%s%s must be an access token that names a user, as token/ gives it", prefix, name)
	}
	return credential{username: user, token: secret.New(text), ends: ends}, nil
}

// secret reads a secret from its variable or its file. It drops line breaks at the end of the file, which editors add.
func (e environment) secret(name string) (string, error) {
	if e.value(name) != "" && e.value(name+"_FILE") != "" {
		return "", fmt.Errorf("set %s%s or %s%s_FILE, not both", prefix, name, prefix, name)
	}
	if e.value(name) != "" {
		return e.value(name), nil
	}
	text, err := e.file(name + "_FILE")
	text = strings.TrimRight(text, "\r\n")
	if err == nil && text == "" && e.value(name+"_FILE") != "" {
		err = fmt.Errorf("the file that %s%s_FILE names is empty", prefix, name)
	}
	return text, err
}

func (e environment) file(name string) (string, error) {
	path := e.value(name)
	if path == "" {
		return "", nil
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return "", fmt.Errorf("read the file that %s%s names: %w", prefix, name, err)
	}
	return string(text), nil
}

func isControl(r rune) bool { return r < ' ' || r == 0x7f }

// inWords joins names as in "a, b and c".
func inWords(names []string) string {
	last := len(names) - 1
	if last < 1 {
		return strings.Join(names, "")
	}
	return strings.Join(names[:last], ", ") + " and " + names[last]
}

package podtest

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/input"
	"vault-plugin-secrets-oracle-financials/internal/prose"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// settings holds the validated values of a Source.
type settings struct {
	pod, roots   string     // the pod's address, and optional PEM certificates
	user         credential // the integration user with its password, or else with the signer's token
	spendRefused bool       // one login of the user with a wrong password is permitted
	admin        credential // the user of Fusion SCIM; the name is empty if none was given
	domain       string     // the identity domain's address; empty when none was given
	client       credential // the identity domain's client
	signerToken  credential // a signer's token for the user, if one was given
	expiredToken credential // an expired token of another user, which may be refused
	newPasswords string     // the file for the passwords that may be set; empty if none may
	mayLock      bool       // the user may be locked by failed logins, and unlocked

	application      credential // a client with Fusion's scope; the name is empty if none was given
	tokenDomain      string     // the address of the domain that issues its tokens
	scope            string     // Fusion's scope
	spendWrongSecret bool       // one login of the application with a wrong secret is permitted
}

// readSettings reads and validates the settings. Its errors name settings and never repeat a value.
func readSettings(from Source) (settings, error) {
	if missing := from.missing(); len(missing) > 0 {
		return settings{}, fmt.Errorf("give %s; --help has an example", prose.And(missing))
	}

	pod, errPod := from.address("SERVER_URL")
	domain, errDomain := from.address("DIRECTORY_DOMAIN_URL")
	roots, errRoots := from.file("CA_CERT")
	admin, errAdmin := from.credential("DIRECTORY_USERNAME", "DIRECTORY_PASSWORD")
	client, errClient := from.credential("DIRECTORY_CLIENT_ID", "DIRECTORY_CLIENT_SECRET")
	signerToken, errSignerToken := from.token("TOKEN")
	expiredToken, errExpiredToken := from.token("ENDED_TOKEN")
	if err := cmp.Or(errPod, errRoots, errAdmin, errDomain, errClient, errSignerToken, errExpiredToken); err != nil {
		return settings{}, err
	}

	set := settings{
		pod:          pod,
		roots:        roots,
		admin:        admin,
		domain:       domain,
		client:       client,
		signerToken:  signerToken,
		expiredToken: expiredToken,
		newPasswords: from.Value("NEW_PASSWORD_FILE"),
		mayLock:      from.Value("LOCK_AND_UNLOCK") != "",
	}
	if err := set.readApplication(from); err != nil {
		return settings{}, err
	}

	// The one refused login is either the application's or the user's.
	if name := from.Value("SPEND_ONE_REFUSED_LOGIN"); name != "" {
		set.spendWrongSecret = name == set.application.username
		set.spendRefused = !set.spendWrongSecret
	}

	err := cmp.Or(set.validate(from), set.validateChanges(from))
	if err != nil {
		return settings{}, err
	}

	set.user, err = from.user(signerToken) // last, so that nobody types a password for a run that cannot start
	return set, err
}

// readApplication reads the four settings of an application with a client secret. All must be set, or none.
func (s *settings) readApplication(from Source) error {
	application, err := from.credential("CLIENT_ID", "CLIENT_SECRET")
	if err != nil {
		return err
	}

	address := from.Value("TOKEN_URL")
	scope := from.Value("SCOPE")
	given := application.username != ""
	if given != (address != "") || given != (scope != "") {
		return fmt.Errorf("set %s, %s and %s together, or none", from.Label("CLIENT_ID"), from.Label("TOKEN_URL"), from.Label("SCOPE"))
	}
	if !given {
		return nil
	}

	domain, err := oracle.ParseServerURL(strings.TrimSuffix(address, tokenPath))
	switch {
	case err != nil:
		return fmt.Errorf("%s must be https:// with the domain's host, and nothing after it but %s", from.Label("TOKEN_URL"), tokenPath)
	case domain == s.pod:
		return fmt.Errorf("%s must name the identity domain, not the pod", from.Label("TOKEN_URL"))
	}

	s.application = application
	s.tokenDomain = domain
	s.scope = scope
	return nil
}

// validate returns an error if the settings, apart from the user's password, do not fit together.
func (s settings) validate(from Source) error {
	username := from.Value("USERNAME")
	userLabel := from.Label("USERNAME")
	switch {
	case (s.domain == "") != (s.client.username == ""):
		return fmt.Errorf("set %s and %s together, or neither", from.Label("DIRECTORY_DOMAIN_URL"), from.Label("DIRECTORY_CLIENT_ID"))
	case s.spendRefused && from.Value("SPEND_ONE_REFUSED_LOGIN") != username:
		return fmt.Errorf("%s must repeat the name in %s or %s: it permits one login with a wrong password or secret",
			from.Label("SPEND_ONE_REFUSED_LOGIN"), userLabel, from.Label("CLIENT_ID"))
	case !s.signerToken.token.IsZero() && !strings.EqualFold(s.signerToken.username, username):
		return fmt.Errorf("%s must be one of the user in %s", from.secretLabel("TOKEN"), userLabel)
	case !from.hasSecret("PASSWORD") && !s.signerToken.ends.IsZero() && s.signerToken.ends.Before(time.Now()):
		return fmt.Errorf("%s has ended, and the pod would refuse it: read a new one from token/NAME", from.secretLabel("TOKEN"))
	case !s.expiredToken.token.IsZero() && strings.EqualFold(s.expiredToken.username, username):
		return fmt.Errorf("%s must be one of another user than %s, whom nobody needs: it is there to be refused",
			from.secretLabel("ENDED_TOKEN"), userLabel)
	case strings.ContainsAny(username+s.expiredToken.username, `"\`):
		return fmt.Errorf(`%s must hold no " or \: it could not be looked up`, userLabel)
	}

	if _, err := oracle.ParseCACert(s.roots); err != nil || (from.Value("CA_CERT") != "" && strings.TrimSpace(s.roots) == "") {
		return fmt.Errorf("%s must name a file of PEM certificates, and of nothing else", from.Label("CA_CERT"))
	}
	return nil
}

// validateChanges returns an error if a permission to change the user is incomplete, or does not fit the other settings.
func (s settings) validateChanges(from Source) error {
	username := from.Value("USERNAME")
	for _, name := range []string{"SET_PASSWORDS", "LOCK_AND_UNLOCK"} {
		switch {
		case from.Value(name) == "": // not permitted, so there is nothing to validate
		case from.Value(name) != username:
			return fmt.Errorf("%s must repeat the name in %s, a user that nobody needs", from.Label(name), from.Label("USERNAME"))
		case s.spendRefused || s.spendWrongSecret:
			return fmt.Errorf("set %s or %s, not both: a run changes nothing after a refused login",
				from.Label(name), from.Label("SPEND_ONE_REFUSED_LOGIN"))
		case strings.EqualFold(s.admin.username, username):
			return fmt.Errorf("%s must not name the user in %s", from.Label(name), from.Label("DIRECTORY_USERNAME"))
		}
	}

	// Each permission needs further settings.
	setLabel := from.Label("SET_PASSWORDS")
	setsPasswords := from.Value("SET_PASSWORDS") != ""
	switch {
	case setsPasswords != (s.newPasswords != ""):
		return fmt.Errorf("set %s and %s together, or neither", setLabel, from.Label("NEW_PASSWORD_FILE"))
	case s.newPasswords == standardInput:
		return fmt.Errorf("%s must name a file", from.Label("NEW_PASSWORD_FILE"))
	case setsPasswords && s.domain == "" && s.admin.username == "":
		return fmt.Errorf("%s needs a directory: add --directory-domain-url or --directory-username", setLabel)
	case s.mayLock && s.domain == "":
		return fmt.Errorf("%s needs an identity domain: add --directory-domain-url", from.Label("LOCK_AND_UNLOCK"))
	}

	return nil
}

// missing returns the labels of the required settings that are not given.
func (s Source) missing() []string {
	var missing []string
	for _, name := range []string{"SERVER_URL", "USERNAME"} {
		if s.Value(name) == "" {
			missing = append(missing, s.Label(name))
		}
	}
	if !s.hasSecret("PASSWORD") && !s.hasSecret("TOKEN") && s.Prompt == nil {
		missing = append(missing, "--password-file (or --token-file, to test without a password)")
	}
	return missing
}

// user returns the integration user with its password or, if there is none, with the signer's token. If neither is given, it asks
// for the password on the terminal.
func (s Source) user(signerToken credential) (credential, error) {
	if s.hasSecret("PASSWORD") {
		return s.credential("USERNAME", "PASSWORD")
	}

	username, err := s.username("USERNAME")
	if err != nil {
		return credential{}, err
	}
	if !signerToken.token.IsZero() {
		return credential{username: username, token: signerToken.token, ends: signerToken.ends, tokenOnly: true}, nil
	}

	typed, err := s.Prompt("Password of " + username)
	if err != nil {
		return credential{}, fmt.Errorf("read the password: %w", err)
	}

	password, err := checkedSecret("the password", string(typed))
	return credential{username: username, secret: secret.New(password)}, err
}

func (s Source) address(name string) (string, error) {
	if s.Value(name) == "" {
		return "", nil
	}
	address, _ := oracle.CutPodPath(s.Value(name))
	address, err := oracle.ParseServerURL(address)
	if err != nil {
		return "", fmt.Errorf("%s must be https:// with a host and an optional port, and nothing after it", s.Label(name))
	}
	return address, nil
}

// username reads a name that a Basic header can carry.
func (s Source) username(name string) (string, error) {
	username := s.Value(name)
	if strings.Contains(username, ":") || strings.ContainsFunc(username, input.IsInvisible) || strings.TrimSpace(username) != username {
		return "", fmt.Errorf("%s must hold no colon, invisible character or surrounding space", s.Label(name))
	}
	return username, nil
}

// credential reads a name and its secret. Both must be set, or neither.
func (s Source) credential(name, secretName string) (credential, error) {
	if (s.Value(name) != "") != s.hasSecret(secretName) {
		return credential{}, fmt.Errorf("set %s and %s together, or neither", s.Label(name), s.secretLabel(secretName))
	}
	username, err := s.username(name)
	if err != nil {
		return credential{}, err
	}
	text, err := s.secret(secretName)
	return credential{username: username, secret: secret.New(text)}, err
}

// token reads an access token, and takes the user name from it.
func (s Source) token(name string) (credential, error) {
	text, err := s.secret(name)
	if err != nil || text == "" {
		return credential{}, err
	}
	user, ends := readToken(text)
	if user == "" || strings.ContainsFunc(text, func(r rune) bool { return r <= ' ' || r >= 0x7f }) {
		return credential{}, fmt.Errorf("%s must be an access token that names a user, as token/ gives it", s.secretLabel(name))
	}
	return credential{username: user, token: secret.New(text), ends: ends}, nil
}

package receiver

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"net/url"
	"strings"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// secrets reads the receiver's URL, and its key if it has one.
func (r *httpReceiver) secrets() (address, key secret.Value, err error) {
	address, err = r.address()
	if err == nil && r.format.secretFile != "" {
		key, err = config.ReadSecret(r.format.secretFile)
	}
	return address, key, err
}

// address returns the receiver's URL. It is a secret, because many webhook URLs contain credentials.
func (r *httpReceiver) address() (secret.Value, error) {
	given := secret.New(r.cfg.URL)
	if given.IsZero() {
		read, err := config.ReadURL(r.cfg.URLFile)
		if err != nil {
			return secret.Value{}, err
		}
		given = read
	}

	address, err := config.ParseURL(given, "url")
	if err != nil {
		return secret.Value{}, err
	}

	if r.format.path != "" && !strings.HasSuffix(address.Path, r.format.path) {
		address = address.JoinPath(r.format.path) //nolint:gosec // a constant of the format
	}
	return secret.New(address.String()), nil
}

// readSecretLine returns the secret in a file that must hold one line. The error calls the secret by the name in what, such as "password".
func readSecretLine(path, what string) (secret.Value, error) {
	line, err := config.ReadSecret(path)
	if err != nil {
		return secret.Value{}, err
	}
	if strings.ContainsAny(line.Reveal(), "\r\n\x00") {
		return secret.Value{}, fmt.Errorf("%s is not one line of text: write only the %s into it", path, what)
	}
	return line, nil
}

// minSecretPart is the minimum length of a key or URL part that is removed from errors. Shorter parts, such as "v2", are harmless.
const minSecretPart = 4

// secretsToHide returns the strings that must not appear in errors: the signing or routing keys, and the parts of a URL read from url_file.
func (r *httpReceiver) secretsToHide(address, key secret.Value) []secret.Value {
	var secrets []secret.Value
	add := func(part string) {
		if len(part) >= minSecretPart {
			secrets = append(secrets, secret.New(strings.ToLower(part)))
		}
	}
	for line := range strings.FieldsSeq(key.Reveal()) {
		add(strings.TrimPrefix(line, secretPrefix))
	}

	// An address in the setting url is not secret, but one from url_file is. A receiver may quote any part of that address, escaped or
	// unescaped, so both forms are hidden.
	parsed, err := url.Parse(address.Reveal())
	if err != nil || r.cfg.URL != "" {
		return secrets
	}
	for _, path := range []string{parsed.Path, parsed.EscapedPath()} {
		for part := range strings.SplitSeq(path, "/") {
			add(part)
		}
	}

	for _, values := range parsed.Query() {
		for _, value := range values {
			add(value)
		}
	}

	for pair := range strings.SplitSeq(parsed.RawQuery, "&") {
		_, value, _ := strings.Cut(pair, "=")
		add(value)
	}

	// A login in the URL is sent in Base64 in the Authorization header, so that form is hidden too. A user name without a password is a
	// token, and therefore secret.
	if parsed.User != nil {
		password, _ := parsed.User.Password()
		add(cmp.Or(password, parsed.User.Username()))
		add(base64.RawStdEncoding.EncodeToString([]byte(parsed.User.Username() + ":" + password)))
	}
	return secrets
}

// excerptUnlessSecret returns a response body as one short line, or "" if it contains one of the secrets.
func excerptUnlessSecret(answer string, secrets []secret.Value) string {
	lower := strings.ToLower(answer)
	for _, part := range secrets {
		if strings.Contains(lower, part.Reveal()) {
			return ""
		}
	}
	return oneLine(secret.RedactLogins(answer), maxQuote)
}

package receiver

import (
	"fmt"
	"net/url"
	"strings"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// address is where the letter goes. It is a secret, since many of them are.
func (s *sender) address() (secret.Value, error) {
	given, where := secret.New(s.cfg.URL), "url"
	if given.IsZero() {
		read, err := config.ReadSecret(s.cfg.URLFile)
		if err != nil {
			return secret.Value{}, err
		}
		given, where = read, s.cfg.URLFile
	}
	address, err := url.Parse(given.Reveal())
	if err != nil || address.Host == "" || (address.Scheme != "https" && address.Scheme != "http") || strings.ContainsAny(given.Reveal(), " \t\r\n") {
		return secret.Value{}, fmt.Errorf("the content of %s is not a URL: write only an address that begins with https:// into it", where)
	}
	if s.form.path != "" && !strings.HasSuffix(address.Path, s.form.path) {
		address = address.JoinPath(s.form.path)
	}
	return secret.New(address.String()), nil
}

// shortest is how long a part of a secret has to be before an answer is not repeated for it, in bytes. Shorter ones are
// words like v2.
const shortest = 4

// untold is what no error may hold: the secrets, and the parts of an address that came from a file.
func (s *sender) untold(address, key secret.Value) []secret.Value {
	var untold []secret.Value
	add := func(part string) {
		if len(part) >= shortest {
			untold = append(untold, secret.New(strings.ToLower(part)))
		}
	}
	for _, line := range strings.Fields(key.Reveal()) {
		add(strings.TrimPrefix(line, secretPrefix))
	}
	at, err := url.Parse(address.Reveal())
	if err != nil || s.cfg.URL != "" {
		return untold
	}
	for _, path := range []string{at.Path, at.EscapedPath()} {
		for _, part := range strings.Split(path, "/") {
			add(part)
		}
	}
	for _, values := range at.Query() {
		for _, value := range values {
			add(value)
		}
	}
	for _, pair := range strings.Split(at.RawQuery, "&") {
		_, value, _ := strings.Cut(pair, "=")
		add(value)
	}
	if password, set := at.User.Password(); set {
		add(password)
	}
	return untold
}

// quotable is what a receiver said, in one short line; empty when it repeats what must not be told.
func quotable(answer string, untold []secret.Value) string {
	for _, part := range untold {
		if strings.Contains(strings.ToLower(answer), part.Reveal()) {
			return ""
		}
	}
	return oneLine(answer, maxWords)
}

package config

import (
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"os"
	"regexp"
	"strings"

	"vault-plugin-secrets-oracle-financials/internal/input"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// MaxSecretFile is the size limit of a file with a secret, in bytes.
const MaxSecretFile = 64 << 10

// ErrEmpty reports that a secret's file has no visible character.
var ErrEmpty = errors.New("is empty")

// ReadSecret returns the secret in a UTF-8 or UTF-16 file. It trims white space and invisible characters that an editor may have
// added. Each line is trimmed separately, because a file may list several keys.
func ReadSecret(path string) (secret.Value, error) {
	raw, err := readAtMost(path, MaxSecretFile+1)
	switch {
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, fs.ErrPermission):
		return secret.Value{}, fmt.Errorf("cannot read %s (%w): create the file, and allow the agent's user to read it", path, errors.Unwrap(err))
	case err != nil:
		return secret.Value{}, fmt.Errorf("cannot read %s (%w): check that it is a file", path, errors.Unwrap(err))
	case len(raw) > MaxSecretFile:
		return secret.Value{}, fmt.Errorf("%s is too large for a secret, which has at most %d KiB: name the right file", path, MaxSecretFile>>10)
	}

	text, err := input.Decode(raw)
	if err != nil {
		return secret.Value{}, fmt.Errorf("cannot read %s (%w): save the file as UTF-8", path, err)
	}

	text = trimLines(text)
	if text == "" {
		return secret.Value{}, fmt.Errorf("%s %w: put the token or secret into it", path, ErrEmpty)
	}
	return secret.New(text), nil
}

// readAtMost returns the first limit bytes of a file.
func readAtMost(path string, limit int64) ([]byte, error) {
	file, err := os.Open(path) //nolint:gosec // the operator names the file
	if err != nil {
		return nil, err
	}
	defer file.Close() //nolint:errcheck // it was only read
	return io.ReadAll(io.LimitReader(file, limit))
}

// ReadURL is like ReadSecret for a file that must hold one HTTP URL.
func ReadURL(path string) (secret.Value, error) {
	text, err := ReadSecret(path)
	if err != nil {
		return secret.Value{}, err
	}
	if _, err := ParseURL(text, path); err != nil {
		return secret.Value{}, err
	}
	return text, nil
}

// ParseURL parses a secret HTTP URL. Its error names source, the file or key from which text came, and does not quote text.
func ParseURL(text secret.Value, source string) (*url.URL, error) {
	address, err := url.Parse(text.Reveal())
	if err != nil || address.Host == "" || (address.Scheme != "https" && address.Scheme != "http") || strings.ContainsAny(text.Reveal(), " \t\r\n") {
		return nil, fmt.Errorf("the content of %s is not a URL: write only an address that begins with https:// into it", source)
	}
	return address, nil
}

// trimLines trims spaces and invisible characters from each line, and empty lines from the whole text.
func trimLines(text string) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		lines[i] = strings.TrimFunc(line, func(r rune) bool { return r == ' ' || input.IsInvisible(r) })
	}
	return strings.TrimSpace(strings.Join(lines, "\n"))
}

// ReadPEM reads a file of certificates or keys, in UTF-8 or UTF-16. It repairs the white space, so that encoding/pem can parse the result.
func ReadPEM(path string) ([]byte, error) {
	raw, err := os.ReadFile(path) //nolint:gosec // the operator names the file
	if err != nil {
		return nil, err
	}

	text, err := input.Decode(raw)
	if err != nil {
		return nil, fmt.Errorf("%s is not PEM in UTF-8, because %w", path, err)
	}
	return repairPEM(text), nil
}

var pemBoundary = regexp.MustCompile(`-----(BEGIN|END) [A-Z0-9 ]+-----`)

// repairPEM puts each BEGIN and END marker on its own line. This repairs PEM files that were joined without a line break.
func repairPEM(text string) []byte {
	return []byte(trimLines(pemBoundary.ReplaceAllString(text, "\n$0\n")) + "\n")
}

// ReadKeyPair is like tls.LoadX509KeyPair, but reads the files with ReadPEM.
func ReadKeyPair(certificateFile, keyFile string) (tls.Certificate, error) {
	certificate, err := ReadPEM(certificateFile)
	if err != nil {
		return tls.Certificate{}, err
	}
	key, err := ReadPEM(keyFile)
	if err != nil {
		return tls.Certificate{}, err
	}
	return tls.X509KeyPair(certificate, key)
}

package receiver

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"strings"

	"vault-plugin-secrets-oracle-financials/internal/secret"
)

const (
	// secretPrefix marks a secret that is written in base64 (Standard Webhooks 1.0.0, "Signature scheme").
	secretPrefix = "whsec_"
	// minSecret is the minimum length of a secret in Standard Webhooks, in bytes.
	minSecret = 24
)

// CheckSigningSecrets returns the error with which delivery would refuse the content of a secret_file, or nil.
func CheckSigningSecrets(file secret.Value) error {
	_, err := signingSecrets(file)
	return err
}

// signingSecrets parses a file with one secret on each line. A line that is valid base64 but lacks the whsec_ prefix is ambiguous: Standard
// Webhooks libraries decode it, while other receivers may use it as plain text. Such a line is returned in both forms.
func signingSecrets(file secret.Value) ([]secret.Value, error) {
	var secrets []secret.Value
	for line := range strings.Lines(file.Reveal()) {
		line = strings.TrimSpace(line)
		if line == "" {
			continue
		}

		key := []byte(line)
		if text, coded := strings.CutPrefix(line, secretPrefix); coded {
			var err error
			if key, err = base64.RawStdEncoding.DecodeString(strings.TrimRight(text, "=")); err != nil {
				// Omit err, which reveals details of the secret.
				return nil, errors.New("the text after whsec_ in secret_file is not base64: copy the complete secret again")
			}
		}

		if len(key) < minSecret {
			return nil, fmt.Errorf("a secret in secret_file is shorter than %d bytes: create one with echo whsec_$(openssl rand -base64 32)", minSecret)
		}

		secrets = append(secrets, secret.New(string(key)))
		if decoded, err := base64.StdEncoding.DecodeString(line); err == nil {
			secrets = append(secrets, secret.New(string(decoded)))
		}
	}

	if len(secrets) == 0 {
		return nil, errors.New("there is no secret in secret_file: create one with echo whsec_$(openssl rand -base64 32)")
	}
	return secrets, nil
}

// signatures returns the webhook-signature header. It signs with every secret, so that the receiver can change secrets at any time.
func signatures(id, seconds string, body []byte, secrets []secret.Value) string {
	signed := make([]string, len(secrets))
	for i, key := range secrets {
		mac := hmac.New(sha256.New, []byte(key.Reveal()))
		mac.Write([]byte(id + "." + seconds + "."))
		mac.Write(body)
		signed[i] = "v1," + base64.StdEncoding.EncodeToString(mac.Sum(nil))
	}
	return strings.Join(signed, " ")
}

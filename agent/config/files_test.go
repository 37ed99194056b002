package config_test

import (
	"encoding/pem"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"vault-plugin-secrets-oracle-financials/agent/config"
)

func TestReadSecret(t *testing.T) {
	t.Parallel()
	for saved, want := range map[string]string{
		"\ufeffkey\r\n": "key", "key\u200b\n": "key", "\u00a0key\u2060\x1a": "key", "\xff\xfek\x00\n\x00": "k",
		"one\u200b\r\n\ufefftwo": "one\ntwo", "a b": "a b", "\ufeff\u200b\n": "",
	} {
		path := filepath.Join(t.TempDir(), "secret")
		if err := os.WriteFile(path, []byte(saved), 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := config.ReadSecret(path); got.Reveal() != want || errors.Is(err, config.ErrEmpty) != (want == "") {
			t.Errorf("%q is read as %q, %v", saved, got.Reveal(), err)
		}
	}
}

func TestReadPEMSeparatesJoinedFiles(t *testing.T) {
	t.Parallel()
	const one = "\ufeff-----BEGIN CERTIFICATE-----\r\n  AAAA\r\n-----END CERTIFICATE-----"
	path := filepath.Join(t.TempDir(), "ca.pem")
	if err := os.WriteFile(path, []byte(one+one), 0o600); err != nil {
		t.Fatal(err)
	}
	text, err := config.ReadPEM(path)
	first, rest := pem.Decode(text)
	if second, _ := pem.Decode(rest); err != nil || first == nil || second == nil {
		t.Errorf("read %q, %v", text, err)
	}
}

package e2etest_test

import (
	"encoding/base64"
	"fmt"
	"testing"

	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

func TestOccurrencesFindsEveryEncoding(t *testing.T) {
	t.Parallel()
	password := e2etest.NewPassword()
	for name, text := range map[string]string{
		"clear":   "password=" + password,
		"bytes":   fmt.Sprintf("%d", []byte(password)),
		"hex":     fmt.Sprintf("%x", password),
		"basic 0": base64.StdEncoding.EncodeToString([]byte("user00:" + password)),
		"basic 1": base64.StdEncoding.EncodeToString([]byte("user0:" + password)),
		"basic 2": base64.URLEncoding.EncodeToString([]byte("user:" + password)),
	} {
		if len(e2etest.Occurrences([]byte(text), e2etest.Marker)) == 0 {
			t.Errorf("%s: the mark was not found in %q", name, text)
		}
	}

	if found := e2etest.Occurrences([]byte("hmac-sha256:1234"), e2etest.Marker); len(found) > 0 {
		t.Errorf("the mark was found where it is not: %q", found)
	}
}

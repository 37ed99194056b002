package oracle_test

import (
	"encoding/base64"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/oracle"
)

func TestTokenLifetimeInEveryForm(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		jwt := "e30." + base64.RawURLEncoding.EncodeToString(fmt.Appendf(nil, `{"exp":%d}`, time.Now().Unix()+120)) + ".c2ln"
		for member, want := range map[string]time.Duration{
			`,"expires_in":60`:    time.Minute,
			`,"expires_in":"60"`:  time.Minute,
			`,"expires_in":59.5`:  59500 * time.Millisecond,
			`,"expires_in":1e999`: oracle.MaxTokenLife,
			`,"expires_in":"NaN"`: 119 * time.Second,
			``:                    119 * time.Second,
		} {
			said := oracle.Response{Status: 200, ContentType: "application/json", Body: []byte(`{"access_token":"` + jwt + `"` + member + `}`)}
			if _, got, _ := oracle.ReadToken(said, oracle.Login{}); got != want {
				t.Errorf("%q: lifetime %v, want %v", member, got, want)
			}
		}
	})
}

package backend_test

import (
	"bytes"
	"context"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/input"
)

// For any input, the engine stores the policy or returns an error that repeats no value of the request.
func FuzzPolicyWrite(f *testing.F) {
	for _, seed := range []string{
		`{"check_period":"1h"}`, `{"check_schedule":"TZ=0"}`, `{"check_schedule":"CRON_TZ=UTC"}`, `{"check_period":{"a":1}}`,
		`{"hold_period":1e300}`, `{"password_max_age":"430000d"}`, `{"failure_threshold":"0x10"}`, `{"expiry_warning":[1,2]}`,
		`{"rotation_period":"1e9d"}`, `{"rotation_schedule":"0 0 29 2 *","rotation_window":"1h"}`, `{"rotation_schedule":"CRON_TZ=Mars/Olympus 0 2 * * *"}`,
		`{"rotation_window":3600}`, `{"rotate_before_expiry":-1}`, `{"rotate_before_expiry":"14d","password_max_age":0}`,
		`{"disable_automated_rotation":"Canary-maybe"}`,
		`{"password_policy":"../../Canary-7Qx9"}`, `{"password_policy":"Canary-7Qx9-long"}`, `{"password_length":1e9}`,
		`{"rotation_period":60,"rotation_schedule":"* * * * *"}`,
		`{"Canary-7Qx9-long":"Canary-7Qx9-long"}`, `{"check_schedule":"*/0 * * * *"}`, `{"check_period":null}`, `{"login_failure_budget":true}`,
		`{"rotAtion_period":"Canary-7Qx9-long"}`, `{"check_schedul_":1,"retry_attempts":1}`, `{"check_period1":1}`, `{"CanaryOfLetters":1}`,
	} {
		f.Add(seed)
	}

	f.Fuzz(func(t *testing.T, text string) {
		decoder := json.NewDecoder(bytes.NewBufferString(text))
		decoder.UseNumber() // as Vault decodes a request
		var data map[string]any
		if decoder.Decode(&data) != nil {
			t.Skip()
		}
		config := logical.TestBackendConfig()
		config.StorageView = &logical.InmemStorage{}
		b, err := backend.New(backend.Options{})(context.Background(), config)
		mounttest.Must(t, err)
		answer, err := b.HandleRequest(context.Background(), &logical.Request{Operation: logical.CreateOperation, Path: "policies/p", Data: data})
		mounttest.Must(t, err)
		if !answer.IsError() {
			return
		}

		message := answer.Error().Error()
		if strings.Contains(message, "Canary") {
			t.Errorf("error repeats a secret: %q", message)
		}

		for name, value := range data {
			for _, said := range []any{name, value} {
				// Short strings can appear in an error by chance, and field names are meant to appear.
				word, _ := said.(string)
				if len(word) <= 12 || isField(word) || (word == name && input.HarmlessName(name)) {
					continue
				}
				if strings.Contains(message, word) {
					t.Errorf("error = %q, want it without %q", message, word)
				}
			}
		}
	})
}

// isField reports whether word is part of the name of a policy field.
func isField(word string) bool {
	return slices.ContainsFunc(backend.PolicyFieldNames(), func(name string) bool { return strings.Contains(name, word) })
}

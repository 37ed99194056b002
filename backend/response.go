package backend

import (
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// withWarnings adds warnings to the answer to a request that succeeded.
func withWarnings(answer *logical.Response, warnings []string) *logical.Response {
	if len(warnings) == 0 || answer.IsError() {
		return answer
	}
	if answer == nil {
		answer = &logical.Response{}
	}
	for _, warning := range warnings {
		answer.AddWarning(warning)
	}
	return answer
}

// addTimes adds the non-zero times to data.
func addTimes(data map[string]any, times map[string]time.Time) {
	for name, at := range times {
		if !at.IsZero() {
			data[name] = clock.Stamp(at)
		}
	}
}

// addTexts adds the non-empty texts to data.
func addTexts(data map[string]any, texts map[string]string) {
	for name, text := range texts {
		if text != "" {
			data[name] = text
		}
	}
}

// addLists adds the non-empty lists to data.
func addLists(data map[string]any, lists map[string][]string) {
	for name, list := range lists {
		if len(list) > 0 {
			data[name] = list
		}
	}
}

// seconds returns a duration in whole seconds, as responses show it.
func seconds(d time.Duration) int64 { return int64(d / time.Second) }

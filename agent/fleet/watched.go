package fleet

import (
	"maps"
	"slices"

	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// watchedAdvice is the message of a command that was to change the password of a watched user.
const watchedAdvice = "is only watched, so Vault never sets its password: change the password in Fusion, and give it to whoever uses it"

// skipWatched returns the result of a command that had to end the password of a watched user.
func skipWatched(s estate.Status) Result {
	return Resultf(Skipped, watchedAdvice).warnOfOldPasswords([]string{s.Username})
}

// fieldsNeedingLogin returns the sorted names of the fields whose values a watched user cannot have.
func fieldsNeedingLogin(fields engine.Fields) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(fields)), func(field string) bool {
		switch value := fields[field]; field {
		case "auto_rotate":
			return value == false // null turns it on too
		case "signer", "proxy_url", "password_set_time", "self_managed", "accept_broad_privilege":
			return value == nil || value == "" || value == false
		}
		return true
	})
}

package backend

import (
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/shell"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// withWarnings adds warnings to the answer to a request that succeeded.
func withWarnings(answer *logical.Response, warnings []string) *logical.Response {
	if len(warnings) == 0 || answer.IsError() {
		return answer
	}
	if answer == nil {
		answer = &logical.Response{}
	}
	answer.Warnings = append(answer.Warnings, warnings...)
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

// addAdvice adds the fields message, action and warnings to data.
func addAdvice(data map[string]any, advice wording.Advice) {
	data["message"] = advice.Message
	addTexts(data, map[string]string{"action": advice.RepairCommand})
	addLists(data, map[string][]string{"warnings": advice.Warnings})
}

// addDescriptiveFields adds the descriptive fields that appear in the responses of both integrations/ and status/.
func addDescriptiveFields(data map[string]any, e store.IntegrationEntry) {
	addTexts(data, map[string]string{"owner": e.Owner, "description": e.Description, "directory": e.Directory})
	addLists(data, map[string][]string{"former_usernames": e.FormerUsernames()})
}

// addOAuthClientFields adds the fields of an integration's client secret that are not secret to data.
func addOAuthClientFields(data map[string]any, e store.IntegrationEntry) {
	addTexts(data, map[string]string{"client_id": e.Username, "token_url": oracle.TokenURL(e.Client.DomainURL), "scope": e.Client.Scope})
}

// addEntity adds the ID and name of a caller's entity to row, if they are known.
func addEntity(row map[string]any, entity account.Entity) {
	addTexts(row, map[string]string{"entity_id": entity.ID, "entity_name": entity.Name})
}

// userFactsAnswer returns a row for each user, with the facts about its password that an audit needs.
func userFactsAnswer(users []account.UserAuditFacts) []any {
	answer := make([]any, len(users))
	for i, u := range users {
		row := map[string]any{"username": u.Username, "password_max_age": u.MaxAgeSeconds}
		addTimes(row, map[string]time.Time{
			"password_set_time":   u.SetTime,
			"password_held_since": u.FirstStoredAt,
			"withdrawn_set_time":  u.WithdrawnSetTime,
		})
		addTexts(row, map[string]string{"password_set_source": u.SetSource})

		flags := map[string]bool{
			"directory_limit":     u.MaxAgeFromDirectory,
			"password_unverified": u.Unverified,
			"password_retired":    u.Retired,
			"is_client_secret":    u.ClientSecret,
		}
		for name, set := range flags {
			if set {
				row[name] = true
			}
		}

		answer[i] = row
	}

	return answer
}

// selectedModuleCodes returns the codes of an integration's modules, or the word for none, so that a write accepts the result.
func selectedModuleCodes(modules []oracle.Module) []string {
	if len(modules) == 0 {
		return []string{oracle.NoModules}
	}
	return moduleCodes(modules)
}

// moduleCodes returns the codes of modules, such as GL.
func moduleCodes(modules []oracle.Module) []string {
	codes := make([]string, len(modules))
	for i, m := range modules {
		codes[i] = string(m)
	}
	return codes
}

// resetsAnswer returns a row for each user of an invalidation.
func resetsAnswer(req request, resets []account.PasswordResetReport) []map[string]any {
	users := []map[string]any{}
	for _, reset := range resets {
		user := map[string]any{
			"username": reset.Username,
			"result":   string(reset.Result),
			"complete": reset.Complete,
			"message":  shell.Mount(req.MountPoint).Fill(reset.Message),
		}
		if reset.ClientSecret {
			user["is_client_secret"] = true
		}
		users = append(users, user)
	}
	return users
}

// markRotated adds the field rotated to the answer if the request has finished a rotation.
func markRotated(answer *logical.Response, outcome rotation.Outcome) {
	if outcome.Rotated {
		answer.Data["rotated"] = true
	}
}

package importer

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/fleet"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// A storedAccount is an account of an existing integration, as its status shows it.
type storedAccount struct {
	estate.Status

	id               account.ID
	passwordAPIField string // the engine's field for the account's password
}

// storedAccounts returns the standby of a pair, if there is one, and then the current account. Only a new password for the current account
// increments credential_version, so in this order both passwords can be written with the same cas value.
func storedAccounts(s estate.Status) []storedAccount {
	current := storedAccount{Status: s, id: account.IDOf(s.Username, s.ServerURL), passwordAPIField: fieldPassword}
	if s.Standby == nil {
		return []storedAccount{current}
	}
	standby := storedAccount{
		Status:           *s.Standby,
		id:               account.IDOf(s.Standby.Username, s.ServerURL),
		passwordAPIField: fieldStandbyPassword,
	}
	return []storedAccount{standby, current}
}

// passwordField returns the field in which the source has the password of an account, or "". Rotations exchange the accounts of a
// pair, so it may differ from the engine's field.
func (u User) passwordField(id account.ID) string {
	for userField, own := range u.accounts {
		if field := strings.Replace(userField, fieldUsername, fieldPassword, 1); own == id && u.get(field) != "" {
			return field
		}
	}
	return ""
}

// update handles a user that is already stored.
func (t *targetMount) update(ctx context.Context, u User, s estate.Status, dryRun bool) fleet.Result {
	var result fleet.Result
	switch {
	case s.Unreadable():
		result = fleet.UnreadableResult(s)
	case u.watched:
		result = alreadyStoredResult(s)
	case s.Watched():
		return t.giveLogin(ctx, u, s, dryRun)
	default:
		result = t.replaceRefusedPasswords(ctx, u, s, dryRun)
	}
	return fleet.Combine([]fleet.Result{result, t.warnOfUnstoredValues(ctx, u, s)})
}

// replaceRefusedPasswords replaces each password of a stored login that Oracle refuses. It never adds a password for a user that has only
// tokens, because an operator may have retired that password.
func (t *targetMount) replaceRefusedPasswords(ctx context.Context, u User, s estate.Status, dryRun bool) fleet.Result {
	stored := storedAccounts(s)
	if s.Access == account.AccessToken {
		if stored[0].CannotLogIn() {
			return fleet.Resultf(fleet.Failed, "is already stored without a password, but cannot log in: %s", s.Message).
				WithDefaultRepairCommand(s.RepairCommand)
		}
		return fleet.Resultf(fleet.Unchanged, "is already stored without a password, and uses only tokens")
	}

	steps := []fleet.Result{fleet.Resultf(fleet.Unchanged, "is already stored")}
	for _, a := range stored {
		switch field := u.passwordField(a.id); {
		case a.PasswordRefused && field != "":
			steps = append(steps, t.replaceRefusedPassword(ctx, u, s, a, dryRun))
		case a.CannotLogIn():
			steps = append(steps, fleet.Resultf(fleet.Failed, "%s cannot log in, and no password was compared or taken: %s If the password changed, run %s",
				a.Username, a.Message, t.patchCommand(s, a.passwordAPIField+"=@FILE")).WithDefaultRepairCommand(a.RepairCommand))
		case field != "":
			steps = append(steps, fleet.Resultf(fleet.Unchanged, "the password of %s was not compared: if it changed, run %s",
				a.Username, t.patchCommand(s, a.passwordAPIField+"=@FILE")))
		}
	}

	// The source may name an account that the integration lacks.
	for field, id := range u.accounts {
		if !slices.ContainsFunc(stored, func(a storedAccount) bool { return a.id == id }) {
			steps = append(steps, t.standbyNotInPairResult(ctx, u, s, field))
		}
	}
	return fleet.Combine(steps)
}

// replaceRefusedPassword offers the source's password for an account whose stored password Oracle refuses. The engine decides whether to try it.
func (t *targetMount) replaceRefusedPassword(ctx context.Context, u User, s estate.Status, a storedAccount, dryRun bool) fleet.Result {
	field := u.passwordField(a.id)
	body := engine.Fields{a.passwordAPIField: u.valuesByField[field], "if_refused": true, "cas": s.CredentialVersion}
	if set := u.get(fieldDate); set != "" && field == fieldPassword && a.passwordAPIField == fieldPassword {
		body[fieldDate] = set
	}

	result := t.send(ctx, t.engine.Patch, u, s.Name, body, dryRun)
	switch result.Outcome {
	case fleet.Planned:
		result.Message = fmt.Sprintf("Oracle rejects the stored password of %s, so this one %s", a.Username, result.Message)
	case fleet.Done:
		result.Message = fmt.Sprintf("Oracle rejected the stored password of %s, so this one was %s", a.Username, result.Message)
	default:
		result.Message = fmt.Sprintf("Oracle rejects the stored password of %s: %s", a.Username, result.Message)
	}

	return result
}

// standbyNotInPairResult returns the result for an account that the source lists, but the integration lacks. An import never adds such an
// account as the standby, because that could restore a pair that an operator has ended.
func (t *targetMount) standbyNotInPairResult(ctx context.Context, u User, s estate.Status, field string) fleet.Result {
	var entry struct {
		Standby string   `json:"standby_username"`
		Former  []string `json:"former_usernames"`
	}
	if err := t.engine.Read(ctx, t.mount, "integrations/"+s.Name, nil, &entry); err != nil {
		return fleet.Failure(err)
	}

	fields := "standby_username=USER standby_password=@FILE"
	if s.Directory == "" {
		fields += " directory=NAME"
	}
	if entry.Standby != "" {
		fields += " replace_user=true"
	}

	outcome := fleet.Skipped
	problem := "is not an account of this integration"
	if slices.ContainsFunc(entry.Former, func(name string) bool { return account.IDOf(name, "") == account.IDOf(u.get(field), "") }) {
		outcome = fleet.Unchanged
		problem = "was removed from this integration"
	}
	return fleet.Resultf(outcome, "%v", u.errorf(field, "%s, and was not taken: to make it the standby, run %s", problem, t.patchCommand(s, fields)))
}

// patchCommand returns the command that changes fields of s, in backticks for use in a sentence.
func (t *targetMount) patchCommand(s estate.Status, fields string) string {
	return "`" + shell.Mount(t.mount).Patch("integrations/"+s.Name, fields) + "`"
}

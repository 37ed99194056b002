package fleet

import (
	"context"
	"slices"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

// RetireOptions configure Retire.
type RetireOptions struct {
	Force      bool // also retire or invalidate a password without a proved move to tokens, and repeat an invalidation
	Invalidate bool // also overwrite the password in Oracle with a value that is not stored anywhere
}

// Retire returns the action that removes the passwords of an integration whose tokens work.
func Retire(e *engine.Client, o RetireOptions) Action {
	return func(ctx context.Context, s estate.Status, dryRun bool) Result {
		if s.Watched() {
			return Resultf(Skipped, "is only watched, so Vault has no password to retire, and the one in Oracle stays valid. Leave this "+
				"integration out. If nobody needs the user any more, deactivate it in Fusion")
		}

		var response struct {
			Result string                   `json:"result"`
			Users  []userInvalidationResult `json:"users"`
		}
		fields := engine.Fields{"force": o.Force, "invalidate": o.Invalidate, "dry_run": dryRun}
		warnings, err := e.Write(ctx, s.Mount, "retire/"+s.Name, fields, &response)

		// If an invalidation was requested but the password is not retired, warn that the old passwords may still log in.
		notRetired := func(result Result) Result {
			if o.Invalidate {
				return result.warnOfOldPasswords(presentAndFormerUsernames(s))
			}
			return result
		}
		switch {
		case engine.FaultOf(err).Code == usererror.PasswordNeeded:
			return notRetired(Resultf(Skipped, "%v", err))
		case err != nil:
			return notRetired(Failure(err))
		}

		result := unknownResult(response.Result)
		switch {
		case response.Result == "already_retired", s.Access == account.AccessToken:
			// The engine also answers "retired" if it only invalidated a password that was removed earlier, so test Access too.
			result = Resultf(Unchanged, "has no password")
		case response.Result == "would_retire":
			result = Resultf(Planned, "would remove the password from Vault")
		case response.Result == "retired":
			result = Resultf(Done, "removed the password from Vault")
		}

		if !o.Invalidate && result.Outcome != Unchanged {
			result.Message += ", but not from Oracle"
		}

		// The engine repeats the messages about some users as warnings.
		warnings = slices.DeleteFunc(warnings, func(warning string) bool {
			return slices.ContainsFunc(response.Users, func(user userInvalidationResult) bool { return user.Message == warning })
		})
		return result.and(combineInvalidationResults(response.Users)).withWarnings(warnings...)
	}
}

func unknownResult(code string) Result {
	return Resultf(Unfinished, "the engine reported the unknown result %q: use an agent of the engine's version", code)
}

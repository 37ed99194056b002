package fleet

import (
	"context"

	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// RetireOptions configure Retire.
type RetireOptions struct {
	Force      bool // also retire a password that was read in the last 35 days
	Invalidate bool // also overwrite the password in Oracle with a value that is not stored anywhere
}

// Retire returns the action that removes the passwords of an integration whose tokens work.
func Retire(e *engine.Engine, o RetireOptions) Action {
	return func(ctx context.Context, s estate.Status, dryRun bool) Result {
		var response struct {
			Result      string `json:"result"`
			Invalidated bool   `json:"invalidated"`
		}
		// With force, the engine would invalidate an already invalidated password again, so send force only for other passwords.
		fields := engine.Fields{"force": o.Force && !s.Invalidated, "invalidate": o.Invalidate, "dry_run": dryRun}
		warnings, err := e.Write(ctx, s.Mount, "retire/"+s.Name, fields, &response)
		if err != nil {
			return Failure(err)
		}
		result := unknownResult(response.Result)
		switch {
		case response.Result == "would_retire" && o.Invalidate:
			result = Resultf(Planned, "would remove the password from Vault, and invalidate it in Oracle")
		case response.Result == "would_retire":
			result = Resultf(Planned, "would remove the password from Vault, but not from Oracle")
		case response.Result == "retired" && response.Invalidated:
			result = Resultf(Done, "removed the password from Vault, and invalidated it in Oracle")
		case response.Result == "retired":
			result = Resultf(Done, "removed the password from Vault, but not from Oracle")
		case response.Result == "already_retired":
			result = Resultf(Unchanged, "has no password")
		case response.Result == "recently_read":
			result = Resultf(Skipped, "the password was read in the last 35 days: move its readers to tokens and wait, or use --force")
		}
		return result.withWarnings(warnings...)
	}
}

func unknownResult(code string) Result {
	return Resultf(Unfinished, "the engine reported the unknown result %q: use an agent of the engine's version", code)
}

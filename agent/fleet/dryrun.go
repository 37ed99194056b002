package fleet

import (
	"context"
	"maps"

	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// A Send is the Write or Patch method of an engine.Client.
type Send func(ctx context.Context, mount, path string, fields engine.Fields, out any) (warnings []string, err error)

// DryRun returns a Send that makes the engine validate a request without carrying it out. The request keeps its path and needs the same
// capability, so Vault policies permit or deny it like the real one.
func DryRun(send Send) Send {
	return func(ctx context.Context, mount, path string, fields engine.Fields, out any) ([]string, error) {
		body := engine.Fields{"dry_run": true}
		maps.Copy(body, fields)
		return send(ctx, mount, path, body, out)
	}
}

// dryRunRotation sends a dry run of the integration's next rotation, which does not contact Oracle. It returns a failure if the engine refuses
// the request, and otherwise planned with the engine's warnings.
func dryRunRotation(ctx context.Context, e *engine.Client, s estate.Status, planned Result) Result {
	warnings, err := DryRun(e.Write)(ctx, s.Mount, "rotate/"+s.Name, engine.Fields{"cas": s.CredentialVersion}, nil)
	if err != nil {
		return Failure(err)
	}
	return planned.withWarnings(warnings...)
}

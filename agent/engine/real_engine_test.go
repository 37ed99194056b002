package engine_test

import (
	"context"
	"net/http"
	"testing"
	"testing/synctest"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/engine/enginetest"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestFailedRotationIsRecognized(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := mounttest.NewRotatingMount(t, mounttest.ThroughDomain, oraclesim.Switches{})
		e := engine.New(enginetest.NewVault(t, "erp", func(ctx context.Context, request *logical.Request) (*logical.Response, error) {
			return enginetest.Serve(ctx, m.Backend, m.Storage, request)
		}))
		before, err := e.Status(t.Context(), "erp", "gl")
		mounttest.Must(t, err)

		mounttest.Must(t, m.Sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: http.StatusTooManyRequests, Domain: true}))
		_, _, err = e.Rotate(t.Context(), "erp", "gl")
		fault := engine.FaultOf(err)
		after, err := e.Status(t.Context(), "erp", "gl")
		mounttest.Must(t, err)

		if fault.Code != usererror.RotationFailed {
			t.Errorf("the code of %q is %q, want %q", fault.Text, fault.Code, usererror.RotationFailed)
		}
		if !fault.Throttled {
			t.Errorf("Throttled of %q is false, want true", fault.Text)
		}
		if !fault.IsRotationFailureIn(after) {
			t.Errorf("IsRotationFailureIn is false for %q and last_rotation_error %q, want true", fault.Text, after.RotationError)
		}
		if fault.IsRotationFailureIn(before) {
			t.Error("IsRotationFailureIn is true for the status before the rotation, want false")
		}
	})
}

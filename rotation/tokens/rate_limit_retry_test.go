package tokens

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/oracle"
)

// A check that gets a PacedError keeps its old result, so the status would stay ok while readers use up the limit in an outage.
func TestFailureIsKeptIfTheLimitPreventsItsRetry(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
		defer cancel()

		oneLeft := &pacer{slots: slices.Repeat([]time.Time{time.Now()}, perMinute-1)}
		_, err := pacedClient{pacer: oneLeft, maxAttemptsPerToken: tokenAttempts}.token(ctx, func() (oracle.UserToken, oracle.TokenRefusal, oracle.Answer) {
			return oracle.UserToken{}, oracle.NotRefused, oracle.Answer{Outcome: oracle.Unavailable}
		})

		if failure, ok := errors.AsType[NoTokenError](err); !ok || failure.Answer.Outcome != oracle.Unavailable {
			t.Errorf("got %v, want the domain's failure", err)
		}
	})
}

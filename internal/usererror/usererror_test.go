package usererror_test

import (
	"fmt"
	"testing"

	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

func TestCauseOmitsCommand(t *testing.T) {
	t.Parallel()
	for want, err := range map[string]error{
		`load: there is no signer named "fin"`: fmt.Errorf("load: %w", usererror.UnknownSigner("fin")),
		"too long: shorten it":                 usererror.BadRequest("too long: shorten it"),
	} {
		if got := usererror.Cause(err); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

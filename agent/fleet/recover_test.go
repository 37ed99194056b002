package fleet

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

func TestSignerNeedsTokenSinceCutoff(t *testing.T) {
	t.Parallel()
	cutoff := time.Now()
	for offset, want := range map[time.Duration]Outcome{-time.Hour: Unfinished, time.Second: Unchanged} {
		signer := estate.Signer{State: account.SignerOK, LastSuccess: new(cutoff.Add(offset))}
		if got := signerCheckResult(signer, cutoff).Outcome; got != want {
			t.Errorf("last token at cutoff + %s: outcome = %s, want %s", offset, got, want)
		}
	}
}

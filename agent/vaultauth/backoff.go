package vaultauth

import (
	"time"

	"vault-plugin-secrets-oracle-financials/internal/retry"
)

// Delays between login attempts.
const (
	// firstWait is the delay before the first retry. It is long enough for a change of Vault's active node.
	firstWait = time.Second
	// maxWait caps the delay while Vault is unavailable, so that a recovery is noticed within a minute.
	maxWait = time.Minute
	// firstRefusedWait and maxRefusedWait bound the delay after a refused login. Long delays are harmless, because the agent retries as
	// soon as a login file changes. If repeated refusals could lock an AppRole role, the delays in refusals.go apply instead.
	firstRefusedWait = 2 * time.Minute
	maxRefusedWait   = 10 * time.Minute
	// jitter is the largest fraction by which the wait after a refused AppRole login is lengthened.
	jitter = 0.25
	// minTokenLife keeps a very short TTL from causing a login every second. If a token lasts less than minTokenLife, the agent backs
	// off before it logs in again.
	minTokenLife = 5 * time.Second
)

// backoff returns the delay after a number of consecutive failures. The random argument must be between 0 and 1.
func backoff(reason Reason, failures int, random float64) time.Duration {
	if reason == Refused || reason == Unready {
		return retry.Jittered(retry.Backoff(firstRefusedWait, maxRefusedWait, failures), random)
	}
	return retry.Jittered(retry.Backoff(firstWait, maxWait, failures), random)
}

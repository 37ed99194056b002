package login

import "time"

// Delays between login attempts.
const (
	// firstWait is long enough for a change of Vault's active node.
	firstWait = time.Second
	// maxWait caps the delay while Vault is unavailable. It equals the default interval, so a recovery is noticed within one tick.
	maxWait = time.Minute
	// firstRefusedWait and maxRefusedWait apply to refusals that cannot lock a role; for the others see refusals.go. They can be
	// long, because a changed credential file ends the wait.
	firstRefusedWait = 2 * time.Minute
	maxRefusedWait   = 10 * time.Minute
	// jitter is the random fraction of a delay. It keeps agents from retrying at the same time.
	jitter = 0.25
	// minTokenLife is the lifetime below which the end of a token counts as a failure and causes a backoff. Otherwise a role with a
	// TTL of one second would log in every second.
	minTokenLife = 5 * time.Second
)

// backoff returns the delay after a number of consecutive failures. The value of random is between 0 and 1.
func backoff(reason Reason, failures int, random float64) time.Duration {
	delay, longest := firstWait, maxWait
	if reason == Refused || reason == Unready {
		delay, longest = firstRefusedWait, maxRefusedWait
	}
	for n := 1; n < failures && delay < longest; n++ { // a shift could overflow
		delay *= 2
	}
	return time.Duration(float64(min(delay, longest)) * (1 - jitter*random))
}

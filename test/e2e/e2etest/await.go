package e2etest

import (
	"context"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// Await polls done until it returns true. It ends the test after WaitLimit, or once the test has failed, as it has after a Daemon
// exited. The text what completes the sentence "waited … for".
func Await(t *testing.T, what string, done func() bool) {
	t.Helper()
	AwaitWithin(t, WaitLimit, what, done)
}

// AwaitWithin is like Await, for a time that the product promises.
func AwaitWithin(t *testing.T, limit time.Duration, what string, done func() bool) {
	t.Helper()
	deadline := time.NewTimer(limit)
	defer deadline.Stop()
	tick := time.NewTicker(50 * time.Millisecond)
	defer tick.Stop()

	for !done() {
		if t.Failed() {
			t.Fatalf("stopped waiting for %s, because the test has failed", what)
		}

		select {
		case <-tick.C:
		case <-deadline.C:
			t.Fatalf("waited %s in vain for %s", limit, what)
		}
	}
}

// AwaitRequest waits for a matching request in the pod's log. It sends nothing to Vault or the plugin.
func AwaitRequest(t *testing.T, pod *oraclesim.Server, what string, match func(oraclesim.Request) bool) {
	t.Helper()
	Await(t, what, func() bool {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		_, err := pod.Pod().AwaitRequest(ctx, match)
		return err == nil
	})
}

// Pause sleeps until d has passed or the test ends. Use it only where there is no condition to wait for: to choose the moment of
// a fault, or between two polls of another process.
func Pause(t *testing.T, d time.Duration) {
	t.Helper()
	select {
	case <-time.After(d):
	case <-t.Context().Done():
	}
}
